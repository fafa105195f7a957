# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells an address from a folder. As a folder's name, an address would put its password on the disk and into messages.

Spec: STO-1
"""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Final

from evote.errors import ParameterError

# `Path` leaves one slash of the two. A scheme of one letter is a drive. Some env files keep a value's quotes.
_SCHEME: Final = re.compile(r"""[\s"']*[a-z][a-z0-9+._:-]+:[/\\]""", re.IGNORECASE)
_KEYWORDS: Final = re.compile(r"""(^|[\s"';])(host|dbname|password)\s*=""", re.IGNORECASE)


def is_address(where: object) -> bool:
    """Tell whether a text or a path reads like `postgresql://…` or `host=…`. Ask before making it absolute."""
    if not isinstance(where, str | os.PathLike):
        return False
    text = os.fsdecode(where)
    # Every read of a file comes here, and few paths need the slow search.
    return bool(_SCHEME.match(text) or ("=" in text and _KEYWORDS.search(text)))


def checked_path(where: str | os.PathLike[str]) -> Path:
    """Return a caller's file or folder as a `Path`; for an address, raise a `ParameterError` that does not quote it."""
    if is_address(where):
        raise ParameterError("An address was given where the path of a file or folder is expected.")
    return where if isinstance(where, Path) else Path(where)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognising the files that operating systems, editors and synchronisation tools leave in a folder.

Spec: ANS-3
"""

from __future__ import annotations

import re
from typing import Final

_LEFTOVER: Final = re.compile(
    r"""\.(DS_Store|AppleDouble|Spotlight-V100|fseventsd|TemporaryItems|localized|directory|stfolder)
    | \.(_|Trash|nfs|~lock\.|dropbox).* | \..*\.(swp|tmp|icloud)
    | __MACOSX | Icon\r | (eh)?Thumbs\.db | desktop\.ini | \$RECYCLE\.BIN | System\ Volume\ Information
    | lost\+found | @eaDir | .*(~|:Zone\.Identifier) | ~\$.* | \#.*\# | .*\.sync-conflict-\d{8}-.*
    | .+(\([^()]+\)|\ (\d+|copy|copie))(\.\w+)*""",
    re.VERBOSE | re.IGNORECASE | re.ASCII,
)


def is_leftover(name: str) -> bool:
    """Tell whether any part of a relative path is a leftover of an operating system or editor."""
    return any(map(_LEFTOVER.fullmatch, name.split("/")))

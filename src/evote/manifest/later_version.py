# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognising a manifest that only a later release can judge.

Spec: ANS-1
"""

from __future__ import annotations

import re
from typing import Final

from evote.errors import CouldNotCheck

# The bytes are searched and not parsed, since JSON of an unknown shape can take fifty times its size in memory.
# No text can match: its quotation marks are escaped.
_VERSION: Final = re.compile(rb'"type": ?"evote/manifest",\s*"version": ?([1-9][0-9]{0,14})\s*[,}]')


class LaterFormat(CouldNotCheck):
    """The manifest claims a later version. Whoever knows its digest can still tell that it was replaced."""


def refuse_later_version(data: bytes, newest: int) -> None:
    """Raise `LaterFormat` if these untrusted bytes claim to be a manifest of a version above `newest`."""
    found = _VERSION.search(data)
    if found and int(found[1]) > newest:
        raise LaterFormat(
            "The manifest has format version {version}, and this release reads versions up to {newest}: upgrade evote.",
            version=int(found[1]),
            newest=newest,
            check="ANS-1",
            subject="manifest.json",
        ) from None

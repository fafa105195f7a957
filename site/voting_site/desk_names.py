# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of elections in the desk's folder and addresses."""

from __future__ import annotations

import hashlib
from pathlib import Path

from django.conf import settings

from evote._core.encoding.text_decoding import plain_words


def slug(text: str, most: int = 40) -> str:
    """Turn a title into an ASCII id or folder name; the result may be empty."""
    return "-".join(filter(str.isascii, plain_words(text)))[:most].rstrip("-")


def desk_name(folder: Path) -> str:
    """Return the name that identifies an election in the desk's addresses."""
    if folder.parent == settings.DESK and folder.name == slug(folder.name, 100):
        return folder.name
    return "_" + hashlib.sha256(bytes(folder)).hexdigest()[:12]

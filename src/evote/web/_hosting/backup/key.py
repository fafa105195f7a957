# SPDX-License-Identifier: GPL-3.0-or-later
"""The key under which backups are encrypted.

Spec: BAK-14
"""

from __future__ import annotations

import hmac
import re
from contextlib import suppress
from itertools import pairwise
from typing import Final

from evote.errors import ParameterError
from evote.phrases import Phrase
from evote.web._hosting.backup.file import BackupError

_MIN_DISTINCT: Final = 18  # a random key has about 30


def parse_key(text: str) -> bytes:
    """Read a key as it is typed or pasted, in either case, with or without separators."""
    digits = re.sub(r"[\W_]", "", text)
    if not re.fullmatch("[0-9a-fA-F]{64}", digits):
        raise BackupError(
            Phrase("That is not a backup key, which has eight groups of eight digits and letters a to f.")
        )
    return bytes.fromhex(digits)


def checked_key(text: object) -> bytes:
    """Return the key that a host has chosen. It is not stretched, so a password or a pattern is refused."""
    with suppress(BackupError):
        if isinstance(text, str) and not _is_patterned(key := parse_key(text)):
            return key
    raise ParameterError(
        "backup_key must be a text of 64 random hexadecimal digits. Make one once, and keep a copy away from "
        "this machine: openssl rand -hex 32"
    )


def _is_patterned(key: bytes) -> bool:
    """Tell whether a key repeats itself, counts, or is encoded text."""
    steps = {(second - first) % 256 for first, second in pairwise(key)}
    is_text = key.isascii() and key.decode().strip().isprintable()
    return is_text or min(len(set(key)), len(steps)) < _MIN_DISTINCT


def key_fingerprint(key: bytes) -> str:
    """Return a public name for a key."""
    return hmac.digest(key, b"fingerprint", "sha256").hex()

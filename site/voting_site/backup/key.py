# SPDX-License-Identifier: GPL-3.0-or-later
"""The key of a site's backups, and the record that the operator has a copy of it.

Spec: BAK-14, BAK-19
"""

from __future__ import annotations

import hmac
import secrets
from pathlib import Path
from typing import Final

from evote._core.encoding.text_decoding import decode_text
from evote.frontend.files import write_durably
from evote.storage.files import hold_lock, is_file, read_bounded
from evote.web._hosting.backup.file import BackupError
from evote.web._hosting.backup.key import key_fingerprint, parse_key

KEY_FILE: Final = "backup.key"
_TESTED_FILE: Final = "backup.tested"
MAX_KEY_BYTES: Final = 1024
"""Of a key as text."""


def backup_key(site: Path) -> bytes:
    """Return the key of the site in this folder; the first call makes it."""
    file = site / KEY_FILE
    if not is_file(file):
        with hold_lock(site / f"{KEY_FILE}.lock"):
            if not is_file(file):
                write_durably(file, f"{format_key(secrets.token_bytes(32))}\n".encode(), mode=0o600)
    try:
        return parse_key(decode_text(read_bounded(file, MAX_KEY_BYTES)))
    except (BackupError, ValueError):
        raise BackupError(f"{file} is damaged: write your copy of the backup key into it.") from None


def format_key(key: bytes) -> str:
    """Return a key as eight groups of eight hexadecimal digits."""
    return key.hex("-", 4)


def record_dry_run(site: Path, typed: bytes) -> bool:
    """Record that a backup was read with a key that was typed in, if it is this site's; tell whether it is."""
    if is_own := is_file(site / KEY_FILE) and hmac.compare_digest(backup_key(site), typed):
        write_durably(site / _TESTED_FILE, key_fingerprint(typed).encode(), mode=0o600)
    return is_own


def dry_run_passed(site: Path) -> bool:
    """Tell whether a backup was read with the site's present key typed in."""
    if not (is_file(site / KEY_FILE) and is_file(site / _TESTED_FILE)):
        return False
    return read_bounded(site / _TESTED_FILE, MAX_KEY_BYTES) == key_fingerprint(backup_key(site)).encode()

# SPDX-License-Identifier: GPL-3.0-or-later
"""The log writer's state and lock, kept outside the record.

Spec: BRD-16, BRD-17
"""

from __future__ import annotations

import fcntl
import os
from pathlib import Path
from typing import Final, Literal

from evote.encoding import Count, Digest, Document, Text
from evote.errors import StateError, storage_error
from evote.phrases import printable
from evote.storage.files import make_folder, storing
from evote.storage.ownership import open_owned

STATE_FILE: Final = "log.json"
LOG_KEY: Final = "log.key"
LOCK_FILE: Final = "log.lock"


class LogState(Document):
    """`log.json`, outside the record: the last (size, root) that may be signed."""

    type: Literal["evote/log-state"] = "evote/log-state"
    version: Literal[1] = 1
    origin: Text
    size: Count
    root: Digest
    phase: Literal["empty", "sealed", "voting", "closed", "ended"]


def take_lock(private: Path) -> int:
    """Return the descriptor that holds the lock until it is closed; the system closes it after a crash."""
    path = private / LOCK_FILE
    with storing(path):
        make_folder(private, mode=0o700)
        descriptor = open_owned(path)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as error:
        os.close(descriptor)
        if isinstance(error, BlockingIOError):
            raise StateError("Another process is writing this log; try again.", check="BRD-17") from None
        raise storage_error(error, "{path}: {reason}.", path=printable(path)) from None
    return descriptor


def release_lock(descriptor: int) -> None:
    """Release the lock, even if a child forked in the meantime still holds the descriptor."""
    fcntl.flock(descriptor, fcntl.LOCK_UN)
    os.close(descriptor)

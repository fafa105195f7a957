# SPDX-License-Identifier: GPL-3.0-or-later
"""The log writer's durable state and its lock, both kept outside the published record.

Spec: BRD-16, BRD-17
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Count, Digest, Text
from evote.errors import StateError
from evote.storage.file_location_type import Location
from evote.storage.files import make_folder, storing, try_lock

STATE_FILE: Final = "log.json"
LOG_KEY: Final = "log.key"
LOCK_FILE: Final = "log.lock"


class LogState(Document):
    """`private/log.json`: the log's latest size and Merkle root, saved before they are signed."""

    type: Literal["evote/log-state"] = "evote/log-state"
    version: Literal[1] = 1
    origin: Text
    size: Count
    root: Digest
    phase: Literal["empty", "sealed", "voting", "closed", "ended"]


@contextmanager
def writer_lock(private: Location) -> Iterator[None]:
    """Hold the lock that admits one log writer; raise StateError at once if somebody else holds it (BRD-17)."""
    with storing(private / LOCK_FILE):
        make_folder(private, mode=0o700)
    with try_lock(private / LOCK_FILE) as acquired:
        if not acquired:
            raise StateError("Another process is writing this log; try again.", check="BRD-17")
        yield

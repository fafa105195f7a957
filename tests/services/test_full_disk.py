# SPDX-License-Identifier: GPL-3.0-or-later
"""On a full disk ballots are rejected cleanly, and voting resumes once space is freed."""

from __future__ import annotations

import errno
import os
import sqlite3
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from functools import partial
from itertools import count
from pathlib import Path

import pytest
from sqlalchemy.engine.default import DefaultDialect

from evote.errors import StorageError
from support.concurrent_voting import (
    close,
    encrypted,
    entered,
    name,
    polling_place,
    verify_kept,
    verify_record,
)
from support.disk_and_clock import PAGE, fill

Full = Callable[[int], AbstractContextManager[None]]
"""Fills the disk but for so much room, and empties it afterwards."""


@pytest.mark.resilience
def test_voting_resumes_after_full_disk_is_freed(disk) -> None:
    @contextmanager
    def full(pages: int) -> Iterator[None]:
        fill(disk / "other", pages * PAGE)
        yield
        (disk / "other").unlink()

    vote_while_the_disk_fills(disk / "e", full, (0, 3, 4, 5, 7))


def test_voting_resumes_after_simulated_full_disk(tmp_path) -> None:
    @contextmanager
    def full(writes: int) -> Iterator[None]:
        written = count()

        def failing(real: Callable, error: Exception) -> Callable:
            def write(*given: object) -> object:
                if next(written) >= writes:
                    raise error
                return real(*given)

            return write

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(os, "fsync", failing(os.fsync, OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))))
            no_room = sqlite3.OperationalError("database or disk is full")
            patch.setattr(DefaultDialect, "do_commit", failing(DefaultDialect.do_commit, no_room))
            yield

    vote_while_the_disk_fills(tmp_path / "e", full, (0, 1, 2, 3, 12, 24))


def vote_while_the_disk_fills(folder: Path, full: Full, room: Sequence[int]) -> None:
    """With each amount of room, the disk is full at another step of a cast or a publication."""
    polling_place(folder, len(room) + 1)
    ballots, refused = encrypted(folder, len(room) + 1), []
    with entered(folder) as box:
        references = [str(box.cast(name(0), ballots[0]).reference)]
        for number, left in enumerate(room, start=1):
            with full(left):
                for attempt in (
                    partial(box.cast, name(number), ballots[number]),
                    partial(box.publish, forced=True),
                ):
                    try:
                        attempt()
                    except StorageError as error:
                        refused.append(str(error))
            references.append(str(box.cast(name(number), ballots[number]).reference))
            box.publish(forced=True)
    assert len(refused) > len(room)
    assert all("full" in sentence or "No space left" in sentence for sentence in refused), refused
    verify_kept(folder, references)
    close(folder)
    verify_record(folder, "closed")

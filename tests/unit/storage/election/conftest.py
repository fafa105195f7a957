# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures that build a small log for tests to tamper with."""

from __future__ import annotations

import pytest

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.crypto.signing import SigningKey
from evote._core.record.log_entry import Entry, Kind
from evote.storage.election.log_writer import LogWriter
from evote.storage.file_location_type import Location, name_below
from evote.storage.files import walk_files
from support.simulator import in_memory, read_bytes

LOG = NoteSigner("vote.example/2024", SigningKey.from_seed(bytes(range(32))))


def act(kind: Kind) -> tuple[Entry, bytes]:
    return Entry.of(kind, kind.encode()), b""


class Place:
    """The folders of a log, and entries to put there."""

    opening = (act(Kind.SEAL), act(Kind.OPEN))
    closing = tuple(map(act, (Kind.CLOSE, Kind.SUM, Kind.SHARE, Kind.RESULT, Kind.END)))

    def __init__(self, folder: Location) -> None:
        self.record = folder / "record"
        self.private = folder / "private"
        self.signer = LOG
        self.key = LOG.note_key

    @staticmethod
    def ballots(start: int, end: int) -> list[tuple[Entry, bytes]]:
        return [(Entry.of(Kind.BALLOT, body), body) for body in (b"ballot %d" % i for i in range(start, end))]

    def create(self) -> LogWriter:
        return LogWriter.create(self.record, self.private, self.signer)

    def open(self, **options: int) -> LogWriter:
        return LogWriter(self.record, self.private, self.signer, **options)

    def fill(self, *batches: list[tuple[Entry, bytes]]) -> None:
        with self.create() as log:
            for batch in batches:
                log.append(batch)

    def files(self) -> dict[str, bytes]:
        found = walk_files(self.record, leftovers=True)
        return {name_below(self.record, entry.path): read_bytes(entry.path) for entry in found}


@pytest.fixture
def place(request: pytest.FixtureRequest) -> Place:
    """A log on disk, or in memory if the test gives "memory" as an indirect parameter."""
    is_in_memory = getattr(request, "param", "disk") == "memory"
    return Place(in_memory() if is_in_memory else request.getfixturevalue("tmp_path"))

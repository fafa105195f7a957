# SPDX-License-Identifier: GPL-3.0-or-later
"""A ballot box that already holds very many ballots: real ones, stored as casts leave them, in a minute or two.

Toy keys. Ballots are made by two processes and written many at a time; only the casting itself is left out.
"""

from __future__ import annotations

import os
import random
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Self

from benchmarks.synthetic import BallotFactory, generate_ballots
from sqlalchemy import bindparam, insert, update

from evote._core.manifest.timetable import Publication
from evote._core.protocol.ballot_verification import square_digest
from evote._core.protocol.record_building.log import publication_slot
from evote._core.protocol.slot_key import SealedBallot
from evote._core.record.ballot import Ballot
from evote.manifest import Timetable
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.interfaces import Attendance
from evote.office.box.stores.sql_box import _SEALED, SqlBox, _sealed_values
from evote.office.box.stores.sql_voter_register import _RIGHTS, SqlRegister
from evote.storage.election.record_folder import RecordFolder
from evote.web._hosting.backup.vote_file import write_vote_backup
from support.honest_server import open_office
from support.simulator import contest, draft

CONTEST, UNIT, LISTS = "one", "one-all", 2
_CHUNK = 2000
_DAY = 86_400


class BulkLoader:
    """Stores ballots and marks as casts leave them, many at a time, in an open election.

    Ballot number n is that of `voter_id(n)` in `contest_id(n)`. Ballots are stored first, so an interruption leaves
    only marks to add.
    """

    def __init__(
        self,
        folder: Path,
        voter_id: Callable[[int], str],
        contest_id: Callable[[int], str] = lambda _: CONTEST,
    ) -> None:
        self._contest_id = contest_id
        self._context = context = BoxContext.open(folder)
        assert isinstance(context.ballots.store, SqlBox)
        assert isinstance(context.register, SqlRegister)
        self._box, self._register, self._voter_id = context.ballots.store, context.register, voter_id
        self.election, self.key = context.election, context.ballots.keys.current()
        self.slot = publication_slot(self.election, time.time(), self._box.state().closed_until)
        self.stored = self._box.count()
        self._mark_from(self._register.confirmed())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._context.close()

    def seal(self, ballots: list[bytes]) -> list[SealedBallot]:
        """Return the ballots as they lie in the box until they are published."""
        election = self.election
        squares = (
            square_digest(election, Ballot.from_bytes(one).numbers(election.key)[0]) for one in ballots
        )
        return [self.key.seal(one, square, self.slot) for one, square in zip(ballots, squares, strict=True)]

    def add(self, sealed: list[SealedBallot]) -> None:
        """Store the next voters' ballots and marks."""
        rows = [_sealed_values(one) for one in sorted(sealed, key=lambda one: one.key)]
        with self._box.transaction() as connection:
            connection.execute(insert(_SEALED), rows)
        self.stored += len(rows)
        self._mark_from(self.stored - len(rows))

    def _mark_from(self, first: int) -> None:
        rights = [{"who": self._voter_id(n), "where": self._contest_id(n)} for n in range(first, self.stored)]
        marked = update(_RIGHTS).where(
            _RIGHTS.c.contest == bindparam("where"), _RIGHTS.c.voter == bindparam("who")
        )
        marked = marked.values(
            state=Attendance.VOTED.value, voted_at=int(time.time()) // 60 * 60, connected_at=0
        )
        if rights:
            with self._register.transaction() as connection:
                connection.execute(marked, rights)
        self._context.high_water.raise_to(self.stored)

    def vacuum_and_sync(self) -> None:
        """Do what server and system would have done by themselves in the days that so many ballots take."""
        for engine in (self._register.engine, self._box.engine):
            if engine.name == "postgresql":
                with engine.connect().execution_options(isolation_level="AUTOCOMMIT") as connection:
                    connection.exec_driver_sql("VACUUM ANALYZE")
        os.sync()


class FilledBox:
    """An election that is open now, with ballots in its box and voters who are still to vote.

    Attributes:
        folder: The election folder.
        ballots: How many it holds.
    """

    def __init__(
        self, folder: Path, ballots: int, more: int, stores: tuple[str, str] = ("", ""), workers: int = 2
    ) -> None:
        """Open an election and fill its box.

        Args:
            folder: A new folder.
            ballots: To be in the box.
            more: Voters who have not voted.
            stores: URLs of register and box; by default files.
            workers: Processes that make ballots.
        """
        now = int(time.time())
        plan = draft(
            (contest(CONTEST, LISTS),),
            timetable=Timetable.make(opens=now - 60, closes=now + _DAY, grace_ends=now + _DAY + 1200),
            publication=Publication.make(times=(now + _DAY // 2,), audience="bureau", delay=600),
        )
        roll = "".join(f"v{number},Voter {number},{CONTEST}\n" for number in range(ballots + more))
        self.folder = open_office(folder, plan, f"voter_id,name,contests\n{roll}", stores, now=now)
        self.ballots = ballots
        self._waiting = iter(range(ballots, ballots + more))
        self._machine = BallotFactory(RecordFolder(folder / "record").election())
        with BulkLoader(self.folder, "v{}".format) as loader:
            for sealed in self._sealed(loader, workers):
                loader.add(sealed)
            loader.vacuum_and_sync()

    def next_vote(self) -> tuple[str, bytes]:
        """Return somebody who has not voted, with a ballot."""
        return f"v{next(self._waiting)}", self._machine.ballot(UNIT, random.randrange(LISTS + 1))

    def _sealed(self, loader: BulkLoader, workers: int) -> Iterator[list[SealedBallot]]:
        counts = [min(_CHUNK, self.ballots - start) for start in range(0, self.ballots, _CHUNK)]
        return map(loader.seal, generate_ballots(loader.election, counts, LISTS + 1, workers))


class RandomBox(FilledBox):
    """Holds 4 kB of random bytes in place of each ballot, for work that never reads one."""

    def _sealed(self, loader: BulkLoader, _workers: int) -> Iterator[list[SealedBallot]]:
        for start in range(0, self.ballots, 2000):
            count = min(2000, self.ballots - start)
            yield [loader.key.seal(os.urandom(4000), os.urandom(32), loader.slot) for _ in range(count)]


def write_backup(folder: Path, file: Path) -> float:
    """Write an encrypted backup of an election, and return for how many seconds it stopped the casts."""
    return write_vote_backup(folder, folder / "used-keys", file, os.urandom(32), time.time).pause

# SPDX-License-Identifier: GPL-3.0-or-later
"""A ballot box that already holds very many ballots: real ones, stored as casts leave them, in a minute or two.

Toy keys. Ballots are made by two processes and written many at a time; only the casting itself is left out.
"""

from __future__ import annotations

import os
import random
import time
from collections.abc import Iterator
from pathlib import Path

from benchmarks.synthetic import BallotFactory, generate_ballots
from sqlalchemy import Engine, insert, update

from evote.board.record_folder import RecordFolder
from evote.box.rollback_detection import HighWaterMark
from evote.box.scheduled_ballot_publishing import publication_slot
from evote.box.shared_box_resources import BoxContext
from evote.box.stores.interfaces import Attendance, SealedBallot
from evote.box.stores.sql_box import _SEALED, SqlBox, _sealed_values
from evote.box.stores.sql_voter_register import _RIGHTS, SqlRegister
from evote.manifest import Publication, Timetable
from evote.protocol.ballot_verification import square_digest
from evote.record.ballot import Ballot
from support.honest_server import open_office
from support.simulator import contest, draft

CONTEST, UNIT, LISTS = "one", "one-all", 2
_CHUNK = 2000
_DAY = 86_400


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
        self._fill(now, workers)

    def next_vote(self) -> tuple[str, bytes]:
        """Return somebody who has not voted, with a ballot."""
        return f"v{next(self._waiting)}", self._machine.ballot(UNIT, random.randrange(LISTS + 1))

    def _fill(self, now: int, workers: int) -> None:
        context = BoxContext.open(self.folder)
        box, register = context.ballots.store, context.register
        assert isinstance(box, SqlBox)
        assert isinstance(register, SqlRegister)
        try:
            first = 0
            for sealed in self._sealed(context, publication_slot(context.election, now, -1), workers):
                voters = [f"v{number}" for number in range(first, first + len(sealed))]
                first += len(sealed)
                marked = update(_RIGHTS).where(_RIGHTS.c.contest == CONTEST, _RIGHTS.c.voter.in_(voters))
                with register.transaction() as connection:
                    connection.execute(
                        marked.values(state=Attendance.VOTED.value, voted_at=now // 60 * 60, connected_at=0)
                    )
                with box.transaction() as connection:
                    connection.execute(insert(_SEALED), [_sealed_values(one) for one in sealed])
            HighWaterMark(context.private).raise_to(register.confirmed())
            for store in (register, box):
                _vacuum_and_sync(store.engine)
        finally:
            context.close()

    def _sealed(self, context: BoxContext, slot: int, workers: int) -> Iterator[list[SealedBallot]]:
        """Yield the ballots as they lie in the box until they are published."""
        election, key = context.election, context.ballots.keys.current()
        counts = [min(_CHUNK, self.ballots - start) for start in range(0, self.ballots, _CHUNK)]
        for chunk in generate_ballots(election, counts, LISTS + 1, workers):
            squares = (
                square_digest(election, Ballot.from_bytes(one).numbers(election.key)[0]) for one in chunk
            )
            yield [key.seal(one, square, slot) for one, square in zip(chunk, squares, strict=True)]


def _vacuum_and_sync(engine: Engine) -> None:
    """Do what server and system would have done by themselves in the days that so many ballots take."""
    if engine.name == "postgresql":
        with engine.connect().execution_options(isolation_level="AUTOCOMMIT") as connection:
            connection.exec_driver_sql("VACUUM ANALYZE")
    os.sync()


class RandomBox(FilledBox):
    """Holds 4 kB of random bytes in place of each ballot, for work that never reads one."""

    def _sealed(self, context: BoxContext, slot: int, _workers: int) -> Iterator[list[SealedBallot]]:
        key = context.ballots.keys.current()
        for start in range(0, self.ballots, 2000):
            count = min(2000, self.ballots - start)
            yield [key.seal(os.urandom(4000), os.urandom(32), slot) for _ in range(count)]

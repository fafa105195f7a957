# SPDX-License-Identifier: GPL-3.0-or-later
"""A small sealed election with keys that protect nothing, and a clock that tests turn."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import ExitStack

from evote._core.manifest.counting_plan import CountingPlan
from evote._core.manifest.hospital_election_drafts import demonstration_draft
from evote._core.manifest.timetable import Publication
from evote.ballot import Choice, EncryptedBallot, encrypt_ballot
from evote.box import BallotBox
from evote.manifest import Draft, Section, Timetable, Unit
from evote.office.box.shared_box_resources import BoxContext
from evote.storage import read_files
from evote.storage.file_location_type import Location
from support import simulator

OPENS = 1_800_000_000 // 3600 * 3600
CLOSES = OPENS + 8 * 3600
GRACE_ENDS = CLOSES + 1200
FIRST, SECOND = OPENS + 2 * 3600, OPENS + 4 * 3600

ROLL = """voter_id,name,contests
ada-lovelace,Ada,council:north;board
bea,Bea,council:north:3;board
cyd,Cyd,council:south:2
dan,Dan,council:south
eve,Eve,council:north
"""


class Clock:
    """Shows the time that it was set to."""

    def __init__(self, now: float) -> None:
        self.now = now

    def __call__(self) -> float:
        return self.now


def make_draft() -> Draft:
    base = demonstration_draft(OPENS, "toy-512", 3)
    council, board = base.contests[0], base.contests[1]
    north, south = Section.make(id="north", name="Nord"), Section.make(id="south", name="Sud")
    return base.replace(
        origin="vote.example/box",
        timetable=Timetable.make(opens=OPENS, closes=CLOSES, grace_ends=GRACE_ENDS),
        publication=Publication.make(times=(FIRST, SECOND), audience="bureau", delay=600),
        contests=(council.replace(id="council", sections=(north, south)), board.replace(id="board")),
        counting=CountingPlan.make(
            minimum=1,
            units=(
                Unit.make(id="council-north", contest="council", sections=("north",), merge_into=""),
                Unit.make(
                    id="council-south", contest="council", sections=("south",), merge_into="council-north"
                ),
                Unit.make(id="board", contest="board", sections=("france",), merge_into=""),
            ),
        ),
    )


class World:
    """An election folder, a clock, and what voters do."""

    def __init__(self, directory: Location, stack: ExitStack) -> None:
        self.directory = directory
        self.clock = Clock(OPENS + 60)
        self._stack = stack

    @property
    def record(self) -> Location:
        return self.directory / "record"

    def enter(self) -> BallotBox:
        return self._stack.enter_context(BallotBox.open(self.directory, clock=self.clock))

    def context(self) -> BoxContext:
        found = BoxContext.open(self.directory, None, self.clock)
        self._stack.callback(found.close)
        return found

    def sign(self, name: str, trustees: Sequence[str] = simulator.LAWFUL) -> None:
        """Let trustees sign what waits; with toy keys their tool would refuse a real election."""
        shares = simulator.dealt("toy-512", make_draft().policy)[1]
        simulator.post_signatures(self.directory, name, shares, trustees, looking=False)

    def files(self) -> dict[str, bytes]:
        return read_files(self.record)


def encrypt(box: BallotBox, voter: str, contest: str, choice: str = "blank") -> EncryptedBallot:
    return encrypt_ballot(box.public, box.slot(voter=voter, contest=contest), Choice(choice))

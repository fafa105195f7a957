# SPDX-License-Identifier: GPL-3.0-or-later
"""The figures of paper acts, and their publication by a bureau that signs without looking."""

from __future__ import annotations

from collections.abc import Sequence

from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.paper import PaperAct
from evote._core.record.signed_acts import Closing
from evote.manifest import PaperVoting
from evote.record import PaperContest, PaperQuestion
from support.simulator import CLOSES, World, signed_by

STATION_AND_POST = PaperVoting.make(channels=["station", "post"], opens=CLOSES + 3600, ends=CLOSES + 9 * 3600)


def figures(
    *votes: int, blank: int = 0, void: int = 0, struck: Sequence[Sequence[int]] = ()
) -> PaperQuestion:
    return PaperQuestion.make(blank=blank, void=void, votes=votes, struck=tuple(map(tuple, struck)))


def sheet(contest: str, station: int, post: int, *questions: PaperQuestion, **fields: object) -> PaperContest:
    """Return a contest's count; by default it has an envelope for each signature."""
    usual = {"envelopes": station + post, "set_aside": 0, "note": ""}
    return PaperContest.make(
        contest=contest, station=station, post=post, questions=questions, **usual | fields
    )


VOTES = figures(1, 3, blank=1, void=1, struck=[[0, 0, 0], [2, 0, 0]])
COUNCIL = sheet("council", 3, 2, VOTES, set_aside=1, envelopes=6, note="One voter did not sign.")
LISTS = sheet("one", 4, 1, figures(1, 3, void=1))
SWAPPED = LISTS.replace(questions=[figures(3, 1, void=1)])


def paper_act(world: World, *sheets: PaperContest, signers: Sequence[str] = (), **fields: object) -> PaperAct:
    """Close the vote if it is open, and return a signed first act; `fields` are changed before signing."""
    if not world.record.has(paths.CLOSE):
        world.close()
    usual = {
        "election": world.election.id,
        "closing": world.record.read(paths.CLOSE, Closing).signed_bytes(),
        "number": 1,
        "reason": "",
        "time": STATION_AND_POST.ends,
        "opened": STATION_AND_POST.opens,
        "closed": STATION_AND_POST.ends,
    }
    act = PaperAct.make(contests=sheets or (COUNCIL, LISTS), signatures=(), **usual | fields)
    return signed_by(act, world.election.keys, world.shares, signers or world.signers)


def enter(world: World, *sheets: PaperContest, **fields: object) -> None:
    """Publish such an act."""
    act = paper_act(world, *sheets, **fields)
    world.append(Kind.PAPER, world.record.write(paths.paper_path(act.number), act))

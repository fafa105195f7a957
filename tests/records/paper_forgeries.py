# SPDX-License-Identifier: GPL-3.0-or-later
"""Lies about paper votes, which `hostile` lists."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from pathlib import Path
from unittest.mock import patch

from evote._core.encoding.canonical_document_base import Document
from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import withdrawal
from evote.record import PaperContest
from records.honest import Election, before_paper, real, sealed
from records.paper import COUNCIL, LISTS, STATION_AND_POST, SWAPPED, VOTES, enter, figures, paper_act, sheet
from records.unchecked_tally import Count, Twist
from support.questions import contest, named, ranking

TWO_VOTES = sheet("one", 2, 0, figures(0, 2))


def entering(*sheets: PaperContest, **fields: object) -> Callable[[Election], None]:
    return lambda world: enter(world, *sheets, **fields)


def striking(*times: int) -> Callable[[Election], None]:
    """Strike out the names of a list that has three votes."""
    return entering(COUNCIL.replace(questions=[VOTES.replace(struck=((0, 0, 0), times))]), LISTS)


def without_paper(folder: Path) -> Election:
    return before_paper(folder, None)


def without_post(folder: Path) -> Election:
    return before_paper(folder, STATION_AND_POST.replace(channels=["station"]))


def real_with_paper(folder: Path) -> Election:
    return real(folder, Counter({1: 5}), paper=STATION_AND_POST)


def paper_and_weights(folder: Path) -> Election:
    rolls = {"one-all": Counter({1: 5, 2: 5})}
    return sealed(folder, rolls, (contest(named("Yes", "No")),), paper=STATION_AND_POST)


def paper_and_ranking(folder: Path) -> Election:
    return sealed(folder, {"one-all": Counter({1: 5})}, (contest(ranking(2)),), paper=STATION_AND_POST)


def enter_too_soon(world: Election) -> None:
    early = STATION_AND_POST.ends - 1
    enter(world, TWO_VOTES, time=early, closed=early)


def enter_before_the_closing(world: Election) -> None:
    *earlier, closing, act = world.items()
    with patch("evote.storage.election.log_writer.phase_after", lambda phase, *_, **__: phase):
        world.carry_upwards([*earlier, act, closing])


def enter_after_a_sum(world: Election) -> None:
    world.finish()
    items = world.items()
    place = [kind for kind, _ in items].index(Kind.PAPER)
    items.insert(place + 1, items.pop(place))
    world.carry_upwards(items)


def log_the_correction_first(world: Election) -> None:
    enter(world, number=2, reason="A recount.")
    *earlier, first, second = world.items()
    world.carry_upwards([*earlier, second, first])


def enter_a_withdrawn_act(world: Election) -> None:
    world.note("act-withdrawn", detail=withdrawal("paper-1", paper_act(world)))
    enter(world)


def seats_from(count: PaperContest) -> Callable[[Election], Twist]:
    """Publish the seats that this count of the contest of lists would give, in the place of the signed one's."""

    def tell(world: Election) -> Twist:
        other, name = world.copy(world.folder.with_suffix(".other")), paths.seats_path("one")
        enter(other, COUNCIL, count, number=len(other.record.paper_acts()) + 1, reason="Never published.")
        Count(other).run()
        return lambda path, document: other.record.read(name, type(document)) if path == name else document

    return tell


omit_paper = seats_from(sheet("one", 0, 0, figures(0, 0)))
use_the_corrected_act = seats_from(SWAPPED)


def count_void_as_valid(_: Election) -> Twist:
    def twist(path: str, seats: Document) -> Document:
        is_target = path == paths.seats_path("one")
        return seats.replace(blank=seats.blank - 1, votes_cast=seats.votes_cast + 1) if is_target else seats

    return twist


def hide_the_correction(_: Election) -> Twist:
    def twist(path: str, minutes: Document) -> Document:
        if path != paths.minutes_path("one"):
            return minutes
        only = minutes.paper.last.replace(number=1, reason="")
        return minutes.replace(paper=minutes.paper.replace(acts=(only,)))

    return twist

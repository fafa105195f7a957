# SPDX-License-Identifier: GPL-3.0-or-later
"""Amendments take effect at once in every process that accepts ballots, on SQLite and PostgreSQL."""

from __future__ import annotations

from contextlib import ExitStack

import pytest

from evote._core.record.amendments import HoursChange, ResumeChange, SuspendChange
from evote._core.record.ballot_reference import Reference
from evote.box import BallotBox
from evote.errors import NotOpen
from support.concurrent_voting import (
    Caster,
    accepted,
    close,
    encrypted,
    entered,
    name,
    polling_place,
    verify_kept,
    verify_record,
)
from support.forgery import refused
from support.honest_server import amend
from support.simulator import CLOSES, OPENS

VOTERS, PROCESSES = 24, 3
LATER = HoursChange.make(closes=CLOSES + 3600, grace_ends=CLOSES + 4800)
ONE = SuspendChange.make(contests=("one",))


def cast(box: BallotBox, voter: int, ballot: bytes) -> Reference:
    return box.cast(name(voter), ballot).reference


def test_suspension_applies_to_every_open_ballot_box_instance(tmp_path) -> None:
    folder = polling_place(tmp_path / "e", 3)
    ballots = encrypted(folder, 3)
    with entered(folder) as used, entered(folder) as unused:
        cast(used, 0, ballots[0])
        amend(folder, ONE)
        for box in (used, unused):
            with refused(NotOpen, "BOX-16"):
                cast(box, 1, ballots[1])
        amend(folder, ResumeChange.make(contests=()))
        cast(used, 1, ballots[1])
        cast(unused, 2, ballots[2])
        assert used.turnout() == {"one": 3}


@pytest.mark.exhaustive
def test_suspension_applies_to_every_running_process(tmp_path, stores) -> None:
    folder = polling_place(tmp_path / "e", VOTERS, stores, ("one", "two"))
    ones, twos = encrypted(folder, VOTERS, "one"), encrypted(folder, VOTERS, "two")
    with ExitStack() as stack:
        casters = [stack.enter_context(Caster(folder)) for _ in range(PROCESSES)]
        for caster in casters:
            caster.wait_until_ready()
        amend(folder, ONE)
        for number, caster in enumerate(casters):
            voters = range(number, VOTERS, PROCESSES)
            caster.cast([(name(voter), ballots[voter]) for voter in voters for ballots in (ones, twos)])
        answers = {task: answer for caster in casters for task, answer in caster.finish().items()}
    assert {answer for (_, ballot), answer in answers.items() if ballot in ones} == {"NotOpen"}
    references = accepted({task: answer for task, answer in answers.items() if task[1] in twos})
    assert len(references) == VOTERS
    with entered(folder) as box:  # it survives a restart
        with refused(NotOpen, "BOX-16"):
            cast(box, 0, ones[0])
        amend(folder, ResumeChange.make(contests=()))
        cast(box, 0, ones[0])
        assert box.turnout() == {"one": 1, "two": VOTERS}
    close(folder)
    verify_record(folder, "closed")


@pytest.mark.exhaustive
def test_suspension_under_load_leaves_no_half_cast_ballot(tmp_path, stores) -> None:
    folder = polling_place(tmp_path / "e", VOTERS, stores)
    ballots = encrypted(folder, VOTERS)
    with ExitStack() as stack:
        casters = [stack.enter_context(Caster(folder)) for _ in range(PROCESSES)]
        for caster in casters:
            caster.wait_until_ready()
        for number, caster in enumerate(casters):
            caster.cast([(name(voter), ballots[voter]) for voter in range(number, VOTERS, PROCESSES)])
        amend(folder, ONE)
        with entered(folder) as box:
            before = box.turnout()["one"]
        answers = {task: answer for caster in casters for task, answer in caster.finish().items()}
    references = {voter: answer for (voter, _), answer in answers.items() if answer != "NotOpen"}
    with entered(folder) as box:
        assert box.turnout()["one"] == before == len(references)  # nothing was taken since
    verify_kept(folder, references.values())
    close(folder)
    verify_record(folder, "closed")


@pytest.mark.exhaustive
@pytest.mark.parametrize("restarted", [False, True])
def test_publication_deadlines_hold_after_closing_is_postponed(tmp_path, stores, restarted) -> None:
    folder = polling_place(tmp_path / "e", VOTERS, stores)
    ballots = encrypted(folder, 3)
    late = OPENS + 7200  # after the last sealed time
    with ExitStack() as stack:
        box = stack.enter_context(entered(folder, late))
        delay = box.public.manifest.publication.delay
        first = cast(box, 0, ballots[0])
        amend(folder, LATER)
        box = stack.enter_context(entered(folder, late)) if restarted else box
        second = cast(box, 1, ballots[1])
        assert [one.publish_by - delay for one in (first, second)] == [CLOSES + 1200, CLOSES + 4800]
        assert cast(box, 0, ballots[0]) == first
    with entered(folder, CLOSES + 1200) as box:
        cast(box, 2, ballots[2])
        assert box.publish() == 1
        verdicts = [box.check_reference(str(one)).presence for one in (first, second)]
        assert verdicts == ["found", "pending"]
    with entered(folder, CLOSES + 3600) as box:
        assert not box.close_vote().early
    verify_record(folder, "closed")

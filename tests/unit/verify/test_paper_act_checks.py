# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of a paper act that no published record shows: outside the log (RES-5), and in a verified closing."""

from __future__ import annotations

import pytest

from evote._core.protocol.paper_count import verify_paper_act
from evote._core.protocol.sum_verification import is_marked
from evote._core.record import paths
from evote._core.record.operations_audit_log import withdrawal
from evote._core.record.paper import PaperAct
from evote._core.record.signed_acts import Closing
from evote.errors import VerificationError
from evote.storage.election.acts_awaiting_signatures import paper_name
from evote.verify.audit import run_audit
from evote.verify.options_and_state import VerifyOptions
from evote.verify.paper import audit_unlogged_paper
from evote.verify.report import no_progress
from records.honest import Election, before_paper
from records.paper import STATION_AND_POST, enter, paper_act
from support.forgery import refused
from support.simulator import CLOSES, in_memory


@pytest.fixture(scope="module")
def closed() -> Election:
    made = before_paper(in_memory())
    made.close()
    return made


@pytest.fixture
def world(closed) -> Election:
    return closed.copy(in_memory())


def unlogged_checks(world: Election, act: PaperAct) -> list[str]:
    """Return the rules broken by a first act that is found only after the record has been verified."""
    report, state = run_audit(world.record.path, "closed", VerifyOptions(), no_progress)
    assert report.verified
    world.record.write(paths.paper_path(1), act)
    audit_unlogged_paper(report, state)
    return [finding.check for finding in report.failures]


def test_unlogged_act_of_another_closing_is_rejected(world) -> None:
    assert unlogged_checks(world, paper_act(world, closing=bytes(32))) == ["PAP-3"]


def test_unlogged_act_that_was_withdrawn_is_rejected(world) -> None:
    act = paper_act(world)
    world.note("act-withdrawn", CLOSES, detail=withdrawal(paper_name(1), act))
    assert unlogged_checks(world, act) == ["ACT-11"]


def test_refused_unlogged_correction_leaves_no_figures_to_judge_the_seats_by(world) -> None:
    enter(world)
    report, state = run_audit(world.record.path, "closed", VerifyOptions(), no_progress)
    assert state.paper
    world.write(paths.paper_path(2), b"{}")
    audit_unlogged_paper(report, state)
    assert (report.verified, state.paper) == (False, ())


def test_paper_vote_may_open_and_close_at_the_same_time(world) -> None:
    assert unlogged_checks(world, paper_act(world, opened=STATION_AND_POST.ends)) == []


def test_act_is_refused_if_the_election_has_no_paper_votes() -> None:
    world = before_paper(in_memory(), None)
    act, closing = paper_act(world), world.record.read(paths.CLOSE, Closing)
    with refused(VerificationError, "PAP-3"):
        verify_paper_act(world.election, closing, act, 1)


def test_closing_loses_its_mark_if_its_paper_acts_are_changed_in_place(world) -> None:
    enter(world)
    closing = world.verify_closing()
    assert is_marked(closing)
    object.__setattr__(closing, "paper", ())
    assert not is_marked(closing)

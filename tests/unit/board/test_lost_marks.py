# SPDX-License-Identifier: GPL-3.0-or-later
"""GAP-1: a process that no longer finds the last mark that it wrote stores a gap."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import json
from contextlib import nullcontext

import pytest

from evote import ParameterError
from support.board_election import OPENS, BoardElection, make_draft
from support.forgery import refused
from support.gaps import LOSS, as_if_real  # noqa: F401 - a fixture

CLOSES = OPENS + 600


@pytest.fixture
def vote(as_if_real) -> BoardElection:
    """A vote whose database has lost its last commit, the ballot of voter-b."""
    draft = make_draft(languages=["en"])
    vote = BoardElection.opened(
        draft.replace(timetable=draft.timetable.replace(closes=CLOSES, grace_ends=CLOSES))
    )
    vote.cast("voter-a")
    before = vote.backup()["private"]
    vote.cast("voter-b", now=OPENS + 5)
    vote.store["private"].clear()
    vote.store["private"].update(before)
    return vote


@pytest.mark.parametrize("noticed_by", ["pass", "cast"])
def test_lost_commit_holds_up_every_process_until_the_loss_is_admitted(vote, noticed_by) -> None:
    if noticed_by == "pass":
        assert vote.board.advance(OPENS + 10) == "gap"
    else:
        vote.cast("voter-c", now=OPENS + 10)
    other = vote.other_board()
    assert other.advance(CLOSES) == "gap"
    with refused(ParameterError, "GAP-3"):
        other.continue_vote(CLOSES, reason="Nothing.", restored=False)
    other.continue_vote(CLOSES, reason="A failover.", restored=True)
    vote.finish(CLOSES)
    assert LOSS in json.loads(vote.board.record["minutes.json"])["remarks"]


def test_admitted_loss_is_no_second_gap(vote) -> None:
    assert vote.board.advance(OPENS + 10) == "gap"
    vote.other_board().continue_vote(OPENS + 20, reason="A failover.", restored=True)
    assert vote.board.advance(OPENS + 30) == "voters"


def test_loss_is_noticed_although_the_voter_has_voted_again_elsewhere(vote) -> None:
    vote.other_board().cast("voter-b", vote.encrypt("voter-b"), OPENS + 70)
    assert vote.board.advance(OPENS + 80) == "gap"


def test_gap_that_is_stored_just_before_the_last_freeze_stops_it(vote) -> None:
    calls = []

    def transaction():
        calls.append(None)
        if len(calls) == 3:  # the note, the state, and now the freeze
            vote.board.advance(CLOSES - 1)
        return nullcontext()

    assert vote.other_board(transaction=transaction).advance(CLOSES) == "gap"


def test_board_lists_its_gaps_by_the_id_that_answers_them(vote) -> None:
    vote.board.advance(OPENS + 10)
    ((gap, text),) = vote.board.gaps.items()
    vote.board.continue_vote(OPENS + 20, gap=gap, reason="A failover.", restored=True)
    assert ("has lost data" in text, vote.board.gaps) == (True, {})

# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-2, BBD-11: whatever happens to a board, each receipt is counted and no voter has two."""

from __future__ import annotations

import itertools
import tempfile
from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest
from hypothesis import seed, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    invariant,
    rule,
    run_state_machine_as_test,
)

from evote import AlreadyVoted, NotOpen, Receipt, SqlBoard
from evote.storage.sql_board.database import Database
from support.board_election import CLOSES, OPENS, BoardElection, make_draft

HOUR = 3600
VOTERS = [f"voter-{number}" for number in range(8)]
PUBLICATIONS = [OPENS + HOUR, OPENS + 2 * HOUR, OPENS + 3 * HOUR]


class CommitFailed(Exception):
    """The database has not confirmed a commit."""


def failures(transactions: int) -> st.SearchStrategy:
    """Return None, or which of a call's transactions fails and whether it has committed all the same."""
    return st.none() | st.tuples(st.integers(0, transactions - 1), st.booleans())


@contextmanager
def failing(failure: tuple[int, bool] | None) -> Iterator[None]:
    """Let one commit of a call fail, and hide that error."""
    begin = Database.begin
    numbers = itertools.count()

    @contextmanager
    def begin_and_fail(database: Database, **options) -> Iterator[object]:
        number = next(numbers)
        with begin(database, **options) as connection:
            yield connection
            if failure == (number, False):
                raise CommitFailed
        if failure == (number, True):
            raise CommitFailed

    with pytest.MonkeyPatch.context() as patch, suppress(CommitFailed):
        patch.setattr(Database, "begin", begin_and_fail)
        yield


class BoardMachine(RuleBasedStateMachine):
    """An open vote on SQLite, with one ballot in it."""

    def __init__(self, folder: Path, steps_taken: set[str]) -> None:
        super().__init__()
        self.steps_taken = steps_taken
        self.url = f"sqlite:///{tempfile.mkdtemp(dir=folder)}/votes.db"
        self.vote = BoardElection(make_draft(times=PUBLICATIONS), VOTERS)
        self.vote.board = SqlBoard.create(self.vote.secret, self.url)
        self.vote.ask_trustees(OPENS)
        self.now = OPENS
        self.is_extended = False
        self.sent: list[tuple[str, bytes]] = []
        self.receipts: defaultdict[str, dict[bytes, Receipt]] = defaultdict(dict)
        self.send_new(VOTERS[0], None)

    @property
    def closes(self) -> int:
        return self.vote.board.election.timetable.closes

    def send_new(self, voter: str, failure: tuple[int, bool] | None) -> None:
        ballot = self.vote.encrypt(voter)
        self.sent.append((voter, ballot))
        self.send(voter, ballot, failure)

    def send(self, voter: str, ballot: bytes, failure: tuple[int, bool] | None) -> None:
        with failing(failure), suppress(AlreadyVoted, NotOpen):
            # As a worker whose clock is late would: only the tables can tell it that the vote is closed.
            receipt = self.vote.board.cast(voter, ballot, min(self.now, self.closes - 1))
            assert self.receipts[voter].setdefault(ballot, receipt) == receipt

    @rule(data=st.data())
    def take_step(self, data) -> None:
        """One rule for all steps: Hypothesis turns rules off at random, and a few elections would miss most."""
        steps = ["cast", "repeat", "restart"]
        if self.now < PUBLICATIONS[-1]:
            steps.append("publish")
        if self.now < CLOSES and not self.is_extended:
            steps.append("extend")
        if self.now < CLOSES < self.closes:
            steps.append("pass_first_closing_time")
        if len(self.sent) > 3:
            steps.append("close")
        step = data.draw(st.sampled_from(steps))
        getattr(self, step)(data.draw)
        self.steps_taken.add(step)

    def cast(self, draw) -> None:
        self.send_new(draw(st.sampled_from(VOTERS)), draw(failures(1)))

    def repeat(self, draw) -> None:
        voter, ballot = self.sent[draw(st.integers(0, len(self.sent) - 1))]
        self.send(voter, ballot, draw(failures(1)))

    def restart(self, _) -> None:
        self.vote.board = SqlBoard(self.vote.secret, self.url)

    def publish(self, draw) -> None:
        self.now += HOUR
        with failing(draw(failures(8))):
            self.vote.board.advance(self.now)

    def extend(self, draw) -> None:
        self.is_extended = True
        is_left_unsigned = draw(st.booleans())
        with failing(draw(failures(8))):
            self.vote.board.extend_vote(CLOSES + HOUR, self.now, reason="An outage.")
            if not is_left_unsigned:
                self.vote.ask_trustees(self.now)

    def pass_first_closing_time(self, _) -> None:
        self.now = CLOSES
        assert self.vote.board.advance(self.now) == "voters"

    def close(self, draw) -> None:
        self.now = self.closes
        with failing(draw(failures(12))):
            self.vote.ask_trustees(self.now)

    @invariant()
    def voter_has_at_most_one_receipt(self) -> None:
        for voter, receipts in self.receipts.items():
            assert len(receipts) <= 1
            assert self.vote.board.has_voted(voter, "council") or not receipts

    def teardown(self) -> None:
        end = CLOSES + HOUR
        voted = [voter for voter in VOTERS if self.vote.board.has_voted(voter, "council")]
        assert self.vote.finish(end)["council"]["blue"] == len(voted)
        for receipts in self.receipts.values():
            assert all(self.vote.look_up(receipt, end).confirmed for receipt in receipts.values())


@pytest.mark.parametrize(
    ("elections", "number"), [(6, 103), pytest.param(200, None, marks=pytest.mark.exhaustive)]
)
def test_each_receipt_is_counted_and_no_voter_has_two(elections, number, tmp_path, monkeypatch) -> None:
    monkeypatch.setattr(
        "evote.storage.sql_board.leases._LEASE_SECONDS", 0
    )  # a failed commit can leave a lease
    steps_taken = set()
    machine = seed(number)(lambda: BoardMachine(tmp_path, steps_taken))  # None leaves the seed to the run
    run_state_machine_as_test(machine, settings=settings(max_examples=elections, stateful_step_count=25))
    assert steps_taken >= {"cast", "repeat", "restart", "publish", "extend", "close"}

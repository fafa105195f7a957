# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-3: `Board.receipt` finds a ballot without its voter, and tells the database nothing of either."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import nullcontext, suppress
from unittest.mock import Mock

import pytest

from evote import NotOpen, ParameterError, StateError
from support.board_election import CLOSES, OPENS, BoardElection, make_draft
from support.forgery import refused

HOUR = OPENS + 3600


class WatchedTable(dict):
    """Notes the names that are asked for, and calls `before_read` first."""

    def __init__(self, rows: dict[str, bytes]) -> None:
        super().__init__(rows)
        self.asked: list[str] = []
        self.before_read: Callable[[], object] = lambda: None

    def __getitem__(self, name: str) -> bytes:
        self.before_read()
        self.asked.append(name)
        return super().__getitem__(name)

    def __contains__(self, name: str) -> bool:
        self.asked.append(name)
        return super().__contains__(name)


@pytest.fixture
def vote() -> BoardElection:
    return BoardElection.opened(make_draft(times=[HOUR]))


def watch(vote: BoardElection) -> WatchedTable:
    private = WatchedTable(vote.store["private"])
    vote.use(vote.store | {"private": private, "transaction": nullcontext})
    private.asked.clear()
    return private


def test_receipt_equals_that_of_the_cast_until_the_closing_is_logged(vote) -> None:
    ballot = vote.encrypt("voter-a")
    with refused(StateError, "BOX-6"):
        vote.board.receipt(ballot)
    receipt = vote.board.cast("voter-a", ballot, OPENS)
    for now in (OPENS, HOUR, CLOSES):
        vote.board.advance(now)
        assert vote.board.receipt(ballot) == receipt
    for _ in ("closing", "decryption", "minutes"):
        vote.ask_once(CLOSES)
        with pytest.raises(StateError, match="look the ballot up in the published record") as caught:
            vote.board.receipt(ballot)
        assert caught.value.check == "BOX-6"


def test_bytes_that_are_no_ballot_of_the_box_get_no_receipt(vote) -> None:
    ballot = vote.encrypt("voter-a")
    vote.board.cast("voter-a", ballot, OPENS)
    other_election = BoardElection.opened().encrypt("voter-a")
    other_contest = ballot.replace(b'"council"', b'"senate"')
    same_ciphertext = ballot.replace(b'"weight":1', b'"weight":2')
    for data in (b"", b"{}", b"\xff" * 64, ballot[:-1], other_election, other_contest, same_ciphertext):
        with refused(StateError, "BOX-6"):
            vote.board.receipt(data)
    with pytest.raises(ParameterError):
        vote.board.receipt(ballot.decode())


def test_receipt_before_the_seal_is_refused() -> None:
    with refused(NotOpen, "ACT-8"):
        BoardElection().board.receipt(b"{}")


def test_receipt_takes_no_lock_and_writes_nothing(vote) -> None:
    ballot = vote.encrypt("voter-a")
    receipt = vote.board.cast("voter-a", ballot, OPENS)
    before = dict(vote.store["private"])
    transaction = Mock(side_effect=nullcontext)
    assert vote.other_board(transaction=transaction).receipt(ballot) == receipt
    transaction.assert_not_called()
    assert vote.store["private"] == before


def test_receipt_reads_published_then_state_then_seen_and_no_mark(vote) -> None:
    ballot = vote.encrypt("voter-a")
    vote.board.cast("voter-a", ballot, OPENS)
    private = watch(vote)
    vote.board.receipt(ballot)
    assert private.asked == ["state", "published", "state", *vote.rows("key/"), *vote.rows("seen/")]


def test_receipt_never_asks_for_the_row_of_a_published_ballot(vote) -> None:
    ballot = vote.encrypt("voter-a")
    vote.board.cast("voter-a", ballot, OPENS)
    private = watch(vote)
    for step in (lambda: vote.board.advance(HOUR), lambda: vote.ask_once(CLOSES), vote.finish):
        step()
        private.asked.clear()
        with suppress(StateError):
            vote.board.receipt(ballot)
        assert set(private.asked) == {"state", "published"}


def test_long_row_of_published_ballots_is_read_once_for_each_publication(monkeypatch) -> None:
    monkeypatch.setattr("evote.board.copies._KEPT_FROM", 1)
    voters = [f"voter-{number}" for number in range(7)]
    vote = BoardElection.opened(make_draft(times=[HOUR, HOUR + 3600]), voters)
    ballots = {voter: vote.encrypt(voter) for voter in voters}
    private = watch(vote)
    receipts = {}
    for time, batch in ((HOUR, voters[:3]), (HOUR + 3600, voters[3:6])):
        receipts |= {voter: vote.board.cast(voter, ballots[voter], time - 1) for voter in batch}
        vote.other_board().advance(time)
        private.asked.clear()
        assert {voter: vote.board.receipt(ballots[voter]) for voter in receipts} == receipts
        assert set(private.asked) == {"state", "published", "published-digest"}
        assert private.asked.count("published") == 1
    with refused(StateError, "BOX-6"):
        vote.board.receipt(ballots["voter-6"])
    del private["published-digest"]  # as an earlier release has left it
    assert vote.board.receipt(ballots["voter-0"]) == receipts["voter-0"]
    vote.cast("voter-6", now=HOUR + 3600)
    vote.finish()
    assert vote.rows("published") == []


@pytest.mark.parametrize("reads_before", range(3))
def test_closing_between_two_reads_leads_to_no_query_for_the_ballots_row(vote, reads_before) -> None:
    ballot = vote.encrypt("voter-a")
    vote.board.cast("voter-a", ballot, OPENS)
    vote.board.advance(CLOSES)
    for answer in vote.answers(CLOSES):
        vote.board.receive(answer)
    private = watch(vote)

    def log_closing() -> None:
        if len(private.asked) == reads_before:
            private.before_read = lambda: None
            vote.board.advance(CLOSES)
            private.asked.clear()

    private.before_read = log_closing
    with refused(StateError, "BOX-6"):
        vote.board.receipt(ballot)
    assert set(private.asked) <= {"state", "published"}


def test_no_receipt_is_given_for_rows_that_the_database_does_not_confirm(vote, monkeypatch) -> None:
    vote.board.cast("voter-a", ballot := vote.encrypt("voter-a"), OPENS)
    monkeypatch.setattr("evote.board.transactions.InMemory.confirm", Mock(side_effect=ConnectionError))
    with pytest.raises(ConnectionError):
        vote.board.receipt(ballot)
    with pytest.raises(ConnectionError):
        vote.board.cast("voter-a", ballot, OPENS)

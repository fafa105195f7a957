# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-1, BBD-2: the tables, their lock, and steps that are interrupted or stale."""

from __future__ import annotations

import itertools
from collections import OrderedDict
from contextlib import contextmanager, nullcontext, suppress
from copy import deepcopy
from unittest.mock import Mock

import pytest

from evote import Board, CouldNotCheck, EvoteError, NotOpen, ParameterError, StateError
from support.board_election import CLOSES, OPENS, BoardElection
from support.forgery import refused


@pytest.fixture
def vote() -> BoardElection:
    vote = BoardElection.opened()
    vote.cast("voter-a")
    return vote


def test_swapped_or_identical_tables_are_refused(vote) -> None:
    public, private = vote.store["public"], vote.store["private"]
    for one, other in ((private, public), (public, public), (private, private)):
        with refused(ParameterError, "BBD-1"):
            Board(vote.secret, public=one, private=other)


def test_tables_of_another_secret_or_a_later_layout_are_refused(vote) -> None:
    with refused(StateError, "BRD-18"):
        Board(BoardElection().secret, **vote.store)
    private = vote.store["private"]
    private["state"] = private["state"].replace(b'"version":2', b'"version":3')
    with refused(CouldNotCheck, "BBD-1"):
        vote.board.advance(OPENS)


def test_board_holds_only_a_test_election_in_dicts(vote) -> None:
    for name, table in vote.store.items():
        with refused(ParameterError, "BBD-2"):
            Board(vote.secret, **vote.store | {name: OrderedDict(table)})
    with refused(ParameterError, "BBD-2"):
        Board(BoardElection.in_real_mode().secret, public={}, private={})


def test_one_restored_table_is_refused_and_both_are_noticed_by_trustees(vote) -> None:
    old = vote.backup()
    vote.cast("voter-b")
    vote.ask_once(CLOSES)
    for name in old:
        for restored in (old[name], {}):
            with refused(StateError, "BRD-18"):
                Board(vote.secret, **vote.backup() | {name: restored}).advance(CLOSES)
    vote.use(old)
    vote.cast("voter-c")
    with pytest.raises(EvoteError) as caught:
        vote.ask_trustees(CLOSES)
    assert caught.value.check == "BRD-15"


@pytest.mark.parametrize("prefix", ["waiting/", "voted/"])
def test_vote_does_not_close_until_a_lost_row_is_put_back(vote, prefix) -> None:
    vote.cast("voter-b")
    private = vote.store["private"]
    # Not the last mark, whose loss is a gap (GAP-1).
    name = next(row for row in vote.rows(prefix) if row.encode() not in private["note"])
    data = private.pop(name)
    with refused(StateError, "ACT-4"):
        vote.board.advance(CLOSES)
    private[name] = data
    assert vote.finish()["council"]["blue"] == 2


def test_altered_waiting_ballot_is_not_published(vote) -> None:
    (name,) = vote.rows("waiting/")
    vote.store["private"][name] = vote.store["private"][name][:-1]
    with refused(StateError, "BOX-4"):
        vote.board.advance(CLOSES)


@pytest.mark.parametrize("folder", ["tile/0/", "tile/entries/", "ballots/"])
def test_nothing_is_built_on_an_altered_log(vote, folder) -> None:
    public = vote.store["public"]
    (name,) = (name for name in public if name.startswith(f"record/{folder}"))
    good = public[name]
    public[name] = good[:-1] + bytes([good[-1] ^ 1])
    with refused(StateError, "ANS-4"):
        vote.board.advance(CLOSES)
    public[name] = good
    assert vote.finish()["council"]["blue"] == 1


@pytest.mark.parametrize(
    ("answered", "row"),
    [
        (1, "record/checkpoints/close"),
        (2, "record/sums/council.json"),
        (2, "record/open.json"),
        (3, "record/results/council.json"),
        (3, "record/seats/council.json"),
    ],
)
def test_nothing_is_built_on_a_file_that_is_missing_or_altered(vote, answered, row) -> None:
    for _ in range(answered):
        vote.board.advance(CLOSES)
        for answer in vote.answers(CLOSES):
            vote.board.receive(answer)
    public = vote.store["public"]
    if row not in public:  # the next commit writes it, and the one after reads it
        with suppress(ConnectionError):
            vote.other_board(transaction=lambda: _fails_if(row in public)).advance(CLOSES)
    good = public.pop(row)
    for altered in ({}, {row: good + b" "}):
        public.update(altered)
        with refused(StateError, "ANS-4", row):
            vote.board.advance(CLOSES)
    public[row] = good
    assert vote.finish()["council"]["blue"] == 1


def _fails_if(is_down: bool):
    if is_down:
        raise ConnectionError
    return nullcontext()


def test_failure_of_the_database_at_the_closing_is_raised_as_it_is(vote) -> None:
    class Full(dict):
        def __setitem__(self, name, data):
            if name == "acts/close.json":
                raise OSError("disk full")
            super().__setitem__(name, data)

    with pytest.raises(OSError, match="disk full"):
        vote.other_board(public=Full(vote.store["public"]), transaction=nullcontext).advance(CLOSES)


def test_missing_seal_is_no_verdict_on_a_voter_who_sends_their_ballot_again(vote) -> None:
    vote.board.cast("voter-b", ballot := vote.encrypt("voter-b"), OPENS)
    del vote.store["public"]["record/seal.json"]
    with refused(StateError, "ANS-4"):
        vote.other_board().cast("voter-b", ballot, OPENS)


def test_every_transaction_writes_the_lock_before_it_touches_another_row() -> None:
    """The races themselves are in tests/services/test_sql_board.py."""
    calls, locks = [], set()

    class Watched(dict):
        def __getitem__(self, name):
            calls.append("read")
            return super().__getitem__(name)

        def __setitem__(self, name, data):
            calls.append("lock" if name == "lock" and data not in locks else "write")
            locks.add(data)
            super().__setitem__(name, data)

    @contextmanager
    def transaction():
        assert "write" not in calls
        calls.clear()
        try:
            yield
            assert calls[:1] == ["lock"]
        finally:
            calls.clear()

    vote = BoardElection.opened(store={"public": Watched(), "private": Watched(), "transaction": transaction})
    vote.cast("voter-a")
    assert vote.finish()["council"]["blue"] == 1


@pytest.mark.parametrize("at", range(1, 5))
def test_step_is_computed_again_if_another_process_comes_between(vote, at) -> None:
    calls, receipts = itertools.count(1), []

    def transaction():
        if next(calls) == at:
            with suppress(NotOpen):
                receipts.append(vote.cast("voter-b"))
            vote.board.advance(CLOSES + 5)
        return nullcontext()

    vote.other_board(transaction=transaction).advance(CLOSES)
    assert next(calls) > at
    assert vote.finish(CLOSES + 5)["council"]["blue"] == 1 + len(receipts)


def test_cast_whose_proof_is_verified_during_the_closing_is_refused(vote) -> None:
    def transaction():
        vote.board.advance(CLOSES)
        return nullcontext()

    with refused(NotOpen, "BOX-8"):
        vote.other_board(transaction=transaction).cast("voter-b", vote.encrypt("voter-b"), CLOSES - 1)
    assert vote.finish()["council"]["blue"] == 1


def test_no_reference_is_signed_before_the_commit(vote, monkeypatch) -> None:
    @contextmanager
    def failing():
        yield
        raise ConnectionError

    monkeypatch.setattr("evote.board.casting.make_receipt", sign := Mock())
    with pytest.raises(ConnectionError):
        vote.other_board(transaction=failing).cast("voter-b", vote.encrypt("voter-b"), OPENS)
    sign.assert_not_called()


@pytest.mark.parametrize("is_committed", [False, True])
def test_election_ends_although_every_commit_fails_once(is_committed) -> None:
    store, failed = {"public": {}, "private": {}}, set()

    def rows() -> frozenset:
        return frozenset(row for row in store["private"].items() if row[0] != "lock")

    @contextmanager
    def transaction():
        before, saved = rows(), deepcopy(store)
        yield
        if rows() == before or before in failed:
            return
        failed.add(before)
        if not is_committed:
            for name, table in store.items():
                table.clear()
                table.update(saved[name])
        raise ConnectionError

    def until_it_works(call):
        while True:
            with suppress(ConnectionError):
                vote.use(vote.store)
                return call()

    def ask_trustees(now: int) -> None:
        while until_it_works(lambda: vote.board.advance(now)) == "trustees":
            for answer in vote.answers(now):
                until_it_works(lambda answer=answer: vote.board.receive(answer))

    vote = BoardElection(store=store | {"transaction": transaction})
    ask_trustees(OPENS)
    ballot = vote.encrypt("voter-a")
    receipt = until_it_works(lambda: vote.board.cast("voter-a", ballot, OPENS))
    ask_trustees(CLOSES)
    assert len(failed) > 15
    assert vote.finish()["council"]["blue"] == 1
    assert vote.look_up(receipt).confirmed

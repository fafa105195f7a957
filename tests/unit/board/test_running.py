# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-12, BBD-13: the database's clock, and leases. SQLite is given a clock here, which the tests set."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import time
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from evote import NotOpen, SqlBoard
from evote.board import steps
from evote.board.api import context_of
from evote.board.publishing import publish_frozen
from evote.board.steps import Pass, run_pass
from evote.storage.sql_board import leases
from evote.storage.sql_board.database import Database
from support.board_election import OPENS, BoardElection, make_draft
from support.embedded_database import dump, load
from support.forgery import refused
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.waiting import wait_until

BATCH, CLOSES, WEEK = OPENS + 300, OPENS + 600, 7 * 86_400


@pytest.fixture
def server(monkeypatch) -> SimpleNamespace:
    server = SimpleNamespace(now=OPENS)
    monkeypatch.setattr(Database, "now", lambda _: server.now)
    return server


@pytest.fixture
def vote(server, as_if_real, tmp_path) -> BoardElection:
    draft = make_draft(times=[BATCH])
    vote = BoardElection(draft.replace(timetable=draft.timetable.replace(closes=CLOSES, grace_ends=CLOSES)))
    vote.url = f"sqlite:///{tmp_path}/votes.db"
    vote.board = SqlBoard.create(vote.secret, vote.url)
    assert vote.ask_trustees(OPENS) == "voters"
    vote.board.cast("voter-a", vote.encrypt("voter-a"), time.time())
    return vote


def worker_pass(vote: BoardElection) -> str:
    return run_pass(context_of(SqlBoard(vote.secret, vote.url)), Pass(OPENS, "request"))


def frozen_holder(vote: BoardElection, server):
    """Return the lease of a process that has stopped in the first publication."""
    server.now = BATCH + 30
    board = context_of(SqlBoard(vote.secret, vote.url))
    state = board.tables.commit(board.tables.state(), frozen=BATCH)
    return board.running.lease(board, state, server.now, "request")


def test_clock_that_is_a_week_ahead_ends_nothing_and_is_logged_once(vote, time_machine, caplog) -> None:
    time_machine.move_to(OPENS, tick=False)
    vote.board.advance(time.time())
    caplog.clear()
    time_machine.move_to(OPENS + WEEK, tick=False)
    assert vote.board.advance(time.time()) == "voters"
    vote.cast("voter-b", now=time.time())
    assert len(context_of(vote.board).tables.private.names(f"waiting/{BATCH}/")) == 2
    assert len(caplog.messages) == 1


def test_leap_of_the_databases_clock_is_a_gap(vote, server) -> None:
    server.now += WEEK
    assert vote.board.advance(OPENS) == "gap"


def test_ballot_that_came_in_time_is_taken_for_30_seconds(vote, server, time_machine) -> None:
    time_machine.move_to(WEEK, tick=False)
    server.now = CLOSES + 20
    assert vote.board.advance(WEEK) == "voters"
    vote.cast("voter-b", now=WEEK - 21)
    with refused(NotOpen, "BOX-8"):
        vote.cast("voter-c", now=WEEK - 20)
    server.now = CLOSES + 30
    with refused(NotOpen, "BOX-8"):
        vote.cast("voter-c", now=WEEK - 3600)
    assert vote.finish(server.now)["council"]["blue"] == 2


def test_restore_to_the_last_ballots_queue_is_a_gap(vote, server, time_machine) -> None:
    time_machine.move_to(WEEK, tick=False)
    server.now = CLOSES + 5
    assert vote.board.advance(WEEK) == "voters"
    backup = dump(vote.url)
    vote.cast("voter-b", now=WEEK - 10)
    load(vote.url, backup)
    server.now += WEEK
    assert SqlBoard(vote.secret, vote.url).advance(WEEK) == "gap"


def test_restore_to_an_answer_during_the_last_ballots_queue_is_a_gap(server, as_if_real, tmp_path) -> None:
    vote, url = BoardElection(make_draft()), f"sqlite:///{tmp_path}/votes.db"
    vote.board = SqlBoard.create(vote.secret, url)
    assert vote.ask_trustees(OPENS) == "voters"
    server.now = vote.secret.election.timetable.grace_ends + 5
    assert vote.board.advance(OPENS) == "gap"
    vote.board.continue_vote(OPENS, reason="A power cut.", restored=False)
    server.now += WEEK  # as after a restore to this moment
    assert SqlBoard(vote.secret, url).advance(OPENS) == "gap"


@pytest.mark.parametrize("interval", [60, 14 * 60])
@pytest.mark.parametrize("late", [0, 29, 30])
def test_slow_scheduler_and_slow_trustees_meet_no_gap_at_the_closing(vote, server, late, interval) -> None:
    for server.now in (CLOSES - 30, CLOSES + late):  # the oldest note that a pass leaves as it is
        assert vote.board.advance(OPENS) != "gap"
    for wait in (interval, WEEK):
        server.now += wait
        assert vote.board.advance(OPENS) == "trustees"


def test_worker_leaves_a_step_to_its_holder_until_the_lease_expires(vote, server) -> None:
    with frozen_holder(vote, server) as is_held:
        assert is_held
        server.now += 59
        assert worker_pass(vote) == "busy"
        server.now += 1
        assert worker_pass(vote) == "voters"
        assert context_of(vote.board).tables.state().published == BATCH


def test_advance_waits_for_the_holder(vote, server, monkeypatch) -> None:
    sleep = Mock(side_effect=lambda _: setattr(server, "now", server.now + 30))
    monkeypatch.setattr("evote.storage.sql_board.api.time.sleep", sleep)
    with frozen_holder(vote, server):
        assert vote.board.advance(OPENS) == "voters"
    assert sleep.call_count == 2


@pytest.mark.smoke
def test_living_holder_renews_its_lease(vote, server, monkeypatch) -> None:
    monkeypatch.setattr(leases, "_RENEWAL_SECONDS", 0.01)
    rows = context_of(vote.board).tables.private
    with frozen_holder(vote, server):
        server.now += 59
        wait_until(lambda: int.from_bytes(rows["lease"][:8]) == server.now + 60)
        server.now += 59
        assert worker_pass(vote) == "busy"
    assert "lease" not in rows


def test_step_that_fails_frees_the_lease(vote, server, monkeypatch) -> None:
    server.now = BATCH + 30
    with monkeypatch.context() as patch:
        patch.setattr(steps, "publish_frozen", Mock(side_effect=MemoryError))
        with pytest.raises(MemoryError):
            worker_pass(vote)
    assert worker_pass(vote) == "voters"


def test_workers_leave_long_steps_to_a_scheduler_for_three_minutes(vote, server) -> None:
    server.now = BATCH - 1
    vote.board.advance(OPENS)
    server.now += 179
    assert worker_pass(vote) == "busy"
    server.now += 1
    assert worker_pass(vote) == "voters"


def test_frozen_holder_does_not_stop_an_extension(vote, server) -> None:
    with frozen_holder(vote, server):
        vote.board.extend_vote(CLOSES + 600, OPENS, reason="An outage.")
        for answer in vote.answers(server.now):
            vote.board.receive(answer)
        assert worker_pass(vote) == "voters"
    assert vote.board.election.timetable.closes == CLOSES + 600


def test_scheduler_that_always_fails_does_not_keep_the_workers_from_closing(
    vote, server, monkeypatch
) -> None:
    server.now = CLOSES + 30
    with monkeypatch.context() as patch:
        patch.setattr(steps, "publish_frozen", Mock(side_effect=MemoryError))
        with pytest.raises(MemoryError):
            vote.board.advance(OPENS)
    assert worker_pass(vote) == "trustees"


def freeze_next_publication(monkeypatch, meanwhile) -> None:
    """Have the process that next publishes stand still while the others do something."""

    def frozen(board, state):
        monkeypatch.setattr(steps, "publish_frozen", publish_frozen)
        meanwhile()
        return publish_frozen(board, state)

    monkeypatch.setattr(steps, "publish_frozen", frozen)


def test_worker_that_wakes_up_voids_no_signature(vote, server, monkeypatch) -> None:
    def meanwhile() -> None:
        server.now += 600
        assert vote.board.advance(OPENS) == "trustees"
        vote.board.receive(vote.answers(server.now)[0])

    server.now = CLOSES + 30
    freeze_next_publication(monkeypatch, meanwhile)
    assert worker_pass(vote) == "trustees"
    board = context_of(vote.board)
    assert list(board.pending(board.tables.state()).signers) == ["chair"]


def test_worker_that_wakes_up_does_not_shorten_the_wait_of_the_minutes(vote, server, monkeypatch) -> None:
    def meanwhile() -> None:
        server.now += 2 * 86_400
        for _act in ("close", "decrypt", "minutes"):
            assert vote.ask_once(server.now) == "trustees"

    vote.board.issue_token("observer")
    server.now = CLOSES + 30
    freeze_next_publication(monkeypatch, meanwhile)
    assert worker_pass(vote) == "trustees"
    assert vote.board.advance(OPENS) == "trustees"


def test_time_goes_on_during_a_pass_in_sqlite(vote, server, monkeypatch) -> None:
    server.now = None
    monkeypatch.setattr("evote.storage.sql_board.running.monotonic", Mock(side_effect=[0, 600]))
    assert context_of(vote.board).running.clock(OPENS)() == OPENS + 600

# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-5, BBD-12: a real vote on PostgreSQL and MariaDB, with a wrong clock and with killed processes."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import itertools
import os
import signal
import time
from collections.abc import Callable

import pytest

from evote import SqlBoard
from evote.storage.sql_board.database import Database
from support.board_election import CLOSES, OPENS, BoardElection, make_draft
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.sql_boards import address_on

WEEK = 7 * 86_400


@pytest.mark.resilience
@pytest.mark.parametrize(("server", "scheme"), [("postgres", "postgresql"), ("mariadb", "mariadb")])
def test_caller_whose_clock_is_a_week_ahead_ends_nothing(server, scheme, request, as_if_real) -> None:
    draft, now = make_draft(), int(time.time())
    hours = draft.timetable.replace(opens=now - 60, closes=now + 600, grace_ends=now + 600)
    vote = BoardElection(draft.replace(timetable=hours))
    vote.board = SqlBoard.create(vote.secret, address_on(request.getfixturevalue(server), scheme))
    assert vote.ask_trustees(now) == "voters"
    assert vote.board.advance(now + WEEK) == "voters"
    vote.cast("voter-a", now=now + WEEK)


def killed_until_done(call: Callable[[], object]) -> int:
    """Run a call in child processes, each killed at a later write than the one before; return how many were."""
    write = Database.write
    for at in itertools.count():
        if not (child := os.fork()):
            writes = itertools.count()

            def dying(*arguments, writes=writes, at=at) -> int:
                changed = write(*arguments)
                if next(writes) == at:
                    os.kill(os.getpid(), signal.SIGKILL)
                return changed

            Database.write = dying
            status = 1
            try:
                call()
                status = 0
            finally:
                os._exit(status)
        if (status := os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])) != -signal.SIGKILL:
            assert status == 0
            return at
    raise AssertionError


@pytest.mark.resilience
@pytest.mark.filterwarnings("ignore:This process .* is multi-threaded")
def test_election_ends_although_processes_are_killed_in_every_step(tmp_path, monkeypatch) -> None:
    monkeypatch.setattr("evote.storage.sql_board.leases._LEASE_SECONDS", 0)
    vote = BoardElection()
    vote.board = SqlBoard.create(vote.secret, f"sqlite:///{tmp_path}/votes.db")
    vote.ask_trustees(OPENS)
    ballot = vote.encrypt("voter-a")
    killed = killed_until_done(lambda: vote.board.cast("voter-a", ballot, OPENS))
    for _ in ("close", "decrypt", "minutes"):
        killed += killed_until_done(lambda: vote.board.advance(CLOSES))
        for answer in vote.answers(CLOSES):
            killed += killed_until_done(lambda answer=answer: vote.board.receive(answer))
    killed += killed_until_done(lambda: vote.board.advance(CLOSES))
    assert killed > 50
    assert vote.finish()["council"]["blue"] == 1

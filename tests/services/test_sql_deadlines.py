# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-11: no frozen worker, silent connection, pooler, fork or lack of connections stops a vote."""

from __future__ import annotations

import multiprocessing
import os
import signal
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress

import pytest
import sqlalchemy as sa
from psycopg.conninfo import make_conninfo

from evote import CouldNotCheck, SqlBoard
from evote.board.api import context_of
from evote.office.box.stores.connect import connect, sqlite_url
from evote.office.box.stores.sql_box import SqlBox
from evote.storage.database import sqlite
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.table import SqlTable
from services.test_sql_board import SERVERS, address_on, on, opened, url  # noqa: F401 - a fixture
from support.board_election import OPENS
from support.pgbouncer import pgbouncer
from support.tcp_relay import relay_to
from support.waiting import DEADLINE, wait_until

# ruff: noqa: F811 - the fixture `url`
pytestmark = pytest.mark.resilience
IDLE = "evote.storage.sql_board.database.IDLE_SECONDS"
LOCK = "evote.storage.sql_board.database.LOCK_SECONDS"
SILENT = "evote.storage.sql_board.address.SILENT_SECONDS"


def on_port(address: str, port: int) -> str:
    return sa.make_url(address).set(port=port).render_as_string(hide_password=False)


@contextmanager
def pooled(servers, cluster, address: str) -> Iterator[str]:
    """Yield the address of a database behind PgBouncer in transaction mode."""
    account = sa.make_url(address)
    roles = [make_conninfo(user=account.username, password=account.password)]
    with pgbouncer(servers, cluster, roles, pool_mode="transaction", default_pool_size="3") as port:
        yield on_port(address, port)


@contextmanager
def frozen(board: SqlBoard):
    """Stop a writer inside the lock, and yield its outcome, which comes after the block."""
    has_lock, may_go_on = threading.Event(), threading.Event()
    tables = context_of(board).tables

    def write() -> None:
        with tables.locked():
            tables.write(private={"late": b""})
            has_lock.set()
            may_go_on.wait(DEADLINE)

    with ThreadPoolExecutor(1) as thread:
        outcome = thread.submit(write)
        try:
            wait_until(lambda: has_lock.is_set() or outcome.done())
            yield outcome
        finally:
            may_go_on.set()


def assert_frozen_writer_loses_the_lock(address: str, monkeypatch) -> None:
    vote = opened(address)
    ballot = vote.encrypt("voter-a")
    monkeypatch.setattr(IDLE, 1)
    with frozen(vote.board) as outcome:
        monkeypatch.setattr(IDLE, 10)
        vote.board.cast("voter-a", ballot, OPENS)
    assert isinstance(outcome.exception(), CouldNotCheck)
    assert "late" not in context_of(vote.board).tables.private
    assert vote.finish()["council"]["blue"] == 1


@on(*SERVERS)
def test_frozen_writer_loses_the_lock_and_commits_nothing(url, monkeypatch) -> None:
    assert_frozen_writer_loses_the_lock(url, monkeypatch)


@on(*SERVERS)
@pytest.mark.filterwarnings("ignore:This process .* is multi-threaded")
def test_worker_that_is_frozen_with_several_writers_fails_no_other_cast(url, monkeypatch) -> None:
    vote = opened(url)
    ballot = vote.encrypt("voter-a")
    monkeypatch.setattr(IDLE, 3)
    monkeypatch.setattr(LOCK, 4)

    def freeze() -> None:
        with frozen(vote.board):
            for _ in range(2):
                threading.Thread(target=vote.board.issue_token, args=("chair",)).start()
            time.sleep(0.5)  # noqa: TID251 - they get as far as they can, which no event marks
            os.kill(os.getpid(), signal.SIGSTOP)

    worker = multiprocessing.get_context("fork").Process(target=freeze)
    worker.start()
    try:
        os.waitid(os.P_PID, worker.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        assert worker.is_alive()
        vote.board.cast("voter-a", ballot, OPENS)
    finally:
        worker.kill()
        worker.join()


@on("postgresql")
def test_frozen_writer_loses_the_lock_behind_a_pooler(url, servers, postgres, monkeypatch) -> None:
    with pooled(servers, postgres, url) as address:
        assert_frozen_writer_loses_the_lock(address, monkeypatch)


@on(*SERVERS)
@pytest.mark.parametrize("direction", ["requests", "answers"])
def test_writer_that_stops_within_a_long_row_loses_the_lock(url, direction, monkeypatch) -> None:
    vote = opened(url)
    ballot = vote.encrypt("voter-a")
    direct = Database(url, create=False)
    with direct.begin():  # longer than the buffers of a socket
        SqlTable(direct, "", "test").insert("long", bytes(24 << 20 if direction == "answers" else 1))

    def cast() -> bool:
        with suppress(CouldNotCheck):
            return bool(vote.board.cast("voter-a", ballot, OPENS))
        return False

    with ThreadPoolExecutor(1) as thread, relay_to(sa.make_url(url).port) as relay:
        database = Database(on_port(url, relay.port), create=False)
        table = SqlTable(database, "", "test")

        def write() -> None:
            with database.begin():
                SqlTable(database, vote.secret.election.manifest.origin, "private")["lock"] = b"stalled"
                getattr(relay, direction)[-1].left = 100_000
                table["long"] += bytes(1 << 20)

        monkeypatch.setattr(IDLE, 1)
        monkeypatch.setattr(LOCK, 2)
        thread.submit(write)
        assert relay.has_stalled.wait(DEADLINE)
        assert any(
            cast() for _ in range(10)
        )  # PostgreSQL is told to end it by a writer that has waited in vain


@on(*SERVERS)
def test_wait_for_the_lock_ends_and_leaves_its_holder_alone(url, monkeypatch) -> None:
    vote = opened(url)
    monkeypatch.setattr(IDLE, DEADLINE)
    with frozen(vote.board) as outcome:
        monkeypatch.setattr(IDLE, 0.5)
        monkeypatch.setattr(LOCK, 1)
        with pytest.raises(CouldNotCheck, match=r"(?i)lock (wait )?timeout"):
            vote.cast("voter-a")
    outcome.result()


@on(*SERVERS)
def test_silent_connection_is_replaced_when_idle_and_given_up_in_a_transaction(
    url, monkeypatch, caplog
) -> None:
    monkeypatch.setattr(SILENT, 1)
    query = sa.text("SELECT 1")
    with relay_to(sa.make_url(url).port) as relay:
        database = Database(on_port(url, relay.port), create=False)
        database.read(query, {})
        relay.requests[-1].left = 0
        assert database.read(query, {}) == [(1,)]
        assert "has gone silent" in caplog.text

        def commit_unheard() -> None:
            with database.begin():
                relay.answers[-1].left = 0

        with pytest.raises(CouldNotCheck, match=r"no answer|timed out"):
            commit_unheard()


def cast_through_three_boards(address: str, number: int) -> None:
    voters = [f"voter-{one}" for one in range(number)]
    vote = opened(address, voters)
    boards = [SqlBoard(vote.secret, address) for _ in range(3)]
    ballots = [vote.encrypt(voter) for voter in voters]
    with ThreadPoolExecutor(12) as threads:
        list(threads.map(lambda one: boards[one % 3].cast(voters[one], ballots[one], OPENS), range(number)))
    assert vote.finish()["council"]["blue"] == number


@on("postgresql")
def test_no_cast_fails_behind_a_pooler_and_no_setting_stays_in_its_sessions(url, servers, postgres) -> None:
    with pooled(servers, postgres, url) as address:
        cast_through_three_boards(address, 40)
        assert Database(address, create=False).read(sa.text("SHOW lock_timeout"), {}) == [("0",)]


@on("postgresql")
def test_boards_of_a_process_queue_for_four_connections(url, postgres) -> None:
    postgres.sql(f"ALTER DATABASE {sa.make_url(url).database} CONNECTION LIMIT 4")
    cast_through_three_boards(url, 24)


@on("postgresql")
def test_writers_leave_a_connection_to_readers(url, monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_CONNECTIONS", "2")
    vote = opened(url)
    monkeypatch.setattr("evote.storage.sql_board.address.QUEUE_SECONDS", 0.1)
    with frozen(vote.board):
        with pytest.raises(CouldNotCheck, match="EVOTE_CONNECTIONS"):
            vote.cast("voter-a")
        assert not vote.board.has_voted("voter-a", "council")


@on("postgresql")
def test_server_without_a_free_connection_names_the_setting(url, postgres) -> None:
    postgres.sql(f"ALTER DATABASE {sa.make_url(url).database} CONNECTION LIMIT 0")
    with pytest.raises(CouldNotCheck, match="Lower EVOTE_CONNECTIONS"):
        Database(url, create=False).now()


@pytest.mark.filterwarnings("ignore:This process .* is multi-threaded")
@pytest.mark.parametrize("user", ["board", "box"])
def test_child_forked_during_a_write_to_sqlite_can_write(url, tmp_path, user) -> None:
    with ExitStack() as stack:
        if user == "board":
            begin = context_of(opened(url).board).tables.locked
        else:
            box = SqlBox(connect(sqlite_url(tmp_path / "box.db")))
            stack.callback(box.close)
            begin = box.transaction
        is_writing = threading.Event()

        def write(until=lambda: True) -> None:
            with begin():
                is_writing.set()
                wait_until(until)

        child = multiprocessing.get_context("fork").Process(target=write)
        thread = stack.enter_context(ThreadPoolExecutor(1))
        writer = thread.submit(write, lambda: child.pid or sqlite._GATE._forks)
        assert is_writing.wait(DEADLINE)
        child.start()
        writer.result()
        child.join(DEADLINE)
    assert child.exitcode == 0


def test_promoted_standby_is_found_behind_a_pooler_that_knew_it_as_a_standby(servers) -> None:
    primary = servers.new("primary")
    address = address_on(primary, "postgresql")
    standby = servers.standby_of(primary)
    with pooled(servers, standby, address) as second:
        hosts = [f"{one.host}:{one.port}" for one in map(sa.make_url, (second, address))]
        url = sa.make_url(address)._replace(host=None, port=None).set(query={"host": hosts})
        both = url.render_as_string(hide_password=False)
        vote = opened(both)
        vote.cast("voter-a")
        with pytest.raises(CouldNotCheck, match="read-only"):
            Database(second, create=False).now()
        primary.drop()
        standby.promote()
        vote.cast("voter-b")
        assert vote.finish()["council"]["blue"] == 2

# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-2: callers' own tables. Each obvious wiring counts every receipt, or is refused before it gives one."""

from __future__ import annotations

import sqlite3
import threading
from collections import UserDict
from collections.abc import Callable, Iterator, MutableMapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager, nullcontext, suppress
from functools import partial

import psycopg
import pymysql
import pytest
import sqlalchemy as sa
from sqlalchemy.orm import Session

from evote import AlreadyVoted, NotOpen, ParameterError
from evote.board import casting, transactions
from evote.notices import collect_notices
from support.board_election import CLOSES, OPENS, BoardElection

CREATE = "CREATE TABLE {} (name VARCHAR(300) PRIMARY KEY, data {} NOT NULL)"
ON_CONFLICT = "ON CONFLICT (name) DO UPDATE SET"
NAMES = ("public_rows", "private_rows")


class Table(MutableMapping[str, bytes]):
    """A table whose statements go to `run(sql, values)`, which returns their rows."""

    def __init__(self, run: Callable[[str, tuple], list], name: str, upsert: str) -> None:
        self._run = run
        self._name = name
        self._upsert = upsert

    def __getitem__(self, name: str) -> bytes:
        for (data,) in self._run(f"SELECT data FROM {self._name} WHERE name = ?", (name,)):
            return bytes(data)
        raise KeyError(name)

    def __setitem__(self, name: str, data: bytes) -> None:
        self._run(f"INSERT INTO {self._name} VALUES (?, ?) {self._upsert} data = ?", (name, data, data))

    def __delitem__(self, name: str) -> None:
        self._run(f"DELETE FROM {self._name} WHERE name = ?", (name,))

    def __iter__(self) -> Iterator[str]:
        return (name for (name,) in self._run(f"SELECT name FROM {self._name}", ()))

    def __len__(self) -> int:
        return len(list(iter(self)))


def store(run: Callable[[str, tuple], list], transaction: Callable, upsert: str = ON_CONFLICT) -> dict:
    """Return the arguments of a `Board`."""
    public, private = (Table(run, name, upsert) for name in NAMES)
    return {"public": public, "private": private, "transaction": transaction}


def on_driver(connection, transaction: Callable) -> dict:
    def run(sql: str, values: tuple) -> list:
        if not isinstance(connection, sqlite3.Connection):
            sql = sql.replace("?", "%s")
        with closing(connection.cursor()) as cursor:
            cursor.execute(sql, values)
            return cursor.fetchall() if cursor.description else []

    upsert = "ON DUPLICATE KEY UPDATE" if isinstance(connection, pymysql.Connection) else ON_CONFLICT
    return store(run, transaction, upsert)


def on_sqlalchemy(connect: Callable, transaction: Callable) -> dict:
    def run(sql: str, values: tuple) -> list:
        with connect() as connection:
            result = connection.exec_driver_sql(sql, values)
            return result.all() if result.returns_rows else []

    return store(run, transaction)


@contextmanager
def committing(connection) -> Iterator[None]:
    """The transaction of PEP 249, which has no `begin`."""
    try:
        yield
        connection.commit()
    except BaseException:
        connection.rollback()
        raise


def connector(connect: Callable, blob: str) -> Iterator[Callable]:
    """Make the two tables, and yield a function that opens a connection until the test ends."""
    with ExitStack() as stack:
        with closing(connect()) as connection:
            for name in NAMES:
                connection.cursor().execute(CREATE.format(name, blob))
            connection.commit()
        yield lambda **options: stack.enter_context(closing(connect(**options)))


@pytest.fixture
def connect_sqlite(tmp_path) -> Iterator[Callable]:
    yield from connector(partial(sqlite3.connect, tmp_path / "votes.db"), "BLOB")


@pytest.fixture
def connect_psycopg(postgres) -> Iterator[Callable]:
    yield from connector(partial(psycopg.connect, **postgres.fresh_database()), "BYTEA")


@pytest.fixture
def connect_pymysql(mariadb) -> Iterator[Callable]:
    yield from connector(partial(pymysql.connect, **mariadb.fresh_database()), "LONGBLOB")


@pytest.fixture
def engine(connect_sqlite, tmp_path) -> Iterator[sa.Engine]:
    engine = sa.create_engine(f"sqlite:///{tmp_path}/votes.db")
    yield engine
    engine.dispose()


def default_store(connect: Callable, **options) -> dict:
    connection = connect(**options)
    return on_driver(connection, partial(committing, connection))


def assert_refused(arguments: dict, words: str) -> None:
    """Check that the first `advance` is refused, and the next one too."""
    board = BoardElection(store=arguments).board
    for _ in range(2):
        with pytest.raises(ParameterError, match=words) as caught:
            board.advance(OPENS)
        assert caught.value.check == "BBD-2"


# Wirings that are refused


def test_engine_begin_with_a_connection_for_each_statement_is_refused(engine) -> None:
    assert_refused(on_sqlalchemy(engine.begin, engine.begin), "outlasted a rollback")


def test_autocommit_without_begin_is_refused(connect_sqlite) -> None:
    assert_refused(default_store(connect_sqlite, isolation_level=None), "outlasted a rollback")


def test_transaction_that_covers_one_table_is_refused(connect_sqlite) -> None:
    assert_refused(default_store(connect_sqlite) | {"private": {}}, "outlasted a rollback")


def test_transaction_that_never_commits_is_refused(connect_sqlite) -> None:
    connection = connect_sqlite()

    @contextmanager
    def transaction() -> Iterator[None]:
        try:
            yield
        except BaseException:
            connection.rollback()
            raise

    assert_refused(on_driver(connection, transaction), "must commit")


def test_transaction_that_swallows_errors_is_refused(connect_sqlite) -> None:
    connection = connect_sqlite()

    @contextmanager
    def transaction() -> Iterator[None]:
        with suppress(Exception), connection:
            yield

    assert_refused(on_driver(connection, transaction), "hidden an error")


def test_savepoint_of_an_sqlalchemy_connection_is_refused(engine) -> None:
    with engine.connect() as connection:
        assert_refused(on_sqlalchemy(lambda: nullcontext(connection), connection.begin_nested), "already in")


def test_savepoint_of_an_sqlalchemy_session_is_refused(engine) -> None:
    with Session(engine) as session:
        arguments = on_sqlalchemy(lambda: nullcontext(session.connection()), session.begin_nested)
        assert_refused(arguments, "already in")


@pytest.mark.resilience
def test_own_transaction_of_a_default_psycopg_connection_is_refused(connect_psycopg) -> None:
    connection = connect_psycopg()
    assert_refused(on_driver(connection, connection.transaction), "already in")


@pytest.mark.resilience
def test_cast_in_a_savepoint_of_psycopg_gives_no_receipt(connect_psycopg) -> None:
    connection = connect_psycopg(autocommit=True)
    vote = BoardElection.opened(store=on_driver(connection, connection.transaction))
    with connection.transaction(), pytest.raises(ParameterError, match="already in"):
        vote.cast("voter-a")
    assert not vote.board.has_voted("voter-a", "council")
    vote.cast("voter-a")
    assert vote.finish()["council"]["blue"] == 1


# Wirings that count


DRIVERS = [
    "connect_sqlite",
    pytest.param("connect_psycopg", marks=pytest.mark.resilience),
    pytest.param("connect_pymysql", marks=pytest.mark.resilience),
]


@pytest.mark.parametrize("driver", DRIVERS)
def test_workers_on_default_connections_miss_no_opening_ballot_or_closing(
    driver, request, monkeypatch
) -> None:
    connect = request.getfixturevalue(driver)
    vote = BoardElection(store=default_store(connect))
    worker = vote.other_board(**default_store(connect))  # its first read comes before the opening
    vote.ask_trustees(OPENS)
    receipts = [worker.cast("voter-a", vote.encrypt("voter-a"), OPENS)]

    assert not worker.has_voted("voter-b", "council")  # a read, whose snapshot the next ballot outdates
    receipts.append(vote.cast("voter-b"))
    with pytest.raises(AlreadyVoted):
        worker.cast("voter-b", vote.encrypt("voter-b"), OPENS)

    def close_meanwhile(*arguments):
        vote.board.advance(CLOSES)
        return verify_proof(*arguments)

    verify_proof = casting.verify_ballot_proof
    monkeypatch.setattr(casting, "verify_ballot_proof", close_meanwhile)
    with pytest.raises(NotOpen):
        worker.cast("voter-c", vote.encrypt("voter-c"), CLOSES - 1)

    vote.use(default_store(connect))  # sees only what was committed
    assert vote.finish()["council"]["blue"] == 2
    assert all(vote.look_up(receipt).confirmed for receipt in receipts)


def test_rollback_of_one_thread_undoes_no_ballot_of_another_on_their_connection(
    connect_sqlite, monkeypatch
) -> None:
    connection = connect_sqlite(check_same_thread=False)
    vote = BoardElection.opened(store=on_driver(connection, lambda: connection))
    vote.cast("voter-a")
    second_ballot = vote.encrypt("voter-a")
    waits_or_has_ended = threading.Event()
    lock = transactions._PROCESS_LOCK
    write = Table.__setitem__
    others = []

    class WatchedLock:
        def __enter__(self) -> None:
            if not lock.acquire(blocking=False):
                waits_or_has_ended.set()
                lock.acquire()

        def __exit__(self, *_) -> None:
            lock.release()

    def write_then_let_another_roll_back(table: Table, name: str, data: bytes) -> None:
        write(table, name, data)
        if name.startswith("waiting/"):
            others.append(pool.submit(vote.board.cast, "voter-a", second_ballot, OPENS))
            others[0].add_done_callback(lambda _: waits_or_has_ended.set())
            waits_or_has_ended.wait()

    monkeypatch.setattr(transactions, "_PROCESS_LOCK", WatchedLock())
    monkeypatch.setattr(Table, "__setitem__", write_then_let_another_roll_back)
    with ThreadPoolExecutor(1) as pool:
        receipt = vote.cast("voter-b")
    assert isinstance(others[0].exception(), AlreadyVoted)
    assert vote.finish()["council"]["blue"] == 2
    assert vote.look_up(receipt).confirmed


def test_tables_in_memory_need_no_rollback() -> None:
    vote = BoardElection.opened(
        store={"public": UserDict(), "private": UserDict(), "transaction": nullcontext}
    )
    assert not vote.rows("probe/")


def test_mere_lock_over_a_database_gets_a_notice(connect_sqlite) -> None:
    lock = threading.Lock()
    vote = BoardElection(store=on_driver(connect_sqlite(isolation_level=None), lambda: lock))
    with collect_notices() as notices:
        assert vote.board.advance(OPENS) == "trustees"
    assert any("only a lock" in sentence for sentence in notices.sentences)


# Programs of release 0.5.0 that only read


def read_everything(vote: BoardElection) -> None:
    board = vote.other_board()
    assert board.election.id
    assert board.slot("voter-a", "council")
    assert not board.has_voted("voter-a", "council")
    assert dict(board.public.items())
    assert dict(board.record)


@pytest.mark.parametrize(("ending", "payments"), [("commit", [(5,)]), ("rollback", [])])
def test_reading_inside_the_callers_transaction_leaves_it_open(ending, payments, connect_sqlite) -> None:
    connection = connect_sqlite()
    vote = BoardElection.opened(store=on_driver(connection, partial(committing, connection)))
    connection.execute("CREATE TABLE payments (amount)")
    connection.execute("INSERT INTO payments VALUES (5)")
    read_everything(vote)
    getattr(connection, ending)()
    assert connection.execute("SELECT * FROM payments").fetchall() == payments


def test_reading_under_the_callers_lock_does_not_take_it() -> None:
    lock = threading.Lock()

    def transaction() -> threading.Lock:
        assert not lock.locked(), "it would hang"
        return lock

    vote = BoardElection.opened(store={"public": {}, "private": {}, "transaction": transaction})
    with lock:
        read_everything(vote)


def test_reading_does_not_wait_for_a_writer(connect_sqlite) -> None:
    connection = connect_sqlite(isolation_level=None, timeout=0)

    def transaction() -> sqlite3.Connection:
        connection.execute("BEGIN IMMEDIATE")
        return connection

    vote = BoardElection.opened(store=on_driver(connection, transaction))
    connect_sqlite().execute("BEGIN IMMEDIATE")
    read_everything(vote)


def test_election_is_the_last_value_if_its_query_fails(connect_sqlite) -> None:
    connection = connect_sqlite()
    vote = BoardElection.opened(store=on_driver(connection, lambda: connection))
    election = vote.board.election
    with ThreadPoolExecutor(1) as pool:  # sqlite3 refuses another thread
        assert pool.submit(lambda: vote.board.election).result() is election
    connection.close()
    assert vote.board.election is election

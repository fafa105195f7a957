# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-11: `SqlBoard` on SQLite, PostgreSQL and MariaDB."""

from __future__ import annotations

import multiprocessing
import random
import sys
import traceback
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from urllib.parse import quote

import pytest
import sqlalchemy as sa

from evote import AlreadyVoted, CouldNotCheck, NotOpen, ParameterError, SqlBoard, StateError, keys
from evote.board.api import context_of
from evote.errors import WrongFile
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.table import ROWS, SqlTable
from support.board_election import CLOSES, OPENS, VOTERS, BoardElection, make_draft, propose
from support.forgery import refused
from support.mariadb import LONGEST_STATEMENT, private_mariadb
from support.ports import reserved_port
from support.waiting import DEADLINE

resilience = pytest.mark.resilience
exhaustive = pytest.mark.exhaustive
SERVERS = [pytest.param("postgresql", marks=resilience), pytest.param("mariadb", marks=resilience)]
RARE_SERVERS = [pytest.param("postgresql", marks=exhaustive), pytest.param("mariadb", marks=exhaustive)]


def address_on(server, scheme: str) -> str:
    given = server.fresh_database()
    account = f"{given['user']}:{quote(given['password'], safe='')}"
    return f"{scheme}://{account}@127.0.0.1:{given['port']}/{given.get('dbname') or given['database']}"


@pytest.fixture
def url(request, tmp_path) -> str:
    """The address of an empty database of the kind that the parameter names; by default SQLite."""
    kind = getattr(request, "param", "sqlite")
    if kind == "sqlite":
        return f"sqlite:///{tmp_path}/votes.db"
    return address_on(request.getfixturevalue("postgres" if kind == "postgresql" else kind), kind)


def on(*kinds):
    return pytest.mark.parametrize("url", kinds, indirect=True)


def opened(url: str, voters=VOTERS) -> BoardElection:
    vote = BoardElection(voters=voters)
    vote.board = SqlBoard.create(vote.secret, url)
    assert vote.ask_trustees(OPENS) == "voters"
    return vote


@pytest.fixture(scope="module")
def secret() -> keys.SealedElection:
    return propose(make_draft())


@pytest.fixture
def real_secret() -> keys.SealedElection:
    """A toy secret that says REAL. It is unverified, and good only for creating and opening a board."""
    secret = propose(make_draft())
    manifest = secret.election.manifest.model_copy(update={"mode": "REAL"})
    object.__setattr__(secret.election, "manifest", manifest)
    return secret


def assert_plain(error: BaseException, password: str) -> None:
    """Check that an error has one line, and that even its traceback shows no password."""
    assert "\n" not in str(error)
    assert password not in "".join(traceback.format_exception(type(error), error, None))


# Races


def cast_in_threads(
    board: SqlBoard, ballots: list[tuple[str, bytes]], closes: bool, barrier, results
) -> None:
    def cast(voter: str, ballot: bytes):
        with suppress(AlreadyVoted, NotOpen):
            return voter, board.cast(voter, ballot, OPENS)
        return None

    try:
        barrier.wait(DEADLINE)
        with ThreadPoolExecutor(3) as pool:
            casts = [pool.submit(cast, voter, ballot) for voter, ballot in ballots]
            if closes:
                casts[len(casts) // 2].result()
                board.advance(CLOSES)
        results.put([one.result() for one in casts if one.result()])
    except Exception:  # noqa: BLE001 - the parent shows it
        results.put(traceback.format_exc())


@pytest.mark.filterwarnings("ignore:This process .* is multi-threaded")
@on(pytest.param("sqlite", marks=resilience), *SERVERS)
def test_forked_workers_that_race_the_closing_give_one_counted_receipt_to_a_voter(url) -> None:
    voters = [f"voter-{number}" for number in range(12)]
    vote = opened(url, voters)  # its pool now holds a connection, which the workers inherit
    context = multiprocessing.get_context("fork")
    barrier = context.Barrier(3)
    results = context.SimpleQueue()
    workers = []
    for closes in (True, False, False):
        ballots = [(voter, vote.encrypt(voter)) for voter in voters]
        workers.append(
            context.Process(target=cast_in_threads, args=(vote.board, ballots, closes, barrier, results))
        )
    for worker in workers:
        worker.start()
    answers = [results.get() for _ in workers]
    for worker in workers:
        worker.join()
    assert [answer for answer in answers if isinstance(answer, str)] == []
    given = [pair for answer in answers for pair in answer]
    receipts = dict(given)
    assert vote.finish()["council"]["blue"] == len(given) == len(receipts) > 0
    assert all(vote.look_up(receipt).confirmed for receipt in receipts.values())


# Rows


@on("sqlite", pytest.param("postgresql", marks=exhaustive), pytest.param("mariadb", marks=resilience))
def test_row_longer_than_a_statement_is_stored_replaced_and_deleted(url, secret) -> None:
    tables = context_of(SqlBoard.create(secret, url)).tables
    for data in (random.Random(1).randbytes(LONGEST_STATEMENT + 1), b"short", b"", None):
        with tables.locked():
            tables.write(public={"row": data})
        assert tables.public.get("row") == data
        assert dict(tables.public.items()).get("row") == data
        assert list(tables.public).count("row") == (data is not None)


@on("sqlite", pytest.param("postgresql", marks=exhaustive), pytest.param("mariadb", marks=resilience))
def test_names_that_differ_in_case_are_different_rows(url, secret) -> None:
    tables = context_of(SqlBoard.create(secret, url)).tables
    rows = {"row": b"small", "ROW": b"capital"}
    with tables.locked():
        tables.write(public=rows)
    assert dict(tables.public.items()) == rows


# Creating and opening


def test_opening_a_missing_file_is_refused_and_creates_none(url, secret, tmp_path) -> None:
    with refused(WrongFile, "BBD-11"):
        SqlBoard(secret, url)
    assert not (tmp_path / "votes.db").exists()


@on(*SERVERS)
def test_opening_an_empty_database_is_refused_and_creates_no_table(url, secret) -> None:
    with refused(WrongFile, "BBD-11"):
        SqlBoard(secret, url)
    assert not Database(url, create=False).has_table(ROWS)


@on("sqlite", *RARE_SERVERS)
def test_board_is_created_once_and_bound_to_its_secret_at_once(url, secret) -> None:
    SqlBoard.create(secret, url)
    second = propose(make_draft(), ["another-voter"])
    for one in (secret, second):
        with refused(StateError, "BBD-11"):
            SqlBoard.create(one, url)
    with refused(StateError, "BRD-18"):
        SqlBoard(second, url)
    assert SqlBoard(secret, url).advance(OPENS) == "trustees"


@on("sqlite", *RARE_SERVERS)
def test_key_of_another_origin_is_refused_and_leaves_no_board(url, secret) -> None:
    SqlBoard.create(secret, url)
    second = propose(make_draft(origin="example.org/second"))
    with refused(StateError, "RMT-22"):
        SqlBoard.create(second, url)
    with refused(WrongFile, "BBD-11"):
        SqlBoard(second, url)


@on("sqlite", *RARE_SERVERS)
def test_elections_in_one_database_do_not_see_each_other(url) -> None:
    vote = opened(url)
    draft = make_draft(origin="example.org/second")
    deal = keys.deal_keys(draft)
    second = SqlBoard.create(keys.propose_seal(draft, deal.record, keys.run_drill(deal), VOTERS), url)
    vote.cast("voter-a")
    assert not second.has_voted("voter-a", "council")
    assert not second.public


# Databases that forget


@pytest.mark.parametrize(
    "address", ["sqlite://", "sqlite:///:memory:", "sqlite:///file:a?mode=memory&uri=true"]
)
def test_database_in_memory_is_refused(address, secret) -> None:
    with refused(ParameterError, "BBD-11"):
        SqlBoard.create(secret, address)


def test_sqlite_syncs_the_deletion_of_its_journal(url) -> None:
    extra = 3
    assert Database(url, create=True).read(sa.text("PRAGMA synchronous"), {}) == [(extra,)]


@resilience
def test_postgresql_without_fsync_is_refused_only_in_real_mode(servers, secret, real_secret) -> None:
    url = address_on(servers.new("forgetful", fsync="off"), "postgresql")
    with pytest.raises(ParameterError, match="fsync = on"):
        SqlBoard.create(real_secret, url)
    SqlBoard.create(secret, url)


@resilience
@on("postgresql")
def test_commit_on_postgresql_is_synchronous_whatever_the_session_says(url) -> None:
    database = Database(f"{url}?options=-csynchronous_commit%3Doff", create=False)
    query = sa.text("SHOW synchronous_commit")
    assert database.read(query, {}) == [("off",)]
    with database.begin():
        assert database.read(query, {}) == [("on",)]


@resilience
def test_lazy_flush_of_innodb_is_refused_only_in_real_mode(mariadb, secret, real_secret) -> None:
    url = address_on(mariadb, "mariadb")
    SqlBoard.create(real_secret, url)
    mariadb.sql("SET GLOBAL innodb_flush_log_at_trx_commit = 2")
    try:
        with pytest.raises(ParameterError, match="innodb_flush_log_at_trx_commit = 1"):
            SqlBoard(real_secret, url)
        SqlBoard.create(secret, address_on(mariadb, "mysql"))
    finally:
        mariadb.sql("SET GLOBAL innodb_flush_log_at_trx_commit = 1")


# Failures


@pytest.mark.parametrize(("scheme", "driver"), [("postgresql", "psycopg"), ("mariadb", "pymysql")])
def test_missing_driver_is_named(scheme, driver, secret, monkeypatch) -> None:
    monkeypatch.setitem(sys.modules, driver, None)
    with pytest.raises(ParameterError, match=f"driver {driver} is not installed") as caught:
        SqlBoard.create(secret, f"{scheme}://user:hunter2@127.0.0.1:{reserved_port()}/votes")
    assert_plain(caught.value, "hunter2")


@pytest.mark.parametrize(
    "address",
    [
        "",
        "user:hunter2@{server}/votes",
        "oracle://user:hunter2@{server}/votes",
        "postgresql+unknown://user:hunter2@{server}/votes",
        "postgresql+asyncpg://user:hunter2@{server}/votes",
        "postgresql://user:hunter2/votes",
        "postgresql://user:first@hunter2@{server}/votes",
        "postgresql://user:first@{server}/hunter2@{server}/votes",
        "mariadb://user:hunter2@{server}",
        "mariadb://user:hunter2@{server}/votes?unknown=1",
        "mariadb://user:hunter2@{server}/votes?connect_timeout=soon",
        "sqlite://user:hunter2@{server}/votes.db",
    ],
)
def test_bad_address_is_refused_without_its_password(address, secret) -> None:
    with pytest.raises(ParameterError) as caught:
        SqlBoard.create(secret, address.format(server=f"127.0.0.1:{reserved_port()}"))
    assert caught.value.check == "BBD-11"
    assert_plain(caught.value, "hunter2")


@pytest.mark.smoke
@pytest.mark.parametrize("scheme", ["postgresql", "mariadb"])
def test_database_that_is_down_gives_one_sentence(scheme, secret) -> None:
    with pytest.raises(CouldNotCheck, match="database has failed") as caught:
        SqlBoard(secret, f"{scheme}://user:hunter2@127.0.0.1:{reserved_port()}/votes")
    assert_plain(caught.value, "hunter2")


@on(*SERVERS)
def test_wrong_password_is_not_quoted(url, secret) -> None:
    wrong = sa.make_url(url).set(password="hunter2").render_as_string(hide_password=False)
    with pytest.raises(CouldNotCheck, match="database has failed") as caught:
        SqlBoard(secret, wrong)
    assert_plain(caught.value, "hunter2")


def test_file_that_is_no_database_gives_one_sentence(url, secret, tmp_path) -> None:
    (tmp_path / "votes.db").write_text("These are the minutes of the last meeting.")
    with pytest.raises(CouldNotCheck, match="file is not a database"):
        SqlBoard(secret, url)


def test_deleted_file_gives_no_receipt_and_is_not_made_again(url, tmp_path) -> None:
    vote = opened(url)
    ballot = vote.encrypt("voter-a")
    (tmp_path / "votes.db").unlink()
    with refused(CouldNotCheck, "BBD-11"):
        vote.board.cast("voter-a", ballot, OPENS)
    assert not (tmp_path / "votes.db").exists()


def test_deleted_election_gives_no_receipt_and_does_not_begin_again(url) -> None:
    vote = opened(url)
    ballot = vote.encrypt("voter-a")
    database = Database(url, create=False)
    with database.begin():
        database.write(sa.delete(ROWS), {})
    with refused(WrongFile, "BBD-11"):
        vote.board.cast("voter-a", ballot, OPENS)
    with refused(WrongFile, "BBD-11"):
        vote.board.advance(OPENS)


@pytest.fixture
def own_mariadb():
    with private_mariadb() as server:
        yield server


@pytest.mark.parametrize(
    "kind", [pytest.param("postgresql", marks=resilience), pytest.param("mariadb", marks=exhaustive)]
)
def test_server_killed_during_a_cast_gives_no_receipt_until_it_is_back(kind, request, monkeypatch) -> None:
    if kind == "postgresql":
        server = request.getfixturevalue("servers").new("killed")
    else:
        server = request.getfixturevalue("own_mariadb")
    vote = opened(address_on(server, kind))
    first = vote.cast("voter-a")
    cast = partial(vote.board.cast, "voter-b", vote.encrypt("voter-b"), OPENS)
    write = SqlTable.__setitem__

    def write_then_kill(table: SqlTable, name: str, data: bytes) -> None:
        write(table, name, data)
        if name == "note":  # the last row before the commit
            monkeypatch.setattr(SqlTable, "__setitem__", write)
            server.kill()

    monkeypatch.setattr(SqlTable, "__setitem__", write_then_kill)
    for _ in ("at the commit", "while it is down"):
        with pytest.raises(CouldNotCheck, match="database has failed") as caught:
            cast()
        assert_plain(caught.value, "its/own")
    assert vote.board.election.id
    server.start()
    assert not vote.board.has_voted("voter-b", "council")
    second = cast()
    assert vote.finish()["council"]["blue"] == 2
    assert vote.look_up(first).confirmed
    assert vote.look_up(second).confirmed

# SPDX-License-Identifier: GPL-3.0-or-later
"""GAP-1 and BBD-11 on real servers: what a plain role learns of a promotion or a restore, and platforms' settings."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from evote import ParameterError, SqlBoard
from evote.storage.sql_board.database import Database
from support.board_election import BoardElection, make_draft
from support.embedded_database import DatabaseHost, dump, load
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.mariadb import private_mariadb
from support.postgres import url_of
from support.sql_boards import address_on
from support.waiting import wait_until

resilience = pytest.mark.resilience


def opened(address: str) -> BoardElection:
    """Return an open vote with one ballot, on the server's own clock."""
    draft, now = make_draft(), int(time.time())
    hours = draft.timetable.replace(opens=now - 60, closes=now + 3600, grace_ends=now + 3600)
    vote = BoardElection(draft.replace(timetable=hours))
    vote.board = SqlBoard.create(vote.secret, address)
    assert vote.ask_trustees(now) == "voters"
    vote.cast("voter-a", now=now)
    return vote


def after_a_restart(vote: BoardElection, address: str) -> list[str]:
    """Return what a process without any memory finds."""
    board = SqlBoard(vote.secret, address)
    assert (board.advance(time.time()) == "gap") == bool(board.gaps)
    return list(board.gaps.values())


@resilience
@pytest.mark.merge
def test_promotion_of_a_standby_that_lags_is_a_gap_although_every_process_is_new(servers, as_if_real) -> None:
    primary = servers.new("primary")
    database = primary.fresh_database()["dbname"]
    vote = opened(url_of("evote_box", database, primary))
    (standby := servers.copy_of(primary, "standby")).stop()
    vote.cast("voter-b", now=time.time())
    primary.kill()
    standby.start()
    standby.promote()
    (gap,) = after_a_restart(vote, url_of("evote_box", database, standby))
    assert "replaced by its standby" in gap


@resilience
def test_synchronous_failover_and_a_restart_of_the_server_hold_nothing(servers, as_if_real) -> None:
    primary = servers.new("primary")
    database = primary.fresh_database()["dbname"]
    standby = servers.standby_of(primary)
    vote = opened(address := url_of("evote_box", database, primary, standby))
    primary.sql("VACUUM (FULL, FREEZE)", database=database)
    primary.stop()
    primary.start()
    assert after_a_restart(vote, address) == []
    primary.kill()
    standby.promote()
    standby.sql("ALTER SYSTEM RESET synchronous_standby_names")
    standby.sql("SELECT pg_reload_conf()")
    assert (after_a_restart(vote, address), vote.board.advance(time.time())) == ([], "voters")


@resilience
def test_promotion_is_a_gap_if_another_standby_may_have_been_the_synchronous_one(servers, as_if_real) -> None:
    primary = servers.new("primary")
    database = primary.fresh_database()["dbname"]
    servers.standby_of(primary)
    lagging = servers.copy_of(primary, "lagging")
    wait_until(lambda: len(primary.sql("SELECT pid FROM pg_stat_replication WHERE state = 'streaming'")) == 2)
    vote = opened(url_of("evote_box", database, primary))
    primary.stop()
    lagging.promote()
    lagging.sql("ALTER SYSTEM RESET synchronous_standby_names")
    lagging.sql("SELECT pg_reload_conf()")
    assert len(after_a_restart(vote, url_of("evote_box", database, lagging))) == 1


@pytest.mark.e2e
@pytest.mark.parametrize("may_read_timeline", [True, False])
def test_restored_rows_are_a_gap_whatever_else_the_role_may_ask(
    postgres, as_if_real, may_read_timeline
) -> None:
    address = address_on(postgres, "postgresql")
    if not may_read_timeline:
        postgres.sql(
            "REVOKE ALL ON FUNCTION pg_walfile_name FROM PUBLIC", database=address.rpartition("/")[2]
        )
    vote = opened(address)
    assert after_a_restart(vote, address) == []
    load(address, dump(address))
    assert len(after_a_restart(vote, address)) == 1


@resilience
def test_another_server_of_mariadb_is_a_gap(as_if_real) -> None:
    with private_mariadb() as server:
        vote = opened(address := address_on(server, "mariadb"))
        assert after_a_restart(vote, address) == []
        server.sql("SET GLOBAL server_id = 2")
        assert len(after_a_restart(vote, address)) == 1


@resilience
@pytest.mark.parametrize("platform", ["", "neon", "aurora"])
def test_server_without_fsync_is_refused_unless_its_storage_keeps_commits(servers, platform, caplog) -> None:
    settings = {"neon.safekeepers": "localhost:5454"} if platform == "neon" else {}
    server = servers.new("primary", fsync="off", full_page_writes="off", **settings)
    address = address_on(server, "postgresql")
    if platform == "aurora":
        function = "CREATE FUNCTION aurora_version() RETURNS text AS 'SELECT ''15.4.0''' LANGUAGE sql"
        server.sql(function, database=address.rpartition("/")[2])
    DatabaseHost(address).create()
    assert ("a real election needs fsync = on" in caplog.text) == (not platform)
    if platform:
        Database(address, create=False).verify_durable()
    else:
        with pytest.raises(ParameterError):
            Database(address, create=False).verify_durable()


@resilience
def test_requests_queue_for_the_two_connections_that_a_role_may_have(servers) -> None:
    server = servers.new("primary")
    database = Database(address_on(server, "postgresql"), create=True)
    server.sql("ALTER ROLE evote_box CONNECTION LIMIT 2")
    wait_until(lambda: not server.sql("SELECT pid FROM pg_stat_activity WHERE usename = 'evote_box'"))

    def ask(_: int) -> None:
        with database._connection() as connection:
            connection.exec_driver_sql("SELECT pg_sleep(0.05)")

    with ThreadPoolExecutor(12) as threads:
        assert len(list(threads.map(ask, range(24)))) == 24

# SPDX-License-Identifier: GPL-3.0-or-later
"""The lease chooses one server, and the fence shuts out all others (SRV-10 to SRV-16)."""

import os
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from itertools import count, product
from unittest.mock import Mock

import psycopg
import pytest
from psycopg_pool import ConnectionPool

from evote.errors import CouldNotCheck, ParameterError, StateError
from evote.standby import Lease, NotActive, SharedFolder, WrongClock
from evote.storage.shared_connections import connect, connection_class, database_errors
from evote.storage.shared_folder import DATABASES
from support.shared_folders import fresh_databases, sql, take_over
from support.waiting import wait_until

pytestmark = pytest.mark.smoke


@pytest.fixture(scope="module")
def databases(postgres) -> dict[str, str]:
    return fresh_databases(postgres)


@pytest.fixture
def first(databases, tmp_path) -> SharedFolder:
    folder = SharedFolder.create(tmp_path / "first", databases)
    take_over(folder)
    return folder


@pytest.fixture
def second(first, tmp_path) -> SharedFolder:
    return SharedFolder.create(tmp_path / "second", first.databases(), first.site_key())


@pytest.fixture
def lease(second) -> Iterator[Lease]:
    with closing(Lease(second, 60)) as made:
        yield made


def test_shared_folder_is_found_from_inside_and_keeps_its_secrets_private(tmp_path) -> None:
    folder = SharedFolder.create(tmp_path / "site", "evote")
    (tmp_path / "link").symlink_to(folder.root)
    assert SharedFolder.find(tmp_path / "link/not/yet") == folder
    assert SharedFolder.find(tmp_path) is None
    assert folder.conninfo("box") == "service=evote_box"
    assert folder.server_id() != SharedFolder.create(tmp_path / "other", "evote").server_id()
    assert not any(path.stat().st_mode & 0o077 for path in (folder.server, folder.server / "shared.json"))
    with pytest.raises(StateError, match="already shared"):
        SharedFolder.create(folder.root, "evote")
    with pytest.raises(ParameterError, match="four different"):
        SharedFolder.create(tmp_path / "new", dict.fromkeys(DATABASES, "dbname=one"))
    (folder.server / "term.json").write_text("{")
    with pytest.raises(CouldNotCheck, match="damaged"):
        folder.term()


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give a folder away")
def test_another_user_cannot_make_a_parent_folder_shared(tmp_path) -> None:
    os.chown(SharedFolder.create(tmp_path, "evote").server, 12345, -1)
    assert SharedFolder.find(tmp_path / "election") is None


def test_lease_changes_hands_only_after_expiry_or_release(first, lease) -> None:
    """SRV-11"""
    old = first.term()
    assert lease.acquire(force=True) is None
    sql(first, "files", "UPDATE lease SET expires = clock_timestamp()")
    assert lease.renew(old)
    assert lease.status().seconds_left > 0
    sql(first, "files", "UPDATE lease SET expires = clock_timestamp()")
    new = lease.acquire()
    assert new.number == old.number + 1
    assert not lease.renew(old)
    lease.release(old)
    assert lease.acquire() is None
    lease.release(new)
    assert not lease.renew(new)
    assert lease.acquire()


def test_wrong_clock_needs_force(first, lease, monkeypatch) -> None:
    lease.release(first.term())
    for offset in (-100, 100):
        monkeypatch.setattr(time, "clock_gettime", lambda _, offset=offset: time.time() + offset)
        with pytest.raises(WrongClock, check=lambda error: error.check == "SRV-12"):
            lease.acquire()
    assert lease.acquire(force=True)


def test_old_connections_commit_nothing_after_a_takeover(first, second) -> None:
    """SRV-15"""
    with ExitStack() as stack:
        old = {
            name: stack.enter_context(closing(connect(first, name, autocommit=False))) for name in DATABASES
        }
        for connection in old.values():
            connection.execute("CREATE TABLE late ()")
        take_over(second)
        for name, connection in old.items():
            with pytest.raises(CouldNotCheck), database_errors(name):
                connection.commit()
            with pytest.raises(NotActive):
                connect(first, name)
            assert sql(second, name, "SELECT to_regclass('late')") == [(None,)]


@pytest.mark.parametrize("lost", [1, pytest.param(3, marks=pytest.mark.e2e)])
def test_term_issued_twice_is_refused_and_the_next_attempt_succeeds(first, second, lease, lost) -> None:
    for _ in range(lost - 1):
        take_over(first)
    sql(first, "files", f"UPDATE lease SET term = term - {lost}, expires = clock_timestamp()")
    again = lease.acquire()
    assert again.number <= first.term().number
    with pytest.raises(NotActive):
        lease.fence(again)
    second.write_term(again)
    with pytest.raises(NotActive):
        second.require_active()
    first.require_active()

    lease.release(again)
    lease.fence(term := lease.acquire())
    second.write_term(term)
    with connect(second, "box") as connection:
        lease.fence(term)  # repeating it spares the term's own connections
        connection.execute("SELECT 1")


def test_process_never_adopts_a_later_term_of_its_server(first, second) -> None:
    take_over(second)
    (second.server / "term.json").replace(first.server / "term.json")
    with pytest.raises(NotActive):
        first.require_active()
    first.forget_term()
    first.require_active()
    first.clear_term()
    with pytest.raises(NotActive):
        first.term()


def test_takeover_fails_while_an_old_connection_does_not_end(first, lease, monkeypatch) -> None:
    lease.release(first.term())
    term = lease.acquire()
    monkeypatch.setattr("evote.office.standby.lease._END_OLD_CONNECTIONS", "SELECT %s, %s")
    monkeypatch.setattr("evote.office.standby.lease.time", Mock(monotonic=count(0, 20).__next__))
    with pytest.raises(CouldNotCheck, match="still open", check=lambda error: error.check == "SRV-13"):
        lease.fence(term)


def test_pool_makes_fenced_connections(first, second) -> None:
    with ConnectionPool(connection_class=connection_class(first, "site"), min_size=1, open=False) as pool:
        connection = pool.getconn()
        assert connection.execute("SELECT token FROM fence").fetchone() == (first.term().token,)
        take_over(second)
        with pytest.raises(psycopg.OperationalError):
            connection.execute("SELECT 1")


def test_silent_database_is_given_up(first) -> None:
    connection = connect(first, "files")
    connection.timeout = 0.01
    with pytest.raises(CouldNotCheck, match="no answer"), database_errors("files"):
        connection.execute("SELECT pg_sleep(30)")
    assert connection.closed


@pytest.mark.resilience
def test_commit_without_the_standby_fails_on_all_four_and_the_lease_recovers(servers, tmp_path) -> None:
    primary = servers.new("primary")
    folder = SharedFolder.create(tmp_path, fresh_databases(primary))
    term = take_over(folder)
    standby = servers.standby_of(primary)
    standby.stop()
    cancel = "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"

    def write(name: str, autocommit: bool) -> None:
        with database_errors(name), connect(folder, name, autocommit=autocommit) as connection:
            connection.execute("UPDATE fence SET term = term")

    with ThreadPoolExecutor() as threads:
        for name, autocommit in product(DATABASES, (True, False)):
            written = threads.submit(write, name, autocommit)
            wait_until(lambda: primary.sql(cancel), "the commit to wait")
            with pytest.raises(CouldNotCheck, match="standby was cancelled"):
                written.result()
    with closing(Lease(folder, 4)) as lease:
        with pytest.raises(CouldNotCheck, match="no answer"):
            lease.renew(term)
        primary.stop()
        with pytest.raises(CouldNotCheck):
            lease.renew(term)
        primary.start()
        standby.start()
        primary.wait_for_standby()
        assert lease.renew(term)


def test_fence_names_the_function_that_its_role_may_not_call(first, postgres) -> None:
    ((database,),) = sql(first, "site", "SELECT current_database()")
    privilege = f"EXECUTE ON FUNCTION {postgres.signatures('pg_logical_emit_message')}"
    postgres.sql(f"REVOKE {privilege} FROM PUBLIC", database=database)
    try:
        with pytest.raises(
            CouldNotCheck, match=r"site \(permission denied for function pg_logical_emit_message"
        ):
            take_over(first)
    finally:
        postgres.sql(f"GRANT {privilege} TO PUBLIC", database=database)

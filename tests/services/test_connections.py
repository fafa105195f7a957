# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL connections per process are bounded, and exhaustion errors name the setting to change."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress

import psycopg
import pytest

from evote.errors import ParameterError, StorageError
from evote.office.box.stores.connect import connect, read_url
from evote.office.box.stores.sql_voter_register import SqlRegister
from support.concurrent_voting import entered, name, polling_place
from support.waiting import wait_until

WORKERS, DATABASES, LIMIT, KEPT = 8, 3, 100, 3  # of the site, register and box; PostgreSQL's own numbers
OF_THE_SERVICE = "SELECT count(*) FROM pg_stat_activity WHERE datname IN (%s, %s)"


@pytest.mark.resilience
def test_eight_workers_stay_below_postgresql_connection_limit(tmp_path, postgres) -> None:
    folder = polling_place(tmp_path / "e", 2, urls := postgres.fresh_urls())
    databases = [read_url(one).database for one in urls]
    wait_until(lambda: postgres.sql(OF_THE_SERVICE, databases) == [(0,)], "the set-up's connections to end")
    with entered(folder) as box, ThreadPoolExecutor(32) as threads:
        before = postgres.sql(OF_THE_SERVICE, databases)[0][0]
        for done in [threads.submit(box.status, name(0)) for _ in range(400)]:
            done.result()
        most = postgres.sql(OF_THE_SERVICE, databases)[0][0]
    assert before <= most <= 2 * 4
    assert WORKERS * DATABASES * 4 < LIMIT - KEPT


@pytest.mark.resilience
def test_postgresql_connection_limit_error_names_pool_size_setting(servers) -> None:
    server = servers.new("small", max_connections="8", superuser_reserved_connections="2")
    url = server.fresh_urls()[0]
    plain = read_url(url)
    host, port = str(plain.query["host"]).split(":")
    plain_text = psycopg.conninfo.make_conninfo(
        host=host, port=port, user=plain.username, password=plain.password, dbname=plain.database
    )

    def admitted() -> psycopg.Connection | None:
        """A closed connection keeps its place until its process has ended."""
        with suppress(psycopg.OperationalError):
            return psycopg.connect(plain_text)
        return None

    with ExitStack() as stack:
        for _ in range(8 - 2):
            stack.enter_context(wait_until(admitted))
        with pytest.raises(StorageError, match="EVOTE_CONNECTIONS"):
            SqlRegister(connect(plain))
    wait_until(lambda: server.sql(OF_THE_SERVICE, [plain.database] * 2) == [(0,)], "the connections to end")
    SqlRegister(connect(plain)).close()


@pytest.mark.resilience
def test_connection_pool_timeout_error_names_pool_size_setting(postgres, monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_CONNECTIONS", "2")
    monkeypatch.setattr("evote.storage.database.engine.QUEUE_SECONDS", 0.2)
    register = SqlRegister(connect(read_url(postgres.fresh_urls()[0])))
    with (
        register.transaction(),
        register.transaction(),
        pytest.raises(StorageError, match="EVOTE_CONNECTIONS"),
    ):
        register.untouched()
    assert register.untouched()
    register.close()


@pytest.mark.parametrize("given", ["1", "0", "many", "-4", "²"])
def test_invalid_connection_pool_size_raises_parameter_error(monkeypatch, given) -> None:
    monkeypatch.setenv("EVOTE_CONNECTIONS", given)
    with pytest.raises(ParameterError, match="EVOTE_CONNECTIONS"):
        connect(read_url("postgresql://role@host/database"))

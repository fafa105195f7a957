# SPDX-License-Identifier: GPL-3.0-or-later
"""The SQL of docs/standby.md runs as printed on a default PostgreSQL server."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from sqlalchemy import create_engine, text
from sqlalchemy.exc import IntegrityError, OperationalError
from sqlalchemy.pool import NullPool

from support.concurrent_voting import (
    close,
    encrypted,
    entered,
    name,
    polling_place,
    verify_kept,
    verify_record,
)
from support.postgres import Cluster, url_of
from support.waiting import wait_until

PAGE = Path(__file__).parents[2] / "docs" / "standby.md"
PASSWORD = "chosen here"
TYPED = f"{PASSWORD}\n{PASSWORD}\n"


def printed() -> dict[str, str]:
    """Return the page's statements by the name above them."""
    text = PAGE.read_text(encoding="utf-8")
    found = re.findall(r"<!-- sql: ([a-z ]+) -->\n *```sql\n(.+?)\n *```", text, re.DOTALL)
    assert len(found) == text.count("```sql")
    return dict(found)


@pytest.fixture
def server(servers) -> Cluster:
    made = servers.new("bare", bare=True)
    made.psql(printed()["databases"], TYPED * 2)
    made.psql(printed()["settings"])
    return made


def urls(server: Cluster) -> list[str]:
    return [url_of(role, role, server, password=PASSWORD) for role in ("evote_register", "evote_box")]


def run(url, statement, **values):
    with create_engine(url, poolclass=NullPool).begin() as connection:
        result = connection.execute(text(statement), values)
        return result.fetchall() if result.returns_rows else []


def test_postgresql_guide_contains_expected_sql_blocks() -> None:
    assert list(printed()) == [
        "databases", "settings", "accounts", "replication", "wait for the standby", "take over",
    ]  # fmt: skip


@pytest.mark.e2e
def test_postgresql_guide_denies_each_role_the_other_database(server) -> None:
    for url, other in zip(urls(server), ("evote_box", "evote_register"), strict=True):
        run(url, "CREATE TABLE mine (n integer)")
        with pytest.raises(OperationalError, match="permission denied for database"):
            run(re.sub(r"@/\w+", f"@/{other}", url), "SELECT 1")


@pytest.mark.e2e
def test_election_runs_on_server_set_up_by_postgresql_guide(server, tmp_path) -> None:
    folder = polling_place(tmp_path / "e", 3, tuple(urls(server)))
    ballots = encrypted(folder, 2)
    with entered(folder) as box:
        receipts = [str(box.cast(name(number), ballot).reference) for number, ballot in enumerate(ballots)]
    verify_kept(folder, receipts)
    close(folder)
    verify_record(folder, "closed")


@pytest.mark.e2e
def test_postgresql_guide_settings_keep_row_values_out_of_server_log(server) -> None:
    needle = "voter-4711"
    register = urls(server)[0]
    run(register, "CREATE TABLE mine (who text PRIMARY KEY)")
    run(register, "INSERT INTO mine VALUES (:who)", who=needle)
    with pytest.raises(IntegrityError):
        run(register, "INSERT INTO mine VALUES (:who)", who=needle)
    log = server.log.read_text()
    assert "duplicate key" in log
    assert needle not in log
    server.psql("ALTER SYSTEM SET log_error_verbosity = 'default'; SELECT pg_reload_conf();")
    wait_until(lambda: server.sql("SHOW log_error_verbosity") == [("default",)], "the new setting")
    with pytest.raises(IntegrityError):  # without that setting the value is there
        run(register, "INSERT INTO mine VALUES (:who)", who=needle)
    assert needle in server.log.read_text()


@pytest.mark.resilience
def test_postgresql_guide_failover_keeps_committed_rows(server, servers) -> None:
    server.psql(printed()["replication"], TYPED)
    standby = servers.copy_of(server, "standby", "user=postgres application_name=evote_standby")
    server.psql(printed()["wait for the standby"])
    server.wait_for_standby()
    box = url_of("evote_box", "evote_box", server, standby, password=PASSWORD)
    run(box, "CREATE TABLE mine (n integer)")
    run(box, "INSERT INTO mine VALUES (7)")
    server.kill()
    standby.psql(printed()["take over"])
    state = "SELECT pg_is_in_recovery();\nSHOW synchronous_commit;\nSHOW synchronous_standby_names;"
    assert standby.psql(state).split("\n") == ["f", "on", "", ""]
    run(box, "INSERT INTO mine VALUES (8)")
    assert run(box, "SELECT n FROM mine ORDER BY n") == [(7,), (8,)]

# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe names each requirement that PostgreSQL does not meet, and no other (SRV-36)."""

from __future__ import annotations

import re
from contextlib import ExitStack

import psycopg
import pytest

from evote.office.box.stores.connect import save_locations
from evote.office.box.stores.postgresql_probe import ProbeReport, probe_own_databases, probe_shared_databases
from evote.storage.postgresql_requirements import _SETTINGS
from support.guide_blocks import DOCS, block
from support.pgbouncer import pgbouncer
from support.postgres import Cluster
from support.shared_folders import fresh_databases

NOTHING = ProbeReport([], [])
ALL = "PostgreSQL (site, register, box, files): "


def settings_in(sentences: list[str]) -> set[str]:
    return {re.search(r"\): (\S+) is .*; set it to ", sentence)[1] for sentence in sentences}


def revoke(cluster: Cluster, function: str, database: str) -> None:
    cluster.sql(f"REVOKE EXECUTE ON FUNCTION {function} FROM PUBLIC", database=database)


def test_probe_recommends_every_setting_of_the_guide() -> None:
    guide = block(DOCS / "standby.md", "wal_recycle", "sql")
    demanded = dict(re.findall(r"ALTER SYSTEM SET (\w+) = '?([\w-]+)", guide))
    assert len(demanded) == 11
    assert demanded == {name: _SETTINGS[name].allowed[0] for name in demanded}


@pytest.mark.smoke
def test_probe_names_the_setting_or_function_and_the_database_that_lacks_it(postgres, tmp_path) -> None:
    register, box = postgres.fresh_urls()
    (tmp_path / "club/private").mkdir(parents=True)
    save_locations(tmp_path / "club/private", register, box, "")
    assert probe_own_databases([tmp_path / "club", tmp_path / "on-sqlite"]) == NOTHING

    register_name, box_name = (re.search(r"@/(\w+)", url)[1] for url in (register, box))
    postgres.sql(f"ALTER DATABASE {register_name} SET log_statement = 'mod'")
    postgres.sql(f"ALTER DATABASE {register_name} SET wal_recycle = on")
    revoke(postgres, postgres.signatures("pg_logical_emit_message"), box_name)
    revoke(postgres, "pg_terminate_backend", box_name)  # only the fence calls it
    (logs, function), (advice,) = probe_own_databases([tmp_path / "club"])
    assert logs == (
        "PostgreSQL (register of club): log_statement is mod, so its log can link voters to ballots; set it to none."
    )
    assert function.startswith("PostgreSQL (box of club): the role may not call pg_logical_emit_message")
    assert "wal_recycle is on" in advice

    address = f"host={postgres.address} port={postgres.port} user=evote_box password=not-this-one"
    (refused,), _ = probe_shared_databases({"box": address})
    assert refused.startswith("PostgreSQL (box): could not be checked (")
    assert "not-this-one" not in refused
    (tmp_path / "club/private/stores.json").write_text("{")
    assert "club could not be checked" in probe_own_databases([tmp_path / "club"]).problems[0]


@pytest.mark.e2e
def test_probe_names_every_wrong_setting_once_for_all_databases(servers) -> None:
    wrong = {
        "fsync": "off", "full_page_writes": "off", "synchronous_commit": "local", "log_statement": "all",
        "log_min_duration_statement": "1s", "log_min_duration_sample": "0", "log_transaction_sample_rate": "0.01",
        "log_duration": "on", "log_parameter_max_length_on_error": "64", "track_commit_timestamp": "on",
        "auto_explain.log_min_duration": "0",
    }  # fmt: skip
    by_default = {"log_error_verbosity", "log_min_error_statement", "log_parameter_max_length"}
    cluster = servers.new("bare", bare=True, shared_preload_libraries="auto_explain", **wrong)
    problems, advice = probe_shared_databases(fresh_databases(cluster))
    assert settings_in(problems) == {*wrong, *by_default}
    assert settings_in(advice) == {"wal_recycle"}
    assert all(sentence.startswith(ALL) for sentence in problems)


@pytest.mark.e2e
def test_probe_does_not_wait_for_a_standby_that_is_away(servers) -> None:
    cluster = servers.new("primary")
    databases = fresh_databases(cluster)
    revoke(cluster, "pg_terminate_backend", re.search(r"dbname=(\w+)", databases["files"])[1])
    servers.standby_of(cluster).stop()
    (problem,), _ = probe_shared_databases(databases)
    assert problem.startswith("PostgreSQL (files): the role may not call pg_terminate_backend")


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("mode", "round_robin"),
    [("session", "0"), ("transaction", "0"), ("transaction", "1"), ("statement", "0")],
)
def test_probe_accepts_pgbouncer_only_in_session_mode(servers, postgres, mode: str, round_robin: str) -> None:
    direct = fresh_databases(postgres)
    with pgbouncer(
        servers, postgres, direct.values(), pool_mode=mode, server_round_robin=round_robin
    ) as port:
        pooled = {name: f"{conninfo} port={port}" for name, conninfo in direct.items()}
        if mode == "transaction":  # two idle sessions in one pool, which can serve two clients in turn
            with ExitStack() as stack:
                for _ in range(2):
                    stack.enter_context(psycopg.connect(pooled["box"])).execute("SELECT 1")
        report = probe_shared_databases(pooled)
    if mode == "session":
        assert report == NOTHING
    else:
        (problem,) = report.problems
        assert problem.startswith(f"{ALL}a pooler shares sessions")
        assert "pool_mode to session" in problem

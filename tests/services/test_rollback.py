# SPDX-License-Identifier: GPL-3.0-or-later
"""A database or log rollback during voting stops the box and alerts the bureau; nobody votes twice."""

from __future__ import annotations

import os
import shutil
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest
from sqlalchemy.engine import make_url

from evote.box import BallotBox
from evote.errors import StateError
from evote.office.box import rollback_detection
from evote.office.box.integrity_problem_types import AlertKind
from evote.office.box.store_consistency import StoreCounts, count_during_casts
from evote.office.box.stores.sql_box import SqlBox
from support.concurrent_voting import CONTEST, encrypted, name, polling_place, verify_kept
from support.honest_server import Clock
from support.postgres import Cluster
from support.simulator import OPENS
from support.waiting import DEADLINE

VOTERS = 6
STORES = ("register.db", "box.db")


class Files:
    """SQLite files, copied over or put in the place of those in use."""

    def __init__(self, folder: Path, *, renamed: bool) -> None:
        self._private = folder / "private"
        self._renamed = renamed

    def keep(self, place: str) -> None:
        for store in STORES:
            shutil.copy(self._private / store, self._private / f"{store}.{place}")

    def bring_back(self, place: str) -> None:
        for store in STORES:
            if self._renamed:
                (self._private / f"{store}.{place}").rename(self._private / store)
            else:
                shutil.copyfile(self._private / f"{store}.{place}", self._private / store)


class Databases:
    """PostgreSQL databases, restored as an administrator does: everybody is sent away, and they are made anew."""

    def __init__(self, server: Cluster, urls: tuple[str, str]) -> None:
        self._server = server
        self._names = [make_url(url).database for url in urls]

    def keep(self, place: str) -> None:
        for database in self._names:
            self._copy(database, f"{database}_{place}")

    def bring_back(self, place: str) -> None:
        for database in self._names:
            self._server.sql(f"DROP DATABASE {database} WITH (FORCE)")
            self._copy(f"{database}_{place}", database)

    def _copy(self, source: str, target: str) -> None:
        self._server.sql(
            "SELECT pg_terminate_backend(pid, %s) FROM pg_stat_activity WHERE datname = %s",
            [int(1000 * DEADLINE), source],
        )
        owner = "evote_register" if "register" in source else "evote_box"
        self._server.sql(f"CREATE DATABASE {target} TEMPLATE {source} OWNER {owner}")


@pytest.mark.parametrize(
    "how", ["copied over", "renamed", pytest.param("postgresql", marks=pytest.mark.resilience)]
)
def test_database_rollback_stops_box_until_current_data_returns(request, tmp_path, how) -> None:
    """In each process of the service, at once; with the newest databases it goes on by itself."""
    server = request.getfixturevalue("postgres") if how == "postgresql" else None
    urls = server.fresh_urls() if server else ("", "")
    folder = polling_place(tmp_path / "e", VOTERS, urls)
    databases = Databases(server, urls) if server else Files(folder, renamed=how == "renamed")
    ballots, alerts = encrypted(folder, VOTERS + 1), []
    with ExitStack() as stack:
        one, two = (
            stack.enter_context(BallotBox.open(folder, clock=Clock(OPENS + 60), on_alert=alerts.append))
            for _ in range(2)
        )
        references = [
            str(box.cast(name(number), ballots[number]).reference) for number, box in enumerate((one, two))
        ]
        databases.keep("old")
        references.append(str(one.cast(name(2), ballots[2]).reference))
        databases.keep("new")
        to_come = time.time() + 86_400  # the machine's clock has stepped back since
        os.utime(folder / "private" / "ballots.most", (to_come, to_come))
        databases.bring_back("old")
        for box in (two, one, two):  # the third voter has no mark any more
            with pytest.raises(StateError) as caught:
                box.cast(name(2), ballots[VOTERS])
            assert caught.value.check == "BOX-4"
        assert {alert.kind for alert in alerts} == {AlertKind.BALLOT_LOST}
        with pytest.raises(StateError):  # it would destroy the key of the ballots that are to come back
            one.publish(forced=True)
        databases.bring_back("new")
        references += [
            str(box.cast(name(number), ballots[number]).reference) for number, box in ((3, one), (4, two))
        ]
        assert one.turnout() == two.turnout() == {CONTEST: 5}
    verify_kept(folder, references)


@pytest.mark.resilience
def test_periodic_ballot_count_check_detects_in_place_database_rollback(
    tmp_path, postgres, monkeypatch
) -> None:
    """A restore that neither server nor connections notice."""
    urls = postgres.fresh_urls()
    folder = polling_place(tmp_path / "e", VOTERS, urls)
    ballots = encrypted(folder, 3)
    with BallotBox.open(folder, clock=Clock(OPENS + 60)) as box:
        box.cast(name(0), ballots[0])
        box.cast(name(1), ballots[1])
        monkeypatch.setattr(rollback_detection, "_SECONDS_BETWEEN_COUNTS", 0.0)
        monkeypatch.setattr(rollback_detection, "_SECONDS_TO_WAIT", DEADLINE)
        lost = "UPDATE entitlements SET state = 0, voted_at = 0 WHERE voter = %s"
        postgres.store_sql(lost, [name(0)], database=make_url(urls[0]).database)
        with pytest.raises(StateError) as caught:
            box.cast(name(2), ballots[2])
    assert caught.value.check == "BOX-4"


def test_rollback_check_uses_consistent_snapshot_during_concurrent_cast(
    tmp_path, stores, monkeypatch
) -> None:
    folder = polling_place(tmp_path / "e", VOTERS, stores)
    ballots, snapshot = encrypted(folder, 2), SqlBox.snapshot

    @contextmanager
    def slow(store: SqlBox):
        with snapshot(store) as count:
            yield lambda: box.cast(name(1), ballots[1]) and count()

    with BallotBox.open(folder, clock=Clock(OPENS + 60)) as box:
        box.cast(name(0), ballots[0])
        monkeypatch.setattr(SqlBox, "snapshot", slow)
        assert count_during_casts(box._context) == StoreCounts(marks=1, ballots=1, high_water=1)
        assert box.turnout() == {CONTEST: 2}


@pytest.mark.resilience
def test_casting_is_not_blocked_while_another_worker_counts_ballots_at_startup(tmp_path, monkeypatch) -> None:
    folder = polling_place(tmp_path / "e", VOTERS, ("", ""))
    ballots, count = encrypted(folder, 2), SqlBox.count
    with BallotBox.open(folder, clock=Clock(OPENS + 60)) as box:
        box.cast(name(0), ballots[0])
        monkeypatch.setattr(SqlBox, "count", lambda store: box.cast(name(1), ballots[1]) and count(store))
        BallotBox.open(folder, clock=Clock(OPENS + 60)).close()
        assert box.turnout() == {CONTEST: 2}


@pytest.mark.resilience
def test_ballot_insert_never_uses_generic_postgresql_query_plan(tmp_path, postgres) -> None:
    """The server would keep the plan that it made for the empty table."""
    folder = polling_place(tmp_path / "e", 20, postgres.fresh_urls())
    with BallotBox.open(folder, clock=Clock(OPENS + 60)) as box:
        database = box._context.ballots.store
        with database.transaction() as connection:
            connection.exec_driver_sql(f"ANALYZE {database.schema or 'public'}.ballots")
        for number, ballot in enumerate(encrypted(folder, 20)):
            box.cast(name(number), ballot)
        with database.transaction() as connection:
            kept = (
                "SELECT generic_plans FROM pg_prepared_statements WHERE statement ~ '^INSERT INTO .*sealed '"
            )
            assert connection.exec_driver_sql(kept).all() == [(0,)]


def test_publishing_to_rolled_back_log_raises_state_error(tmp_path, stores) -> None:
    """Its key would sign two histories."""
    folder = polling_place(tmp_path / "e", VOTERS, stores)
    ballots = encrypted(folder, 2)
    places = (folder / "record", folder / "private" / "log.json")
    with BallotBox.open(folder, clock=Clock(OPENS + 60)) as box:
        shutil.copytree(places[0], tmp_path / "record")
        shutil.copy(places[1], tmp_path / "log.json")
        box.cast(name(0), ballots[0])
        box.publish(forced=True)
        shutil.rmtree(places[0])
        shutil.copytree(tmp_path / "record", places[0])
        shutil.copy(tmp_path / "log.json", places[1])
        box.cast(name(1), ballots[1])
        checkpoint = (places[0] / "checkpoint").read_bytes()
        with pytest.raises(StateError) as caught:
            box.publish(forced=True)
        assert caught.value.check == "BOX-4"
        assert not box.check_integrity().sound
        assert (places[0] / "checkpoint").read_bytes() == checkpoint

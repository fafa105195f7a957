# SPDX-License-Identifier: GPL-3.0-or-later
"""The jobs `check` and `probe`, the box's own alerts, and `Elections.check` (BOX-4, BOX-13, SRV-36)."""

from __future__ import annotations

import errno
import sqlite3
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from threading import Event
from unittest.mock import Mock, patch

import psycopg
import pytest
from psycopg.conninfo import make_conninfo
from sqlalchemy import make_url

from evote import KeyPolicy
from evote.errors import ParameterError, StorageError
from evote.office.box.integrity_problem_types import AlertKind, make_alert
from evote.storage.lock_times import set_lock_time
from evote.storage.server_term import NotActive
from evote.web._hosting import probes
from evote.web._hosting.integrity import examination, schedule
from evote.web._hosting.integrity.findings import show_no_damage
from evote.web._hosting.integrity.state import changing_check_state, check_lock_path, last_sound_check
from evote.web.elections import health
from support.embedded import Host, hosting
from support.hosted import OPENS, START, hosted_draft
from support.pgbouncer import pgbouncer
from support.waiting import DEADLINE

HOUR = 3600


@pytest.fixture
def told() -> list:
    return []


@pytest.fixture
def host(tmp_path: Path, told: list) -> Iterator[Host]:
    """A host with one vote, which is open for three days and has a ballot."""
    draft = hosted_draft(KeyPolicy.server_held("The club"))
    hours = draft.timetable.make(opens=OPENS, closes=OPENS + 72 * HOUR)
    with hosting(tmp_path, notify=told.append, languages=["en"]) as host:
        host.open(draft=draft.replace(timetable=hours))
        host.cast("1", "together")
        yield host


def kinds(things) -> list[str]:
    return [thing.kind for thing in things]


def alerts(host: Host) -> set[str]:
    return set(kinds(host.votes["agm"].status().alerts))


def sentences(host: Host) -> list[str]:
    return [sentence for sentence in host.votes.check() if sentence.startswith("agm: ")]


def damage(host: Host, statement: str) -> None:
    with closing(sqlite3.connect(host.folder / "elections/agm/private/box.db")) as box, box:
        assert box.execute(statement).rowcount


def test_damaged_index_of_copies_harms_neither_publication_nor_count(host: Host, told: list) -> None:
    damage(host, "UPDATE sealed SET square = zeroblob(32)")
    host.at(OPENS + 74 * HOUR)
    assert kinds(told) == ["result"]


def test_lost_ballot_is_told_once_with_the_restore_that_works(host: Host, told: list) -> None:
    assert not sentences(host)
    damage(host, "DELETE FROM sealed")
    assert "now holds 0" in sentences(host)[0]
    for seconds in (60, HOUR, 2 * HOUR):
        host.at(OPENS + seconds)
        assert kinds(told) == ["damaged"]
    assert 'restore("agm", accept_loss=True)' in told[0].text
    assert "damaged" in alerts(host)


def test_hourly_check_finds_altered_ballot_and_keeps_time_of_last_sound_one(host: Host, told: list) -> None:
    host.at(OPENS + 48 * HOUR)
    assert not told
    damage(host, "UPDATE sealed SET sealed = zeroblob(length(sealed))")
    host.at(OPENS + 49 * HOUR)
    assert kinds(told) == ["damaged"]
    with patch.object(examination, "BallotBox", Mock(open=Mock(side_effect=OSError))):
        host.at(OPENS + 50 * HOUR)
    assert alerts(host) == {"damaged"}
    assert last_sound_check(host.folder / "elections/agm") == OPENS + 48 * HOUR


def test_outage_is_told_once_although_jobs_fail_first_and_leaves_no_alert(host: Host, told: list) -> None:
    scheduler, store = host.votes._votes.scheduler, type(host.votes.box("agm")._context.ballots.store)
    with patch.object(store, "state", side_effect=StorageError("It is away.")):
        host.clock.now = OPENS + HOUR
        for job in ("publish", "notify"):
            scheduler._run_job(host.folder / "elections/agm", job, in_background=True, is_unchanged=False)
        host.votes.tick()
    host.at(OPENS + HOUR + 60)
    assert (kinds(told), alerts(host)) == (["unavailable"], set())


def test_full_disk_is_told_once(host: Host, told: list) -> None:
    with patch("os.fsync", side_effect=OSError(errno.ENOSPC, "No space left on device")):
        host.at(OPENS + 60)
        host.at(OPENS + HOUR)
    host.at(OPENS + HOUR + 60)
    assert (kinds(told), alerts(host)) == (["disk"], set())


def test_alert_of_a_workers_box_reaches_the_scheduler_and_ends_after_a_check(host: Host, told: list) -> None:
    with hosting(host.folder) as worker:
        worker.clock.now = OPENS
        worker.votes.box("agm")._context.alert(make_alert(AlertKind.COPY_REFUSED, "council", "A copy."))
    for seconds in (60, HOUR, HOUR + 60):
        host.at(OPENS + seconds)
    assert (kinds(told), alerts(host)) == (["copy-refused"], set())


def test_health_check_answers_despite_silent_scheduler_damaged_state_and_hung_database(host: Host) -> None:
    host.clock.now += 301
    assert any("scheduler is not running" in sentence for sentence in host.votes.check())
    (host.folder / "elections/agm/private/exchange/state.json").write_bytes(b"{")
    assert "state.json" in sentences(host)[-1]
    release = Event()
    hanging = Mock(side_effect=lambda *_, **__: release.wait(DEADLINE))
    with patch.object(probes, "probe_stores", hanging), patch.object(health, "WAIT_SECONDS", 0):
        assert all("may be hanging" in sentences(host)[0] for _ in range(2))
        release.set()
        for inquiry in host.votes._votes.health._inquiries.values():
            inquiry.join()
    assert hanging.call_count == 1


@pytest.mark.e2e
def test_vote_stays_sealed_behind_pooler_that_shares_sessions(
    servers, postgres, tmp_path: Path, told: list
) -> None:
    direct = [*map(make_url, postgres.fresh_urls())]
    roles = [make_conninfo(user=url.username, password=url.password) for url in direct]
    with (
        pgbouncer(servers, postgres, roles, pool_mode="transaction", admin_users=direct[0].username) as port,
        hosting(tmp_path, notify=told.append, languages=["en"]) as host,
    ):
        vote = host.votes.create("agm", hosted_draft(KeyPolicy.server_held("The club")))
        pooled = (url.set(query={"host": f"127.0.0.1:{port}"}) for url in direct)
        vote.office.use_stores(*(url.render_as_string(hide_password=False) for url in pooled))
        vote.office.import_roll({"voter_id": voter, "name": voter} for voter in "1234")
        vote.submit()
        host.at(START)
        host.at(OPENS)
        assert (vote.status().stage, kinds(told)) == ("scheduled", ["pooler"])
        postgres.sql(f'ALTER DATABASE "{direct[0].database}" SET log_duration = on')
        with psycopg.connect(
            roles[0], host="127.0.0.1", port=port, dbname="pgbouncer", autocommit=True
        ) as console:
            console.execute("SET pool_mode = 'session'")
            console.execute("RECONNECT")
        host.at(OPENS + 60)
        assert (vote.status().stage, alerts(host)) == ("voting", {"postgresql"})
        assert "log_duration is on" in sentences(host)[0]
        assert host.cast("1", "together")


def test_integrity_check_schedule_avoids_publication_and_closing_times() -> None:
    starts = [
        schedule.first_free_start(due, 200, (1000, 1200, 5000), 9000)
        for due in (700, 900, 1030, 4990, 8700, 8900)
    ]
    assert starts == [700, 1260, 1260, 5060, 8700, None]


def test_long_check_keeps_clear_of_publications_but_does_not_end_all_later_ones() -> None:
    assert schedule.first_free_start(3500, 1860, (1000, 5000), 9000) == 5060
    frequent = range(1000, 9000, 1000)
    assert [schedule.first_free_start(due, 1860, frequent, 9000) for due in (1100, 1400)] == [1100, 2060]


def test_next_integrity_check_follows_interval_and_is_skipped_near_closing(tmp_path: Path) -> None:
    (tmp_path / "private").mkdir()
    served = Mock(
        ["public", "is_under_way"], folder=tmp_path, clock=lambda: OPENS, check_interval=600
    )  # no box
    served.public.publication_times, served.public.timetable.closes = (), OPENS + HOUR

    def after(start: int) -> float | None:
        set_lock_time(check_lock_path(tmp_path), start)
        return schedule.next_check(served)

    assert schedule.next_check(served) == OPENS + 600
    assert [after(OPENS + one) - OPENS for one in (-601, 0, 60, 61)] == [0, 600, 660, 0]
    served.public.publication_times = (OPENS,)
    assert (after(OPENS - 600), schedule.next_check(served, in_thread=True)) == (OPENS + 60, OPENS)
    for seconds, room in ((0, 60), (50, 160), (1500, 1860), (20_000, 1860)):
        with changing_check_state(tmp_path) as state:
            state.seconds = seconds
        served.public.timetable.closes = OPENS + 600 + room
        assert [after(OPENS - 1), after(OPENS)] == [OPENS + 599, None]
    served.is_under_way = False
    assert after(OPENS - 1) is None


def test_integrity_check_reports_invalid_data_as_refused_and_io_error_as_unchecked() -> None:
    def examine(error: Exception) -> list | None:
        with patch.object(examination, "BallotBox", Mock(open=Mock(side_effect=error))):
            return examination.examine("folder", "member")

    for error, kind in (
        (ParameterError("It is wrong."), "refused"),
        (StorageError("It is away."), "unchecked"),
        (OSError(), "unchecked"),
    ):
        assert [found["kind"] for found in examine(error)] == [kind]
        assert not show_no_damage(examine(error))
    assert examine(NotActive("Another server is active.")) is None


@pytest.mark.parametrize(
    "program", [pytest.param(sys.executable, id="python", marks=pytest.mark.e2e), "missing/uwsgi"]
)
def test_check_in_subprocess_returns_the_same_findings(tmp_path: Path, monkeypatch, program: str) -> None:
    (tmp_path / "evote.py").write_text("raise SystemExit('imported from the working directory')")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "executable", program)
    assert examination.examine_in_subprocess(tmp_path, "member") == examination.examine(tmp_path, "member")

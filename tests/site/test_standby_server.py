# SPDX-License-Identifier: GPL-3.0-or-later
"""What a supervisor does to real databases, and what it tells the staff."""

from __future__ import annotations

import json
import os
import re
import shutil
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from unittest.mock import Mock, patch

import psycopg
import pytest
from django.core import mail
from django.test import override_settings

from evote import Office
from evote._core.record.operations_audit_log import translate_event_detail
from evote.errors import CouldNotCheck, EvoteError
from evote.office.box.rollback_detection import HighWaterMark
from evote.office.box.stores.shared_locations import assign_schema, shared_schema
from evote.standby import (
    DatabaseStatus,
    Lease,
    LossStatus,
    Mirror,
    NotActive,
    ServerStatus,
    SharedFolder,
    Term,
    has_lost_ballots,
)
from evote.storage.election.restore_marker import RESTORED_FILE, Restored
from evote.storage.files import make_folder, write_durably
from evote.storage.mirror.lookup_cache import forget_lookups
from evote.storage.mirror.names import is_mirrored
from evote.web._hosting.backup.attempt import Outcome
from evote.web._hosting.backup.schedule import BackupSchedule
from evote.web._hosting.backup.state import KeptFile, ScheduleState
from support.many_votes import ManyVotes
from support.shared_folders import fresh_databases, sql
from support.waiting import wait_until
from voting_site.backup_state import ERASURE_FILE, delete_outdated_backups
from voting_site.command.sharing import readiness
from voting_site.postgresql_settings import database_settings
from voting_site.standby.supervisor import Role, Supervisor
from voting_site.standby.takeover_note import TakeoverNote

ROOT = Path(__file__).parents[2]
CHAIR, OPERATOR = "chair@example.org", "operator@example.org"
OTHER = ServerStatus("1", "second", "", False, 1, 0, True, False)


@pytest.fixture
def votes(start_votes: Callable[..., ManyVotes]) -> ManyVotes:
    return start_votes(ALERTS_TO=OPERATOR)


def told(text: str) -> list[str]:
    return [address for one in mail.outbox if text in one.body for address in one.to]


class Watched:
    """The monitor of a healthy active server."""

    def __init__(self) -> None:
        from voting_site.standby.monitor import Monitor

        self.now, self.supervisor = 0, Mock(role=Role.ACTIVE)
        self.server = Mock(seconds=10, others=[OTHER], databases={"box": DatabaseStatus(True, True)})
        self.server.newly_reported, self.server.losses = [], LossStatus(False, False, ())
        self.server.disks.values.return_value = {}
        self.monitor = Monitor(self.server, self.supervisor, lambda: self.now)

    def after(self, seconds: int) -> dict[str, float]:
        for _ in range(seconds // 10):
            self.now += 10
            self.monitor.send_emails()
        return {gauge.name: gauge.value for gauge in self.monitor.gauges()}


def test_lasting_loss_of_a_standby_is_emailed_once(votes: ManyVotes) -> None:
    """SRV-26"""
    votes.add("a", alerts_to=[CHAIR])
    watched = Watched()
    for is_synchronous, seconds in ((False, 60), (True, 10), (False, 20)):  # at first it may be a managed one
        watched.server.databases["box"] = DatabaseStatus(True, is_synchronous)
        watched.after(seconds)
    assert not mail.outbox
    watched.server.has_standby.return_value = False
    assert watched.after(90).items() >= {("evote_database_synchronous", 0), ("evote_standby_missing", 1)}
    assert told("on one machine only") == [CHAIR, OPERATOR]
    assert told("no other server could take over") == [OPERATOR]


def test_database_outage_is_not_blamed_on_the_standby(votes: ManyVotes) -> None:
    """SRV-26"""
    votes.add("a", alerts_to=[CHAIR])
    watched = Watched()
    watched.server.databases["box"] = DatabaseStatus(False, False)
    watched.server.has_standby.return_value = False
    watched.after(90)
    assert not told("no other server could take over")
    assert told("cannot use its database") == [CHAIR, OPERATOR]


def test_server_that_missed_a_closing_is_reported(votes: ManyVotes) -> None:
    """SRV-27"""
    folder, watched = votes.add("a", alerts_to=[CHAIR]).folders[0], Watched()
    watched.server.others = [replace(OTHER, silent_seconds=3600, holds_erased_secret=True)]
    assert watched.after(60)["evote_erased_key_on_absent_server"]
    assert not mail.outbox
    (folder / "record/close.json").touch()
    os.utime(folder / "record/close.json", (time.time(), time.time()))
    watched.after(60)
    assert told("Start it, or destroy its disk.") == [CHAIR, OPERATOR]


def test_loss_and_conflict_are_emailed_once_and_show_as_a_metric(votes: ManyVotes) -> None:
    """SRV-37, SRV-39"""
    folder, watched = votes.add("a", alerts_to=[CHAIR]).folders[0], Watched()
    assert not watched.after(10)["evote_ballot_lost"]
    watched.server.newly_reported.append(folder)
    watched.server.losses = LossStatus(True, True, (folder,))
    assert watched.after(60)["evote_ballot_lost"]
    assert told("may lack ballots") == told("serves nothing") == [CHAIR, OPERATOR]

    lose_data(folder, "halted")
    assert Watched().after(10)["evote_ballot_lost"]  # after a restart, or on the server that did not notice


def lose_data(folder: Path, outcome: str) -> None:
    marker = Restored.make(
        outcome=outcome, backup_time=int(time.time()), ballots=0, amendments=0, cause="database"
    )
    (folder / "private" / RESTORED_FILE).write_bytes(marker.to_bytes())


@pytest.mark.usefixtures("votes")
def test_every_metric_has_an_alert_rule_or_a_comment_beside_the_rules() -> None:
    """SRV-28"""
    names = Watched().after(0).keys()
    text = (ROOT / "examples/monitoring/alerts.yml").read_text(encoding="utf-8")
    rules = set(re.findall(r"expr: .*(evote_\w+)", text))
    assert names <= set(re.findall(r"evote_\w+", text))
    assert names - rules == {"evote_active", "evote_can_take_over", "evote_standby_lag_seconds"}


@pytest.mark.parametrize("is_pending", [False, True])
def test_only_first_attempt_at_a_pending_migration_has_no_time_limit(
    votes: ManyVotes, tmp_path: Path, is_pending: bool
) -> None:
    """SRV-23"""
    from voting_site.standby import migration

    shared, fenced, seen = Mock(server=tmp_path), Mock(timeout=70), []
    TakeoverNote(stopped=1).write(shared)
    executor = migration.MigrationExecutor(migration.connection)
    if is_pending:
        executor.loader.applied_migrations.popitem()

    def look(*_arguments: object, **_options: object) -> None:
        seen.append((migration.is_migrating(shared), fenced.timeout > 70))

    database = Mock(vendor="postgresql", connection=fenced)
    with patch.multiple(
        migration, call_command=look, connection=database, MigrationExecutor=lambda _: executor
    ):
        for _attempt in range(2):
            migration.migrate(shared, TakeoverNote.read(shared))
    assert seen == [(is_pending, is_pending), (False, False)]


def test_takeover_is_recorded_once_and_emailed(votes: ManyVotes, tmp_path: Path) -> None:
    """SRV-24"""
    from voting_site.standby import term_start

    folder = votes.add("a", alerts_to=[CHAIR]).folders[0]
    shared = Mock(server=tmp_path, term=lambda: Term(2, ""))
    TakeoverNote(stopped=int(time.time()) - 14).write(shared)
    with override_settings(SHARED=shared), patch.object(term_start, "Thread"):
        with (
            patch.object(term_start, "migrate") as migrate,
            patch.object(term_start, "restrict_after_losses") as restrict_after_losses,
        ):
            term_start.begin_term()
            term_start.begin_term()
        restrict_after_losses.assert_called_once_with(shared)
        migrate.assert_called_once()
        with patch.object(term_start, "email_takeover", side_effect=SystemExit), pytest.raises(SystemExit):
            term_start.report_takeover()  # this worker dies
        term_start.report_takeover()
        term_start.report_takeover()
    events = (json.loads(file.read_bytes()) for file in (folder / "record/events").iterdir())
    (detail,) = (event["detail"] for event in events if event["operation"] == "integrity-checked")
    assert str(translate_event_detail(detail, str)).startswith("A server took over")
    assert told("A server has taken over") == [CHAIR, OPERATOR]


@pytest.fixture
def servers(votes: ManyVotes, postgres, tmp_path: Path) -> Iterator[list]:
    """Two servers with mock workers."""
    from voting_site.standby import server

    first = SharedFolder.create(tmp_path / "first", fresh_databases(postgres))
    second = SharedFolder.create(tmp_path / "second", first.databases(), first.site_key())
    with closing(Mirror(first.root)) as mirror, closing(Lease(first)) as lease:
        mirror.upload()
        lease.create_tables()
    with patch.object(server, "WorkerGroup", Mock), ExitStack() as stack:
        stack.callback(forget_lookups)
        made = [server.ThisServer(folder, 600, bool, force=False) for folder in (first, second)]
        for one in made:
            stack.enter_context(patch.object(one._lease, "status", partial(_right_clock, one._lease.status)))
            for connected in (one.mirror, one._lease, one._watch, one._loss_watch):
                stack.callback(connected.close)
            one.check_disk()
        yield made


def _right_clock(status: Callable):
    return status()._replace(clock_offset=0)  # the site's tests move the clock


def take_over(server) -> None:
    assert server.is_prepared()
    assert server.acquire()
    server.fence().result()
    server.start_workers()


@pytest.mark.smoke
def test_server_hands_over_and_its_django_connections_are_shut_out(servers: list) -> None:
    first, second = servers
    assert not first.is_prepared()
    first.mirror.replace_delivery_key()
    first.follow(can_take_over=True)
    take_over(first)
    pooled = database_settings(first.folder)["OPTIONS"]["pool"]["connection_class"]
    connection = pooled.connect(autocommit=True)
    make_folder(private := first.folder.root / "vote/private")
    write_durably(private / "slot.key", b"secret")
    assign_schema(private)

    second.mirror.replace_delivery_key()
    second.follow(can_take_over=False)
    assert not second.is_prepared()  # it came after the key
    with patch.object(second, "_force", True):
        assert second.is_prepared()
    first.follow(can_take_over=False)
    assert not first.has_standby()
    second.follow(can_take_over=True)
    first.follow(can_take_over=False)
    assert first.has_standby()
    assert not second.acquire()

    first.resign()
    first.workers.kill.assert_called()
    take_over(second)
    with closing(connection), pytest.raises(psycopg.OperationalError):
        connection.execute("SELECT 1")
    with pytest.raises(NotActive):
        pooled.connect()

    schema = shared_schema(private)
    tables = "".join(f"CREATE TABLE {schema}.{name} AS SELECT 1;" for name in ("sealed", "ballots"))
    sql(first.folder, "box", f"CREATE SCHEMA {schema}; {tables}")
    for most in (2, 3):
        HighWaterMark(private).raise_to(most)
        assert has_lost_ballots(private.parent) == (most == 3)

    sql(first.folder, "register", "DROP TABLE fence")
    second.check_databases()
    assert second.fault() == "It cannot use the database register."
    assert second.renew()
    sql(first.folder, "box", "UPDATE fence SET token = 'of an earlier term'")
    second.check_databases()
    assert not second.renew()


@pytest.mark.e2e
def test_server_whose_commits_were_lost_ends_its_term_and_keeps_its_files_until_forced(servers: list) -> None:
    """SRV-37, SRV-39"""
    first, _ = servers
    first.follow(can_take_over=True)
    take_over(first)
    ((version,),) = sql(first.folder, "files", "SELECT version FROM head")
    write_durably(lost := first.folder.root / "notes.txt", b"lost")
    first.check_losses()
    assert first.renew()

    for statement in (
        f"UPDATE head SET (version, id) = (SELECT * FROM history WHERE version = {version})",
        f"DELETE FROM history WHERE version > {version}",
        f"DELETE FROM files WHERE version > {version}",
    ):
        sql(first.folder, "files", statement)
    first.check_losses()
    assert not first.renew()
    first.resign()
    with pytest.raises(CouldNotCheck, check=lambda error: error.check == "SRV-5"):
        first.follow(can_take_over=True)
    assert lost.exists()

    first._may_discard = True  # as after `serve --force`
    first.follow(can_take_over=True)
    assert not lost.exists()


@pytest.mark.e2e
@pytest.mark.parametrize("is_writable", [False, True])
def test_server_that_cannot_read_its_disk_hands_over(servers: list, is_writable: bool) -> None:
    """SRV-23. Its lease's connection stays open, but without the site key it cannot read the standby's report."""
    first, second = servers
    first.is_serving, now = lambda: True, time.monotonic()
    with patch("voting_site.standby.server.time", wraps=time, monotonic=lambda: now):
        supervisor = Supervisor(first, first.seconds, lambda: now)
        for one in (second, first):
            one.follow(can_take_over=True)
        wait_until(lambda: supervisor.step() or supervisor.role is Role.ACTIVE)
        first.folder.server.rename(first.folder.root / "unmounted")
        first.disks = Mock(writable=is_writable)
        for _ in range(3):
            now += first.seconds
            for task in (first.check_disk, partial(first.follow, can_take_over=False), supervisor.step):
                with suppress(EvoteError):
                    task()
    assert not first.is_prepared()
    assert second.acquire()


@pytest.mark.e2e
def test_outage_includes_the_takeovers_that_failed(servers: list) -> None:
    """SRV-24"""
    first, second = servers
    first.follow(can_take_over=True)

    def fail_an_hour_ago() -> None:
        sql(first.folder, "files", "UPDATE lease SET expires = now() - interval '1 hour'")
        assert first.acquire()
        first.resign()

    def outage() -> float:
        take_over(first)
        with patch.object(first, "is_serving"):
            first.renew()
        first.resign()
        return time.time() - TakeoverNote.read(first.folder).stopped

    fail_an_hour_ago()
    assert outage() > 3600
    assert outage() < 3600  # it has served since
    fail_an_hour_ago()
    assert second.acquire()
    assert not first.acquire()
    with patch("voting_site.standby.server.time", wraps=time, monotonic=lambda: time.monotonic() + 86_400):
        assert not first.acquire()
    second.resign()
    assert outage() < 3600  # the other has


@pytest.mark.parametrize(
    ("changes", "problem"),
    [({}, ""), ({"can_take_over": False}, "No standby could"), ({"silent_seconds": 30}, "No standby could")],
)
@pytest.mark.usefixtures("votes")
def test_check_passes_only_if_the_standby_could_take_over(changes: dict, problem: str) -> None:
    """SRV-36"""
    standby = replace(OTHER, id="2", **{"can_take_over": True} | changes)
    assert " ".join(readiness._standby_problems([OTHER, standby]))[:16] == problem


def test_vote_that_will_never_close_is_not_reported_as_open(votes: ManyVotes) -> None:
    """SRV-24, SRV-26"""
    from voting_site.standby.emails import open_elections

    folder = votes.add("a").folders[0]
    restored = Restored.make(outcome="read-only", backup_time=int(time.time()), ballots=0, amendments=0)
    (marker := folder / "private" / RESTORED_FILE).write_bytes(restored.to_bytes())
    assert not open_elections()
    marker.write_bytes(restored.replace(outcome="halted").to_bytes())
    assert open_elections() == [folder]
    marker.unlink()
    closes = Office(folder).election.timetable.closes
    Office(folder, clock=lambda: closes).abandon_vote(reason="No quorum")
    assert not open_elections()


@pytest.mark.usefixtures("votes")
def test_standby_deletes_its_backups_once_the_other_has_replaced_them_after_an_erasure(
    tmp_path: Path,
) -> None:
    """SRV-35"""
    from voting_site.backup.unit import SiteBackups

    (active := tmp_path / "active").mkdir()
    (old := tmp_path / "old.evote-backup").touch()
    ScheduleState(files=[KeptFile(path=old)], completed=int(time.time()) - 60).save(tmp_path)
    for erasure, is_complete in (("", True), ("1", False), ("2", True)):
        assert old.exists()
        if erasure:
            write_durably(active / ERASURE_FILE, erasure.encode())
        outcome = Outcome(is_written=True, is_complete=is_complete)
        with (
            override_settings(SHARED=Mock(), BACKUP_TO=active),
            patch.object(SiteBackups, "write", return_value=outcome),
        ):
            BackupSchedule(SiteBackups(active)).back_up()
        for file in active.iterdir():
            if is_mirrored(file.name):
                shutil.copy(file, tmp_path)
        for site in (active, tmp_path):
            delete_outdated_backups(site)
    assert not old.exists()
    assert ScheduleState.read(active).files

# SPDX-License-Identifier: GPL-3.0-or-later
"""Each of the scheduler's jobs is needed, and none forks the log or loses a message when its worker dies or is deposed."""

from __future__ import annotations

import shutil
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from itertools import cycle
from pathlib import Path
from unittest import mock

import pytest

from evote import RecordFolder
from evote.office import Exchange
from evote.office.remote.gaps import note_pass
from evote.standby import SharedFolder
from evote.storage.election.ballot_lookup import check_reference_in
from evote.web._hosting import vote_scheduler
from evote.web._hosting.jobs.job import JobRun
from hosting import faults
from hosting.drivers.host import CLEO, DAN, MINUTE, PUBLISHES, Host, Refused
from hosting.ending import continue_halted_votes, finish
from hosting.matrix import Setup, setups
from support.dying import Died, SimulatedDying
from support.hosted_desk import HOUR
from support.mirrored_pair import contents, mirrored_pair
from support.postgres import Cluster
from support.shared_folders import fresh_databases, take_over


def ballots_are_published(host: Host) -> None:
    host.wait_until(PUBLISHES)
    record, first = RecordFolder(host.folder() / "record"), host.observed.receipts[0]
    found = check_reference_in(record, record.election(), first.reference, host.now)
    assert found.presence == "found", "No ballot is published."


def voter_finishes_although_a_command_advances(host: Host) -> None:
    browser = host.visit(CLEO)
    host.set_time(host.close_early() + MINUTE)
    Exchange(host.folder(), clock=lambda: host.now).advance()
    host.cast(browser)


def missing_spare_is_told_at_once(host: Host) -> None:
    with faults.unmounted(host.spare):
        host.wait(2 * MINUTE)
        assert any("recovery folder" in text for text in host.messages()), "Nobody is told."


def altered_ballots_are_told(host: Host) -> None:
    host.wait(HOUR + MINUTE)
    faults.alter_ballots(host)
    host.wait(HOUR + MINUTE)
    assert any("restore" in text.lower() for text in host.messages()), "Nobody is told."
    with host.stopped():
        host.restore(accept_loss=True)
    continue_halted_votes(host)


def lost_machine_is_restored(host: Host) -> None:
    for voter in (CLEO, DAN):
        host.vote(voter)
        host.wait(11 * MINUTE)
    assert host.backup_files(), "There is no backup."
    with host.stopped():
        faults.lose_machine(host)
        host.restore()
    continue_halted_votes(host)


def live_vote_is_not_restored_on_another_machine(host: Host) -> None:
    host.wait(11 * MINUTE)
    refusal = ""
    with host.stopped():
        live = host.home.rename(host.root / "out-of-sight")
        try:
            host.restore_at_once()
        except Refused as error:
            refusal = str(error)
        assert refusal, "A live vote is stopped."
        assert "less than two minutes ago" in refusal
        shutil.rmtree(host.home, ignore_errors=True)
        live.rename(host.home)
    host.vote(CLEO)


def long_step_causes_no_gap(host: Host) -> None:
    with mock.patch("evote._core.protocol.gaps._MODES", ("REAL", "TEST")):
        note_pass(host.folder(), lambda: host.now)  # a real vote has a note from its submission on
        host.wait(MINUTE)
        with mock.patch.dict(host.scheduler.jobs):
            del host.scheduler.jobs["advance"]  # as if it were still running
            host.wait(30 * MINUTE, ticks=3)
        assert all(alert.kind != "gap" for alert in host.exchange().status().alerts), "There is a gap."
    (host.folder() / "private/time-note.json").unlink()  # a test election has none


DUTIES = {
    "note": (long_step_causes_no_gap, "There is a gap"),
    "advance": (finish, "The vote does not end"),
    "publish": (ballots_are_published, "No ballot is published"),
    "grace": (voter_finishes_although_a_command_advances, "cannot vote"),
    "probe": (missing_spare_is_told_at_once, "Nobody is told"),
    "check": (altered_ballots_are_told, "Nobody is told"),
    "backup": (lost_machine_is_restored, "There is no backup"),
    "last-pass": (live_vote_is_not_restored_on_another_machine, "A live vote is stopped"),
    "notify": (missing_spare_is_told_at_once, "Nobody is told"),
}
"""For each job, a case that needs it, and how the case fails without it."""


def test_every_job_has_a_case() -> None:
    assert {job.name for job in vote_scheduler.JOBS} == set(DUTIES)


@setups("embedded-sqlite-server", only="sqlite-server")
@pytest.mark.parametrize("job", DUTIES)
def test_case_fails_without_its_job(job: str, start: Callable[..., Host]) -> None:
    case, failure = DUTIES[job]
    host = start("open", without=job)
    with pytest.raises(AssertionError, match=failure):
        case(host)


@setups("site-sqlite-server", only="sqlite-server")
def test_restore_on_another_machine_leaves_a_live_vote_alone(host: Host) -> None:
    live_vote_is_not_restored_on_another_machine(host)
    finish(host)


class DyingWorkers:
    """At each tick, two workers in turn die in a job. Then two others, which are never restarted, tick at once.

    The deaths come at ever other writes of the job, or at its end. Nothing that a dead worker does reaches a disk or a
    database.
    """

    def __init__(self, host: Host, job: str) -> None:
        self._host, self._job, self._writes = host, job, cycle((1, 6, 13, 29))
        self.deaths: list[str] = []

    def tick(self) -> None:
        self._die(next(self._writes))
        self._die(next(self._writes))
        with ThreadPoolExecutor(2) as workers:
            schedulers = (self._host.scheduler, self._host.new_scheduler())
            for ticked in [workers.submit(one.tick) for one in schedulers]:
                ticked.result()

    def _die(self, write: int) -> None:
        doomed, dying = self._host.new_scheduler(), SimulatedDying(write, "")
        job, run_job = doomed.jobs[self._job], doomed.jobs[self._job].run

        def run_and_die(run: JobRun) -> float:
            dying.watch(patch.setattr)
            run_job(run)
            raise Died

        with pytest.MonkeyPatch.context() as patch, suppress(Died):
            patch.setattr(job, "run", run_and_die)
            doomed.tick()
        self.deaths.append(dying.died_at)
        self._host.note_checkpoints()


@setups("embedded-sqlite-server")
@pytest.mark.parametrize(
    "job",
    [
        job if job in ("advance", "notify") else pytest.param(job, marks=pytest.mark.exhaustive)
        for job in DUTIES
    ],
)
def test_workers_die_in_a_job(job: str, host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    workers, tick = DyingWorkers(host, job), host.tick
    with monkeypatch.context() as patch:
        patch.setattr(host, "tick", lambda: (workers.tick(), tick()))
        DUTIES[job][0](host)
    assert any(workers.deaths), "No worker has died at a write."
    finish(host)


@setups("embedded-postgresql-server", only="postgresql")
def test_server_that_has_lost_the_lease_does_nothing(
    setup: Setup, driver: type[Host], cluster: Cluster, tmp_path: Path
) -> None:
    """Only the votes are shared here. The trials of the standby run two whole sites."""
    host = driver(tmp_path, has_backups=False)
    (tmp_path / "a").symlink_to(host.folder().parent)
    with mirrored_pair(tmp_path, fresh_databases(cluster)) as pair, host:
        host.seal(has_trustees=setup.key == "trustees")
        host.open()
        browser, told = host.visit(CLEO), len(host.messages(DAN))
        host.exchange().close_early(PUBLISHES + HOUR, reason="The meeting ends sooner.")
        host.let_trustees_act()

        take_over(SharedFolder(pair.b))
        before = contents(pair.a)
        with pytest.raises(Refused):
            host.cast(browser)
        host.wait_until(PUBLISHES)
        host.wait(2 * MINUTE)
        assert (contents(pair.a), host.messages()) == (before, [])
        SharedFolder(pair.b).require_active()

        with host.stopped():
            take_over(SharedFolder(pair.a))
        host.settle()
        assert len(host.messages(DAN)) > told  # as after a crash, it may come twice
        host.vote(CLEO)
        finish(host)

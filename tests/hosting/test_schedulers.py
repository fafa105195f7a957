# SPDX-License-Identifier: GPL-3.0-or-later
"""Each of the scheduler's jobs is needed, and none forks the log or loses a message when its worker dies or is deposed."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Collection
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from itertools import cycle, islice
from pathlib import Path
from unittest import mock

import pytest

from evote.office import Exchange
from evote.office.remote.gaps import note_pass
from evote.standby import SharedFolder
from evote.storage.election.ballot_lookup import check_reference_in
from evote.web._hosting import vote_scheduler
from evote.web._hosting.jobs.job import JobRun
from hosting import faults
from hosting.drivers.address import AddressHost
from hosting.drivers.host import ADA, CLEO, DAN, MINUTE, PUBLISHES, VOTE, Host, Refused
from hosting.ending import continue_halted_votes, count, finish
from hosting.matrix import USUAL, Setup, cases, folder_setups
from support.dying import Died, SimulatedDying
from support.embedded import URL, page_of
from support.hosted_desk import HOUR
from support.mirrored_pair import contents, mirrored_pair
from support.postgres import Cluster
from support.shared_folders import fresh_databases, take_over


def ballots_are_published(host: Host) -> None:
    host.wait_until(PUBLISHES)
    record, first = host.record(), host.observed.receipts[0]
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
    host.restore_over_damage()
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


def voters_are_told_of_an_early_closing(host: Host) -> None:
    told = len(host.messages(DAN))
    host.close_early()
    assert len(host.messages(DAN)) > told, "No voter is told."


def voters_are_invited(host: Host) -> None:
    told = len(host.messages(DAN))
    host.exchange().invite()
    host.wait(MINUTE)
    assert len(host.messages(DAN)) > told, "Nobody is invited."


def end_is_reported(host: Host) -> None:
    count(host)
    assert (VOTE, "ended") in host.observed.stages, "Nothing is reported."


def proof_of_voting_is_sent(host: Host) -> None:
    http, told = host.visit(ADA).http, len(host.messages(ADA))
    form = page_of(http.get(f"{URL}/{VOTE}/")).select_one(".attendance form")
    http.post(
        form["action"], data={field["name"]: field["value"] for field in form.select("input")}
    ).raise_for_status()
    host.wait(MINUTE)
    assert len(host.messages(ADA)) > told, "No proof is sent."


def ended_vote_is_left_alone(host: Host) -> None:
    count(host)
    host.wait(2 * MINUTE, ticks=2)
    assert not host.new_scheduler()._work(), "It still has jobs."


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
ADDRESS_DUTIES = {
    "advance": DUTIES["advance"],
    "check": DUTIES["check"],
    "notify": DUTIES["check"],
    "announce": (voters_are_told_of_an_early_closing, "No voter is told"),
    "mailings": (voters_are_invited, "Nobody is invited"),
    "report": (end_is_reported, "Nothing is reported"),
    "proofs": (proof_of_voting_is_sent, "No proof is sent"),
    "settle": (ended_vote_is_left_alone, "It still has jobs"),
}


def duties_in(setup: Setup) -> dict[str, tuple[Callable[[Host], None], str]]:
    return ADDRESS_DUTIES if setup.host == "address" else DUTIES


def each_job(*sample: str, only: str = USUAL, sampled_jobs: Collection[str] = DUTIES) -> pytest.MarkDecorator:
    """Run a test for each job of each setup."""
    return pytest.mark.parametrize(
        ("job", "setup"),
        [
            pytest.param(
                job, setup, id=f"{job}-{setup}", marks=tier if job in sampled_jobs else pytest.mark.exhaustive
            )
            for setup, tier in cases(*sample, only=only).items()
            for job in duties_in(setup)
        ],
    )


def test_every_job_has_a_case(tmp_path: Path) -> None:
    assert {job.name for job in vote_scheduler.JOBS} == set(DUTIES)
    with AddressHost(tmp_path, has_backups=False) as host:
        assert set(host.scheduler.jobs) == set(ADDRESS_DUTIES)


@each_job("embedded-sqlite-server", only="sqlite-server|address-postgresql-trustees")
def test_case_fails_without_its_job(job: str, setup: Setup, start: Callable[..., Host]) -> None:
    case, failure = duties_in(setup)[job]
    host = start("open", without=job)
    with pytest.raises(AssertionError, match=failure):
        case(host)


@folder_setups("site-sqlite-server", only="sqlite-server")
def test_restore_on_another_machine_leaves_a_live_vote_alone(host: Host) -> None:
    live_vote_is_not_restored_on_another_machine(host)
    finish(host)


class DyingWorkers:
    """At each tick, workers in turn die in a job. Then two others, which are never restarted, tick at once.

    The deaths come at ever other writes of the job, or at its end. Nothing that a dead worker does reaches a disk or a
    database.
    """

    def __init__(self, host: Host, job: str) -> None:
        self._host, self._job, self._writes = host, job, cycle((1, 6, 13, 29))
        self.deaths: list[str] = []

    def tick(self) -> None:
        # At an address most jobs have only a few commits, so more workers die, and earlier.
        for write in islice(self._writes, 2) if self._host.has_folders else (1, 3, 6, 13, 29):
            self._die(write)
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
        self._host.outlast_dead_worker()
        self._host.note_checkpoints()


@each_job("embedded-sqlite-server", sampled_jobs=("advance", "notify"))
def test_workers_die_in_a_job(job: str, setup: Setup, host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    workers, tick = DyingWorkers(host, job), host.tick
    with monkeypatch.context() as patch:
        patch.setattr(host, "tick", lambda: (workers.tick(), tick()))
        duties_in(setup)[job][0](host)
    assert any(workers.deaths), "No worker has died at a write."
    finish(host)


@folder_setups("embedded-postgresql-server", only="postgresql")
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

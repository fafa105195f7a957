# SPDX-License-Identifier: GPL-3.0-or-later
"""The votes of an `Elections` that was given a folder."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Literal, NoReturn

from starlette.types import ASGIApp

from evote._core.manifest.draft import Draft
from evote._core.record import paths
from evote.office.archive.hold import verify_no_hold
from evote.office.box.cast_stop import are_casts_stopped
from evote.office.box.service import BallotBox
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.remote.saved_problems import Problem
from evote.storage.election.file_closure_markers import is_voter_data_purged
from evote.storage.election.restore_marker import RestoreOutcome
from evote.storage.files import hold_lock, is_file, is_folder, make_folder, move, try_lock
from evote.web._hosting.backup.folders import real_path
from evote.web._hosting.jobs.job import Job
from evote.web._hosting.served_election import ELECTION_FAILURES
from evote.web._hosting.vote_scheduler import VoteScheduler
from evote.web.elections.announce_job import AnnounceJob
from evote.web.elections.databases import DatabasesJob, switch_databases
from evote.web.elections.deletion import DeletionJob, finish_deletion, prepare_deletion
from evote.web.elections.embedded_election import EmbeddedElection, SealedVotes
from evote.web.elections.folder_health import FolderHealth
from evote.web.elections.folder_vote import FolderVote
from evote.web.elections.host import EmbeddedHost, run_for_ever
from evote.web.elections.known_votes import RememberJob
from evote.web.elections.proof_job import ProofJob
from evote.web.elections.report_job import ReportJob
from evote.web.elections.restoring.steps import VoteRestore
from evote.web.elections.settings import Settings
from evote.web.elections.setup.arguments import verify_name
from evote.web.elections.setup.creation import creating
from evote.web.elections.setup.staging import erase_leftovers
from evote.web.elections.site_settings import is_name
from evote.web.elections.trustee_job import TrusteeJob
from evote.web.elections.vote import fill_and_submit
from evote.web.elections.votes import OVERDUE_SECONDS, Prepare, Votes, file_kept_error, not_sealed_error
from evote.web.trustee_app import passive_trustee_app


class FolderVotes(Votes):
    """Each vote is an `Exchange` in a folder of its own, whose steps only the scheduler takes."""

    settings: Settings

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.sealed_votes = SealedVotes(settings)
        self.host = host = EmbeddedHost(settings, self.sealed_votes, settings.notify)
        has_callback = settings.notify is not None
        own_jobs: list[Job] = [ReportJob(host, settings.on_change)] if settings.on_change else []
        own_jobs += [
            AnnounceJob(host, has_callback=has_callback),
            TrusteeJob(host, has_callback=has_callback),
            ProofJob(host),
        ]
        own_jobs += [RememberJob(host, host.known), DeletionJob(host), DatabasesJob(host, settings.databases)]
        self.scheduler = VoteScheduler(host, own_jobs)
        self.health = FolderHealth(settings, self.scheduler)
        self._trustee_apps: dict[str, ASGIApp] = {}

    def has(self, name: object) -> bool:
        """Tell whether a vote has this name."""
        return self.settings.has(name)

    def names(self) -> list[str]:
        """Return the names of all votes, sorted."""
        return self.settings.names()

    def vote(self, name: str) -> FolderVote:
        """Return an existing vote."""
        return FolderVote(self, name)

    def create(
        self,
        name: str,
        draft: Draft,
        roll: PreparedRoll | None,
        attachments: Mapping[str, bytes],
        prepare: Prepare,
    ) -> None:
        """Build a vote in a staging folder, and move it into place."""
        with creating(self.settings, self.scheduler, name, draft, attachments) as folder:
            fill_and_submit(FolderVote(self, name, folder), roll, prepare)

    def box(self, name: str) -> BallotBox:
        """Return a sealed vote's ballot box."""
        if not self.has(name):
            raise KeyError(name)
        if not (served := self.served(name)):
            raise not_sealed_error(name)
        return served.box

    def delete(self, name: str) -> None:
        """Remove a vote with its folder, its spare, its stores and its backups."""
        if not is_name(name):
            raise KeyError(name)
        erase_leftovers(self.settings)
        removed = self.settings.folder / "deleted" / name
        with (
            hold_lock(self.settings.lock_path(name, "create")),
            self.scheduler.paused(self.settings.folder_of(name)),
        ):
            if is_folder(removed):  # an earlier call was interrupted
                finish_deletion(self.host, removed)
                if not self.has(name):
                    return
            folder = self.settings.folder_of(name)
            self._verify_deletable(name)
            prepare_deletion(self.settings, folder)
            self.sealed_votes.close(name)
            self.settings.visits(name).erase()
            self.settings.proof_queue(name).erase()
            make_folder(removed.parent, mode=0o700)
            move(folder, removed)  # first, so that no other process opens it again, or finds half a vote
            finish_deletion(self.host, removed)

    def _verify_deletable(self, name: str) -> None:
        if not self.has(name):
            raise KeyError(name)
        folder, office = self.settings.folder_of(name), self.vote(name).office
        verify_no_hold(folder)
        was_opened = is_file(folder / "record" / paths.OPEN)
        if was_opened and office.election.manifest.mode == "REAL" and not is_voter_data_purged(folder):
            raise file_kept_error(name)

    def restore(
        self, name: str, file: Path | str | None, *, dry_run: bool, accept_loss: bool
    ) -> RestoreOutcome | Literal["open"]:
        """Restore a vote from a backup, or only try that."""
        verify_name(name)
        restore = VoteRestore(
            self.settings, name, None if file is None else real_path(file), accept_loss=accept_loss
        )
        return restore.rehearse() if dry_run else restore.carry_out(self.scheduler, self.sealed_votes)

    def switch_databases(self) -> None:
        """Point every vote in PostgreSQL at `databases`."""
        switch_databases(self.settings, self.scheduler)

    # Serving

    def served(self, name: str) -> EmbeddedElection | None:
        """Return a vote as it is sealed now, if it is."""
        return self.sealed_votes.get(name) if self.has(name) else None

    def trustee_app(self, name: str) -> ASGIApp:
        """Return an application that leaves every step to the scheduler."""
        if name not in self._trustee_apps:
            self._trustee_apps.setdefault(name, passive_trustee_app(self.settings.exchange(name)))
        return self._trustee_apps[name]

    def note_waiting(self, name: str) -> None:
        """Tell the operator if a step that needs nobody was not taken: the usual cause is that no scheduler runs."""
        exchange = self.settings.exchange(name)
        status, late = exchange.status(), self.settings.clock() - OVERDUE_SECONDS
        if status.alerts or status.hold:
            return
        if status.stage in ("scheduled", "voting"):
            hours = exchange.office.election.timetable
            is_overdue = (hours.opens if status.stage == "scheduled" else hours.grace_ends) < late
        else:
            is_overdue = status.frozen and (status.stage == "preparation" or status.server_held)
        if not is_overdue:
            return
        with try_lock(self.settings.lock_path(name, "advance")) as free:
            is_unattended = free  # otherwise a scheduler is at work, for instance on the key
        if is_unattended:
            log_for_operator(
                f"A step of the vote {name} is due. Does a process call Elections.run or Elections.tick?"
            )

    def is_halted(self, name: str) -> bool:
        """Tell whether a vote's casts are stopped."""
        with suppress(*ELECTION_FAILURES):  # the disk may be what has failed
            return bool(name) and are_casts_stopped(self.settings.folder_of(name) / "private")
        return False

    # The scheduler

    def report(self, name: str, job: str, found: Iterable[Problem]) -> None:
        """Save what is wrong with a vote."""
        self.scheduler.problems.report(self.settings.folder_of(name), job, found)

    def check(self) -> list[str]:
        """Return what is wrong now."""
        return self.health.sentences()

    def tick(self) -> None:
        """Do what is due."""
        self.scheduler.tick()

    def run(self) -> NoReturn:
        """Do what is due, for ever."""
        run_for_ever(self.scheduler, self.sealed_votes)

    def close(self) -> None:
        """Close every ballot box."""
        self.sealed_votes.close_all()

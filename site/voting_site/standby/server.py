# SPDX-License-Identifier: GPL-3.0-or-later
"""A machine, as its supervisor sees it: lease, mirror, databases, disk and workers.

Spec: SRV-20, SRV-21, SRV-22, SRV-23, SRV-37, SRV-39
"""

from __future__ import annotations

import math
import socket
import time
from collections.abc import Callable
from concurrent.futures import Future
from pathlib import Path
from threading import Thread
from typing import Final

from evote.errors import CouldNotCheck
from evote.office.box.integrity_problem_types import AlertKind
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.software import software
from evote.standby import (
    DatabaseStatus,
    DatabaseWatch,
    Lease,
    LossStatus,
    LossWatch,
    Mirror,
    ServerStatus,
    SharedFolder,
    Term,
)
from voting_site.health.disks import Disks
from voting_site.standby.migration import is_migrating
from voting_site.standby.supervisor import FAILURES, takeover_limit
from voting_site.standby.takeover_note import TakeoverNote
from voting_site.standby.worker_group import WorkerGroup

_MAX_CLOCK_OFFSET: Final = 2
_INCOMPLETE: Final = (
    "This server lacks a secret key, and waits for the active server to deliver it. If that one is lost for good, "
    "see --force in: evote-site serve --help"
)
_CONFLICT: Final = (
    "This server's folder is newer than its database, which has lost changes. It serves nothing, and keeps the folder "
    'as it is. See "If the database has lost data" in the guide to the standby.'
)


class ThisServer:
    """Implements `supervisor.Server`. `follow` and the checks are repeated, each in a thread of its own.

    Attributes:
        term: This server's, while it holds the lease.
        latest_term: The number of the last term that it knows of.
        others: The other servers, as last read.
        losses: What the last check for lost commits found.
        newly_reported: The votes whose ballots this server has reported as lost, until somebody takes them.
    """

    def __init__(
        self, folder: SharedFolder, seconds: int, is_serving: Callable[[], bool], *, force: bool
    ) -> None:
        self.folder, self.seconds, self.is_serving, self._force = folder, seconds, is_serving, force
        self.mirror, self.disks, self.software = Mirror(folder.root), Disks(), software().digest.hex()
        self._lease, self._watch = Lease(folder, seconds), DatabaseWatch(folder)
        self.term: Term | None = None
        self._serving_term: Term | None = None
        self._shut_out: Term | None = None
        self.latest_term, self._is_clock_right, self._has_offered = 0, True, False
        self.databases: dict[str, DatabaseStatus] = {}
        self.others: list[ServerStatus] = []
        self._loss_watch, self._may_discard = LossWatch(folder), force
        self.losses = LossStatus(is_conflict=False, needs_new_term=False, reported=())
        self.newly_reported: list[Path] = []
        self._followed = self._disk_checked = -math.inf
        self._is_readable = True
        self._stopped = math.inf  # when the outage began, until a server is known to serve again
        self._term_seen = time.monotonic()
        folder.clear_term()
        self.workers, self._loaded = WorkerGroup(), time.monotonic()

    @property
    def can_take_over(self) -> bool:
        """What this server has lately told the others."""
        return self._has_offered and not self.term and time.monotonic() - self._followed < self.seconds

    def is_prepared(self) -> bool:
        """Tell whether the folder was compared and is complete, the disk works, and the workers are loaded."""
        is_complete = self._followed > -math.inf and (self._force or self.mirror.is_complete)
        is_usable = self.disks.writable and not self.losses.is_conflict
        return is_complete and is_usable and self.workers.is_loaded()

    def acquire(self) -> bool:
        """Take the lease if it has expired."""
        status = self._lease.status()
        if status.term != self.latest_term:
            self._term_seen = time.monotonic()
        elif status.seconds_left > 0 and time.monotonic() - self._term_seen > takeover_limit(self.seconds):
            self._stopped = math.inf
        self.latest_term, self._is_clock_right = status.term, abs(status.clock_offset) < _MAX_CLOCK_OFFSET
        if status.seconds_left < 0 or not self._is_clock_right:  # a wrong clock is reported before it matters
            stopped = time.time() + status.seconds_left - self.seconds
            self.term = self._lease.acquire(force=self._force)
            if self.term:  # the last lease may have been that of a takeover that failed
                self._stopped = min(self._stopped, stopped)
        return self.term is not None

    def renew(self) -> bool:
        """Extend the lease, unless a database has lost this term's fence or other commits: that takes a new term."""
        if self._serving_term and self.is_serving():
            self._stopped = math.inf
        return self.term is not None and self.term != self._shut_out and self._lease.renew(self.term)

    def fence(self) -> Future[None]:
        """Fence and catch up in a thread, so that the lease is renewed meanwhile."""
        done = Future[None]()

        def run(term: Term) -> None:
            try:
                self._lease.fence(term)
                self._verify_no_conflict()
                self.mirror.catch_up()
                self.check_losses()
            except Exception as error:  # noqa: BLE001 - the supervisor raises it
                done.set_exception(error)
            else:
                done.set_result(None)

        Thread(target=run, args=(self.term,), name="fence", daemon=True).start()
        return done

    def start_workers(self) -> None:
        """Write the term, and let the workers serve."""
        if not (self.term and (self._force or self.mirror.is_complete)):
            raise CouldNotCheck("{text}", text=_INCOMPLETE)
        TakeoverNote(stopped=int(self._stopped)).write(self.folder)
        self.folder.write_term(self.term)
        self.workers.start()
        self._serving_term, self.latest_term = self.term, self.term.number
        self._force = False  # the operator judged this takeover, not later ones

    def is_migrating(self) -> bool:
        """Tell whether a worker is applying migrations to the site's database."""
        return is_migrating(self.folder)

    def fault(self) -> str:
        """Name the database or disk that fails, if any."""
        if not self.disks.writable or time.monotonic() - self._disk_checked > 12 * self.seconds:
            return "Its disk cannot be written."
        if not self._is_readable:
            return "Its own files cannot be read."
        away = [name for name, status in self.databases.items() if not status.is_reachable]
        return f"It cannot use the database {away[0]}." if away else ""

    def has_standby(self) -> bool:
        """Tell whether another server has lately said that it could take over."""
        age = time.monotonic() - self._followed
        return any(one.can_take_over and one.silent_seconds + age < self.seconds for one in self.others)

    def knows_others(self) -> bool:
        """Tell whether it has lately read the other servers' reports."""
        return time.monotonic() - self._followed < 2 * self.seconds

    def resign(self) -> None:
        """Kill the workers, forget the term, and release the lease if possible."""
        self.workers.kill()
        term, self.term, self._serving_term = self.term, None, None
        try:
            if term:
                self._lease.release(term)
        except FAILURES as error:
            log_for_operator(f"The lease could not be released, and will expire. {error}")

    def keep_workers(self) -> None:
        """Load new workers if the last ones have ended, at most once in a lease."""
        if self.workers.has_ended():
            self.workers.kill()
            if time.monotonic() - self._loaded >= self.seconds:
                self.workers, self._loaded = WorkerGroup(), time.monotonic()
                if self._serving_term:
                    self.workers.start()

    def reload(self) -> None:
        """Replace the workers, as after a change of settings."""
        if self.is_serving():
            self.workers.reload()
        elif not self.term:
            self.workers.kill()

    def follow(self, *, can_take_over: bool) -> None:
        """Catch up or, when active, deliver missing secrets; then exchange states with the other servers."""
        if term := self._serving_term:
            self._redeliver()
        else:
            self._discard_if_forced()
            self._verify_no_conflict()
            self.mirror.catch_up(compare=self._followed == -math.inf)
        if not (term or self._force or self.mirror.is_complete):
            log_for_operator(_INCOMPLETE)
        self._has_offered = can_take_over and self._is_clock_right and not self.fault()
        self.mirror.report(socket.gethostname(), self.software, can_take_over=self._has_offered)
        self.others = [one for one in self.mirror.servers() if not one.is_self]
        self._followed = time.monotonic()

    def _redeliver(self) -> None:
        try:
            self.mirror.redeliver()
        except FAILURES as error:  # with a failed disk, it must still learn whether it can hand over
            log_for_operator(f"Secrets could not be delivered to the standby. {error}")

    def replace_delivery_key(self) -> None:
        """Replace the key to which secrets are sent. A server in conflict is sent none, since it could not erase it."""
        self._verify_no_conflict()
        self.mirror.replace_delivery_key()

    def check_losses(self, *, count: bool = True) -> None:
        """Report what the databases have lost. If anybody has, end this term: the next one begins by acting on it."""
        term, has_acted = self.term, self._serving_term and self.is_serving()
        before = self.losses
        self.losses = status = self._loss_watch.check(count=count and not before.is_conflict)
        for folder in set(status.reported) - set(before.reported):
            log_for_operator(f"Alert {AlertKind.BALLOT_LOST.value} in {folder}.")
            self.newly_reported.append(folder)
        if term and (status.is_conflict or (has_acted and status.needs_new_term)):
            log_for_operator("The database has lost data, so this server ends its term.")
            self._shut_out = term

    def _verify_no_conflict(self) -> None:
        """Call this before catching up, after which the disk no longer shows what the loss concerned."""
        self.check_losses(count=False)
        if self.losses.is_conflict:
            raise CouldNotCheck("{text}", text=_CONFLICT, check="SRV-5")

    def _discard_if_forced(self) -> None:
        if self._may_discard:
            self.check_losses(count=False)
            if self.losses.is_conflict:
                self.mirror.discard_newer()
                log_for_operator("What the database has lost is now erased from this server's folder too.")
            self._may_discard = False  # the operator judged the conflict at start, not later ones

    def check_databases(self) -> None:
        """Ask each database for its state."""
        term = self._serving_term  # first: a later term may not be fenced yet when a database answers
        self.databases = self._watch.statuses()
        if term and any(one.is_reachable and one.token != term.token for one in self.databases.values()):
            self._shut_out = term

    def check_disk(self) -> None:
        """Try a read and a write; the latter less often on a standby whose disk works."""
        try:  # the write ignores a missing folder, and so a disk that was unmounted
            self.folder.site_key()
        except FAILURES:
            self._is_readable = False
            raise
        self._is_readable = True
        if self.term or not self.disks.writable or time.monotonic() - self._disk_checked >= 6 * self.seconds:
            self.disks.measure()
            self._disk_checked = time.monotonic()

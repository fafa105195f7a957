# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when a server takes over, and when it gives up. It does no I/O itself.

Safety does not depend on these decisions or on their timing: that is the fence's job.

SRV-20: Every server starts as a standby, and tries to take the lease only if it has every secret, its disk can be
written, and a worker is loaded. For one takeover, `--force` waives the conditions on the secrets and on the clock
(SRV-12).

SRV-23: A server kills its workers and releases the lease when it has lost the lease or a fence, a loss is reported,
its takeover fails, or it is told to stop. It also does so if it keeps failing while a standby may be able to take
over.

Spec: SRV-20, SRV-21, SRV-22, SRV-23
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from concurrent.futures import Future
from enum import Enum, auto
from typing import Final, Protocol

from evote.errors import EvoteError
from evote.office.box.stores.throttled_problem_logging import log_for_operator

FAILURES: Final = (EvoteError, OSError)
"""What is raised when a database or the disk fails."""
_MIN_TAKEOVER_SECONDS: Final = 60  # a short lease does not make workers start sooner


def takeover_limit(lease_seconds: float) -> float:
    """Return for how many seconds a server may hold the lease before it serves, apart from a migration."""
    return max(6 * lease_seconds, _MIN_TAKEOVER_SECONDS)


class Role(Enum):
    """A server holds the lease in every role but the first."""

    STANDBY = auto()
    FENCING = auto()
    STARTING = auto()
    ACTIVE = auto()


class Server(Protocol):
    """What a supervisor controls."""

    def is_prepared(self) -> bool:
        """Tell whether this server has what it needs to take over."""

    def acquire(self) -> bool:
        """Take the lease if it has expired."""

    def renew(self) -> bool:
        """Extend the lease; False if it is no longer this server's."""

    def fence(self) -> Future[None]:
        """Begin to fence all databases, and then to catch up."""

    def start_workers(self) -> None:
        """Give the workers the term, and let them serve."""

    def is_serving(self) -> bool:
        """Tell whether a worker answers."""

    def is_migrating(self) -> bool:
        """Tell whether a worker is applying migrations to the site's database."""

    def fault(self) -> str:
        """Name the database or disk that fails, if any."""

    def has_standby(self) -> bool:
        """Tell whether another server could take over now."""

    def knows_others(self) -> bool:
        """Tell whether it can read the other servers' reports, which a failed disk prevents."""

    def resign(self) -> None:
        """Kill the workers, forget the term, and release the lease if possible. Never raises."""


class Supervisor:
    """The state machine. Call `step` every `pause` seconds."""

    def __init__(
        self, server: Server, lease_seconds: float, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self.role = Role.STANDBY
        self._server, self._lease_seconds, self._clock = server, lease_seconds, clock
        self._fencing = Future[None]()
        self._progressed = self._renewed = self._resigned = -math.inf
        self._faulty_since = math.inf

    @property
    def pause(self) -> float:
        """Seconds until the next step. Voters wait during a takeover, so it is watched closely."""
        return self._lease_seconds / 10 if self.role in (Role.STANDBY, Role.ACTIVE) else 0.05

    def holds_lease(self) -> bool:
        """Tell whether the lease is certainly still this server's."""
        return self.role is not Role.STANDBY and self._clock() - self._renewed < self._lease_seconds

    def can_take_over(self) -> bool:
        """Tell whether this is a standby that tries for the lease. After resigning, it lets the other go first."""
        # Voters must not wait for a server that is not there.
        leases = 3 if self._server.has_standby() else 0.5
        has_waited = self._clock() - self._resigned >= leases * self._lease_seconds
        return self.role is Role.STANDBY and has_waited and self._server.is_prepared()

    def step(self) -> None:
        """Do what is due."""
        if self.role is Role.STANDBY:
            self._try_for_lease()
        elif reason := self._renew() or (self._watch() if self.role is Role.ACTIVE else self._take_over()):
            log_for_operator(f"This server becomes a standby. {reason}")
            self.role, self._resigned, self._faulty_since = Role.STANDBY, self._clock(), math.inf
            self._server.resign()

    def _try_for_lease(self) -> None:
        asked = self._clock()  # the answer may be delayed
        try:
            if self.can_take_over() and self._server.acquire():
                self._progressed = self._renewed = asked
                self.role, self._fencing = Role.FENCING, self._server.fence()
        except FAILURES as error:
            log_for_operator(f"This server cannot try for the lease. {error}")

    # Each of the following returns a reason to resign, or nothing.

    def _renew(self) -> str:
        asked = self._clock()
        if asked - self._renewed >= self._lease_seconds / 5:
            try:
                if not self._server.renew():
                    return "It has lost the lease."
                self._renewed = asked
            except FAILURES as error:  # in a database failover, the standby would do no better
                self._faulty_since = math.inf
                log_for_operator(f"The lease cannot be renewed. {error}")
        return ""

    def _take_over(self) -> str:
        if self.role is Role.FENCING and self._fencing.done():
            try:
                self._fencing.result()
                self._server.start_workers()
            except FAILURES as error:
                return f"Its takeover failed. {error}"
            self.role = Role.STARTING
        elif self.role is Role.STARTING and self._server.is_serving():
            self.role = Role.ACTIVE
        elif self.role is Role.STARTING and not self._server.fault() and self._server.is_migrating():
            self._progressed = self._clock()  # another takeover would only begin the migration again
        elif self._clock() - self._progressed >= takeover_limit(self._lease_seconds):
            return "Its takeover took too long."
        return ""

    def _watch(self) -> str:
        fault = self._server.fault() if self._server.is_serving() else "Its workers do not answer."
        self._faulty_since = min(self._faulty_since, self._clock()) if fault else math.inf
        has_lasted = self._clock() - self._faulty_since >= self._lease_seconds
        may_have_standby = self._server.has_standby() or not self._server.knows_others()
        return fault if has_lasted and may_have_standby else ""

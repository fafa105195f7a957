# SPDX-License-Identifier: GPL-3.0-or-later
"""The supervisor's metrics, and the emails that it sends.

SRV-28: `/readyz` needs a worker that answers, and a recent renewal of the lease. No metric counts changes or bytes.

Spec: SRV-26, SRV-27, SRV-28, SRV-37
"""

from __future__ import annotations

import socket
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Final

from voting_site.health.metrics import Gauge, gauges_of
from voting_site.standby import emails
from voting_site.standby.server import ThisServer
from voting_site.standby.supervisor import Role, Supervisor

_Email = Callable[[set[str]], None]
_MEANINGS: Final = {
    "active": "1 on the active server.",
    "term": "The number of the latest term, which rises with each takeover.",
    "can_take_over": "1 on a standby that has all that it needs to serve.",
    "ballot_lost": "1 if the database has lost data, so that ballots may be lost.",
    "standby_missing": "1 on the active server if no other could take over.",
    "standby_lag_seconds": "Since the standby last caught up, rounded down to whole leases.",
    "standby_software_differs": "1 if the standby runs another release.",
    "erased_key_on_absent_server": "1 if an absent server's disk holds a key that was erased here.",
    "database_reachable": "1 if the database answers, and is not read-only.",
    "database_synchronous": "1 if the database's commits wait for its standby.",
}


def _gauges(values: dict[str, float], **labels: str) -> list[Gauge]:
    return [Gauge(f"evote_{name}", _MEANINGS[name], value, labels) for name, value in values.items()]


class Monitor:
    """Reports what a server knows. A problem is emailed once, when it has lasted for three leases."""

    def __init__(
        self, server: ThisServer, supervisor: Supervisor, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._server, self._supervisor, self._clock = server, supervisor, clock
        self._problems: dict[str, tuple[float, set[str]]] = {}  # since when, and who was told
        self._was_synchronous = set[str]()
        self._lost: dict[Path, set[str]] = {}
        self._told_of_conflict = set[str]()
        self._has_stopped_vote = False

    def gauges(self) -> Iterator[Gauge]:
        """Return the metrics, from memory."""
        server, is_active = self._server, self._supervisor.role is Role.ACTIVE
        yield from gauges_of(server.disks.values())
        values: dict[str, float] = {
            "active": is_active and self._supervisor.holds_lease(),
            "can_take_over": server.can_take_over,
            "ballot_lost": bool(self._lost or self._has_stopped_vote or server.losses.is_conflict),
        }
        if server.latest_term:  # or every start would look like a takeover
            values["term"] = server.latest_term
        if is_active:
            present = [one for one in server.others if one.silent_seconds < server.seconds]
            values["standby_missing"] = not server.has_standby()
            values["standby_software_differs"] = any(
                one.software not in ("", server.software) for one in present
            )
            values["erased_key_on_absent_server"] = any(
                one.holds_erased_secret for one in server.others if one not in present
            )
            if server.others:  # in whole leases: finer, it would show how long a publication takes to copy
                silence = min(one.silent_seconds for one in server.others)
                values["standby_lag_seconds"] = max(silence, 0) // server.seconds * server.seconds
        yield from _gauges(values)
        for name, status in server.databases.items():
            values = {"database_reachable": status.is_reachable}
            values |= {"database_synchronous": status.is_synchronous} if status.is_reachable else {}
            yield from _gauges(values, database=name)

    def send_emails(self) -> None:
        """Tell whoever has not been told yet."""
        self._report_losses()
        self._was_synchronous.update(
            name for name, one in self._server.databases.items() if one.is_synchronous
        )
        found = dict(self._current_problems()) if self._supervisor.role is Role.ACTIVE else {}
        self._problems = {name: self._problems.get(name, (self._clock(), set())) for name in found}
        for name, (since, told) in self._problems.items():
            if self._clock() - since >= 3 * self._server.seconds:
                found[name](told)

    def _report_losses(self) -> None:
        while self._server.newly_reported:
            self._lost[self._server.newly_reported.pop()] = set()
        for folder, told in self._lost.items():
            emails.email_lost_ballots(folder, told)
        if self._server.losses.is_conflict:
            emails.email_conflict(socket.gethostname(), self._told_of_conflict)
        else:
            self._told_of_conflict.clear()
        self._has_stopped_vote = emails.has_vote_stopped_by_loss()

    def _current_problems(self) -> Iterator[tuple[str, _Email]]:
        server = self._server
        # A managed database may replicate beneath PostgreSQL, and never look synchronous.
        watched = (server.databases[name] for name in self._was_synchronous)
        if any(one.is_reachable and not one.is_synchronous for one in watched):
            yield "database", emails.email_lone_database
        if not all(one.is_reachable for one in server.databases.values()):
            if emails.open_elections():  # the standby then seems missing too, but is not the cause
                yield "outage", emails.email_database_outage
        elif not server.has_standby() and emails.open_elections():
            yield "standby", emails.email_no_standby
        for other in server.others:
            if other.holds_erased_secret:
                yield other.id, partial(emails.email_stale_disk, other)

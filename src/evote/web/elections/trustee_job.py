# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that has the host send trustees their links, reports those who lack one, and tells those who were removed.

Spec: RMT-19
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Final

from evote.office.remote.snapshot import STATION, Snapshot
from evote.office.remote.status import read_status
from evote.phrases import Joined, Phrase
from evote.storage.election.file_closure_markers import is_destruction_requested
from evote.web._hosting import job_runner
from evote.web._hosting.deliveries import Deliveries
from evote.web._hosting.host import Host
from evote.web._hosting.jobs.job import JobRun
from evote.web._hosting.jobs.notify import NotifyJob, collect
from evote.web._hosting.notifications import Message
from evote.web._hosting.problems import Problem
from evote.web.elections.link_requests import TOLD_FILE, link_messages, missing_links, offer_link
from evote.web.elections.trustee_accounts import TrusteeAccounts, read_accounts

_REMOVED: Final = Phrase("You are no longer a trustee of this vote, and your link no longer works.")
_KEY_ON_SERVER: Final = Phrase("The server now holds the key, so whoever runs it can read every vote.")


class TrusteeJob(NotifyJob):
    """Follows who a vote's trustees are. Their duties are told by `NotifyJob`."""

    name = "trustees"
    delivers_first = True  # a trustee needs their link before they are asked to open it

    def __init__(self, host: Host, *, has_callback: bool) -> None:
        super().__init__(host)
        self._has_callback = has_callback

    def first_look(self, folder: Path) -> None:
        """Do nothing: a vote from an earlier release has no removal to announce."""

    def run(self, run: JobRun) -> float:
        """Deliver what is new, and then report the links that are still missing."""
        if not run.is_vote:
            return math.inf
        deliveries = self._deliveries.setdefault(run.vote, Deliveries(run.vote, TOLD_FILE))
        messages: list[Message] = []
        problems: list[Problem] = []
        is_readable = collect(messages, lambda: self._messages(run.vote, deliveries))
        try:
            self._deliver(run, deliveries, messages)
        finally:
            if is_readable and collect(problems, lambda: self._problems(run.vote)):
                run.report(problems)
        return math.inf if is_readable else self.host.clock() + job_runner.RETRY_SECONDS

    def _messages(self, folder: Path, deliveries: Deliveries) -> Iterator[Message]:
        # The accounts first: `change` writes them only while the submission is withdrawn, which the snapshot shows.
        accounts = read_accounts(folder)
        snapshot = Snapshot(folder, self.host.clock())
        if snapshot.state.submission == "withdrawn" or is_destruction_requested(folder):
            return
        policy = snapshot.plan.policy
        accounts = accounts.under(policy)
        deliveries.load()
        yield from _removals(accounts, is_server_held=policy.is_server_held)
        if self._has_callback:
            yield from link_messages(snapshot, accounts, deliveries)

    def _offer(self, folder: Path, message: Message, message_id: str) -> bool:
        if not self.host.has(folder):  # the callback has deleted it, and a note would make its folder again
            return False
        if message.kind != "link":
            return super()._offer(folder, message, message_id)
        return offer_link(
            message, lambda step: step(folder), partial(super()._offer, folder, message, message_id)
        )

    def _problems(self, folder: Path) -> Iterator[Problem]:
        if not self.host.has(folder):  # the callback has deleted it
            return
        snapshot = Snapshot(folder, self.host.clock())
        people = snapshot.participants
        lacking = {one.id for one in people.values() if one.role != "station" and not one.has_token}
        if not lacking or (people[STATION].role == "station" and people[STATION].has_token):
            return  # the committee's laptop posts for any trustee
        yield from missing_links(read_status(snapshot), read_accounts(folder))


def _removals(accounts: TrusteeAccounts, *, is_server_held: bool) -> Iterator[Message]:
    text = Joined(" ", [_REMOVED, _KEY_ON_SERVER]) if is_server_held else _REMOVED
    last = {trustee.host_id: (number, trustee) for number, trustee in enumerate(accounts.removed)}
    for host_id, (number, trustee) in last.items():
        if not any(map(trustee.is_same_person, accounts.present)):
            key = f"removed {number}"
            yield Message(key, "removed", text, "trustees", (trustee.id,), is_event=True, accounts=(host_id,))

# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballots that are a voter's to cast, and how far they have got with each."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property

from evote._core.manifest.contests import AnyContest
from evote._core.record.amendments import HoursChange
from evote.errors import NotEligible, NotOpen
from evote.web._hosting.screens.counting_notices import checking_notice
from evote.web._hosting.screens.shown_election import ShownElection
from evote.web._hosting.screens.suspended_contests import suspension_reasons
from evote.web._hosting.screens.vote_status import VOTING_PHASES, VoteStatus, vote_status_of


@dataclass(frozen=True)
class VoterContest:
    """One contest in which a voter may cast a ballot, and how far they have got.

    Attributes:
        served: The election that the contest belongs to.
        state: "not voted", "in progress" or "voted".
        vote_status: That election's phase and timetable.
        voter: The id on the roll of the elector whose ballot it is.
        holder: The signed-in voter's id, if they cast it by proxy.
    """

    served: ShownElection
    contest: AnyContest
    state: str
    vote_status: VoteStatus
    voter: str
    holder: str | None = None

    @cached_property
    def giver_name(self) -> str:
        """The name of the elector for whom the ballot is cast by proxy; "" for the voter's own."""
        return self.served.name_of(self.voter) if self.holder else ""

    @property
    def proxy_key(self) -> str:
        """Tells a holder's pages for one contest apart, without putting the giver into the browser's history."""
        return self.storage_secret("address")[:16] if self.holder else ""

    def storage_secret(self, purpose: str) -> str:
        """Derive the storage name or the encryption key under which the browser keeps this voter's ballots.

        `purpose` is "place" for the name and "key" for the key. Neither reveals who the voter is.
        """
        owner = json.dumps(
            [self.served.public.id.hex(), self.contest.id, self.voter, *filter(None, [self.holder])]
        )
        return self.served.derive_secret(f"{purpose} of kept ballots", owner)

    @property
    def storage_name(self) -> str:
        """The name under which the browser stores this voter's encrypted ballots for the contest."""
        return self.served.storage_prefix + self.storage_secret("place")

    @cached_property
    def url(self) -> str:
        """The URL of the contest's voting page."""
        if self.holder:
            return self.served.url("vote-by-proxy", self.contest.id, self.proxy_key)
        return self.served.url("vote", self.contest.id)

    @cached_property
    def suspended(self) -> bool:
        """Whether the bureau has suspended voting in this contest, and the vote has not ended since."""
        return self.vote_status.phase in VOTING_PHASES and self.served.public.is_suspended(self.contest.id)

    @property
    def checking_notice(self) -> str:
        """What the receipt says of the checking period, if there is one."""
        return checking_notice(self.served.manifest)

    @property
    def suspension_reason(self) -> str:
        """The published reason for which the contest is suspended, or an empty string."""
        return suspension_reasons(self.served.public).get(self.contest.id, "")

    @property
    def open(self) -> bool:
        """Whether this voter can cast a ballot in the contest now."""
        if self.vote_status.interrupted:
            return False
        late = self.vote_status.phase == "grace" and self.state == "in progress"
        return self.state != "voted" and not self.suspended and (self.vote_status.phase == "open" or late)

    def start(self) -> None:
        """Mark the ballot "in progress" in the register, which lets the voter finish it in the grace period (BOX-8)."""
        if self.state == "not voted":
            with suppress(NotOpen, NotEligible):  # it has just been suspended, or its proxy revoked
                self.served.box.slot(self.voter, self.contest.id, holder=self.holder)

    def was_started(self, session_seconds: int) -> bool:
        """Tell whether the register shows that the ballot's page was opened.

        Within one session's length of the closing it cannot: "in progress" then marks whoever is signed in, too.
        """
        election = self.served.public
        moved_to = [act.change.closes for act in election.amendments if isinstance(act.change, HoursChange)]
        closes = min([election.manifest.timetable.closes, *moved_to])  # it may have been put off since
        return self.state == "in progress" and closes - self.served.clock() >= session_seconds


def ballots_of(voter: str, elections: Iterable[ShownElection]) -> Iterator[VoterContest]:
    """Yield a voter's own ballots except those given away, then those that they hold by proxy."""
    for served in elections:
        vote_status, manifest = vote_status_of(served), served.manifest
        proxies = {proxy.giver: proxy for proxy in served.proxies(voter)}
        for owner in dict.fromkeys([voter, *proxies]):
            with suppress(NotEligible):
                holder = None if owner == voter else voter
                states = served.status_of_giver(owner) if holder else served.box.status(voter)
                for contest in manifest.contests:
                    is_given = owner in proxies and proxies[owner].covers(contest.id)
                    if contest.id in states and is_given == bool(holder):
                        yield VoterContest(served, contest, states[contest.id], vote_status, owner, holder)


def contests_without_candidates(voter: str, elections: Iterable[ShownElection]) -> Iterator[AnyContest]:
    """Yield a voter's contests in which nobody stands, and so nobody votes."""
    for served in elections:
        with suppress(NotEligible):
            yield from map(served.contest, served.box.without_candidates(voter))


def is_closing_near(served: ShownElection, session_seconds: int) -> bool:
    """Tell whether a session that is used now lasts until the closing time, and the grace period is not over."""
    hours = served.public.timetable
    return hours.closes - session_seconds < served.clock() <= hours.grace_ends

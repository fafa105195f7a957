# SPDX-License-Identifier: GPL-3.0-or-later
"""A hosted election whose trustees use the page, from the key meeting to the signed minutes."""

from __future__ import annotations

from collections.abc import Sequence

from evote import Choice
from support.browser_trustee import BrowserTrustee, make_key
from support.hosted import VOTES, HostedElection


def make_key_and_seal(hosted: HostedElection, committee: Sequence[BrowserTrustee]) -> None:
    """Hold the first meeting, at which the first two trustees sign. All have opened their links."""
    hosted.exchange.open_key_meeting()
    hosted.exchange.submit()
    hold_first_meeting(hosted, committee)


def hold_first_meeting(hosted: HostedElection, committee: Sequence[BrowserTrustee]) -> None:
    """The trustees' part of that meeting, once it is open and the draft is submitted."""
    make_key(*committee)
    for stage in (BrowserTrustee.sign_seal, BrowserTrustee.sign_opening):
        for trustee in committee[:2]:
            stage(trustee)
    for trustee in committee:
        assert trustee.election_id() == hosted.office.election.id.hex()
    committee[0].until(lambda: hosted.stage == "scheduled")


def vote(
    hosted: HostedElection, committee: Sequence[BrowserTrustee], votes: Sequence[str | Choice] = VOTES
) -> None:
    """Let the vote take place while the trustees are away."""
    for trustee in committee:
        trustee.leave()
    hosted.run_until("closing", votes=votes)
    for trustee in committee:
        trustee.set_clock(hosted.clock.now)


def count(committee: Sequence[BrowserTrustee]) -> None:
    """Hold the second meeting up to the unsigned minutes. All three compare, and the first two decrypt."""
    for trustee in committee:
        trustee.open()
        trustee.unlock()
    sent = {trustee: trustee.fingerprint() for trustee in committee}
    for trustee in committee:
        trustee.compare([fingerprint for sender, fingerprint in sent.items() if sender is not trustee])
    for trustee in committee[:2]:
        trustee.decrypt()
    for trustee in committee:
        trustee.reaches("minutes")

# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking and describing an election's voting options.

Spec: MAN-20
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from evote.manifest.model import Election
from evote.manifest.trustee_threshold_policy import refuse
from evote.manifest.validation import verify_paper_voting
from evote.phrases import Phrase

SMALL_CHANNEL: Final = Phrase(
    "Electronic and paper votes are counted separately. If very few people vote the way you do, online or on paper, "
    "the result may show your choice."
)


def verify_voting_options(election: Election) -> None:
    """Raise `ParameterError` if the election has a voting option that it cannot be sealed with."""
    verify_paper_voting(election)
    if election.checking_minutes and not election.permits("checking_minutes"):
        raise refuse(
            "MAN-20", "checking_minutes", "A checking period needs trustees, but the server holds the key."
        )
    if election.early_closing and not election.permits("early_closing"):
        raise refuse(
            "MAN-20", "early_closing", "A works council or civil service election cannot close early."
        )
    if election.sign_in and not election.permits("sign_in"):
        raise refuse(
            "MAN-20",
            "sign_in",
            "In a works council or civil service election, a link alone cannot sign a voter in.",
        )


def describe_voting_options(election: Election) -> Iterator[Phrase]:
    """Yield a sentence for each voting option that is set."""
    if minutes := election.checking_minutes:
        yield Phrase(
            "Electors have {period} to check the closed box before the count.",
            period=describe_period(minutes),
        )
    if election.early_closing:
        yield Phrase("The vote may be closed early.")
    if election.sign_in:
        yield Phrase("Voters sign in by their personal link alone: whoever gets the link can vote.")
    if election.ballot_audit is False:
        yield Phrase("Voters are not offered a ballot audit on a second device.")
    if election.paper:
        if "station" in election.paper.channels:
            yield Phrase("Electors may also vote at a polling station.")
        if "post" in election.paper.channels:
            yield Phrase("Electors may also vote by post.")
        yield SMALL_CHANNEL


def describe_period(minutes: int) -> Phrase:
    """Return a duration in whole hours if it can be, and otherwise in minutes."""
    if minutes % 60:
        return Phrase("{number} minute", "{number} minutes", minutes)
    return Phrase("{number} hour", "{number} hours", minutes // 60)

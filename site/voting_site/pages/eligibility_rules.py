# SPDX-License-Identifier: GPL-3.0-or-later
"""The eligibility rules with which a vote's roll was made, as its page "Who can vote" shows them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from django.utils.translation import gettext as _

from evote import Office
from evote.frontend.drafts import is_second_round
from evote.frontend.tables import EligibilityRules
from evote.manifest import Election
from voting_site.votes import current_vote


class PublishedRule(NamedTuple):
    """A rule in words: the heading and the values of each condition, what it gives, and why."""

    conditions: list[tuple[str, str]]
    ballots: list[str]
    section: str
    reason: str


def published_rules() -> list[list[PublishedRule]]:
    """Return the rules of each of the current vote's elections that has any, without those that name individuals."""
    offices = map(Office, current_vote().folders)
    return [
        list(_in_words(rules, office.election.manifest))
        for office in offices
        if (rules := office.eligibility_rules())
    ]


def _in_words(rules: EligibilityRules, election: Election) -> Iterator[PublishedRule]:
    for rule in rules.rules:
        conditions = [
            (rules.headings[name], ", ".join(map(str.strip, cell.split(";"))))
            for name, cell in rule.conditions.items()
            if cell != "*"
        ]
        if rule.keeps_ballots and len(election.contests) == 1 and not is_second_round(election):
            ballots = [election.contests[0].title]
        elif rule.keeps_ballots:
            ballots = [_("The ballots of their college")]
        else:  # in a second round, a rule's ballots may all be gone
            ballots = [] if rule.excludes else rule.ballot_titles(election)
        yield PublishedRule(conditions, ballots, rule.section, rule.reason)

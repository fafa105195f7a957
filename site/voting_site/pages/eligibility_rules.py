# SPDX-License-Identifier: GPL-3.0-or-later
"""The eligibility rules with which a vote's roll was made, as its page "Who can vote" shows them."""

from __future__ import annotations

from collections import Counter
from typing import NamedTuple

from django.utils.translation import gettext as _

from evote import Office
from evote._core.manifest.model import Election
from evote._core.manifest.regime import is_second_round
from evote.office import EligibilityRules
from evote.office.readers.roll.eligibility_rules import EligibilityRule
from evote.office.setup.roll_details import read_applied_rules
from voting_site.pages.rule_values import in_words, may_overlap, values_of
from voting_site.votes import current_vote


class PublishedRule(NamedTuple):
    """A rule in words: the heading and the values of each condition, what it gives, and why."""

    conditions: list[tuple[str, str]]
    ballots: list[str]
    section: str
    reason: str


class Category(NamedTuple):
    """The rules for those who have one of `values` under `heading`; without values, for anybody."""

    heading: str
    values: list[str]
    rules: list[PublishedRule]

    @property
    def name(self) -> str:
        """Its values, in words."""
        return in_words(self.values)


def published_rules() -> list[list[Category]]:
    """Return the rules of each of the current vote's elections that has any, without those that name individuals."""
    offices = map(Office, current_vote().folders)
    return [
        _by_category(rules, office.election.manifest)
        for office in offices
        if (rules := read_applied_rules(office.folder))
    ]


def _by_category(rules: EligibilityRules, election: Election) -> list[Category]:
    """Group the rules by the column of categories, or else by the one that most of them test."""
    tested = Counter(
        name for rule in rules.rules for name, cell in rule.conditions.items() if values_of(cell)
    )
    column = "category" if "category" in tested else max(tested, key=tested.__getitem__, default="")
    categories: list[Category] = []
    for rule in rules.rules:
        cells = {name: values for name, cell in rule.conditions.items() if (values := values_of(cell))}
        own = cells.pop(column, [])
        # The first rule that fits applies, so a rule may only move up past those for other people.
        category = next((one for one in reversed(categories) if may_overlap(one.values, own)), None)
        if category is None or set(category.values) != set(own):
            categories.append(category := Category(rules.headings.get(column, ""), own, []))
        conditions = [(rules.headings[name], in_words(values)) for name, values in cells.items()]
        reason = (
            "" if rule.reason.lower() in (words.lower() for _heading, words in conditions) else rule.reason
        )
        category.rules.append(PublishedRule(conditions, _ballots(rule, election), rule.section, reason))
    return categories


def _ballots(rule: EligibilityRule, election: Election) -> list[str]:
    if not rule.keeps_ballots:  # in a second round, a rule's ballots may all be gone
        return [] if rule.excludes else rule.ballot_titles(election)
    if len(election.contests) == 1 and not is_second_round(election):
        return [election.contests[0].title]
    return [_("The ballots of their college")]

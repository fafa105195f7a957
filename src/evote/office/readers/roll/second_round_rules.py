# SPDX-License-Identifier: GPL-3.0-or-later
"""The eligibility rules of a second round: those of the first, without the ballots that are not held again.

Spec: BOX-21
"""

from __future__ import annotations

from dataclasses import replace

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.model import Election
from evote.errors import ParameterError
from evote.languages import translate
from evote.office.readers.body_names import ContestName
from evote.office.readers.contest_names import contest_family, find_contests, id_from_cell, split_names
from evote.office.readers.roll.eligibility_rules import (
    EligibilityRule,
    EligibilityRules,
)
from evote.phrases import Phrase


def rules_for_second_round(rules: EligibilityRules, first: Election, second: Election) -> EligibilityRules:
    """Return rules that give everybody those of their first round's ballots that are held again.

    A rule for a body that votes again in only some sections still admits people, but their own lines give the ballots.
    """
    narrowed = [_narrowed(rule, first, second) for rule in rules.rules]
    return EligibilityRules(rules.headings, narrowed, rules.section_labels)


def _narrowed(rule: EligibilityRule, first: Election, second: Election) -> EligibilityRule:
    if not (rule.excludes or rule.keeps_ballots):
        held = {contest.id for contest in second.contests}
        names = [name for name in split_names(rule.ballots, first) if not _is_over(name, first, held)]
        if not names:  # the rule stays, or these people would fall to a later one
            reason = translate(second.languages[0], Phrase("No ballot in this round"))
            rule = replace(rule, ballots="none", reason=reason)
        elif any(_is_over_for_some_sections(name, first, held) for name in names):
            # The name would give the remaining ballots to the other sections too, or fit nothing for them.
            rule = replace(rule, ballots="all")
        else:
            rule = replace(rule, ballots="; ".join(names))
    try:
        EligibilityRules({}, [replace(rule, conditions={})]).verify_contests(second)
    except ParameterError:  # its section went with a ballot
        return replace(rule, section="")
    return rule


def _is_over(name: str, first: Election, held: set[str]) -> bool:
    """Judge by what a name meant in the first round: among fewer contests, it might come to fit another."""
    meant = _named(name, first) or contest_family(name, first)
    return bool(meant) and held.isdisjoint(contest.id for contest in meant)


def _is_over_for_some_sections(name: str, first: Election, held: set[str]) -> bool:
    named = _named(name, first)
    by_section = (
        [one for one in named if ContestName.of(one).section] if named else contest_family(name, first)
    )
    return not held.issuperset(contest.id for contest in by_section)


def _named(name: str, election: Election) -> list[AnyContest]:
    return find_contests(name, election, colleges_first=name != id_from_cell(name))

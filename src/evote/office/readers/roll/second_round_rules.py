# SPDX-License-Identifier: GPL-3.0-or-later
"""The eligibility rules of a second round: those of the first, without the ballots that are not held again.

Spec: BOX-21
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from evote._core.manifest.model import Election
from evote.errors import ParameterError
from evote.languages import translate
from evote.office.readers.contest_names import contest_family, find_contests, id_from_cell, split_names
from evote.office.readers.roll.eligibility_rules import (
    MAX_RULES_BYTES,
    RULES_FILE,
    EligibilityRule,
    EligibilityRules,
)
from evote.phrases import Phrase
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably


def carry_rules(first: Location, second: Location) -> None:
    """Give a second round's folder the rules of the first's, so that they apply to a roll that is imported there."""
    if is_file(first / RULES_FILE):
        table = read_bounded(first / RULES_FILE, MAX_RULES_BYTES)
        with suppress(ParameterError):  # an import then refuses them, as in the first round
            table = rules_for_second_round(
                EligibilityRules.read(table), read_draft(first), read_draft(second)
            ).to_csv()
        write_durably(second / RULES_FILE, table)


def rules_for_second_round(rules: EligibilityRules, first: Election, second: Election) -> EligibilityRules:
    """Return rules that give everybody those of their first round's ballots that are held again."""
    narrowed = [_narrowed(rule, first, second) for rule in rules.rules]
    return EligibilityRules(rules.headings, narrowed, rules.section_labels)


def _narrowed(rule: EligibilityRule, first: Election, second: Election) -> EligibilityRule:
    if not (rule.excludes or rule.keeps_ballots):
        if names := [name for name in split_names(rule.ballots, first) if not _is_over(name, first, second)]:
            rule = replace(rule, ballots="; ".join(names))
        else:  # it stays, or these people would fall to a later rule
            reason = translate(second.languages[0], Phrase("No ballot in this round"))
            rule = replace(rule, ballots="none", reason=reason)
    try:
        EligibilityRules({}, [replace(rule, conditions={})]).verify_contests(second)
    except ParameterError:  # its section went with a ballot
        return replace(rule, section="")
    return rule


def _is_over(name: str, first: Election, second: Election) -> bool:
    """Judge by what a name meant in the first round: among fewer contests, it might come to fit another."""
    meant = find_contests(name, first, colleges_first=name != id_from_cell(name)) or contest_family(
        name, first
    )
    return bool(meant) and {contest.id for contest in meant}.isdisjoint(
        contest.id for contest in second.contests
    )

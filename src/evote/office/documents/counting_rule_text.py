# SPDX-License-Identifier: GPL-3.0-or-later
"""The sealed rules that can change a result although a ballot does not state them, for those who sign the seal.

Spec: ACT-8
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.contests import AnyContest, Contest
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import SeatsRule
from evote._core.manifest.sealed_manifest import Manifest
from evote.office.documents.identifier_display_names import METHOD_NAMES
from evote.office.documents.list_rule_text import describe_base
from evote.office.documents.question_text import (
    candidate_label,
    contest_name,
    describe_affiliation,
    join_sentences,
)
from evote.phrases import Phrase


def describe_counting_rules(manifest: Manifest, contest: AnyContest) -> Iterator[Phrase]:
    """Yield lines on a contest's body, total weight and pairing, and on how each question's votes become a result."""
    if {contest.body, contest.college} != {contest.title}:  # unions' votes are added up by body
        yield Phrase("Body: {body}. College: {college}.", body=contest.body, college=contest.college)
    if manifest.is_weighted(contest.id):
        yield Phrase("Total weight of the roll: {weight}.", weight=manifest.weight_of(contest.id))
    if contest.substitutes_of:
        yield Phrase(
            "This contest elects the substitutes for: {contest}.",
            contest=contest_name(manifest, contest.substitutes_of),
        )
    if contest.passes_on:
        yield Phrase(
            "A seat that a list cannot fill because its candidates are full members goes to the other lists."
        )
    for question in contest.questions:
        for rule in _rules_of(question):
            yield _named(question.title, rule) if len(contest.questions) > 1 else rule
    if isinstance(contest, Contest):  # a question's options are listed with their unions
        for option in contest.questions[0].options:
            if sentences := list(describe_affiliation(option)):
                yield _named(option.name, join_sentences(sentences))


def _named(name: str, detail: Phrase) -> Phrase:
    return Phrase("{name}: {detail}", name=name, detail=detail)


def _rules_of(question: Question) -> Iterator[Phrase]:
    rule = question.result
    if isinstance(rule, SeatsRule) and question.options:
        yield Phrase("Seats are shared {method}.", method=METHOD_NAMES[rule.method])
        yield from describe_base(rule)
        if rule.incomplete == "vacant":
            yield Phrase("Seats that a list cannot fill stay vacant.")
        else:
            yield Phrase("Seats that a list cannot fill go to the other lists.")
    people = [person for option in question.options for person in option.candidates if person.category]
    if people:
        yield Phrase("Candidates' categories: {names}.", names=", ".join(map(candidate_label, people)))
    for option in question.options:
        if option.id in question.abstentions:
            yield Phrase("“{answer}” counts as an abstention.", answer=option.name)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Notes on results that follow from the sealed rules, but that today's rules would count differently.

Spec: SEA-22
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from evote.manifest import Manifest
from evote.manifest.motions import abstentions
from evote.phrases import Phrase
from evote.record.tally import AnyOutcome
from evote.seats.mandates import double_mandates


def outdated_rule_notes(manifest: Manifest, outcomes: Mapping[str, AnyOutcome]) -> Iterator[Phrase]:
    """Yield a note for each result that current counting rules would change; `outcomes` are by contest id."""
    for mandate in double_mandates(manifest, outcomes):
        yield Phrase(
            "{name} is elected in both {first} and {second}, which were counted separately. Today's rule keeps the "
            "full member's seat, and gives the substitute's seat to the next on that list.",
            name=mandate.name,
            first=mandate.contests[0],
            second=mandate.contests[1],
        )
    for name, question in manifest.questions.items():
        if question.empty_ballots_raise_majority:
            yield Phrase(
                "{question}: empty ballots count as valid votes and raise the majority. Today's rule counts them "
                "apart.",
                question=name,
            )
        if not question.abstentions and abstentions(question):
            yield Phrase(
                "{question}: abstentions count as valid votes, like any other answer. Today's rule counts them apart, "
                "and they never win.",
                question=name,
            )
        if manifest.version < 3 and question.shared_affiliations:
            yield Phrase(
                "{question}: the record adds up the votes of separate lists of {unions}. Today's rule keeps them "
                "apart.",
                question=name,
                unions=", ".join(question.shared_affiliations),
            )

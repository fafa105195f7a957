# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a threshold, a bonus, Sainte-Laguë and a tie for the youngest can be used.

MAN-29: Sealing refuses a threshold, a bonus, Sainte-Laguë and a tie for the youngest under the regimes
`fr-works-council` and `fr-civil-service`.

Spec: MAN-28, MAN-29, QST-16
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final, NamedTuple

from evote._core.manifest.model import Election
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import AGE_RULES, SeatsRule, version_8_rules
from evote._core.manifest.threshold import HALF
from evote.errors import ParameterError
from evote.phrases import Phrase

_MOST_CLAIMS: Final = (
    50_000  # under Sainte-Laguë every seat is a step, and more would not fit in the seats' file
)
_FRENCH_REGIMES: Final = ("fr-works-council", "fr-civil-service")
_RULE_NAMES: Final = {
    "threshold": Phrase("a threshold"),
    "bonus_seats": Phrase("a bonus"),
    "sainte-lague": Phrase("the Sainte-Laguë method"),
    "youngest-candidate": Phrase("a tie for the youngest"),
}


class ListRuleError(NamedTuple):
    """The rule that a question breaks, the question's name, and the reason."""

    check: str
    name: str
    reason: Phrase


def allows_list_rules(election: Election) -> bool:
    """Tell whether an election's regime allows these rules. The French laws that evote knows have none of them."""
    return election.regime not in _FRENCH_REGIMES


def list_rule_errors(election: Election, *, is_sealing: bool) -> Iterator[ListRuleError]:
    """Yield the first error of each question. Only the sealing minds the regime: verifiers count by what is written."""
    with_substitutes = {contest.substitutes_of for contest in election.contests}
    for contest in election.contests:
        is_paired = bool(contest.substitutes_of) or contest.id in with_substitutes
        for name, question in contest.by_name.items():
            if not (used := version_8_rules(question.result)):
                continue
            rule_name = _RULE_NAMES[used[0]]
            if error := next(_errors(question, rule_name, is_paired=is_paired), None):
                yield ListRuleError(error[0], name, error[1])
            elif is_sealing and not allows_list_rules(election):
                reason = Phrase(
                    "{rule} is not allowed in a French works council or civil service election",
                    rule=rule_name,
                )
                yield ListRuleError("MAN-29", name, reason)


def verify_list_rules(election: Election, *, is_sealing: bool = False) -> None:
    """Raise `ParameterError` for the first of `list_rule_errors`."""
    for check, name, reason in list_rule_errors(election, is_sealing=is_sealing):
        raise ParameterError("{name}: {reason}.", name=name, reason=reason, check=check, subject=name)


def _errors(question: Question, rule_name: Phrase, *, is_paired: bool) -> Iterator[tuple[str, Phrase]]:
    if question.strike:
        yield "MAN-28", Phrase("{rule} cannot be used where names can be struck out", rule=rule_name)
    if is_paired:
        yield (
            "MAN-28",
            Phrase("{rule} cannot be used where substitutes have a ballot of their own", rule=rule_name),
        )
    if isinstance(question.result, SeatsRule):
        for _field, check, reason in seats_rule_errors(question.result, len(question.options)):
            yield check, reason


def seats_rule_errors(rule: SeatsRule, lists: int) -> Iterator[tuple[str, str, Phrase]]:
    """Yield what is wrong with a rule for this many lists: the field, the check and the reason."""
    if rule.threshold and rule.threshold.minimum:
        yield "threshold", "QST-16", Phrase("a threshold is a share of the valid votes, and has no 'minimum'")
    if rule.threshold and not 0 < rule.threshold.fraction <= HALF.fraction:
        yield "threshold", "MAN-28", Phrase("the threshold must be above 0, and at most one half")
    if rule.bonus_seats and rule.bonus_seats > rule.seats:
        yield "bonus_seats", "MAN-28", Phrase("the bonus cannot exceed the number of seats")
    if rule.bonus_seats and rule.method == "sainte-lague":
        yield "bonus_seats", "MAN-28", Phrase("a bonus cannot be combined with the Sainte-Laguë method")
    if rule.bonus_seats and rule.incomplete == "second":
        yield (
            "bonus_seats",
            "MAN-28",
            Phrase("with a bonus, the seats that a list cannot fill must stay vacant"),
        )
    if AGE_RULES.issubset(rule.tie_rule):
        yield "tie_rule", "MAN-28", Phrase("a tie can go to the oldest or to the youngest, but not to both")
    if rule.method == "sainte-lague" and rule.seats * lists > _MOST_CLAIMS:
        yield (
            "seats",
            "MAN-28",
            Phrase(
                "under the Sainte-Laguë method, seats times lists cannot exceed {most:,}", most=_MOST_CLAIMS
            ),
        )

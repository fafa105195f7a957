# SPDX-License-Identifier: GPL-3.0-or-later
"""What a threshold, a bonus and Sainte-Laguë do to the sharing of seats, and which lists they have left out.

Spec: DOC-5, SEA-30 to SEA-32
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import SeatsRule, version_8_rules
from evote._core.record.tally import QuestionOutcome
from evote._core.seats.allocation import admitted_votes, leading_lists
from evote.office.documents.identifier_display_names import METHOD_NAMES
from evote.phrases import Joined, Phrase


def describe_sharing(question: Question) -> Iterator[Phrase]:
    """Yield the method and its base, for an organiser who has chosen one of these rules; otherwise nothing."""
    if isinstance(question.result, SeatsRule) and version_8_rules(question.result):
        yield Phrase("Seats are shared {method}.", method=METHOD_NAMES[question.result.method])
        yield from describe_base(question.result)


def describe_base(rule: SeatsRule) -> Iterator[Phrase]:
    """Yield which votes and seats the sharing starts from, since organisations' rules differ on that."""
    if rule.threshold:
        yield Phrase(
            "Blank votes do not count for the threshold. Only the votes of the lists that reach it count when the "
            "seats are shared."
        )
    if rule.bonus_seats and rule.bonus_seats < rule.seats:
        yield Phrase(
            "The seats beyond the bonus are shared among the lists, including the leading one, as if there were no "
            "bonus."
        )


def has_tied_lead(rule: SeatsRule, outcome: QuestionOutcome) -> bool:
    """Tell whether several lists could claim the bonus, so that nobody is elected."""
    return bool(rule.bonus_seats) and len(leading_lists(admitted_votes(outcome.votes, rule.threshold))) > 1


def describe_tied_lead(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Yield what a tie for the bonus leads to, for a summary that states neither the rule nor who is elected."""
    if isinstance(question.result, SeatsRule) and has_tied_lead(question.result, outcome):
        yield Phrase("Nobody is elected.")


def describe_excluded_lists(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Yield sentences that name the lists below the threshold, and those that are tied for the bonus."""
    rule = question.result
    if not (isinstance(rule, SeatsRule) and outcome.quorum and outcome.votes_cast):
        return
    votes = admitted_votes(outcome.votes, rule.threshold)
    below = [option.name for option, number in zip(question.options, votes, strict=True) if not number]
    if rule.threshold and len(below) == len(votes):
        yield Phrase("No list reaches the threshold.")
    elif rule.threshold and below:
        yield Phrase(
            "This list does not reach the threshold: {names}.",
            "These lists do not reach the threshold: {names}.",
            len(below),
            names=Joined("; ", below),
        )
    if has_tied_lead(rule, outcome):
        yield Phrase(
            "Tied for the most votes: {names}. The bonus cannot be awarded, so the organisation’s rules, or a second "
            "round, must decide.",
            names=Joined("; ", [question.options[index].name for index in leading_lists(votes)]),
        )

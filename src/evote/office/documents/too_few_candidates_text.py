# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a list with too few candidates has fewer seats than its votes would give.

Spec: DOC-5, SEA-7, SEA-29
"""

from __future__ import annotations

from collections.abc import Iterator
from fractions import Fraction

from evote._core.manifest.result_rules import SeatsRule
from evote._core.seats.allocation import admitted_votes
from evote.office.documents.question_text import seats_in_words
from evote.office.documents.record_reader import QuestionResult
from evote.phrases import Phrase


def _mean_votes(result: QuestionResult, index: int) -> Fraction:
    struck = result.struck(index)
    return result.outcome.votes[index] - Fraction(sum(struck), len(struck) or 1)


def _passes_seats_on(result: QuestionResult) -> bool:
    rule = result.question.result
    return isinstance(rule, SeatsRule) and rule.incomplete == "second" and result.outcome.quorum


def _eligible(result: QuestionResult, index: int) -> int:
    return sum(person.name not in result.ineligible for person in result.question.options[index].candidates)


def _whole_quotients(result: QuestionResult, index: int) -> int:
    """Return the seats that a list has the votes for by quotient, under a rule without a bonus."""
    rule = result.question.result
    if not isinstance(rule, SeatsRule) or rule.method == "sainte-lague":
        return 0
    votes = admitted_votes(result.outcome.votes, rule.threshold)
    return _mean_votes(result, index) * rule.seats // sum(votes) if votes[index] else 0


def has_no_candidate_left(result: QuestionResult, index: int, seat: int) -> bool:
    """Tell whether a list with votes cannot compete for a leftover seat because all its candidates have seats already.

    Leftover seats are those that remain after the allocation by quotient.
    """
    party, outcome = result.lists[index]
    won = outcome.by_quotient + sum(
        step.winner == party.id for step in result.outcome.steps if step.seat < seat
    )
    return _passes_seats_on(result) and won >= _eligible(result, index) and _mean_votes(result, index) > 0


def describe_short_lists(result: QuestionResult) -> Iterator[Phrase]:
    """Yield a sentence for each list that loses seats because it has too few candidates."""
    seats = result.question.seats
    after_quotient = range(sum(outcome.by_quotient for _, outcome in result.lists) + 1, seats + 1)
    for index, (party, outcome) in enumerate(result.lists):
        candidates = Phrase("{number} candidate", "{number} candidates", len(party.candidates))
        if (eligible := _eligible(result, index)) < len(party.candidates):
            candidates = Phrase(
                "{number} candidate who is not a full member",
                "{number} candidates who are not full members",
                eligible,
            )
        if outcome.won > len(party.candidates):
            yield Phrase(
                "{list} wins {seats}, but has only {candidates}.",
                list=party.name,
                seats=seats_in_words(outcome.won),
                candidates=candidates,
            )
        earned = _whole_quotients(result, index)
        if _passes_seats_on(result) and earned > outcome.by_quotient:
            yield Phrase(
                "{list} has the votes for {seats} by quotient, but only {candidates}.",
                list=party.name,
                seats=seats_in_words(earned),
                candidates=candidates,
            )
        if first := next((seat for seat in after_quotient if has_no_candidate_left(result, index, seat)), 0):
            yield Phrase(
                "{list} has no candidate left, and so does not compete from seat {seat} on.",
                list=party.name,
                seat=first,
            )

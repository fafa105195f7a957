# SPDX-License-Identifier: GPL-3.0-or-later
"""Questions and their outcomes in plain sentences, for paper, terminal and web pages alike.

Spec: DOC-5, DOC-8
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from evote.documents.words import TENTHS
from evote.manifest import AnswerRule, MostVotesRule, Option, Question, SeatsRule, Threshold
from evote.manifest.questions import HALF
from evote.phrases import Joined, Phrase
from evote.record.tally import QuestionOutcome


def seats_in_words(number: int) -> Phrase:
    """Return a number of seats."""
    return Phrase("{number} seat", "{number} seats", number)


def with_candidates(option: Option) -> Phrase | str:
    """Return an option's name, with its affiliation and candidates if they say more."""
    name = option.name if option.affiliation == option.name else f"{option.name} ({option.affiliation})"
    names = ", ".join(one.name for one in option.candidates)
    return name if names in ("", option.name) else Phrase("{name}: {detail}", name=name, detail=names)


def how_to_vote(question: Question) -> Phrase:
    """Say what a voter may mark."""
    least, most = question.least, question.most
    if question.strike:
        return Phrase("Choose one list, or vote blank. You may strike out names on that list.")
    if not least:
        return Phrase("Choose up to {most}, or none.", most=most)
    if least == most:
        number = Phrase("one") if most == 1 else Phrase("exactly {most}", most=most)
    else:
        number = Phrase("from {least} to {most}", least=least, most=most)
    return (
        Phrase("Choose {number}, or vote blank.", number=number)
        if question.blank
        else Phrase("Choose {number}.", number=number)
    )


def _written(threshold: Threshold) -> Phrase | str:
    return Phrase("half") if threshold.fraction == HALF.fraction else str(threshold.fraction)


def who_wins(question: Question) -> Iterator[Phrase]:
    """Say how the result follows from the votes."""
    rule = question.result
    if isinstance(rule, SeatsRule | MostVotesRule):
        yield Phrase("{number} seat is to be filled.", "{number} seats are to be filled.", rule.seats)
    if isinstance(rule, MostVotesRule):
        yield Phrase("Those with the most votes are elected.")
    if isinstance(rule, SeatsRule) and rule.quorum.numerator:
        yield Phrase("Valid votes must reach {part} of the registered votes.", part=_written(rule.quorum))
    if isinstance(rule, AnswerRule) and rule.quorum.numerator:
        yield Phrase(
            "Turnout, including blank votes, must reach {part} of the registered votes.",
            part=_written(rule.quorum),
        )
    if isinstance(rule, MostVotesRule | AnswerRule) and rule.majority.numerator:
        base = Phrase("the valid votes") if rule.of == "valid" else Phrase("the registered votes")
        if rule.majority.fraction == HALF.fraction:
            yield Phrase("The majority required is more than half of {base}.", base=base)
        else:
            yield Phrase(
                "The majority required is at least {part} of {base}.", part=_written(rule.majority), base=base
            )
    if not isinstance(rule, SeatsRule | MostVotesRule | AnswerRule) and rule.grades:
        yield Phrase("The result is the median: the best grade that more than half of the valid votes reach.")


def describe_question(question: Question) -> Iterator[Phrase]:
    """Say all that a bureau seals about a question, but for its options."""
    yield how_to_vote(question)
    yield from who_wins(question)
    if isinstance(question.result, SeatsRule) and question.strike:
        yield TENTHS[question.result.struck]


def _people(option: Option) -> str:
    """Return who an option stands for: its name, unless that is only a label."""
    names = [one.name for one in option.candidates]
    return option.name if all(name in option.name for name in names) else " / ".join(names)


def verdict(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Say what an opened question has decided."""
    names = {one.id: one.name for one in question.options}
    winners = [_people(question.options[question.ids.index(one)]) for one in outcome.winners]
    if not outcome.quorum:
        yield Phrase("The quorum is not reached.")
    if isinstance(question.result, AnswerRule):
        if winners:
            yield Phrase("Result: {answer}.", answer=names[outcome.winners[0]])
        else:
            yield (
                Phrase("No answer has the majority required.")
                if outcome.quorum
                else Phrase("Nothing is decided.")
            )
    elif elected := [*winners, *(name for one in outcome.lists for name in one.elected)]:
        yield Phrase("{names} is elected.", "Elected: {names}.", len(elected), names=", ".join(elected))
    elif question.seats:
        yield Phrase("Nobody is elected.")
    if outcome.vacant:
        yield Phrase("{number} seat remains vacant.", "{number} seats remain vacant.", outcome.vacant)
    yield from (Phrase("Median grade: {grade}.", grade=names[one]) for one in outcome.median)


def in_sentences(sentences: Iterable[Phrase]) -> Phrase:
    """Join sentences into a paragraph."""
    return Joined(" ", sentences)


def tell_outcome(question: Question, outcome: QuestionOutcome) -> Iterator[Phrase]:
    """Yield an opened question's votes and verdict, in lines to read aloud."""
    if question.blank:
        yield Phrase("Valid votes: {cast}. Blank: {blank}.", cast=outcome.votes_cast, blank=outcome.blank)
    else:
        yield Phrase("Valid votes: {cast}.", cast=outcome.votes_cast)
    for index, (one, number) in enumerate(zip(question.options, outcome.votes, strict=True)):
        parts = [Phrase("{number} vote", "{number} votes", number)]
        if outcome.struck:
            parts = [Phrase("{number} ballot", "{number} ballots", number)]
            parts.append(Phrase("{number} strike-out", "{number} strike-outs", sum(outcome.struck[index])))
        if outcome.lists:
            parts.append(seats_in_words(outcome.lists[index].seats))
        yield Phrase("{name}: {detail}", name=one.name, detail=Joined(", ", parts))
    yield from verdict(question, outcome)

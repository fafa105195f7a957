# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes of one question: quorum, majority, the votes of each option, ties, and the verdict.

Spec: DOC-5
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import accumulate
from math import ceil

from evote.documents.blocks import (
    Aid,
    Bar,
    BarChart,
    Block,
    Cell,
    Column,
    Fraction,
    Paragraph,
    Strong,
    Table,
    prose,
)
from evote.documents.reading import QuestionReading
from evote.documents.seating import lots_blocks
from evote.documents.telling import in_sentences, verdict, who_wins, with_candidates
from evote.documents.words import joined
from evote.manifest import AnswerRule, CountsRule, SeatsRule
from evote.phrases import Phrase


def question_blocks(one: QuestionReading) -> Iterator[Block]:
    """Yield a question's rule and figures; under the rule `seats`, the lists follow in sections of their own."""
    if rules := list(who_wins(one.question)):
        yield Paragraph(in_sentences(rules))
    columns = (Column(Phrase("Figure"), width=1), Column(Phrase("Number"), number=True))
    yield Table(Phrase("Votes and thresholds"), columns, list(_figures(one)))
    if one.lists:
        if not one.outcome.quorum:
            yield prose("The quorum is not reached: no seats are allocated.")
        return
    yield from _votes(one)
    if one.outcome.tied:
        tied = joined([one.name_of(option) for option in one.outcome.tied])
        yield prose("Tied for the last seats: {tied}.", tied=tied)
        yield from (
            lots_blocks(one, one.drawing) if one.drawing else [prose("The oldest candidate goes first.")]
        )
    if decided := list(verdict(one.question, one.outcome)):
        yield Paragraph(in_sentences(decided))


def _figures(one: QuestionReading) -> Iterator[tuple[Cell, Cell]]:
    rule, outcome = one.question.result, one.outcome
    if one.question.blank:
        yield Phrase("Blank votes"), outcome.blank
    yield Phrase("Valid votes"), Strong(outcome.votes_cast)
    if isinstance(rule, SeatsRule | AnswerRule) and rule.quorum.numerator:
        yield Phrase("Registered votes"), one.registered
        yield Phrase("Needed for the quorum"), ceil(rule.quorum.fraction * one.registered)
        yield Phrase("Quorum reached"), Phrase("yes") if outcome.quorum else Phrase("no")
    if one.needed > 1:
        yield Phrase("Needed for the majority"), one.needed


def _votes(one: QuestionReading) -> Iterator[Block]:
    question, outcome, total = one.question, one.outcome, one.outcome.votes_cast
    grades = isinstance(question.result, CountsRule) and question.result.grades
    rows: list[tuple[Cell, ...]] = []
    bars = []
    figures = zip(question.options, outcome.votes, accumulate(outcome.votes), strict=True)
    for number, (option, votes, reached) in enumerate(figures, 1):
        name, share = with_candidates(option), Aid(votes, total, percent=True)
        shown = Strong(name) if option.id in (*outcome.winners, *outcome.median) else name
        last = Aid(reached, total, percent=True) if grades else Fraction(votes, total)
        rows.append((str(number), shown, votes, *((share, last) if grades else (last, share))))
        bars.append(Bar(number, option.name, votes, share))
    titles = (
        (Phrase("Percentage"), Phrase("This grade or better"))
        if grades
        else (Phrase("Exact share"), Phrase("Percentage"))
    )
    columns = (
        Column(Phrase("No.")),
        Column(Phrase("Choice"), width=1),
        *(Column(title, number=True) for title in (Phrase("Votes"), *titles)),
    )
    yield Table(Phrase("Votes, in the order of the ballot"), columns, rows)
    if question.most > 1:
        yield Paragraph(
            Phrase("Voters could mark several choices, so the shares do not add up to 100%."), note=True
        )
    yield BarChart(Phrase("Votes"), tuple(bars))

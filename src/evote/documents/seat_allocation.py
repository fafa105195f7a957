# SPDX-License-Identifier: GPL-3.0-or-later
"""The seat allocation in the minutes: quotient, averages or remainders, ties and lots.

Spec: DOC-5
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from evote.documents.blocks import (
    Block,
    Cell,
    Column,
    Fingerprint,
    Item,
    Items,
    Paragraph,
    Ratio,
    Strong,
    Table,
    number_columns,
    prose,
)
from evote.documents.labels import DECISIONS, METHOD_NAMES, comma_separated, display_name
from evote.documents.question_text import join_sentences, seats_in_words
from evote.documents.record_data import QuestionResult
from evote.documents.short_lists import describe_short_lists, has_no_candidate_left
from evote.manifest import Drawing, SeatsRule
from evote.phrases import Phrase
from evote.record.tally import SeatStep

_STEPS_A_TABLE: Final = 3
_MOST_CELLS: Final = 400
"""Above this many averages, only the winning one is printed for each seat."""


def seat_blocks(result: QuestionResult, rule: SeatsRule) -> Iterator[Block]:
    """Yield the seat allocation of a counted contest.

    Spec: DOC-5
    """
    outcome = result.outcome
    yield prose(
        "{seats} to be filled, {method}. The quotient is valid votes divided by seats: {quotient}. "
        "It is never rounded.",
        seats=seats_in_words(rule.seats),
        method=METHOD_NAMES[rule.method],
        quotient=Ratio(outcome.votes_cast, rule.seats),
    )
    yield _summary_table(result)
    if short := list(describe_short_lists(result)):
        yield Paragraph(join_sentences(short))
    if outcome.steps:
        yield from _step_tables(result, remainders=rule.method == "largest-remainder")
    yield from _tie_blocks(result)
    if result.drawing is not None:
        yield from lots_blocks(result, result.drawing)


def _summary_table(result: QuestionResult) -> Table:
    figures = [
        (len(party.candidates), got.by_quotient, got.won - got.by_quotient, got.won, got.seats)
        for party, got in result.lists
    ]
    rows: list[tuple[Cell, ...]] = [
        (str(number), party.name, *row[:-1], Strong(row[-1]))
        for number, (party, row) in enumerate(zip(result.question.options, figures, strict=True), 1)
    ]
    rows.append(("", Phrase("All lists"), *map(sum, zip(*figures, strict=True))))
    columns = (
        Column(Phrase("No.")),
        Column(Phrase("List"), width=1),
        *number_columns(
            Phrase("Candidates"), Phrase("By quotient"), Phrase("Added"), Phrase("Won"), Phrase("Filled")
        ),
    )
    return Table(Phrase("Seats of each list"), columns, rows, total=True)


def _step_tables(result: QuestionResult, *, remainders: bool) -> Iterator[Block]:
    steps = result.outcome.steps
    if len(steps) * len(result.lists) > _MOST_CELLS:
        yield _condensed_table(result)
        return
    for start in range(0, len(steps), _STEPS_A_TABLE):
        part = steps[start : start + _STEPS_A_TABLE]
        columns = (
            Column(Phrase("No.")),
            Column(Phrase("List"), width=1),
            *(Column(Phrase("Seat {seat}", seat=step.seat), number=True) for step in part),
        )
        rows: list[tuple[Cell, ...]] = [
            (str(number), party.name, *(_step_cell(result, number - 1, step) for step in part))
            for number, (party, _) in enumerate(result.lists, 1)
        ]
        rows.append(("", Phrase("The seat goes to"), *(_label(result, step.winner) for step in part)))
        first, last = part[0].seat, part[-1].seat
        about = {
            (False, False): Phrase("Averages for seat {first}", first=first),
            (False, True): Phrase("Averages for seats {first} to {last}", first=first, last=last),
            (True, False): Phrase("Remainders for seat {first}", first=first),
            (True, True): Phrase("Remainders for seats {first} to {last}", first=first, last=last),
        }
        yield Table(about[remainders, len(part) > 1], columns, rows, total=True)


def _step_cell(result: QuestionResult, index: int, step: SeatStep) -> Cell:
    if has_no_candidate_left(result, index, step.seat):
        return Phrase("no candidate left")
    return _claim_cell(step, result.question.ids[index])


def _claim_cell(step: SeatStep, party: str) -> Cell:
    for claim in step.claims:
        if claim.list == party:
            ratio = Ratio(claim.numerator, claim.denominator)
            return Strong(ratio) if step.winner == party else ratio
    return "–"


def _condensed_table(result: QuestionResult) -> Table:
    rows = tuple(
        (
            step.seat,
            result.name_of(step.winner),
            _claim_cell(step, step.winner),
            display_name(DECISIONS, step.decided_by),
        )
        for step in result.outcome.steps
    )
    columns = (
        Column(Phrase("Seat"), number=True),
        Column(Phrase("Goes to"), width=2),
        Column(Phrase("Average or remainder"), number=True),
        Column(Phrase("Decided by"), width=1),
    )
    return Table(Phrase("Seats after the quotient; all averages are in the record"), columns, rows)


def _tie_blocks(result: QuestionResult) -> Iterator[Block]:
    tied = [step for step in result.outcome.steps if step.tied]
    if not tied:
        yield prose("No lists were tied for any seat.")
        return
    rows = tuple(
        (
            step.seat,
            _describe_order(result, step.tied),
            result.name_of(step.winner),
            display_name(DECISIONS, step.decided_by),
        )
        for step in tied
    )
    columns = (
        Column(Phrase("Seat")),
        Column(Phrase("Tied lists"), width=2),
        Column(Phrase("Goes to"), width=3),
        Column(Phrase("Decided by"), width=2),
    )
    yield Table(Phrase("Ties and how they were broken"), columns, rows)


def lots_blocks(result: QuestionResult, drawing: Drawing) -> Iterator[Block]:
    """Yield the paragraphs that say how lots were drawn to break a tie, and with what result."""
    if drawing.method == "by-hand":
        yield prose(
            "Lots were drawn by hand. Order drawn: {order}. Drawn and witnessed by: {people}. {remark}",
            order=_describe_order(result, drawing.order),
            people=", ".join(drawing.witnesses),
            remark=drawing.remark,
        )
    else:
        yield prose(
            "Lots were drawn from the secrets of several people: each committed to theirs before any was "
            "revealed, and the order follows from all of them. Order drawn: {order}. Read aloud before they "
            "revealed: {digest}",
            order=_describe_order(result, drawing.order),
            digest=Fingerprint(drawing.announced_digests()[-1]),
        )
        yield Items(tuple(Item(who.name) for who in drawing.attempts[-1].participants))


def _describe_order(result: QuestionResult, order: Sequence[str]) -> Phrase:
    return comma_separated([_label(result, party) for party in order])


def _label(result: QuestionResult, party: str) -> Phrase | str:
    if not result.lists:
        return result.name_of(party)
    return Phrase("list {number}", number=str(result.number_of(party)))

# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes of a vote for lists: votes, strike-outs, seats, who is elected, and the unions' shares.

Spec: DOC-5
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from evote.documents.blocks import (
    Approximation,
    Bar,
    BarChart,
    Block,
    Cell,
    Column,
    Fraction,
    Paragraph,
    Ratio,
    SeatChart,
    Section,
    Strong,
    Table,
    exact_votes,
    number_columns,
    prose,
)
from evote.documents.labels import STRIKE_OUT_RULES, comma_separated
from evote.documents.outcome_text import describe_vacancies
from evote.documents.question_text import describe_joint_list
from evote.documents.record_data import QuestionResult
from evote.documents.seat_allocation import seat_blocks
from evote.manifest import SeatsRule
from evote.phrases import Phrase
from evote.seats.mandates import is_demoted
from evote.seats.unions import union_parts, votes_of_unions


def list_sections(result: QuestionResult, rule: SeatsRule, mandates: Sequence[Block]) -> Iterator[Section]:
    """Yield the sections of a question under the rule `seats`; `mandates` follow the table of the elected."""
    yield Section(_title(result), tuple(_vote_blocks(result)))
    if result.question.strike:
        yield Section(Phrase("Strike-outs"), tuple(_strike_out_blocks(result, rule)))
    if result.outcome.quorum:
        yield Section(Phrase("Allocation of the seats"), tuple(seat_blocks(result, rule)))
    yield Section(Phrase("Elected"), tuple(_elected_blocks(result, mandates)))
    if result.question.strike or any(party.unions for party, _ in result.lists):
        yield Section(Phrase("Votes by union"), tuple(_union_blocks(result)))


def _strike_out_blocks(result: QuestionResult, rule: SeatsRule) -> Iterator[Block]:
    yield prose(
        "A candidate's votes are the list's ballots minus the times that the name was struck out. A list wins seats "
        "with the mean of its candidates' votes."
    )
    means: list[tuple[Cell, ...]] = []
    for index, (party, outcome) in enumerate(result.lists):
        names, struck = len(party.candidates), sum(result.struck(index))
        total = names * outcome.votes - struck
        means.append(
            (result.name_of(party.id), outcome.votes, struck, total, names, Strong(Ratio(total, names)))
        )
    figures = (
        Phrase("Ballots"),
        Phrase("Strike-outs"),
        Phrase("Votes"),
        Phrase("Candidates"),
        Phrase("Mean"),
    )
    columns = (Column(Phrase("List"), width=1), *number_columns(*figures))
    yield Table(Phrase("Mean votes of each list"), columns, means)
    yield Paragraph(STRIKE_OUT_RULES[rule.struck])
    yield from (_candidates_table(result, index) for index in range(len(result.lists)))


def _candidates_table(result: QuestionResult, index: int) -> Table:
    party, ballots, order = result.question.options[index], result.outcome.votes[index], result.order(index)
    rows = [
        (
            str(place + 1),
            candidate.name,
            struck,
            ballots - struck,
            Phrase("yes") if is_demoted(struck, ballots) else "–",
            str(order.index(place) + 1),
        )
        for place, (candidate, struck) in enumerate(zip(party.candidates, result.struck(index), strict=True))
    ]
    figures = (Phrase("Strike-outs"), Phrase("Votes"), Phrase("A tenth or more"), Phrase("Final rank"))
    columns = (Column(Phrase("No.")), Column(Phrase("Candidate"), width=1), *number_columns(*figures))
    return Table(Phrase("Candidates of list {list}", list=result.name_of(party.id)), columns, rows)


def _title(result: QuestionResult) -> Phrase:
    """Return the title of the table of lists: ballots if names can be struck out, otherwise votes."""
    return Phrase("Ballots by list") if result.question.strike else Phrase("Votes by list")


def _vote_blocks(result: QuestionResult) -> Iterator[Block]:
    total = result.outcome.votes_cast
    rows: list[tuple[Cell, ...]] = []
    bars = []
    for number, (party, outcome) in enumerate(result.lists, 1):
        name = party.name if party.affiliation == party.name else f"{party.name} ({party.affiliation})"
        share = Approximation(outcome.votes, total, percent=True)
        rows.append((str(number), name, outcome.votes, Fraction(outcome.votes, total), share))
        bars.append(Bar(number, party.name, outcome.votes, share, seats=bool(outcome.seats)))
    rows.append(
        ("", Phrase("Valid votes"), total, Fraction(total, total), Approximation(total, total, percent=True))
    )
    columns = (
        Column(Phrase("No.")),
        Column(Phrase("List"), width=1),
        Column(Phrase("Ballots") if result.question.strike else Phrase("Votes"), number=True),
        *number_columns(Phrase("Exact share"), Phrase("Percentage")),
    )
    in_order = Phrase("Votes for each list, in the sealed order of the lists")
    yield Table(_title(result) if result.question.strike else in_order, columns, rows, total=True)
    yield BarChart(_title(result), tuple(bars))


def _elected_blocks(result: QuestionResult, mandates: Sequence[Block]) -> Iterator[Block]:
    rows: list[tuple[Cell, ...]] = []
    for index, (party, outcome) in enumerate(result.lists):
        places = zip(outcome.elected, result.elected_places(index), strict=False)
        rows += [(name, str(place + 1), result.name_of(party.id)) for name, place in places]
    columns = (
        Column(Phrase("Name"), width=4),
        Column(Phrase("Place on the list")),
        Column(Phrase("List"), width=6),
    )
    yield Table(Phrase("Elected"), columns, rows) if rows else prose("Nobody is elected.")
    yield from mandates
    if rows:
        yield _seat_chart(result)
    if result.outcome.vacant:
        yield Paragraph(describe_vacancies(result.question, result.outcome.vacant))


def _seat_chart(result: QuestionResult) -> SeatChart:
    seats, words = list[int](), list[Phrase]()
    for number, (_, outcome) in enumerate(result.lists, 1):
        if outcome.seats:
            seats += [number] * outcome.seats
            words.append(Phrase("list {list}: {number}", list=str(number), number=outcome.seats))
    if result.outcome.vacant:
        seats += [0] * result.outcome.vacant
        words.append(Phrase("vacant: {number}", number=result.outcome.vacant))
    return SeatChart(
        Phrase("The seats, each with the number of its list"), tuple(seats), comma_separated(words)
    )


def _union_blocks(result: QuestionResult) -> Iterator[Block]:
    if result.outcome.struck:
        yield prose("A union's votes are the ballots for its lists, whatever names were struck out.")
    for party in result.question.options:
        yield from (
            prose("{list} – {split}", list=party.name, split=split) for split in describe_joint_list(party)
        )
    if shared := result.question.shared_affiliations:
        yield prose("Separate lists of one affiliation are not added up: {unions}.", unions=", ".join(shared))
    columns = (Column(Phrase("Union"), width=1), *number_columns(Phrase("Votes"), Phrase("Percentage")))
    found = votes_of_unions(list(zip(result.outcome.votes, union_parts(result.question), strict=True)))
    rows = tuple(
        (
            union,
            exact_votes(votes),
            Approximation(votes.numerator, votes.denominator * result.outcome.votes_cast, percent=True),
        )
        for union, votes in found.items()
    )
    yield Table(Phrase("Votes by union"), columns, rows)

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
    prose,
)
from evote.documents.labels import STRIKE_OUT_RULES, comma_separated
from evote.documents.outcome_text import describe_vacancies
from evote.documents.question_text import describe_joint_list
from evote.documents.record_data import QuestionResult
from evote.documents.seat_allocation import seat_blocks
from evote.manifest import SeatsRule
from evote.phrases import Phrase
from evote.seats.strike_outs import is_demoted
from evote.seats.unions import union_parts, votes_of_unions


def list_sections(one: QuestionResult, rule: SeatsRule, mandates: Sequence[Block]) -> Iterator[Section]:
    """Yield the sections of a question under the rule `seats`; `mandates` follow the table of the elected."""
    yield Section(_title(one), tuple(_vote_blocks(one)))
    if one.question.strike:
        yield Section(Phrase("Strike-outs"), tuple(_strike_out_blocks(one, rule)))
    if one.outcome.quorum:
        yield Section(Phrase("Allocation of the seats"), tuple(seat_blocks(one, rule)))
    yield Section(Phrase("Elected"), tuple(_elected_blocks(one, mandates)))
    if one.question.strike or any(party.unions for party, _ in one.lists):
        yield Section(Phrase("Votes by union"), tuple(_union_blocks(one)))


def _strike_out_blocks(one: QuestionResult, rule: SeatsRule) -> Iterator[Block]:
    yield prose(
        "A candidate's votes are the list's ballots minus the times that the name was struck out. A list wins seats "
        "with the mean of its candidates' votes."
    )
    means: list[tuple[Cell, ...]] = []
    for index, (party, outcome) in enumerate(one.lists):
        names, struck = len(party.candidates), sum(one.struck(index))
        total = names * outcome.votes - struck
        means.append(
            (one.name_of(party.id), outcome.votes, struck, total, names, Strong(Ratio(total, names)))
        )
    figures = (
        Phrase("Ballots"),
        Phrase("Strike-outs"),
        Phrase("Votes"),
        Phrase("Candidates"),
        Phrase("Mean"),
    )
    columns = (Column(Phrase("List"), width=1), *(Column(title, number=True) for title in figures))
    yield Table(Phrase("Mean votes of each list"), columns, means)
    yield Paragraph(STRIKE_OUT_RULES[rule.struck])
    yield from (_candidates_table(one, index) for index in range(len(one.lists)))


def _candidates_table(one: QuestionResult, index: int) -> Table:
    party, ballots, order = one.question.options[index], one.outcome.votes[index], one.order(index)
    rows = [
        (
            str(place + 1),
            candidate.name,
            struck,
            ballots - struck,
            Phrase("yes") if is_demoted(struck, ballots) else "–",
            str(order.index(place) + 1),
        )
        for place, (candidate, struck) in enumerate(zip(party.candidates, one.struck(index), strict=True))
    ]
    figures = (Phrase("Strike-outs"), Phrase("Votes"), Phrase("A tenth or more"), Phrase("Final rank"))
    columns = (
        Column(Phrase("No.")),
        Column(Phrase("Candidate"), width=1),
        *(Column(title, number=True) for title in figures),
    )
    return Table(Phrase("Candidates of list {list}", list=one.name_of(party.id)), columns, rows)


def _title(one: QuestionResult) -> Phrase:
    """With strike-outs a list's votes are not its ballots."""
    return Phrase("Ballots by list") if one.question.strike else Phrase("Votes by list")


def _vote_blocks(one: QuestionResult) -> Iterator[Block]:
    total = one.outcome.votes_cast
    rows: list[tuple[Cell, ...]] = []
    bars = []
    for number, (party, outcome) in enumerate(one.lists, 1):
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
        Column(Phrase("Ballots") if one.question.strike else Phrase("Votes"), number=True),
        Column(Phrase("Exact share"), number=True),
        Column(Phrase("Percentage"), number=True),
    )
    in_order = Phrase("Votes for each list, in the sealed order of the lists")
    yield Table(_title(one) if one.question.strike else in_order, columns, rows, total=True)
    yield BarChart(_title(one), tuple(bars))


def _elected_blocks(one: QuestionResult, mandates: Sequence[Block]) -> Iterator[Block]:
    rows: list[tuple[Cell, ...]] = []
    for index, (party, outcome) in enumerate(one.lists):
        places = zip(outcome.elected, one.elected_places(index), strict=False)
        rows += [(name, str(place + 1), one.name_of(party.id)) for name, place in places]
    columns = (
        Column(Phrase("Name"), width=4),
        Column(Phrase("Place on the list")),
        Column(Phrase("List"), width=6),
    )
    yield Table(Phrase("Elected"), columns, rows) if rows else prose("Nobody is elected.")
    yield from mandates
    if rows:
        yield _seat_chart(one)
    if one.outcome.vacant:
        yield Paragraph(describe_vacancies(one.question, one.outcome.vacant))


def _seat_chart(one: QuestionResult) -> SeatChart:
    seats, words = list[int](), list[Phrase]()
    for number, (_, outcome) in enumerate(one.lists, 1):
        if outcome.seats:
            seats += [number] * outcome.seats
            words.append(Phrase("list {list}: {number}", list=str(number), number=outcome.seats))
    if one.outcome.vacant:
        seats += [0] * one.outcome.vacant
        words.append(Phrase("vacant: {number}", number=one.outcome.vacant))
    return SeatChart(
        Phrase("The seats, each with the number of its list"), tuple(seats), comma_separated(words)
    )


def _union_blocks(one: QuestionResult) -> Iterator[Block]:
    if one.outcome.struck:
        yield prose("A union's votes are the ballots for its lists, whatever names were struck out.")
    for party in one.question.options:
        yield from (
            prose("{list} – {split}", list=party.name, split=split) for split in describe_joint_list(party)
        )
    if shared := one.question.shared_affiliations:
        yield prose("Separate lists of one affiliation are not added up: {unions}.", unions=", ".join(shared))
    columns = (
        Column(Phrase("Union"), width=1),
        Column(Phrase("Votes"), number=True),
        Column(Phrase("Percentage"), number=True),
    )
    found = votes_of_unions(list(zip(one.outcome.votes, union_parts(one.question), strict=True)))
    rows = tuple(
        (
            union,
            exact_votes(votes),
            Approximation(votes.numerator, votes.denominator * one.outcome.votes_cast, percent=True),
        )
        for union, votes in found.items()
    )
    yield Table(Phrase("Votes by union"), columns, rows)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes of one contest: turnout, votes, seats step by step, who is elected.

Spec: DOC-5
"""

from __future__ import annotations

from collections.abc import Iterator

from evote.documents.blocks import (
    Aid,
    Bar,
    BarChart,
    Block,
    Cell,
    Chapter,
    Column,
    Fraction,
    Moment,
    Paragraph,
    Ratio,
    SeatChart,
    Section,
    Strong,
    Table,
    TurnoutByDay,
    fingerprint_table,
    prose,
)
from evote.documents.bureau import incident_blocks, observations, signature_places
from evote.documents.reading import ContestReading, Reading
from evote.documents.seating import seat_blocks
from evote.documents.words import MACHINES, ROLES, joined, word
from evote.phrases import Phrase

_FIGURES = (Column(Phrase("Figure"), width=1), Column(Phrase("Number"), number=True))


def contest_chapter(reading: Reading, one: ContestReading) -> Chapter:
    """Return the minutes of a contest as a chapter.

    Spec: DOC-5
    """
    minutes = one.minutes
    sections = [Section(Phrase("Turnout and votes"), tuple(_figures(reading, one)))]
    if not one.outcome.withheld:
        sections += [
            Section(Phrase("Votes by list"), tuple(_votes(one))),
            Section(Phrase("Allocation of the seats"), tuple(seat_blocks(one))),
            Section(Phrase("Elected"), tuple(_elected(one))),
        ]
        if any(union.unions for union in one.contest.lists):
            sections.append(Section(Phrase("Votes by union"), tuple(_unions(one))))
    sections += [
        Section(Phrase("Turnout by hour"), tuple(_hours(one))),
        Section(Phrase("Incidents and changes"), tuple(incident_blocks(reading, one.contest.id))),
        Section(Phrase("Key holders and fingerprints"), tuple(_proof(one))),
        Section(Phrase("Observations and complaints"), tuple(observations(reading))),
        Section(Phrase("Signatures of the bureau"), tuple(signature_places(reading))),
    ]
    return Chapter(
        Phrase("Minutes of the count"),
        minutes.title,
        (minutes.body, minutes.college),
        (Paragraph(_what_was_done(one)),),
        tuple(sections),
    )


def _what_was_done(one: ContestReading) -> Phrase:
    """Say what the bureau opened, in one paragraph."""
    hours = {"opened": Moment(one.minutes.opened), "closed": Moment(one.minutes.closed)}
    if one.outcome.withheld:
        return Phrase(
            "The electronic vote was open from {opened} to {closed}. Nothing in this contest was opened. The figures "
            "below follow from the public record of the election, and anybody can recompute them.",
            **hours,
        )
    return Phrase(
        "The electronic vote was open from {opened} to {closed}. After it was closed, the bureau opened the "
        "sum of the encrypted ballots; no ballot was opened individually. The figures below follow from the "
        "public record of the election, and anybody can recompute them.",
        **hours,
    )


def _figures(reading: Reading, one: ContestReading) -> Iterator[Block]:
    minutes = one.minutes
    rows: list[tuple[Cell, ...]] = [
        (Phrase("Registered voters"), minutes.registered),
        (Phrase("Voters (attendance marks)"), minutes.voters),
        (Phrase("Turnout"), Ratio(minutes.voters, minutes.registered, percent=True)),
    ]
    if minutes.weight != minutes.voters:
        rows.append((Phrase("Weight of the voters' votes"), minutes.weight))
    if not one.outcome.withheld:
        rows += [
            (Phrase("Blank votes"), one.outcome.blank),
            (Phrase("Votes cast (blank votes not counted)"), Strong(one.outcome.votes_cast)),
        ]
    yield Table(Phrase("Turnout and votes"), _FIGURES, rows)
    if one.outcome.withheld:
        yield Paragraph(_why_withheld(minutes.voters < reading.election.manifest.counting.minimum))
    else:
        yield _reconciliation(one)


def _reconciliation(one: ContestReading) -> Paragraph:
    """Say whether the votes add up to the attendance marks."""
    cast, blank, weight = one.outcome.votes_cast, one.outcome.blank, one.minutes.weight
    figures = {"cast": cast, "blank": blank, "weight": weight}
    if cast + blank != weight:
        return prose(
            "Votes cast and blank votes do NOT add up to the weight of those who voted: {cast} + {blank}, "
            "against {weight}.",
            **figures,
        )
    if weight != one.minutes.voters:
        return prose(
            "Votes cast and blank votes add up to the weight of those who voted: {cast} + {blank} = {weight}.",
            **figures,
        )
    return prose(
        "Votes cast and blank votes add up to the attendance marks: {cast} + {blank} = {weight}.", **figures
    )


def _why_withheld(few: bool) -> Phrase:
    """Say why a contest was not opened: few ballots in all, or few of some weight.

    Spec: SUM-2, WGT-6
    """
    if few:
        return Phrase(
            "Fewer ballots were cast than the sealed minimum. Under the counting plan, they were not "
            "opened: this contest has no result and its seats remain vacant."
        )
    return Phrase(
        "Fewer ballots of one weight were cast than the sealed minimum, so the result could reveal how these people "
        "voted. Under the counting plan, no ballot was opened: this contest has no result and its seats remain vacant."
    )


def _votes(one: ContestReading) -> Iterator[Block]:
    total = one.outcome.votes_cast
    rows: list[tuple[Cell, ...]] = []
    bars = []
    for number, (party, outcome) in enumerate(one.lists, 1):
        name = party.name if party.affiliation == party.name else f"{party.name} ({party.affiliation})"
        share = Aid(outcome.votes, total, percent=True)
        rows.append((str(number), name, outcome.votes, Fraction(outcome.votes, total), share))
        bars.append(Bar(number, party.name, outcome.votes, share))
    rows.append(("", Phrase("Votes cast"), total, Fraction(total, total), Aid(total, total, percent=True)))
    columns = (
        Column(Phrase("No.")),
        Column(Phrase("List"), width=1),
        Column(Phrase("Votes"), number=True),
        Column(Phrase("Exact share"), number=True),
        Column(Phrase("Percentage"), number=True),
    )
    yield Table(Phrase("Votes for each list, in the sealed order of the lists"), columns, rows, total=True)
    yield BarChart(Phrase("Votes by list"), tuple(bars))


def _elected(one: ContestReading) -> Iterator[Block]:
    rows: list[tuple[Cell, ...]] = []
    for number, (party, outcome) in enumerate(one.lists, 1):
        rows += [
            (name, str(place), f"{number}. {party.name}") for place, name in enumerate(outcome.elected, 1)
        ]
    columns = (
        Column(Phrase("Elected"), width=4),
        Column(Phrase("Place on the list")),
        Column(Phrase("List"), width=6),
    )
    if rows:
        yield Table(Phrase("Elected candidates, list by list, in the order of their list"), columns, rows)
    else:
        yield prose("Nobody is elected.")
    yield _seat_chart(one)
    if one.outcome.vacant:
        yield Paragraph(
            Phrase("{number} seat remains vacant.", "{number} seats remain vacant.", one.outcome.vacant)
        )


def _seat_chart(one: ContestReading) -> SeatChart:
    seats, words = list[int](), list[Phrase]()
    for number, (_, outcome) in enumerate(one.lists, 1):
        if outcome.seats:
            seats += [number] * outcome.seats
            words.append(Phrase("list {list}: {number}", list=str(number), number=outcome.seats))
    if one.outcome.vacant:
        seats += [0] * one.outcome.vacant
        words.append(Phrase("vacant: {number}", number=one.outcome.vacant))
    return SeatChart(Phrase("The seats, each with the number of its list"), tuple(seats), joined(words))


def _unions(one: ContestReading) -> Iterator[Block]:
    yield prose(
        "Votes for a common list are divided among its unions in the proportions published with the list."
    )
    for party, _ in one.lists:
        if party.unions:
            key = joined([Phrase("{union} {parts}", union=u.name, parts=u.parts) for u in party.unions])
            yield prose("{list}: {key}", list=party.name, key=key)
    total = one.outcome.votes_cast
    columns = (
        Column(Phrase("Union"), width=1),
        Column(Phrase("Exact votes"), number=True),
        Column(Phrase("As a decimal"), number=True),
        Column(Phrase("Percentage"), number=True),
    )
    rows = tuple(
        (
            union.union,
            union.numerator if union.denominator == 1 else Fraction(union.numerator, union.denominator),
            Aid(union.numerator, union.denominator),
            Aid(union.numerator, union.denominator * total, percent=True),
        )
        for union in one.outcome.unions
    )
    yield Table(Phrase("Votes for each union, across all lists"), columns, rows)


def _hours(one: ContestReading) -> Iterator[Block]:
    yield Paragraph(
        Phrase("Hours with few voters are merged with the following ones, so that nobody can be identified."),
        note=True,
    )
    yield TurnoutByDay(one.minutes.turnout)


def _proof(one: ContestReading) -> Iterator[Block]:
    minutes = one.minutes
    holders = tuple(
        (holder.name, word(ROLES, holder.role), word(MACHINES, holder.machine))
        for holder in minutes.key_holders
    )
    if holders:
        yield Table(
            Phrase("Members of the bureau whose key shares opened the result"),
            (
                Column(Phrase("Name"), width=2),
                Column(Phrase("Role"), width=2),
                Column(Phrase("Machine used"), width=2),
            ),
            holders,
        )
    else:
        yield prose("No ballot had to be opened, and no key share was used.")
    yield fingerprint_table(
        Phrase("Fingerprints"),
        (Phrase("Election"), minutes.election),
        (Phrase("Manifest"), minutes.manifest),
        (Phrase("Public key"), minutes.keys),
        (Phrase("Ballot box at the closing"), minutes.closing_root),
        (Phrase("Minutes of this contest"), minutes.digest()),
        (Phrase("Software"), minutes.software.digest),
    )

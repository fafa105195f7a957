# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole document of minutes: contests, operations, proof, and why it may not be valid.

Spec: DOC-4
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from evote.documents.blocks import (
    Block,
    Caution,
    Cell,
    Chapter,
    Column,
    Paper,
    Paragraph,
    Ratio,
    Table,
    fingerprint_table,
)
from evote.documents.contest import contest_chapter
from evote.documents.operations import operations_chapter
from evote.documents.proof import proof_chapter
from evote.documents.reading import ContestReading, Reading
from evote.documents.telling import in_sentences, verdict
from evote.phrases import Phrase


def minutes_paper(
    reading: Reading, contests: Sequence[str] | None = None, *, operations: bool = True
) -> Paper:
    """Return the minutes of the given contests (default: all); an unknown id is refused (MAN-1).

    Spec: DOC-4
    """
    manifest = reading.election.manifest
    chosen = reading.contests if contests is None else [reading.contest(one) for one in contests]
    chapters: list[Chapter] = [contest_chapter(reading, one) for one in chosen]
    if operations:
        chapters.append(operations_chapter(reading))
    chapters.append(proof_chapter(reading))
    return Paper(
        title=Phrase("Minutes of the election"),
        event=manifest.event,
        election=manifest.title,
        cautions=tuple(cautions(reading)),
        lead=tuple(_lead(reading)),
        chapters=tuple(chapters),
        fingerprint=reading.election.id,
    )


def cautions(reading: Reading) -> Iterator[Caution]:
    """Yield the reasons why a document is not the valid, signed minutes of a real election.

    Spec: DOC-4
    """
    if reading.election.manifest.mode == "TEST":
        yield Caution(Phrase("TEST"), Phrase("This is a test election: it binds nobody."))
    if not reading.ended:
        yield Caution(Phrase("DRAFT"), Phrase("The election record is not final yet."))
    if reading.act is None or not reading.act.signatures:
        yield Caution(Phrase("NOT SIGNED"), Phrase("The bureau has not signed the minutes electronically."))
    if not reading.report.verified:
        yield Caution(
            Phrase("NOT VERIFIED"),
            Phrase("The record could not be fully verified; the annex says what is wrong."),
        )


def _lead(reading: Reading) -> Iterator[Block]:
    yield _contests(reading)
    elected = _elected_rows(reading)
    struck = any(one.strike for one in reading.election.manifest.questions.values())
    if elected:
        yield Table(
            Phrase("Lists with seats, and who is elected"),
            (
                Column(Phrase("Contest"), width=3),
                Column(Phrase("List"), width=6),
                Column(Phrase("Ballots") if struck else Phrase("Votes"), number=True),
                Column(Phrase("Seats"), number=True),
                Column(Phrase("Elected"), width=5),
            ),
            elected,
        )
    if decided := list(_decided_rows(reading)):
        columns = (Column(Phrase("Question"), width=1), Column(Phrase("Result"), width=1))
        yield Table(Phrase("What was decided"), columns, decided)
    yield fingerprint_table(
        Phrase("To compare aloud"),
        (Phrase("Election"), reading.election.id),
        (Phrase("Ballot box at the closing"), reading.checkpoint.root),
    )
    yield Paragraph(
        Phrase(
            "This document follows from the public record of the election alone: anybody who has a copy can "
            "regenerate it and compare. Exact fractions precede decimals, which are rounded where marked "
            "'≈'. Encryption parameters: {parameters}.",
            parameters=reading.election.manifest.parameters,
        ),
        note=True,
    )


def _contests(reading: Reading) -> Table:
    return Table(
        Phrase("All contests"),
        (
            Column(Phrase("Contest"), width=1),
            Column(Phrase("Registered"), number=True),
            Column(Phrase("Voters"), number=True),
            Column(Phrase("Turnout"), number=True),
            Column(Phrase("Blank"), number=True),
            Column(Phrase("Valid votes"), number=True),
            Column(Phrase("Seats filled"), number=True),
        ),
        tuple(_contest_row(one) for one in reading.contests),
    )


def _contest_row(one: ContestReading) -> tuple[Cell, ...]:
    minutes, questions = one.minutes, one.questions
    single = questions[0].outcome if len(questions) == 1 and not one.outcome.withheld else None
    seats, vacant = (
        sum(each.question.seats for each in questions),
        sum(each.outcome.vacant for each in questions),
    )
    return (
        one.contest.title,
        minutes.registered,
        minutes.voters,
        Ratio(minutes.voters, minutes.registered, percent=True),
        single.blank if single else "–",
        single.votes_cast if single else "–",
        Phrase("{filled} of {seats}", filled=seats - vacant, seats=seats) if seats else "–",
    )


def _elected_rows(reading: Reading) -> tuple[tuple[Cell, ...], ...]:
    return tuple(
        (
            each.question.title,
            each.name_of(party.id),
            outcome.votes,
            outcome.seats,
            ", ".join(outcome.elected),
        )
        for one in reading.contests
        for each in one.questions
        for party, outcome in each.lists
        if outcome.seats
    )


def _decided_rows(reading: Reading) -> Iterator[tuple[Cell, ...]]:
    """Yield the verdicts that the table of lists does not show."""
    for each in (each for one in reading.contests if not one.outcome.withheld for each in one.questions):
        decided = list(verdict(each.question, each.outcome))
        if decided and not (each.lists and each.outcome.quorum):
            yield each.question.title, in_sentences(decided)

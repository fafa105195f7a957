# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole document of minutes: contests, operations, proof, and why it may not be valid.

Spec: DOC-4
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from evote.documents.blocks import (
    Approximation,
    Block,
    Caution,
    Cell,
    Chapter,
    Column,
    Lines,
    Paragraph,
    Printout,
    Strong,
    Table,
    exact_votes,
    fingerprint_table,
)
from evote.documents.contest_minutes import contest_chapter, turnout
from evote.documents.operations_minutes import operations_chapter
from evote.documents.outcome_text import (
    describe_candidate_tie,
    describe_list_ties,
    describe_valid_votes,
    describe_verdict,
)
from evote.documents.proof_annex import proof_chapter
from evote.documents.question_text import contest_name, describe_seats, describe_second_round, elects_pairs
from evote.documents.record_data import ContestResult, RecordContents
from evote.documents.works_council import (
    audience_title,
    describe_audience_basis,
    describe_double_mandates,
    describe_passed_over,
)
from evote.manifest import Question
from evote.phrases import Phrase
from evote.seats.audience import UnionAudience, union_audience


def minutes_printout(
    reading: RecordContents, contests: Sequence[str] | None = None, *, operations: bool = True
) -> Printout:
    """Return the minutes of the given contests (default: all); an unknown id is refused (MAN-1).

    Spec: DOC-4
    """
    manifest = reading.election.manifest
    chosen = reading.contests if contests is None else [reading.contest(one) for one in contests]
    chapters: list[Chapter] = [contest_chapter(reading, one) for one in chosen]
    if operations:
        chapters.append(operations_chapter(reading))
    chapters.append(proof_chapter(reading))
    return Printout(
        title=Phrase("Minutes of the election"),
        event=manifest.event,
        election=manifest.title,
        cautions=tuple(cautions(reading)),
        lead=tuple(_first_page(reading)),
        chapters=tuple(chapters),
        fingerprint=reading.election.id,
    )


def cautions(reading: RecordContents) -> Iterator[Caution]:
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


def _first_page(reading: RecordContents) -> Iterator[Block]:
    manifest = reading.election.manifest
    yield from (
        Paragraph(one, kind="warning") for one in describe_double_mandates(manifest, reading.outcomes)
    )
    yield from map(Paragraph, describe_second_round(manifest))
    yield _contests_table(reading)
    struck = any(one.strike for one in manifest.questions.values())
    if elected := _elected_rows(reading):
        yield Table(
            Phrase("Elected, list by list"),
            (
                Column(Phrase("Contest"), width=4),
                Column(Phrase("List"), width=5),
                Column(Phrase("Ballots") if struck else Phrase("Votes"), number=True),
                Column(Phrase("Seats"), number=True),
                Column(Phrase("Elected"), width=5),
            ),
            elected,
        )
    if decided := list(_decided_rows(reading)):
        subject = Phrase("Contest" if elected or struck else "Question")
        columns = (Column(subject, width=2), Column(Phrase("Result"), width=3))
        yield Table(Phrase("Other results" if elected else "What was decided"), columns, decided)
    yield from _audience_blocks(reading)
    yield Paragraph(
        Phrase(
            "This document follows from the public record of the election alone: anybody who has a copy can "
            "regenerate it and compare. Exact fractions precede decimals, which are rounded where marked "
            "'≈'. Encryption parameters: {parameters}.",
            parameters=reading.election.manifest.parameters,
        ),
        kind="note",
    )
    yield fingerprint_table(
        Phrase("To compare aloud"),
        (Phrase("Election"), reading.election.id),
        (Phrase("Ballot box at the closing"), reading.checkpoint.root),
    )


def _contests_table(reading: RecordContents) -> Table:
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
        tuple(_contest_row(reading, one) for one in reading.contests),
    )


def _contest_row(reading: RecordContents, one: ContestResult) -> tuple[Cell, ...]:
    first, *others = questions = one.questions
    plain = not (others or one.outcome.withheld or any(describe_valid_votes(first.question)))
    stood = one.contest.has_candidates
    seats = sum(each.question.seats for each in questions)
    filled = seats - sum(each.outcome.vacant for each in questions)
    pairs = [each.question for each in questions if elects_pairs(each.question)]
    places = (
        describe_seats(pairs[0], seats) if pairs and sum(each.seats for each in pairs) == seats else seats
    )
    return (
        contest_name(reading.election.manifest, one.contest.id),
        one.minutes.registered,
        one.minutes.voters if stood else "–",
        turnout(one) if stood else "–",
        first.outcome.blank if plain and stood else "–",
        first.outcome.votes_cast if plain and stood else "–",
        Phrase("{filled} of {seats}", filled=filled, seats=places) if seats else "–",
    )


def _question_label(reading: RecordContents, one: ContestResult, question: Question) -> Phrase | str:
    """Name a question, with its contest if that is needed to tell it from another."""
    manifest = reading.election.manifest
    name = contest_name(manifest, one.contest.id)
    if question.title == one.contest.title:
        return name
    alike = sum(each.title == question.title for each in manifest.questions.values())
    return Phrase("{name}: {detail}", name=name, detail=question.title) if alike > 1 else question.title


def _elected_rows(reading: RecordContents) -> tuple[tuple[Cell, ...], ...]:
    return tuple(
        (
            _question_label(reading, one, each.question),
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


def _decided_rows(reading: RecordContents) -> Iterator[tuple[Cell, ...]]:
    """Yield the results that the table of lists does not show."""
    for one in reading.contests:
        if one.is_withheld:
            yield contest_name(reading.election.manifest, one.contest.id), Phrase("Too few ballots to open.")
            continue
        for each in one.questions:
            if any(outcome.won for _, outcome in each.lists):
                said = (
                    *describe_list_ties(each.question, each.outcome),
                    *describe_passed_over(one.contest, one.outcome),
                )
            else:
                said = (
                    *describe_verdict(each.question, each.outcome, each.registered),
                    *describe_candidate_tie(each.question, each.outcome),
                    *describe_valid_votes(each.question),
                )
            if said:
                yield _question_label(reading, one, each.question), Lines(said)


def _audience_blocks(reading: RecordContents) -> Iterator[Block]:
    manifest = reading.election.manifest
    audience = union_audience(manifest, reading.outcomes)
    if audience is None:
        return
    if audience.valid:
        titles = (
            Phrase("Votes"),
            Phrase("Audience"),
            Phrase("At least 10%"),
            Phrase("Weight"),
            Phrase("Over 30%"),
            Phrase("Over 50%"),
        )
        columns = (Column(Phrase("Union"), width=1), *(Column(title, number=True) for title in titles))
        yield Table(audience_title(), columns, [_union_row(one) for one in audience.unions])
    if audience.valid or audience.withheld:
        yield Paragraph(describe_audience_basis(manifest, audience))


def _union_row(one: UnionAudience) -> tuple[Cell, ...]:
    def said(reached: bool) -> Cell:
        return Strong(Phrase("yes")) if reached else Phrase("no")

    share, weight = (
        Approximation(*part.as_integer_ratio(), percent=True) for part in (one.share, one.weight)
    )
    weighed = (weight, said(one.exceeds_30), said(one.exceeds_50)) if one.reaches_10 else ("–",) * 3
    return (one.union, exact_votes(one.votes), share, said(one.reaches_10), *weighed)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Assembling the minutes: a summary, a chapter per contest, the operations, the proof annex, and validity stamps.

Spec: DOC-4, DOC-6
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from evote.documents.building_blocks import (
    Approximation,
    Block,
    Caution,
    Cell,
    Column,
    Lines,
    Paragraph,
    Printout,
    Strong,
    Table,
    exact_votes,
    fingerprint_table,
    mode_cautions,
    number_columns,
)
from evote.documents.contest_minutes import contest_chapter, turnout
from evote.documents.operations_minutes import operations_chapter
from evote.documents.outcome_text import (
    describe_candidate_tie,
    describe_list_ties,
    describe_valid_votes,
    describe_weighting,
)
from evote.documents.paper_minutes import paper_notices
from evote.documents.proof_annex import proof_chapter
from evote.documents.question_text import (
    contest_name,
    describe_seats,
    describe_second_round,
    elects_pairs,
    fills_seats,
)
from evote.documents.record_reader import ContestResult, RecordContents
from evote.documents.short_minutes import annex, has_short_minutes, signature_page
from evote.documents.voting_options_text import describe_ending, describe_options_used
from evote.documents.works_council_results_text import (
    audience_title,
    describe_audience_basis,
    describe_double_mandates,
    describe_seat_changes,
)
from evote.manifest import Question
from evote.manifest.voting_options import describe_regime
from evote.phrases import Phrase
from evote.seats.trade_union_vote_shares import UnionAudience, union_audience


def minutes_printout(
    reading: RecordContents, contests: Sequence[str] | None = None, *, operations: bool = True
) -> Printout:
    """Return the printable minutes of the election, covering the given contests (default: all).

    The whole minutes take the short form where the election allows it.
    An unknown contest id raises `ParameterError` (MAN-1).

    Spec: DOC-4
    """
    is_short = contests is None and operations and has_short_minutes(reading.election.manifest)
    if is_short:
        chapters = [annex(reading, proof_chapter(reading, lists_checks=not reading.report.verified).sections)]
    else:
        chosen = reading.contests if contests is None else [reading.contest(contest) for contest in contests]
        chapters = [contest_chapter(reading, counted) for counted in chosen]
        if operations:
            chapters.append(operations_chapter(reading))
        chapters.append(proof_chapter(reading))
    return Printout(
        title=Phrase("Minutes of the election"),
        election=reading.election,
        cautions=tuple(cautions(reading)),
        lead=(*_warnings(reading), *(signature_page if is_short else _first_page)(reading)),
        chapters=tuple(chapters),
        compact=is_short,
    )


def cautions(reading: RecordContents) -> Iterator[Caution]:
    """Yield the reasons why a document is not the valid, signed minutes of a real election.

    Spec: DOC-4
    """
    yield from mode_cautions(reading.election)
    if not reading.ended:
        yield Caution(Phrase("DRAFT"), Phrase("The election record is not final yet."))
    if reading.act is None or not reading.act.signatures:
        yield Caution(
            Phrase("NOT SIGNED"),
            Phrase("The server has not signed the minutes.")
            if reading.is_server_held
            else Phrase("The committee has not signed the minutes electronically."),
        )
    if not reading.report.verified:
        yield Caution(
            Phrase("NOT VERIFIED"),
            Phrase("The record could not be fully verified; the annex says what is wrong."),
        )


def _warnings(reading: RecordContents) -> Iterator[Block]:
    manifest = reading.election.manifest
    if reading.is_server_held:  # RMT-21
        yield Paragraph(Phrase("The operator of this site can read individual votes."), kind="warning")
    yield from (
        Paragraph(warning, kind="warning") for warning in describe_double_mandates(manifest, reading.outcomes)
    )


def _first_page(reading: RecordContents) -> Iterator[Block]:
    manifest = reading.election.manifest
    course = (
        *describe_regime(manifest),
        *describe_second_round(manifest),
        *describe_ending(reading),
        *describe_options_used(manifest),
    )
    yield from map(Paragraph, course)
    yield from paper_notices(reading, reading.contests)
    yield _contests_table(reading)
    yield from _voters_by_channel(reading)
    struck = any(question.strike for question in manifest.questions.values())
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
        Phrase("Fingerprints" if reading.is_server_held else "To compare aloud"),
        (Phrase("Election"), reading.election.id),
        (Phrase("Ballot box at the closing"), reading.checkpoint.root),
    )


def _contests_table(reading: RecordContents) -> Table:
    return Table(
        Phrase("All contests"),
        (
            Column(Phrase("Contest"), width=1),
            *number_columns(
                Phrase("Registered"),
                Phrase("Voters"),
                Phrase("Turnout"),
                Phrase("Blank\nand void" if reading.paper_entries else "Blank"),
                Phrase("Valid votes"),
                Phrase("Seats filled"),
            ),
        ),
        tuple(_contest_row(reading, counted) for counted in reading.contests),
    )


def _voters_by_channel(reading: RecordContents) -> Iterator[Block]:
    rows = [
        (
            contest_name(reading.election.manifest, counted.contest.id),
            paper.ballots,
            paper.last.count.envelopes,
            counted.minutes.voters,
        )
        for counted in reading.contests
        if (paper := counted.minutes.paper)
    ]
    if rows:
        columns = (
            Column(Phrase("Contest"), width=1),
            *number_columns(Phrase("Electronic"), Phrase("Paper"), Phrase("Total")),
        )
        yield Table(Phrase("Voters (electronic ballots and envelopes)"), columns, rows)


def _contest_row(reading: RecordContents, counted: ContestResult) -> tuple[Cell, ...]:
    first, *others = questions = counted.questions
    plain = not (others or counted.outcome.withheld or any(describe_valid_votes(first.question)))
    stood = counted.contest.has_candidates
    electing = [result for result in questions if fills_seats(result.question)]
    seats = sum(result.question.seats for result in electing)
    filled = seats - sum(result.outcome.vacant for result in electing)
    pairs = [result.question for result in questions if elects_pairs(result.question)]
    places = (
        describe_seats(pairs[0], seats)
        if pairs and sum(question.seats for question in pairs) == seats
        else seats
    )
    return (
        contest_name(reading.election.manifest, counted.contest.id),
        counted.minutes.registered,
        counted.minutes.voters if stood else "–",
        _turnout_cell(counted) if stood else "–",
        first.outcome.blank if plain and stood else "–",
        first.outcome.votes_cast if plain and stood else "–",
        Phrase("{filled} of {seats}", filled=filled, seats=places) if seats else "–",
    )


def _turnout_cell(counted: ContestResult) -> Cell:
    if not counted.is_weighted:
        return turnout(counted)
    people, votes = (Phrase("{text}", text=turnout(counted, in_votes=each)) for each in (False, True))
    return Lines((people, Phrase("in votes:"), votes))


def _question_label(reading: RecordContents, counted: ContestResult, question: Question) -> Phrase | str:
    """Return a question's title, prefixed with its contest's name if another question has the same title."""
    manifest = reading.election.manifest
    name = contest_name(manifest, counted.contest.id)
    if question.title == counted.contest.title:
        return name
    alike = sum(other.title == question.title for other in manifest.questions.values())
    return Phrase("{name}: {detail}", name=name, detail=question.title) if alike > 1 else question.title


def _elected_rows(reading: RecordContents) -> tuple[tuple[Cell, ...], ...]:
    return tuple(
        (
            _question_label(reading, counted, result.question),
            result.name_of(party.id),
            outcome.votes,
            outcome.seats,
            ", ".join(outcome.elected),
        )
        for counted in reading.contests
        for result in counted.questions
        for party, outcome in result.lists
        if outcome.seats
    )


def _decided_rows(reading: RecordContents) -> Iterator[tuple[Cell, ...]]:
    """Yield summary rows for results other than seats per list: motions, people elected, ties, undecrypted contests."""
    for counted in reading.contests:
        if counted.is_withheld:
            yield (
                contest_name(reading.election.manifest, counted.contest.id),
                Phrase("Too few ballots to open."),
            )
            continue
        for result in counted.questions:
            if any(outcome.won for _, outcome in result.lists):
                said = (
                    *describe_list_ties(result.question, result.outcome),
                    *describe_seat_changes(counted.contest, reading.outcomes),
                )
            else:
                said = (
                    *result.verdict,
                    *describe_candidate_tie(result.question, result.outcome),
                    *describe_valid_votes(result.question),
                )
            if counted.is_weighted and result.question.options:
                said = (*said, describe_weighting())
            if said:
                yield _question_label(reading, counted, result.question), Lines(said)


def _audience_blocks(reading: RecordContents) -> Iterator[Block]:
    manifest = reading.election.manifest
    audience = union_audience(manifest, reading.outcomes)
    if audience is None:
        return
    if audience.valid:
        columns = (
            Column(Phrase("Union"), width=1),
            *number_columns(Phrase("Votes"), Phrase("Audience"), Phrase("At least 10%")),
            *number_columns(Phrase("Weight"), Phrase("Over 30%"), Phrase("Over 50%")),
        )
        yield Table(audience_title(), columns, [_union_row(union) for union in audience.unions])
    if audience.valid or audience.withheld:
        yield Paragraph(describe_audience_basis(manifest, audience))


def _union_row(union: UnionAudience) -> tuple[Cell, ...]:
    def said(reached: bool) -> Cell:
        return Strong(Phrase("yes")) if reached else Phrase("no")

    share, weight = (
        Approximation(*part.as_integer_ratio(), percent=True) for part in (union.share, union.weight)
    )
    weighed = (weight, said(union.exceeds_30), said(union.exceeds_50)) if union.reaches_10 else ("–",) * 3
    return (union.union, exact_votes(union.votes), share, said(union.reaches_10), *weighed)

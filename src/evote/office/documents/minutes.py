# SPDX-License-Identifier: GPL-3.0-or-later
"""Assembling the minutes: a summary, a chapter per contest, the operations, the proof annex, and validity stamps.

DOC-6: The minutes give the committee, the key policy, who else could have got the key, the acts, the trustees who
decrypted, and every event of the log of operations. Their annex says how to verify the record, and what a complete
verification found before the printing.

Spec: DOC-4, DOC-6
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from evote._core.manifest.questions import Question
from evote._core.manifest.voting_options import describe_regime
from evote._core.seats.trade_union_vote_shares import UnionAudience, union_audience
from evote.office.documents.body_totals import totals_tables, totals_title
from evote.office.documents.building_blocks import (
    Approximation,
    Block,
    Caution,
    Cell,
    Chapter,
    Column,
    Contents,
    Lines,
    Paragraph,
    Printout,
    Section,
    Strong,
    Table,
    exact_votes,
    fingerprint_table,
    mode_cautions,
    number_columns,
    prose,
)
from evote.office.documents.contest_minutes import contest_chapter, describe_voting_period, turnout
from evote.office.documents.contest_remarks import remarks_by_contest
from evote.office.documents.decryption_minutes import decryption_section, election_fingerprints
from evote.office.documents.operations_minutes import closing_sections, operations_chapter
from evote.office.documents.outcome_text import (
    describe_candidate_tie,
    describe_list_ties,
    describe_tied_candidates,
    describe_valid_votes,
    describe_weighting,
)
from evote.office.documents.paper_minutes import describe_paper_hours, paper_notices
from evote.office.documents.proof_annex import proof_chapter
from evote.office.documents.question_text import (
    contest_name,
    describe_seats,
    describe_second_round,
    elects_pairs,
    fills_seats,
    join_sentences,
)
from evote.office.documents.record_reader import ContestResult, QuestionResult, RecordContents
from evote.office.documents.short_minutes import annex, has_short_minutes, signature_page
from evote.office.documents.substitutes_text import describe_missing_substitutes
from evote.office.documents.voting_options_text import describe_ending, describe_options_used
from evote.office.documents.works_council_results_text import (
    audience_title,
    describe_audience_basis,
    describe_outdated_seats,
    describe_seat_changes,
    full_members_of,
)
from evote.phrases import Phrase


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
        chapters = [*_signed_chapters(reading, chosen, operations=operations), proof_chapter(reading)]
    lead = signature_page(reading) if is_short else _summary(reading, has_contents=len(chapters) > 2)
    return Printout(
        title=Phrase("Minutes of the election"),
        election=reading.election,
        cautions=tuple(cautions(reading)),
        lead=(*_warnings(reading), *lead),
        chapters=tuple(chapters),
        compact=is_short,
    )


def _signed_chapters(
    reading: RecordContents, chosen: Sequence[ContestResult], *, operations: bool
) -> list[Chapter]:
    """Return the chapters before the annex. However many they are, they are signed once, at their end."""
    chapters = [contest_chapter(reading, counted) for counted in chosen]
    if operations:
        chapters.append(operations_chapter(reading))
    elif chapters:  # the chapter on operations would have had this section
        chapters[-1] = _extended(
            chapters[-1], decryption_section(reading, chosen, election_fingerprints(reading))
        )
    if len(chapters) < 2:
        return [_extended(chapter, *closing_sections(reading)) for chapter in chapters]
    title = Phrase("Observations and signatures")
    remarks = remarks_by_contest(reading.election.manifest, reading.remarks or "")
    note = Phrase(
        "These observations name this contest. All observations are in the chapter '{title}'.", title=title
    )
    for place, counted in enumerate(chosen):
        if lines := remarks[counted.contest.id]:
            blocks = (Paragraph(note, kind="note"), *map(Paragraph, lines))
            chapters[place] = _extended(
                chapters[place], Section(Phrase("Observations and complaints"), blocks)
            )
    lead: list[Block] = [_fingerprints(reading)]
    if not reading.is_server_held:
        lead.insert(0, prose("Each handwritten signature below covers all the chapters of this document."))
    return [
        *chapters,
        Chapter(Phrase("Minutes of the election"), title, (), lead, tuple(closing_sections(reading))),
    ]


def _extended(chapter: Chapter, *sections: Section) -> Chapter:
    return replace(chapter, sections=(*chapter.sections, *sections))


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
        Paragraph(warning, kind="warning") for warning in describe_outdated_seats(manifest, reading.outcomes)
    )


def _summary(reading: RecordContents, *, has_contents: bool) -> Iterator[Block]:
    manifest = reading.election.manifest
    course = (
        *describe_regime(manifest),
        *describe_second_round(manifest),
        describe_voting_period(reading),
        *describe_paper_hours(reading),
        *describe_ending(reading),
        *describe_options_used(manifest),
    )
    yield Paragraph(join_sentences(course))
    yield from paper_notices(reading, reading.contests)
    yield _contests_table(reading)
    yield from _voters_by_channel(reading)
    yield _fingerprints(reading)
    if has_contents:
        yield Contents()
    totals = list(_totals_blocks(reading))
    if totals:
        yield Paragraph(totals_title(), kind="heading")
        yield from totals
    if totals or has_contents:
        yield Paragraph(Phrase("Results by contest"), kind="heading")
    struck = any(question.strike for question in manifest.questions.values())
    elected = list(_elected_tables(reading))
    yield from elected
    if decided := list(_decided_rows(reading)):
        subject = Phrase("Contest" if elected or struck else "Question")
        columns = (Column(subject, width=1 if elected else 2), Column(Phrase("Result"), width=3))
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


def _fingerprints(reading: RecordContents) -> Table:
    digests = [
        (Phrase("Election"), reading.election.id),
        (Phrase("Ballot box at the closing"), reading.box_fingerprint),
    ]
    if reading.act is not None:
        label = Phrase(
            "Adopted minutes"
            if reading.is_server_held
            else "Adopted minutes\n(the trustees announce this one)"
        )
        digests.append((label, reading.act.signed_bytes()))
    return fingerprint_table(
        Phrase("Fingerprints" if reading.is_server_held else "To compare aloud"), *digests
    )


def _totals_blocks(reading: RecordContents) -> Iterator[Block]:
    figures = number_columns(Phrase("Votes"), Phrase("Percentage"), Phrase("Seats"))
    for table in totals_tables(reading.election.manifest, reading.outcomes):
        rows = [
            (
                total.name,
                exact_votes(total.votes),
                Approximation(total.votes.numerator, total.votes.denominator * table.valid, percent=True),
                total.seats_text,
            )
            for total in table.rows
        ]
        caption = (
            Phrase("{caption}. {notes}", caption=table.caption, notes=join_sentences(table.notes))
            if table.notes
            else table.caption
        )
        yield Table(caption, (Column(table.heading, width=1), *figures), rows)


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


def _elected_tables(reading: RecordContents) -> Iterator[Table]:
    for counted in reading.contests:
        for result in counted.questions:
            if result.outcome.lists:
                yield _elected_table(_question_label(reading, counted, result.question), result)


def _elected_table(label: Phrase | str, result: QuestionResult) -> Table:
    has_substitutes = bool(result.question.substitutes_per_seat)
    people = (
        [Phrase("Full members"), Phrase("Substitute members")] if has_substitutes else [Phrase("Elected")]
    )
    columns = (
        Column(Phrase("List"), width=2),
        *number_columns(Phrase("Ballots" if result.question.strike else "Votes"), Phrase("Seats")),
        *(Column(title, width=3) for title in people),
    )
    rows = []
    for party, outcome in result.lists:
        elected = ", ".join(outcome.elected) or "–"
        row: list[Cell] = [result.name_of(party.id), outcome.votes, outcome.seats, elected]
        if has_substitutes:
            row.append(", ".join(outcome.substitutes or ()) or "–")
        rows.append(row)
    return Table(Phrase("{text}", text=label), columns, rows)


def _decided_rows(reading: RecordContents) -> Iterator[tuple[Cell, ...]]:
    """Yield summary rows for results other than seats per list: motions, people elected, ties, undecrypted contests."""
    outcomes = reading.outcomes
    for counted in reading.contests:
        if counted.is_withheld:
            yield (
                contest_name(reading.election.manifest, counted.contest.id),
                Phrase("Too few ballots to open."),
            )
            continue
        full_members = full_members_of(counted.contest, outcomes)
        for result in counted.questions:
            if any(outcome.won for _, outcome in result.lists):
                said = (
                    *describe_list_ties(result.question, result.outcome),
                    *describe_tied_candidates(result.question, result.outcome, full_members),
                    *describe_missing_substitutes(result.question, result.outcome),
                    *describe_seat_changes(counted.contest, outcomes),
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

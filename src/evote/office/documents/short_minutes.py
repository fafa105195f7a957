# SPDX-License-Identifier: GPL-3.0-or-later
"""The short form of the minutes, for a club or a meeting: one page to sign, and an annex with the rest.

Spec: DOC-4
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from evote._core.manifest.model import Election
from evote._core.manifest.motion_answer_recognition import motion_answers
from evote._core.manifest.regime import regime_of
from evote._core.manifest.result_rules import SeatsRule
from evote._core.manifest.voting_options import describe_regime
from evote._core.record.reseal_and_amendment_incidents import incidents
from evote.office.documents.building_blocks import (
    Block,
    Cell,
    Chapter,
    Column,
    Fingerprint,
    Lines,
    Paragraph,
    Section,
    Signatures,
    Strong,
    Table,
    prose,
)
from evote.office.documents.contest_minutes import (
    annex_sections,
    describe_voting_period,
    quorum_blocks,
    turnout,
)
from evote.office.documents.incident_minutes import has_incidents, is_loss_alert
from evote.office.documents.operations_minutes import closing_sections, operations_sections
from evote.office.documents.outcome_text import (
    describe_candidate_tie,
    describe_scores,
    describe_totals,
    describe_valid_votes,
    describe_weighting,
)
from evote.office.documents.paper_minutes import describe_paper_hours, paper_notices
from evote.office.documents.question_text import contest_name, describe_second_round, join_sentences
from evote.office.documents.record_reader import ContestResult, QuestionResult, RecordContents
from evote.office.documents.voting_options_text import describe_ending, describe_options_used
from evote.phrases import Joined, Phrase

_MAX_SCORES: Final = 12  # of one question on the first page
_MAX_REMARK_LINES, _LINE_LENGTH = 6, 110


def has_short_minutes(election: Election) -> bool:
    """Tell whether one signed page can serve for the whole election.

    It cannot where the regime demands minutes for each contest (MAN-21), nor for a vote for lists.
    """
    has_lists = any(isinstance(question.result, SeatsRule) for question in election.questions.values())
    return not (has_lists or regime_of(election).has_full_minutes)


def signature_page(reading: RecordContents) -> Iterator[Block]:
    """Yield the first page: hours, turnout, every verdict, observations and signatures."""
    manifest = reading.election.manifest
    course = [
        *describe_regime(manifest),
        *describe_second_round(manifest),
        describe_voting_period(reading),
        *describe_paper_hours(reading),
        *describe_ending(reading),
        *describe_options_used(manifest),
    ]
    if any(incident.is_restore for incident in incidents(reading.election)):
        course.append(Phrase("The vote was restored from a backup; ballots may have been lost."))
    if any(map(is_loss_alert, reading.events)):
        course.append(Phrase("The voting service reported that ballots may have been lost."))
    if has_incidents(reading):
        course.append(Phrase("The annex lists the incidents and changes."))
    yield Paragraph(join_sentences(course))
    yield from paper_notices(reading, reading.contests)
    yield Paragraph(Phrase("What was decided"), kind="heading")
    for counted in reading.contests:
        yield _results_table(reading, counted)
        yield from quorum_blocks(counted)
    observations, signatures = closing_sections(reading)
    yield Paragraph(observations.title, kind="heading")
    if _has_long_remarks(reading):
        yield prose("Observations were made. They are given in full at the start of the annex.")
    else:
        yield from observations.blocks
    yield Paragraph(Phrase("Signatures"), kind="heading")
    yield Paragraph(
        Phrase(
            "The annex is part of these minutes. Fingerprint of the ballot box at the closing:\n{root}",
            root=Fingerprint(reading.box_fingerprint),
        ),
        kind="note",
    )
    if reading.act is not None:
        digest = Fingerprint(reading.act.signed_bytes())
        yield Paragraph(Phrase("Fingerprint of the adopted minutes:\n{digest}", digest=digest), kind="note")
    yield from signatures.blocks
    if reading.is_server_held:  # the record names no officer, but a club's rules usually want two to sign
        by_hand = Phrase("Name and handwritten signature, if required")
        yield Signatures(((Phrase("Chair"), by_hand, ""), (Phrase("Secretary"), by_hand, "")))


def annex(reading: RecordContents, proof: Sequence[Section]) -> Chapter:
    """Return the annex, in which contests, operations and proof follow each other without page breaks."""
    sections = [next(closing_sections(reading))] if _has_long_remarks(reading) else []
    for counted in reading.contests:
        sections += annex_sections(reading, counted)
    sections += [*operations_sections(reading), *proof]
    return Chapter(
        Phrase("Annex"),
        Phrase("Detailed results, operations and proof"),
        (),
        (),
        sections,
        Phrase("Annex"),
        numbered=False,
    )


def _has_long_remarks(reading: RecordContents) -> bool:
    lines = (reading.remarks or "").splitlines()
    return sum(1 + len(line) // _LINE_LENGTH for line in lines if line.strip()) > _MAX_REMARK_LINES


def _results_table(reading: RecordContents, counted: ContestResult) -> Table:
    rows: list[tuple[Cell, ...]] = [
        (result.question.title, Phrase("Too few ballots to open."), "–")
        if counted.is_withheld
        else _row(result)
        for result in counted.questions
    ]
    columns = (
        Column(Phrase("Question"), width=5),
        Column(Phrase("Result"), width=6),
        Column(Phrase("Votes"), width=6),
    )
    return Table(join_sentences(_describe_turnout(reading, counted)), columns, rows)


def _describe_turnout(reading: RecordContents, counted: ContestResult) -> Iterator[Phrase]:
    def figure(name: Phrase, value: object) -> Phrase:
        return Phrase("{name}: {detail}.", name=name, detail=value)

    manifest = reading.election.manifest
    if len(reading.contests) > 1:
        yield Phrase("{text}", text=f"{contest_name(manifest, counted.contest.id)} –")
    yield figure(Phrase("Registered voters"), counted.minutes.registered)
    if not counted.contest.has_candidates:
        return
    if paper := counted.minutes.paper:
        yield Phrase(
            "Voters: {voters} ({electronic} online, {paper} on paper).",
            voters=counted.minutes.voters,
            electronic=paper.ballots,
            paper=paper.last.count.envelopes,
        )
    else:
        yield figure(
            Phrase("Present or represented" if manifest.proxy_limit else "Voters"), counted.minutes.voters
        )
    yield figure(Phrase("Turnout"), turnout(counted))
    if counted.is_weighted:
        yield figure(Phrase("Turnout in votes"), turnout(counted, in_votes=True))
        yield describe_weighting()


def _row(result: QuestionResult) -> tuple[Cell, ...]:
    question, outcome = result.question, result.outcome
    verdict = (
        *result.verdict,
        *describe_candidate_tie(question, outcome),
    )
    figures = [
        *describe_totals(question, outcome, has_paper=result.has_paper),
        *describe_valid_votes(question),
    ]
    if result.quorum and outcome.quorum:
        figures.append(Phrase("The quorum is reached."))
    scores = (
        [] if motion_answers(question) else list(describe_scores(question, outcome))
    )  # its verdict has them
    if len(scores) > _MAX_SCORES:
        scores = [Phrase("See the annex for each choice.")]
    lines = (join_sentences(figures), *([Joined("; ", scores)] if len(scores) > 4 else scores))
    return question.title, Strong(Lines(verdict)) if verdict else "–", Lines(lines)

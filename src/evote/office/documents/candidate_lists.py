# SPDX-License-Identifier: GPL-3.0-or-later
"""The lists of candidates, for posting and handing out before the vote.

Spec: DOC-8
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from evote._core.manifest.ballot_options import Option
from evote._core.manifest.contests import AnyContest, Contest
from evote._core.manifest.questions import Question
from evote._core.manifest.substitute_contest_pairing import is_proportional
from evote._core.record.sealed_election_data import PublicElection
from evote.office.documents.building_blocks import (
    Block,
    Cell,
    Chapter,
    Column,
    DateTime,
    Fingerprint,
    Item,
    Items,
    Lines,
    Paragraph,
    Printout,
    Section,
    Table,
    ZoneName,
    mode_cautions,
    number_columns,
    prose,
)
from evote.office.documents.paper_minutes import describe_paper_timetable
from evote.office.documents.question_minutes import text_blocks
from evote.office.documents.question_text import (
    candidate_label,
    describe_affiliation,
    describe_contest_quorum,
    describe_joint_list,
    describe_question,
    describe_seats,
    elects_pairs,
    fills_seats,
    join_sentences,
    option_label,
)
from evote.phrases import Phrase


def lists_printout(election: PublicElection, contests: Sequence[str] | None = None) -> Printout:
    """Return the printable document of the candidate lists of the given contests (default: all).

    An unknown contest id raises `ParameterError` (MAN-1).

    Spec: DOC-8
    """
    manifest = election.manifest
    chosen = manifest.contests if contests is None else [manifest.contest(contest) for contest in contests]
    return Printout(
        title=_title(chosen),
        election=election,
        cautions=mode_cautions(election),
        lead=tuple(_first_page(election, chosen)),
        chapters=tuple(_chapter(contest, weighted=manifest.is_weighted(contest.id)) for contest in chosen),
    )


def _first_page(election: PublicElection, contests: Sequence[AnyContest]) -> Iterator[Block]:
    hours = election.timetable
    yield prose(
        "The electronic vote is open from {opens} to {closes} ({zone})."
        if election.manifest.paper
        else "The vote is open from {opens} to {closes} ({zone}).",
        opens=DateTime(hours.opens),
        closes=DateTime(hours.closes),
        zone=ZoneName(),
    )
    yield from map(Paragraph, describe_paper_timetable(election.in_force.paper))
    yield prose(
        "Compare this election id with the one that the voting site shows: {id}", id=Fingerprint(election.id)
    )
    yield Table(
        Phrase("Contests"),
        (
            Column(Phrase("Contest"), width=3),
            Column(Phrase("College"), width=2),
            *number_columns(Phrase("Lists or choices"), Phrase("Seats")),
        ),
        tuple(
            (question.title, contest.college, len(question.options), _seats_cell(question))
            for contest in contests
            for question in contest.questions
        ),
    )


def _title(contests: Sequence[AnyContest]) -> Phrase:
    elects = {fills_seats(question) for contest in contests for question in contest.questions}
    if False not in elects:
        return Phrase("Lists of candidates")
    return Phrase("Candidates and questions" if True in elects else "Questions put to the vote")


def _seats_cell(question: Question) -> Cell:
    if not fills_seats(question):
        return "–"
    return describe_seats(question) if elects_pairs(question) else question.seats


def _chapter(contest: AnyContest, *, weighted: bool) -> Chapter:
    first, *others = contest.questions
    lead: list[Block] = list(map(Paragraph, describe_contest_quorum(contest, weighted=weighted)))
    if is_proportional(contest):
        lead += [] if first.title == contest.title else [Paragraph(first.title, kind="strong")]
        lead += [*text_blocks(first), _rules_paragraph(contest, first, weighted=weighted)]
        sections = [Section(option.name, tuple(_candidate_blocks(option))) for option in first.options]
    elif not others and first.title == contest.title:
        lead += _question_blocks(contest, first, weighted=weighted)
        sections = []
    else:
        sections = [
            Section(question.title, tuple(_question_blocks(contest, question, weighted=weighted)))
            for question in contest.questions
        ]
    return Chapter(Phrase("The ballot"), contest.title, (contest.body, contest.college), lead, sections)


def _rules_paragraph(contest: AnyContest, question: Question, *, weighted: bool) -> Paragraph:
    if not isinstance(contest, Contest):
        return Paragraph(join_sentences(describe_question(question, weighted=weighted)))
    return Paragraph(
        Phrase(
            "{number} seat. Vote for one list, or blank.",
            "{number} seats. Vote for one list, or blank.",
            contest.seats,
        )
    )


def _question_blocks(contest: AnyContest, question: Question, *, weighted: bool) -> Iterator[Block]:
    yield from text_blocks(question)
    yield _rules_paragraph(contest, question, weighted=weighted)
    if question.options:
        yield Items(
            tuple(
                Item(Lines((option_label(option), *describe_joint_list(option))))
                for option in question.options
            )
        )


def _candidate_blocks(option: Option) -> Iterator[Block]:
    if said := tuple(describe_affiliation(option)):
        yield Paragraph(Lines(said))
    yield Items(tuple(Item(candidate_label(candidate)) for candidate in option.candidates))

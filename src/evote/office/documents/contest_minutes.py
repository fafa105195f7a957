# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes of one contest: turnout, the result of each question, and incidents.

DOC-5: The minutes of a contest give its hours, its voters, its blank, void and valid votes, the votes of each list or
option, how each seat or question was decided, any ties and lots, and its incidents.

Spec: DOC-5
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.contests import QuestionContest
from evote._core.manifest.result_rules import SeatsRule
from evote._core.manifest.voting_options import describe_regime
from evote._core.record.reseal_and_amendment_incidents import suspensions
from evote._core.record.tally import SeatsRecord
from evote.office.documents.building_blocks import (
    BarChart,
    Block,
    Cell,
    Chapter,
    Column,
    DateTime,
    Paragraph,
    Ratio,
    Section,
    Strong,
    Table,
    TurnoutByDay,
    ZoneName,
    prose,
)
from evote.office.documents.incident_minutes import incident_blocks
from evote.office.documents.list_vote_minutes import list_sections
from evote.office.documents.outcome_text import describe_weighting, turnout_thresholds
from evote.office.documents.paper_minutes import channel_blocks, describe_paper_hours, paper_notices
from evote.office.documents.question_minutes import question_blocks
from evote.office.documents.question_text import (
    contest_name,
    describe_second_round,
    fills_seats,
    join_sentences,
)
from evote.office.documents.record_reader import ContestResult, RecordContents
from evote.office.documents.server_key_text import server_decryption_summary
from evote.office.documents.voting_options_text import describe_options_used
from evote.office.documents.works_council_results_text import (
    describe_outdated_seats,
    describe_seat_changes,
    full_members_of,
)
from evote.phrases import Phrase

_FIGURES = (Column(Phrase("Figure"), width=1), Column(Phrase("Number"), number=True))


def contest_chapter(reading: RecordContents, counted: ContestResult) -> Chapter:
    """Return the chapter of the election's minutes that reports on one contest.

    Spec: DOC-5
    """
    minutes, stood = counted.minutes, counted.contest.has_candidates
    if stood:
        figures = (*_turnout_blocks(reading, counted), *quorum_blocks(counted))
        sections = [Section(Phrase("Turnout and votes"), figures)]
        sections += () if counted.is_withheld else _result_sections(reading, counted)
        hourly = Phrase("Electronic turnout by hour" if minutes.paper else "Turnout by hour")
        sections.append(Section(hourly, tuple(_hourly_turnout_blocks(counted))))
    else:
        sections = [Section(Phrase("Result"), tuple(_blocks_without_candidates(counted)))]
    sections.append(
        Section(Phrase("Incidents and changes"), tuple(incident_blocks(reading, counted.contest.id)))
    )
    done = (
        [
            _procedure_summary(reading, counted),
            *_describe_hours(reading, counted),
            *describe_options_used(reading.election.manifest),
        ]
        if stood
        else []
    )
    return Chapter(
        Phrase("Minutes of the count" if stood else "Minutes of a contest without candidates"),
        minutes.title,
        (minutes.body, minutes.college),
        (
            *map(Paragraph, describe_regime(reading.election.manifest)),
            *map(Paragraph, (*describe_second_round(reading.election.manifest), *done)),
            *paper_notices(reading, [counted]),
        ),
        tuple(sections),
        header=contest_name(reading.election.manifest, counted.contest.id),
        numbered=all(question.title == counted.contest.title for question in counted.contest.questions),
    )


def annex_sections(reading: RecordContents, counted: ContestResult) -> Iterator[Section]:
    """Yield what a contest's chapter holds, for the annex of short minutes, without what that states elsewhere."""
    name = contest_name(reading.election.manifest, counted.contest.id)
    if not counted.contest.has_candidates:
        yield Section(name, tuple(_blocks_without_candidates(counted)))
        return
    course = join_sentences([_procedure_summary(reading, counted), *_describe_hours(reading, counted)])
    body = dict.fromkeys(text for text in (counted.minutes.body, counted.minutes.college) if text != name)
    yield Section(
        name,
        (
            *(Paragraph(text, kind="note") for text in body),
            Paragraph(course),
            *_turnout_blocks(reading, counted),
            *_hourly_turnout_blocks(counted),
        ),
    )
    for section in () if counted.is_withheld else _result_sections(reading, counted):
        yield Section(section.title, [block for block in section.blocks if not isinstance(block, BarChart)])


def _blocks_without_candidates(counted: ContestResult) -> Iterator[Block]:
    (each,) = counted.questions
    rows = (
        (Phrase("Registered voters"), counted.minutes.registered),
        (Phrase("Seats to be filled"), each.question.seats),
        (Phrase("Candidates"), 0),
    )
    yield Table(Phrase("Result"), _FIGURES, rows)
    yield Paragraph(join_sentences(each.verdict), kind="strong")
    yield prose("The organiser must check how vacant seats are filled under the applicable rules.")


def _result_sections(reading: RecordContents, counted: ContestResult) -> Iterator[Section]:
    """Yield the result sections of a contest's minutes: one for each question, or several for a single vote for lists.

    The latter has a section for each stage, such as the votes, the allocation of seats and the elected.
    """
    questions = counted.questions
    outdated = describe_outdated_seats(reading.election.manifest, reading.outcomes, counted.contest.id)
    mandates = [
        *map(Paragraph, describe_seat_changes(counted.contest, reading.outcomes)),
        *(Paragraph(sentence, kind="warning") for sentence in outdated),
    ]
    full_members = full_members_of(counted.contest, reading.outcomes)
    for result in questions:
        rule, title = result.question.result, result.question.title
        steps = (
            list(list_sections(result, rule, mandates, full_members)) if isinstance(rule, SeatsRule) else []
        )
        if isinstance(counted.contest, QuestionContest):
            inside = [block for step in steps for block in step.blocks] if len(questions) > 1 else []
            blocks = question_blocks(result, weighted=counted.is_weighted)
            untitled = Phrase("Rules and thresholds" if steps else "Result")
            yield Section(untitled if title == counted.contest.title else title, (*blocks, *inside))
        if len(questions) == 1:
            yield from steps


def turnout(counted: ContestResult, *, in_votes: bool = False) -> Ratio:
    """Return a contest's turnout as a percentage to print, which rounding never moves across a quorum or majority."""
    limits = turnout_thresholds(counted.contest)
    if in_votes:
        return Ratio(counted.minutes.weight, counted.registered, percent=True, thresholds=limits)
    return Ratio(counted.minutes.voters, counted.minutes.registered, percent=True, thresholds=limits)


def quorum_blocks(counted: ContestResult) -> Iterator[Block]:
    """Yield the paragraph on the quorum that holds for all of a contest's questions, if it has one."""
    if sentences := counted.quorum_verdict:
        yield Paragraph(join_sentences(sentences), kind="strong")


def describe_voting_period(reading: RecordContents) -> Phrase:
    """Return the sentence of the minutes' first page that says when the vote was open."""
    return Phrase(
        "The electronic vote was open from {opened} to {closed} ({zone}).",
        opened=DateTime(reading.opened),
        closed=DateTime(reading.closed),
        zone=ZoneName(),
    )


def _procedure_summary(reading: RecordContents, counted: ContestResult) -> Phrase:
    """Return the paragraph that says when the vote was open and what was decrypted."""
    return Phrase(
        "The electronic vote was open from {opened} to {closed} ({zone}). {count} The figures below follow from the "
        "public record of the election, and anybody can recompute them.",
        opened=DateTime(reading.opened),
        closed=DateTime(reading.closed),
        zone=ZoneName(),
        count=_decryption_summary(reading, counted),
    )


def _describe_hours(reading: RecordContents, counted: ContestResult) -> Iterator[Phrase]:
    """Yield sentences on when a contest was suspended, and on what followed the closing time."""
    for period in suspensions(reading.election, counted.contest.id):
        since = DateTime(period.since)
        if period.until < 0:
            yield Phrase(
                "This contest was suspended by an act of {since}, and was never resumed.", since=since
            )
        else:
            yield Phrase(
                "This contest was suspended by an act of {since}, and resumed by an act of {until}.",
                since=since,
                until=DateTime(period.until),
            )
    frozen = reading.closing.time
    deadline = min(frozen, reading.election.timetable.grace_ends)
    if deadline // 60 > reading.closed // 60:  # times are printed to the minute
        yield Phrase("Voters who were already connected could finish until {time}.", time=DateTime(deadline))
    if frozen // 60 > deadline // 60:
        yield Phrase(
            "The electronic ballot box was frozen on {time}."
            if counted.minutes.paper
            else "The ballot box was frozen on {time}.",
            time=DateTime(frozen),
        )
    if paper := list(describe_paper_hours(reading)):
        yield join_sentences(paper)


def _decryption_summary(reading: RecordContents, counted: ContestResult) -> Phrase:
    if (paper := counted.minutes.paper) and paper.ballots < 2:
        return Phrase(
            "Only one electronic ballot was cast, so the result shows how that person voted."
            if paper.ballots
            else "No electronic ballot was cast."
        )
    if not counted.minutes.voters:
        return Phrase("No ballot was cast.")
    if counted.outcome.withheld:
        return Phrase("This contest was not counted.")
    manifest = reading.election.manifest
    units = {unit.id for unit in manifest.units_of(counted.contest.id)}
    alone = any(marks.unit in units and marks.voters == 1 for marks in reading.closing.marks)
    has_lone_ballot = alone and manifest.counting.minimum < 2  # otherwise such a unit is merged (SUM-2)
    if reading.is_server_held:
        return server_decryption_summary(
            is_only_ballot=counted.minutes.voters == 1, has_lone_ballot=has_lone_ballot
        )
    if counted.minutes.voters == 1:
        return Phrase(
            "After it was closed, the committee opened the only ballot cast, so the result shows how that person voted."
        )
    if has_lone_ballot:
        return Phrase(
            "After it was closed, the committee opened the sum of the encrypted ballots of each counting unit. At "
            "least one unit had a single ballot, so the record shows how that person voted."
        )
    return Phrase(
        "After it was closed, the committee opened the sum of the encrypted ballots, and published only totals."
    )


def _turnout_blocks(reading: RecordContents, counted: ContestResult) -> Iterator[Block]:
    minutes = counted.minutes
    if minutes.paper:
        yield from channel_blocks(reading, counted, turnout(counted))
        return
    rows: list[tuple[Cell, ...]] = [
        (Phrase("Registered voters"), minutes.registered),
        *_attendance_rows(reading, counted),
        (Phrase("Turnout in people" if counted.is_weighted else "Turnout"), turnout(counted)),
    ]
    if counted.is_weighted:
        rows += [
            (Phrase("Votes of the electorate"), counted.registered),
            (Phrase("Weight of the voters' votes"), minutes.weight),
            (Phrase("Turnout in votes"), turnout(counted, in_votes=True)),
        ]
    outcome = counted.outcome
    if isinstance(outcome, SeatsRecord) and not outcome.withheld:
        rows += [
            (Phrase("Blank votes"), outcome.blank),
            (Phrase("Void votes"), 0),  # the box accepts no invalid ballot
            (Phrase("Valid votes"), Strong(outcome.votes_cast)),
        ]
    yield Table(Phrase("Turnout and votes"), _FIGURES, rows)
    if counted.outcome.withheld:
        yield Paragraph(_why_withheld(reading, counted))
        return
    if counted.is_weighted:
        yield Paragraph(describe_weighting())
    if isinstance(outcome, SeatsRecord):
        yield _reconciliation(counted, outcome)


def _attendance_rows(reading: RecordContents, counted: ContestResult) -> Iterator[tuple[Cell, ...]]:
    voters, limit = counted.minutes.voters, reading.election.manifest.proxy_limit
    if not limit:
        yield Phrase("Voters (attendance marks)"), voters
        return
    represented = reading.represented_online(counted.contest.id)
    yield Phrase("Present (voted themselves)"), voters - represented
    yield Phrase("Represented (proxies, at most {limit} for one holder)", limit=limit), represented
    yield Phrase("Present or represented"), voters


def _reconciliation(counted: ContestResult, outcome: SeatsRecord) -> Paragraph:
    """Return a paragraph on whether valid and blank votes add up to the number, or weight, of those who voted."""
    cast, blank, weight = outcome.votes_cast, outcome.blank, counted.minutes.weight
    figures = {"cast": cast, "blank": blank, "weight": weight}
    if cast + blank != weight:
        return prose(
            "Valid votes and blank votes do NOT add up to the weight of those who voted: {cast} + {blank}, "
            "against {weight}.",
            **figures,
        )
    if weight != counted.minutes.voters:
        return prose(
            "Valid votes and blank votes add up to the weight of those who voted: {cast} + {blank} = {weight}.",
            **figures,
        )
    return prose(
        "Valid votes and blank votes add up to the attendance marks: {cast} + {blank} = {weight}.", **figures
    )


def _why_withheld(reading: RecordContents, counted: ContestResult) -> Phrase:
    """Say why a contest's result was not decrypted: too few ballots in all, or too few with one voting weight.

    Spec: SUM-2, WGT-6
    """
    if not any(map(fills_seats, counted.contest.questions)):
        return Phrase(
            "Too few ballots were cast, overall or of one weight. Under the counting plan, they were not opened, "
            "and nothing is decided."
        )
    if counted.minutes.voters < reading.election.manifest.counting.minimum:
        return Phrase(
            "Fewer ballots were cast than the sealed minimum. Under the counting plan, they were not "
            "opened: this contest has no result and its seats remain vacant."
        )
    return Phrase(
        "Fewer ballots of one weight were cast than the sealed minimum, so the result could reveal how these people "
        "voted. Under the counting plan, no ballot was counted: this contest has no result and its seats remain vacant."
    )


def _hourly_turnout_blocks(counted: ContestResult) -> Iterator[Block]:
    note = Phrase("Hours with few voters are merged with the neighbouring ones.")
    if counted.minutes.paper:
        note = join_sentences([Phrase("The hourly figures count electronic ballots only."), note])
    yield Paragraph(note, kind="note")
    yield TurnoutByDay(counted.minutes.turnout)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the minutes on paper voting. Each function yields nothing for an election without it.

DOC-12: With paper voting, every figure of a document is the total of both channels unless it is labelled otherwise.
No document calls such a result simply verified: each says that only the electronic count can be proved.

Spec: DOC-12
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Final

from evote._core.manifest.timetable import PaperVoting
from evote.office.documents.building_blocks import (
    Block,
    Cell,
    Column,
    DateTime,
    Paragraph,
    Ratio,
    Table,
    prose,
)
from evote.office.documents.paper_results_text import (
    channel_tables,
    describe_paper_basis,
    describe_paper_remarks,
)
from evote.office.documents.record_reader import ContestResult, RecordContents
from evote.phrases import Phrase

_COLUMNS: Final = (
    Column(Phrase("Figure"), width=7),
    *(
        Column(title, number=True, width=2)
        for title in (Phrase("Electronic"), Phrase("Paper"), Phrase("Total"))
    ),
)


def describe_paper_timetable(paper: PaperVoting | None) -> Iterator[Phrase]:
    """Yield the planned hours of each paper channel."""
    if paper and "station" in paper.channels:
        yield Phrase(
            "Polling station: from {opens} to {ends}.", opens=DateTime(paper.opens), ends=DateTime(paper.ends)
        )
    if paper and "post" in paper.channels:
        yield Phrase("Postal votes: received by {ends}.", ends=DateTime(paper.ends))


def describe_paper_hours(reading: RecordContents) -> Iterator[Phrase]:
    """Yield the actual hours of each paper channel."""
    paper = reading.election.manifest.paper
    for entry in reading.paper_entries[-1:]:
        opened, closed = DateTime(entry.opened), DateTime(entry.closed)
        if paper and "station" in paper.channels:
            yield Phrase(
                "The polling station was open from {opened} to {closed}.", opened=opened, closed=closed
            )
        if paper and "post" in paper.channels:
            yield Phrase("Postal votes were accepted until {closed}.", closed=closed)


def paper_notices(reading: RecordContents, contests: Sequence[ContestResult]) -> Iterator[Block]:
    """Yield what the paper figures rest on, and the notes and corrections of these contests."""
    manifest = reading.election.manifest
    if any(counted.minutes.paper for counted in contests):
        yield from map(Paragraph, describe_paper_basis(manifest))
    yield from (Paragraph(remark, kind="quote") for remark in describe_paper_remarks(manifest, contests))
    for before, after in pairwise((entry.opened, entry.closed) for entry in reading.paper_entries):
        if before != after:
            yield Paragraph(
                Phrase(
                    "The hours of paper voting were corrected. Former hours: {hours}.", hours=_hours(*before)
                ),
                kind="quote",
            )


def channel_blocks(reading: RecordContents, counted: ContestResult, turnout: Ratio) -> Iterator[Block]:
    """Yield a contest's turnout, then its attendance, votes and strike-outs in three columns."""
    if counted.minutes.paper is None:
        return
    yield prose(
        "Registered voters: {registered}. Turnout, counting electronic ballots and envelopes: {turnout}.",
        registered=counted.minutes.registered,
        turnout=turnout,
    )
    yield Paragraph(
        Phrase(
            "Void votes count towards turnout, but are not valid votes. Quorum, majorities and seats are calculated "
            "once, from the totals."
        ),
        kind="note",
    )
    yield Table(Phrase("Attendance and envelopes"), _COLUMNS, list(_attendance_rows(reading, counted)))
    yield from (Table(table.caption, _COLUMNS, table.rows) for table in channel_tables(counted))


def _attendance_rows(reading: RecordContents, counted: ContestResult) -> Iterator[tuple[Cell, ...]]:
    manifest, paper = reading.election.manifest, counted.minutes.paper
    if paper is None or manifest.paper is None:
        return
    count, channels = paper.last.count, manifest.paper.channels

    def row(label: Phrase, electronic: int | None, on_paper: int) -> tuple[Cell, ...]:
        return label, "–" if electronic is None else electronic, on_paper, (electronic or 0) + on_paper

    if "station" in channels:
        yield row(Phrase("Signatures at the polling station"), None, count.station)
    if "post" in channels:
        yield row(Phrase("Postal votes accepted"), None, count.post)
    yield row(Phrase("All attendance marks"), paper.ballots, count.station + count.post)
    if limit := manifest.proxy_limit:
        label = Phrase("Of which by proxy (at most {limit} for one holder)", limit=limit)
        yield row(label, reading.represented_online(counted.contest.id), count.represented or 0)
    yield row(Phrase("Voters (electronic ballots and envelopes)"), paper.ballots, count.envelopes)
    if "post" in channels:
        yield row(Phrase("Postal envelopes set aside unopened"), None, count.set_aside)


def _hours(start: int, end: int) -> Cell:
    if start == end:
        return Phrase("until {end}", end=DateTime(end))
    return Phrase("from {start} to {end}", start=DateTime(start), end=DateTime(end))


def paper_time_rows(reading: RecordContents) -> Iterator[tuple[Cell, Cell]]:
    """Yield the timeline's rows: the planned hours of paper voting, and each act with the hours that it states."""
    sealed, amended = reading.election.manifest.paper, reading.election.in_force.paper
    if sealed is None or amended is None:
        return

    yield Phrase("Sealed hours of paper voting"), _hours(sealed.opens, sealed.ends)
    if amended != sealed:
        yield Phrase("Hours of paper voting as amended"), _hours(amended.opens, amended.ends)
    for entry in reading.paper_entries:
        act = Phrase("Act of the paper count" if entry.number == 1 else "Act correcting the paper count")
        yield act, DateTime(entry.time)
        yield Phrase("Hours of paper voting in that act"), _hours(entry.opened, entry.closed)

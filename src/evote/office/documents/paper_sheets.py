# SPDX-License-Identifier: GPL-3.0-or-later
"""The sheets of a paper vote: instructions, the attendance list to sign, and a count sheet for each contest.

DOC-11: The sheets of a paper vote are made from the committee's list, once that has been checked against the closing,
and every page bears the closing's digest. Each elector appears exactly once, sorted by last name, first name and
number, ignoring case, accents and apostrophes.

Spec: PAP-2, DOC-11
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.timetable import PaperVoting
from evote._core.record.attendance import AttendanceLine
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing
from evote.office.documents.alphabetical_order import alphabetical_key, listed_name
from evote.office.documents.attendance_list import bureau_signatures
from evote.office.documents.building_blocks import (
    BlankLines,
    Block,
    Chapter,
    Column,
    DateTime,
    Form,
    FormCell,
    FormRow,
    Item,
    Items,
    Paragraph,
    Printout,
    RollRows,
    Table,
    ZoneName,
    mode_cautions,
    number_columns,
    prose,
)
from evote.office.documents.paper_form import count_sheet
from evote.office.documents.question_text import contest_name
from evote.phrases import Phrase

_MAX_COLUMNS: Final = 4  # of contests: narrower boxes hold no signature
_BOXES_PER_LINE: Final = 3  # where there are more
_Elector = Mapping[str, AttendanceLine]
"""One elector's lines, by contest."""


def sheets_printout(
    election: PublicElection,
    paper: PaperVoting,
    closing: Closing,
    lines: Sequence[AttendanceLine],
    *,
    names_checked: bool,
) -> Printout:
    """Return the document for a list that matches the closing."""
    manifest = election.manifest
    contests = {contest.id: contest for contest in manifest.contests if contest.has_candidates}
    names = {line.voter: line.name for line in lines}
    electors: dict[str, dict[str, AttendanceLine]] = {}
    for line in sorted(lines, key=alphabetical_key):
        if line.contest in contests:
            electors.setdefault(line.voter, {})[line.contest] = line
    lists = [
        _attendance_chapter(manifest, paper, [contests[contest] for contest in part], own, names)
        for part, own in _parts(list(contests), list(electors.values()))
    ]
    return Printout(
        title=Phrase("Attendance list and count sheets"),
        election=election,
        cautions=mode_cautions(election),
        lead=(
            Paragraph(Phrase("Confidential: this list shows who voted. It is not published."), kind="strong"),
            prose("Who voted online was checked against the closing whose fingerprint is on every page."),
            prose("The names were checked against the committee's own roll.")
            if names_checked
            else prose("The names come from the server: compare them with the committee's own roll."),
            *_hours(paper),
            Items(tuple(map(Item, _instructions(manifest, paper)))),
            _summary(manifest, list(contests), lines),
        ),
        chapters=[*lists, *(_count_chapter(manifest, contest) for contest in contests.values())],
        compact=True,
        footer=(Phrase("Fingerprint of the closing"), closing.signed_bytes()),
    )


def _hours(paper: PaperVoting) -> Iterator[Block]:
    opens, ends = DateTime(paper.opens), DateTime(paper.ends)
    if "station" in paper.channels:
        yield prose(
            "Polling station: from {opens} to {ends} ({zone}).", opens=opens, ends=ends, zone=ZoneName()
        )
    if "post" in paper.channels:
        yield prose("Postal votes: until {ends} ({zone}).", ends=ends, zone=ZoneName())


def _instructions(manifest: Manifest, paper: PaperVoting) -> Iterator[Phrase]:
    if has_station := "station" in paper.channels:
        yield Phrase("Use one copy only. With several polling stations, divide its pages between them.")
    else:
        yield Phrase("Use one copy only.")
    yield Phrase(
        "Accept no paper ballot where the box says “Voted online”. If the elector denies having voted, record that "
        "in the remarks for the minutes."
    )
    if has_station:
        yield Phrase(
            "At the polling station, the elector signs in the box of each contest in which they vote."
        )
    if manifest.proxy_limit:
        yield Phrase(
            "The holder of a proxy signs on the giver's line. Holders' names come from the server: check each "
            "mandate, and the limit of {limit} for each holder.",
            limit=manifest.proxy_limit,
        )
    if "post" in paper.channels:
        yield Phrase(
            "Where the rules require the elector's signature on the outer envelope, set aside unopened any postal "
            "envelope that lacks it."
        )
        yield Phrase(
            "Take the postal envelopes last, once voting has ended. If the elector's box is free, tick “By post”, "
            "initial it, and put the inner envelope into the ballot box. Otherwise set the envelope aside unopened, "
            "and write the reason on it."
        )
    yield Phrase("Mix each contest's envelopes before opening any, then fill in its count sheet.")
    yield Phrase("Annex the blank and void ballots, and the empty envelopes, to the minutes.")


def _summary(manifest: Manifest, contests: Sequence[str], lines: Sequence[AttendanceLine]) -> Table:
    roll, online = (
        Counter(line.contest for line in lines),
        Counter(line.contest for line in lines if line.voted),
    )
    figures = number_columns(Phrase("Registered voters"), Phrase("Online votes"), Phrase("May vote on paper"))
    rows = [
        (contest_name(manifest, contest), roll[contest], online[contest], roll[contest] - online[contest])
        for contest in contests
    ]
    return Table(Phrase("Electors"), (Column(Phrase("Contest"), width=1), *figures), rows)


def _parts(
    contests: Sequence[str], electors: Sequence[_Elector]
) -> Iterator[tuple[list[str], list[_Elector]]]:
    """Divide the list as far as leaves each elector in one part: contests that share an elector stay together."""
    part_of = {contest: frozenset([contest]) for contest in contests}
    for own in set(map(frozenset, electors)):
        joined = own.union(*(part_of[contest] for contest in own))
        part_of |= dict.fromkeys(joined, joined)
    members: dict[frozenset[str], list[_Elector]] = {part: [] for part in part_of.values()}
    for elector in electors:
        members[part_of[next(iter(elector))]].append(elector)
    for part, found in members.items():
        yield [contest for contest in contests if contest in part], found


def _attendance_chapter(
    manifest: Manifest,
    paper: PaperVoting,
    contests: Sequence[AnyContest],
    electors: Sequence[_Elector],
    names: Mapping[str, str],
) -> Chapter:
    colleges = dict.fromkeys(contest.college for contest in contests)
    titles = {
        contest.id: contest_name(manifest, contest.id) if len(colleges) > 1 else contest.title
        for contest in contests
    }
    has_columns = len(contests) <= _MAX_COLUMNS
    tick = Phrase("By post") if "post" in paper.channels else ""

    def box(line: AttendanceLine | None, label: str = "") -> FormCell:
        if line is None:
            return FormCell(Phrase("Not an elector"), closed=True)
        if line.voted:
            return FormCell(Phrase("Voted online"), label, closed=True, strong=True)
        return FormCell(note=label, tick=tick)

    def row(elector: _Elector) -> FormRow:
        first = next(iter(elector.values()))
        # A proxy that was revoked keeps its holder only where they had voted; the giver casts the other ballots.
        holder = first.holder if all(line.holder for line in elector.values()) else ""
        note = Phrase("Proxy held by {holder}", holder=f"{names[holder]} ({holder})") if holder else ""
        if has_columns:
            boxes = [box(elector.get(contest)) for contest in titles]
        else:
            boxes = [box(elector[contest], title) for contest, title in titles.items() if contest in elector]
        return FormRow((FormCell(listed_name(first), note), FormCell(first.voter)), boxes)

    heads: list[Phrase | str] = [*titles.values()] if has_columns else [Phrase("Contest")] * _BOXES_PER_LINE
    columns = (
        Column(Phrase("Name"), width=10),
        Column(Phrase("No. on the roll"), width=6),
        *(Column(head, width=8) for head in heads),
    )
    form = Form(Phrase("Electors"), columns, RollRows(electors, row), tall=True)
    title = ", ".join(filter(None, colleges)) or manifest.title
    return Chapter(Phrase("Attendance list"), title, (), [form, *_signatures(manifest)], ())


def _signatures(manifest: Manifest) -> tuple[Block, ...]:
    return prose("Signatures"), bureau_signatures(manifest)


def _count_chapter(manifest: Manifest, contest: AnyContest) -> Chapter:
    blocks: list[Block] = [
        prose("Count paper ballots only. Count every envelope: remove none to make the figures agree."),
        Form(
            Phrase("Hours"),
            (
                Column(Phrase("Paper voting opened at"), width=1),
                Column(Phrase("Paper voting closed at"), width=1),
            ),
            [FormRow((), [FormCell()] * 2)],
        ),
    ]
    with_strikes = {f"q{index}" for index, question in enumerate(contest.questions) if question.strike}
    for group in count_sheet(manifest, contest.id):
        if group.rows[0].kind == "note":
            blocks += Paragraph(group.rows[0].label), BlankLines(2)
            continue
        columns = (
            Column(group.title, width=7),
            Column(Phrase("Tally marks"), width=7),
            Column(Phrase("Total"), width=2),
        )
        rows = [
            FormRow((FormCell(row.label, indented=row.kind == "struck"),), [FormCell()] * 2)
            for row in group.rows
        ]
        if group.key in with_strikes:
            blocks.append(prose("A ballot on which every name is struck out counts as blank."))
        blocks.append(Form(group.title, columns, rows))
    name = contest_name(manifest, contest.id)
    return Chapter(
        Phrase("Count sheet"), contest.title, (contest.college,), [*blocks, *_signatures(manifest)], (), name
    )

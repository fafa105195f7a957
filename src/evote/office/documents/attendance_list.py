# SPDX-License-Identifier: GPL-3.0-or-later
"""The attendance list (liste d'émargement) as a document to print and sign: one chapter for each contest."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Final

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record.attendance import AttendanceLine
from evote._core.record.sealed_election_data import PublicElection
from evote.office.documents.alphabetical_order import alphabetical_key, listed_name
from evote.office.documents.building_blocks import (
    Cell,
    Chapter,
    Column,
    DateTime,
    Paragraph,
    Printout,
    RollRows,
    Section,
    Signatures,
    Table,
    ZoneName,
    mode_cautions,
    number_columns,
    prose,
)
from evote.office.documents.question_text import contest_name
from evote.phrases import Phrase

HolderOf = Callable[[AttendanceLine], str | None]
ONLINE_ONLY: Final = Phrase(
    "This covers online votes only. Paper votes are recorded on the attendance list that is signed by hand."
)


def attendance_printout(
    election: PublicElection, lines: Sequence[AttendanceLine], holder_of: HolderOf
) -> Printout:
    """Return the document for a list that matches the closing. `holder_of` says who voted at an elector's place."""
    manifest = election.manifest
    by_contest: dict[str, list[AttendanceLine]] = {
        contest.id: [] for contest in manifest.contests if contest.has_candidates
    }
    if any(line.last_name for line in lines):
        lines = sorted(lines, key=alphabetical_key)
    else:
        lines = sorted(lines, key=lambda line: (len(line.voter), line.voter))  # 9 before 10
    for line in lines:
        by_contest.get(line.contest, []).append(line)
    voted = Phrase("Present or represented") if manifest.proxy_limit else Phrase("Voters")
    summary = Table(
        Phrase("Turnout"),
        (Column(Phrase("Contest"), width=1), *number_columns(Phrase("Registered voters"), voted)),
        [
            (contest_name(manifest, contest), len(own), sum(line.voted for line in own))
            for contest, own in by_contest.items()
        ],
    )
    return Printout(
        title=Phrase("Attendance list"),
        election=election,
        cautions=mode_cautions(election),
        lead=(
            Paragraph(Phrase("Confidential: this list shows who voted. It is not published."), kind="strong"),
            prose(
                "Who voted was checked against the signed closing. Names, times ({zone}) "
                "and any proxies come from the register.",
                zone=ZoneName(),
            ),
            *_online_only(manifest),
            summary,
        ),
        chapters=[
            _chapter(manifest, manifest.contest(contest), own, holder_of)
            for contest, own in by_contest.items()
        ],
    )


def _online_only(manifest: Manifest) -> list[Paragraph]:
    return [Paragraph(ONLINE_ONLY, kind="strong")] if manifest.paper else []


def bureau_signatures(manifest: Manifest) -> Signatures:
    """Return a box for each trustee's signature; two without names if the server holds the key."""
    policy = manifest.policy
    signers = ["", ""] if policy.is_server_held else [member.name for _group, member in policy.members]
    return Signatures(tuple((name, "", "") for name in signers))


def _chapter(
    manifest: Manifest, contest: AnyContest, lines: list[AttendanceLine], holder_of: HolderOf
) -> Chapter:
    is_weighted, names = any(line.weight > 1 for line in lines), {line.voter: line.name for line in lines}

    absent = Phrase("Did not vote online") if manifest.paper else Phrase("Did not vote")
    present = Phrase("Present") if manifest.proxy_limit else Phrase("Voted")

    def cells(line: AttendanceLine) -> Iterator[Cell]:
        yield from (line.voter, listed_name(line))
        yield from [line.weight] * is_weighted
        if not line.voted:
            yield from (absent, "")
            return
        if holder := holder_of(line):
            yield Phrase("Represented by {holder}", holder=f"{names[holder]} ({holder})")
        else:
            yield present
        yield DateTime(line.minute)

    columns = (
        Column(Phrase("No. on the roll")),
        Column(Phrase("Name"), width=1),
        *number_columns(Phrase("Votes")) * is_weighted,
        Column(Phrase("Attendance"), width=1),
        Column(Phrase("Time of voting")),
    )
    rows = RollRows(lines, lambda line: tuple(cells(line)))
    sections = [Section(Phrase("Electors"), [Table(Phrase("Electors"), columns, rows)])]
    sections.append(Section(Phrase("Signatures"), [bureau_signatures(manifest)]))
    title = Phrase("Attendance list")
    return Chapter(
        title,
        contest.title,
        (contest.body, contest.college),
        _online_only(manifest),
        sections,
        contest_name(manifest, contest.id),
    )

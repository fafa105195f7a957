# SPDX-License-Identifier: GPL-3.0-or-later
"""The typed contents of a record, and the result of verifying it. Documents use nothing else.

Spec: DOC-4
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from evote.board.checkpoint import Checkpoint
from evote.board.journal import read_chain
from evote.board.record_folder import RecordFolder, counted_beside
from evote.errors import StateError
from evote.manifest import CandidateList, Contest, Drawing
from evote.record import layout
from evote.record.acts import Closing, MinutesAct, Opening
from evote.record.election import PublicElection
from evote.record.events import Event
from evote.record.minutes import Minutes
from evote.record.statements import ShareDestruction
from evote.record.tally import ListOutcome, SeatsRecord
from evote.verify import Means, audit_record
from evote.verify.audit import audit_count, examine
from evote.verify.files import verify_entries
from evote.verify.log import Progress
from evote.verify.report import Report


@dataclass(frozen=True, slots=True)
class ContestReading:
    """A sealed contest, its minutes, and any drawing of lots that broke a tie."""

    contest: Contest
    minutes: Minutes
    drawing: Drawing | None

    @property
    def outcome(self) -> SeatsRecord:
        """The allocation of its seats."""
        return self.minutes.outcome

    @property
    def lists(self) -> tuple[tuple[CandidateList, ListOutcome], ...]:
        """Each list with its outcome, in the sealed order; a list's number is its place, from 1."""
        return tuple(zip(self.contest.lists, self.outcome.lists, strict=True))

    def number_of(self, party: str) -> int:
        """Return the number of a list."""
        return self.contest.option(party)

    def name_of(self, party: str) -> str:
        """Return number and name of a list."""
        number = self.number_of(party)
        return f"{number}. {self.contest.lists[number - 1].name}"


@dataclass(frozen=True, slots=True)
class Reading:
    """The contents of a record that documents use.

    Attributes:
        checkpoint: The log's checkpoint at the closing.
        contests: In manifest order.
        destroyed: The holders' signed declarations that their key shares were destroyed.
    """

    election: PublicElection
    report: Report
    opening: Opening
    closing: Closing
    checkpoint: Checkpoint
    contests: tuple[ContestReading, ...]
    events: tuple[Event, ...]
    act: MinutesAct | None
    destroyed: tuple[ShareDestruction, ...]
    ended: bool

    def contest(self, contest_id: str) -> ContestReading:
        """Return a contest with its minutes, or raise `ParameterError` (MAN-1)."""
        place = self.election.manifest.contests.index(self.election.manifest.contest(contest_id))
        return self.contests[place]


def verify_so_far(path: Path, progress: Progress, means: Means) -> Report:
    """Verify an untrusted record: in full if it is final, otherwise up to the closing plus any published count.

    Spec: DOC-4
    """
    if RecordFolder(path).has(layout.END):
        return audit_record(path, progress=progress, means=means)
    report, state = examine(path, "closed", means, progress)
    if state is not None:
        state.folder = _counted(state.folder, state.election)
        if state.folder.path == path:
            with report.step("Every file of the count is committed", "REC-3") as step:
                verify_entries(state.folder, state.entries, step, whole=True)
        else:
            report.note(
                "The log could not be ended; the count is next to the record, in {folder}.",
                folder=layout.OPENED,
            )
        audit_count(report, state)
    return report


def _counted(record: RecordFolder, election: PublicElection) -> RecordFolder:
    """Return the folder with the count: the record, or one next to it if the log was unwritable (RES-5)."""
    if record.has(layout.minutes_path(election.manifest.contests[0].id)):
        return record
    return counted_beside(record.path.parent, election.manifest) or record


def read_record(path: Path, report: Report) -> Reading:
    """Read an untrusted record strictly and within size limits, and attach its verification report.

    Raises:
        StateError: The count is not finished (DOC-4).
        VerificationError: A file is missing or belongs to another record.
        EncodingError: A file is malformed.

    Spec: DOC-4
    """
    folder = RecordFolder(path)
    election = folder.election()
    contests, counted = election.manifest.contests, _counted(folder, election)
    if missing := [one.id for one in contests if not counted.has(layout.minutes_path(one.id))]:
        raise StateError(
            "There are no minutes for {contest} yet; they are produced when the count is finished: evote tally finish",
            contest=missing[0],
            check="DOC-4",
        )
    return Reading(
        election=election,
        report=report,
        opening=folder.read(layout.OPEN, Opening),
        closing=folder.read(layout.CLOSE, Closing),
        checkpoint=folder.closing_checkpoint(election),
        contests=tuple(_contest(counted, election, one) for one in contests),
        events=tuple(event for event, _ in read_chain(path / layout.EVENTS)),
        act=folder.read(layout.MINUTES, MinutesAct) if folder.has(layout.MINUTES) else None,
        destroyed=tuple(_destroyed(folder, election)),
        ended=folder.has(layout.END),
    )


def _contest(folder: RecordFolder, election: PublicElection, one: Contest) -> ContestReading:
    name = layout.minutes_path(one.id)
    minutes = folder.read(name, Minutes)
    same_lists = [each.list for each in minutes.outcome.lists] == [each.id for each in one.lists]
    if (minutes.election, minutes.contest) != (election.id, one.id) or not same_lists:
        raise StateError("These minutes are not from this election.", check="DOC-4", subject=name)
    drawing = layout.lots_path(one.id)
    return ContestReading(one, minutes, folder.read(drawing, Drawing) if folder.has(drawing) else None)


def _destroyed(folder: RecordFolder, election: PublicElection) -> Iterator[ShareDestruction]:
    for _, member in election.manifest.policy.members:
        name = layout.destruction_path(member.id)
        if folder.has(name):
            yield folder.read(name, ShareDestruction)

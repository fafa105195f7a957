# SPDX-License-Identifier: GPL-3.0-or-later
"""Who has voted: a voter's status, note and proof, the attendance list, and the marks by unit and hour.

Spec: ATT, BOX-11, ACT-4, ACT-9
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Final, Literal

from evote._core.manifest.model import Election
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.protocol.casting_rules import export_while_open_error, not_voted_error
from evote._core.protocol.record_building.acts import make_turnout
from evote._core.record import paths
from evote._core.record.attendance import (
    AttendanceLine,
    AttendanceNote,
    AttendanceProof,
    UnitTrees,
)
from evote._core.record.attendance_list import in_list_order, write_attendance_list
from evote._core.record.roll import Roll
from evote._core.record.signed_acts import Closing, ContestTurnout
from evote.board.attendance import with_holders
from evote.board.roll_proofs import make_proof, not_closed_error
from evote.board.turnout import MarkCount, hours_by_contest
from evote.errors import NotEligible, ParameterError, VerificationError
from evote.office.box import locks
from evote.office.box.casting import settled_state
from evote.office.box.election_phase import Phase, is_past_grace
from evote.office.box.last_names import with_last_names
from evote.office.box.proxies import read_proxies
from evote.office.box.roll_proofs import build_unit_trees, is_closed, prove_mark, prove_roll_entry
from evote.office.box.service_keys import REGISTER_KEY
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.interfaces import Attendance
from evote.storage.election.operations_journal import Journal, election_detail
from evote.storage.election.paper_sheets_marker import mark_sheets_fetched
from evote.storage.election.spare_copies import copy_step_files
from evote.storage.file_location_type import Location
from evote.verify.claims.attendance_proof_checks import verify_attendance

VoterStatus = Literal["not voted", "in progress", "voted"]
_STATUS: Final[dict[Attendance, VoterStatus]] = {
    Attendance.NONE: "not voted",
    Attendance.IN_PROGRESS: "in progress",
    Attendance.VOTED: "voted",
}

_LAST_NAMES_VERSION: Final = 5
"""Trustees' saved pages from before this version refuse a list with a column of last names."""


def voter_status(context: BoxContext, voter: str) -> dict[str, VoterStatus]:
    """Return whether a voter has voted in each contest that has candidates; see `BallotBox.status`."""
    rights = context.rights(voter)
    if not rights:
        raise NotEligible("This voter is not on any roll of this election.", check="BOX-7")
    empty = _empty_contests(context)
    return {
        contest: _STATUS[settled_state(context, voter, contest, right)]
        for contest, right in rights.items()
        if contest not in empty
    }


def contests_without_candidates(context: BoxContext, voter: str) -> tuple[str, ...]:
    """Return the ids of a voter's contests that have no candidates."""
    empty = _empty_contests(context)
    rights = context.rights(voter) if empty else {}
    return tuple(contest for contest in empty if contest in rights)


def _empty_contests(context: BoxContext) -> list[str]:
    contests = () if context.phase == Phase.DRAFT else context.manifest.contests
    return [contest.id for contest in contests if not contest.has_candidates]


def sign_attendance_note(context: BoxContext, voter: str, contest: str) -> bytes:
    """Return the voter register's signed statement that a voter has voted; see `BallotBox.attendance_note`.

    Spec: ATT-12
    """
    right = context.entitlement(voter, contest)
    if right.state != Attendance.VOTED or right.in_flight:
        raise not_voted_error(contest)
    note = AttendanceNote.make(contest=contest, voter=voter, minute=right.voted_at)
    return note.sign(context.election, context.signer(REGISTER_KEY))


def prove_attendance(context: BoxContext, voter: str, contest: str) -> AttendanceProof:
    """Return a proof of whether a voter voted, verified against the signed act that closed the vote.

    See `BallotBox.prove_attendance`.

    Spec: ATT-4 to ATT-6, ATT-11
    """
    right = context.entitlement(voter, contest)
    if not is_closed(context):
        raise not_closed_error(contest)
    election, entry = context.election, prove_roll_entry(context, contest, voter)
    slot = replace(right.slot, unit=election.manifest.unit_of(contest, right.slot.section).id)
    signature = right.signature if right.state == Attendance.VOTED else None
    proof = make_proof(
        election.id, voter, slot, entry, signature, partial(prove_mark, context, slot.unit, entry.place)
    )
    verify_attendance(election, context.record.read(paths.CLOSE, Closing), proof)
    return proof


def export_attendance(context: BoxContext, *, actor: str, reason: str) -> bytes:
    """Log the export, then return the secret attendance list as CSV; see `BallotBox.export_attendance`.

    Spec: ATT-7, ATT-11
    """
    if not reason.strip():
        raise ParameterError(
            "Give a reason for exporting the attendance list.", check="ATT-7", subject="reason"
        )
    context.verify_sealed()
    with locks.sequencer_lock(context.private):  # stops the vote from opening meanwhile
        log_export(context, actor=actor, reason=reason)
        trees = build_unit_trees(context)
    return attendance_csv(context.manifest, trees, context.private)


def log_export(context: BoxContext, *, actor: str, reason: str, detail: str = "") -> None:
    """Publish that the list is about to leave, or refuse. The caller holds the sequencer's lock.

    With paper voting, a proposed closing is enough, and online voting ends for good: the marker stops this folder from
    taking ballots, and its copy in the spare stops any folder that is restored (BAK-8).

    Spec: ATT-11, PAP-2
    """
    closing = context.acts.closing() if context.manifest.paper else None
    if context.phase in (Phase.OPEN, Phase.GRACE, Phase.CLOSING) and not (closing or _is_abandoned(context)):
        raise export_while_open_error()
    context.record_operation("attendance-exported", actor=actor, reason=reason, detail=detail)
    if closing:
        mark_sheets_fetched(context.private, closing)
        copy_step_files(context.private)


def _is_abandoned(context: BoxContext) -> bool:
    """Tell whether nobody can vote any more, and the organiser has declared that no closing will be signed (CAN-5)."""
    if not is_past_grace(context.election.timetable, context.clock()):
        return False
    event = Journal(context.private).last("abandoned")
    return event is not None and event.detail == election_detail(context.election.id)


def attendance_csv(election: Manifest, trees: Mapping[str, UnitTrees], private: Location) -> bytes:
    """Return the secret attendance list, ordered by contest and voter. The caller logs the export (ATT-7)."""
    lines = in_list_order(election, (line for tree in trees.values() for line in tree.lines))
    lines = with_holders(election, lines, read_proxies(private))
    if election.paper and election.version >= _LAST_NAMES_VERSION:
        lines = with_last_names(lines, private)
    return write_attendance_list(lines)


def verify_roll_file(lines: Iterable[AttendanceLine], roll: Roll) -> None:
    """Check that an untrusted attendance list has the same voters as the bureau's own roll file, voted or not.

    Raises `VerificationError`, with one voter as subject, if voters, names, sections or weights differ.

    Spec: ATT-10
    """
    listed = {(line.voter, line.name, line.contest, line.section, line.weight) for line in lines}
    kept = {
        (voter.id, voter.name, slot.contest, slot.section, slot.weight)
        for voter in roll.entries
        for slot in voter.slots
    }
    if listed != kept:
        raise VerificationError(
            "Lines of the list that are not in the roll file: {lost}. Lines of the file that are not in the "
            "list: {strange}.",
            lost=len(listed - kept),
            strange=len(kept - listed),
            check="ATT-10",
            subject=min(listed ^ kept)[0],
        )


@dataclass(frozen=True, slots=True)
class Marks:
    """The number and total weight of the voters in a counting unit who have voted."""

    voters: int = 0
    weight: int = 0


def marks_by_unit(election: Election, counts: Iterable[MarkCount]) -> dict[str, Marks]:
    """Return the number and total weight of those who voted in each counting unit, in the counting plan's order."""
    marks = {unit.id: Marks() for unit in election.counting.units}
    for count in counts:
        have = marks.get(count.unit, Marks())
        marks[count.unit] = Marks(have.voters + count.voters, have.weight + count.weight)
    return marks


def turnout_cells(
    election: Election, counts: Iterable[MarkCount], span: tuple[int, int]
) -> tuple[ContestTurnout, ...]:
    """Return each contest's turnout by period, as published when the vote closes; sparse hours are merged.

    `span` is the first and last hour of the vote.

    Spec: ACT-9
    """
    return make_turnout(election, hours_by_contest(election, counts), span)

# SPDX-License-Identifier: GPL-3.0-or-later
"""`prepare_paper_sheets`: from a verified closing and the bureau's list to the sheets of a paper vote.

Spec: PAP-2, ATT-8 to ATT-11, PRX-4
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Final, cast

from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.timetable import PaperVoting
from evote._core.record import paths
from evote._core.record.attendance import AttendanceLine
from evote._core.record.attendance_list import MAX_LIST_BYTES, read_attendance_list
from evote._core.record.sealed_election_data import PublicElection, verify_not_cancelled
from evote._core.record.signed_acts import Closing
from evote._internal.clock import Clock, system_clock
from evote.errors import REFUSALS, CouldNotCheck, StateError, VerificationError
from evote.languages import Language, translate
from evote.office.box.attendance_and_turnout import export_attendance, verify_roll_file
from evote.office.box.last_names import with_last_names
from evote.office.box.shared_box_resources import BoxContext
from evote.office.documents.paper_sheets import sheets_printout
from evote.office.readers.roll.reading import parse_roll
from evote.office.trustee.proposal import Proposal, verify_is_election
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import CLOSE, ActsFolder
from evote.storage.election.received_copy import is_copy_from_server
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.storage.files import read_bounded
from evote.verify.audit import run_audit
from evote.verify.claims.attendance_proof_checks import read_closing, verify_attendance_list
from evote.verify.local_workers import options_with_cache
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress, raise_first_finding
from evote.verify.signed_acts import verify_closing_form

EXPORT_REASON: Final = Phrase("Attendance list and count sheets")


@dataclass(frozen=True, slots=True)
class PaperSheets:
    """The attendance list and count sheets of a paper vote, as `prepare_paper_sheets` has checked them; confidential.

    Attributes:
        digest: The closing's, which is on every page and in the act with the paper figures.
    """

    digest: bytes
    _render: Callable[..., bytes] = field(repr=False)

    def render(self, language: Language | None = None, *, pdf: bool = False) -> bytes:
        """Return them as one HTML or PDF file, by default in the election's first language. PDF needs typst."""
        return self._render(language, pdf=pdf)


def prepare_paper_sheets(
    folder: LocationLike,
    attendance: Callable[[], bytes | Location] | LocationLike | None = None,
    *,
    roll: bytes | None = None,
    workers: int | None = 1,
    progress: Progress = no_progress,
    clock: Clock = system_clock,
) -> PaperSheets:
    """Verify the closing, even if only proposed, with all ballots, and check the list against it; needs no key share.

    Args:
        folder: The election folder, or a copy from `Office.export` or `RemoteElection.sync`; untrusted.
        attendance: The committee's list as a file, or a function such as `RemoteElection.fetch_attendance`; untrusted.
            The office's machine needs none.
        roll: The contents of the committee's own roll file. Names are not sealed, so only this checks them.

    Raises:
        StateError: There is no paper voting (PAP-2) or no closing (ATT-11), or the vote is cancelled.
        VerificationError: The record or the closing is invalid, or the list does not match (ATT-8 to ATT-10, PRX-4).

    Spec: PAP-2
    """
    directory = as_location(folder)
    election, paper, closing = _read_due(directory)
    if attendance is None and (is_copy_from_server(directory) or not ElectionFolder(directory).is_office):
        raise CouldNotCheck("A copy of the election lacks the committee's list; give it too.", check="ATT-7")
    if (record := ElectionFolder(directory).record).has(paths.CLOSE):
        with options_with_cache(directory, workers) as means:
            raise_first_finding(run_audit(record.path, "closed", means, progress)[0])
        closing = read_closing(record, election)
    else:
        closing = cast(
            "Closing", Proposal.read(directory, CLOSE, workers=workers, progress=progress, clock=clock).act
        )
    # Only now, since an export makes the closing final.
    if attendance is None:
        lines: Sequence[AttendanceLine] = _export(directory, "office", clock)
    else:
        given = attendance() if callable(attendance) else attendance
        data = given if isinstance(given, bytes) else read_bounded(as_location(given), MAX_LIST_BYTES)
        lines = read_attendance_list(data)
    return _checked_sheets(election, paper, closing, lines, roll)


def office_sheets(directory: Location, actor: str, clock: Clock, roll: bytes | None) -> PaperSheets:
    """Return the sheets from the office's own register. Its box has verified the ballots; see `Office.paper_sheets`."""
    return own_sheets(directory, partial(_export, directory, actor, clock), roll)


def own_sheets(
    directory: Location, export: Callable[[], Sequence[AttendanceLine]], roll: bytes | None
) -> PaperSheets:
    """Do the same wherever the vote is kept, given its record and proposed acts, and what exports its list."""
    election, paper, closing = _read_due(directory)
    verify_closing_form(election, closing, signed=False)
    return _checked_sheets(election, paper, closing, export(), roll)


def compare_with_roll_file(lines: Sequence[AttendanceLine], data: bytes, manifest: Manifest) -> None:
    """Check that an attendance list has the voters of a roll file, read verbatim or as on import (ATT-10)."""
    try:
        verify_roll_file(lines, parse_roll(data, manifest, verbatim=True))
    except REFUSALS:
        verify_roll_file(lines, parse_roll(data, manifest))


def _read_due(directory: Location) -> tuple[PublicElection, PaperVoting, Closing]:
    """Return the unverified election, paper hours and closing; refuse if there are no sheets to print."""
    verify_is_election(directory)
    election = ElectionFolder(directory).election()
    if (paper := election.in_force.paper) is None:
        raise StateError("This election has no paper voting.", check="PAP-2")
    verify_not_cancelled(election)
    if (closing := ActsFolder(directory).closing()) is None:
        raise StateError(
            "The sheets can be printed once the closing of the online vote is proposed.", check="ATT-11"
        )
    return election, paper, closing


def _export(directory: Location, actor: str, clock: Clock) -> list[AttendanceLine]:
    with BoxContext.open(directory, clock=clock) as context:
        reason = translate(context.manifest.languages[0], EXPORT_REASON)
        data = export_attendance(context, actor=actor, reason=reason)
        return with_last_names(read_attendance_list(data), context.private)


def _checked_sheets(
    election: PublicElection,
    paper: PaperVoting,
    closing: Closing,
    lines: Sequence[AttendanceLine],
    roll: bytes | None,
) -> PaperSheets:
    from evote.office.documents.render import render_printout

    verify_attendance_list(election, closing, lines)
    _verify_holders(election.manifest, closing, lines)
    if roll is not None:
        compare_with_roll_file(lines, roll, election.manifest)
    printout = sheets_printout(election, paper, closing, lines, names_checked=roll is not None)
    return PaperSheets(closing.signed_bytes(), partial(render_printout, printout))


def _verify_holders(manifest: Manifest, closing: Closing, lines: Sequence[AttendanceLine]) -> None:
    """Check what can be checked of the proxies, of which the closing has only the number used."""
    possible = {line.voter for line in lines if manifest.proxy_limit}
    used = Counter(line.contest for line in lines if line.voted and line.holder)
    if any(line.holder and line.holder not in possible for line in lines) or any(
        used[turnout.contest] != (turnout.represented or 0) for turnout in closing.turnout
    ):
        raise VerificationError(
            "The proxies in the list do not match the roll or the closing.", check="PRX-4"
        )

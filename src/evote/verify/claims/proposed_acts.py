# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that a trustee runs before signing a proposed act, against the record it will enter.

Spec: ACT-8
"""

from __future__ import annotations

from evote._core.protocol.paper_count import verify_paper_act
from evote._core.record.log_entry import Kind
from evote._core.record.paper import PaperAct
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing, MinutesAct, Opening
from evote.errors import StateError
from evote.storage.file_location_type import RecordSource
from evote.verify.audit import audit_count, run_audit
from evote.verify.file_inventory import audit_count_entries
from evote.verify.log_audit import Progress
from evote.verify.options_and_state import AuditState, VerifyOptions
from evote.verify.report import Report, Stage, no_progress, raise_first_finding
from evote.verify.signed_acts import verify_closing_act, verify_opening_act
from evote.verify.tally_checks import verify_minutes_act


def _verify_record_before_act(
    path: RecordSource, until: Stage, missing: Kind, means: VerifyOptions | None, progress: Progress
) -> tuple[Report, AuditState]:
    """Verify a public record before an act is signed; refuse if the log already has that act.

    The record is verified up to the stage `until`, and its log must have no entry of the kind `missing` yet.
    """
    report, state = run_audit(path, until, means or VerifyOptions(), progress)
    raise_first_finding(report)
    if state is None or missing in state.kinds():
        raise StateError("The act is already in force; there is nothing to sign.", check="ACT-8")
    # REC-7: nothing is signed for a log of which this user has verified another history.
    state.verify_one_history()
    return report, state


def verify_proposed_opening(
    path: RecordSource, act: Opening, *, means: VerifyOptions | None = None, progress: Progress = no_progress
) -> PublicElection:
    """Verify a sealed election's record, and check that the proposed act opening the vote is valid for it.

    Args:
        path: The record, as in `audit_record`; untrusted.
        act: Untrusted; its signatures are not checked.
        means: As in `audit_record`.
        progress: Likewise.

    Returns:
        The election.

    Raises:
        VerificationError: The first finding; another election or a wrong time (ACT-2).
        StateError: The vote is open already (ACT-8).

    Spec: ACT-2, ACT-8
    """
    _, state = _verify_record_before_act(path, "sealed", Kind.OPEN, means, progress)
    verify_opening_act(state.election, act, signed=False)
    return state.election


def verify_proposed_closing(
    path: RecordSource, act: Closing, *, means: VerifyOptions | None = None, progress: Progress = no_progress
) -> PublicElection:
    """Verify a record with all its ballots, and check that the proposed act closing the vote matches them.

    Args:
        path: The record, as in `audit_record`; untrusted.
        act: Untrusted; its signatures are not checked.
        means: As in `audit_record`; what is verified here need not be verified again before the decryption.
        progress: Likewise.

    Returns:
        The election.

    Raises:
        VerificationError: The first finding; another election, or an invalid time, form (ACT-3) or turnout (ACT-9).
        BoardInconsistency: The log's ballots do not match the closing (ACT-10).
        TallyMismatch: Ballots and marks of a unit differ (ACT-4).
        StateError: The vote is closed already (ACT-8).

    Spec: ACT-3, ACT-4, ACT-8 to ACT-10
    """
    _, state = _verify_record_before_act(path, "open", Kind.CLOSE, means, progress)
    verify_closing_act(state.election, state.opening, act, state.ballots, state.tallies, signed=False)
    return state.election


def verify_proposed_paper(
    path: RecordSource,
    act: PaperAct,
    closing: Closing,
    *,
    means: VerifyOptions | None = None,
    progress: Progress = no_progress,
) -> PublicElection:
    """Verify a record with all its ballots, and check that an untrusted act is its next paper count.

    The untrusted `closing` is used only if the record has none yet: trustees sign both at one meeting.

    Spec: PAP-3, PAP-4
    """
    _, state = _verify_record_before_act(path, "open", Kind.END, means, progress)
    if state.closing is None:
        verify_closing_act(state.election, state.opening, closing, state.ballots, state.tallies, signed=False)
    verify_paper_act(state.election, state.closing or closing, act, len(state.paper) + 1, signed=False)
    return state.election


def verify_proposed_minutes(
    path: RecordSource,
    act: MinutesAct,
    *,
    means: VerifyOptions | None = None,
    progress: Progress = no_progress,
) -> PublicElection:
    """Verify a record with its whole vote count, and check that the act proposed for signing adopts its exact minutes.

    Args:
        path: The record, as in `audit_record`; untrusted.
        act: Untrusted; its signatures are not checked.
        means: As in `audit_record`.
        progress: Likewise.

    Returns:
        The election.

    Raises:
        VerificationError: The first finding; another election or time (MIN-2).
        TallyMismatch: The act names other minutes (MIN-2).
        StateError: The record is ended (ACT-8), or the vote is not closed (END-1).

    Spec: MIN-2, ACT-8
    """
    report, state = _verify_record_before_act(path, "closed", Kind.END, means, progress)
    if state.closing is None:
        raise StateError("The vote is not closed.", check="END-1")
    # At the stage "closed" the audit leaves out the count: the rest of step 8, and steps 10 to 13.
    audit_count_entries(report, state.folder, state.entries)
    audit_count(report, state)
    raise_first_finding(report)
    # MIN-2: the act adopts the minutes that were just verified.
    verify_minutes_act(state.folder, state.election, state.closing, act, signed=False)
    return state.election

# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking a record that the bureau has cancelled, or that the organiser has declared abandoned.

Spec: CAN-2, CAN-5
"""

from __future__ import annotations

from typing import Final

from evote._core.protocol.sum_verification import expected_sums
from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import MINUTE, Event
from evote.errors import VerificationError
from evote.verify.options_and_state import AuditState
from evote.verify.report import Report
from evote.verify.tally_checks import audit_sums

_COUNT_FOLDERS: Final = ("shares", "results", "seats", "lots", "minutes", paths.DESTROYED)
COUNTED: Final = frozenset({Kind.SHARE, Kind.RESULT, Kind.END})


def audit_cancellation(report: Report, state: AuditState, act: Amendment) -> None:
    """Verify that only events follow a valid cancellation, and that the record holds nothing of a count but sums."""
    folder = state.folder
    with report.step("Nothing is counted, and only events follow the cancellation", "CAN SUM") as step:
        step.is_checked = state.ballots is not None

        # CAN-2, "after it". Step 7 has checked what comes before it.
        position = len(state.kinds_before(Kind.AMEND, act.digest()))
        following = state.entries[position + 1 :]
        with step.finding(paths.amendment_path(act.number)):
            has_later_file = any(kind != Kind.EVENT for kind, _ in following)
            if has_later_file or _has_later_ballot(state, len(following)):
                raise VerificationError("Only events may follow a cancellation in the log.", check="CAN-2")

        # CAN-2, "files".
        names = [name for top in _COUNT_FOLDERS for name in folder.names_in(top)]
        names += [name for name in (paths.MINUTES, paths.END) if folder.has(name)]
        for name in names:
            step.fail(VerificationError("A cancelled vote has no count.", check="CAN-2"), name)

        # CAN-2, "sums": if the log has any, they satisfy SUM-3.
        if Kind.SUM in state.kinds() and state.point and state.ballots:
            with step.finding("sums", "SUM-1"):
                audit_sums(folder, expected_sums(state.election, state.point, state.tallies), step)

    if not report.failures:
        report.cancelled = act.reason
        if report.until == "end":
            report.stage = "end"


def _has_later_ballot(state: AuditState, following: int) -> bool:
    """Tell whether a ballot comes after the entry that has this many other entries after it."""
    size = state.folder.log(state.election).checkpoint.size
    return state.ballots is not None and state.ballots.size >= size - following


def verify_abandonment(state: AuditState, event: Event) -> None:
    """Refuse a declaration that has no reason, precedes the closing time then in force, or follows the count."""
    # An event's time is the start of its minute. That minute must end after the closing time.
    closes = state.election_before(Kind.EVENT, event.digest()).timetable.closes
    is_early = event.time + MINUTE <= closes
    is_late = not COUNTED.isdisjoint(state.kinds_before(Kind.EVENT, event.digest()))
    if not event.reason or is_early or is_late:
        raise VerificationError(
            "A vote is declared abandoned with a reason, after its closing time and before any decryption.",
            check="CAN-5",
        )

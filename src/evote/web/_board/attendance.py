# SPDX-License-Identifier: GPL-3.0-or-later
"""The committee's list for a board's trustees: for the sheets of a paper vote, or to check the voters' signatures.

Spec: BBD-28, BBD-30, RMT-17, ATT-11
"""

from __future__ import annotations

from collections.abc import Callable, Mapping

from evote._core.record import paths
from evote._core.record.attendance import AttendanceLine
from evote._core.record.attendance_list import read_attendance_list, write_attendance_list
from evote._core.record.operations_audit_log import election_detail
from evote.board.attendance import attendance_list
from evote.board.context import Context
from evote.board.operations import read_events, record_event
from evote.board.paper import awaits_first_act
from evote.languages import translate
from evote.office.box.last_names import add_last_names
from evote.office.remote.attendance import export_reason
from evote.office.trustee.paper_sheets import EXPORT_REASON
from evote.web._board.request_scheduler import board_time

ReadNames = Callable[[], tuple[Mapping[str, str], Mapping[str, str]]]
"""Returns the voters' names, and their last names, by id."""


def export_list(board: Context, read_names: ReadNames, participant: str) -> bytes:
    """Return the secret list as CSV, after logging that a participant has it; or raise `ExchangeRefusal`."""
    state, manifest = board.tables.state(), board.secret.election.manifest
    is_counting = state.stage in ("close", "closed", "decrypt")
    if manifest.paper and is_counting and (awaits_first_act(board, state) or not manifest.issuer):
        return write_attendance_list(station_lines(board, read_names, participant))

    is_closed = paths.CLOSE in board.tables.record and state.stage != "cancelled"
    is_due = bool(state.election) and (is_closed or not state.is_opened)
    reason = export_reason(manifest if is_due else None, is_closed=is_closed)
    return _logged_list(board, read_names()[0], participant, reason)


def station_lines(board: Context, read_names: ReadNames, actor: str) -> list[AttendanceLine]:
    """Export the secret attendance list, as the sheets need it."""
    names, last_names = read_names()
    reason = translate(board.secret.election.manifest.languages[0], EXPORT_REASON)
    return add_last_names(read_attendance_list(_logged_list(board, names, actor, reason)), last_names)


def _logged_list(board: Context, names: Mapping[str, str], actor: str, reason: str) -> bytes:
    """Only the first export is an event, or a participant could fill the log."""
    listed = board.tables.reading(lambda _state: attendance_list(board, names))
    detail = election_detail(board.election.id)
    logged = [(one.operation, one.actor, one.reason, one.detail) for one in read_events(board)]
    if ("attendance-exported", actor, reason, detail) not in logged:
        record_event(
            board, "attendance-exported", board_time(board), actor=actor, reason=reason, detail=detail
        )
    return listed

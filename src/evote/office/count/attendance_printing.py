# SPDX-License-Identifier: GPL-3.0-or-later
"""Printing the attendance list, after checking it against the signed closing.

Spec: ATT-7, ATT-11, PRX-4
"""

from __future__ import annotations

from evote._core.record.attendance_list import read_attendance_list
from evote.board.proxies import count_represented, holder_of
from evote.errors import StateError
from evote.languages import Language
from evote.office.box.attendance_and_turnout import export_attendance
from evote.office.box.last_names import with_last_names
from evote.office.box.proxies import read_proxies
from evote.office.box.roll_proofs import is_closed
from evote.office.box.shared_box_resources import BoxContext
from evote.office.documents.attendance_list import attendance_printout
from evote.office.documents.building_blocks import Printout
from evote.office.documents.render import render_printout
from evote.verify.claims.attendance_proof_checks import read_closing, verify_attendance_list


def print_attendance(
    context: BoxContext, *, actor: str, reason: str, language: Language | None, pdf: bool
) -> bytes:
    """Return the attendance list as a document; see `Office.attendance_list`."""
    if not is_closed(context):
        raise StateError("The attendance list can be printed once the vote is closed.", check="ATT-11")
    return render_printout(_verified_printout(context, actor, reason), language, pdf=pdf)


def _verified_printout(context: BoxContext, actor: str, reason: str) -> Printout:
    """Export the list and check it. Its lines are freed on return, before the layout needs their memory."""
    election, proxies = context.election, read_proxies(context.private)
    data = export_attendance(context, actor=actor, reason=reason)
    lines = with_last_names(read_attendance_list(data), context.private)
    closing = read_closing(context.record, election)
    by_proxy = count_represented(proxies, ((line.voter, line.contest) for line in lines if line.voted))
    verify_attendance_list(election, closing, lines)
    if any(by_proxy[turnout.contest] != (turnout.represented or 0) for turnout in closing.turnout):
        raise StateError("The proxies in this folder are not those of the closing.", check="PRX-4")
    return attendance_printout(election, lines, lambda line: holder_of(proxies, line.voter, line.contest))

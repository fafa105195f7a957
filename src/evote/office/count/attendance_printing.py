# SPDX-License-Identifier: GPL-3.0-or-later
"""Printing the attendance list, after checking it against the signed closing.

Spec: ATT-7, ATT-11, PRX-4
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import replace

from evote._core.record import paths
from evote._core.record.attendance_list import read_attendance_list
from evote.board.proxies import holder_of
from evote.errors import StateError
from evote.languages import Language
from evote.office.box.attendance_and_turnout import export_attendance
from evote.office.box.last_names import read_last_names
from evote.office.box.proxies import read_proxies
from evote.office.box.shared_box_resources import BoxContext
from evote.office.documents.attendance_list import HolderOf, attendance_printout
from evote.office.documents.building_blocks import Printout
from evote.office.documents.render import render_printout
from evote.storage.election.record_folder import RecordFolder
from evote.verify.claims.attendance_proof_checks import read_closing, verify_attendance_list


def print_attendance(
    context: BoxContext, *, actor: str, reason: str, language: Language | None, pdf: bool
) -> bytes:
    """Return a folder's attendance list as a document; see `Office.attendance_list`."""
    proxies = read_proxies(context.private)
    paper = verified_printout(
        context.record,
        lambda: export_attendance(context, actor=actor, reason=reason),
        read_last_names(context.private),
        lambda line: holder_of(proxies, line.voter, line.contest),
    )
    return render_printout(paper, language, pdf=pdf)


def verified_printout(
    record: RecordFolder, export: Callable[[], bytes], last_names: Mapping[str, str], holder: HolderOf
) -> Printout:
    """Export the list and check it. Its lines are freed on return, before the layout needs their memory."""
    if not record.has(paths.CLOSE):
        raise StateError("The attendance list can be printed once the vote is closed.", check="ATT-11")
    election = record.election()
    lines = [
        replace(line, last_name=last_names.get(line.voter, line.last_name))
        for line in read_attendance_list(export())
    ]
    closing = read_closing(record, election)
    by_proxy = Counter(line.contest for line in lines if line.voted and holder(line))
    verify_attendance_list(election, closing, lines)
    if any(by_proxy[turnout.contest] != (turnout.represented or 0) for turnout in closing.turnout):
        raise StateError("The proxies in this folder are not those of the closing.", check="PRX-4")
    return attendance_printout(election, lines, holder)

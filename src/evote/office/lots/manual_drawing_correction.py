# SPDX-License-Identifier: GPL-3.0-or-later
"""Publicly correcting a drawing by hand that was entered wrongly.

Spec: LOT-6
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject, drawn_by_hand
from evote.errors import StateError
from evote.languages import Language, translate
from evote.office.act_withdrawal import withdraw_act
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.lots.in_progress_drawing_files import DrawingFiles
from evote.office.setup.candidate_list_editing import apply_drawing, verify_lists_editable
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import MINUTES, ActsFolder
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.verify.lot_drawing_summary import is_copied_drawing, list_names

_MAX_REMARK: Final = 1000


def correct_drawing(
    directory: Location,
    subject: DrawingSubject,
    order: Sequence[str],
    reason: str,
    *,
    actor: str,
    language: Language,
) -> Drawing:
    """Correct the order that was recorded for lots drawn by hand, and return the corrected drawing.

    For a tie-break, any proposed minutes are withdrawn; for a ballot order, the draft's lists are reordered.
    A note in `language` publishes `reason` and the previous order.

    Raises:
        StateError: Nothing was drawn by hand (LOT-6), the vote was opened (BOX-3), or the minutes are signed (ACT-8).
        VerificationError: The order does not name every list once (LOT-1).
    """
    files = DrawingFiles(directory, subject)
    with files.lock():
        before = files.drawing()
        if before is None or before.method != "by-hand" or is_copied_drawing(before):
            raise StateError("Only lots that were drawn by hand can be corrected.", check="LOT-6")
        made = before
        if before.order != tuple(order):
            sentence = Phrase(
                "Corrected to {now}; entered before: {order} ({reason}).",
                now=_by_name(directory, subject, order),
                order=_by_name(directory, subject, before.order),
                reason=reason,
            )
            note = _truncate(translate(language, sentence))
            remark = _truncate(f"{note} {before.remark}".strip())
            made = drawn_by_hand(subject, order, before.witnesses, remark, before.attempts)
            if subject.purpose == "lists":
                verify_lists_editable(directory)
            else:
                _withdraw_minutes(directory, actor, note)
            files.finish(made)
        apply_drawing(directory, made)
    return made


def _by_name(directory: Location, subject: DrawingSubject, order: Sequence[str]) -> str:
    """Return an order with the names that readers of the minutes know. An unknown id is refused afterwards."""
    is_draft = subject.purpose == "lists"
    election = read_draft(directory) if is_draft else ElectionFolder(directory).election().manifest
    names = list_names(election, subject)
    return ", ".join(names.get(one, one) for one in order)


def _withdraw_minutes(directory: Location, actor: str, reason: str) -> None:
    """Withdraw the proposed minutes, if any; raise `StateError` if a quorum has signed them (ACT-8)."""
    if Remarks(directory).are_final():
        raise StateError(
            "A quorum has signed the minutes, so their lots can no longer be corrected.", check="ACT-8"
        )
    if ActsFolder(directory).has(MINUTES):
        withdraw_act(directory, MINUTES, actor=actor, reason=reason)


def _truncate(text: str) -> str:
    return text if len(text) <= _MAX_REMARK else text[: _MAX_REMARK - 1] + "…"

# SPDX-License-Identifier: GPL-3.0-or-later
"""The committee's list from the office's own register, which no trustee's copy has.

Spec: ATT-7, ELG-5
"""

from __future__ import annotations

from evote._internal.clock import Clock
from evote.languages import Language, translate
from evote.office.box.attendance_and_turnout import export_attendance
from evote.office.box.shared_box_resources import BoxContext
from evote.phrases import Phrase
from evote.storage.file_location_type import Location


def export_list(folder: Location, actor: str, clock: Clock, language: Language) -> bytes:
    """Return the bureau's list from the office's own register; the log of operations records the export."""
    reason = translate(language, Phrase("Check of the voting codes"))
    with BoxContext.open(folder, clock=clock) as context:
        return export_attendance(context, actor=actor, reason=reason)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of a motion's typed answers abstain.

Spec: MAN-18
"""

from __future__ import annotations

from evote._core.manifest.option_names import PROPOSED
from evote.office.readers.agenda.lines import words_of


def is_abstention(answer: str) -> bool:
    """Tell whether the sealing takes an answer of this name for an abstention."""
    return words_of(answer) in PROPOSED.abstaining

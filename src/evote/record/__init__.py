# SPDX-License-Identifier: GPL-3.0-or-later
"""Frozen types for every published file and for the ballot reference. No I/O.

Spec: REC
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from evote.lazy_imports import lazy_names

if TYPE_CHECKING:
    from evote.record.acts import BallotsHead, Closing, ContestMinutes, MinutesAct, Opening, Seal, UnitMarks
    from evote.record.amendment_changes import (
        Cause,
        HoursChange,
        ReferenceKeyChange,
        ResumeChange,
        SoftwareChange,
        SuspendChange,
    )
    from evote.record.amendments import Amendment
    from evote.record.archive import Archive, ArchivedFile
    from evote.record.attendance import AttendanceLine, AttendanceProof
    from evote.record.effective_terms import InForce, ReferenceKey
    from evote.record.keys import Absence, CircleRecord, Drill, KeyGroup, TrusteeRecord, Voucher
    from evote.record.signatures import SignedAct, TrusteeSignature
    from evote.record.tally import (
        AnyOutcome,
        Claim,
        ListOutcome,
        QuestionOutcome,
        QuestionsRecord,
        Result,
        SeatsRecord,
        SeatStep,
        Sum,
        UnionVotes,
    )
    from evote.record.turnout import ContestTurnout, TurnoutCell

__all__ = [
    "Absence",
    "Amendment",
    "AnyOutcome",
    "Archive",
    "ArchivedFile",
    "AttendanceLine",
    "AttendanceProof",
    "BallotsHead",
    "Cause",
    "CircleRecord",
    "Claim",
    "Closing",
    "ContestMinutes",
    "ContestTurnout",
    "Drill",
    "HoursChange",
    "InForce",
    "KeyGroup",
    "ListOutcome",
    "MinutesAct",
    "Opening",
    "QuestionOutcome",
    "QuestionsRecord",
    "ReferenceKey",
    "ReferenceKeyChange",
    "Result",
    "ResumeChange",
    "Seal",
    "SeatStep",
    "SeatsRecord",
    "SignedAct",
    "SoftwareChange",
    "Sum",
    "SuspendChange",
    "TrusteeRecord",
    "TrusteeSignature",
    "TurnoutCell",
    "UnionVotes",
    "UnitMarks",
    "Voucher",
]
__getattr__ = lazy_names(
    __all__,
    "evote.record.acts",
    "evote.record.amendments",
    "evote.record.archive",
    "evote.record.attendance",
    "evote.record.amendment_changes",
    "evote.record.effective_terms",
    "evote.record.keys",
    "evote.record.signatures",
    "evote.record.tally",
    "evote.record.turnout",
)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking that the closing's hourly turnout matches the marks and reveals no group that is too small.

Spec: ACT-9
"""

from __future__ import annotations

from itertools import pairwise

from evote.errors import VerificationError
from evote.manifest import Manifest, Timetable
from evote.record.acts import Closing, Opening
from evote.record.turnout import ContestTurnout, turnout_span


def verify_turnout(manifest: Manifest, act: Closing) -> None:
    """Check that untrusted hourly turnout has no gaps or too small periods, and adds up to the attendance marks.

    The marks must already name each unit once, in order.

    Spec: ACT-9
    """
    if [turnout.contest for turnout in act.turnout] != [contest.id for contest in manifest.contests]:
        raise VerificationError("Turnout by hour must name each contest once, in order.", check="ACT-9")
    voters = {marks.unit: marks.voters for marks in act.marks}
    for turnout in act.turnout:
        _verify_cells(turnout, manifest.counting.minimum)
        marked = sum(voters[unit.id] for unit in manifest.units_of(turnout.contest))
        if sum(cell.voters for cell in turnout.cells) != marked:
            raise VerificationError(
                "Turnout by hour does not add up to the number of attendance marks.",
                check="ACT-9",
                subject=turnout.contest,
            )


def _verify_cells(turnout: ContestTurnout, minimum: int) -> None:
    """Check that a contest's turnout periods are consecutive and, if there are several, reach the minimum size."""
    cells = turnout.cells
    if any(cell.start >= cell.end for cell in cells):
        raise VerificationError(
            "Turnout by hour: a period ends before it begins.", check="ACT-9", subject=turnout.contest
        )
    if any(before.end != after.start for before, after in pairwise(cells)):
        raise VerificationError(
            "Turnout by hour: its periods are not consecutive.", check="ACT-9", subject=turnout.contest
        )
    if len(cells) > 1 and any(cell.voters < minimum for cell in cells):
        raise VerificationError(
            "Turnout by hour: a period has fewer voters than the sealed minimum.",
            check="ACT-9",
            subject=turnout.contest,
        )


def verify_turnout_span(hours: Timetable, opening: Opening, act: Closing) -> None:
    """Check that hourly turnout runs from the opening to the closing, under the timetable in force.

    The closing must have passed `verify_turnout` and must not predate the opening.

    Spec: ACT-9
    """
    span = turnout_span(opening.time, act.time, hours.grace_ends)
    for turnout in act.turnout:
        if (turnout.cells[0].start, turnout.cells[-1].end) != span:
            raise VerificationError(
                "Turnout by hour does not run from the opening to the closing.",
                check="ACT-9",
                subject=turnout.contest,
            )

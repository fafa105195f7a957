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
    """Check turnout by hour against the marks of the same closing; return silently if it is right.

    Args:
        manifest: Gives the contests and the sealed minimum.
        act: Its marks name each unit of the plan once, in order; its turnout is untrusted.

    Raises:
        VerificationError: Other contests, a gap, too few voters in a cell, or another sum than the marks (ACT-9).

    Spec: ACT-9
    """
    if [one.contest for one in act.turnout] != [contest.id for contest in manifest.contests]:
        raise VerificationError("Turnout by hour must name each contest once, in order.", check="ACT-9")
    voters = {marks.unit: marks.voters for marks in act.marks}
    for one in act.turnout:
        _verify_cells(one, manifest.counting.minimum)
        marked = sum(voters[unit.id] for unit in manifest.units_of(one.contest))
        if sum(cell.voters for cell in one.cells) != marked:
            raise VerificationError(
                "Turnout by hour does not add up to the number of attendance marks.",
                check="ACT-9",
                subject=one.contest,
            )


def _verify_cells(turnout: ContestTurnout, minimum: int) -> None:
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
    """Check that turnout by hour is told from the hour of the opening to that of the closing.

    Args:
        hours: Those in force.
        act: A closing whose turnout has the right shape, not earlier than the opening.

    Raises:
        VerificationError: It is not (ACT-9).

    Spec: ACT-9
    """
    span = turnout_span(opening.time, act.time, hours.grace_ends)
    for one in act.turnout:
        if (one.cells[0].start, one.cells[-1].end) != span:
            raise VerificationError(
                "Turnout by hour does not run from the opening to the closing.",
                check="ACT-9",
                subject=one.contest,
            )

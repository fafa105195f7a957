# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking that attendance marks and ballots can be those of voters on the sealed roll.

Spec: ACT-3, ACT-4
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping

from evote.errors import TallyMismatch, VerificationError
from evote.manifest import Manifest, RollCommitment
from evote.protocol.unit_tally import UnitTally
from evote.record.acts import Closing


def verify_marks(manifest: Manifest, act: Closing) -> None:
    """Check that the untrusted marks name each unit once, and that part of its roll can have made them.

    Spec: ACT-3
    """
    if [entry.unit for entry in act.marks] != [unit.id for unit in manifest.counting.units]:
        raise VerificationError("The marks must name each counting unit once, in order.", check="ACT-3")
    for marks, roll in zip(act.marks, manifest.roll, strict=True):
        if not marks.adds_up or not _is_part_of(roll, marks.voters, marks.weight, marks.voters_by_weight):
            raise VerificationError(
                "{unit}: more marks than voters on the roll, or of other weights.",
                unit=marks.unit,
                check="ACT-3",
                subject=marks.unit,
            )


def verify_ballots_so_far(manifest: Manifest, tallies: Mapping[str, UnitTally]) -> None:
    """Check that part of each roll can have cast the ballots of a log that has no closing yet.

    Spec: ACT-4
    """
    for roll in manifest.roll:
        tally = tallies[roll.unit]
        if not _is_part_of(roll, tally.ballots, tally.weight, tally.weights):
            raise TallyMismatch(
                "{unit}: more ballots than voters on the roll, or of other weights.",
                unit=roll.unit,
                check="ACT-4",
                subject=roll.unit,
            )


def _is_part_of(roll: RollCommitment, voters: int, weight: int, by_weight: Counter[int]) -> bool:
    """Tell whether some of a roll's voters can have this total weight, given that each voter weighs at least 1."""
    if roll.weights is not None:
        return by_weight <= roll.voters_by_weight
    return _can_weigh(voters, weight) and _can_weigh(roll.voters - voters, roll.weight - weight)


def _can_weigh(voters: int, weight: int) -> bool:
    return 0 < voters <= weight or voters == weight == 0

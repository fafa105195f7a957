# SPDX-License-Identifier: GPL-3.0-or-later
"""Anonymity sets: the sealed manifest must not single out any voter.

Spec: WGT
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Final

from evote.manifest.key_policy import refuse
from evote.manifest.model import Election, Manifest, Unit
from evote.manifest.roll_commitment import RollCommitment
from evote.phrases import Joined, Phrase

FEW: Final = 5
"""A group smaller than this gives no anonymity."""
_NAMED: Final = 10


def verify_anonymity_sets(manifest: Manifest) -> None:
    """Check that a version 2 manifest singles out no voter, unless the bureau has explicitly accepted that.

    Raises `ParameterError` for a rare weight (WGT-1), a small unit among several (WGT-7) or too low a minimum (WGT-8).

    Spec: WGT-1, WGT-7, WGT-8
    """
    minimum = manifest.counting.minimum
    for unit, roll in zip(manifest.counting.units, manifest.roll, strict=True):
        if manifest.contest(unit.contest).accept_small:
            continue
        if manifest.mode == "REAL" and minimum < FEW:
            raise refuse(
                "WGT-8",
                unit.contest,
                "{contest}: a minimum of {minimum} in 'counting' can show how individuals vote; set {few} "
                'or more, or "accept_small": true in the contest.',
                contest=unit.contest,
                minimum=minimum,
                few=FEW,
            )
        if 0 < roll.voters < minimum and len(manifest.units_of(unit.contest)) > 1:
            raise refuse(
                "WGT-7",
                unit.id,
                "Unit {unit}: {voters} on its roll, fewer than the minimum of {minimum}; count its sections in "
                "another unit.",
                unit=unit.id,
                voters=roll.voters,
                minimum=minimum,
            )
        weights = roll.voters_by_weight
        rare = next((weight for weight in weights if weights[weight] < minimum), 0)
        if rare and len(weights) > 1:
            raise refuse(
                "WGT-1",
                unit.id,
                "Unit {unit}: {voters} on the roll with weight {weight}, fewer than the minimum of "
                "{minimum}: the weight would show whose ballot it is. Import a roll in which others have it "
                'too, or set "accept_small": true for the contest in manifest.json.',
                unit=unit.id,
                voters=weights[rare],
                weight=rare,
                minimum=minimum,
            )


def describe_small_groups(units: Iterable[Unit], roll: Iterable[RollCommitment], enough: int = FEW) -> Phrase:
    """List any small units, and weights held by fewer than `enough` voters of a unit. `units` is in plan order.

    Spec: WGT
    """
    return _named(_find_few(units, roll, enough))


def describe_exposed_voters(manifest: Manifest) -> Phrase:
    """Return `describe_small_groups` for the units of a manifest in which ballots can be cast."""
    idle = idle_units(manifest)
    units = [one for one in manifest.counting.units if one.id not in idle]
    return describe_small_groups(units, (one for one in manifest.roll if one.unit not in idle))


def idle_units(election: Election) -> set[str]:
    """Return the ids of the units that take no ballot, as their contest has no candidates."""
    empty = {one.id for one in election.contests if not one.has_candidates}
    return {one.id for one in election.counting.units if one.contest in empty}


def ballots_to_cast(election: Election, roll: Iterable[RollCommitment]) -> int:
    """Return how many ballots there are if everybody votes."""
    idle = idle_units(election)
    return sum(one.voters for one in roll if one.unit not in idle)


def describe_turnout_risks(election: Election, roll: Iterable[RollCommitment], enough: int) -> Phrase:
    """List any contests at risk of being withheld for low turnout, overall or for one weight.

    `enough` is the number of registered voters from which turnout is expected to reach the minimum.

    Spec: SUM-2, WGT-6
    """
    people = {one.unit: one.voters_by_weight for one in roll}
    found: list[Phrase] = []
    for contest in election.contests if election.counting.minimum > 1 else ():
        if contest.has_candidates and not contest.accept_small:
            weights = sum((people[unit.id] for unit in election.units_of(contest.id)), Counter[int]())
            found += _rare(contest.id, weights, enough)
    return _named(found)


def _named(some: Iterable[Phrase]) -> Phrase:
    found = tuple(some)
    rest = len(found) - _NAMED
    more = (Phrase("and {number} more", number=rest),) if rest > 0 else ()
    return Joined(", ", (*found[:_NAMED], *more))


def _find_few(units: Iterable[Unit], roll: Iterable[RollCommitment], enough: int) -> Iterator[Phrase]:
    for unit, people in zip(units, roll, strict=True):
        if 0 < people.voters < FEW:
            yield _people(unit.id, people.voters)
        if len(people.voters_by_weight) > 1:
            yield from _rare(unit.id, people.voters_by_weight, enough)


def _rare(name: str, weights: Counter[int], enough: int) -> Iterator[Phrase]:
    for weight, voters in sorted(weights.items()):
        if voters >= enough:
            continue
        if len(weights) == 1:
            yield _people(name, voters)
            return
        yield Phrase(
            "{unit}, weight {weight} ({number} voter)",
            "{unit}, weight {weight} ({number} voters)",
            voters,
            unit=name,
            weight=weight,
        )


def _people(name: str, voters: int) -> Phrase:
    return Phrase("{unit} ({number} voter)", "{unit} ({number} voters)", voters, unit=name)

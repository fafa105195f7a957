# SPDX-License-Identifier: GPL-3.0-or-later
"""Anonymity sets: the sealed manifest must not single out any voter.

Spec: WGT
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Final

from evote._core.manifest.contests import refuse_contest
from evote._core.manifest.counting_plan import Unit
from evote._core.manifest.model import Election
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.trustee_threshold_policy import refuse
from evote.phrases import Joined, Phrase

FEW: Final = 5
"""A group smaller than this gives no anonymity."""
_MAX_LISTED: Final = 10


def verify_anonymity_sets(manifest: Manifest) -> None:
    """Check that no counting unit or vote weight has so few voters that it exposes their votes.

    This applies to a version 2 manifest, unless the bureau has explicitly accepted the risk.

    Raises `ParameterError` for a rare weight (WGT-1), a small unit among several (WGT-7) or too low a minimum (WGT-8).

    Spec: WGT-1, WGT-7, WGT-8
    """
    minimum = manifest.counting.minimum
    for unit, roll in zip(manifest.counting.units, manifest.roll, strict=True):
        if manifest.contest(unit.contest).accept_small:
            continue
        if manifest.mode == "REAL" and minimum < FEW:
            raise refuse_contest(
                "WGT-8",
                unit.contest,
                "{contest}: a minimum of {minimum} ballots can show how individuals vote; set {few} "
                "or more, or choose to publish the result however few people vote.",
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
                "too, or choose to publish the result however few people vote (accept_small).",
                unit=unit.id,
                voters=weights[rare],
                weight=rare,
                minimum=minimum,
            )


def verify_result_possible(manifest: Manifest) -> None:
    """Raise `ParameterError` if a real contest has too few electors to reach the minimum number of ballots.

    Only the sealing checks this, since earlier releases have sealed such elections.

    Spec: SUM-2
    """
    if manifest.mode != "REAL":
        return
    electors = Counter[str]()
    for unit, roll in zip(manifest.counting.units, manifest.roll, strict=True):
        electors[unit.contest] += roll.voters
    minimum = manifest.counting.minimum
    for contest in manifest.contests:
        if contest.has_candidates and not contest.accept_small and 0 < electors[contest.id] < minimum:
            raise refuse_contest(
                "SUM-2",
                contest.id,
                "{contest}: with {voters} on the roll and a minimum of {minimum} ballots, it could never have a "
                "result. The minimum can go down to {few}, as with real_draft(…, minimum={few}). A smaller body needs "
                "contest.replace(accept_small=True), which publishes the result however few people vote.",
                voters=electors[contest.id],
                minimum=minimum,
                few=FEW,
            )


def rare_weights(voters: Counter[int], minimum: int) -> list[int]:
    """Return the weights that fewer than `minimum` electors have, given the number of electors of each weight.

    The result could expose their votes. There are none if all electors have the same weight.

    Spec: WGT-1
    """
    return [weight for weight, number in voters.items() if number < minimum and len(voters) > 1]


def describe_small_groups(units: Iterable[Unit], roll: Iterable[RollCommitment], enough: int = FEW) -> Phrase:
    """Describe the counting units with too few voters for anonymity, and the vote weights that are too rare.

    A weight is too rare if fewer than `enough` voters of a unit have it. `units` is in plan order.

    Spec: WGT
    """
    return _join_truncated(_small_groups(zip(units, roll, strict=True), enough))


def _small_groups(rolls: Iterable[tuple[Unit, RollCommitment]], enough: int) -> list[Phrase]:
    found: list[Phrase] = []
    for unit, people in rolls:
        if 0 < people.voters < FEW:
            found.append(_describe_size(unit.id, people.voters))
        if len(people.voters_by_weight) > 1:
            found += _rare_weights(unit.id, people.voters_by_weight, enough)
    return found


def describe_exposed_voters(manifest: Manifest, *, in_full: bool = False) -> Phrase:
    """Describe the groups of voters that are too small for anonymity, in counting units where ballots can be cast.

    `in_full` is for those who approve the seal: it omits no group, and no weight below the sealed minimum (WGT-1).
    """
    idle = idle_units(manifest)
    rolls = [
        pair for pair in zip(manifest.counting.units, manifest.roll, strict=True) if pair[0].id not in idle
    ]
    if in_full:
        return Joined(", ", _small_groups(rolls, max(FEW, manifest.counting.minimum)))
    return _join_truncated(_small_groups(rolls, FEW))


def idle_units(election: Election) -> set[str]:
    """Return the ids of the counting units that take no ballot, because their contest has no candidates."""
    empty = {contest.id for contest in election.contests if not contest.has_candidates}
    return {unit.id for unit in election.counting.units if unit.contest in empty}


def ballots_to_cast(election: Election, roll: Iterable[RollCommitment]) -> int:
    """Return how many ballots there are if everybody votes."""
    idle = idle_units(election)
    return sum(entry.voters for entry in roll if entry.unit not in idle)


def describe_turnout_risks(election: Election, roll: Iterable[RollCommitment], enough: int) -> Phrase:
    """Describe the contests that may get too few ballots to be decrypted, overall or for one vote weight.

    `enough` is the number of registered voters from which turnout is expected to reach the minimum.

    Spec: SUM-2, WGT-6
    """
    people = {entry.unit: entry.voters_by_weight for entry in roll}
    found: list[Phrase] = []
    if election.counting.minimum > 1:
        for contest in election.contests:
            if contest.has_candidates and not election.accepts_small(contest):
                weights = sum((people[unit.id] for unit in election.units_of(contest.id)), Counter[int]())
                found += _rare_weights(contest.id, weights, enough)
    return _join_truncated(found)


def _join_truncated(found: list[Phrase]) -> Phrase:
    """Join the first ten phrases with commas, followed by «and N more» if there are others."""
    rest = len(found) - _MAX_LISTED
    more = (Phrase("and {number} more", number=rest),) if rest > 0 else ()
    return Joined(", ", (*found[:_MAX_LISTED], *more))


def _rare_weights(name: str, weights: Counter[int], enough: int) -> Iterator[Phrase]:
    """Describe each vote weight that fewer than `enough` voters of a counting unit or contest have."""
    for weight, voters in sorted(weights.items()):
        if voters >= enough:
            continue
        if len(weights) == 1:
            yield _describe_size(name, voters)
            return
        yield Phrase(
            "{unit}, weight {weight} ({number} voter)",
            "{unit}, weight {weight} ({number} voters)",
            voters,
            unit=name,
            weight=weight,
        )


def _describe_size(name: str, voters: int) -> Phrase:
    """Return a phrase such as «name (3 voters)» that gives the size of a counting unit or contest."""
    return Phrase("{unit} ({number} voter)", "{unit} ({number} voters)", voters, unit=name)

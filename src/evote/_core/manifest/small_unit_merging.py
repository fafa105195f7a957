# SPDX-License-Identifier: GPL-3.0-or-later
"""Merging small counting units: by roll size before sealing, and by published ballot numbers at the count.

Spec: SUM-2, WGT-6, WGT-7
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping

from evote._core.manifest.counting_plan import CountingPlan, Unit
from evote._core.manifest.model import Election

UnitGroup = tuple[Unit, ...]


def merge_small_units(
    election: Election, contest_id: str, ballots: Mapping[str, int | Counter[int]]
) -> tuple[UnitGroup, ...]:
    """Group a contest's counting units so that no decrypted sum has too few ballots to keep votes secret.

    Args:
        election: The sealed plan.
        contest_id: The contest's id.
        ballots: Published number of ballots per unit, broken down by weight if weights are sealed.

    Returns:
        Groups of units, each in the plan's order and named after its first unit. Empty, so that nothing is opened,
        if the whole contest has ballots but too few, and was not sealed with `accept_small`.

    Spec: SUM-2, WGT-6
    """
    minimum = election.counting.minimum
    units = election.units_of(contest_id)
    given = {unit.id: ballots[unit.id] for unit in units}
    counted = {unit: Counter({1: cast}) if isinstance(cast, int) else cast for unit, cast in given.items()}

    def is_small(group: UnitGroup) -> bool:
        total = sum((counted[unit.id] for unit in group), Counter[int]())
        return total.total() < minimum or any(0 < number < minimum for number in total.values())

    groups = _merge(units, is_small)
    withheld = any(is_small(group) and any(counted[unit.id].total() for unit in group) for group in groups)
    return () if withheld and not election.accepts_small(election.contest(contest_id)) else groups


def join_small_rolls(election: Election, voters: Mapping[str, int]) -> CountingPlan:
    """Return the counting plan to seal, merging units with so few voters that they would reveal who has voted.

    Spec: WGT-7
    """

    def is_small(group: UnitGroup) -> bool:
        return 0 < sum(voters[unit.id] for unit in group) < election.counting.minimum

    groups: list[UnitGroup] = []
    for contest in election.contests:
        units = election.units_of(contest.id)
        groups += (
            _merge(units, is_small) if not election.accepts_small(contest) else ((unit,) for unit in units)
        )
    return _join_groups(election, groups)


def keeps_plan(sealed: Election, draft: Election) -> bool:
    """Tell whether the sealed counting plan matches that of the draft election, apart from merged counting units.

    Spec: WGT-7
    """
    home = {(unit.contest, section): unit.id for unit in sealed.counting.units for section in unit.sections}
    groups: dict[str, UnitGroup] = {}
    for unit in draft.counting.units:
        host = home.get((unit.contest, unit.sections[0]), "")
        groups[host] = (*groups.get(host, ()), unit)
    return _join_groups(draft, list(groups.values())) == sealed.counting


def _join_groups(election: Election, groups: list[UnitGroup]) -> CountingPlan:
    """Return the counting plan with each group of units merged into one, at the position of its first member."""
    home = {unit.id: group[0] for group in groups for unit in group}
    order = [unit.id for unit in election.counting.units]
    joined = sorted((_join(group, home) for group in groups), key=lambda unit: order.index(unit.id))
    return election.counting.replace(units=tuple(joined))


def _join(group: UnitGroup, home: Mapping[str, Unit]) -> Unit:
    """Merge a group of counting units into one unit; `home` maps each unit id to the first unit of its group."""
    first = group[0]
    targets = [home[unit.merge_into].id for unit in group if unit.merge_into]
    if len(group) > 1:  # fall back to the first other unit, the default merge target
        targets += (host.id for host in home.values() if host.contest == first.contest)
    return first.replace(
        sections=tuple(section for unit in group for section in unit.sections),
        merge_into=next((target for target in targets if target != first.id), ""),
    )


def _merge(units: UnitGroup, is_small: Callable[[UnitGroup], bool]) -> tuple[UnitGroup, ...]:
    """Group counting units by merging each too-small group into another, until none is small or only one remains.

    Spec: SUM-2
    """
    order = [unit.id for unit in units]
    groups: list[UnitGroup] = [(unit,) for unit in units]
    while len(groups) > 1 and (small := next(filter(is_small, groups), ())):
        inside = {unit.id for unit in small}
        target = next((unit.merge_into for unit in small if unit.merge_into not in (*inside, "")), "")
        others = [group for group in groups if group is not small]
        host = next((group for group in others if any(unit.id == target for unit in group)), others[0])
        others[others.index(host)] = tuple(sorted(small + host, key=lambda unit: order.index(unit.id)))
        groups = sorted(others, key=lambda group: order.index(group[0].id))
    return tuple(groups)

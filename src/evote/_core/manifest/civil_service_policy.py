# SPDX-License-Identifier: GPL-3.0-or-later
"""The key policy of a French civil service bureau: the president or the secretary, and two delegates.

Spec: MAN-7 to MAN-9
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, get_args

from evote._core.manifest._committee_order import officers_first
from evote._core.manifest.ids_from_names import option_ids
from evote._core.manifest.trustee_threshold_policy import (
    Group,
    KeyPolicy,
    Member,
    Role,
    ShapeRule,
    verify_policy,
)
from evote._core.params import MAX_GROUP_SIZE
from evote.errors import ParameterError

_OFFICERS: Final = ("president", "secretary")
_DELEGATES_NEEDED: Final = 2


def civil_service_policy(people: Sequence[tuple[str, Role]]) -> KeyPolicy:
    """Return the policy under which the president or the secretary, and two delegates, can decrypt.

    Args:
        people: Each trustee's name, which is unique, and role. A substitute follows the person whom they stand in for.
            Wherever they are listed, the president becomes the first trustee, who chairs the meetings.

    Raises:
        ParameterError: The committee is not composed as R211-545 of the civil service code requires (MAN-8).
    """
    _verify_roles([role for _name, role in people])
    ids = option_ids((name for name, _role in people), "trustee")
    officers: list[Member] = []
    delegates: list[Member] = []
    group = officers
    for name, role in officers_first(people, lambda person: person[1]):
        if role == "substitute":
            index = group[-1].index
        else:
            group = officers if role in _OFFICERS else delegates
            index = group[-1].index + 1 if group else 1
        group.append(Member.make(index=index, id=ids[name], name=name, role=role))
    policy = policy_of_groups(officers, delegates)
    verify_policy(policy)
    return policy


def policy_of_groups(officers: Sequence[Member], delegates: Sequence[Member]) -> KeyPolicy:
    """Return the policy for these two groups, with every rule on the bureau's composition."""
    groups = (
        Group.make(id="bureau", name="Président et secrétaire", threshold=1, members=officers),
        Group.make(id="delegates", name="Délégués de liste", threshold=_DELEGATES_NEEDED, members=delegates),
    )
    # The code sets this quorum, although two halves of the bureau can each meet it.
    return KeyPolicy.make(groups=groups, shape_rules=get_args(ShapeRule), accept_disjoint_quorums=True)


def _verify_roles(roles: Sequence[Role]) -> None:
    """Say in the bureau's own terms what the shape rules would refuse."""
    if not all(roles.count(role) == 1 for role in _OFFICERS):
        raise ParameterError("The committee needs one chair (president) and one secretary.", check="MAN-8")
    if set(roles) - {*_OFFICERS, "delegate", "substitute"}:
        raise ParameterError(
            "Only the chair (president), the secretary, delegates and substitutes hold shares.", check="MAN-8"
        )
    if roles[0] == "substitute":
        raise ParameterError("Put a substitute below the person whom they stand in for.", check="MAN-7")
    least = 2 * len(_OFFICERS)
    if roles.count("delegate") < least:
        raise ParameterError(
            "Delegates hold at least two thirds of the shares, so the committee needs at least {least} of them, "
            "not {number}.",
            least=least,
            number=roles.count("delegate"),
            check="MAN-8",
        )
    if roles.count("delegate") > MAX_GROUP_SIZE:
        raise ParameterError("At most {most} delegates can hold shares.", most=MAX_GROUP_SIZE, check="MAN-8")

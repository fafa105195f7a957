# SPDX-License-Identifier: GPL-3.0-or-later
"""Readable descriptions of who is still needed for a lawful quorum, and who can stand in for whom.

Spec: RES-3, ACT-8
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Final

from evote._core.record.keys import KeyGroup, KeyRecord, TrusteeRecord
from evote.phrases import Joined, Phrase

_ROLES: Final = {
    "president": Phrase("president"),
    "secretary": Phrase("secretary"),
    "delegate": Phrase("delegate"),
    "substitute": Phrase("substitute"),
    "trustee": Phrase("trustee"),
    "technician": Phrase("technician"),
}
_GROUPS: Final = {
    frozenset({"president", "secretary"}): Phrase("the president and the secretary"),
    frozenset({"delegate"}): Phrase("the delegates"),
}
_OWN_GROUP_IDS: Final = {  # those that `KeyPolicy.of`, the templates and the desk give, and no user chose
    "bureau": Phrase("the committee"),
    "members": Phrase("the trustees"),
    "officers": Phrase("the committee's officers"),
}


def role_name(role: str) -> Phrase | str:
    """Return the display name of a trustee's role, such as president or delegate."""
    return _ROLES.get(role, role)


def group_name(group: KeyGroup) -> Phrase | str:
    """Return a trustee group's display name, based on its members' roles; its id if no name fits them."""
    roles = frozenset(trustee.role for trustee in group.trustees if trustee.role != "substitute")
    if roles > {"president", "secretary"}:
        return Phrase("the committee")
    if roles in _GROUPS:
        return _GROUPS[roles]
    return _OWN_GROUP_IDS.get(group.id, group.id)


def describe_need(keys: KeyRecord, given: Collection[str], absent: Collection[str] = ()) -> Phrase:
    """Describe the trustees still needed for a quorum; the phrase is empty (false) once there is one.

    `given` holds the ids of trustees who have given a share or signed; those in `absent` are not suggested.
    """
    missing = keys.still_needed(given)
    parts = (
        Phrase(
            "{count} more of {group}: {names}",
            count=missing[group.id],
            group=group_name(group),
            names=_missing_trustees(group, given, absent) or Phrase("nobody is left"),
        )
        for group in keys.groups
        if group.id in missing
    )
    return Joined("; ", parts)


def _missing_trustees(
    group: KeyGroup, given: Collection[str], absent: Collection[str], first: int = 0
) -> Joined | None:
    """Name the trustees of a group who have not yet given their share or signature; None if there are none.

    Those with the index `first` come first, and those in `absent` are left out.
    """
    names: list[Phrase | str] = []
    trustees = sorted(group.trustees, key=lambda trustee: trustee.role == "substitute")
    for index in sorted(range(1, group.size + 1), key=lambda index: index != first):
        holders = [trustee for trustee in trustees if trustee.index == index]
        if any(trustee.id in given for trustee in holders):
            continue
        able = [trustee.name for trustee in holders if trustee.id not in absent]
        if len(able) > 1:
            names.append(
                Phrase("{name} (or {substitutes})", name=able[0], substitutes=Joined(", ", able[1:]))
            )
        else:
            names += able
    return Joined(", ", names) if names else None


def describe_replacements(
    keys: KeyRecord, trustee: str, given: Collection[str], absent: Collection[str] = ()
) -> Phrase:
    """Describe who can replace a trustee whose share is missing or faulty, so that a quorum is still reached."""
    position, _ = keys.trustee(trustee)
    group = keys.groups[position.group - 1]
    names = _missing_trustees(group, given, {trustee, *absent}, position.member)
    if names is None:
        return Phrase("Nobody else among {group} is left.", group=group_name(group))
    return Phrase("Can act instead: {names}.", names=names)


def advances_quorum(keys: KeyRecord, trustee: TrusteeRecord, given: Collection[str]) -> bool:
    """Tell whether a trustee's decryption share or signature would bring the trustees in `given` nearer a quorum."""
    return keys.still_needed(given) != keys.still_needed([*given, trustee.id])


def names_at(keys: KeyRecord, places: Iterable[tuple[int, int]]) -> str:
    """Return the names of the trustees at these (group, member) positions, without substitutes."""
    return ", ".join(
        trustee.name
        for g, member in places
        for trustee in keys.groups[g - 1].trustees
        if trustee.index == member and trustee.role != "substitute"
    )

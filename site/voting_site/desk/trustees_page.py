# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of the bureau: who holds the key, and how many it takes."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import partial
from itertools import count, takewhile
from typing import Any, Final

from django.utils.translation import gettext as _

from evote.manifest import Group, KeyPolicy, Member
from evote.manifest.candidate_checks import person
from evote.params import MAX_GROUP_SIZE
from voting_site.desk.elections import slug, unique
from voting_site.desk.form_errors import Wrong, every, number_of, text_of, tidy

ROLES: Final = ("president", "secretary", "delegate", "trustee", "substitute")
_OFFICERS: Final = ROLES[:2]


@dataclass
class Bureau:
    """The page as it is filled in.

    Attributes:
        people: Name and role; a substitute follows the person whom they stand in for.
        rule: `any` of them, or `officer`: the president or the secretary, and some of the others.
        rivals: Whether two groups with nobody in common may each be enough.
    """

    people: list[tuple[str, str]]
    rule: str = "any"
    needed: str = ""
    rivals: bool = False


def usual(example: str) -> Bureau:
    """Return the empty page. Only lists send delegates."""
    other = "delegate" if example in ("works-council", "lists") else "trustee"
    return Bureau([("", one) for one in (*_OFFICERS, other, other, other)])


def shown(policy: KeyPolicy) -> Bureau:
    """Return the page for a policy."""
    people = [
        (one.name, one.role)
        for group in policy.groups
        for one in sorted(group.members, key=lambda one: (one.index, one.role == "substitute"))
    ]
    rule = "any" if len(policy.groups) == 1 else "officer"
    return Bureau(list(people), rule, str(policy.groups[-1].threshold), policy.accept_disjoint_quorums)


def from_form(form: Mapping[str, Any]) -> Bureau:
    """Read the page back."""
    rows = takewhile(lambda at: f"name-{at}" in form, count())
    people = [(form[f"name-{at}"], form.get(f"role-{at}", "")) for at in rows]
    return Bureau(people, form.get("rule", ""), form.get("needed", ""), "rivals" in form)


def is_expressible(policy: KeyPolicy) -> bool:
    """Tell whether the page can show a policy."""
    first, *others = policy.groups
    officers = first.threshold == 1 and {one.role for one in first.members} <= {*_OFFICERS, "substitute"}
    return not others or (len(others) == 1 and officers)


def policy_of(bureau: Bureau, old: KeyPolicy) -> KeyPolicy:
    """Return the policy of a page. People keep their ids, and an unchanged page changes nothing."""
    bureau.needed = bureau.needed.strip()
    if [one for one in bureau.people if one[0].strip()] == (before := shown(old)).people and (
        (bureau.rule, bureau.needed, bureau.rivals) == (before.rule, before.needed, before.rivals)
    ):
        return old
    every(*(partial(_verify_name, bureau, at) for at, one in enumerate(bureau.people) if one[0].strip()))
    officers, others = _members(bureau, old)
    size = max((one.index for one in others), default=0)
    if not bureau.needed and size:
        bureau.needed = str(size // 2 + 1)
    if size < 2:
        raise Wrong(_("Name more people: nobody may be able to open the box alone."), "name-0")
    needed = number_of(bureau.needed, "needed", size)
    if needed == 1 and not officers:
        raise Wrong(_("Nobody may be able to open the box alone. Enter 2 or more."), "needed")
    if 2 * needed <= size and not bureau.rivals:
        words = _(
            "Two separate groups could each open the box. Enter %(least)s or more, or tick the box below."
        )
        raise Wrong(words % {"least": size // 2 + 1}, "needed")
    name = _("Other trustees") if officers else _("Election bureau")
    groups = [Group.make(id="members", name=name, threshold=needed, members=others)]
    if officers:
        groups.insert(
            0, Group.make(id="officers", name=_("President and secretary"), threshold=1, members=officers)
        )
    return old.replace(groups=groups, accept_disjoint_quorums=bureau.rivals)


def _verify_name(bureau: Bureau, at: int) -> None:
    name = text_of(bureau.people[at][0], f"name-{at}", missing="")
    if any(person(one) == person(name) for one, _role in bureau.people[:at] if one.strip()):
        raise Wrong(_("%(name)s appears twice.") % {"name": name}, f"name-{at}")


def _members(bureau: Bureau, old: KeyPolicy) -> tuple[list[Member], list[Member]]:
    ids = {one.name: one.id for _group, one in old.members}
    taken = set(ids.values())
    officers: list[Member] = []
    others: list[Member] = []
    group: list[Member] = []
    for at, (typed, role) in enumerate(bureau.people):
        if not typed.strip():
            continue
        name = tidy(typed)
        if role != "substitute":
            group = officers if bureau.rule == "officer" and role in _OFFICERS else others
        elif not group:
            raise Wrong(_("Put a substitute below the person whom they stand in for."), f"role-{at}")
        index = (group[-1].index if group else 0) + (role != "substitute")
        if index > MAX_GROUP_SIZE:
            raise Wrong(
                _("At most %(most)s people can hold the key.") % {"most": MAX_GROUP_SIZE}, f"name-{at}"
            )
        member = ids.get(name) or unique(slug(name) or "holder", taken)
        group.append(Member.make(index=index, id=member, name=name, role=role))
    roles = {one.role for one in (*officers, *others)}
    if "secretary-holds" in old.shape_rules and not roles >= {*_OFFICERS}:
        raise Wrong(_("The bureau needs a president and a secretary."), "name-0")
    return officers, others

# SPDX-License-Identifier: GPL-3.0-or-later
"""The form for the bureau's key policy: who the trustees are, and how many are needed to decrypt."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import partial
from itertools import count, takewhile
from typing import Any, Final

from django.utils.translation import gettext as _

from evote._core.encoding.allowed_characters import without_joiners
from evote._core.encoding.text_decoding import name_key
from evote._core.manifest._committee_order import officers_first
from evote._core.manifest.civil_service_policy import civil_service_policy
from evote._core.manifest.templates import sample_key_policy
from evote._core.params import MAX_GROUP_SIZE
from evote._core.record.quorum_text import role_name
from evote.manifest import Group, KeyPolicy, Member
from evote.office.documents.bureau_members_text import describe_quorum
from voting_site.desk.election_folders import claim_unique_name
from voting_site.desk.election_templates import TEMPLATES
from voting_site.desk_names import slug
from voting_site.form_validation import (
    FormError,
    clean_line,
    collect_errors,
    parse_name,
    parse_number,
    translated,
)

ROLES: Final = ("president", "secretary", "delegate", "trustee", "substitute")
_OFFICERS: Final = ROLES[:2]


def role_label(role: str) -> str:
    """Return the word for a person who has this role. The library's French is worded to follow a name."""
    labels = {
        "president": _("chair"),
        "secretary": _("secretary"),
        "delegate": _("delegate"),
        "trustee": _("trustee"),
        "substitute": _("substitute"),
    }
    return labels.get(role) or translated(role_name(role))


def role_in_policy(policy: KeyPolicy, member: Member) -> str:
    """Return a trustee's role; that of a substitute says whom they replace."""
    group_number, _member = policy.find(member.id)
    if member.role == "substitute":
        for other in policy.groups[group_number - 1].members:
            if other.index == member.index and other.role != "substitute":
                return _("substitute for %(name)s") % {"name": other.name}
    return role_label(member.role)


def quorum_in_words(policy: KeyPolicy) -> str:
    """Say how many trustees can decrypt. Groups have names in one language, so roles are used where they suffice."""
    group, *others = policy.groups
    if others and is_expressible(policy) and {member.role for member in group.members} >= {*_OFFICERS}:
        words = _("the chair or the secretary, and %(needed)s of the %(all)s other trustees")
        return words % {"needed": others[0].threshold, "all": others[0].size}
    if others:
        return translated(describe_quorum(policy))
    return _("%(needed)s of the %(all)s trustees") % {"needed": group.threshold, "all": group.size}


@dataclass
class BureauForm:
    """The unvalidated values of the form that names the trustees (key holders) and how many are needed to decrypt.

    Attributes:
        people: Pairs of name and role; a substitute follows the person whom they stand in for.
        rule: "any" for any trustees, or "officer" for the president or the secretary plus some of the others.
        needed: The threshold, as typed.
        rivals: Whether two disjoint groups may each be able to decrypt.
    """

    people: list[tuple[str, str]]
    rule: str = "any"
    needed: str = ""
    rivals: bool = False

    def add_person(self, example: str) -> str:
        """Add an empty line with the role that suits an election template; return the id of its first field."""
        self.people.append(empty_form(example).people[-1])
        return f"name-{len(self.people) - 1}"


def empty_form(example: str) -> BureauForm:
    """Return the form for naming trustees, with no names yet and the roles that suit an election template.

    Only elections between candidate lists have the role of delegate.
    """
    if example in TEMPLATES and TEMPLATES[example].regime == "fr-civil-service":
        sample = from_policy(sample_key_policy())
        return replace(sample, people=[("", role) for _name, role in sample.people])
    other = "delegate" if example in ("works-council", "lists") else "trustee"
    return BureauForm([("", role) for role in (*_OFFICERS, other, other, other)])


def from_policy(policy: KeyPolicy) -> BureauForm:
    """Return the form for naming trustees, filled in from a key policy (who holds key shares, how many must act)."""
    people = [
        (member.name, member.role)
        for group in policy.groups
        for member in sorted(group.members, key=lambda member: (member.index, member.role == "substitute"))
    ]
    rule = "any" if len(policy.groups) == 1 else "officer"
    return BureauForm(list(people), rule, str(policy.groups[-1].threshold), policy.accept_disjoint_quorums)


def from_form(form: Mapping[str, Any]) -> BureauForm:
    """Parse the form that names the trustees and the decryption threshold from submitted POST data."""
    rows = takewhile(lambda row: f"name-{row}" in form, count())
    people = [(form[f"name-{row}"], form.get(f"role-{row}", "")) for row in rows]
    return BureauForm(people, form.get("rule", ""), form.get("needed", ""), "rivals" in form)


def is_expressible(policy: KeyPolicy) -> bool:
    """Tell whether a key policy (groups of trustees and thresholds) is simple enough for the web form to represent."""
    first, *others = policy.groups
    are_officers = all(member.role in (*_OFFICERS, "substitute") for member in first.members)
    return not others or (len(others) == 1 and first.threshold == 1 and are_officers)


def _is_civil_service_rule(bureau: BureauForm, policy: KeyPolicy) -> bool:
    """Tell whether the form keeps the civil service's quorum, which the law sets although two groups can meet it."""
    preset = from_policy(sample_key_policy())
    is_preset = (bureau.rule, bureau.needed.strip()) == (preset.rule, preset.needed)
    return is_preset and "delegates-two-thirds" in policy.shape_rules


def page_context(bureau: BureauForm, policy: KeyPolicy, hidden_role: str = "") -> dict[str, Any]:
    """Return what the page shows: the form, the roles on offer, and a saved rule that the form cannot express."""
    roles = dict.fromkeys((*ROLES, *(member.role for _group, member in policy.members)))
    return {
        "bureau": bureau,
        "roles": [(role, role_label(role)) for role in roles if role != hidden_role],
        "needs_delegates": "delegates-two-thirds" in policy.shape_rules,
        "accepts_rivals": bureau.rivals and not _is_civil_service_rule(bureau, policy),
        "own_rule": not is_expressible(policy) and describe_quorum(policy),
    }


def to_policy(bureau: BureauForm, old: KeyPolicy) -> KeyPolicy:
    """Validate the form for naming trustees, and return the key policy: who holds key shares, and how many must act.

    Trustees keep their ids. An unchanged form returns `old`.
    """
    bureau.needed = bureau.needed.strip()
    bureau.rivals |= _is_civil_service_rule(bureau, old)
    rows = [row for row, (name, _role) in enumerate(bureau.people) if name.strip()]
    if replace(bureau, people=[bureau.people[row] for row in rows]) == from_policy(old):
        return old
    collect_errors(*(partial(_verify_name, bureau, row) for row in rows))
    officers, others = _members(bureau, old)
    if _is_civil_service_rule(bureau, old):
        return civil_service_policy([(member.name, member.role) for member in (*officers, *others)])
    size = max((trustee.index for trustee in others), default=0)
    if not bureau.needed and size:
        bureau.needed = str(size // 2 + 1)
    if size < 2:
        raise FormError(_("Name more people: nobody may be able to open the box alone."), "name-0")
    needed = parse_number(bureau.needed, "needed", size)
    if needed == 1 and not officers:
        raise FormError(_("Nobody may be able to open the box alone. Enter 2 or more."), "needed")
    if 2 * needed <= size and not bureau.rivals:
        words = _(
            "Two separate groups could each open the box. Enter %(least)s or more, or tick the box below."
        )
        raise FormError(words % {"least": size // 2 + 1}, "needed")
    name = _("Other trustees") if officers else _("Election committee")
    groups = [Group.make(id="members", name=name, threshold=needed, members=others)]
    if officers:
        name = _("Chair and secretary")
        groups.insert(0, Group.make(id="officers", name=name, threshold=1, members=officers))
    return old.replace(groups=groups, accept_disjoint_quorums=bureau.rivals)


def _verify_name(bureau: BureauForm, row: int) -> None:
    name = parse_name(bureau.people[row][0], f"name-{row}", missing="")
    if any(name_key(earlier) == name_key(name) for earlier, _role in bureau.people[:row] if earlier.strip()):
        raise FormError(_("%(name)s appears twice.") % {"name": name}, f"name-{row}")


def _members(bureau: BureauForm, old: KeyPolicy) -> tuple[list[Member], list[Member]]:
    ids = {member.name: member.id for _group, member in old.members}
    taken = set(ids.values())
    officers: list[Member] = []
    others: list[Member] = []
    group: list[Member] = []
    rows = (row for row, (typed, _role) in enumerate(bureau.people) if typed.strip())
    for row in officers_first(rows, lambda row: bureau.people[row][1]):
        typed, role = bureau.people[row]
        name = clean_line(without_joiners(typed))
        if role != "substitute":
            group = officers if bureau.rule == "officer" and role in _OFFICERS else others
        elif not group or group[-1].role == "substitute":
            raise FormError(_("Put a substitute below the person whom they stand in for."), f"role-{row}")
        index = (group[-1].index if group else 0) + (role != "substitute")
        if index > MAX_GROUP_SIZE:
            raise FormError(
                _("At most %(most)s people can hold the key.") % {"most": MAX_GROUP_SIZE}, f"name-{row}"
            )
        member = ids.get(name) or claim_unique_name(slug(name) or "holder", taken)
        group.append(Member.make(index=index, id=member, name=name, role=role))
    roles = {member.role for member in (*officers, *others)}
    if "secretary-holds" in old.shape_rules and not roles >= {*_OFFICERS}:
        raise FormError(_("The committee needs a chair and a secretary."), "name-0")
    return officers, others

# SPDX-License-Identifier: GPL-3.0-or-later
"""The key policy, which says which trustees hold key shares and how many of them can decrypt, and its validation.

Spec: MAN-7 to MAN-9
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import Annotated, Any, Literal, LiteralString, Protocol, Self
from unicodedata import ucd_3_2_0 as unicode

from evote.encoding import Field, Identifier, Part, Text
from evote.errors import ParameterError
from evote.params import MAX_GROUP_SIZE
from evote.phrases import Phrase

Role = Literal["president", "secretary", "delegate", "substitute", "trustee", "technician"]
ShapeRule = Literal[
    "president-holds",
    "secretary-holds",
    "delegates-two-thirds",
    "two-at-most",
    "one-in-a-quorum",
    "no-technician",
]


class Member(Part):
    """A holder of a key share. A substitute has the index of the delegate they replace."""

    index: Annotated[int, Field(ge=1, le=MAX_GROUP_SIZE)]
    id: Identifier
    name: Text
    role: Role


class Group(Part):
    """A group of trustees of whom `threshold` are enough; every group of a policy is needed."""

    id: Identifier
    name: Text
    threshold: Annotated[int, Field(ge=1, le=MAX_GROUP_SIZE)]
    members: Annotated[tuple[Member, ...], Field(min_length=1, max_length=3 * MAX_GROUP_SIZE)]

    @property
    def size(self) -> int:
        """Number of different shares."""
        return len({member.index for member in self.members})


class KeyPolicy(Part):
    """Who holds the key: each group must reach its threshold."""

    groups: Annotated[tuple[Group, ...], Field(min_length=1, max_length=10)]
    shape_rules: Annotated[tuple[ShapeRule, ...], Field(max_length=6)]
    accept_disjoint_quorums: bool

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Default to no shape rules, and to refusing disjoint quorums."""
        return {"shape_rules": (), "accept_disjoint_quorums": False}

    @classmethod
    def of(cls, trustees: Mapping[str, str], *, threshold: int) -> Self:
        """Make a single-group policy in which any `threshold` of the trustees (id -> name) can open the box."""
        if not hasattr(trustees, "items"):
            raise ParameterError("Give the trustees as a dictionary from id to name.")
        members = [
            {"index": index, "id": one, "name": name, "role": "trustee"}
            for index, (one, name) in enumerate(trustees.items(), 1)
        ]
        return cls.make(
            groups=[{"id": "bureau", "name": "Bureau", "threshold": threshold, "members": members}]
        )

    def find(self, trustee: str) -> tuple[int, Member]:
        """Return group index (from 1) and member of a trustee id.

        Raises:
            ParameterError: Nobody has this id (MAN-1).
        """
        for index, group in enumerate(self.groups, 1):
            for member in group.members:
                if member.id == trustee:
                    return index, member
        raise ParameterError("No trustee is called {trustee!r}.", trustee=trustee, check="MAN-1")

    @property
    def members(self) -> tuple[tuple[int, Member], ...]:
        """All (group index, member), in order."""
        return tuple((g, member) for g, group in enumerate(self.groups, 1) for member in group.members)


class KeyPlan(Protocol):
    """What a key is made for: a draft, a manifest, or the invitation to a circle."""

    @property
    def mode(self) -> str:
        """`REAL` or `TEST`."""

    @property
    def parameters(self) -> str:
        """The name of the parameter set."""

    @property
    def policy(self) -> KeyPolicy:
        """Who holds the key."""


def refuse(check: str, subject: str, sentence: LiteralString, /, **values: object) -> ParameterError:
    """Return the error for a manifest that breaks a rule."""
    return ParameterError(sentence, check=check, subject=subject, **values)


def verify_policy(policy: KeyPolicy) -> None:
    """Raise `ParameterError` unless a policy's groups, shape and quorum overlap are valid.

    Spec: MAN-7 to MAN-9
    """
    for group in policy.groups:
        _verify_group(group)
    _verify_shape(policy)
    disjoint = all(2 * group.threshold <= group.size for group in policy.groups)
    if disjoint and not policy.accept_disjoint_quorums:
        raise refuse(
            "MAN-9",
            "policy",
            "The policy allows two quorums with no member in common; raise a threshold above half of its "
            "group, or accept that explicitly (accept_disjoint_quorums).",
        )


def _verify_group(group: Group) -> None:
    if {member.index for member in group.members} != set(range(1, group.size + 1)):
        raise refuse(
            "MAN-7", group.id, "Group {group}: indices must run from 1 without a gap.", group=group.id
        )
    if group.threshold > group.size:
        raise refuse(
            "MAN-7",
            group.id,
            "Group {group}: {threshold} of {size} can never be met.",
            group=group.id,
            threshold=group.threshold,
            size=group.size,
        )
    for index in range(1, group.size + 1):
        holders = [member for member in group.members if member.index == index]
        if sum(member.role != "substitute" for member in holders) != 1:
            raise refuse(
                "MAN-7",
                group.id,
                "Group {group}: index {index} needs one trustee who is not a substitute.",
                group=group.id,
                index=index,
            )


def _person(member: Member) -> tuple[str, ...]:
    """Normalise a name for comparison, ignoring word order, case, accents and punctuation."""
    plain = "".join(
        one.casefold() if _is_known(one) else one for one in unicode.normalize("NFKD", member.name)
    )
    letters = (one for one in plain if not unicode.combining(one))
    words = "".join(one if not _is_known(one) or unicode.category(one)[0] in "LN" else " " for one in letters)
    return tuple(sorted(filter(None, words.split(" ")))) or (member.name,)


def _is_known(character: str) -> bool:
    """Tell whether a character is in Unicode 3.2; others are left unchanged so that all Python versions agree."""
    return unicode.category(character) != "Cn"


def _one_person_counts_twice(group: Group) -> bool:
    places: dict[tuple[str, ...], set[int]] = {}
    for member in group.members:
        places.setdefault(_person(member), set()).add(member.index)
    return group.threshold > 1 and any(len(indices) > 1 for indices in places.values())


def waived_rules(policy: KeyPolicy) -> list[Phrase]:
    """Return the shape rules that a policy breaks but does not require, so that the bureau can be warned.

    The rule on delegates is the French public service's: a bureau without any, or too small to meet it, is not warned.

    Spec: MAN-8
    """
    roles = [one.role for _, one in policy.members if one.role != "substitute"]
    foreign = "delegate" not in roles or len(roles) < 6
    settled = {*policy.shape_rules, *(["delegates-two-thirds"] if foreign else [])}
    return [sentence for rule, sentence in _broken_rules(policy).items() if rule not in settled]


def _verify_shape(policy: KeyPolicy) -> None:
    for rule, sentence in _broken_rules(policy).items():
        if rule in policy.shape_rules:
            raise refuse(
                "MAN-8",
                "policy",
                "The key policy breaks the rule '{rule}': {broken}.",
                rule=rule,
                broken=sentence,
            )


def _broken_rules(policy: KeyPolicy) -> dict[str, Phrase]:
    """Return the shape rules that a policy breaks, with their descriptions."""
    holders = [member for _, member in policy.members if member.role != "substitute"]
    delegates = sum(member.role == "delegate" for member in holders)
    everybody = [member for _, member in policy.members]
    shares = Counter(_person(member) for member in everybody)
    presidents = {_person(one) for one in everybody if one.role == "president"}
    secretaries = {_person(one) for one in everybody if one.role == "secretary"}
    rules = {
        "president-holds": (not presidents, Phrase("the president must hold a share")),
        "secretary-holds": (
            not secretaries - presidents,
            Phrase("the secretary, who is not the president, must hold a share"),
        ),
        "delegates-two-thirds": (
            3 * delegates < 2 * len(holders),
            Phrase("delegates must hold two thirds"),
        ),
        "two-at-most": (max(shares.values()) > 2, Phrase("nobody may hold more than two shares")),
        "one-in-a-quorum": (
            any(map(_one_person_counts_twice, policy.groups)),
            Phrase("nobody may count twice in a group that needs several"),
        ),
        "no-technician": (
            any(one.role == "technician" for one in everybody),
            Phrase("no technician may hold a share"),
        ),
    }
    return {rule: sentence for rule, (is_broken, sentence) in rules.items() if is_broken}

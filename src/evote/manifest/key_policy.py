# SPDX-License-Identifier: GPL-3.0-or-later
"""Who holds the key of an election.

Spec: MAN
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Any, Literal, Protocol, Self

from evote.encoding import Field, Identifier, Part, Text
from evote.errors import ParameterError
from evote.params import MAX_GROUP_SIZE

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

# SPDX-License-Identifier: GPL-3.0-or-later
"""Describing the bureau's members and quorum."""

from __future__ import annotations

from collections.abc import Iterable

from evote.manifest import Group, KeyPolicy, Member
from evote.phrases import Joined, Phrase
from evote.record.keys import TrusteeRecord
from evote.record.quorum import role_name


def describe_member(person: Member | TrusteeRecord) -> Phrase:
    """Format a person as "name (role)"."""
    return Phrase("{name} ({role})", name=person.name, role=role_name(person.role))


def describe_members(people: Iterable[Member | TrusteeRecord]) -> Joined:
    """List people with their roles."""
    return Joined(", ", map(describe_member, people))


def describe_bureau(policy: KeyPolicy) -> Joined:
    """List the whole bureau."""
    return describe_members(member for _, member in policy.members)


def describe_quorum(policy: KeyPolicy) -> Joined:
    """Describe the quorum needed to open the box."""
    return Joined("; ", map(_describe_group, policy.groups))


def _describe_group(group: Group) -> Phrase:
    return Phrase(
        "{threshold} of {size} in '{group}'", threshold=group.threshold, size=group.size, group=group.name
    )

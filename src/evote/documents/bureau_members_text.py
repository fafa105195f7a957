# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's members and quorum as translatable text."""

from __future__ import annotations

from collections.abc import Iterable

from evote.manifest import Group, KeyPolicy, Member
from evote.phrases import Joined, Phrase
from evote.record.keys import TrusteeRecord
from evote.record.quorum_text import role_name


def describe_member(person: Member | TrusteeRecord) -> Phrase:
    """Format a person as "name (role)"."""
    return Phrase("{name} ({role})", name=person.name, role=role_name(person.role))


def describe_members(people: Iterable[Member | TrusteeRecord]) -> Joined:
    """Format people as "name (role)", separated by commas."""
    return Joined(", ", map(describe_member, people))


def describe_bureau(policy: KeyPolicy) -> Joined:
    """Format all trustees of a key policy as "name (role)", separated by commas."""
    return describe_members(member for _, member in policy.members)


def describe_quorum(policy: KeyPolicy) -> Phrase:
    """Describe how many trustees of each group are needed to decrypt, as in "2 of 4 in 'Delegates'"."""
    return Joined("; ", map(_describe_group, policy.groups))


def _describe_group(group: Group) -> Phrase:
    return Phrase(
        "{threshold} of {size} in '{group}'", threshold=group.threshold, size=group.size, group=group.name
    )

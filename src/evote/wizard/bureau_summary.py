# SPDX-License-Identifier: GPL-3.0-or-later
"""Describing the bureau's members and quorum."""

from __future__ import annotations

from collections.abc import Iterable

from evote.manifest import Group, KeyPolicy, Member
from evote.phrases import Joined, Phrase
from evote.record.keys import TrusteeRecord
from evote.record.quorum import role_name


def named(person: Member | TrusteeRecord) -> Phrase:
    """Format a person as "name (role)"."""
    return Phrase("{name} ({role})", name=person.name, role=role_name(person.role))


def all_named(people: Iterable[Member | TrusteeRecord]) -> Joined:
    """List people with their roles."""
    return Joined(", ", map(named, people))


def everybody(policy: KeyPolicy) -> Joined:
    """List the whole bureau."""
    return all_named(member for _, member in policy.members)


def quorum_in_words(policy: KeyPolicy) -> Joined:
    """Describe the quorum needed to open the box."""
    return Joined("; ", map(_group_in_words, policy.groups))


def _group_in_words(group: Group) -> Phrase:
    return Phrase(
        "{threshold} of {size} in '{group}'", threshold=group.threshold, size=group.size, group=group.name
    )

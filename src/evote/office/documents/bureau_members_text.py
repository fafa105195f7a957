# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's members and quorum as translatable text."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from evote._core.manifest.trustee_threshold_policy import Group, KeyPolicy, Member, replaced_member
from evote._core.record.keys import TrusteeRecord
from evote._core.record.quorum_text import role_name
from evote.phrases import Joined, Phrase


def describe_member(person: Member | TrusteeRecord) -> Phrase:
    """Format a person as "name (role)"."""
    return Phrase("{name} ({role})", name=person.name, role=role_name(person.role))


def describe_members(people: Iterable[Member | TrusteeRecord]) -> Joined:
    """Format people as "name (role)", separated by commas."""
    return Joined(", ", map(describe_member, people))


def describe_trustees(*groups: Group) -> Iterator[Phrase]:
    """Format each trustee of these groups as "name (role)"; a substitute's role says whom they replace."""
    for group in groups:
        for member in group.members:
            if replaced := replaced_member(group, member):
                yield Phrase("{name} (substitute for {other})", name=member.name, other=replaced.name)
            else:
                yield describe_member(member)


def describe_bureau(policy: KeyPolicy) -> Joined:
    """Format all trustees of a key policy, separated by commas."""
    return Joined(", ", describe_trustees(*policy.groups))


def describe_substitutions(policy: KeyPolicy) -> Iterator[Phrase]:
    """Yield a sentence for each substitute, which says whose key share they hold."""
    for group in policy.groups:
        for member in group.members:
            if replaced := replaced_member(group, member):
                yield Phrase(
                    "{name} is the substitute for {other}, and holds the same key share.",
                    name=member.name,
                    other=describe_member(replaced),
                )


def describe_quorum(policy: KeyPolicy) -> Phrase:
    """Describe how many trustees of each group are needed to decrypt, as in "2 of 4 in 'Delegates'"."""
    return Joined("; ", map(_describe_group, policy.groups))


def _describe_group(group: Group) -> Phrase:
    return Phrase(
        "{threshold} of {size} in '{group}'", threshold=group.threshold, size=group.size, group=group.name
    )

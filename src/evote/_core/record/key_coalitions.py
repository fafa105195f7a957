# SPDX-License-Identifier: GPL-3.0-or-later
"""Who can get the whole key without being a quorum, for each way of making it.

Spec: DKG
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import combinations
from typing import Protocol

from evote._core.crypto.replicated_sharing import AccessStructure
from evote._core.manifest.trustee_threshold_policy import KeyPolicy
from evote.phrases import Joined, Phrase


class Participant(Protocol):
    """A participant in key generation, as an invitation or `circle.json` lists them."""

    @property
    def name(self) -> str:
        """Their name."""

    @property
    def trustee(self) -> str:
        """Their id in the key policy; empty for an observer."""


def unsafe_coalitions(policy: KeyPolicy, participants: Sequence[Participant]) -> list[tuple[int, ...]]:
    """Return the minimal sets of participants, numbered from 1, who could learn the private key yet are no quorum.

    Key generation is secret from a weighted minority, whatever the key policy is. Smaller sets come first.
    """
    structure = AccessStructure(len(participants))
    indices = structure.participants
    return [
        coalition
        for size in indices
        for coalition in combinations(indices, size)
        if not structure.is_tolerated(coalition)
        and all(structure.is_tolerated(set(coalition) - {j}) for j in coalition)
        and not _is_quorum(policy, {participants[j - 1].trustee for j in coalition})
    ]


def _is_quorum(policy: KeyPolicy, trustees: set[str]) -> bool:
    """Tell whether these trustees reach every group's threshold; a substitute and their trustee count once."""
    return all(
        len({member.index for member in group.members if member.id in trustees}) >= group.threshold
        for group in policy.groups
    )


def example_coalitions(policy: KeyPolicy, participants: Sequence[Participant]) -> list[tuple[int, ...]]:
    """Return a smallest unsafe coalition, and one within each trustee group that contains any.

    Groups exist so that none can decrypt alone, which is why such a coalition is named besides the smallest.
    """
    coalitions = unsafe_coalitions(policy, participants)
    examples = coalitions[:1]
    for group in policy.groups:
        members = {member.id for member in group.members}
        within = [each for each in coalitions if all(participants[j - 1].trustee in members for j in each)]
        examples += within[:1]
    return list(dict.fromkeys(examples))


def name_coalitions(policy: KeyPolicy, participants: Sequence[Participant]) -> Phrase | None:
    """Name the example coalitions, as in "A and B; or C, D and E". Return None if only a quorum can get the key."""
    named = []
    for coalition in example_coalitions(policy, participants):
        *others, last = (participants[j - 1].name for j in coalition)
        named.append(Phrase("{others} and {last}", others=", ".join(others), last=last))
    return Joined("; or ", named) if named else None


def describe_key_access(
    policy: KeyPolicy, circle: Sequence[Participant] | None, *, is_made: bool
) -> Phrase | None:
    """Say who can get the key besides a quorum of trustees. Return None for a circle in which only a quorum can.

    Args:
        policy: Who holds the key, which may be the server.
        circle: Those who make the key together; None if one machine makes it.
        is_made: Whether the key exists already.
    """
    if policy.is_server_held:
        return Phrase(
            "Whoever runs the server, or copies its disk while it holds the key, can decrypt every ballot unnoticed."
        )
    if circle is None:
        if is_made:
            return Phrase(
                "One computer made the whole key, and then divided it. Whoever prepared or controlled that computer "
                "could have kept the key, which would leave no trace."
            )
        return Phrase(
            "One computer makes the whole key, and then divides it. Whoever prepares or controls that computer could "
            "keep the key, and then decrypt every ballot."
        )
    names = name_coalitions(policy, circle)
    if names is None:
        return None
    if is_made:
        return Phrase(
            "While the key was being made, people who are not a quorum could have kept all of it by colluding, which "
            "would leave no trace: for example {names}.",
            names=names,
        )
    return Phrase(
        "If the trustees make the key together, people who are not a quorum could collude to keep all of it, and "
        "then decrypt every ballot: for example {names}.",
        names=names,
    )

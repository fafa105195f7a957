# SPDX-License-Identifier: GPL-3.0-or-later
"""The game: what the adversary names, sees and hands in, and which coalitions the theorem covers."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from math import factorial
from typing import Literal, NamedTuple, Protocol

from evote import Choice
from evote._core.crypto.signing import SigningKey
from evote._core.record.ballot import Ballot
from evote._core.record.key_share import KeyShare
from evote._core.record.keys import Drill, DrillContribution, KeyRecord
from evote._core.record.sealed_election_data import PublicElection
from evote.manifest import Group, KeyPolicy

Case = Literal["a", "b", "c"]


class SimulationError(Exception):
    """The simulator cannot go on."""


class NotCovered(SimulationError):
    """The theorem says nothing about this coalition."""


class TrusteeGroup(NamedTuple):
    """A group's t_g and k_g, and the coalition's positions in it, from 1."""

    threshold: int
    size: int
    held: tuple[int, ...] = ()


@dataclass(frozen=True)
class Coalition:
    """Move 1: the key policy, and the positions that the adversary holds.

    Attributes:
        old_deal: Whether shares are reduced modulo m' even with several groups, as in releases up to 0.3.0.
    """

    groups: Sequence[TrusteeGroup]
    old_deal: bool = False

    @property
    def is_integer_deal(self) -> bool:
        """Whether the key is shared over the integers (KEY-P2, KEY-P3)."""
        return len(self.groups) > 1 and not self.old_deal

    @property
    def delta(self) -> int:
        """The factorial of the largest group's size."""
        return factorial(max(group.size for group in self.groups))

    @property
    def policy(self) -> KeyPolicy:
        """The key policy, with one trustee at each position."""
        groups = [
            Group.make(
                id=f"g{g}",
                name=f"Group {g}",
                threshold=group.threshold,
                members=[
                    {"index": i, "id": f"t{g}-{i}", "name": f"Trustee {g}.{i}", "role": "trustee"}
                    for i in range(1, group.size + 1)
                ],
            )
            for g, group in enumerate(self.groups, 1)
        ]
        return KeyPolicy.make(groups=groups, accept_disjoint_quorums=True)

    def coverage(self) -> tuple[Case, int]:
        """Return the first case that covers the coalition, and the index in `groups` of step 3's short group."""
        short = [g for g, (t, _, held) in enumerate(self.groups) if len(held) < t]
        if not short:
            raise NotCovered("The coalition is a quorum.")
        if self.is_integer_deal:
            return "a", short[0]
        if all(len(held) < t for t, k, held in self.groups if 1 < t < k):
            return "b", short[0]
        missed = [g for g in short if self.groups[g].threshold == 1]
        if missed and all(len(held) <= t for t, _, held in self.groups if t >= 2):
            return "c", missed[0]
        raise NotCovered("Shares that are reduced modulo m' may reveal m' to this coalition.")


@dataclass(frozen=True)
class KeyView:
    """Move 2: `keys.json`, the coalition's key shares, all signing keys, and the drills. Trustees are given by id."""

    record: KeyRecord
    shares: Mapping[str, KeyShare]
    signing_keys: Mapping[str, SigningKey]
    drills: Sequence[Drill]


@dataclass(frozen=True)
class BallotRequest:
    """Move 3: an honest device is to encrypt answer number beta."""

    election: PublicElection
    contest: str
    unit: str
    weight: int
    answers: tuple[Choice, Choice]


@dataclass(frozen=True)
class Box:
    """Move 4: the one box that is counted."""

    election: PublicElection
    ballots: Sequence[Ballot]


class Adversary(Protocol):
    """The server, the network, any voters and the coalition. Its guess, move 5, plays no part in the simulation."""

    @property
    def coalition(self) -> Coalition:
        """Move 1."""

    def request_drills(self, record: KeyRecord) -> Sequence[Sequence[DrillContribution]]:
        """Move 2: return the contributions to each drill."""

    def fill_box(self, view: KeyView, vote: Callable[[BallotRequest], Ballot]) -> Box:
        """Moves 3 and 4. The same answers must lead to the same moves, because lemma 1 rewinds by replaying."""

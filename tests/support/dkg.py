# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs distributed key generation in one process, with seeded secrets and an optional dishonest party."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote._core.crypto.signing import SIGNATURE_BYTES, SigningKey
from evote._core.manifest.templates import small_list_election
from evote.errors import ProtocolError
from evote.keys.dkg.cheater_identification import BlameVerdict, OpenedAttempt, assign_blame
from evote.keys.dkg.messages import RoundItems, decode_body, encode_body, sign_message
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import AbsentTrusteeKeys, Invitation
from evote.manifest import Draft, Group, KeyPolicy, Member

Lie = Callable[[str, RoundItems], object]
"""Is given a round's name and everybody's items before they are posted, and changes the liar's."""
EARLY = {3: 96, 4: 134, 5: 21, 6: 120, 7: 36, 8: 178, 9: 12}
"""Size of the circle -> a seed with which `invited(size)` finds its key in the first batch."""


def bureau_of(size: int, parameters: str = "toy-512") -> Draft:
    """Return a draft whose key the president or the secretary opens, with more than half of the delegates."""
    roles = ["president", "secretary", *["delegate"] * (size - 2)]
    people = [
        Member.make(index=at - 1 if at > 1 else at + 1, id=f"h{at + 1}", name=f"Holder {at + 1}", role=role)
        for at, role in enumerate(roles)
    ]
    groups = [
        Group.make(id="officers", name="Officers", threshold=1, members=people[:2]),
        Group.make(id="delegates", name="Delegates", threshold=size // 2, members=people[2:]),
    ]
    policy = KeyPolicy.make(groups=groups, shape_rules=())
    return small_list_election(1_800_000_000).replace(mode="TEST", parameters=parameters, policy=policy)


def invited(
    size: int, batch: int = 8, absent: Sequence[AbsentTrusteeKeys] = (), observers: Sequence[str] = ()
) -> Invitation:
    """Return the same invitation every time."""
    draft = bureau_of(size + len(absent) - len(observers))
    return Invitation.of(draft, absent=absent, observers=observers).replace(nonce=bytes(32), batch=batch)


def seeded(*what: object) -> bytes:
    return hashlib.sha256(repr(what).encode()).digest()


def absentee(trustee: str) -> AbsentTrusteeKeys:
    """Return the keys of an absent holder, whose X25519 secret is `seeded("box", trustee)`."""
    return AbsentTrusteeKeys.of(
        trustee, EncryptionKey(seeded("box", trustee)), SigningKey.from_seed(seeded("signing", trustee))
    )


def flipped(data: bytes, bit: int = 0) -> bytes:
    """Change one bit, counted from the end."""
    return (int.from_bytes(data) ^ 1 << bit % (8 * len(data))).to_bytes(len(data))


@dataclass
class Attempt:
    """Everybody at one table.

    Attributes:
        refused: Participant -> why their machine refused.
        rounds: The name and messages of each.
        shares: What each holder has to save.
    """

    invitation: Invitation
    seed: int = 0
    liar: int = 0
    lie: Lie = lambda *_: None
    refused: dict[int, ProtocolError] = field(default_factory=dict)
    rounds: list[tuple[str, list[bytes]]] = field(default_factory=list)
    shares: dict = field(default_factory=dict)

    def __post_init__(self) -> None:
        people = self.invitation.access_structure.participants
        self.keys = {j: SigningKey.from_seed(seeded("key", self.seed, j)) for j in people}
        self.secrets = {j: seeded("secret", self.seed, j) for j in people}
        self.participants = [
            DkgParticipant(self.invitation, j, self.secrets[j], self.keys[j]) for j in people
        ]

    def said(self) -> tuple[str, RoundItems]:
        """Return what everybody is about to post."""
        for participant in (one for one in self.participants if one.message is None):
            self.shares[participant.index] = participant.output()[1]
            participant.sign_result()
        bodies = [decode_body(one.message[SIGNATURE_BYTES:], 1 << 20) for one in self.participants]
        return bodies[0][0].decode(), [items for _, items in bodies]

    def sign(self, sender: int, name: str, items: Sequence[bytes]) -> bytes:
        transcript = self.participants[sender - 1].transcript
        return sign_message(
            self.keys[sender], transcript.chains[-1], transcript.next_round, sender, encode_body(name, items)
        )

    def round(self, carry: Callable[[int, list[bytes]], list[bytes]] = lambda _, all_: all_) -> None:
        """Hold a round; `carry` returns what each participant is shown."""
        name, posts = self.said()
        if self.liar:
            self.lie(name, posts)
            self.participants[self.liar - 1].message = self.sign(self.liar, name, posts[self.liar - 1])
        self.rounds.append((name, messages := [one.message for one in self.participants]))
        for participant in self.participants:
            try:
                participant.receive(carry(participant.index, messages.copy()))
            except ProtocolError as error:
                self.refused[participant.index] = error

    def run(self, until: str = "") -> Attempt:
        """Go on until the key is made, somebody refuses, or a round of this name is next."""
        while not (self.refused or self.participants[0].result or self.said()[0] == until):
            self.round()
        return self

    @property
    def checks(self) -> set[str]:
        """The checks by which honest participants have refused."""
        return {error.check for j, error in self.refused.items() if j != self.liar}

    def opened(self) -> OpenedAttempt:
        openings = [one.opening() for one in self.participants]
        return OpenedAttempt.make(invitation=self.invitation, first=self.rounds[0][1], openings=openings)

    def verdict(self) -> BlameVerdict:
        return assign_blame(OpenedAttempt.from_bytes(self.opened().to_bytes()))

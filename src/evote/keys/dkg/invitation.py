# SPDX-License-Identifier: GPL-3.0-or-later
"""Who makes the key, for whom, and who could take it together.

Spec: DKG
"""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from contextlib import suppress
from functools import cached_property
from itertools import combinations
from typing import Annotated, Final, Literal, Self

from evote.crypto.hybrid_encryption import BoxKey, is_box_key
from evote.crypto.replicated_sharing import Circle
from evote.crypto.signing import SigningKey, is_public_key, verify_signature
from evote.encoding import Digest, Document, Field, Identifier, Part, PublicKeyBytes, SignatureBytes, Text
from evote.errors import InvalidSignature, ParameterError
from evote.manifest import Election, KeyPolicy, Mode
from evote.manifest.key_policy_validation import verify_policy
from evote.params import ParameterSet, parameter_set
from evote.phrases import Phrase
from evote.protocol.keys import are_names_distinct
from evote.record.keys import Absence

FEWEST, MOST = 3, 9
_EXPECTED: Final = {512: 460, 2048: 7300, 3072: 16_400, 4096: 29_200}
"""Length of n -> E, the mean number of candidates until one is a product of two primes."""
_BATCH: Final = 1024


class Participant(Part):
    """One person at one machine. `trustee` is their id in the policy, or empty for an observer."""

    name: Text
    trustee: Annotated[str, Field(max_length=64)]


class Expected(Document):
    """The public keys of a trustee who will be absent."""

    type: Literal["evote/circle-expected"] = "evote/circle-expected"
    version: Literal[2] = 2
    trustee: Identifier
    box_key: PublicKeyBytes
    signing_key: PublicKeyBytes
    signature: SignatureBytes

    @classmethod
    def of(cls, trustee: str, box_key: BoxKey, key: SigningKey) -> Self:
        """Publish a trustee's keys, with their statement that they will be absent."""
        signature = key.sign(Absence.statement(trustee))
        return cls.make(trustee=trustee, box_key=box_key.public, signing_key=key.public, signature=signature)

    @property
    def is_usable(self) -> bool:
        """Whether both keys are sound, and the statement is signed."""
        with suppress(InvalidSignature):
            verify_signature(self.signing_key, Absence.statement(self.trustee), self.signature, check="DKG-1")
            return is_box_key(self.box_key) and is_public_key(self.signing_key)
        return False


class Invitation(Document):
    """All that the participants of one attempt must agree on."""

    type: Literal["evote/circle-invitation"] = "evote/circle-invitation"
    version: Literal[2] = 2
    nonce: Digest
    event: Text
    mode: Mode
    parameters: str
    policy: KeyPolicy
    participants: Annotated[tuple[Participant, ...], Field(min_length=FEWEST, max_length=MOST)]
    absent: Annotated[tuple[Expected, ...], Field(max_length=600)]
    batch: Annotated[int, Field(ge=1, le=3 * _EXPECTED[4096])]
    accepts_unreviewed: bool

    @classmethod
    def of(
        cls,
        draft: Election,
        *,
        absent: Sequence[Expected] = (),
        observers: Sequence[str] = (),
        first: str = "",
        by_stick: bool = False,
        accepts_unreviewed: bool = False,
    ) -> Self:
        """Invite every trustee who is not absent, then the observers. `first` is the trustee who may count twice.

        A stick takes long to go round, so its one batch is nearly always enough.
        """
        away = {one.trustee for one in absent}
        present = [one for _, one in draft.policy.members if one.id not in away]
        if first and first not in (one.id for one in present):
            raise ParameterError("No trustee is called {trustee!r}.", trustee=first, check="DKG-1")
        people = [
            {"name": one.name, "trustee": one.id} for one in sorted(present, key=lambda one: one.id != first)
        ]
        people += [{"name": one, "trustee": ""} for one in observers]
        if not FEWEST <= len(people) <= MOST:
            remedy = (
                Phrase("invite observers") if len(people) < FEWEST else Phrase("let some trustees be absent")
            )
            raise ParameterError(
                "A circle has three to nine participants, not {number}: {remedy}.",
                number=len(people),
                remedy=remedy,
                check="DKG-1",
            )
        expected = _EXPECTED[draft.sizes.modulus_bits]
        made = cls.make(
            nonce=secrets.token_bytes(32),
            **{name: getattr(draft, name) for name in ("event", "mode", "parameters", "policy")},
            participants=people,
            absent=tuple(absent),
            batch=3 * expected if by_stick else min(_BATCH, expected),
            accepts_unreviewed=accepts_unreviewed,
        )
        made.verify()
        return made

    def verify(self) -> None:
        """Raise `ParameterError` unless every trustee takes part or is expected, once, and consent is given.

        Spec: DKG-1
        """
        verify_policy(self.policy)
        names = {one.id: one.name for _, one in self.policy.members}
        trustees = [one for one in self.participants if one.trustee]
        keys = [key for one in self.absent for key in (one.box_key, one.signing_key)]
        if (
            not trustees
            or sorted([one.trustee for one in trustees] + [one.trustee for one in self.absent])
            != sorted(one.id for _, one in self.policy.members)
            or len(names) < len(self.policy.members)
            or any(names[one.trustee] != one.name for one in trustees)
            or not are_names_distinct([(one.name, one.trustee) for one in self.participants], names.values())
        ):
            raise ParameterError(
                "Every trustee must take part or be expected, and nobody twice.", check="DKG-1"
            )
        if len(set(keys)) < len(keys) or not all(one.is_usable for one in self.absent):
            raise ParameterError(
                "The keys of an absent trustee cannot be used; they must make new ones.", check="DKG-1"
            )
        if self.batch > 3 * self.expected or (self.sizes.toy and self.mode != "TEST"):
            raise ParameterError("The invitation's batch or parameter set is not allowed.", check="DKG-1")
        if self.mode == "REAL" and not self.accepts_unreviewed:
            raise ParameterError(
                "No outside cryptographer has reviewed this protocol yet. For a real election the bureau must accept "
                "that, with --accept-unreviewed.",
                check="DKG-9",
            )

    @property
    def sizes(self) -> ParameterSet:
        """The parameter set."""
        return parameter_set(self.parameters)

    @property
    def expected(self) -> int:
        """The mean number of candidates."""
        return _EXPECTED[self.sizes.modulus_bits]

    @cached_property
    def circle(self) -> Circle:
        """Who knows which piece."""
        return Circle(len(self.participants))

    def name(self, participant: int) -> str:
        """Return a participant's name; they are numbered from 1."""
        return self.participants[participant - 1].name

    def number_of(self, who: str) -> int:
        """Return the number of the participant with this trustee id or name."""
        for number, one in enumerate(self.participants, 1):
            if who.casefold() in (one.trustee or None, one.name.casefold()):
                return number
        if who in (one.trustee for one in self.absent):
            raise ParameterError(
                "{who!r} is declared absent, and fetches the share afterwards.", who=who, check="DKG-1"
            )
        names = ", ".join(one.trustee or one.name for one in self.participants)
        raise ParameterError(
            "{who!r} is not in this circle; it has {names}.", who=who, names=names, check="DKG-1"
        )

    def could_take_the_key(self) -> list[tuple[int, ...]]:
        """Return the smallest sets of participants who are no lawful quorum, and could take the key by cheating now."""
        circle = self.circle
        some = (one for size in circle.people for one in combinations(circle.people, size))
        smallest = (
            one
            for one in some
            if not circle.is_tolerated(one) and all(circle.is_tolerated(set(one) - {j}) for j in one)
        )
        return [
            one for one in smallest if not self._is_quorum({self.participants[j - 1].trustee for j in one})
        ]

    def _is_quorum(self, trustees: set[str]) -> bool:
        return all(
            len({one.index for one in group.members if one.id in trustees}) >= group.threshold
            for group in self.policy.groups
        )

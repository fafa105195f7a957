# SPDX-License-Identifier: GPL-3.0-or-later
"""The session parameters of distributed key generation: participants, absent trustees, key policy and sizes.

Spec: DKG
"""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from contextlib import suppress
from functools import cached_property
from typing import Annotated, Final, Literal, Self

from evote._core.crypto.hybrid_encryption import EncryptionKey, is_encryption_key
from evote._core.crypto.replicated_sharing import AccessStructure
from evote._core.crypto.signing import SigningKey, is_public_key, verify_signature
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Digest, Field, Identifier, PublicKeyBytes, SignatureBytes, Text
from evote._core.manifest.model import Election, Mode
from evote._core.manifest.trustee_threshold_policy import KeyPolicy, verify_policy
from evote._core.params import ParameterSet, parameter_set
from evote._core.record.key_coalitions import unsafe_coalitions
from evote._core.record.key_verification import are_names_distinct
from evote._core.record.keys import Absence
from evote.errors import InvalidSignature, ParameterError
from evote.phrases import Phrase

MIN_PARTICIPANTS = 3
MAX_PARTICIPANTS = 9
_EXPECTED_CANDIDATES: Final = {512: 460, 2048: 7300, 3072: 16_400, 4096: 29_200}
"""Length of n -> E, the mean number of candidates until one is a product of two primes."""
_NETWORK_BATCH: Final = 1024
_MAX_BATCH_FACTOR: Final = 3  # a batch has at most 3 E candidates, which is enough 19 times in 20


def verify_dkg_size(count: int, *, too_few: Phrase, too_many: Phrase) -> None:
    """Raise `ParameterError`, with the remedy that applies, unless so many people can make a key together (DKG-1)."""
    if not MIN_PARTICIPANTS <= count <= MAX_PARTICIPANTS:
        raise ParameterError(
            "A key generation has three to nine participants, not {number}: {remedy}.",
            number=count,
            remedy=too_few if count < MIN_PARTICIPANTS else too_many,
            check="DKG-1",
        )


def verify_trustee_names(names: Sequence[str]) -> None:
    """Raise `ParameterError` if two of the trustees who make a key together have one name (DKG-1)."""
    for name in names:
        if sum(other.casefold() == name.casefold() for other in names) > 1:
            raise ParameterError(
                "Two trustees are called {name}. Add something that tells them apart, such as a second first name.",
                name=name,
                check="DKG-1",
            )


class InvitedParticipant(Part):
    """A person who takes part in key generation on their own machine.

    Attributes:
        name: As shown to the other participants.
        trustee: Their id in the key policy; empty for an observer, who gets no key share.
    """

    name: Text
    trustee: Annotated[str, Field(max_length=64)]


class AbsentTrusteeKeys(Document):
    """The public keys of a trustee who will be absent from key generation.

    Attributes:
        trustee: Their id in the key policy.
        box_key: The X25519 key to which their subshares are encrypted.
        signing_key: Their Ed25519 key.
        signature: By that key, on the statement that they are absent. Nobody can be listed as absent without it.
    """

    type: Literal["evote/circle-expected"] = "evote/circle-expected"
    version: Literal[2] = 2
    trustee: Identifier
    box_key: PublicKeyBytes
    signing_key: PublicKeyBytes
    signature: SignatureBytes

    @classmethod
    def of(cls, trustee: str, box_key: EncryptionKey, key: SigningKey) -> Self:
        """Sign a trustee's statement that they will miss key generation, and return it with their two public keys."""
        signature = key.sign(Absence.statement(trustee))
        return cls.make(trustee=trustee, box_key=box_key.public, signing_key=key.public, signature=signature)

    @property
    def is_usable(self) -> bool:
        """Whether an absent trustee's signature is valid, and both public keys are canonical and not of small order."""
        with suppress(InvalidSignature):
            verify_signature(self.signing_key, Absence.statement(self.trustee), self.signature, check="DKG-1")
            return is_encryption_key(self.box_key) and is_public_key(self.signing_key)
        return False


class Invitation(Document):
    """The public session parameters of one attempt at distributed key generation; every message is bound to them.

    Attributes:
        nonce: 32 random bytes that make the attempt unique.
        event: The election's name, as in the draft.
        mode: The election's mode, as in the draft.
        parameters: The name of the parameter set.
        policy: The trustee groups and their thresholds.
        participants: Three to nine people, indexed from 1.
        absent: The keys of the trustees who do not take part.
        batch: The number of candidate moduli in one round.
        accepts_unreviewed: Whether the committee accepts that no outside cryptographer has reviewed the protocol.
    """

    type: Literal["evote/circle-invitation"] = "evote/circle-invitation"
    version: Literal[2] = 2
    nonce: Digest
    event: Text
    mode: Mode
    parameters: str
    policy: KeyPolicy
    participants: Annotated[
        tuple[InvitedParticipant, ...], Field(min_length=MIN_PARTICIPANTS, max_length=MAX_PARTICIPANTS)
    ]
    absent: Annotated[tuple[AbsentTrusteeKeys, ...], Field(max_length=600)]
    batch: Annotated[int, Field(ge=1, le=_MAX_BATCH_FACTOR * _EXPECTED_CANDIDATES[4096])]
    accepts_unreviewed: bool

    @classmethod
    def of(
        cls,
        draft: Election,
        *,
        absent: Sequence[AbsentTrusteeKeys] = (),
        observers: Sequence[str] = (),
        first: str = "",
        by_usb_drive: bool = False,
        accepts_unreviewed: bool = False,
    ) -> Self:
        """Create a fresh invitation to distributed key generation for the trustees present, followed by observers.

        Args:
            draft: The election whose key is generated.
            absent: The keys of the trustees who will not take part.
            observers: The names of people who take part without getting a key share.
            first: The id of the trustee who is participant 1, and counts twice among an even number.
            by_usb_drive: Make one batch nearly always enough, because rounds by USB drive are slow.
            accepts_unreviewed: The committee's consent, which a real election needs.

        Raises:
            ParameterError: Not three to nine participants, `first` is not one of them, or `verify` fails.
        """
        absent_ids = {keys.trustee for keys in absent}
        present = [member for _, member in draft.policy.members if member.id not in absent_ids]
        if first and first not in (member.id for member in present):
            raise ParameterError("No trustee is called {trustee!r}.", trustee=first, check="DKG-1")
        present.sort(key=lambda member: member.id != first)
        participants = [{"name": member.name, "trustee": member.id} for member in present]
        participants += [{"name": name, "trustee": ""} for name in observers]
        verify_dkg_size(
            len(participants),
            too_few=Phrase("invite observers"),
            too_many=Phrase("let some trustees be absent"),
        )
        expected = _EXPECTED_CANDIDATES[draft.sizes.modulus_bits]
        invitation = cls.make(
            nonce=secrets.token_bytes(32),
            event=draft.event,
            mode=draft.mode,
            parameters=draft.parameters,
            policy=draft.policy,
            participants=participants,
            absent=tuple(absent),
            batch=_MAX_BATCH_FACTOR * expected if by_usb_drive else min(_NETWORK_BATCH, expected),
            accepts_unreviewed=accepts_unreviewed,
        )
        invitation.verify()
        return invitation

    def verify(self) -> None:
        """Validate the invitation to distributed key generation.

        Each trustee must be listed exactly once, as a participant or as absent, and the keys and sizes must be allowed.

        Raises:
            ParameterError: It is invalid (DKG-1), or a real election lacks the committee's consent (DKG-9).

        Spec: DKG-1
        """
        verify_policy(self.policy)
        # DKG-1. Every trustee is listed once, and no two people can be confused.
        verify_trustee_names([participant.name for participant in self.participants if participant.trustee])
        if not self._is_everybody_listed_once():
            raise ParameterError(
                "Every trustee must take part or be expected, and nobody twice.", check="DKG-1"
            )

        # DKG-1. The absent trustees' keys differ, and each is usable.
        keys = self.absent_keys()
        if len(set(keys)) < len(keys) or not all(absent.is_usable for absent in self.absent):
            raise ParameterError(
                "The keys of an absent trustee cannot be used; they must make new ones.", check="DKG-1"
            )

        # DKG-1. The batch is within its bound, and a toy key serves only a test.
        is_batch_too_large = self.batch > _MAX_BATCH_FACTOR * self.expected_candidates
        is_toy_key_misused = self.sizes.toy and self.mode != "TEST"
        if is_batch_too_large or is_toy_key_misused:
            raise ParameterError("The invitation's batch or parameter set is not allowed.", check="DKG-1")

        # DKG-9. A real election has the committee's consent.
        if self.mode == "REAL" and not self.accepts_unreviewed:
            raise ParameterError(
                "No outside cryptographer has reviewed this protocol yet. For a real election the committee must "
                "accept that, with --accept-unreviewed.",
                check="DKG-9",
            )

    def _is_everybody_listed_once(self) -> bool:
        """Tell whether the participants and the absent trustees fit the key policy, and the rule on names."""
        # At least one trustee takes part.
        present = [participant for participant in self.participants if participant.trustee]
        if not present:
            return False

        # Each trustee of the policy takes part or is absent, and nobody else is listed as a trustee.
        listed = [participant.trustee for participant in present] + [absent.trustee for absent in self.absent]
        if sorted(listed) != sorted(member.id for _, member in self.policy.members):
            return False

        # No id occurs twice.
        names = {member.id: member.name for _, member in self.policy.members}
        if len(names) < len(self.policy.members):
            return False

        # A trustee takes part under their name in the policy.
        if any(names[participant.trustee] != participant.name for participant in present):
            return False

        people = [(participant.name, participant.trustee) for participant in self.participants]
        return are_names_distinct(people, names.values())

    def absent_keys(self) -> list[bytes]:
        """Return both public keys of every absent trustee."""
        return [key for absent in self.absent for key in (absent.box_key, absent.signing_key)]

    @property
    def sizes(self) -> ParameterSet:
        """The cryptographic parameter set (key and proof sizes) with which the election key is to be generated."""
        return parameter_set(self.parameters)

    @property
    def expected_candidates(self) -> int:
        """The mean number of candidate moduli that are tried until one is a product of two primes."""
        return _EXPECTED_CANDIDATES[self.sizes.modulus_bits]

    @cached_property
    def access_structure(self) -> AccessStructure:
        """Which participants hold which additive shares while the key is generated."""
        return AccessStructure(len(self.participants))

    def name(self, index: int) -> str:
        """Return the name of the key generation participant with this index, counted from 1."""
        return self.participants[index - 1].name

    def index_of(self, who: str) -> int:
        """Return the index, from 1, of the key generation participant with this trustee id or name.

        The relay chooses the observers' names and the order, so neither may decide: an exact id is always that trustee.

        Raises:
            ParameterError: The word fits nobody, several people, or an absent trustee (DKG-1).
        """
        people = [InvitedParticipant.make(name=one.name, trustee=one.id) for _, one in self.policy.members]
        fitting = [person for person in people if person.trustee == who]
        if not fitting:
            people += [person for person in self.participants if not person.trustee]
            word = who.casefold()
            fitting = [one for one in people if word and word in (one.trustee, one.name.casefold())]
        if not fitting:
            names = ", ".join(participant.trustee or participant.name for participant in self.participants)
            raise ParameterError(
                "{who!r} is not in this key generation; it has {names}.", who=who, names=names, check="DKG-1"
            )
        if len(fitting) > 1:
            raise ParameterError(
                "{who!r} fits several people. A trustee gives their exact id; an observer needs another name.",
                who=who,
                check="DKG-1",
            )
        if fitting[0] not in self.participants:
            raise ParameterError(
                "{who!r} is declared absent, and fetches the share afterwards.", who=who, check="DKG-1"
            )
        return self.participants.index(fitting[0]) + 1

    def unsafe_coalitions(self) -> list[tuple[int, ...]]:
        """Return the minimal sets of participants who could learn the private key by colluding, yet are no quorum.

        Key generation tolerates a weighted minority whatever the key policy is, so the committee must be shown these
        sets.
        """
        return unsafe_coalitions(self.policy, self.participants)

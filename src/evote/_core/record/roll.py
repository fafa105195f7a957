# SPDX-License-Identifier: GPL-3.0-or-later
"""The electoral roll and its commitments per counting unit.

Spec: BOX-1, ATT-1, ATT-2
"""

from __future__ import annotations

import hmac
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from types import MappingProxyType
from typing import Self

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote._core.manifest.model import Election
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.record.attendance import (
    MAX_VOTER_ID_LENGTH,
    AttendanceLine,
    units_by_section,
    unknown_section_error,
)
from evote._core.record.ballot import Slot
from evote._core.record.issuer_note import number_of
from evote._core.record.roll_hashing import commitments_of, hash_units
from evote.errors import ParameterError


@dataclass(frozen=True, slots=True)
class RegisteredVoter:
    """A voter, with their section, counting unit and weight in each contest.

    Attributes:
        id: Opaque, at most 255 characters.
        name: For the committee's attendance list; may be empty.
        slots: One for each contest, at least one.
    """

    id: str
    name: str
    slots: tuple[Slot, ...]


@dataclass(frozen=True, slots=True)
class Roll:
    """The electoral roll.

    Attributes:
        entries: The voters, in any order; each id once.
    """

    entries: tuple[RegisteredVoter, ...]

    @classmethod
    def of(cls, election: Election, voters: Iterable[str] | Mapping[str, int]) -> Self:
        """Build a voter roll from voter ids, or id -> weight, registering each in the first section of every contest.

        Raises:
            ParameterError: An id is repeated or no text of 1 to 255 characters, or a weight is below 1 (BOX-1).
        """
        if not isinstance(voters, Iterable):
            raise ParameterError(
                "Give the voters as ids, as a mapping from id to weight, or as `evote.office.read_roll(…).roll`.",
                check="BOX-1",
            )
        pairs = list(voters.items()) if isinstance(voters, Mapping) else [(voter, 1) for voter in voters]
        is_valid = not isinstance(voters, str) and all(
            isinstance(voter, str)
            and 0 < len(voter) <= MAX_VOTER_ID_LENGTH
            and type(weight) is int
            and 0 < weight < 1 << 53  # A ballot states its weight as a JSON integer (ENC-2).
            for voter, weight in pairs
        )
        if not is_valid or len(dict(pairs)) < len(pairs):
            raise ParameterError(
                "Give each voter's id once, as a text of at most 255 characters; a weight is a whole number from 1. "
                "For names, or for contests with different voters, pass `evote.office.read_roll(…).roll`.",
                check="BOX-1",
            )
        firsts = {contest.id: contest.sections[0].id for contest in election.contests}
        units = [
            (contest, section, election.unit_of(contest, section).id) for contest, section in firsts.items()
        ]
        return cls(
            tuple(
                RegisteredVoter(voter, "", tuple(Slot(*unit, weight) for unit in units))
                for voter, weight in pairs
            )
        )

    def with_keys(self, keys: Mapping[str, bytes], notes: Mapping[str, str] = MappingProxyType({})) -> Self:
        """Return the roll with these public keys and issuer's notes, by voter id, and no others (ELG-4)."""

        def with_key(voter: RegisteredVoter) -> RegisteredVoter:
            if not (voter.id in keys or voter.slots[0].key):
                return voter
            key = encode_base64url(keys.get(voter.id, b""))
            letter = notes.get(voter.id, "")
            return replace(voter, slots=tuple(replace(slot, key=key, letter=letter) for slot in voter.slots))

        return replace(self, entries=tuple(map(with_key, self.entries)))

    @property
    def voters(self) -> int:
        """The number of voters on the electoral roll."""
        return len(self.entries)

    @property
    def entitlements(self) -> int:
        """The number of ballots that may be cast: one for each voter in each contest that they are registered for."""
        return sum(len(voter.slots) for voter in self.entries)

    def lines(
        self,
        salt: bytes,
        minutes: Mapping[tuple[str, str], int] = MappingProxyType({}),
        signatures: Mapping[tuple[str, str], bytes] = MappingProxyType({}),
    ) -> Iterator[AttendanceLine]:
        """Yield a line of the attendance list for every voter and contest; secret.

        Args:
            salt: The roll salt; secret.
            minutes: (contest, voter) -> time of voting, for those who voted.
            signatures: With voting codes, the same for their signatures.

        Spec: ATT-1, ATT-7
        """
        for voter in self.entries:
            for slot in voter.slots:
                yield AttendanceLine(
                    voter=voter.id,
                    name=voter.name,
                    contest=slot.contest,
                    section=slot.section,
                    weight=slot.weight,
                    minute=minutes.get((slot.contest, voter.id), 0),
                    salt=voter_salt(salt, slot.contest, voter.id),
                    key=decode_base64url(slot.key) if slot.key else b"",
                    number=number_of(slot.letter),
                    signature=signatures.get((slot.contest, voter.id), b""),
                )

    def commitments(self, election: Election, salt: bytes) -> tuple[RollCommitment, ...]:
        """Return the Merkle commitment to each counting unit's registered voters, in the counting plan's order.

        Args:
            election: The draft or manifest that the roll was read for.
            salt: The roll salt, 32 random bytes, kept with the register; without it voters cannot be guessed.

        Spec: ATT-2, MAN-12
        """
        rows = (
            (slot.contest, slot.section, slot.weight, voter.id, slot.key, None, 0, None)
            for voter in self.entries
            for slot in voter.slots
        )
        return commitments_of(election, hash_units(election, rows, salt))


def roll_weights(election: Election, roll: Roll) -> dict[str, Counter[int]]:
    """Return for each counting unit, in the plan's order, how many of its voters have each weight (ATT-8)."""
    unit_of = units_by_section(election)
    weights: dict[str, Counter[int]] = {unit.id: Counter() for unit in election.counting.units}
    rights = Counter(
        (slot.contest, slot.section, slot.weight) for voter in roll.entries for slot in voter.slots
    )
    for (contest, section, weight), voters in rights.items():
        if (unit := unit_of.get((contest, section))) is None:
            raise unknown_section_error(contest, section)
        weights[unit][weight] += voters
    return weights


def verify_roll_keys(election: Election, roll: Roll) -> None:
    """Raise `ParameterError` unless all voters have a key in an election with voting codes, and none otherwise.

    Spec: ELG-4
    """
    lacking = [voter for voter in roll.entries if not all(slot.key for slot in voter.slots)]
    if election.issuer and lacking:
        raise ParameterError(
            "Voters without a voting code: {number}, such as {voter}. Have the issuer make their letters, and import "
            "its new keys.csv.",
            number=len(lacking),
            voter=f"{lacking[0].name} ({lacking[0].id})".strip(),
            check="ELG-4",
            subject="roll",
        )
    if not election.issuer and len(lacking) < roll.voters:
        raise ParameterError(
            "The roll has the keys of voting codes, but the election names no issuer; import the roll again.",
            check="ELG-4",
            subject="roll",
        )


def voter_salt(salt: bytes, contest: str, voter: str) -> bytes:
    """Derive a voter's 32-byte salt for a contest from the secret roll salt; it reveals no other salt.

    Spec: ATT-1
    """
    message = framed_digest("evote/v1/voter-salt", (contest.encode(), voter.encode()))
    return hmac.digest(salt, message, "sha256")


def weighted_contests(voters: Iterable[RegisteredVoter]) -> set[str]:
    """Return the ids of the contests in which some voter has more than one vote."""
    return {slot.contest for voter in voters for slot in voter.slots if slot.weight > 1}

# SPDX-License-Identifier: GPL-3.0-or-later
"""Who has voted: Merkle commitments to roll and attendance, and a voter's proof and signed note.

Only the Merkle roots are published.

Absence is not proved by two neighbours in a sorted list of those present, since a reader of one proof cannot see that
the list is in order. Instead, each place of the sealed roll gets one answer. Verifiable random functions would spare
only that roll, which is sealed anyway.

The desk keeps the roll's salt when it adds an elector, so that withdrawing the addition restores the sealed roll.

Spec: ATT
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from operator import itemgetter
from typing import Annotated, ClassVar, Final, Literal, Self

from evote._core.crypto.fiat_shamir_transcript import framed_digest, u64
from evote._core.crypto.merkle import leaf_hash, root_of
from evote._core.crypto.signed_notes import NoteKey, NoteSigner, open_note, sign_note
from evote._core.crypto.signing import is_public_key, verify_signature
from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import (
    Bytes,
    Count,
    Digest,
    Field,
    Identifier,
    PublicKeyBytes,
    SignatureBytes,
    Text,
    Time,
)
from evote._core.manifest.model import Election
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote.errors import InvalidSignature, VerificationError

MAX_VOTER_ID_LENGTH = 255  # as OpenID Connect allows for a subject
"""Maximum number of characters of a voter id."""


@dataclass(frozen=True, slots=True)
class AttendanceLine:
    """One line of the attendance list: a voter's right to vote in one contest, and whether they voted; secret.

    Attributes:
        name: Display name; not part of any commitment.
        weight: Weight of the vote, at least 1.
        minute: When the voter voted, in POSIX seconds to the minute, or 0. The time is not committed to.
        salt: The voter's salt in this contest, 32 bytes.
        key: With voting codes, the voter's sealed public key; otherwise empty.
        number: The number of the issuer's note in force at the cast; 1 for the sealed key.
        signature: With voting codes, the signature of a voter who has voted (ELG-7).
        holder: With paper voting, the id of the elector who casts this ballot by proxy, or ""; not committed to.
        last_name: The end of `name` by which printed lists are sorted, or "" if unknown; not committed to.

    Spec: ATT-7, ELG-10
    """

    voter: str
    name: str
    contest: str
    section: str
    weight: int
    minute: int
    salt: bytes = field(repr=False)
    key: bytes = field(default=b"", repr=False)
    number: int = field(default=1, repr=False)
    signature: bytes = field(default=b"", repr=False)
    holder: str = field(default="", repr=False)
    last_name: str = field(default="", repr=False)

    @property
    def voted(self) -> bool:
        """Whether the voter has voted."""
        return self.minute > 0

    def entry(self, unit: str) -> bytes:
        """Return the salted hash that stands for this voter on a counting unit's roll."""
        return roll_entry(unit, self.voter, self.section, self.weight, self.salt, self.key)

    def mark(self, election: bytes, unit: str) -> bytes:
        """Return the salted hash that records whether this voter has voted."""
        signature = self.signature if self.key else None
        return attendance_mark(election, unit, self.voter, self.salt, voted=self.voted, signature=signature)


def roll_entry(unit: str, voter: str, section: str, weight: int, salt: bytes, key: bytes = b"") -> bytes:
    """Return the salted 32-byte hash that stands for a voter on a counting unit's roll.

    It reveals nothing without the salt.

    Spec: ATT-2, ELG-4
    """
    items = (unit.encode(), voter.encode(), section.encode(), u64(weight), salt)
    return framed_digest("evote/v1/roll-entry", (*items, key) if key else items)


def attendance_mark(
    election: bytes, unit: str, voter: str, salt: bytes, *, voted: bool, signature: bytes | None = None
) -> bytes:
    """Return the salted 32-byte hash that records whether a voter has voted.

    It reveals nothing without the salt, and omits the time of voting. With voting codes, `signature` stands in for
    `voted`: it is empty for an abstainer, and the caller checks that the two agree.

    Spec: ATT-3, ELG-10
    """
    items = (
        election,
        unit.encode(),
        voter.encode(),
        salt,
        bytes([voted]) if signature is None else signature,
    )
    return framed_digest("evote/v1/attendance", items)


def mark_message(election: bytes, entry: bytes) -> bytes:
    """Return what a voter signs to say that they vote. No part of the ballot is in it, so it links to none.

    Spec: ELG-7
    """
    return framed_digest("evote/v1/vote-mark", (election, entry))


def is_mark_signed(election: bytes, entry: bytes, key: bytes, signature: bytes) -> bool:
    """Tell whether an untrusted signature is this key's, for this election and entry of the roll (ELG-7)."""
    with suppress(InvalidSignature):
        verify_signature(key, mark_message(election, entry), signature, check="ELG-7")
        return is_public_key(key)
    return False


TreePath = Annotated[tuple[Digest, ...], Field(max_length=53)]


class AttendanceProof(Document):
    """A voter's offline Merkle proof of whether they were recorded as having voted when the vote closed.

    Private; never published.

    Both paths refer to the same leaf index, `place`. The proof is true in an `if` only if the voter is `present`.
    With voting codes it has version 3 and the last three fields, as far as they apply (ELG-10).

    Spec: ATT-4 to ATT-6
    """

    max_bytes: ClassVar[int] = 64 << 10
    optional: ClassVar[frozenset[str]] = frozenset({"key", "letter", "signature"})

    type: Literal["evote/attendance-proof"] = "evote/attendance-proof"
    version: Literal[1, 3] = 1
    election: Digest
    contest: Identifier
    section: Identifier
    voter: Annotated[Text, Field(max_length=MAX_VOTER_ID_LENGTH)]
    weight: Count
    present: bool
    salt: Annotated[Digest, Field(repr=False)]
    place: Count
    roll_path: TreePath
    attendance_path: TreePath
    key: PublicKeyBytes | None = None
    letter: Annotated[Bytes, Field(min_length=1)] | None = None
    signature: SignatureBytes | None = None

    def fits_version(self) -> bool:
        """Tell whether the fields of voting codes are those that the version and `present` call for."""
        signed = self.version == 3 and self.present
        has_fields = bool(self.key) == (self.version == 3) and bool(self.signature) == signed
        return has_fields and (signed or not self.letter)

    def __bool__(self) -> bool:
        return self.present


class UnitTrees:
    """A counting unit's two Merkle trees: one over its registered voters, and one over who has voted.

    `lines` and `entries` are in the order of the leaves, which both trees share.

    Spec: ATT-2, ATT-3
    """

    def __init__(self, unit: str, lines: Iterable[AttendanceLine]) -> None:
        """Prepare a counting unit's Merkle trees by sorting its voters by their salted hashes on the roll."""
        entries = sorted(((line.entry(unit), line) for line in lines), key=itemgetter(0))
        self.unit = unit
        self.lines = tuple(line for _, line in entries)
        self.entries = [entry for entry, _ in entries]
        self.roll_leaves = [leaf_hash(entry) for entry in self.entries]

    @property
    def weights(self) -> Counter[int]:
        """The number of the counting unit's registered voters who have each vote weight."""
        return Counter(line.weight for line in self.lines)

    @cached_property
    def roll_root(self) -> bytes:
        """The Merkle root that commits to the counting unit's registered voters."""
        return root_of(self.roll_leaves)

    @property
    def marked(self) -> Counter[int]:
        """The number of the counting unit's voters who have voted, for each vote weight."""
        return Counter(line.weight for line in self.lines if line.voted)

    def marks(self, election: bytes) -> list[bytes]:
        """Return, for every voter in roll order, the salted hash that records whether they have voted."""
        return [line.mark(election, self.unit) for line in self.lines]

    def attendance_leaves(self, election: bytes) -> list[bytes]:
        """Return the attendance Merkle tree's leaf hashes, each of which commits to whether one voter has voted."""
        return [leaf_hash(mark) for mark in self.marks(election)]

    def attendance_root(self, election: bytes) -> bytes:
        """Return the Merkle root that commits to who has voted."""
        return root_of(self.attendance_leaves(election))


def credential_fields(key: bytes, letter: bytes, signature: bytes) -> dict[str, object]:
    """Return the fields that voting codes add to an `AttendanceProof`; none without a key (ELG-10)."""
    signed = {"signature": signature, "letter": letter or None} if signature else {}
    return {"version": 3, "key": key, **signed} if key else {}


def unit_trees(election: Election, lines: Iterable[AttendanceLine]) -> dict[str, UnitTrees]:
    """Build every counting unit's Merkle trees of registered voters and of attendance, from the untrusted roll.

    The units are in the order of the counting plan.

    Raises:
        VerificationError: A line names a contest or section that no unit counts (ATT-8).

    Spec: ATT-2
    """
    members: dict[str, list[AttendanceLine]] = {unit.id: [] for unit in election.counting.units}
    unit_of = units_by_section(election)
    for line in lines:
        unit = unit_of.get((line.contest, line.section))
        if unit is None:
            raise unknown_section_error(line.contest, line.section)
        members[unit].append(line)
    return {unit: UnitTrees(unit, found) for unit, found in members.items()}


def unknown_section_error(contest: str, section: str) -> VerificationError:
    """Return the error for a line of the roll that no counting unit counts (ATT-8)."""
    return VerificationError(
        "A line names section {section!r} of {contest!r}, which the election does not have.",
        section=section,
        contest=contest,
        check="ATT-8",
        subject=contest,
    )


def units_by_section(election: Election) -> Mapping[tuple[str, str], str]:
    """Map each (contest id, section of its electorate) to the counting unit in which its ballots are counted."""
    return {(unit.contest, section): unit.id for unit in election.counting.units for section in unit.sections}


ATTENDANCE_NOTE_HEADER: Final = "evote/attendance/v1"
"""The first line of every attendance note, by which one can be found in pasted text."""


class AttendanceNote(Part):
    """A statement, signed for a voter, that they voted; it reveals nothing about the ballot. `minute` is POSIX time.

    Spec: ATT-12
    """

    contest: Identifier
    voter: Annotated[Text, Field(max_length=MAX_VOTER_ID_LENGTH)]
    minute: Annotated[Time, Field(ge=1)]

    def to_text(self, election: PublicElection) -> str:
        """Return the text of this statement that a voter has voted, which the voter register's key signs."""
        verify_usable(election)
        head = (ATTENDANCE_NOTE_HEADER, election.manifest.origin, encode_base64url(election.id))
        return "".join(f"{line}\n" for line in (*head, self.contest, self.voter, self.minute))

    def sign(self, election: PublicElection, signer: NoteSigner) -> bytes:
        """Sign this statement that a voter has voted with the voter register's secret key; return the signed note."""
        return sign_note(self.to_text(election), [signer])

    @classmethod
    def from_note(cls, data: bytes, election: PublicElection) -> Self:
        """Verify and parse an untrusted signed statement that a voter has voted.

        Raises:
            EncodingError: Not a note (BRD-4).
            InvalidSignature: Not signed by the register of this election (BRD-6).
            VerificationError: Signed, but not an attendance note for this election (ATT-12).
        """
        verify_usable(election)
        text = open_note(data, [NoteKey.from_text(election.seal.register_key)])
        # The padding lets a text with too few lines reach the refusal below. The first lines are not parsed, because
        # the whole text is compared with the one that this election would sign.
        *_, contest, voter, minute = ("", "", *text.removesuffix("\n").split("\n"))
        with suppress(ValueError):  # unknown contest or invalid value
            known = election.manifest.contest(contest).id
            note = cls.make(contest=known, voter=voter, minute=int(minute))
            if note.to_text(election) == text:
                return note
        raise VerificationError("This is not an attendance note for this election.", check="ATT-12")

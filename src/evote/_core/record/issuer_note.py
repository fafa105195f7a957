# SPDX-License-Identifier: GPL-3.0-or-later
"""The note by which the issuer of voting codes gives a voter's place to another key.

Spec: ELG-9, ELG-12
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass
from typing import Final, Self

from evote._core.crypto.signed_notes import NoteSigner, open_note, sign_note
from evote._core.crypto.signing import is_public_key
from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote._core.manifest.model import Election
from evote._core.manifest.validation import issuer_key
from evote._core.record.attendance import MAX_VOTER_ID_LENGTH
from evote.errors import REFUSALS, ParameterError, VerificationError

MAX_NOTE_BYTES: Final = 4 << 10
MAX_NUMBER: Final = 999_999


@dataclass(frozen=True, slots=True)
class IssuerNote:
    """The issuer's statement that a voter has a new letter, or has given a proxy.

    Attributes:
        origin: The election's origin.
        number: From 2; the sealed key counts as 1.
        key: The public key that now signs at the voter's place, 32 bytes.
        holder: The id of the voter who holds the proxy; empty for a new letter.
    """

    origin: str
    voter: str
    number: int
    key: bytes
    holder: str = ""

    def sign(self, signer: NoteSigner) -> bytes:
        """Return the note, signed with the issuer's secret key."""
        return sign_note(self._text(), [signer])

    @classmethod
    def from_note(cls, data: bytes, issuer: str) -> Self:
        """Parse an untrusted note; raise `VerificationError` unless the issuer with this key signed it (ELG-9)."""
        key = issuer_key(issuer)
        with suppress(*REFUSALS):
            if len(data) <= MAX_NOTE_BYTES:
                return cls._parse(open_note(data, [key]))
        raise _not_a_note()

    def _text(self) -> str:
        kind, holder = ("proxy", [self.holder]) if self.holder else ("letter", [])
        lines = (
            f"evote/{kind}/v1",
            self.origin,
            self.voter,
            self.number,
            *holder,
            encode_base64url(self.key),
        )
        return "".join(f"{line}\n" for line in lines)

    @classmethod
    def _parse(cls, text: str) -> Self:
        with suppress(ValueError):
            _, origin, voter, number, *holder, key, _ = text.split("\n")
            note = cls(origin, voter, int(number), decode_base64url(key), *holder[:1])
            has_ids = origin and all(0 < len(name) <= MAX_VOTER_ID_LENGTH for name in (voter, *holder))
            if (
                has_ids
                and 2 <= note.number <= MAX_NUMBER
                and is_public_key(note.key)
                and note._text() == text
            ):
                return note
        raise _not_a_note()


def _not_a_note() -> VerificationError:
    return VerificationError(
        "This is not a note of the issuer of this election's voting codes.", check="ELG-9"
    )


def stored_note(letter: str) -> IssuerNote | None:
    """Parse the register's note for a place, if any, without its signature, which was verified on its way in."""
    return IssuerNote._parse(letter.partition("\n\n")[0] + "\n") if letter else None  # noqa: SLF001


def number_of(letter: str) -> int:
    """Return the number of the register's note for a place; 1 without one."""
    return note.number if (note := stored_note(letter)) else 1


def verify_numbering(notes: Iterable[IssuerNote]) -> None:
    """Raise `ParameterError` if two different notes have the same origin, voter and number (ELG-9)."""
    seen: dict[tuple[str, str, int], IssuerNote] = {}
    for note in notes:
        if seen.setdefault((note.origin, note.voter, note.number), note) != note:
            raise ParameterError(
                "Two different notes for {voter} have the number {number}. Was a backup of the issuer's folder used?",
                voter=note.voter,
                number=note.number,
                check="ELG-9",
            )


def current_key(election: Election, voter: str, sealed: bytes, letter: bytes) -> bytes:
    """Return the key that signs at a voter's place: that of the untrusted note `letter`, if any, or the sealed one.

    Raises `VerificationError` unless the sealed issuer made the note for this election and voter (ELG-9).
    """
    if not letter:
        return sealed
    note = IssuerNote.from_note(letter, election.issuer or "")
    if (note.origin, note.voter) != (election.origin, voter):
        raise VerificationError("The issuer's note is for another election or voter.", check="ELG-9")
    return note.key

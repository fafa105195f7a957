# SPDX-License-Identifier: GPL-3.0-or-later
"""What an issuer remembers from one command to the next."""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from typing import Self

from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote._core.record.issuer_note import IssuerNote
from evote.office.issuer.letter_text import LetterText


@dataclass(frozen=True)
class Recipient:
    """A voter's name, postal address, and the ids of their contests if the table gave them."""

    name: str
    address: str = field(repr=False)
    contests: list[str]


@dataclass(frozen=True)
class Batch:
    """Letters that were made together.

    Attributes:
        number: From 1.
        voters: Their ids, in the order of the letters.
        is_replacement: Whether they replace earlier letters.
        made: When, in POSIX seconds.
    """

    number: int
    voters: list[str] = field(repr=False)
    is_replacement: bool
    made: int


@dataclass(frozen=True, repr=False)
class State:
    """An issuer's data. Each change replaces all of it at once; the files in clear are written afterwards.

    Attributes:
        origin: That of the election for which it last worked.
        keys: The key of each voter's first letter.
        notes: Oldest first.
        unwritten: The last batch's `letters.csv` until that is on the disk. Nothing else here holds a voting code.
        text: What the last printed letters said.
    """

    origin: str
    recipients: dict[str, Recipient] = field(default_factory=dict)
    keys: dict[str, bytes] = field(default_factory=dict)
    notes: list[IssuerNote] = field(default_factory=list)
    batches: list[Batch] = field(default_factory=list)
    unwritten: str = ""
    text: LetterText | None = None

    def to_bytes(self) -> bytes:
        """Return the state as JSON; secret."""
        notes = [(note.origin, note.voter, note.number, note.key, note.holder) for note in self.notes]
        return json.dumps(
            vars(self) | {"notes": notes},
            default=lambda value: encode_base64url(value) if isinstance(value, bytes) else vars(value),
        ).encode()

    @classmethod
    def from_bytes(cls, data: bytes) -> Self:
        """Read what `to_bytes` wrote; the caller has authenticated it."""
        found = json.loads(data)
        return cls(
            found["origin"],
            {voter: Recipient(**fields) for voter, fields in found["recipients"].items()},
            {voter: decode_base64url(key) for voter, key in found["keys"].items()},
            [
                IssuerNote(origin, voter, number, decode_base64url(key), holder)
                for origin, voter, number, key, holder in found["notes"]
            ],
            [Batch(**fields) for fields in found["batches"]],
            found["unwritten"],
            found["text"] and LetterText(**found["text"]),
        )

    def last_notes(self) -> dict[str, IssuerNote]:
        """Return each voter's last note for the current origin."""
        return {note.voter: note for note in self.notes if note.origin == self.origin}

    def proxies(self) -> dict[str, str]:
        """Return the holder of each giver, for the current origin."""
        return {giver: note.holder for giver, note in self.last_notes().items() if note.holder}

    def newest_keys(self) -> dict[str, bytes]:
        """Return the key of each voter's newest letter, in whichever round it was made."""
        return self.keys | {note.voter: note.key for note in self.notes if not note.holder}

    def next_notes(self, keys: dict[str, bytes], proxies: dict[str, str]) -> list[IssuerNote]:
        """Return the notes for these new letters, and then for these proxies of other voters (ELG-9, ELG-12)."""
        numbers = {voter: note.number for voter, note in self.last_notes().items()}
        newest = self.newest_keys() | keys
        return [
            IssuerNote(self.origin, voter, numbers.get(voter, 1) + 1, newest[holder or voter], holder)
            for voter, holder in (dict.fromkeys(keys, "") | proxies).items()
        ]

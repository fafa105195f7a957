# SPDX-License-Identifier: GPL-3.0-or-later
"""A roll with credentials in which the server can lie, computed from the specification and not by `evote.credentials`."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from hashlib import sha256
from typing import Self

from evote._core.crypto.signed_notes import NoteSigner, sign_note
from evote._core.crypto.signing import SigningKey
from evote._core.encoding.base64url import encode_base64url as text_of
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.record.signed_acts import UnitMarks
from support.second_verifier import SECOND


def key_of(label: str) -> SigningKey:
    """Return the key that a label determines; a voter's id gives that of their first letter."""
    return SigningKey.from_seed(sha256(f"evote test key/{label}".encode()).digest())


@dataclass(frozen=True)
class Line:
    """A voter's place in a contest."""

    voter: str
    contest: str
    section: str
    unit: str
    weight: int
    key: bytes
    number: int = 1
    signature: bytes = b""

    @property
    def salt(self) -> bytes:
        return sha256(f"{self.contest}/{self.voter}".encode()).digest()

    @property
    def entry(self) -> bytes:
        weight = self.weight.to_bytes(8, "big")
        return SECOND.H("roll-entry", self.unit, self.voter, self.section, weight, self.salt, self.key)

    def message(self, election: bytes) -> bytes:
        return SECOND.H("vote-mark", election, self.entry)

    def mark(self, election: bytes) -> bytes:
        return SECOND.H("attendance", election, self.unit, self.voter, self.salt, self.signature)

    def signed(self, election: bytes, by: str = "", number: int = 1) -> Self:
        """Return the line marked with the key of a label, by default the voter's first."""
        return replace(self, number=number, signature=key_of(by or self.voter).sign(self.message(election)))


def with_line(lines: Iterable[Line], new: Line) -> list[Line]:
    """Return the lines with another for one voter and contest."""
    return [new if (line.voter, line.contest) == (new.voter, new.contest) else line for line in lines]


def places(lines: Iterable[Line], unit: str) -> list[Line]:
    return sorted((line for line in lines if line.unit == unit), key=lambda line: line.entry)


def root(leaves: Iterable[bytes]) -> bytes:
    return SECOND.merkle([sha256(b"\0" + leaf).digest() for leaf in leaves])


def inclusion_path(leaves: Sequence[bytes], place: int) -> list[bytes]:
    if len(leaves) == 1:
        return []
    half = 1 << (len(leaves) - 1).bit_length() - 1
    if place < half:
        return [*inclusion_path(leaves[:half], place), root(leaves[half:])]
    return [*inclusion_path(leaves[half:], place - half), root(leaves[:half])]


def roll_of(lines: Iterable[Line], unit: str) -> RollCommitment:
    own = places(lines, unit)
    weights = Counter(line.weight for line in own)
    return RollCommitment.of(unit, weights, root(line.entry for line in own), sealed=True)


def marks_of(lines: Iterable[Line], unit: str, election: bytes) -> UnitMarks:
    own = places(lines, unit)
    weights = Counter(line.weight for line in own if line.signature)
    return UnitMarks.of(unit, weights, root(line.mark(election) for line in own), sealed=True)


def note(issuer: NoteSigner, origin: str, voter: str, number: int, label: str, holder: str = "") -> bytes:
    """Return a letter note, or with a holder a proxy note, for the key of a label."""
    kind, holders = ("proxy", [holder]) if holder else ("letter", [])
    lines = [f"evote/{kind}/v1", origin, voter, number, *holders, text_of(key_of(label).public)]
    return sign_note("".join(f"{line}\n" for line in lines), [issuer])


def list_csv(lines: Iterable[Line]) -> str:
    return "voter_id,name,contest,section,weight,minute,salt,key,number,signature\n" + "".join(
        f"{line.voter},{line.voter.title()},{line.contest},{line.section},{line.weight},"
        f"{'2024-06-11T07:01Z' if line.signature else ''},{text_of(line.salt)},{text_of(line.key)},"
        f"{line.number},{text_of(line.signature)}\n"
        for line in lines
    )


def keys_csv(issuer: NoteSigner, lines: Iterable[Line]) -> str:
    """Return the issuer's file for the voters of these lines, whatever keys the lines have."""
    return "voter_id,key,issuer\n" + "".join(
        f"{voter},{text_of(key_of(voter).public)},{issuer.note_key.to_text()}\n"
        for voter in sorted({line.voter for line in lines})
    )


def notes_csv(*notes: bytes) -> str:
    rows = ([*data.decode().split("\n")[2:4], text_of(data)] for data in notes)
    return "voter_id,number,note\n" + "".join(",".join(row) + "\n" for row in rows)

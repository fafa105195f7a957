# SPDX-License-Identifier: GPL-3.0-or-later
"""The issuer's `keys.csv` and `notes.csv`.

Spec: ELG-3
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final, Self

from evote._core.crypto.signing import is_public_key
from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote._core.encoding.csv_writing import write_table
from evote._core.manifest.validation import issuer_key
from evote._core.record.issuer_note import IssuerNote, verify_numbering
from evote.errors import REFUSALS, EncodingError, verify_type
from evote.phrases import Phrase
from evote.storage.tables.cell_text_cleaning import clean_cell
from evote.storage.tables.header import Column
from evote.storage.tables.row_errors import BadLine, Faults

MAX_FILE_BYTES: Final = 256 << 20
"""The size limit of `keys.csv` and `notes.csv`."""
_KEY_COLUMNS: Final = (
    # A program wrote these ids, so `n/a` is one, and not a placeholder for an empty cell.
    Column("voter_id", filled=True, tidy=lambda cell: clean_cell(cell) or cell.strip()),
    Column("key", filled=True),
    Column("issuer", filled=True),
)
_NOTE_COLUMNS: Final = (
    Column("voter_id", optional=True),
    Column("number", optional=True),
    Column("note", filled=True),
)


@dataclass(frozen=True, slots=True)
class VoterKeys:
    """The public keys of the voters' first letters.

    Attributes:
        issuer: The text of the issuer's public key.
        keys: Voter id -> 32 bytes.
    """

    issuer: str
    keys: Mapping[str, bytes] = field(repr=False)

    def to_csv(self) -> bytes:
        """Return `keys.csv`."""
        rows = ((voter, encode_base64url(key), self.issuer) for voter, key in self.keys.items())
        return write_table([[column.name for column in _KEY_COLUMNS], *rows])

    @classmethod
    def from_csv(cls, data: bytes) -> Self:
        """Parse an untrusted `keys.csv`; raise `ParameterError`, naming the bad lines, if it is none (ELG-3)."""
        faults = Faults("This is not the issuer's keys.csv: {reason}.", "ELG-3", "keys.csv")
        keys: dict[str, bytes] = {}
        issuers = set()
        for line, row in _rows(data, _KEY_COLUMNS, faults):
            voter, key = str(row["voter_id"]), _decode(row["key"])
            if voter in keys:
                faults.add(line, BadLine("{voter} has two keys", voter=voter[:100]))
            elif len(key) != 32:
                faults.add(line, BadLine("the key is damaged"))
            keys[voter] = key
            issuers.add(str(row["issuer"]))
        faults.refuse_if_any()
        if not keys:
            raise faults.error(Phrase("it names no voter"))
        with suppress(ValueError):
            (issuer,) = issuers
            return cls(issuer_key(issuer).to_text(), keys)
        raise faults.error(Phrase("every line must have the same issuer's key"))


def voter_with_unusable_key(keys: Iterable[tuple[str, bytes]]) -> str | None:
    """Return the first voter whose key is weak or also another's, so that somebody else could sign for them (ELG-5)."""
    owners: dict[bytes, str] = {}
    return next(
        (voter for voter, key in keys if owners.setdefault(key, voter) != voter or not is_public_key(key)),
        None,
    )


def write_notes(notes: Mapping[IssuerNote, bytes]) -> bytes:
    """Return `notes.csv`, given each note and its signed bytes, oldest first."""
    rows = ((note.voter, note.number, encode_base64url(signed)) for note, signed in notes.items())
    return write_table([[column.name for column in _NOTE_COLUMNS], *rows])


def read_notes(data: bytes, issuer: str) -> dict[IssuerNote, bytes]:
    """Parse an untrusted `notes.csv`; return each note and its signed bytes, in the file's order.

    Raises:
        ParameterError: It is no such file, a note is not this issuer's, or two have one number (ELG-9).
    """
    faults = Faults("This is not the issuer's notes.csv: {reason}.", "ELG-9", "notes.csv")
    issuer_key(issuer)
    notes = {}
    for line, row in _rows(data, _NOTE_COLUMNS, faults):
        signed = _decode(row["note"])
        try:
            notes[IssuerNote.from_note(signed, issuer)] = signed
        except REFUSALS:
            faults.add(line, BadLine("the note is damaged, or another issuer signed it"))
    faults.refuse_if_any()
    verify_numbering(notes)
    return notes


def _rows(data: bytes, columns: tuple[Column, ...], faults: Faults) -> Iterator[tuple[int, dict[str, str]]]:
    verify_type("data", data, bytes)
    from evote.storage.tables.reading import TableReader  # only now: most elections have no voting codes

    reader = TableReader(data)
    rows = reader.open(columns, faults, MAX_FILE_BYTES)
    reader.verify_encoding(faults, has_option=False)
    if "code" in reader.header.headings:
        raise faults.error(Phrase("it holds the secret voting codes, which are for the printer alone"))
    return reader.clean_rows(rows, faults, least=1)


def _decode(cell: str) -> bytes:
    with suppress(EncodingError):
        return decode_base64url(cell)
    return b""

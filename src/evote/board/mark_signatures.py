# SPDX-License-Identifier: GPL-3.0-or-later
"""With voting codes, no mark is set, and the vote does not close, without the voter's signature.

A board's mark is the minute in decimal. With voting codes, a space follows, and then the number of the note in force
and the signature. These are encrypted, since the committee's list shows whose each signature is. All have one length.

Spec: BBD-28, ELG-8, ELG-10
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Final

from evote._core.crypto.key_wrapping import WrappingKey
from evote._core.encoding.base64url import decode_base64url
from evote._core.record.attendance import AttendanceLine, is_mark_signed, roll_entry, units_by_section
from evote._core.record.ballot import Slot
from evote._core.record.issuer_note import current_key, number_of, stored_note
from evote._core.record.roll import voter_salt
from evote._core.record.roll_hashing import RollRow, has_voted
from evote._core.record.sealed_election_data import PublicElection
from evote._internal.progress import with_progress
from evote.board.context import Context
from evote.board.issuer_notes import read_issuer_notes
from evote.board.state import State
from evote.errors import NotEligible, StateError, verify_type
from evote.keys.roll_slots import Minutes, Signatures
from evote.keys.sealed_election import roll_of
from evote.phrases import Phrase

Marks = Mapping[tuple[str, str], bytes]
"""(contest, voter) -> the row of their mark, for those who have voted."""
_NUMBER_BYTES: Final = 4


def verify_signed(election: bytes, roll_salt: bytes, voter: str, slot: Slot, signature: bytes) -> None:
    """Raise `NotEligible` unless a cast has the signature of its slot's current key (ELG-8)."""
    verify_type("signature", signature, bytes)
    salt, sealed = voter_salt(roll_salt, slot.contest, voter), decode_base64url(slot.key)
    entry = roll_entry(slot.unit, voter, slot.section, slot.weight, salt, sealed)
    note = stored_note(slot.letter)
    if not is_mark_signed(election, entry, note.key if note else sealed, signature):
        raise NotEligible(
            "This vote is not signed with the voting code of the voter's newest letter; it was not recorded.",
            check="ELG-8",
        )


@dataclass(frozen=True, slots=True)
class UnsignedMark:
    """A mark without a valid signature, with the roll's entry that `key` should have signed."""

    unit: str
    voter: str
    contest: str
    entry: bytes
    key: bytes


def unsigned_among(election: PublicElection, voted: Iterable[RollRow], salt: bytes) -> Iterator[UnsignedMark]:
    """Yield the marks whose signature is missing or wrong (ELG-10)."""
    if not election.manifest.issuer:
        return
    unit_of = units_by_section(election.manifest)
    counted = with_progress(Phrase("Checking the voting codes"), voted)
    for contest, section, weight, voter, key_text, letter, _, signature in counted:
        unit, sealed = unit_of[contest, section], decode_base64url(key_text or "")
        entry = roll_entry(unit, voter, section, weight, voter_salt(salt, contest, voter), sealed)
        key = current_key(election.manifest, voter, sealed, (letter or "").encode())
        if not is_mark_signed(election.id, entry, key, signature or b""):
            yield UnsignedMark(unit, voter, contest, entry, key)


def with_letter(board: Context, voter: str, slot: Slot, state: State | None = None) -> Slot:
    """Return a voter's slot with the issuer's note that is in force, if any (ELG-6)."""
    if not slot.key:
        return slot
    return replace(slot, letter=read_issuer_notes(board, state).in_force(voter))


def signed_part(board: Context, state: State, voter: str, place: Slot, signature: bytes) -> bytes:
    """Verify the untrusted signature of a cast (ELG-8), and return what its mark holds after the minute."""
    if not (place.key or signature):
        return b""
    slot = with_letter(board, voter, place, state)
    verify_signed(state.election, roll_of(board.secret).salt, voter, slot, signature)
    data = number_of(slot.letter).to_bytes(_NUMBER_BYTES) + signature
    return b" " + _key(board).encrypt(data, _purpose(slot.contest, voter))


def minute_part(mark: bytes) -> bytes:
    """Return the digits of a mark's minute."""
    return mark.partition(b" ")[0]


def minutes_of(marks: Marks) -> Minutes:
    """Return the minute of each mark."""
    return {place: int(minute_part(mark)) for place, mark in marks.items()}


def signatures_of(board: Context, marks: Marks) -> Signatures:
    """Return each mark's note and signature, unchecked. Both are empty for one that cannot be read."""
    if not board.secret.election.manifest.issuer:
        return {}
    key, notes, found = _key(board), read_issuer_notes(board), {}
    for (contest, voter), mark in marks.items():
        data = key.decrypt(mark.partition(b" ")[2], _purpose(contest, voter)) or b""
        number, signature = int.from_bytes(data[:_NUMBER_BYTES]), data[_NUMBER_BYTES:]
        found[contest, voter] = notes.numbered(voter, number), signature
    return found


def verified_signatures(board: Context, marks: Marks) -> Signatures:
    """Return them; raise `StateError` if a mark lacks its signature, as after a change by hand (ELG-10)."""
    signatures, roll = signatures_of(board, marks), roll_of(board.secret)
    if not signatures:
        return signatures
    voted = filter(has_voted, roll.rows(minutes_of(marks), signatures))
    if mark := next(unsigned_among(board.election, voted, roll.salt), None):
        raise StateError(
            "{unit}: a mark is not signed with the voter's voting code; the vote stays open until this is explained. "
            "If the database was damaged, put back the mark that ends in {name} from a backup.",
            unit=mark.unit,
            name=board.slot_key.voter_name(mark.contest, mark.voter).hex(),
            check="ELG-10",
            subject=mark.unit,
        )
    return signatures


def signed_lines(board: Context, marks: Marks, lines: Iterable[AttendanceLine]) -> Iterator[AttendanceLine]:
    """Give the lines of the attendance list their numbers and signatures (ELG-10)."""
    if not board.secret.election.manifest.issuer:
        yield from lines
        return
    signatures, notes = signatures_of(board, marks), read_issuer_notes(board)
    for line in lines:
        letter, signature = signatures.get((line.contest, line.voter), (notes.in_force(line.voter), b""))
        yield replace(line, number=number_of(letter), signature=signature)


def _key(board: Context) -> WrappingKey:
    return WrappingKey(board.slot_key.combined_with(b"mark-signatures").key)


def _purpose(contest: str, voter: str) -> bytes:
    return f"{contest}\0{voter}".encode()

# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's proof that the closing marks them as having voted, or not.

The closing stores each unit's tree of marks as the private row `tree/UNIT`. It holds only salted hashes, and all that
is read from it is checked against the closing. Without a good one, as after release 0.7.0, the marks give the tree.

Spec: BBD-29, ATT-3 to ATT-6, ATT-11
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import Final, NamedTuple

from evote._core.encoding.base64url import decode_base64url
from evote._core.record import paths
from evote._core.record.attendance import AttendanceProof, attendance_mark, credential_fields
from evote._core.record.ballot import Slot
from evote._core.record.packed_tree import PackedTree, pack_tree
from evote._core.record.signed_acts import Closing
from evote.board.attendance import read_marks
from evote.board.casting import mark_name
from evote.board.context import Context
from evote.board.mark_signatures import minutes_of, signatures_of
from evote.errors import BoardInconsistency, StateError, VerificationError
from evote.keys.sealed_election import place_of, roll_of

TREE: Final = "tree/"


class RollProof(NamedTuple):
    """The Merkle proof that a voter is on their counting unit's sealed roll, with their index and 32-byte salt.

    It is private to that voter.
    """

    place: int
    salt: bytes
    path: tuple[bytes, ...]


def make_proof(
    election: bytes,
    voter: str,
    slot: Slot,
    entry: RollProof,
    signature: bytes | None,
    prove_mark: Callable[[bytes], tuple[bytes, ...]],
) -> AttendanceProof:
    """Return a voter's proof. `signature` is None for an abstainer, and otherwise empty without voting codes."""
    present, key = signature is not None, decode_base64url(slot.key)
    signed = signature or b""
    mark = attendance_mark(
        election, slot.unit, voter, entry.salt, voted=present, signature=signed if key else None
    )
    return AttendanceProof.make(
        election=election,
        contest=slot.contest,
        section=slot.section,
        voter=voter,
        weight=slot.weight,
        present=present,
        salt=entry.salt,
        place=entry.place,
        roll_path=entry.path,
        attendance_path=prove_mark(mark),
        **credential_fields(key, slot.letter.encode(), signed),
    )


def prove_attendance(board: Context, voter: str, contest: str) -> tuple[AttendanceProof, Closing]:
    """Return a voter's proof, and the closing that it leads to; raise as `BallotBox.prove_attendance` does."""
    tables = board.tables
    place_of(board.secret, voter, contest)
    if paths.CLOSE not in tables.record:
        raise not_closed_error(contest)
    closing = Closing.from_bytes(tables.file(paths.CLOSE))
    slot = board.secret.slot(voter, contest)
    entry = RollProof(slot.place, decode_base64url(slot.salt), tuple(map(decode_base64url, slot.roll_path)))

    signature = None
    if mark := tables.private.get(mark_name(board, voter, contest)):
        letter, signature = signatures_of(board, {(contest, voter): mark}).get((contest, voter), ("", b""))
        slot = replace(slot, letter=letter)
    proof = make_proof(
        closing.election, voter, slot, entry, signature, lambda own: _prove_mark(board, closing, slot, own)
    )
    return proof, closing


def _prove_mark(board: Context, closing: Closing, slot: Slot, mark: bytes) -> tuple[bytes, ...]:
    root = next(one.root for one in closing.marks if one.unit == slot.unit)
    size = next(one.voters for one in board.secret.election.manifest.roll if one.unit == slot.unit)

    def stored() -> bytes:
        return board.tables.private.get(TREE + slot.unit, b"")

    def rebuilt() -> bytes:
        marks = read_marks(board)
        units = roll_of(board.secret).hashes(minutes_of(marks), closing.election, signatures_of(board, marks))
        return pack_tree(units[slot.unit].marks())

    for read in (stored, rebuilt):
        with suppress(BoardInconsistency):
            return PackedTree(read().__getitem__, size).verified_path(slot.place, mark, root)
    raise changed_marks_error(slot.unit)


def not_closed_error(contest: str) -> StateError:
    """Return the refusal of a proof that is asked for too early (ATT-11)."""
    return StateError("Proofs are available once the vote is closed.", check="ATT-11", subject=contest)


def changed_marks_error(unit: str) -> VerificationError:
    """Return the error for a mark that has changed since the closing (ATT-6)."""
    return VerificationError("The closing does not confirm this voter's status.", check="ATT-6", subject=unit)

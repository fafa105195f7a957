# SPDX-License-Identifier: GPL-3.0-or-later
"""The key that signs a board's receipts. The secret has the first; an amendment's is derived from an erasable key.

Spec: BOX-14, BBD-25
"""

from __future__ import annotations

from hashlib import sha256

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.crypto.signing import SigningKey
from evote._core.protocol.slot_key import SlotKey
from evote._core.record.amendments import Cause, ReferenceKeyChange
from evote._core.record.ballot_reference import current_reference_key
from evote._core.record.sealed_election_data import PublicElection
from evote.board.context import Context
from evote.board.erasable_keys import key_for, missing_key_error, read_key


def next_reference_key(board: Context, election: PublicElection, cause: Cause) -> ReferenceKeyChange:
    """Store the key that would follow the present one, unless an earlier call has, and return its change."""
    with board.tables.locked():
        key, key_row = key_for(board, _name(election, len(election.reference_keys)))
        board.tables.write(private=key_row)
    return ReferenceKeyChange.make(key=_signer(election, key).note_key.to_text(), cause=cause)


def reference_signer(board: Context, election: PublicElection) -> NoteSigner:
    """Return the key that is in force; raise `StateError` if it is lost."""
    replaced = len(election.reference_keys) - 1
    if not replaced:
        return board.secret.service_keys.reference
    key = read_key(board, _name(election, replaced))
    if key is None or (signer := _signer(election, key)).note_key != current_reference_key(election):
        raise missing_key_error(_name(election, replaced))
    return signer


def _name(election: PublicElection, number: int) -> str:
    """A further seal begins its numbers again, and must not bring back a stolen key."""
    return f"reference/{election.id.hex()[:16]}/{number}"


def _signer(election: PublicElection, key: SlotKey) -> NoteSigner:
    return NoteSigner(f"{election.manifest.origin}/reference", SigningKey.from_seed(sha256(key.key).digest()))

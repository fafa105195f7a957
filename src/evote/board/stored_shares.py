# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustees' encrypted share files that a board keeps for them, and their statements that a share still opens.

Spec: BBD-16, RMT-7, KEY-10
"""

from __future__ import annotations

from typing import Final

from evote._core.record.key_share import KeyShareFile, ShareCheck, verify_statement
from evote.board.context import Context
from evote.board.erasable_keys import read_encrypted
from evote.board.state import State
from evote.board.tables import inbox_row
from evote.errors import EncodingError, VerificationError

CHECKED: Final = "checked.json"


def share_row(trustee: str) -> str:
    """Return the name of the private row that holds a trustee's share file."""
    return f"share-file/{trustee}"


def read_share_file(board: Context, trustee: str) -> bytes | None:
    """Return a trustee's share file, if it is stored."""
    return read_encrypted(board, share_row(trustee), _plain_file)


def _plain_file(stored: bytes) -> bytes | None:
    try:
        KeyShareFile.from_bytes(stored)
    except EncodingError:
        return None
    return stored


def last_check(board: Context, trustee: str) -> ShareCheck | None:
    """Return a trustee's last statement that their share opens, if any."""
    data = board.tables.private.get(inbox_row(trustee, CHECKED))
    return None if data is None else ShareCheck.from_bytes(data)


def receive_check(board: Context, state: State, trustee: str, check: ShareCheck) -> None:
    """Verify such an untrusted statement, and store it unless a later one has come."""
    election = board.election_at(state)

    # The statement is this trustee's (EXC-2).
    if check.trustee != trustee:
        raise VerificationError("The file is not the one that its name says.", check="EXC-2", subject=trustee)

    # They have signed it, for this election (KEY-10).
    verify_statement(election.keys, election.id, check, check="KEY-10")

    # Only a later check replaces one (EXC-3).
    with board.tables.locked():
        last = last_check(board, trustee)
        if last is None or last.time < check.time:
            board.tables.write(private={inbox_row(trustee, CHECKED): check.to_bytes()})

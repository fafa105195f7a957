# SPDX-License-Identifier: GPL-3.0-or-later
"""A counter of ballots for each contest, so that the turnout does not cost a pass over the roll.

The counters are in the note, which each cast writes anyway. They are encrypted, and of constant length, since two
copies of the database would otherwise tell in which contest a mark was made.

Spec: BOX-11
"""

from __future__ import annotations

import struct

from evote._core.crypto.key_wrapping import WrappingKey
from evote._core.protocol.gaps import Note
from evote.board.context import Context


def read_counters(board: Context, note: Note) -> dict[str, int] | None:
    """Return the ballots by contest; None if the note was begun in mid-vote, so that only the marks can tell."""
    contests = [contest.id for contest in board.secret.election.manifest.contests]
    if not note.ballots:
        return dict.fromkeys(contests, 0)
    data = WrappingKey(board.slot_key.key).decrypt(note.turnout or b"", _purpose(note.ballots))
    return dict(zip(contests, struct.unpack(f">{len(contests)}I", data), strict=True)) if data else None


def next_counters(board: Context, note: Note, contest: str) -> bytes | None:
    """Return the note's `turnout` after one more ballot."""
    if (counters := read_counters(board, note)) is None:
        return None
    counters[contest] += 1
    data = struct.pack(f">{len(counters)}I", *counters.values())
    return WrappingKey(board.slot_key.key).encrypt(data, _purpose(note.ballots + 1))


def _purpose(ballots: int) -> bytes:
    return b"evote/turnout\0%d" % ballots

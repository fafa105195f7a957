# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that a stopped desk has saved its progress and left no secret in clear on the disk."""

from __future__ import annotations

import math
import re
from contextlib import suppress
from pathlib import Path

from evote import Office
from evote.encoding import decode_base64url
from evote.office.count.remarks_for_minutes import Remarks
from evote.storage.election.unsealed_key_record_reader import is_key_dealt, read_keys
from support.desk_data import HOLDERS, OBSERVATION, WRONG_CODE

IN_CLEAR = [one.encode() for one in (*HOLDERS.values(), WRONG_CODE)]


def folder_of(home: Path) -> Path | None:
    found = [one.parent for one in home.glob("Elections/*/manifest.json")]
    assert len(found) <= 1
    return found[0] if found else None


def achieved(home: Path) -> set[str]:
    """Return all that must never be lost."""
    if (folder := folder_of(home)) is None:
        return set()
    to_do = (folder / "private" / "desk" / "notes.json").read_text()
    found = {
        step for step in ("ballots", "hours", "electors", "bureau", "review") if f'"{step}"' not in to_do
    }
    found |= Office(folder).agenda().done - {"order"}
    found |= {read_keys(folder).digest().hex()} if is_key_dealt(folder) else set()
    return found | (
        {OBSERVATION} if "closing" in found and OBSERVATION in Remarks(folder).proposed() else set()
    )


def verify_nothing_in_clear(home: Path) -> None:
    """No code, and no number that factors the key."""
    folder = folder_of(home)
    n = int.from_bytes(read_keys(folder).modulus) if folder and is_key_dealt(folder) else 1
    for path in (one for one in home.rglob("*") if one.is_file()):
        data = path.read_bytes()
        assert not [one for one in IN_CLEAR if one in data], path
        for word in re.findall(rb"[\w-]{40,}", data):
            for read in (
                int,
                lambda text: int(text, 16),
                lambda text: int.from_bytes(decode_base64url(text)),
            ):
                with suppress(ValueError):
                    assert math.gcd(read(word.decode()), n) in (1, n), path

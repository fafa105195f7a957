# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the members who are refused although the site signs them in under nearly their id on the roll.

A row holds the kinds of difference, and no time. Its name is a MAC under the vote's key, so that a member counts once,
and every worker can tell when they get in.
"""

from __future__ import annotations

import hmac
import re
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from functools import cached_property
from typing import Final

from evote.errors import EvoteError
from evote.office.remote.saved_problems import Problem
from evote.phrases import Joined, Phrase
from evote.storage.sql_board.named_votes import VoteRows

_PREFIX: Final = "near-miss/"
_MOST_ROWS: Final = 100
_MOST_WRITES: Final = 3  # for one member, in one process
_REREAD_SECONDS: Final = 10
_KINDS: Final[dict[bytes, tuple[Phrase, Callable[[str], str]]]] = {
    b"spaces": (Phrase("spaces"), lambda voter: "".join(voter.split())),
    b"case": (Phrase("upper and lower case"), str.casefold),
    b"zeros": (Phrase("leading zeros"), lambda voter: re.sub(r"(?<![0-9])0+(?=[0-9])", "", voter)),
}


def _loose(voter: str, but: bytes = b"") -> str:
    """Return an id without the differences of every kind, or of all but one."""
    for kind, (_, remove) in _KINDS.items():
        if kind != but:
            voter = remove(voter)
    return voter


class NearMisses:
    """What one process notes of a vote's visitors. It decides nothing about who may vote."""

    def __init__(self, rows: VoteRows, roll: Callable[[], Mapping[str, str]]) -> None:
        self._rows, self._roll = rows, roll
        self._writes = Counter[str]()
        self._saved: dict[str, bytes] = {}
        self._next_reading = 0.0

    @cached_property
    def _by_loose_id(self) -> dict[str, str]:
        return {_loose(member): member for member in self._roll()}

    def note(self, voter: str) -> None:
        """Learn under which id somebody is signed in."""
        with suppress(EvoteError):  # the visitor gets their answer in any case
            member = voter if voter in self._roll() else self._by_loose_id.get(_loose(voter))
            if member is None:
                return
            if time.monotonic() >= self._next_reading:
                self._next_reading = time.monotonic() + _REREAD_SECONDS
                self._saved = self._rows.plain.rows(_PREFIX)
            mac = hmac.digest(self._rows.key.secret, b"evote/near-miss\0" + member.encode(), "sha256")
            row = _PREFIX + mac[:8].hex()
            if member != voter:
                self._add(row, b" ".join(one for one in _KINDS if _loose(member, one) != _loose(voter, one)))
            elif (kinds := self._saved.get(row)) is not None:
                self._forget(kinds)

    def _add(self, row: str, kinds: bytes) -> None:
        if row in self._saved or len(self._saved) >= _MOST_ROWS or self._writes[row] >= _MOST_WRITES:
            return
        self._writes[row] += 1
        with self._rows.locked(is_bookkeeping=True):  # or a job would wake, and note the time
            self._rows.current_entry()  # neither the roll was replaced, nor the file closed
            self._rows.plain[row] = kinds
        self._saved = {**self._saved, row: kinds}

    def _forget(self, kinds: bytes) -> None:
        """The site has been corrected, and not everybody will come back. Whoever is still refused counts again."""
        self._saved = {row: its for row, its in self._saved.items() if its != kinds}
        with self._rows.locked(is_bookkeeping=True):
            saved = self._rows.plain.rows(_PREFIX)
            self._rows.plain.delete_all([row for row, its in saved.items() if its == kinds])


def forget_near_misses(rows: VoteRows) -> None:
    """Delete them all, for another roll; the caller holds the lock."""
    rows.plain.delete_all(rows.plain.names(_PREFIX))


def near_miss_problems(rows: VoteRows) -> Iterator[Problem]:
    """Yield a problem if anybody was refused so."""
    if not (saved := rows.plain.rows(_PREFIX)):
        return
    found = b" ".join(saved.values()).split()
    text = Phrase(
        "At least {number} visitor was refused whose id differs from one on the roll only in: {kinds}. If that is "
        "the same person, have the site sign them in under the roll's id, or correct the roll before the opening.",
        "At least {number} visitors were refused whose ids differ from some on the roll only in: {kinds}. If those "
        "are the same people, have the site sign them in under the roll's ids, or correct the roll before the opening.",
        len(saved),
        kinds=Joined(", ", [words for kind, (words, _) in _KINDS.items() if kind in found]),
    )
    yield Problem("near-miss", text)

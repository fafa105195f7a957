# SPDX-License-Identifier: GPL-3.0-or-later
"""A ballot counter kept outside the databases. It only grows, which exposes a restored backup.

It counts every cast and uses no clock. It is overwritten in place, so it works on a full disk; after a power cut it
may miss the last few seconds.

Spec: BOX-4
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from evote.errors import StateError, WrongFile
from evote.phrases import Phrase
from evote.plurals import ballots_in_words
from evote.storage.files import exists, hold_lock, open_plain, overwrite, storing
from evote.storage.location import Location

_FILE: Final = "ballots.most"
_DIGITS: Final = 20


class HighWaterMark:
    """A counter in a file: the greatest number of ballots that the box was seen to hold."""

    def __init__(self, private: Location) -> None:
        self._path = private / _FILE

    def read(self) -> int:
        """Return the count, initially 0; raise `StorageError` if the file is damaged (BOX-4)."""
        if not exists(self._path):
            return 0
        with hold_lock(self._path):
            return self._number()

    def add(self) -> None:
        """Count a ballot that has just been stored."""
        self._change(lambda most: most + 1)

    def raise_to(self, ballots: int) -> None:
        """Raise the count to `ballots` if it is lower."""
        if ballots > self.read():
            self._change(lambda most: max(most, ballots))

    def verify(self, count: Callable[[], int]) -> None:
        """Read the counter, then call `count`; raise `StateError` if ballots have disappeared.

        Spec: BOX-4
        """
        most = self.read()
        verify_not_fewer(most, count())

    def _change(self, change: Callable[[int], int]) -> None:
        # The counter is its own lock file, so that a full disk needs no room for another.
        """Replace the counter's value by `change(value)`, under its lock."""
        with hold_lock(self._path):
            overwrite(self._path, f"{change(self._number()):0{_DIGITS}}".encode(), sync=False)

    def _number(self) -> int:
        """Parse the counter; the caller holds its lock, which may have just created it empty."""
        if not exists(self._path):
            return 0
        with open_plain(self._path) as file, storing(self._path):
            text = file.read(_DIGITS + 1)
        if text and (not text.isdigit() or len(text) > _DIGITS):
            raise WrongFile("{path} is damaged; remove it.", path=self._path, check="BOX-4", subject=_FILE)
        return int(text or b"0")


def verify_not_fewer(most: int, now: int) -> None:
    """Raise `StateError` if there are fewer ballots than there once were (BOX-4)."""
    if now < most:
        raise rollback_error(
            Phrase("the box held {most}, but now holds {now}", most=ballots_in_words(most), now=now)
        )


def rollback_error(reason: Phrase) -> StateError:
    """Return the error for a suspected restore from backup."""
    return StateError(
        "The service refuses to continue: {reason}. Was a backup restored? Restore the latest register, box "
        "and election folder.",
        reason=reason,
        check="BOX-4",
        subject=_FILE,
    )

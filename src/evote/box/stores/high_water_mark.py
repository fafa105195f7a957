# SPDX-License-Identifier: GPL-3.0-or-later
"""A ballot counter kept outside the databases. It only grows, which exposes a restored backup.

It counts every cast and uses no clock. It is overwritten in place, so it works on a full disk; after a power cut it
may miss the last few seconds.

Spec: BOX-4
"""

from __future__ import annotations

import fcntl
import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Final

from evote.errors import StateError, StorageError, WrongFile, storage_error
from evote.phrases import Phrase
from evote.plurals import ballots_in_words
from evote.storage.ownership import open_owned

_FILE: Final = "ballots.most"
_DIGITS: Final = 20


class HighWater:
    """The greatest number of ballots that the box was seen to hold."""

    def __init__(self, private: Path) -> None:
        self._path = private / _FILE

    def read(self) -> int:
        """Return the count, initially 0; raise `StorageError` if the file is damaged (BOX-4)."""
        with self._held(writing=False) as file:
            return self._number(file)

    def add(self) -> None:
        """Count a ballot that has just been stored."""
        self._change(lambda most: most + 1)

    def note(self, ballots: int) -> None:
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
        with self._held(writing=True) as file:
            if file is None:
                raise WrongFile("{path}: the folder is missing.", path=self._path, subject=_FILE)
            os.pwrite(file, f"{change(self._number(file)):0{_DIGITS}}".encode(), 0)

    def _number(self, file: int | None) -> int:
        text = b"" if file is None else os.pread(file, _DIGITS + 1, 0)
        if text and (not text.isdigit() or len(text) > _DIGITS):
            raise WrongFile("{path} is damaged; remove it.", path=self._path, check="BOX-4", subject=_FILE)
        return int(text or b"0")

    @contextmanager
    def _held(self, *, writing: bool) -> Iterator[int | None]:
        """Open and lock the file; yield None if it is missing."""
        try:
            file = open_owned(self._path) if writing else os.open(self._path, os.O_RDONLY)
        except FileNotFoundError:
            yield None
            return
        except OSError as error:
            raise self._failed(error) from None
        try:
            fcntl.flock(file, fcntl.LOCK_EX)
            yield file
        except StorageError:
            raise
        except OSError as error:
            raise self._failed(error) from None
        finally:
            os.close(file)

    def _failed(self, error: OSError) -> StorageError:
        return storage_error(error, "{path}: {reason}.", path=self._path, subject=_FILE)


def verify_not_fewer(most: int, now: int) -> None:
    """Raise `StateError` if there are fewer ballots than there once were (BOX-4)."""
    if now < most:
        raise restored(
            Phrase("the box held {most}, but now holds {now}", most=ballots_in_words(most), now=now)
        )


def restored(reason: Phrase) -> StateError:
    """Return the error for a suspected restore from backup."""
    return StateError(
        "The service refuses to continue: {reason}. Was a backup restored? Restore the latest register, box "
        "and election folder.",
        reason=reason,
        check="BOX-4",
        subject=_FILE,
    )

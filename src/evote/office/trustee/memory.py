# SPDX-License-Identifier: GPL-3.0-or-later
"""Files in the user's state folder that say which ballot box was shown for a key, and whether another's differed.

Without them, a server would only need to have the trustee start again to show a second box, or to hide a difference.

Spec: RMT-11
"""

from __future__ import annotations

import re
from contextlib import suppress
from typing import Final

from evote.errors import CouldNotCheck, StateError
from evote.record.keys import KeyRecord
from evote.storage.files import exists, hold_lock, make_folder, write_durably
from evote.verify.parallel.cache import state_folder

_READ_LIMIT: Final = 65  # one byte more than a fingerprint


class BallotBoxMemory:
    """What this user's earlier runs have met for one election key."""

    def __init__(self, keys: KeyRecord) -> None:
        self._shown = state_folder() / "boxes" / keys.digest().hex()
        self._difference = self._shown.with_suffix(".differs")

    def bind(self, fingerprint: str) -> bool:
        """Remember the first fingerprint for the key; return False if the state folder cannot be written.

        Raises:
            StateError: Another fingerprint came first.
            CouldNotCheck: The first one cannot be read.
        """
        try:
            make_folder(self._shown.parent)
            with hold_lock(self._shown.with_suffix(".lock")):  # two runs at once must not show two boxes
                if not exists(self._shown):
                    write_durably(self._shown, fingerprint.encode())
        except OSError:  # the caller warns; an earlier fingerprint still counts
            if not exists(self._shown):
                return False
        if self._first_fingerprint() != fingerprint:
            raise StateError(
                "This machine has already shown a different ballot box for this key. Nothing was decrypted. Stop the "
                "count, and tell all the trustees.",
                check="RMT-11",
            )
        return True

    def _first_fingerprint(self) -> str:
        with suppress(OSError), self._shown.open("rb") as file:  # then `CouldNotCheck`
            if re.fullmatch(b"[0-9a-f]{64}", first := file.read(_READ_LIMIT)):
                return first.decode()
        raise CouldNotCheck(
            "The fingerprint that this machine showed earlier cannot be read from {place}. Remove that file, and go "
            "on only if the fingerprint then shown is the one that you sent to the other trustees.",
            place=self._shown,
            check="RMT-11",
        )

    def has_difference(self) -> bool:
        """Tell whether the last comparison stopped at another trustee's fingerprint."""
        return exists(self._difference)

    def set_difference(self, *, found: bool) -> None:
        """Remember how a comparison ended. A failure to write must not hide its result, and `bind` has reported it."""
        with suppress(OSError):  # no verdict depends on it in this run
            if found:
                write_durably(self._difference, b"")
            else:
                self._difference.unlink(missing_ok=True)

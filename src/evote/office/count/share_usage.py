# SPDX-License-Identifier: GPL-3.0-or-later
"""A share decrypts for one election and one closing root only; these are recorded before it is used.

Spec: SHR-5
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Literal

from evote.encoding import Digest, Document
from evote.errors import CouldNotCheck, EncodingError, StateError, WrongFile
from evote.storage.files import exists, hold_lock, make_folder, read_document, write_durably
from evote.storage.location import Location
from evote.verify.parallel.cache import state_folder


class ShareUsage(Document):
    """The election and closing root for which a key has been used."""

    type: Literal["evote/served"] = "evote/served"
    version: Literal[1] = 1
    keys: Digest
    election: Digest
    closing_root: Digest


class FileShareUsageLog:
    """A share's usage history, kept in several files. All are checked, and one successful write is enough."""

    def __init__(self, places: Sequence[Location]) -> None:
        self._places = tuple(places)

    @classmethod
    def of_share_file(cls, share_file: Location, trustee: str, keys_digest: bytes) -> FileShareUsageLog:
        """Return a share's history, kept in the user's state folder and next to the share file."""
        key = keys_digest.hex()[:16]
        beside = share_file.with_name(f"{share_file.name}.{key}.served")
        if not isinstance(share_file, Path):  # a share in another storage leaves nothing on this machine
            return cls((beside,))
        return cls((state_folder() / "served" / f"{key}-{trustee}.json", beside))

    def bind(self, keys: bytes, election: bytes, closing_root: bytes) -> None:
        """Durably bind the share to this closing root, before it computes anything.

        Raises:
            StateError: The share was used for another election or closing root.
            StorageError: No copy of the history can be written.

        Spec: SHR-5
        """
        wanted = ShareUsage.make(keys=keys, election=election, closing_root=closing_root)
        with ExitStack() as locks:
            for place in self._places:  # two runs at once must not serve two boxes
                with suppress(OSError):  # one of the places may be read-only
                    make_folder(place.parent)
                    locks.enter_context(hold_lock(place.with_name(f"{place.name}.lock")))
            self._bind(wanted)

    def _bind(self, wanted: ShareUsage) -> None:
        for place in self._places:
            known = _recall(place)
            if known is not None and known != wanted:
                raise StateError(
                    "This key share was used for another box (see {place}); it opens one box only. Compare "
                    "the closing root aloud with the bureau.",
                    place=place,
                    check="SHR-5",
                )
        self._verify_remembered()
        if not [place for place in self._places if _remember(place, wanted.to_bytes())]:
            raise CouldNotCheck(
                "Neither the state folder nor the share's folder is writable, so the share cannot be bound; "
                "nothing was computed. Make one of them writable.",
                check="SHR-5",
            )

    def _verify_remembered(self) -> None:
        """Raise `StateError` if history files exist but all are damaged."""
        there = [place for place in self._places if exists(place)]
        if there and not any(map(_recall, there)):
            raise StateError(
                "This share's usage history cannot be read: {place} is damaged. Compare the closing root "
                "aloud with the bureau; if it is the same, remove that file and run the command again.",
                place=there[0],
                check="SHR-5",
            )


def _recall(place: Location) -> ShareUsage | None:
    """Read a history file; return None if it is missing or damaged."""
    try:
        return read_document(place, ShareUsage)
    except (WrongFile, EncodingError):
        return None


def _remember(place: Location, data: bytes) -> bool:
    try:
        write_durably(place, data)
    except OSError:  # the other place may be writable
        return False
    return True

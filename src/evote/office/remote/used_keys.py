# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of the keys with which a server has opened a vote, shared by all its elections.

Spec: RMT-22
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from evote._core.record.keys import KEY_ALREADY_USED, KeyRecord, modulus_name
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import StateError
from evote.office.remote.stored_state import make_private_folder
from evote.storage.file_location_type import Location
from evote.storage.files import exists, hold_lock, holds, write_durably


@dataclass(frozen=True, slots=True)
class UsedKeys:
    """A folder with one file per used key, which holds the id of the election that was opened with it."""

    folder: Location

    def _path(self, keys: KeyRecord) -> Location:
        return self.folder / modulus_name(keys)

    def verify_unused(self, keys: KeyRecord, election: bytes = b"") -> None:
        """Raise `StateError` if a vote was opened with this key, other than that of the election with this id."""
        if exists(self._path(keys)) and not holds(self._path(keys), election.hex().encode()):
            raise StateError(KEY_ALREADY_USED, check="RMT-22")

    @contextmanager
    def claiming(self, election: PublicElection) -> Iterator[None]:
        """Refuse a used key, let the block open the vote, then list the key; of two elections at once, one wins.

        The key is listed last, because an election that fails to open may be sealed again with it, under a new id.
        """
        make_private_folder(self.folder)
        with hold_lock(self.folder / "claim.lock"):
            self.verify_unused(election.keys, election.id)
            yield
            self.add(election)

    def add(self, election: PublicElection) -> None:
        """List the key of an election whose vote was opened, unless it is listed."""
        if not exists(self._path(election.keys)):
            make_private_folder(self.folder)
            write_durably(self._path(election.keys), election.id.hex().encode())

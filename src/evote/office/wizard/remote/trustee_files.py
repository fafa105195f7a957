# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a trustee keeps their share file and their copy of an election that lives on a server.

Spec: RMT-20
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from pathlib import Path

from evote._core.record import paths
from evote._core.record.keys import KeyRecord
from evote.office.ceremony.share_handover import read_share_files, write_share
from evote.office.remote_client.remote_election import RemoteElection
from evote.office.remote_client.server_state import RemoteState
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import is_key_dealt, read_keys
from evote.storage.files import make_folder, storing
from evote.verify.parallel.cache import state_folder


@dataclass(frozen=True, slots=True)
class TrusteeFiles:
    """Where a trustee keeps an election on this machine.

    Attributes:
        copy: The copy of the election.
        shares: The folder of their share file.
    """

    copy: Path
    shares: Path

    @classmethod
    def of(
        cls,
        election: RemoteElection,
        state: RemoteState,
        copy: Path | None = None,
        shares: Path | None = None,
    ) -> TrusteeFiles:
        """Return the given folders or, by default, ones in the state folder that later commands find again."""
        name = f"{hashlib.sha256(election.address.encode()).hexdigest()[:12]}-{state.you.id}"
        home = state_folder() / "elections" / name
        if copy is None or shares is None:
            with storing(home):
                make_folder(home, mode=0o700)
        return cls(copy or home / "copy", shares or home)

    def keys(self) -> KeyRecord | None:
        """Return the key that the copy's trustees work with, unverified: until the opening, the one made last."""
        record = ElectionFolder(self.copy).record
        if is_key_dealt(self.copy) and not record.has(paths.OPEN):
            return read_keys(self.copy)
        return record.election().keys if record.has(paths.SEAL) else None

    def find_share(self, election: RemoteElection, state: RemoteState, keys: KeyRecord) -> Path | None:
        """Return the trustee's share file for a key, downloading it if only the server has it; None if nobody has."""
        for path, file in read_share_files(self.shares):
            if (file.header.trustee, file.header.keys) == (state.you.id, keys.digest()):
                return path
        stored = election.fetch_share(keys.digest()) if state.share_stored else None
        return write_share(stored, self.shares) if stored and stored.header.trustee == state.you.id else None

# SPDX-License-Identifier: GPL-3.0-or-later
"""What a holder of a key share does, at the office or on a copy of its folder."""

from __future__ import annotations

import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Self

from evote.board.acts_folder import SEAL, ActsFolder
from evote.board.record_folder import ElectionFolder
from evote.errors import StateError
from evote.keys.acts import sign_act, verify_waiting
from evote.keys.ceremony import is_key_dealt, read_keys, read_verified_keys, take_part_in_drill
from evote.keys.drill_progress import read_drill_progress
from evote.keys.share_file import open_key_share, read_share_file
from evote.manifest.draft import read_draft
from evote.record import layout
from evote.record.key_share import KeyShare
from evote.record.keys import KeyRecord, KeyShareFile
from evote.record.signatures import SignedAct
from evote.tally.memory import ServedElections
from evote.tally.remarks import Remarks
from evote.tally.session import post_decryption_shares
from evote.verify.audit import verify_closing
from evote.verify.local import local_engine, trusting_means
from evote.verify.log import Progress
from evote.verify.report import silent


@dataclass(frozen=True, slots=True)
class Trustee:
    """A holder with their share opened. What they make goes into the folder's inbox, for `Office.collect`.

    Attributes:
        folder: The election folder, or the copy that `Office.export` wrote.
        file: The share file.
    """

    folder: Path
    file: Path
    _keys: KeyRecord = field(repr=False)
    _share: KeyShare = field(repr=False)

    @classmethod
    def open(cls, folder: Path | str, file: Path | str, code: str) -> Self:
        """Open a share file with its activation code, and check it against the election's key."""
        found = read_share_file(Path(file))
        keys = keys_of_share(Path(folder), found)
        return cls(Path(folder), Path(file), keys, open_key_share(keys, found, code))

    @property
    def id(self) -> str:
        """As in the manifest, and in what an `Agenda` waits for."""
        return self._share.trustee.id

    def drill(self) -> None:
        """Do what is due in the drill: once to contribute, and once more when everybody has."""
        if read_keys(self.folder) != self._keys:
            raise StateError("Another key was dealt meanwhile; this share is void.", check="KEY-8")
        take_part_in_drill(self.folder, self._keys, self._share, read_drill_progress(self.folder, self._keys))

    def acts(self, *, progress: Progress = silent) -> list[SignedAct]:
        """Verify the acts that wait for signatures and return them, to be shown to the holder."""
        folder = ActsFolder(self.folder)
        return [
            verify_waiting(folder, name, time.time(), means=trusting_means(), progress=progress)[0]
            for name in folder.proposed()
        ]

    def sign(self, act: SignedAct) -> None:
        """Sign an act that was shown; refuse if another has taken its place."""
        folder = ActsFolder(self.folder)
        Remarks(self.folder).verify_none_waits()
        for name in folder.proposed():
            waiting, election = verify_waiting(folder, name, time.time(), means=trusting_means())
            if waiting.signed_bytes() == act.signed_bytes():
                folder.post_signature(name, sign_act(election.keys, act, self._share))
                return
        raise StateError(
            "The act has changed since it was shown, so nothing was signed; read it again.", check="ACT-8"
        )

    def decrypt(
        self,
        root: bytes,
        *,
        common_machine: bool = False,
        progress: Progress = silent,
        workers: int | None = 1,
    ) -> None:
        """Verify the record, add up its ballots, and decrypt this holder's part of each sum.

        Args:
            root: The closing root that the bureau announced; a share opens one box only.
            common_machine: The bureau lets trustees decrypt at the office; the minutes say so.
            progress: Told about the ballots.
            workers: Processes that verify ballots; None for one on each core.
        """
        with local_engine(workers) as engine:
            closing = verify_closing(
                ElectionFolder(self.folder).record.path, progress=progress, means=trusting_means(engine)
            )
        if closing.point.root != root:
            raise StateError(
                "This record has another closing root than the one announced; nothing was decrypted.",
                check="SHR-5",
            )
        memory = ServedElections.of_share_file(self.file, self.id, self._keys.digest())
        post_decryption_shares(self.folder, closing, self._share, memory, time.time(), common=common_machine)


def keys_of_share(directory: Path, file: KeyShareFile) -> KeyRecord:
    """Return the key record that a share file belongs to: the sealed, the proposed or the dealt one.

    Raises:
        StateError: None of them (KEY-8).
    """
    record, folder = ElectionFolder(directory).record, ActsFolder(directory)
    found: list[KeyRecord] = []
    if record.has(layout.SEAL):
        found.append(record.election().keys)
    if folder.has(SEAL):
        found.append(folder.proposed_election()[0].keys)
    if is_key_dealt(directory) and not record.has(layout.OPEN):
        found = [read_verified_keys(directory, read_draft(directory))]  # it has replaced any other
    for keys in found:
        if keys.digest() == file.header.keys:
            return keys
    raise StateError(
        "This share file is of another key than this election's; use the newest one.",
        check="KEY-8",
        subject=file.header.trustee,
    )

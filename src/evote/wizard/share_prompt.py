# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking trustees at this machine for their share files and codes."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from evote.documents.bureau_text import describe_member
from evote.errors import ParameterError, StateError
from evote.office.ceremony.share_files import read_share_file
from evote.office.ceremony.share_handover import read_share_files
from evote.office.trustee import Trustee
from evote.phrases import Phrase, printable
from evote.record.keys import KeyRecord, TrusteeRecord
from evote.storage.files import is_folder
from evote.wizard.prompts import confirm, show_failure, tell, tell_in_terminal, working
from evote.wizard.ui import GoBack, current_ui


def open_with_code(directory: Path, path: Path, keys: KeyRecord, trustee: TrusteeRecord) -> Trustee:
    """Ask for a trustee's code until it opens their share.

    Raises:
        GoBack: The trustee entered nothing.
        ParameterError: The file belongs to another key (KEY-8).
        FaultyTrustee: The share does not match its commitment (KEY-5).
    """
    while code := current_ui().ask_hidden(Phrase("Activation code for {name} (hidden):", name=trustee.name)):
        try:
            with working("Opening the share: this takes a few seconds."):
                return Trustee.open(directory, path, code, keys=keys)
        except StateError as error:
            show_failure(error)
            tell_in_terminal("Type the code again. To go back, just press Enter.")
    raise GoBack


class ConcurrentChange(Exception):
    """Another window changed the key or act that this session was working on."""


@dataclass(slots=True)
class SharePrompt:
    """Asks trustees for their share files and activation codes, and remembers where the files were.

    Attributes:
        directory: The election folder.
        folder: The folder of the share file that was used last.
        files: Each trustee's share file, by trustee id.
        warned: Whether the bureau has accepted the risk of opening shares of a dealerless key on one machine.
    """

    directory: Path
    folder: Path | None = None
    files: dict[str, Path] = field(default_factory=dict)
    warned: bool = False

    def ask_share_file(self, keys: KeyRecord, trustee: TrusteeRecord) -> Path:
        """Ask a trustee for their share file; given a folder, find their file for this key."""

        def find(folder: Path) -> Path | None:
            for path, file in read_share_files(folder):
                if (file.header.trustee, file.header.keys) == (trustee.id, keys.digest()):
                    return path
            return None

        known = self.files.get(trustee.id) or (find(self.folder) if self.folder else None)
        path = current_ui().ask_share_file(Phrase("Share file of {name}:", name=trustee.name), known, find)
        if not is_folder(path):
            file = read_share_file(path)
            void = file.header.trustee == trustee.id and file.header.keys != keys.digest()
            # A new key's share is saved next to the old one.
            return (find(path.parent) if void else None) or path
        # Another trustee's file is returned too, so that the owner of a mixed-up USB drive can be named.
        others = [share_path for share_path, _ in read_share_files(path)]
        return find(path) or (others[0] if len(others) == 1 else path / f"{trustee.id}.share")

    def open_share(
        self, keys: KeyRecord, trustee: TrusteeRecord, verify: Callable[[], None] = lambda: None
    ) -> Trustee:
        """Ask a trustee for their share file and code, and check the share's owner (KEY-8) and commitment (KEY-5).

        `verify` runs before and after they type, and raises if another window has changed their task. `GoBack` is
        raised if the trustee gives up.
        """
        verify()
        if keys.is_distributed and not self.warned:
            self.warned = confirm(
                "No machine has had this key. One on which a quorum opens their shares could keep it, and read every "
                "ballot. Open shares here all the same?"
            )
            if not self.warned:
                raise GoBack
        current_ui().set_current_person(describe_member(trustee))
        path = self.ask_share_file(keys, trustee)
        file = read_share_file(path)
        if file.header.trustee != trustee.id:
            raise ParameterError(
                "{path} is the share file of {name}, not of {wanted}.",
                path=printable(path),
                name=file.header.name,
                wanted=trustee.name,
                check="KEY-8",
                subject=trustee.id,
            )
        unlocked = open_with_code(self.directory, path, keys, trustee)
        verify()
        self.folder, self.files[trustee.id] = path.parent, path
        tell("The share of {who} is valid.", who=describe_member(trustee))
        return unlocked

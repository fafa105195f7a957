# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee who comes to this machine with a share file and a code."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from evote.cli.terminal.dialogue import Back, ask_hidden, ask_path, say_failure, tell
from evote.cli.terminal.people import named
from evote.disk import is_folder, printable
from evote.errors import ParameterError, StateError
from evote.keys.handover import share_files
from evote.keys.share_file import read_share_file
from evote.office.trustee import Trustee
from evote.phrases import Phrase
from evote.record.keys import KeyRecord, TrusteeRecord


def open_with_code(directory: Path, path: Path, keys: KeyRecord, trustee: TrusteeRecord) -> Trustee:
    """Ask a trustee for the code of their share file, again as long as it is wrong, and open the share.

    Raises:
        Back: The trustee has typed none.
        ParameterError: The file belongs to another key (KEY-8).
        FaultyTrustee: The share is not the committed one (KEY-5).
    """
    while code := ask_hidden(Phrase("Activation code for {name} (hidden):", name=trustee.name)):
        tell("Opening the share: this takes a few seconds.")
        try:
            return Trustee.open(directory, path, code, keys=keys)
        except StateError as error:
            say_failure(error)
            tell("Type the code again. To go back, just press Enter.")
    raise Back


class Overtaken(Exception):
    """Another window has changed what this one was about to do."""


@dataclass(slots=True)
class Visitors:
    """The trustees who come to this machine: where their share files were the last time.

    Attributes:
        directory: The election folder.
        folder: Where the last share file was.
        places: Trustee id -> share file.
    """

    directory: Path
    folder: Path | None = None
    places: dict[str, Path] = field(default_factory=dict)

    def ask_share_file(self, keys: KeyRecord, trustee: TrusteeRecord) -> Path:
        """Ask a trustee for their share file; in a folder it is the one of this key."""

        def find(folder: Path) -> Path | None:
            wanted = (trustee.id, keys.digest())
            found = (
                path
                for path, file in share_files(folder)
                if (file.header.trustee, file.header.keys) == wanted
            )
            return next(found, None)

        known = self.places.get(trustee.id) or (find(self.folder) if self.folder else None)
        path = ask_path(Phrase("Share file of {name}:", name=trustee.name), known, before_a_code=True)
        if not is_folder(path):
            file = read_share_file(path)
            void = file.header.trustee == trustee.id and file.header.keys != keys.digest()
            return (
                find(path.parent) if void else None
            ) or path  # the share of a new key lies beside the old one
        others = [
            one for one, _ in share_files(path)
        ]  # on a stick that was mixed up: its owner is then named
        return find(path) or (others[0] if len(others) == 1 else path / f"{trustee.id}.share")

    def open_share(
        self, keys: KeyRecord, trustee: TrusteeRecord, verify: Callable[[], None] = lambda: None
    ) -> Trustee:
        """Ask a trustee for share file and code, open the share, and check it against the commitments.

        Args:
            trustee: Who has come.
            verify: Raises if another window has changed what they came for; called before and after they type.

        Raises:
            Back: The trustee gives up.
            ParameterError: It is somebody else's file (KEY-8), or none.
            FaultyTrustee: The share is not the committed one (KEY-5).
        """
        verify()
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
        holder = open_with_code(self.directory, path, keys, trustee)
        verify()
        self.folder, self.places[trustee.id] = path.parent, path
        tell("The share of {who} is valid.", who=named(trustee))
        return holder

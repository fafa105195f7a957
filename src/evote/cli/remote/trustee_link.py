# SPDX-License-Identifier: GPL-3.0-or-later
"""Taking a trustee's link without showing it, and finding that trustee's files on this machine.

Spec: RMT-20
"""

from __future__ import annotations

import hashlib
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from evote.board.record_folder import ElectionFolder
from evote.board.unsealed_key_record_reader import is_key_dealt, read_keys
from evote.cli.terminal.i18n import Misuse, language_in_use
from evote.cli.terminal.secret_input import ask_without_echo
from evote.errors import ParameterError
from evote.languages import using_zone, zone_by_name
from evote.office.ceremony.share_handover import read_share_files, write_share
from evote.office.remote_client.remote_election import RemoteElection
from evote.office.remote_client.server_state import RemoteState
from evote.phrases import Phrase
from evote.record import paths
from evote.record.keys import KeyRecord
from evote.storage.files import make_folder, storing
from evote.verify.parallel.cache import state_folder

LINK_VARIABLE: Final = "EVOTE_LINK"
_MAX_LINK_LENGTH: Final = 2000


def is_link(argument: str) -> bool:
    """Tell whether a command-line argument gives a trustee's link, and not a folder or a local relay."""
    return argument == "-" or ("://" in argument and "#" in argument)


def verify_not_a_link(*folders: Path | None) -> None:
    """Refuse a link in the place of a folder: its token would become a folder's name, and be printed."""
    if any(folder and str(folder).lower().startswith(("http:", "https:")) for folder in folders):
        raise Misuse("A link was given where a folder is expected.")


def _read_link(argument: str | None) -> str:
    """Return the link: the argument, or else `EVOTE_LINK`, a hidden answer, or a line of standard input."""
    if argument and argument != "-":
        return argument
    if argument is None and (link := os.environ.get(LINK_VARIABLE)):
        return link
    if not sys.stdin.isatty():
        return sys.stdin.readline(_MAX_LINK_LENGTH)
    return ask_without_echo(Phrase("Paste your link (hidden):"), LINK_VARIABLE)


@contextmanager
def connecting(argument: str | None) -> Iterator[tuple[RemoteElection, RemoteState]]:
    """Yield the election of a trustee's link and its state; in the block, times are shown in the election's zone."""
    try:
        election = RemoteElection(_read_link(argument), language=language_in_use())
    except ParameterError as error:
        raise Misuse(error) from None
    with election:
        state, zone = election.state(), os.environ.get("EVOTE_ZONE", "")
        with suppress(ParameterError):  # a zone that this machine does not know
            zone = zone or zone_by_name(state.zone).key
        with using_zone(zone):
            yield election, state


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

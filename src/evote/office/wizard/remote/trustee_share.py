# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding and opening a trustee's key share during their session with a server.

Spec: RMT-19, RMT-20
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from evote._core.record.keys import KeyRecord
from evote.errors import StateError
from evote.office.ceremony.share_files import finish_destruction, is_half_destroyed, read_share_file
from evote.office.remote_client.server_state import RemoteState, is_over
from evote.office.trustee.api import Trustee
from evote.office.wizard.prompts import tell, wording_for_ui
from evote.office.wizard.remote.trustee_connection import TrusteeConnection
from evote.office.wizard.runner import QuitSession, run_with_retry
from evote.office.wizard.share_prompt import SharePrompt, open_with_code
from evote.office.wizard.signing import HELP_SHARES
from evote.office.wizard.ui import GoBack, current_ui
from evote.phrases import Phrase, printable


@dataclass(slots=True)
class TrusteeShare:
    """A trustee's key share. It is opened once, when it is first needed, and stays open until the session ends.

    Attributes:
        file: The share file, if it is not in its usual place.
    """

    server: TrusteeConnection
    file: Path | None = None
    _trustee: Trustee[Path] | None = None
    _keys: KeyRecord | None = None

    def keep(self, trustee: Trustee[Path] | None, keys: KeyRecord) -> None:
        """Keep an opened share of this key, so that its code is not asked for again. An observer has none."""
        self._trustee, self._keys = trustee, keys

    def is_open(self, keys: KeyRecord) -> bool:
        """Tell whether the trustee's share of this key is open already."""
        return self._keys == keys

    def find(self, keys: KeyRecord) -> Path | None:
        """Return the trustee's share file for a key, or None if neither this machine nor the server has it."""
        if self._trustee is not None and self._keys == keys:
            return self._trustee.file
        path = self.file or self.server.files.find_share(self.server.election, self.server.state, keys)
        if path and read_share_file(path).header.trustee != self._you:
            raise StateError(
                "{path} is not the share file of {name}, whose link the server says this is.",
                path=printable(path),
                name=self.server.state.you.name,
                check="RMT-20",
            )
        return path

    def path(self, keys: KeyRecord) -> Path:
        """Return the trustee's share file. A page asks for one that is kept elsewhere; a command has an option."""
        if path := self.find(keys):
            return path
        if current_ui().is_terminal:
            raise foreign_key_error(self.server.state)
        tell(foreign_key_error(self.server.state).phrase)
        # Its warning is about several shares on one machine.
        prompt = SharePrompt(self.server.files.copy, warned=True)

        def open_share() -> None:
            self._trustee, self._keys = prompt.open_share(keys, keys.trustee(self._you)[1]), keys

        run_with_retry(open_share, help_text=HELP_SHARES)
        return self.path(keys)

    def opened(self, keys: KeyRecord) -> Trustee[Path]:
        """Return the trustee with their opened share of a verified key, asking for the code the first time."""
        path = self.path(keys)
        if self._trustee is None or self._keys != keys:
            try:
                opened = open_with_code(self.server.files.copy, path, keys, keys.trustee(self._you)[1])
            except GoBack:
                raise QuitSession from None
            self._trustee, self._keys = opened, keys
        return self._trustee

    @property
    def _you(self) -> str:
        return self.server.state.you.id

    def finish_destruction(self) -> None:
        """Complete the destruction of a share that an earlier session began, so that its statement is sent."""
        keys = self.server.files.keys() if is_over(self.server.state) else None
        names = (f"{self._you}.share", f"{self._you}-{keys.digest().hex()[:8]}.share") if keys else ()
        for path in [self.file] if self.file else [self.server.files.shares / name for name in names]:
            if keys and is_half_destroyed(path):
                finish_destruction(path, self.server.files.copy)


def foreign_key_error(state: RemoteState) -> StateError:
    """Return the error for a key of which this trustee has no share, and which the server may have made up."""
    if state.stores_shares:
        lack = Phrase("Neither this machine nor the server has your share of this election's key.")
    else:
        lack = Phrase("This machine does not have your share of this election's key.")
    sentence = wording_for_ui(
        terminal=Phrase(
            "{lack} If you keep the file elsewhere, name it with --share. If you did not take part in making this "
            "key, sign nothing and tell the other trustees.",
            lack=lack,
        ),
        page=Phrase(
            "{lack} If you did not take part in making this key, sign nothing and tell the other trustees.",
            lack=lack,
        ),
    )
    return StateError(sentence, check="RMT-19")

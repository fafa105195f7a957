# SPDX-License-Identifier: GPL-3.0-or-later
"""Storing a trustee's new key share under a random code, and proving that the code was copied.

Spec: RMT-6, RMT-7
"""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from evote._core.record.key_share import KeyShareFile, KeyShareSecret
from evote._core.record.keys import KeyRecord
from evote.errors import CouldNotCheck, StateError
from evote.keys.activation_codes import random_code
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.share_encryption import open_key_share, seal_key_share
from evote.office.ceremony.dkg_runner import NO_RELAY
from evote.office.ceremony.share_files import read_share_file
from evote.office.ceremony.share_handover import write_share
from evote.office.remote_client.remote_election import RemoteElection
from evote.office.trustee.api import Trustee
from evote.office.wizard.dkg_steps import CANCEL_DEAL, HELP_WRITING, argon2_cost
from evote.office.wizard.prompts import tell
from evote.office.wizard.remote.trustee_files import TrusteeFiles
from evote.office.wizard.runner import result_with_retry, run_with_retry
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase, printable


@dataclass(frozen=True, slots=True)
class NewShareKeeper:
    """Keeps the share that a key meeting has made, in the trustee's folder and on the server.

    Attributes:
        chosen_code: An activation code from a file, instead of a random one; secret.
    """

    election: RemoteElection
    files: TrusteeFiles
    chosen_code: str = field(default="", repr=False)

    def keep(
        self, invitation: Invitation, keys: KeyRecord, trustee: str, secret: KeyShareSecret
    ) -> Trustee[Path]:
        """Write the share file, and reopen it with the code as the trustee has copied it.

        The share is still in memory, so a miscopied code or a failed write costs no new key.
        """
        code = self.chosen_code or random_code()
        file = seal_key_share(keys, trustee, secret, code, argon2_cost(invitation.sizes))
        description = Phrase(
            "Your share of the key is encrypted under an activation code. Keep the code on paper, in a safe "
            "place: it cannot be reset."
        )
        current_ui().begin_step(Phrase("Keeping your share"), description, invitation.mode, ())
        path = result_with_retry(partial(write_share, file, self.files.shares), HELP_WRITING, CANCEL_DEAL)
        tell("Your share file: {path}", path=printable(path))
        run_with_retry(partial(self._store_on_server, file), help_text=NO_RELAY, later=CANCEL_DEAL)
        while not self.chosen_code and not _has_copied_code(keys, path, code):
            tell("This code does not open your share. Compare it with what you wrote down.")
        return Trustee.open(self.files.copy, path, code, keys=keys)

    def _store_on_server(self, file: KeyShareFile) -> None:
        # The server could try guesses at a code that a person chose.
        if self.chosen_code or not self.election.state().stores_shares:
            tell("The server keeps no copy of it. Copy the file to a second place, such as a USB stick.")
            return
        self.election.store_share(file)
        if self.election.fetch_share(file.header.keys) != file:
            raise CouldNotCheck("The server has not kept your share file as it was sent.", check="RMT-7")
        tell(
            "The server keeps a copy, locked with your code. Your link and your code are enough on any computer."
        )


def _has_copied_code(keys: KeyRecord, path: Path, code: str) -> bool:
    """Show the code, hide it, and tell whether what the trustee then types opens the stored file."""
    file = read_share_file(path)
    current_ui().show_new_code(file.header.name, code)
    typed = current_ui().ask_hidden(Phrase("Type the code from your paper (hidden):"))
    try:
        open_key_share(keys, file, typed)
    except StateError:
        return False
    return True

# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's connection to a server, which keeps their copy of the election and the server's state up to date.

Spec: RMT-20
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from evote.errors import REFUSALS
from evote.office.remote_client.remote_election import RemoteElection
from evote.office.remote_client.server_state import RemoteState
from evote.office.wizard.dkg_key_meeting import POLL_SECONDS
from evote.office.wizard.prompts import progress_bar, show_lines
from evote.office.wizard.remote.polling import wait_for_change
from evote.office.wizard.remote.stage_text import describe_alerts, describe_refused
from evote.office.wizard.remote.trustee_files import TrusteeFiles
from evote.office.wizard.runner import Result
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase


@dataclass(slots=True)
class TrusteeConnection:
    """The server, the state that it sent last, and the trustee's files on this machine."""

    election: RemoteElection
    state: RemoteState
    files: TrusteeFiles

    def sync(self) -> None:
        """Send what was done here, refresh the copy, and report the files that the server has refused."""
        with progress_bar("Exchanging files with the server") as progress:
            synced = self.election.sync(self.files.copy, progress)
        self.state = synced.state
        show_lines(describe_refused(synced))

    def await_change(self) -> None:
        """Wait until the server's state changes, then update the copy and report new alerts."""
        before = self.state
        wait_for_change(self.election, before)
        self.sync()
        show_lines(describe_alerts(self.state, known=before.alerts))

    def send(self, confirmation: Phrase) -> bool:
        """Upload what was just posted, and confirm it only if the server has accepted all of it."""
        synced = self.election.sync(self.files.copy)
        self.state = synced.state
        show_lines(describe_refused(synced) if synced.refused else [confirmation])
        return True

    def verified(self, read: Callable[[], Result]) -> Result | None:
        """Verify something in the copy; return None if that fails because the server has moved on meanwhile (ANS-1)."""
        try:
            return read()
        except REFUSALS:
            current_ui().pause(POLL_SECONDS)
            if self.election.state().revision == self.state.revision:
                raise
        return None

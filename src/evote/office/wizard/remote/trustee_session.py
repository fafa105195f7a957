# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's guided session with a server: it does what is due, waits for the others, and stops when nothing is.

Spec: RMT-9 to RMT-11, RMT-20
"""

from __future__ import annotations

from pathlib import Path
from typing import Final

from evote._core.record.keys import KeyRecord
from evote.office.remote_client.remote_election import RemoteElection
from evote.office.remote_client.server_state import RemoteState, is_over
from evote.office.wizard.announcement import show_announcement
from evote.office.wizard.dkg_key_meeting import KeyMeetingDialogue
from evote.office.wizard.paper_vote import awaits_signatures
from evote.office.wizard.prompts import show_lines
from evote.office.wizard.remote.minutes import save_minutes
from evote.office.wizard.remote.new_share import NewShareKeeper
from evote.office.wizard.remote.stage_text import describe_alerts, describe_stage
from evote.office.wizard.remote.trustee_connection import TrusteeConnection
from evote.office.wizard.remote.trustee_files import TrusteeFiles
from evote.office.wizard.remote.trustee_share import TrusteeShare, foreign_key_error
from evote.office.wizard.remote.trustee_steps import TrusteeSteps
from evote.storage.election.unsealed_key_record_reader import read_keys

_WAITING_STAGES: Final = ("key", "drill", "seal", "opening", "closing", "decryption", "minutes")
"""The stages that end within a meeting. After any other, the trustee comes back later."""


class RemoteTrusteeSession:
    """One sitting of a trustee.

    Args:
        election: The server, with the trustee's link.
        state: What the server has just answered.
        files: Where the trustee keeps the election on this machine.
        share_file: The trustee's share file, if it is not in its usual place.
        workers: The processes that verify ballots; None for one per free core.
    """

    def __init__(
        self,
        election: RemoteElection,
        state: RemoteState,
        files: TrusteeFiles,
        share_file: Path | None = None,
        workers: int | None = None,
    ) -> None:
        self._server = TrusteeConnection(election, state, files)
        self._share = TrusteeShare(self._server, share_file)
        self._steps = TrusteeSteps(self._server, self._share, workers)

    @property
    def state(self) -> RemoteState:
        """The state that the server sent last."""
        return self._server.state

    def run(self, *, again: bool = False) -> None:
        """Do every duty as it becomes due, until a stage that takes longer than a meeting."""
        if self.state.you.role == "trustee":
            self._share.finish_destruction()
            self._server.sync()
        if self.state.meeting == "online":
            self.join(again=again)
        while self.state.you.role == "trustee":
            if self.state.meeting == "online":  # a new key is wanted
                self.join()
            elif self._steps.attend_paper_vote() or self._steps.do_next_duty():
                self._server.sync()
            elif self._is_meeting() and not (self.state.meeting or is_over(self.state)):
                self._server.await_change()
            else:
                break
        show_lines(describe_stage(self.state, self._server.files.copy))
        show_lines(describe_alerts(self.state))
        if self.state.stage == "ended" and self.state.you.role == "trustee":
            save_minutes(self._server.files.copy)
            show_announcement(self._server.files.copy, self._steps.workers)

    def _is_meeting(self) -> bool:
        return self.state.stage in _WAITING_STAGES or awaits_signatures(self.state, self._server.files.copy)

    def join(self, chosen_code: str = "", *, who: str = "", again: bool = False) -> None:
        """Take part in the key meeting, and then in the drill."""
        election, files = self._server.election, self._server.files
        keeper = NewShareKeeper(election, files, chosen_code)
        made = KeyMeetingDialogue(election, files.copy, keeper.keep).run(self.state.you, who=who, again=again)
        self._server.state = election.state()
        if self.state.you.role != "trustee":
            return
        self._server.sync()
        if made is None:
            return
        self._share.keep(made.trustee, made.keys)
        while self.state.meeting and self.state.attempt == made.attempt:
            self._server.await_change()
        while self.state.stage == "drill":
            self._verify_own_key(made.keys)
            if ("drill", "") in self.state.duties and self._steps.drill():
                self._server.sync()
            else:
                self._server.await_change()
        if not self.state.meeting:
            self._verify_own_key(made.keys)

    def _verify_own_key(self, keys: KeyRecord) -> None:
        if read_keys(self._server.files.copy) != keys:
            raise foreign_key_error(self.state)

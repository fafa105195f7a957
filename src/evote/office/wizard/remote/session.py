# SPDX-License-Identifier: GPL-3.0-or-later
"""The guided session on a copy of an election that lives on a server: for the bureau's laptop, or for one trustee.

The copy is synchronised after every step, and the next step follows from it and from the server's state alone. So the
session resumes after any interruption, and trustees may take their turns elsewhere meanwhile.

Spec: RMT-20
"""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from evote.errors import CouldNotCheck
from evote.office import RemoteElection
from evote.office.ceremony.share_handover import unclaimed_share_files
from evote.office.remote_client.local_copy import is_trustees_own_copy
from evote.office.remote_client.server_state import RemoteState, is_over
from evote.office.wizard.dealer_key_generation_steps import remind_of_handover
from evote.office.wizard.open_shares import keeping_shares_open
from evote.office.wizard.paper_vote import awaits_signatures
from evote.office.wizard.prompts import progress_bar, show_failure, show_lines
from evote.office.wizard.remote.polling import wait_for_change
from evote.office.wizard.remote.stage_text import describe_alerts, describe_refused, describe_stage
from evote.office.wizard.remote.station_steps import ASK_AGAIN, StationStep, StationSteps
from evote.office.wizard.remote.trustee_files import TrusteeFiles
from evote.office.wizard.remote.trustee_session import RemoteTrusteeSession
from evote.office.wizard.runner import LATER, choose_or_quit, result_with_retry, run_with_retry
from evote.office.wizard.sealing import show_election_id
from evote.office.wizard.ui import WizardUI, current_ui, using_ui
from evote.phrases import Phrase
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import is_key_dealt
from evote.storage.files import is_file

_SHORT_STAGES: Final = ("drill", "seal", "opening", "closing", "decryption", "minutes")
"""The stages in which the trustees are at work, so that a session with nothing to do waits for its next turn."""
_HELP_NETWORK: Final = Phrase(
    "Is the network on? If the link was replaced, ask the organiser for the new one. What was done on this machine "
    "is kept, and is sent as soon as the voting site answers."
)


def run_remote_session(election: RemoteElection, directory: Path, ui: WizardUI) -> None:
    """Guide the committee, or one trustee, through whatever is due in an election that lives on a server.

    With a station's link the committee creates the key on this machine, for which the network may be off, and each
    trustee then takes their turn at it: the drill, signing acts, decrypting, and the minutes. With a trustee's link
    the session is that of `evote trustee`, and keeps their share file in the user's state folder. It returns when
    nothing more is due for now.

    Args:
        election: The server, with the link that says who is at this machine.
        directory: The copy that `RemoteElection.sync` keeps, or a new folder. It holds none of the server's secrets.
        ui: Shows the steps and asks the questions.

    Raises:
        QuitSession: The user stopped early; call again to continue.
        StateError: Another trustee was shown a different ballot box, and nothing was decrypted (RMT-11).
    """
    with using_ui(ui):
        station = _StationSession(election, directory)
        state = station.first_state()
        if state.you.role == "station":
            with keeping_shares_open():
                station.run()
        else:
            RemoteTrusteeSession(election, state, TrusteeFiles.of(election, state, directory)).run()


@dataclass(slots=True)
class _StationSession:
    """The bureau's loop, which synchronises the copy, and takes the next step or waits for one."""

    election: RemoteElection
    directory: Path
    steps: StationSteps = field(init=False)
    _title: str = ""
    _alerts: set[str] = field(default_factory=set)

    def __post_init__(self) -> None:
        self.steps = StationSteps(self.election, self.directory)

    def run(self) -> None:
        while True:
            state = result_with_retry(self._sync, _HELP_NETWORK)
            if step := self.steps.next_step(state):
                self._take(step)
            elif self._is_meeting(state) or state.duties == (("join", ""),):
                wait_for_change(self.election, state)
            else:
                break
        if state.stage in ("scheduled", "voting"):
            self._show_election_id()
        show_lines(describe_stage(state, self.directory))
        remind_of_handover(unclaimed_share_files(self.directory))

    def _is_meeting(self, state: RemoteState) -> bool:
        return not is_over(state) and (
            state.stage in _SHORT_STAGES or awaits_signatures(state, self.directory)
        )

    def first_state(self) -> RemoteState:
        """Ask the server. If the network is off before the bureau has made the key, offer to make it all the same."""
        while self._may_deal_offline():
            try:
                return self.election.state()
            except CouldNotCheck as error:
                show_failure(error)
            entries = (Phrase("The network is off on purpose: create the key now"), ASK_AGAIN, LATER)
            if choose_or_quit(entries) is not ASK_AGAIN:
                self._take(self.steps.deal_step())
        return result_with_retry(self.election.state, _HELP_NETWORK)

    def _may_deal_offline(self) -> bool:
        has_draft = is_file(self.directory / DRAFT_FILE)
        return has_draft and not is_key_dealt(self.directory) and not is_trustees_own_copy(self.directory)

    def _take(self, step: StationStep) -> None:
        if self._title != str(step.title):
            self._title = str(step.title)
            current_ui().begin_step(step.title, step.description, self.steps.mode_of(step), ())
        if step.help is None:
            step.perform()
        else:
            run_with_retry(step.perform, help_text=step.help, other=ASK_AGAIN)

    def _sync(self) -> RemoteState:
        """Send what was done here and refresh the copy; report refused files and the server's new alerts."""
        with progress_bar("Exchanging files with the voting site") as progress:
            synced = self.election.sync(self.directory, progress=progress)
        show_lines(describe_refused(synced))
        show_lines(describe_alerts(synced.state, known=self._alerts))
        self._alerts = set(synced.state.alerts)
        return synced.state

    def _show_election_id(self) -> None:
        """Show the id that the committee announces, but only if a code has shown that the key is the trustees'."""
        election = ElectionFolder(self.directory).election()
        if self.steps.has_opened_share_of(election.keys):
            show_election_id(election)

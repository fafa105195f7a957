# SPDX-License-Identifier: GPL-3.0-or-later
"""A participant's dialogue in the key meeting on a server: consent, the number, and new attempts.

Spec: RMT-1, RMT-3, RMT-4
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from evote._core.record.key_share import KeyShareSecret
from evote._core.record.keys import KeyRecord
from evote.errors import REFUSALS, CouldNotCheck
from evote.keys.dkg.messages import OPENING_ROUND
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.office.ceremony.dkg_runner import AttemptAborted, await_invitation
from evote.office.ceremony.dkg_transport import TransportUnavailable, attempt_name
from evote.office.documents.bureau_members_text import describe_quorum
from evote.office.remote_client.key_meeting import KeyMeeting, seat_of
from evote.office.remote_client.relay_transport import ServerRelay
from evote.office.remote_client.remote_election import RemoteElection
from evote.office.remote_client.server_state import RemotePerson, RemoteState
from evote.office.trustee.api import Trustee
from evote.office.wizard import dkg_steps
from evote.office.wizard.prompts import confirm, show_failure, tell
from evote.office.wizard.runner import QuitSession
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase

POLL_SECONDS: Final = 1.0
_LEFT: Final = Phrase("This attempt is over: the chair starts a new one, and then everybody joins again.")


@dataclass(frozen=True, slots=True)
class MadeKey:
    """A key that this participant has helped to make, with their opened share; an observer has none."""

    attempt: str
    keys: KeyRecord
    trustee: Trustee[Path] | None


@dataclass(slots=True)
class KeyMeetingDialogue:
    """Takes a participant through the key meeting, attempt after attempt, each only with their consent.

    Attributes:
        copy: The participant's copy of the election.
        keep_share: Stores a trustee's share, given their id, and reopens it; only then do they sign for the key.
    """

    election: RemoteElection
    copy: Path
    keep_share: Callable[[Invitation, KeyRecord, str, KeyShareSecret], Trustee[Path]]
    _spent: set[str] = field(default_factory=set)

    def run(self, you: RemotePerson, *, who: str = "", again: bool = False) -> MadeKey | None:
        """Return the key, or None if the meeting has ended otherwise.

        Args:
            you: Whom the caller has taken the participant for. No later answer of the server changes that.
            who: The id or name that the participant has given, if any; the server must seat them there.
            again: The chair first starts again.
        """
        relay = ServerRelay(self.election)
        if again:
            relay.start_again()
        while (state := self.election.state()).meeting == "online":
            with dkg_steps.wait_indicator() as wait:
                invitation = await_invitation(relay, wait)
            index = seat_of(invitation, you, who)
            if self._is_spent(relay, invitation, index):
                self._replace_attempt(relay, state, is_chair=index == 1)
                continue
            self._ask_consent(invitation, index)
            self._spent.add(attempt_name(invitation))
            try:
                return self._attempt(KeyMeeting(relay, DkgParticipant(invitation, index)), invitation, index)
            except REFUSALS as error:
                show_failure(error)
        return None

    def _is_spent(self, relay: ServerRelay, invitation: Invitation, index: int) -> bool:
        """Tell whether an attempt can no longer be joined: this seat has posted, or somebody has refused."""
        name = attempt_name(invitation)
        if name in self._spent:
            return True
        with suppress(TransportUnavailable):  # joining will show it
            if index in relay.senders(name, 1):
                tell(
                    "Somebody has already joined this attempt as {name}. If that was not you, tell the organiser: "
                    "your link is in other hands.",
                    name=invitation.name(index),
                )
                return True
            return bool(relay.senders(name, OPENING_ROUND))
        return False

    def _replace_attempt(self, relay: ServerRelay, state: RemoteState, *, is_chair: bool) -> None:
        """Let the chair start a new attempt; anybody else waits for that."""
        if is_chair:
            if not confirm("This attempt cannot go on. Start a new one, for everybody?"):
                raise QuitSession
            relay.start_again()
            return
        with dkg_steps.wait_indicator(POLL_SECONDS) as wait:
            while True:
                wait(Phrase("Waiting for the chair to start a new attempt"))
                with suppress(CouldNotCheck):
                    now = self.election.state()
                    if (now.meeting, now.attempt) != (state.meeting, state.attempt):
                        return

    def _ask_consent(self, invitation: Invitation, index: int) -> None:
        description = Phrase(
            "Be on a call with all the others, and keep this window open until the key is made; allow half an hour."
        )
        current_ui().begin_step(Phrase("Making the key"), description, invitation.mode, ())
        dkg_steps.show_trust_assumptions(invitation)
        tell("Needed to decrypt: {quorum}.", quorum=describe_quorum(invitation.policy))
        dkg_steps.show_seat(invitation, index)
        if not confirm("Do you agree?"):
            raise QuitSession

    def _attempt(self, meeting: KeyMeeting, invitation: Invitation, index: int) -> MadeKey:
        person = invitation.participants[index - 1]
        try:
            with dkg_steps.on_interrupt(_LEFT), dkg_steps.blame_on_abort(self.copy, is_offline=False):
                with dkg_steps.wait_indicator() as wait:
                    meeting.begin(wait)
                dkg_steps.compare_number(meeting, invitation)
                with dkg_steps.wait_indicator() as wait:
                    keys, secret = meeting.search(wait)
                trustee = self.keep_share(invitation, keys, person.trustee, secret) if secret else None
        except BaseException:
            meeting.abandon()
            raise
        try:
            with dkg_steps.wait_indicator() as wait:
                meeting.finish(wait)
        except AttemptAborted as aborted:
            raise aborted.error from None
        tell("The key is made, and everybody has signed for it.")
        dkg_steps.advise_restart()
        return MadeKey(attempt_name(invitation), keys, trustee)

# SPDX-License-Identifier: GPL-3.0-or-later
"""One participant's attempt at key generation over a relay or a server, in the order that authenticates the others.

Spec: RMT-1, RMT-3, RMT-7
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress

from evote._core.record.key_share import KeyShareSecret
from evote._core.record.keys import KeyRecord
from evote.errors import EvoteError, ParameterError, ProtocolError, StateError
from evote.keys.dkg.cheater_identification import read_opening
from evote.keys.dkg.messages import OPENING_ROUND, max_message_bytes
from evote.keys.dkg.participant import DkgParticipant, DkgResult
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.dkg.short_authentication_string import VALUE_BYTES, NumberComparison, verify_heard_number
from evote.office.ceremony.dkg_runner import NO_RELAY, RoundRunner, WaitCallback, refused_elsewhere_error
from evote.office.ceremony.dkg_transport import Transport, TransportUnavailable, attempt_name
from evote.office.remote_client.server_state import RemotePerson
from evote.phrases import Phrase


def seat_of(invitation: Invitation, you: RemotePerson, who: str = "") -> int:
    """Return the index, from 1, of a link's owner in a verified invitation.

    Args:
        you: Whom the server takes them for.
        who: The id or name that they have given themselves, if any.

    Raises:
        ParameterError: They are not invited, the seat is not that of `who`, or somebody is absent: the number cannot
            vouch for an absent trustee's keys, so the server could have made them (RMT-1).
    """
    if invitation.absent:
        raise ParameterError(
            "Over a server, every trustee must take part; nobody can be absent.", check="RMT-1"
        )
    seats = [(person.trustee, person.name) for person in invitation.participants]
    own = (you.id if you.role == "trustee" else "", you.name)
    if own not in seats:
        raise ParameterError("This link has no place in the key meeting.", check="RMT-1")
    index = seats.index(own) + 1
    if who and invitation.index_of(who) != index:
        raise ParameterError(
            "The server gives this link another seat than that of {who!r}. Tell the other trustees.",
            who=who,
            check="RMT-1",
        )
    return index


class KeyMeeting:
    """One attempt, which cannot be resumed or repeated: `begin`, `enter_number`, `confirm`, `search`, `finish`.

    The chair skips `enter_number`. Nothing is posted for round 2 before every other participant is confirmed.

    Attributes:
        is_chair: Whether this is participant 1. The invitation says so, and the number binds the invitation.
        unconfirmed: The indices of the others who have not yet been heard reading out the same number.
    """

    def __init__(self, relay: Transport, participant: DkgParticipant) -> None:
        self._relay, self._participant = relay, participant
        self._invitation, self._name = participant.invitation, attempt_name(participant.invitation)
        self._indices = self._invitation.access_structure.participants
        self._number, self._is_over = "", False
        self.is_chair = self._may_see_number = participant.index == 1
        self.unconfirmed = [index for index in self._indices if index != participant.index]

    def _verify_order(self, *, is_due: object) -> None:
        if self._is_over or not is_due:
            raise StateError("This step of the key meeting is not due.", check="RMT-3")

    @contextmanager
    def _ending_on_refusal(self) -> Iterator[None]:
        try:
            yield
        except ProtocolError:
            self.abandon()
            raise

    def begin(self, wait: WaitCallback) -> None:
        """Hold round 1, then commit and reveal.

        Raises:
            AttemptAborted: Round 1 was refused (DKG-1).
            ProtocolError: A commitment or value was altered (RMT-3), or another participant has ended the attempt.
        """
        participant = self._participant
        self._verify_order(is_due=not participant.transcript.first_round)
        RoundRunner(self._relay, participant, wait).run_round()
        comparison = NumberComparison(self._invitation, participant.transcript.attempt, participant.index)
        with self._ending_on_refusal():
            value = comparison.reveal(self._exchange("commit", comparison.commitment, wait))
            self._number = comparison.finish(self._exchange("reveal", value, wait))

    def _exchange(self, place: str, own: bytes, wait: WaitCallback) -> list[bytes]:
        """Post this participant's 32 bytes, and return everybody's."""
        relay, is_posted, received = self._relay, False, dict[int, bytes]()
        while True:
            try:
                if not is_posted:
                    relay.post(self._name, place, self._participant.index, own)
                    is_posted = True
                for sender in (
                    relay.senders(self._name, place).intersection(self._indices).difference(received)
                ):
                    received[sender] = relay.read(self._name, place, sender, VALUE_BYTES)
                if len(received) == len(self._indices):
                    return [received[index] for index in self._indices]
                self._verify_nobody_refused()
            except TransportUnavailable:
                wait(NO_RELAY)
            else:
                names = ", ".join(
                    self._invitation.name(index) for index in self._indices if index not in received
                )
                wait(Phrase("Waiting for {names}", names=names))

    def _verify_nobody_refused(self) -> None:
        limit = max_message_bytes(self._invitation)
        for sender in self._relay.senders(self._name, OPENING_ROUND).intersection(self._indices):
            opening = self._relay.read(self._name, OPENING_ROUND, sender, limit)
            if read_opening(self._participant.transcript, sender, opening):
                raise refused_elsewhere_error(self._invitation.name(sender))

    @property
    def number(self) -> str:
        """The nine digits. All but the chair must type them first: who sees a number tends to hear that number."""
        self._verify_order(is_due=self._number and self._may_see_number)
        return self._number

    def enter_number(self, typed: str) -> None:
        """Take the number that the chair has read out.

        Raises:
            ParameterError: It is mistyped, and may be entered again (RMT-3).
            ProtocolError: It is another number; the attempt is over (RMT-3).
        """
        self._verify_order(is_due=self._number)
        with self._ending_on_refusal():
            verify_heard_number(self._number, typed)
        self._may_see_number = True

    def confirm(self, index: int, *, is_same: bool) -> None:
        """Note that a participant has read out this number, or end the attempt with `ProtocolError` (RMT-3)."""
        self._verify_order(is_due=self.number and index in self.unconfirmed)
        if not is_same:
            self.abandon()
            raise ProtocolError(
                "{name} has not confirmed this machine's number, so the attempt is over.",
                name=self._invitation.name(index),
                check="RMT-3",
            )
        self.unconfirmed.remove(index)

    def skip_comparison(self) -> str:
        """Go on unattended, and return the nine digits. The participant must compare the attempt afterwards."""
        self._verify_order(is_due=self._number)
        self._may_see_number = True
        self.unconfirmed.clear()
        return self._number

    def search(self, wait: WaitCallback) -> tuple[KeyRecord, KeyShareSecret | None]:
        """Hold the rounds up to P10, and return the key and this trustee's secret share (None for an observer).

        Raises:
            AttemptAborted: A check failed, here or on another machine (DKG-1 to DKG-8).
        """
        self._verify_order(is_due=self.number and not self.unconfirmed)
        runner = RoundRunner(self._relay, self._participant, wait)
        while self._participant.message:
            wait(Phrase("Making the key"))
            runner.run_round()
        return self._participant.output()

    def finish(self, wait: WaitCallback) -> DkgResult:
        """Forget the secrets, sign for the key (P11), and wait until all have. Call it once the share has reopened."""
        self._participant.sign_result()
        self._is_over = True  # there is nothing left to open
        return RoundRunner(self._relay, self._participant, wait).finish()

    def abandon(self) -> None:
        """End the attempt for good, and try to tell the others by opening it, so that they stop waiting."""
        participant, was_over, self._is_over = self._participant, self._is_over, True
        if not was_over and participant.transcript.first_round:
            opening = participant.opening()
            with suppress(TransportUnavailable, EvoteError):  # it is over whether or not the server listens
                self._relay.post(self._name, OPENING_ROUND, participant.index, opening)

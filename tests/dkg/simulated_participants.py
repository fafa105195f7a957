# SPDX-License-Identifier: GPL-3.0-or-later
"""Participants whom a test plays over a transport, beside those under test. They never wait."""

from __future__ import annotations

from contextlib import suppress
from typing import NoReturn

from evote.keys.dkg.messages import decode_body
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.dkg.short_authentication_string import NumberComparison
from evote.office.ceremony.dkg_runner import RoundRunner, await_invitation
from evote.office.ceremony.dkg_transport import Transport, attempt_name
from support.dkg import flipped


class _WouldWait(Exception):
    pass


def _give_up(_: object) -> NoReturn:
    raise _WouldWait


def invitation_on(transport: Transport) -> Invitation | None:
    with suppress(_WouldWait):
        return await_invitation(transport, _give_up)
    return None


def next_round(participant: DkgParticipant) -> str:
    """Return the name of the round that a participant is about to post in."""
    if participant.message is None:
        participant.sign_result()
    return decode_body(participant.message[64:], 1 << 20)[0].decode()


def advance(transport: Transport, participant: DkgParticipant, until: str = "") -> bool:
    """Hold the rounds that need no waiting; tell whether the key is made, or the round `until` is next."""
    with suppress(_WouldWait):
        while not participant.result and next_round(participant) != until:
            RoundRunner(transport, participant, _give_up).run_round()
        return True
    return False


def falsify(participant: DkgParticipant) -> None:
    """Change one bit of the message that a participant is about to post, and sign it."""
    name, items = decode_body(participant.message[64:], 1 << 20)
    participant.message = participant._sign_message(name.decode(), [flipped(items[0]), *items[1:]])


class NumberExchange:
    """The simulated participants' part in RMT-3, on a relay."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._comparisons: dict[int, NumberComparison] = {}
        self._values: dict[int, bytes] = {}
        self.number = ""

    def post_due(self, participant: DkgParticipant) -> None:
        """Post what is due of RMT-3."""
        relay, invitation, index = self._transport, participant.invitation, participant.index
        name, everybody = attempt_name(invitation), invitation.access_structure.participants

        def posted(place: str) -> list[bytes]:
            is_complete = len(relay.senders(name, place)) == len(everybody)
            return [relay.read(name, place, sender, 32) for sender in everybody] if is_complete else []

        if index not in self._comparisons:
            self._comparisons[index] = NumberComparison(invitation, participant.transcript.attempt, index)
            relay.post(name, "commit", index, self._comparisons[index].commitment)
        if index not in self._values and (commitments := posted("commit")):
            self._values[index] = self._comparisons[index].reveal(commitments)
            relay.post(name, "reveal", index, self._values[index])
        if values := posted("reveal"):
            self.number = self._comparisons[index].finish(values)

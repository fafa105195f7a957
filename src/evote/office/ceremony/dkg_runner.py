# SPDX-License-Identifier: GPL-3.0-or-later
"""An attempt over a carrier: posting, waiting for the others, and opening it if anybody refuses.

Spec: DKG
"""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from evote.errors import ProtocolError, StateError
from evote.keys.dkg.blame import Opened, read_opening
from evote.keys.dkg.invitation import Invitation
from evote.keys.dkg.messages import OPENING, most_bytes, most_rounds
from evote.keys.dkg.participant import Finished, Onlooker, Seat
from evote.office.ceremony.dkg_transport import Away, Carrier, name_of
from evote.phrases import Phrase

Wait = Callable[[Phrase], object]
"""Says what is awaited, and returns after a moment; it may raise to give up."""
_PATIENCE: Final = 60.0  # seconds for the others to open, where they can at once
_FOR_THE_RELAY: Final = Phrase("No answer from the relay yet: check its address, and that it is running")
_FOR_THE_STICK: Final = Phrase("Waiting for the stick that goes round")


class Refused(Exception):
    """The attempt has failed for good. `opened` is None if it failed before there was anything to open."""

    def __init__(self, error: ProtocolError, opened: Opened | None) -> None:
        super().__init__(error)
        self.error, self.opened = error, opened


def await_invitation(carrier: Carrier, wait: Wait) -> Invitation:
    """Return the carrier's invitation, checked."""
    while True:
        with suppress(Away):
            (found := Invitation.from_bytes(carrier.invitation())).verify()
            return found
        wait(_FOR_THE_STICK if carrier.goes_round else _FOR_THE_RELAY)


class Meeting:
    """One machine at an attempt: a participant's, or the office's."""

    def __init__(self, carrier: Carrier, place: Onlooker, wait: Wait) -> None:
        self._carrier, self._place, self._wait = carrier, place, wait
        self._invitation, self._transcript = place.invitation, place.transcript
        self._name, self._limit = name_of(place.invitation), most_bytes(place.invitation)
        self._seat = place if isinstance(place, Seat) else None
        self._openings: dict[int, bytes] = {}

    def round(self) -> None:
        """Hold the next round; raise `Refused` if this machine or another refuses the attempt."""
        try:
            if self._transcript.number > most_rounds(self._invitation):
                raise ProtocolError("No key was found in six times the usual search.", check="DKG-8")
            self._place.hear(self._gather())
        except ProtocolError as error:
            raise Refused(error, self._open()) from None

    def finish(self) -> Finished:
        """Hold the rounds that are left."""
        while self._place.finished is None:
            self.round()
        return self._place.finished

    def _gather(self) -> list[bytes]:
        number, people = self._transcript.number, self._invitation.circle.people
        unposted, found = self._seat and self._seat.message, dict[int, bytes]()
        while True:
            try:
                if self._seat and unposted:
                    self._carrier.post(self._name, number, self._seat.me, unposted)
                    unposted = None
                for sender in (self._carrier.senders(self._name, number) & set(people)) - set(found):
                    found[sender] = self._carrier.read(self._name, number, sender, self._limit)
                if len(found) == len(people):
                    return [found[one] for one in people]
                if self._read_openings():
                    names = ", ".join(map(self._invitation.name, self._openings))
                    raise ProtocolError(
                        "The attempt was refused on the machine of {names}.", names=names, check="DKG-1"
                    )
                self._wait(self._awaiting(number, [one for one in people if one not in found]))
            except Away:
                self._wait(_FOR_THE_STICK if self._carrier.goes_round else _FOR_THE_RELAY)

    def _awaiting(self, number: int, missing: list[int]) -> Phrase:
        names = ", ".join(map(self._invitation.name, missing))
        if self._carrier.goes_round:
            return Phrase(
                "Step {number}: eject the stick and pass it on. Still to come: {names}",
                number=number,
                names=names,
            )
        return Phrase("Step {number}: waiting for {names}", number=number, names=names)

    def _read_openings(self) -> bool:
        people = set(self._invitation.circle.people)
        for sender in (self._carrier.senders(self._name, OPENING) & people) - set(self._openings):
            message = self._carrier.read(self._name, OPENING, sender, self._limit)
            if read_opening(self._transcript, sender, message):
                self._openings[sender] = message
        return bool(self._openings)

    def _open(self) -> Opened | None:
        """Post one's own opening, and collect the others'; on a stick, those that it has so far."""
        if not self._transcript.first:
            return None
        people, seat = self._invitation.circle.people, self._seat
        end, unposted = time.monotonic() + _PATIENCE * (not self._carrier.goes_round), seat and seat.opening()
        while True:
            try:
                if seat and unposted:
                    self._openings[seat.me] = unposted
                    with suppress(StateError, ProtocolError):  # the carrier has put something else there
                        self._carrier.post(self._name, OPENING, seat.me, unposted)
                    unposted = None
                self._read_openings()
            except Away:
                if self._carrier.goes_round:
                    self._wait(_FOR_THE_STICK)
                    continue
            if len(self._openings) == len(people) or time.monotonic() >= end:
                break
            self._wait(Phrase("Waiting for the others to open the attempt"))
        openings = [self._openings.get(one, b"") for one in people]
        return Opened.make(invitation=self._invitation, first=self._transcript.first, openings=openings)


def opened_on(carrier: Carrier) -> Opened:
    """Return what a stick holds of a refused attempt, once it has gone round."""
    try:
        invitation = Invitation.from_bytes(carrier.invitation())
        name, people, limit = name_of(invitation), invitation.circle.people, most_bytes(invitation)
        posted = carrier.senders(name, OPENING)
        if posted and carrier.senders(name, 1) >= set(people):
            first = [carrier.read(name, 1, one, limit) for one in people]
            openings = [carrier.read(name, OPENING, one, limit) if one in posted else b"" for one in people]
            return Opened.make(invitation=invitation, first=first, openings=openings)
    except Away:
        pass
    raise StateError("There is no refused attempt to examine.", check="DKG-1")

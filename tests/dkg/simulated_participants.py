# SPDX-License-Identifier: GPL-3.0-or-later
"""Participants whom a test plays over a carrier, beside those under test. They never wait."""

from __future__ import annotations

from contextlib import suppress
from typing import NoReturn

from evote.keys.dkg.invitation import Invitation
from evote.keys.dkg.messages import read_body
from evote.keys.dkg.participant import Seat
from evote.office.ceremony.dkg_runner import Meeting, await_invitation
from evote.office.ceremony.dkg_transport import Carrier
from support.dkg import flipped


class _WouldWait(Exception):
    pass


def _give_up(_: object) -> NoReturn:
    raise _WouldWait


def invitation_on(carrier: Carrier) -> Invitation | None:
    with suppress(_WouldWait):
        return await_invitation(carrier, _give_up)
    return None


def next_round(seat: Seat) -> str:
    """Return the name of the round that a participant is about to post in."""
    if seat.message is None:
        seat.vouch()
    return read_body(seat.message[64:], 1 << 20)[0].decode()


def advance(carrier: Carrier, seat: Seat, until: str = "") -> bool:
    """Hold the rounds that need no waiting; tell whether the key is made, or the round `until` is next."""
    with suppress(_WouldWait):
        while not seat.finished and next_round(seat) != until:
            Meeting(carrier, seat, _give_up).round()
        return True
    return False


def falsify(seat: Seat) -> None:
    """Change one bit of the message that a participant is about to post, and sign it."""
    name, items = read_body(seat.message[64:], 1 << 20)
    seat.message = seat._say(name.decode(), [flipped(items[0]), *items[1:]])

# SPDX-License-Identifier: GPL-3.0-or-later
"""Opening a refused attempt: with everybody's secret, anybody can compute every message again.

Spec: DKG
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import count
from typing import Annotated, ClassVar, Final, Literal

from evote.crypto.signing import SIGNATURE_BYTES
from evote.encoding import Bytes, Document, Field
from evote.errors import ProtocolError, StateError
from evote.keys.dkg.invitation import Invitation
from evote.keys.dkg.messages import (
    Seen,
    Transcript,
    body_of,
    is_signed,
    most_rounds,
    next_chain,
    read_body,
)
from evote.keys.dkg.participant import Messages
from evote.keys.dkg.protocol import steps

_SEEN: Final = 32 + SIGNATURE_BYTES
_NO_TESTS: Final = hashlib.sha256(body_of("tests", [])).digest()
"""Apart from this one, only the body that accepts a key is the same from everybody."""


class Opened(Document):
    """`ceremony/opened.json`: a refused attempt. `openings` has each participant's, or nothing in its place."""

    max_bytes: ClassVar[int] = 64 << 20

    type: Literal["evote/circle-opened"] = "evote/circle-opened"
    version: Literal[2] = 2
    invitation: Invitation
    first: Messages
    openings: Annotated[tuple[Bytes, ...], Field(min_length=3, max_length=9)]

    def transcript(self) -> Transcript:
        """Return round 1, checked. Anybody can make one up: only its fingerprint ties it to people."""
        self.invitation.verify()
        transcript = Transcript(self.invitation)
        if not len(self.first) == len(self.openings) == len(self.invitation.participants):
            raise ProtocolError(
                "A message has the wrong number of items, or one that is out of range.", check="DKG-1"
            )
        try:
            transcript.add(self.first)
        except ProtocolError:
            if not transcript.first:
                raise
        return transcript

    def completed_by(self, other: Opened) -> Opened:
        """Add the openings that another machine has kept, since a carrier can drop or damage one.

        Raises:
            StateError: It kept another attempt (DKG-1).
        """
        transcript = self.transcript()
        if other.transcript().attempt != transcript.attempt:
            raise StateError("These openings belong to another attempt.", check="DKG-1")
        pairs = enumerate(zip(self.openings, other.openings, strict=True), 1)
        return self.replace(
            openings=[mine if transcript.is_opening(j, mine) else theirs for j, (mine, theirs) in pairs]
        )


@dataclass(frozen=True)
class Verdict:
    """What an opening shows.

    Attributes:
        kind: `two messages` for one round; a `lie` in round `round`; who is `unopened`; or `nobody` has lied.
        named: Numbers of participants.
    """

    kind: Literal["two messages", "lie", "unopened", "nobody"]
    named: tuple[int, ...] = ()
    round: str = ""


@dataclass(frozen=True)
class Opening:
    """A participant's secret, empty if they had signed for the key already, and the rounds as they saw them."""

    secret: bytes
    view: list[list[Seen]]


def read_opening(transcript: Transcript, sender: int, message: bytes) -> Opening | None:
    """Return an opening, if this participant has signed it for this attempt."""
    if not transcript.is_opening(sender, message):
        return None
    _, items = read_body(message[SIGNATURE_BYTES:], most_rounds(transcript.invitation) + 1) or (b"", [])
    size = _SEEN * len(transcript.first)
    rounds = [one for one in items[1:] if len(one) == size]
    view = [
        [Seen(one[at : at + 32], one[at + 32 : at + _SEEN]) for at in range(0, size, _SEEN)] for one in rounds
    ]
    return Opening(items[0] if items and len(items[0]) == 32 else b"", view)


def judge(opened: Opened) -> Verdict:
    """Name who has broken the protocol. Only what somebody has signed is held against them."""
    transcript, people = opened.transcript(), opened.invitation.circle.people
    openings = {j: one for j in people if (one := read_opening(transcript, j, opened.openings[j - 1]))}
    rounds, twice = _agreed(transcript, [transcript.view, *(one.view for one in openings.values())])
    if twice:
        return Verdict("two messages", twice)
    if unopened := tuple(j for j in people if j not in openings or not openings[j].secret):
        accepted = any(len(set(one)) == 1 and one[0] != _NO_TESTS for one in rounds)
        return Verdict("nobody") if accepted else Verdict("unopened", unopened)
    return _first_lie(transcript, openings, rounds)


def _agreed(
    transcript: Transcript, views: Sequence[Sequence[Sequence[Seen]]]
) -> tuple[list[list[bytes]], tuple[int, ...]]:
    """Return the digests of all complete rounds, and who signed two bodies in the next."""
    rounds: list[list[bytes]] = []
    chain = transcript.chains[0]
    for number in count(1):
        seen = [view[number - 1] for view in views if len(view) >= number]
        bodies = [
            {one.digest for one in {each[j - 1] for each in seen} if is_signed(key, chain, number, j, one)}
            for j, key in enumerate(transcript.signing_keys, 1)
        ]
        if any(len(one) != 1 for one in bodies):
            break
        rounds.append([one.pop() for one in bodies])
        chain = next_chain(chain, rounds[-1])
    return rounds, tuple(j for j, one in enumerate(bodies, 1) if len(one) > 1)


def _first_lie(
    transcript: Transcript, openings: Mapping[int, Opening], rounds: Sequence[Sequence[bytes]]
) -> Verdict:
    """Play all participants. After a lie honest messages differ too, so only the first round that differs counts."""
    invitation = transcript.invitation
    played = [steps(invitation, j, one.secret, transcript.signing_keys[j - 1]) for j, one in openings.items()]
    said = [next(one) for one in played]
    with suppress(ProtocolError, StopIteration):  # an honest search can fail too
        for number, digests in enumerate(rounds, 1):
            right = [hashlib.sha256(body_of(*one)).digest() for one in said]
            if liars := tuple(j for j in openings if right[j - 1] != digests[j - 1]):
                return Verdict("lie", liars, said[0][0])
            if number < len(rounds):
                posts = [items for _, items in said]
                said = [one.send(posts) for one in played]
    return Verdict("nobody")

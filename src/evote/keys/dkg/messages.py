# SPDX-License-Identifier: GPL-3.0-or-later
"""Signed messages, and the chain that makes everybody see the same ones.

Spec: DKG-1
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from evote.crypto.signing import SIGNATURE_BYTES, SigningKey, is_public_key, verify_signature
from evote.crypto.transcript import framed_digest, u32
from evote.errors import InvalidSignature, ProtocolError
from evote.keys.dkg.invitation import Invitation

Items = list[bytes]
Posts = list[Items]
"""The items of all participants, in their order."""
OPENING: Final = 0
"""The number under which openings are posted; rounds are numbered from 1."""


class Seen(NamedTuple):
    """The digest of a message's body, and its signature."""

    digest: bytes
    signature: bytes


def body_of(name: str, items: Sequence[bytes]) -> bytes:
    """Return the body of a message: the round's name, then its items, each after its length."""
    return b"".join(u32(len(one)) + one for one in (name.encode(), *items))


def read_body(body: bytes, most: int) -> tuple[bytes, Items] | None:
    """Return the name and items of a body, or None if it is not one with at most so many items."""
    found: Items = []
    at = 0
    while at + 4 <= len(body) and len(found) <= most:
        end = at + 4 + int.from_bytes(body[at : at + 4])
        found.append(body[at + 4 : end])
        at = end
    return (found[0], found[1:]) if found and at == len(body) else None


def statement(chain: bytes, number: int, sender: int, digest: bytes) -> bytes:
    """Return what a sender signs."""
    return framed_digest("evote/v1/circle-message", (chain, u32(number), u32(sender), digest))


def signed(key: SigningKey, chain: bytes, number: int, sender: int, body: bytes) -> bytes:
    """Return a message: its signature, then its body."""
    return key.sign(statement(chain, number, sender, hashlib.sha256(body).digest())) + body


def seen_of(message: bytes) -> Seen:
    """Return what is remembered of a message."""
    return Seen(hashlib.sha256(message[SIGNATURE_BYTES:]).digest(), message[:SIGNATURE_BYTES])


def is_signed(key: bytes, chain: bytes, number: int, sender: int, seen: Seen) -> bool:
    """Tell whether a participant signed a body for this round of this chain."""
    with suppress(InvalidSignature):
        verify_signature(key, statement(chain, number, sender, seen.digest), seen.signature, check="DKG-1")
        return True
    return False


def next_chain(chain: bytes, digests: Sequence[bytes]) -> bytes:
    """Return the chain after a round."""
    return framed_digest("evote/v1/circle-round", (chain, *digests))


def most_items(invitation: Invitation) -> int:
    """Return a bound on the items of any message."""
    return invitation.batch + 1000


def most_bytes(invitation: Invitation) -> int:
    """Return a bound on the length of any message."""
    return invitation.batch * (invitation.sizes.number_bytes + 4) + (4 << 20)


def most_rounds(invitation: Invitation) -> int:
    """Return a bound on the number of rounds."""
    return 9 + 2 * -(-6 * invitation.expected // invitation.batch)


class Transcript:
    """The rounds as one machine has seen them.

    Attributes:
        first: The messages of round 1.
        box_keys: The participants' X25519 keys; `signing_keys` has their Ed25519 keys.
        chains: The chain before each round, and after the last.
        view: What was signed in each round.
    """

    def __init__(self, invitation: Invitation) -> None:
        self.invitation = invitation
        self.first: list[bytes] = []
        self.box_keys: list[bytes] = []
        self.signing_keys: list[bytes] = []
        self.chains = [invitation.digest()]
        self.view: list[list[Seen]] = []

    @property
    def number(self) -> int:
        """The number of the next round."""
        return len(self.chains)

    @property
    def attempt(self) -> bytes:
        """The chain after round 1: it binds the invitation and everybody's keys, and is read aloud."""
        return self.chains[1]

    def _own_key(self, message: bytes) -> bytes:
        _, items = read_body(message[SIGNATURE_BYTES:], most_items(self.invitation)) or (b"", [])
        return items[-1] if items else b""

    def is_from(self, sender: int, message: bytes) -> bool:
        """Tell whether a participant has signed a message for the next round; the first brings their key."""
        key = self.signing_keys[sender - 1] if self.first else self._own_key(message)
        return is_public_key(key) and is_signed(key, self.chains[-1], self.number, sender, seen_of(message))

    def is_opening(self, sender: int, message: bytes) -> bool:
        """Tell whether a participant has signed a message as their opening of this attempt."""
        return bool(self.first) and is_signed(
            self.signing_keys[sender - 1], self.attempt, OPENING, sender, seen_of(message)
        )

    def add(self, messages: Sequence[bytes]) -> tuple[str, Posts]:
        """Check the messages of the next round; return its name and their items."""
        bodies = [read_body(one[SIGNATURE_BYTES:], most_items(self.invitation)) for one in messages]
        seen = list(map(seen_of, messages))
        for sender, message in enumerate(messages, 1):
            if not self.is_from(sender, message):
                raise ProtocolError(
                    "The message of {name} was damaged on its way, or not everybody has seen the same messages.",
                    name=self.invitation.name(sender),
                    check="DKG-1",
                )
        if not self.first:
            self.first, self.signing_keys = list(messages), list(map(self._own_key, messages))
            self.box_keys = [body[1][0] for body in bodies if body]
        self.view.append(seen)
        self.chains.append(next_chain(self.chains[-1], [one.digest for one in seen]))
        names = {body and body[0] for body in bodies}
        if len(names) > 1 or None in names:
            raise ProtocolError("The messages of a round are not of the same kind.", check="DKG-1")
        return (names.pop() or b"").decode("latin-1"), [body[1] for body in bodies if body]

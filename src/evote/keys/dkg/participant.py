# SPDX-License-Identifier: GPL-3.0-or-later
"""Following an attempt, message by message: as anybody can, and as a participant does.

Spec: DKG-P11, DKG-7, DKG-9
"""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated, ClassVar, Literal

from evote.crypto.integers import encode_number
from evote.crypto.signing import SIGNATURE_BYTES, SigningKey
from evote.encoding import Bytes, Count, Digest, Document, Field
from evote.errors import InvalidSignature, ProtocolError, StateError
from evote.keys.dkg.invitation import Invitation
from evote.keys.dkg.messages import OPENING, Posts, Transcript, body_of, signed
from evote.keys.dkg.protocol import ACCEPT, DEAL, JOINED, Made, steps
from evote.protocol.keys import verify_circle, verify_key_record
from evote.record.keys import CircleRecord, KeyRecord, KeyShareSecret

Messages = Annotated[tuple[Bytes, ...], Field(min_length=3, max_length=9)]


class Sent(Document):
    """`ceremony/sent.json`: what absent trustees need for their shares. `deal` was round `number`, after `chain`."""

    max_bytes: ClassVar[int] = 16 << 20

    type: Literal["evote/circle-sent"] = "evote/circle-sent"
    version: Literal[2] = 2
    invitation: Invitation
    first: Messages
    chain: Digest
    number: Annotated[Count, Field(lt=1 << 32)]
    deal: Messages
    rest: Bytes


@dataclass(frozen=True)
class Finished:
    """The public result of an attempt."""

    keys: KeyRecord
    circle: CircleRecord
    sent: Sent


class Onlooker:
    """Checks the signatures of every round, and the result. The office follows an attempt this way."""

    def __init__(self, invitation: Invitation) -> None:
        invitation.verify()
        self.invitation, self.transcript = invitation, Transcript(invitation)
        self.finished: Finished | None = None
        self._kept: dict[str, tuple[int, Sequence[bytes], Posts]] = {}

    def hear(self, messages: Sequence[bytes]) -> None:
        """Take everybody's message of the next round; raise `ProtocolError` to refuse the attempt for good."""
        number = self.transcript.number
        name, posts = self.transcript.add(messages)
        if name in (DEAL, ACCEPT):
            self._kept[name] = number, messages, posts
        if name == JOINED and len(self._kept) == 2:
            self.finished = self._finish(posts)
        else:
            self._go_on(name, posts)

    def _go_on(self, name: str, posts: Posts) -> None:
        """Only participants compute."""

    def _vouched(self, keys: KeyRecord, signatures: Sequence[bytes]) -> CircleRecord:
        people = zip(self.invitation.participants, self.transcript.signing_keys, signatures, strict=True)
        return CircleRecord.make(
            attempt=self.transcript.attempt,
            keys=keys.digest(),
            accepts_unreviewed=self.invitation.accepts_unreviewed,
            participants=[dict(one) | {"key": key, "signature": signature} for one, key, signature in people],
            absent=[{"trustee": one.trustee, "signature": one.signature} for one in self.invitation.absent],
        )

    def _finish(self, posts: Posts) -> Finished:
        accepted, *others = self._kept[ACCEPT][2]
        if len(accepted) != 2 or any(one != accepted for one in others):
            raise ProtocolError("The participants have not arrived at the same key.", check="DKG-7")
        verify_key_record(keys := KeyRecord.from_bytes(accepted[0]), self.invitation)
        signatures = [
            one[0] if list(map(len, one)) == [SIGNATURE_BYTES] else bytes(SIGNATURE_BYTES) for one in posts
        ]
        try:
            verify_circle(keys, circle := self._vouched(keys, signatures))
        except InvalidSignature as error:
            raise ProtocolError(
                "{name} has not signed for this key.",
                name=error.subject,
                check="DKG-9",
                subject=error.subject,
            ) from None
        number, deal, _ = self._kept[DEAL]
        first, chain = self.transcript.first, self.transcript.chains[number - 1]
        return Finished(
            keys,
            circle,
            Sent.make(
                invitation=self.invitation,
                first=first,
                chain=chain,
                number=number,
                deal=deal,
                rest=accepted[1],
            ),
        )


class Seat(Onlooker):
    """A participant. Their secrets live here alone, so an attempt cannot be resumed and nothing is used twice.

    Args:
        me: Their number, from 1.
        secret: Only for test vectors, like `key`.

    Attributes:
        message: What to post in the next round; None once the key is made, until `vouch`.
    """

    def __init__(
        self, invitation: Invitation, me: int, secret: bytes = b"", key: SigningKey | None = None
    ) -> None:
        super().__init__(invitation)
        self.me, self._secret, self._key = me, secret or secrets.token_bytes(32), key or SigningKey.generate()
        self._steps = steps(invitation, me, self._secret, self._key.public)
        self._made: Made | None = None
        self.message: bytes | None = self._say(*next(self._steps))

    def _say(self, name: str, items: Sequence[bytes]) -> bytes:
        return signed(
            self._key, self.transcript.chains[-1], self.transcript.number, self.me, body_of(name, items)
        )

    def hear(self, messages: Sequence[bytes]) -> None:
        """As for an onlooker; one's own message must be among them."""
        if messages[self.me - 1] != self.message:
            raise ProtocolError("This machine's message was replaced on its way.", check="DKG-1")
        super().hear(messages)

    def _go_on(self, name: str, posts: Posts) -> None:
        del name  # it is that of one's own message
        try:
            self.message = self._say(*self._steps.send(posts))
        except StopIteration as end:
            self.message, self._made = None, end.value

    def made(self) -> tuple[KeyRecord, KeyShareSecret | None]:
        """Return the record that all have accepted, and what goes into this trustee's share file."""
        if self._made is None:
            raise StateError("The key is not made yet.", check="DKG-7")
        record, share = self._made.record, self._made.share
        if share is None:
            return record, None
        return record, KeyShareSecret.make(
            key_share=encode_number(share, record.share_bits // 8), signing_seed=self._key.seed_bytes()
        )

    def vouch(self) -> None:
        """Once the share is safe, forget the secret and sign for the key."""
        unsigned = self._vouched(self.made()[0], [bytes(SIGNATURE_BYTES)] * len(self.invitation.participants))
        self._secret, self._made = b"", None
        self.message = self._say(JOINED, [self._key.sign(unsigned.statement())])

    def opening(self) -> bytes:
        """Give up the attempt: return a message with the secret, unless it is forgotten, and all that was seen."""
        self._steps.close()
        self._made = self.message = None
        view = [b"".join(part for seen in one for part in seen) for one in self.transcript.view]
        return signed(
            self._key, self.transcript.attempt, OPENING, self.me, body_of("opening", [self._secret, *view])
        )

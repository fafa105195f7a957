# SPDX-License-Identifier: GPL-3.0-or-later
"""The hash chain of operations, one file per event.

Spec: EVT
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Annotated, ClassVar, Final, Literal

from evote.encoding import Count, Digest, Document, Field, Remark, Text, Time
from evote.errors import VerificationError
from evote.record import layout
from evote.record.signatures import SignedAct

MINUTE: Final = 60
Operation = Literal[
    "roll-imported",
    "key-dealt",
    "drill-passed",
    "sealed",
    "opened",
    "published",
    "closed",
    "tally-started",
    "tally-finished",
    "amended",
    "share-destroyed",
    "act-withdrawn",
    "settled",
    "attendance-exported",
    "integrity-checked",
    "alert",
]


class Event(Document):
    """`events/<n>.json`: who did what, in which minute and why. It is published and reveals nothing about voters.

    Spec: EVT-1, EVT-2
    """

    max_bytes: ClassVar[int] = 16 << 10

    type: Literal["evote/event"] = "evote/event"
    version: Literal[1] = 1
    number: Annotated[Count, Field(ge=1, le=layout.MAX_EVENTS)]
    previous: Digest
    time: Annotated[Time, Field(multiple_of=MINUTE)]
    actor: Text
    operation: Operation
    reason: Remark
    detail: Remark


def withdrawal(name: str, act: SignedAct) -> str:
    """Return the event detail that withdraws a proposal such as `amend-2`, whatever its signatures.

    Spec: ACT-11
    """
    return f"Act {name}, {act.signed_bytes().hex()[:16]}."


@dataclass(frozen=True, slots=True)
class ChainEnd:
    """The number, SHA-256 and time of a chain's last event; the default is the empty chain."""

    number: int = 0
    digest: bytes = bytes(32)
    time: int = 0

    def after(self, event: Event) -> ChainEnd:
        """Extend the chain by one event; raise VerificationError if it is out of sequence.

        Spec: EVT-1
        """
        if (event.number, event.previous) != (self.number + 1, self.digest) or event.time < self.time:
            raise VerificationError(
                "Event {event} does not follow event {number}: wrong number, digest or time.",
                event=event.number,
                number=self.number,
                check="EVT-1",
                subject=layout.event_path(self.number + 1),
            )
        return ChainEnd(event.number, event.digest(), event.time)

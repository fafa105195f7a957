# SPDX-License-Identifier: GPL-3.0-or-later
"""The hash-chained audit log of operations, one file per event, and the translation of its English details.

Spec: EVT
"""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Annotated, ClassVar, Final, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Count, Digest, Field, Remark, Text, Time
from evote._core.record import paths
from evote._core.record.amendments import (
    Amendment,
    CancelChange,
    Change,
    HoursChange,
    ReferenceKeyChange,
    ResumeChange,
    SoftwareChange,
    SuspendChange,
)
from evote._core.record.signatures import SignedAct
from evote._internal.translatable_count_phrases import ballots_in_words, voters_in_words
from evote.errors import StateError, VerificationError
from evote.phrases import Phrase

MINUTE: Final = 60
SERVICE: Final = "service"  # the actor where no person is named
_MAX_DETAIL: Final = 800  # characters of an event's detail
_RESERVED_EVENTS: Final = 1000  # the last events are reserved for the bureau's acts
_BUREAU_OPERATIONS: Final = (
    "sealed",
    "opened",
    "published",
    "closed",
    "amended",
    "abandoned",
    "tally-started",
    "tally-finished",
    "share-destroyed",
)
ABANDONED: Final = Phrase(
    "The organiser declared the vote abandoned. That is their word alone, and binds no trustee. Reason: {reason}"
)
Operation = Literal[
    "roll-imported",
    "proxies-changed",
    "notes-received",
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
    "abandoned",
]
ChannelChange = Literal["mail-server-changed", "text-provider-changed", "identity-provider-changed"]
"""The detail of an alert that the site reaches or identifies voters through another service (BOX-23)."""


class Event(Document):
    """`events/<n>.json`: an entry in the election's log of operations, saying who did what, in which minute and why.

    It is published and reveals nothing about voters.

    Spec: EVT-1, EVT-2
    """

    max_bytes: ClassVar[int] = 16 << 10

    type: Literal["evote/event"] = "evote/event"
    version: Literal[1, 4] = 1
    number: Annotated[Count, Field(ge=1, le=paths.MAX_EVENTS)]
    previous: Digest
    time: Annotated[Time, Field(multiple_of=MINUTE)]
    actor: Text
    operation: Operation
    reason: Remark
    detail: Remark

    def fits_version(self) -> bool:
        """Tell whether the event has version 4 if, and only if, it declares the vote abandoned."""
        return (self.version == 4) == (self.operation == "abandoned")


def election_detail(election_id: bytes) -> str:
    """Return the text that identifies an election in a journal event, so that an operation is recorded once for it."""
    return f"Election {election_id.hex()[:16]}."


def batch_detail(ballots: int, due: int) -> str:
    """Return the text of the event that publishes a batch."""
    return f"{ballots} ballots, due {_utc(due)}."


def amendment_detail(act: Amendment) -> str:
    """Return the text of the event that puts an amendment into force."""
    return f"Amendment {act.number}: {_describe_change(act.change)}. Act {act.signed_bytes().hex()[:16]}."


def _describe_change(change: Change) -> str:
    """Describe an amendment's change in one line, for the log of operations."""
    match change:
        case CancelChange():
            return "vote cancelled"
        case ReferenceKeyChange():
            return f"reference key {change.cause}"
        case HoursChange():
            closes, grace_ends = (_utc(hour) for hour in (change.closes, change.grace_ends))
            return f"closes {closes}, grace ends {grace_ends}"
        case SoftwareChange():
            return f"software {change.software.release} {change.software.digest.hex()[:16]}"
        case SuspendChange() | ResumeChange():
            named = ", ".join(change.contests) or "all"
            return (
                f"{change.what} {named if len(named) < _MAX_DETAIL else f'{len(change.contests)} contests'}"
            )


def _utc(hour: int) -> str:
    return f"{datetime.fromtimestamp(hour, tz=UTC):%Y-%m-%dT%H:%M:%SZ}"


def withdrawal(name: str, act: SignedAct) -> str:
    """Return the text for the log of operations that identifies a withdrawn proposal of a signed act.

    `name` is the act's name, such as `amend-2`.

    Spec: ACT-11
    """
    return f"Act {name}, {act.signed_bytes().hex()[:16]}."


@dataclass(frozen=True, slots=True)
class ChainHead:
    """The number, SHA-256 and time of the last event in the hash-chained log of operations.

    The default stands for a log without events.
    """

    number: int = 0
    digest: bytes = bytes(32)
    time: int = 0

    def next_event(self, operation: Operation, *, actor: str, now: float, reason: str, detail: str) -> Event:
        """Return the event that follows this head. It is dated to the minute, and never before the previous one.

        Raises StateError if no place is left for this operation (EVT-2).
        """
        reserved = 0 if operation in _BUREAU_OPERATIONS else _RESERVED_EVENTS
        if self.number >= paths.MAX_EVENTS - reserved:
            raise StateError(
                "The log of operations is full: {events} events; further operations are not logged.",
                events=self.number,
                check="EVT-2",
            )
        return Event.make(
            version=4 if operation == "abandoned" else 1,
            number=self.number + 1,
            previous=self.digest,
            time=max(int(now) // MINUTE * MINUTE, self.time),
            actor=actor,
            operation=operation,
            reason=reason,
            detail=detail,
        )

    def after(self, event: Event) -> ChainHead:
        """Return the head of the hash-chained log of operations after one more event.

        Raises VerificationError if the event is out of sequence.

        Spec: EVT-1
        """
        if (event.number, event.previous) != (self.number + 1, self.digest) or event.time < self.time:
            raise VerificationError(
                "Event {event} does not follow event {number}: wrong number, digest or time.",
                event=event.number,
                number=self.number,
                check="EVT-1",
                subject=paths.event_path(self.number + 1),
            )
        return ChainHead(event.number, event.digest(), event.time)


TimeFormat = Callable[[int], object]
"""Formats POSIX seconds for display."""
_Translator = Callable[[re.Match[str], TimeFormat], Phrase]


def _format_time(text: str, hour: TimeFormat) -> object:
    """Reformat an ISO 8601 time, taken from a logged operation's description, for display."""
    return hour(int(datetime.fromisoformat(text).timestamp()))


_TIME: Final = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ"
_TRANSLATIONS: Final[dict[str, _Translator]] = {
    r"(\d+) voters, (\d+) ballots to cast\.": lambda found, _: Phrase(
        "{voters}, {ballots} to cast.",
        voters=voters_in_words(int(found[1])),
        ballots=ballots_in_words(int(found[2])),
    ),
    rf"(\d+) ballots, due ({_TIME})\.": lambda found, hour: Phrase(
        "{ballots}, due {time}.", ballots=ballots_in_words(int(found[1])), time=_format_time(found[2], hour)
    ),
    r"(\d+) ballots, before the sealed time \(mode TEST\)\.": lambda found, _: Phrase(
        "{ballots}, before the sealed time (mode TEST).", ballots=ballots_in_words(int(found[1]))
    ),
    rf"Takeover (\d+): service interrupted for up to about (\d+) s, until ({_TIME})\.": lambda found, hour: (
        Phrase(
            "A server took over after an interruption of up to about {seconds} s. Resumed: {time}.",
            time=_format_time(found[3], hour),
            seconds=found[2],
        )
    ),
    r"Closed by other software, (.+) ([0-9a-f]{16})\.": lambda found, _: Phrase(
        "The vote was closed by software that is not the sealed one: release {release}, digest {digest}.",
        release=found[1],
        digest=found[2],
    ),
    r"Counted by other software, (.+) ([0-9a-f]{16})\.": lambda found, _: Phrase(
        "The vote was counted by software that is not the sealed one: release {release}, digest {digest}.",
        release=found[1],
        digest=found[2],
    ),
    r"Proxies in force: (\d+)\.": lambda found, _: Phrase("Proxies in force: {count}.", count=found[1]),
    r"Election ([0-9a-f]{16})\.": lambda found, _: Phrase("Election {id}.", id=found[1]),
    r"Key ([0-9a-f]{16})\.": lambda found, _: Phrase("Key {id}.", id=found[1]),
    # One text for each act, so that a translation can name it in words.
    r"Act seal, ([0-9a-f]+)\.": lambda found, _: Phrase("Act seal, {digest}.", digest=found[1]),
    r"Act open, ([0-9a-f]+)\.": lambda found, _: Phrase("Act open, {digest}.", digest=found[1]),
    r"Act close, ([0-9a-f]+)\.": lambda found, _: Phrase("Act close, {digest}.", digest=found[1]),
    r"Act minutes, ([0-9a-f]+)\.": lambda found, _: Phrase("Act minutes, {digest}.", digest=found[1]),
    r"Act amend-(\d+), ([0-9a-f]+)\.": lambda found, _: Phrase(
        "Act amend-{number}, {digest}.", number=found[1], digest=found[2]
    ),
    r"Act paper-(\d+), ([0-9a-f]+)\.": lambda found, _: Phrase(
        "Act paper-{number}, {digest}.", number=found[1], digest=found[2]
    ),
    r"Act ([a-z0-9-]+), ([0-9a-f]+)\.": lambda found, _: Phrase(
        "Act {name}, {digest}.", name=found[1], digest=found[2]
    ),
    r"Amendment (\d+): (.+)\. Act ([0-9a-f]{16})\.": lambda found, hour: Phrase(
        "Amendment {number}: {change}. Act {digest}.",
        number=found[1],
        change=translate_event_detail(found[2], hour),
        digest=found[3],
    ),
    "reference key lost": lambda *_: Phrase("the key of ballot references was lost"),
    "reference key stolen": lambda *_: Phrase("the key of ballot references was stolen"),
    rf"closes ({_TIME}), grace ends ({_TIME})": lambda found, hour: Phrase(
        "the vote closes {closes}, for connected voters {grace}",
        closes=_format_time(found[1], hour),
        grace=_format_time(found[2], hour),
    ),
    r"software (.+) ([0-9a-f]{16})": lambda found, _: Phrase(
        "software {release}, digest {digest}", release=found[1], digest=found[2]
    ),
    "suspend (.+)": lambda found, _: Phrase("suspended: {contests}", contests=found[1]),
    "resume (.+)": lambda found, _: Phrase("resumed: {contests}", contests=found[1]),
    "vote cancelled": lambda *_: Phrase("the vote is cancelled"),
    "ballots-and-marks-differ": lambda *_: Phrase("there are not as many ballots as attendance marks"),
    "mail-server-changed": lambda *_: Phrase("the mail server or the sender's address was changed"),
    "text-provider-changed": lambda *_: Phrase("the provider of text messages was changed"),
    "identity-provider-changed": lambda *_: Phrase("the identity provider was changed"),
    "ballot-lost": lambda *_: Phrase("a ballot is missing"),
    "ballot-altered": lambda *_: Phrase("a ballot was altered"),
    "copy-refused": lambda *_: Phrase("a copy of a ballot was refused"),
    "late-publication": lambda *_: Phrase("ballots were published late"),
    "software-changed": lambda *_: Phrase("the software is not the sealed one"),
    "witnesses-missing": lambda *_: Phrase("witnesses of the log are missing"),
    "casts-unsettled": lambda *_: Phrase("interrupted votes are not settled"),
    "other-history": lambda *_: Phrase("the log has another history"),
    "record-wrong": lambda *_: Phrase("the record is wrong"),
    "spare-away": lambda *_: Phrase("the second copy of the slot key is missing"),
    "clock-went-back": lambda *_: Phrase("the clock went back"),
    "service-key-missing": lambda *_: Phrase("a key of the service is missing"),
    "check-not-noted": lambda *_: Phrase("the check could not be noted"),
    "stores-share-a-role": lambda *_: Phrase("register and box are reached as one database user"),
    "secrets-exposed": lambda *_: Phrase("other users of the machine can read the secrets of the service"),
}
"""Pattern of a recorded detail -> its translatable text."""


def translate_event_detail(detail: str, hour: TimeFormat) -> Phrase | str:
    """Return a logged operation's description as translatable text; unchanged if the software did not write it."""
    for pattern, translate in _TRANSLATIONS.items():
        if found := re.fullmatch(pattern, detail):
            with suppress(ValueError):  # a date that does not exist
                return translate(found, hour)
    return detail

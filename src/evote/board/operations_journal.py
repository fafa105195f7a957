# SPDX-License-Identifier: GPL-3.0-or-later
"""The log of operations, kept outside the record and published with it.

The private copy is authoritative, and is published whenever the log accepts events. Every step is safe to repeat after
a crash.

Spec: EVT
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from evote.board.record_folder import RecordFolder
from evote.errors import REFUSALS, EvoteError, StateError, VerificationError, concerning
from evote.record import layout
from evote.record.events import MINUTE, ChainEnd, Event, Operation
from evote.record.log_entry import Entry, Kind, LogPhase
from evote.storage.files import (
    entries_of,
    hold_lock,
    read_bounded,
    read_document,
    remove_temporary_files,
    write_durably,
)
from evote.storage.location import Location

if TYPE_CHECKING:  # a verifier does not load the writer
    from evote.board.log_writer import LogWriter

SERVICE: Final = "service"  # the actor where no person is named
_NAME: Final = re.compile(r"([1-9][0-9]{0,5})\.json", re.ASCII)
_RESERVED: Final = 1000  # the last events are reserved for the bureau's acts
_ACTS: Final = (
    "sealed",
    "opened",
    "published",
    "closed",
    "amended",
    "tally-started",
    "tally-finished",
    "share-destroyed",
)
_TAKES_EVENTS: Final = (LogPhase.SEALED, LogPhase.VOTING, LogPhase.CLOSED)


def read_chain(folder: Location) -> Iterator[tuple[Event, bytes]]:
    """Yield each event of an untrusted folder with its bytes, checking the chain; a missing folder has none.

    Raises:
        VerificationError: An event is missing or out of sequence (EVT-1).
        EncodingError: A file is not an event (ENC).

    Spec: EVT-1
    """
    end = ChainEnd()
    for number in range(1, _count(folder) + 1):
        data = read_bounded(folder / f"{number}.json", Event.max_bytes)
        with concerning(layout.event_path(number), *REFUSALS):
            event = Event.from_bytes(data)
        end = end.after(event)
        yield event, data


def _count(folder: Location) -> int:
    """Count a folder's events; raise VerificationError if there is a gap (EVT-1)."""
    names = (entry.name for entry in entries_of(folder))
    numbers = {int(found[1]) for name in names if (found := _NAME.fullmatch(name))}
    if missing := next((place for place in range(1, len(numbers) + 1) if place not in numbers), 0):
        name = layout.event_path(missing)
        raise VerificationError(
            "{name} is missing, but a later event exists.", name=name, check="EVT-1", subject=name
        )
    return len(numbers)


class Journal:
    """The operations on one election folder, in `private/events/<n>.json`; safe among threads and processes."""

    def __init__(self, private: Location) -> None:
        self.folder = private / layout.EVENTS
        self._lock = private / "events.lock"

    def events(self) -> Iterator[Event]:
        """Yield every event in order; raise StateError if the chain is broken (EVT-1)."""
        for event, _ in self.chain():
            yield event

    def chain(self) -> Iterator[tuple[Event, bytes]]:
        """Yield every event with its bytes; raise StateError if the chain is broken.

        Spec: EVT-1
        """
        try:
            yield from read_chain(self.folder)
        except REFUSALS as error:
            raise _broken(error) from None

    def record(
        self,
        operation: Operation,
        *,
        actor: str,
        now: float,
        reason: str = "",
        detail: str = "",
        once: bool = False,
    ) -> Event:
        """Append an event atomically and durably, and return it.

        Args:
            actor: Published; never a voter.
            now: POSIX seconds; recorded to the minute, and never before the previous event.
            reason: Why, in the actor's words; published.
            detail: Published; never a voter, a ballot or a per-contest figure.
            once: Return an existing event with this operation and detail instead of adding another.

        Raises:
            StateError: The journal is damaged (EVT-1), or full (EVT-2).
            EncodingError: A text is too long or holds a control character (ENC-5).

        Spec: EVT-1, EVT-2
        """
        with hold_lock(self._lock):
            remove_temporary_files(self.folder)
            for event in self.events() if once else ():
                if (event.operation, event.detail) == (operation, detail):
                    return event
            end = self._end()
            if end.number >= layout.MAX_EVENTS - (0 if operation in _ACTS else _RESERVED):
                raise StateError(
                    "The log of operations is full: {events} events; further operations are not logged.",
                    events=end.number,
                    check="EVT-2",
                )
            event = Event.make(
                number=end.number + 1,
                previous=end.digest,
                time=max(int(now) // MINUTE * MINUTE, end.time),
                actor=actor,
                operation=operation,
                reason=reason,
                detail=detail,
            )
            write_durably(self.folder / f"{event.number}.json", event.to_bytes(), mode=0o600)
            return event

    def _end(self) -> ChainEnd:
        """Return the end of the chain, checking only the last two events."""
        try:
            number = _count(self.folder)
            if number == 0:
                return ChainEnd()
            last = read_document(self.folder / f"{number}.json", Event)
            before = ChainEnd()
            if number > 1:
                data = read_bounded(self.folder / f"{number - 1}.json", Event.max_bytes)
                before = ChainEnd(number - 1, hashlib.sha256(data).digest())
            return before.after(last)
        except REFUSALS as error:
            raise _broken(error) from None


def _broken(error: EvoteError) -> StateError:
    return StateError(
        "The log of operations in private/events is damaged: {error} Put back what is missing; events "
        "that were published are in record/events.",
        error=error,
        check="EVT-1",
        subject=error.subject,
    )


def publish_events(record: RecordFolder, journal: Journal, log: LogWriter) -> int:
    """Publish the journal's new events and return their number. Safe to repeat after a crash.

    Nothing is published before the seal or after the end.

    Raises:
        StateError: The journal is damaged or does not match the log (EVT-1).

    Spec: EVT-3
    """
    if log.phase not in _TAKES_EVENTS:
        return 0
    logged = [entry.digest for entry in log.acts() if entry.kind == Kind.EVENT]
    known, missing = 0, []
    for event, data in journal.chain():
        entry = Entry.of(Kind.EVENT, data)
        if event.number > len(logged):
            missing.append((layout.event_path(event.number), entry, data))
        elif entry.digest == logged[event.number - 1]:
            known += 1
    if known < len(logged):
        raise StateError(
            "The log holds {logged} events, and private/events only {known} of them: was a backup restored? "
            "Put back the events that are in record/events.",
            logged=len(logged),
            known=known,
            check="EVT-1",
        )
    for name, _, data in missing:
        write_durably(record.path / name, data)
    if missing:
        log.append([(entry, b"") for _, entry, _ in missing])
    return len(missing)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The hash-chained journal of operations on an election, kept in the private folder and published in the record.

The private copy is authoritative, and is published whenever the log accepts events. Every step is safe to repeat after
a crash.

EVT-3: The service's private journal of operations is authoritative and append-only. A journal with a gap or a broken
chain is refused until it is repaired, and so is a log whose events are not a prefix of the journal, since this means
that a backup was restored.

Spec: EVT
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator
from typing import TYPE_CHECKING, Final

from evote._core.record import paths
from evote._core.record.log_entry import Entry, Kind, LogPhase
from evote._core.record.operations_audit_log import SERVICE, ChainHead, Event, Operation, election_detail
from evote.errors import REFUSALS, EvoteError, StateError, VerificationError, concerning
from evote.storage.election.handed_over_marker import verify_not_handed_over
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.restore_marker import verify_may_record
from evote.storage.election.routine_events import copy_events, is_routine
from evote.storage.election.spare_copies import copy_step_files
from evote.storage.file_location_type import Location
from evote.storage.files import (
    entries_of,
    hold_lock,
    read_bounded,
    read_document,
    remove_temporary_files,
    write_durably,
)

if TYPE_CHECKING:  # a verifier does not load the writer
    from evote.storage.election.log_writer import LogWriter

__all__ = ["SERVICE", "Journal", "election_detail", "publish_events", "read_chain"]

_EVENT_FILE: Final = re.compile(r"([1-9][0-9]{0,5})\.json", re.ASCII)
_PUBLISHING_PHASES: Final = (LogPhase.SEALED, LogPhase.VOTING, LogPhase.CLOSED)


def read_chain(folder: Location) -> Iterator[tuple[Event, bytes]]:
    """Yield each event of a journal of operations with its bytes, verifying the hash chain.

    The folder is untrusted; nothing is yielded if it is missing.

    Raises:
        VerificationError: An event is missing or out of sequence (EVT-1).
        EncodingError: A file is not an event (ENC).

    Spec: EVT-1
    """
    end = ChainHead()
    for number in range(1, _count_events(folder) + 1):
        data = read_bounded(folder / f"{number}.json", Event.max_bytes)
        with concerning(paths.event_path(number), *REFUSALS):
            event = Event.from_bytes(data)
        end = end.after(event)
        yield event, data


def _count_events(folder: Location) -> int:
    """Count the event files of a journal of operations; raise VerificationError if one is missing (EVT-1)."""
    names = (entry.name for entry in entries_of(folder))
    numbers = {int(found[1]) for name in names if (found := _EVENT_FILE.fullmatch(name))}
    if missing := next((number for number in range(1, len(numbers) + 1) if number not in numbers), 0):
        name = paths.event_path(missing)
        raise VerificationError(
            "{name} is missing, but a later event exists.", name=name, check="EVT-1", subject=name
        )
    return len(numbers)


class Journal:
    """An election's journal of operations, in `private/events/<n>.json`; safe among threads and processes."""

    def __init__(self, private: Location) -> None:
        self.folder = private / paths.EVENTS
        self._lock = private / "events.lock"

    def events(self) -> Iterator[Event]:
        """Yield every journal event in order; raise StateError if the hash chain is broken (EVT-1)."""
        return (event for event, _ in self.chain())

    def last(self, operation: Operation) -> Event | None:
        """Return the latest event of an operation, reading backwards and without verifying the chain."""
        numbers = range(_count_events(self.folder), 0, -1)
        events = (read_document(self.folder / f"{number}.json", Event) for number in numbers)
        return next((event for event in events if event.operation == operation), None)

    def unpublished(self, record: RecordFolder) -> Iterator[Event]:
        """Yield the events that the record lacks, latest first and without verifying the chain."""
        for number in range(_count_events(self.folder), 0, -1):
            if record.has(paths.event_path(number)):
                return
            yield read_document(self.folder / f"{number}.json", Event)

    def chain(self) -> Iterator[tuple[Event, bytes]]:
        """Yield every journal event with its bytes; raise StateError if the hash chain is broken.

        Spec: EVT-1
        """
        try:
            yield from read_chain(self.folder)
        except REFUSALS as error:
            raise _damaged_journal_error(error) from None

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
        """Append an event to the journal, atomically and durably, and return it.

        Args:
            actor: Published; never a voter.
            now: POSIX seconds; recorded to the minute, and never before the previous event.
            reason: Why, in the actor's words; published.
            detail: Published; never a voter, a ballot or a per-contest figure.
            once: Return an existing event with this operation and detail instead of adding another.

        Raises:
            StateError: The journal is damaged (EVT-1) or full (EVT-2), or the folder was handed over (BRD-17).
            EncodingError: A text is too long or holds a control character (ENC-5).

        Spec: EVT-1, EVT-2
        """
        with hold_lock(self._lock):
            verify_not_handed_over(self.folder.parent)
            verify_may_record(self.folder.parent.parent, operation)
            remove_temporary_files(self.folder)
            if once:
                for event in self.events():
                    if (event.operation, event.detail) == (operation, detail):
                        return event
            event = self._chain_end().next_event(
                operation, actor=actor, now=now, reason=reason, detail=detail
            )
            write_durably(self.folder / f"{event.number}.json", event.to_bytes(), mode=0o600)
            return event

    def _chain_end(self) -> ChainHead:
        """Return the number, digest and time of the journal's last event, verifying only its link to the one before."""
        try:
            number = _count_events(self.folder)
            if number == 0:
                return ChainHead()
            last = read_document(self.folder / f"{number}.json", Event)
            before = ChainHead()
            if number > 1:
                data = read_bounded(self.folder / f"{number - 1}.json", Event.max_bytes)
                before = ChainHead(number - 1, hashlib.sha256(data).digest())
            return before.after(last)
        except REFUSALS as error:
            raise _damaged_journal_error(error) from None


def _damaged_journal_error(error: EvoteError) -> StateError:
    return StateError(
        "The log of operations in private/events is damaged: {error} Put back what is missing; events "
        "that were published are in record/events.",
        error=error,
        check="EVT-1",
        subject=error.subject,
    )


def publish_events(record: RecordFolder, journal: Journal, log: LogWriter) -> int:
    """Copy new events from the private journal of operations to the public record and log; return their number.

    Safe to repeat.

    Nothing is published before the seal or after the end.

    Raises:
        StateError: The journal is damaged or does not match the log (EVT-1).

    Spec: EVT-3
    """
    if log.phase not in _PUBLISHING_PHASES:
        return 0
    logged = [entry.digest for entry in log.acts() if entry.kind == Kind.EVENT]
    known = 0
    events = []
    missing = []
    for event, data in journal.chain():
        events.append(event)
        entry = Entry.of(Kind.EVENT, data)
        if event.number > len(logged):
            missing.append((paths.event_path(event.number), entry, data))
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
    if missing:
        # Before the spare learns the new root (BAK-8). A witness who has seen it can no longer cosign the closing.
        copy_events(journal.folder.parent, events)
        if log.phase == LogPhase.CLOSED or not all(map(is_routine, events[len(logged) :])):
            copy_step_files(journal.folder.parent)
        for name, _, data in missing:
            write_durably(record.path / name, data)
        log.append([(entry, b"") for _, entry, _ in missing])
    return len(missing)

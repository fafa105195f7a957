# SPDX-License-Identifier: GPL-3.0-or-later
"""Noting what is done on an election folder, in the journal and, where there is an open log, in the log.

Spec: EVT-2, EVT-3
"""

from __future__ import annotations

from evote.board.entries import LogPhase
from evote.board.journal import SERVICE, Journal, publish_events
from evote.box.phase import log_phase
from evote.box.premises import Premises
from evote.record.events import Operation


def name_election(election_id: bytes) -> str:
    """Return how a detail names an election: an act is noted once for each."""
    return f"Election {election_id.hex()[:16]}."


def note_operation(
    premises: Premises,
    operation: Operation,
    *,
    actor: str = SERVICE,
    reason: str = "",
    detail: str = "",
    once: bool = False,
) -> None:
    """Record an operation, and publish all unpublished events.

    Call it under the exclusive lock, after the last check that could refuse the operation and before its first
    irreversible step, so that a crash never leaves an operation unrecorded.

    Args:
        operation: What is done.
        actor: Who does it; published.
        reason: Why; published.
        detail: As in `Journal.record`.

    Raises:
        StateError: The journal is damaged, or not that of the log (EVT-1), or full (EVT-2).
        StorageError: Something cannot be written.

    Spec: EVT-2, EVT-3
    """
    journal = Journal(premises.private)
    now = premises.clock()
    journal.record(operation, actor=actor, now=now, reason=reason, detail=detail, once=once)
    publish_operations(premises)


def publish_operations(premises: Premises) -> None:
    """Append the journal's new events to the log, if the log accepts events.

    Raises:
        StateError: The journal is damaged, or not that of the log (EVT-1).
        StorageError: Something cannot be written.

    Spec: EVT-3
    """
    if log_phase(premises.private) not in (LogPhase.EMPTY, LogPhase.ENDED):
        with premises.log() as log:
            publish_events(premises.record, Journal(premises.private), log)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Recording operations in the journal and, while it is open, in the log.

Spec: EVT-2, EVT-3
"""

from __future__ import annotations

from evote.board.operations_journal import SERVICE, Journal, publish_events
from evote.box.context import BoxContext
from evote.box.phase import log_phase
from evote.record.events import Operation
from evote.record.log_entry import LogPhase


def election_detail(election_id: bytes) -> str:
    """Return the event detail that identifies an election, so that an act is recorded once per election."""
    return f"Election {election_id.hex()[:16]}."


def record_operation(
    context: BoxContext,
    operation: Operation,
    *,
    actor: str = SERVICE,
    reason: str = "",
    detail: str = "",
    once: bool = False,
) -> None:
    """Record an operation and publish all pending events. `actor` and `reason` are public; see `Journal.record`.

    Call it under the exclusive lock, after the last check that could refuse the operation and before its first
    irreversible step, so that a crash never leaves an operation unrecorded.

    Raises `StateError` if the journal is damaged, does not match the log (EVT-1) or is full (EVT-2).

    Spec: EVT-2, EVT-3
    """
    journal = Journal(context.private)
    now = context.clock()
    journal.record(operation, actor=actor, now=now, reason=reason, detail=detail, once=once)
    publish_operations(context)


def publish_operations(context: BoxContext) -> None:
    """Append new events to the log if it is open; raise `StateError` for a damaged or foreign journal (EVT-1).

    Spec: EVT-3
    """
    if log_phase(context.private) not in (LogPhase.EMPTY, LogPhase.ENDED):
        with context.log() as log:
            publish_events(context.record, Journal(context.private), log)

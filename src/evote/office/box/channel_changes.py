# SPDX-License-Identifier: GPL-3.0-or-later
"""Logging that a site now reaches or identifies voters through another service.

Spec: BOX-23
"""

from __future__ import annotations

from evote._core.record.log_entry import LogPhase
from evote._core.record.operations_audit_log import ChannelChange
from evote.office.box import locks
from evote.office.box.election_phase import log_phase
from evote.office.box.shared_box_resources import BoxContext
from evote.storage.election.restore_marker import restriction
from evote.storage.file_location_type import Location


def record_channel_change(directory: Location, change: ChannelChange, *, actor: str) -> None:
    """Publish an alert in a sealed election's log of operations, and so in its minutes. Call it before the change.

    Nothing is logged once the log has ended, or if a restore has left the election unable to take votes.

    Args:
        directory: The election folder.
        change: `mail-server-changed`, `text-provider-changed` or `identity-provider-changed`.
        actor: Who made the change; it is published.

    Raises:
        StateError: The log of operations is damaged (EVT-1) or full (EVT-2).

    Spec: BOX-23
    """
    if restriction(directory) in ("read-only", "cancel-only"):
        return
    with BoxContext.open(directory) as context, locks.sequencer_lock(context.private):
        if log_phase(context.private) != LogPhase.ENDED:
            context.record_operation("alert", actor=actor, detail=change)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The JSON object of the route `state`, as far as it is the same for a folder and for a board.

Spec: RMT-17
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import asdict
from hashlib import sha256
from typing import Any

from evote._core.manifest.trustee_threshold_policy import KeyPolicy
from evote._core.record.sealed_election_data import PublicElection
from evote.languages import Language, translate
from evote.office.box.election_phase import Phase, voting_phase
from evote.office.remote.snapshot import Participant
from evote.office.remote.status import ExchangeStatus


def describe_seat(
    status: ExchangeStatus, you: Participant, policy: KeyPolicy, language: Language, notes: Iterable[str]
) -> dict[str, Any]:
    """Return what the status says to one participant. `notes` follow its alerts."""
    remarks = {} if you.role == "observer" else status.remarks
    alerts = [translate(language, alert.text) for alert in status.alerts]
    return {
        "version": 1,
        "event": status.event,
        "mode": status.mode,
        "you": {"id": you.id, "name": you.name, "role": you.role, "chair": you.chair},
        "trustees": [{"id": member.id, "name": member.name} for _, member in policy.members],
        "stage": status.stage,
        "meeting": status.meeting,
        "attempt": status.attempt,
        "duties": [asdict(duty) for duty in status.duties.get(you.id, ())],
        "awaited": list(status.awaited),
        "signers": list(status.signers),
        "hold": status.hold,
        "alerts": list(dict.fromkeys([*alerts, *notes])),
        "stores_shares": status.stores_shares,
        "remarks": [{"trustee": author, "text": text} for author, text in remarks.items() if text],
        "remarks_closed": status.remarks_closed,
        "abandoned": status.abandoned,
        "paper": status.paper,
        "sheets_fetched": status.sheets_fetched,
    }


def describe_vote(election: PublicElection, now: float) -> dict[str, int | bool]:
    """Return the closing hours in force and what the vote is doing, so that a trustee knows when to come back."""
    terms = election.in_force
    return {
        "closes": terms.timetable.closes,
        "grace_ends": terms.timetable.grace_ends,
        "finishing": voting_phase(terms.timetable, now) == Phase.GRACE,
        "suspended": bool(terms.suspended),
    }


def with_revision(state: dict[str, Any], stamp: object, now: float) -> dict[str, Any]:
    """Add the time, and a revision that changes with the state and with the `stamp` of the election's files."""
    revision = sha256(json.dumps([state, stamp]).encode()).hexdigest()[:32]
    return state | {"revision": revision, "time": int(now)}

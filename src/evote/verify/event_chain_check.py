# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking that no event of a record's journal of operations is missing, altered or out of order.

This is step 9 of verifying.md.

Spec: EVT, ACT-11
"""

from __future__ import annotations

import hashlib
from collections.abc import Container, Iterator

from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import ABANDONED, withdrawal
from evote._core.record.signatures import SignedAct
from evote.errors import BoardInconsistency, VerificationError
from evote.phrases import printable_prose
from evote.storage.election.acts_awaiting_signatures import CLOSE, OPEN, amendment_name
from evote.storage.election.operations_journal import election_detail, read_chain
from evote.verify.endings import COUNTED, verify_abandonment
from evote.verify.options_and_state import AuditState
from evote.verify.report import Report


def audit_events(report: Report, state: AuditState) -> None:
    """Check the journal of operations' hash chain against an intact log, and that no withdrawn act came into force.

    Also set `state.withdrawn` and note any alerts in the report.

    Spec: EVT-1, ACT-11
    """
    alerts = 0
    found = []
    withdrawn = []
    abandonments = []
    with report.step("The operations are chained, in the order of the log", "EVT") as step:
        # EVT-1: the events form a chain, which `read_chain` checks, and the log names them in this order.
        with step.finding(paths.EVENTS, "EVT-1"):
            for event, data in read_chain(state.folder.path / paths.EVENTS):
                if event.operation == "alert":
                    alerts += 1
                withdrawn.append(event.detail if event.operation == "act-withdrawn" else "")
                # CAN-5: a declaration that names another id belongs to an earlier seal.
                if event.operation == "abandoned" and event.detail == election_detail(state.election.id):
                    abandonments.append(event)
                found.append(hashlib.sha256(data).digest())
            if found != state.digests(Kind.EVENT):
                raise BoardInconsistency("The events, or their order, do not match the log.", check="EVT-1")
        state.withdrawn = tuple(withdrawn)

        # ACT-11: no act in force was withdrawn before its entry.
        for kind, name, path, act in _withdrawable_acts(state):
            with step.finding(path):
                verify_not_withdrawn(name, act, state.withdrawn_before(kind, act.digest()))

        # CAN-5: a declaration of abandonment is valid. It stands unless the trustees went on to cancel or count.
        if abandonments and not state.has_hours:
            step.is_checked = False
            abandonments = []
        for event in abandonments:
            with step.finding(paths.event_path(event.number)):
                verify_abandonment(state, event)
                report.note(ABANDONED.filled(reason=printable_prose(event.reason)))
                if not state.election.cancellation and not COUNTED & state.kinds():
                    report.abandoned = event.reason
        step.count = len(found)
    if alerts:
        report.note("Alerts in the log of operations: {alerts}. Read them with: evote events", alerts=alerts)


def _withdrawable_acts(state: AuditState) -> Iterator[tuple[Kind, str, str, SignedAct]]:
    """Yield the kind, proposal name, path and document of each signed act that opened, amended or closed the vote."""
    if state.opening is not None:
        yield Kind.OPEN, OPEN, paths.OPEN, state.opening
    for act in state.amended.amendments:
        yield Kind.AMEND, amendment_name(act.number), paths.amendment_path(act.number), act
    if state.closing is not None:
        yield Kind.CLOSE, CLOSE, paths.CLOSE, state.closing


def verify_not_withdrawn(name: str, act: SignedAct, withdrawn: Container[str]) -> None:
    """Raise VerificationError if an untrusted signed act was withdrawn while it was still a proposal.

    `withdrawn` holds the details of the earlier withdrawal events.

    Spec: ACT-11
    """
    if withdrawal(name, act) in withdrawn:
        raise VerificationError(
            "The act {name} was withdrawn before it came into force.", name=name, check="ACT-11"
        )

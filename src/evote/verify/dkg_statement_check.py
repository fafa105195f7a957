# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking `circle.json`, the participants' statement that they generated the sealed key without a dealer.

Spec: ACT-1, DKG-9, REC-6
"""

from __future__ import annotations

from evote._core.protocol.seal_verification import verify_sealed_circle
from evote._core.record import paths
from evote._core.record.keys import CircleRecord, KeyRecord
from evote.phrases import Phrase
from evote.verify.options_and_state import AuditState
from evote.verify.report import Report, Step


def audit_circle(report: Report, state: AuditState, step: Step) -> None:
    """Check the record of distributed key generation (`circle.json`), and note in the report who took part.

    It is read only if the key was generated without a dealer.

    The file is only the participants' statement: nobody can prove that there was no dealer.
    """
    election = state.election
    with step.finding(paths.CIRCLE):
        circle = None
        if election.keys.is_distributed:
            circle = state.folder.read(paths.CIRCLE, CircleRecord)
        # ACT-1, then DKG-9. A dealer's key is checked too, since its seal must name no such file.
        verify_sealed_circle(election, circle)
        if circle is None:
            return
        report.note(
            "The participants state that they made the key together, by a protocol not yet reviewed from "
            "outside. {who}",
            who=describe_circle(election.keys, circle),
        )
        if election.seal.circle is None:
            report.note(
                "The seal does not bind circle.json (version 1), so the trustees who took part could have changed "
                "the observers since."
            )


def describe_circle(keys: KeyRecord, circle: CircleRecord) -> Phrase:
    """Return a sentence that lists the trustees, observers and absent trustees of a distributed key generation."""
    nobody = Phrase("nobody")
    return Phrase(
        "Trustees who took part: {trustees}. Observers, without a share: {observers}. Absent trustees: {absent}.",
        trustees=", ".join(person.name for person in circle.participants if person.trustee),
        observers=", ".join(person.name for person in circle.participants if not person.trustee) or nobody,
        absent=", ".join(keys.trustee(person.trustee)[1].name for person in circle.absent) or nobody,
    )

# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's sections of the minutes: incidents, observations and signatures.

Spec: DOC-5
"""

from __future__ import annotations

from collections.abc import Iterator

from evote.documents.blocks import (
    BlankLines,
    Block,
    Cell,
    Column,
    DateTime,
    Paragraph,
    Signatures,
    Table,
    Value,
    prose,
)
from evote.documents.labels import CHANGES, ROLES, comma_separated, display_name
from evote.documents.record_data import RecordContents
from evote.phrases import Phrase
from evote.record.incidents import Incident, incidents, incidents_of

_LINES = 3


def incident_blocks(reading: RecordContents, contest: str = "") -> Iterator[Block]:
    """Yield the departures from the planned procedure, for one contest or by default for all.

    Spec: DOC-5
    """
    election = reading.election
    found = incidents_of(election, contest) if contest else incidents(election)
    if found:
        yield Table(
            Phrase("Departures from the planned procedure, with the bureau's reasons"),
            (
                Column(Phrase("What"), width=3),
                Column(Phrase("When"), width=3),
                Column(Phrase("Detail"), width=4),
                Column(Phrase("Reason"), width=4),
            ),
            tuple(_incident_row(incident) for incident in found),
        )
    early = [act for act in (reading.opening, reading.closing) if act.early]
    if early:
        yield prose("The vote was opened or closed before the sealed time, which a test election allows.")
    alerts = sum(event.operation == "alert" for event in reading.events)
    if alerts:
        yield Paragraph(
            Phrase(
                "The voting service raised {number} alert; see the log of operations.",
                "The voting service raised {number} alerts; see the log of operations.",
                alerts,
            )
        )
    if not found and not early and not alerts:
        yield prose("None.")


def _incident_row(incident: Incident) -> tuple[Cell, ...]:
    when: Value = DateTime(incident.time) if incident.time >= 0 else Phrase("before the opening")
    return (display_name(CHANGES, incident.what), when, _incident_detail(incident), incident.reason)


def _incident_detail(incident: Incident) -> Value:
    if incident.hours_after is not None:
        return Phrase(
            "Closing at {closes}, for connected voters until {grace}.",
            closes=DateTime(incident.hours_after.closes),
            grace=DateTime(incident.hours_after.grace_ends),
        )
    if incident.what in ("suspend", "resume"):
        return comma_separated(incident.contests)
    if incident.cause == "lost":
        return Phrase("The previous key was lost.")
    if incident.cause:
        return Phrase("The previous key was stolen.")
    if incident.what == "software":
        return Phrase("{before} replaced by {after}", before=incident.before[:40], after=incident.after[:40])
    return Phrase("Replaces election {id}.", id=incident.before[:16])


def observation_blocks(reading: RecordContents) -> Iterator[Block]:
    """Yield the bureau's remarks, or blank lines for them.

    Spec: DOC-5
    """
    if reading.act is None:
        yield BlankLines(_LINES)
        return
    lines = [line for line in reading.act.remarks.splitlines() if line.strip()]
    for line in lines:
        yield Paragraph(line)
    if not lines:
        yield prose("The bureau has added nothing.")


def signature_blocks(reading: RecordContents) -> Iterator[Block]:
    """Yield a note of the electronic signatures, and a signature box for each member of the bureau.

    A substitute has one only after taking part in the count or signing.

    Spec: DOC-5
    """
    signed = set(reading.act.signers) if reading.act is not None else set()
    if reading.act is not None and signed:
        yield Paragraph(
            Phrase(
                "Act adopting the minutes, dated {time}, signed electronically by {number} member of the bureau.",
                "Act adopting the minutes, dated {time}, signed electronically by {number} members of the bureau.",
                len(signed),
                time=DateTime(reading.act.time),
            )
        )
    acted = signed | {
        holder.trustee for counted in reading.contests for holder in counted.minutes.key_holders
    }
    yield Signatures(
        tuple(
            (
                member.name,
                display_name(ROLES, member.role),
                Phrase("Signed electronically") if member.id in signed else "",
            )
            for _, member in reading.election.manifest.policy.members
            if member.role != "substitute" or member.id in acted
        )
    )

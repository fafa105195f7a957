# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes of the operations: bureau and key, sealing, opening, closing, and the log of all that was done.

The sections on observations and signatures end every form of the minutes.

Spec: DOC-5, DOC-6
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.trustee_threshold_policy import SERVER, Group, Member, replaced_member
from evote._core.protocol.manifest_and_seal_building import UNSPECIFIED_SOFTWARE
from evote._core.record.key_coalitions import describe_key_access
from evote._core.record.operations_audit_log import Event, translate_event_detail
from evote.office.documents.building_blocks import (
    BlankLines,
    Block,
    Cell,
    Chapter,
    Column,
    DateTime,
    Paragraph,
    Section,
    Signatures,
    Table,
    ZoneName,
    prose,
)
from evote.office.documents.credential_text import credential_blocks
from evote.office.documents.decryption_minutes import decryption_section, election_fingerprints
from evote.office.documents.identifier_display_names import (
    ACTORS,
    DESTRUCTIONS,
    OPERATIONS,
    ROLES,
    comma_separated,
    display_name,
)
from evote.office.documents.incident_minutes import incident_blocks
from evote.office.documents.paper_minutes import paper_time_rows
from evote.office.documents.question_text import with_contest_names
from evote.office.documents.record_reader import RecordContents
from evote.office.documents.server_key_text import (
    SERVER_OPERATIONS,
    server_destruction_blocks,
    server_signature_blocks,
)
from evote.phrases import Phrase
from evote.verify.dkg_statement_check import describe_circle


def operations_chapter(reading: RecordContents) -> Chapter:
    """Return the chapter of the minutes on how the election was run: bureau and key, timeline, incidents and log.

    Spec: DOC-6
    """
    manifest = reading.election.manifest
    return Chapter(
        Phrase("Minutes of the operations"),
        manifest.title,
        (manifest.event,),
        (Paragraph(Phrase("All times are in {zone}.", zone=ZoneName()), kind="note"),),
        tuple(operations_sections(reading)),
        header=Phrase("Minutes of the operations"),
    )


def operations_sections(reading: RecordContents) -> Iterator[Section]:
    """Yield the sections on the key, the timeline, the decryption, incidents, the log, and the key's destruction."""
    yield Section(
        Phrase("Custody of the key" if reading.is_server_held else "Committee and key"),
        tuple(_bureau_blocks(reading)),
    )
    yield Section(Phrase("Sealing, opening, closing"), tuple(_timeline_blocks(reading)))
    yield decryption_section(reading, reading.contests)
    yield Section(Phrase("Incidents and changes"), tuple(incident_blocks(reading)))
    yield Section(Phrase("Log of operations"), tuple(_log_blocks(reading)))
    if reading.is_server_held:
        yield Section(Phrase("Destruction of the key"), tuple(server_destruction_blocks(reading)))
    else:
        yield Section(Phrase("Destruction of the key shares"), tuple(_destruction_blocks(reading)))


def _bureau_blocks(reading: RecordContents) -> Iterator[Block]:
    if reading.is_server_held:
        yield prose(
            "The voting server alone held the key that opens the ballot box. It signed every act and decrypted the "
            "totals, with no trustee. Anybody can still verify the count."
            if reading.election.manifest.paper is None
            else "The voting server alone held the key that opens the ballot box. It signed every act and decrypted "
            "the totals, with no trustee. Anybody can still verify the electronic count."
        )
        yield from _key_access_blocks(reading)
        return
    groups = reading.election.manifest.policy.groups
    needs = [
        Phrase("{number} of {size} in '{group}'", number=group.threshold, size=group.size, group=group.name)
        for group in groups
    ]
    yield prose(
        "The key that opens the ballot box is divided among the trustees. Opening it requires: {needs}.",
        needs=comma_separated(needs),
    )
    yield from _key_access_blocks(reading)
    rows = tuple(
        (member.name, _role_in(group, member), group.name, str(member.index))
        for group in groups
        for member in group.members
    )
    yield Table(
        Phrase("Trustees and their key shares; a substitute has the share of the person they replace"),
        (
            Column(Phrase("Name"), width=3),
            Column(Phrase("Role"), width=2),
            Column(Phrase("Group"), width=3),
            Column(Phrase("Key share")),
        ),
        rows,
    )


def _role_in(group: Group, member: Member) -> Phrase | str:
    if replaced := replaced_member(group, member):
        return Phrase("Substitute for {name}", name=replaced.name)
    return display_name(ROLES, member.role)


def _key_access_blocks(reading: RecordContents) -> Iterator[Block]:
    """Say how the key was made, and who could have got it besides a quorum."""
    keys = reading.election.keys
    circle = reading.circle
    if keys.is_distributed and circle is None:  # the verification reports that the list cannot be read
        return
    participants = circle.participants if circle else None
    access = describe_key_access(reading.election.manifest.policy, participants, is_made=True)
    yield Paragraph(
        access or Phrase("The trustees declare that they made the key together, without a dealer.")
    )
    if circle and access:
        yield Paragraph(describe_circle(keys, circle), kind="note")
    if not reading.is_server_held:
        yield prose(
            "Whoever supplied the program or the computer that a quorum used could also have taken the key. If the "
            "trustees used the page that the server sends, that includes its operator."
        )


def _timeline_blocks(reading: RecordContents) -> Iterator[Block]:
    election, manifest = reading.election, reading.election.manifest
    marks = sum(entry.voters for entry in reading.closing.marks)
    yield Table(
        Phrase("Acts of the server" if reading.is_server_held else "Acts of the committee"),
        (Column(Phrase("Act"), width=2), Column(Phrase("Date or value"), width=3)),
        (
            *_time_rows(reading),
            (
                Phrase(
                    "Electronic ballots, all contests"
                    if manifest.paper
                    else "Ballots in the box, all contests"
                ),
                marks,
            ),
            (Phrase("Entries of the public log at the closing"), reading.checkpoint.size),
            *paper_time_rows(reading),
        ),
    )
    yield election_fingerprints(reading)
    yield from credential_blocks(manifest)
    software = election.software
    used = {"name": software.name, "release": software.release, "parameters": manifest.parameters}
    if software == UNSPECIFIED_SOFTWARE and not manifest.witnesses:  # as on a board
        yield prose(
            "Encryption: {parameters}. The public log had no witnesses.", parameters=manifest.parameters
        )
    elif manifest.witnesses:
        yield prose(
            "Software: {name} {release}. Encryption: {parameters}. Witnesses of the public log: {number}, "
            "of whom {quorum} had to sign.",
            number=len(manifest.witnesses),
            quorum=manifest.witness_quorum,
            **used,
        )
    else:
        yield prose(
            "Software: {name} {release}. Encryption: {parameters}. The public log had no witnesses.", **used
        )


def _time_rows(reading: RecordContents) -> Iterator[tuple[Cell, Cell]]:
    sealed, hours = reading.election.manifest.timetable, reading.election.timetable
    yield Phrase("Sealed opening time"), DateTime(sealed.opens)
    if reading.opened // 60 != reading.opening.time // 60:  # times are printed to the minute
        yield Phrase("Date on the opening act"), DateTime(reading.opening.time)
    yield Phrase("Vote opened, box and attendance list empty"), DateTime(reading.opened)
    yield Phrase("Sealed closing time"), DateTime(sealed.closes)
    if hours.closes != sealed.closes:
        yield Phrase("Closing time as amended"), DateTime(hours.closes)
    deadline: Cell = DateTime(hours.grace_ends)
    if reading.closing.time // 60 < hours.grace_ends // 60:
        deadline = Phrase("{time} at the latest; the vote was closed before then", time=deadline)
    yield Phrase("Deadline for connected voters"), deadline
    yield Phrase("Closing act, box frozen"), DateTime(reading.closing.time)


def _log_blocks(reading: RecordContents) -> Iterator[Block]:
    if not reading.events:
        yield prose("The log of operations is empty.")
        return
    yield Paragraph(
        Phrase(
            "The operations on the election, in the order of the public log. It omits changes to voter accounts."
        ),
        kind="note",
    )
    operations = OPERATIONS | SERVER_OPERATIONS if reading.is_server_held else OPERATIONS
    if reading.election.keys.is_distributed:
        operations = operations | {"key-dealt": Phrase("Key made by the trustees together")}
    rows = tuple(
        (
            str(event.number),
            DateTime(event.time),
            display_name(operations, event.operation),
            display_name(ACTORS, event.actor),
            _event_detail(event, reading),
        )
        for event in reading.events
    )
    yield Table(
        Phrase("Log of operations"),
        (
            Column(Phrase("No.")),
            Column(Phrase("When"), width=6),
            Column(Phrase("Operation"), width=5),
            Column(Phrase("Recorded by"), width=3),
            Column(Phrase("Detail and reason"), width=6),
        ),
        rows,
    )


def _destruction_blocks(reading: RecordContents) -> Iterator[Block]:
    if not reading.destroyed:
        yield prose("No destruction of a key share had been declared when the record was ended.")
        return
    rows: list[tuple[Cell, ...]] = []
    for statement in reading.destroyed:
        _, member = reading.election.manifest.policy.find(statement.trustee)
        rows.append(
            (
                member.name,
                display_name(ROLES, member.role),
                DateTime(statement.time),
                display_name(DESTRUCTIONS, statement.method),
            )
        )
    yield Table(
        Phrase("Key shares destroyed after the count, as attested by their trustees"),
        (
            Column(Phrase("Name"), width=3),
            Column(Phrase("Role"), width=2),
            Column(Phrase("When"), width=3),
            Column(Phrase("How"), width=3),
        ),
        rows,
    )


def _event_detail(event: Event, reading: RecordContents) -> Phrase | str:
    """Return a logged operation's detail and reason, omitting a detail that only names this election."""
    if not event.detail or event.detail == f"Election {reading.election.id.hex()[:16]}.":
        return event.reason
    if reading.is_server_held and event.detail == SERVER:  # whose key was destroyed
        return event.reason
    detail = translate_event_detail(event.detail, DateTime)
    if event.operation == "share-destroyed":
        names = {member.id: member.name for _, member in reading.election.manifest.policy.members}
        detail = names.get(event.detail, detail)
    if isinstance(detail, Phrase):
        detail = with_contest_names(reading.election.manifest, detail)
    return Phrase("{detail} {reason}", detail=detail, reason=event.reason) if event.reason else detail


_LINES = 3


def closing_sections(reading: RecordContents) -> Iterator[Section]:
    """Yield the sections that end the minutes: observations, then signatures.

    Spec: DOC-5
    """
    yield Section(Phrase("Observations and complaints"), tuple(_observation_blocks(reading)))
    if reading.is_server_held:
        yield Section(Phrase("Signature of the server"), tuple(server_signature_blocks(reading)))
    else:
        yield Section(Phrase("Signatures of the committee"), tuple(_signature_blocks(reading)))


def _observation_blocks(reading: RecordContents) -> Iterator[Block]:
    """Yield the bureau's observations as paragraphs of the minutes, or ruled lines if the minutes are not proposed yet.

    Spec: DOC-5
    """
    if reading.remarks is None:
        yield BlankLines(_LINES)
        return
    lines = [line for line in reading.remarks.splitlines() if line.strip()]
    yield from map(Paragraph, lines)
    if not lines:
        yield prose(
            "The record holds no observation."
            if reading.is_server_held
            else "The committee has recorded no observation."
        )


def _signature_blocks(reading: RecordContents) -> Iterator[Block]:
    """Yield the end of the minutes: a note of the electronic signatures, and a signature box for each bureau member.

    A substitute member gets a box only after taking part in the count or signing.

    Spec: DOC-5
    """
    signed = set(reading.act.signers) if reading.act is not None else set()
    if reading.act is not None and signed:
        yield Paragraph(
            Phrase(
                "Act adopting the minutes, dated {time}, signed electronically by {number} member of the committee.",
                "Act adopting the minutes, dated {time}, signed electronically by {number} members of the committee.",
                len(signed),
                time=DateTime(reading.act.time),
            )
        )
    acted = signed | {
        holder.trustee for counted in reading.contests for holder in counted.minutes.key_holders
    }
    unsigned = Phrase("Did not sign electronically") if signed else ""
    yield Signatures(
        tuple(
            (
                member.name,
                display_name(ROLES, member.role),
                Phrase("Signed electronically") if member.id in signed else unsigned,
            )
            for _, member in reading.election.manifest.policy.members
            if member.role != "substitute" or member.id in acted
        )
    )

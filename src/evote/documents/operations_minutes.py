# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes of the operations: bureau and key, sealing, opening, closing, and the log of all that was done.

The sections on incidents, observations and signatures also end the minutes of each contest.

Spec: DOC-5, DOC-6
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final, get_args

from evote.documents.building_blocks import (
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
    Value,
    ZoneName,
    fingerprint_table,
    prose,
)
from evote.documents.credential_text import credential_blocks
from evote.documents.identifier_display_names import (
    ACTORS,
    CHANGES,
    DESTRUCTIONS,
    OPERATIONS,
    ROLES,
    comma_separated,
    display_name,
)
from evote.documents.paper_minutes import describe_paper_timetable, paper_time_rows
from evote.documents.question_text import contest_name, join_sentences, with_contest_names
from evote.documents.record_reader import RecordContents
from evote.documents.server_key_text import (
    SERVER_OPERATIONS,
    server_destruction_blocks,
    server_signature_blocks,
)
from evote.documents.voting_options_text import describe_abandonment, describe_early_closing
from evote.manifest import Manifest
from evote.manifest.trustee_threshold_policy import SERVER
from evote.phrases import Phrase
from evote.record.amendments import HoursChange, reports_data_loss
from evote.record.operations_audit_log import ChannelChange, Event, translate_event_detail
from evote.record.reseal_and_amendment_incidents import Incident, incidents, incidents_of, suspensions
from evote.record.sealed_election_data import PublicElection

_LATE_SECONDS: Final = 300  # a shorter delay in opening shows in the times, and is no incident
_OTHER_SOFTWARE: Final = re.compile(r"(Closed|Counted) by other software, .+ [0-9a-f]{16}\.")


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
        (*operations_sections(reading), *closing_sections(reading)),
        header=Phrase("Minutes of the operations"),
    )


def operations_sections(reading: RecordContents) -> Iterator[Section]:
    """Yield the sections on the key, the timeline, incidents, the log, and the key's destruction."""
    yield Section(
        Phrase("Custody of the key" if reading.is_server_held else "Committee and key"),
        tuple(_bureau_blocks(reading)),
    )
    yield Section(Phrase("Sealing, opening, closing"), tuple(_timeline_blocks(reading)))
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
    rows = tuple(
        (member.name, display_name(ROLES, member.role), group.name, str(member.index))
        for group in groups
        for member in group.members
    )
    yield Table(
        Phrase("Trustees and their key shares; a substitute has the share of the delegate they replace"),
        (
            Column(Phrase("Name"), width=3),
            Column(Phrase("Role"), width=2),
            Column(Phrase("Group"), width=3),
            Column(Phrase("Key share")),
        ),
        rows,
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
    yield fingerprint_table(
        Phrase("What was sealed"),
        (Phrase("Election"), election.id),
        (Phrase("Manifest"), election.seal.manifest),
        (Phrase("Public key"), election.seal.keys),
        (Phrase("Key drill"), election.seal.drill),
        (Phrase("Software as sealed"), manifest.software.digest),
        (Phrase("Ballot box at the closing"), reading.checkpoint.root),
    )
    yield from credential_blocks(manifest)
    software = election.software
    used = {"name": software.name, "release": software.release, "parameters": manifest.parameters}
    if manifest.witnesses:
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


def incident_blocks(reading: RecordContents, contest: str = "") -> Iterator[Block]:
    """Yield the part of the minutes that lists incidents and changes to the procedure, for one contest or for all.

    Spec: DOC-5
    """
    yield from list(_incident_blocks(reading, contest)) or [prose("None.")]


def has_incidents(reading: RecordContents) -> bool:
    """Tell whether the minutes report any incident or change."""
    return any(_incident_blocks(reading, ""))


def _incident_blocks(reading: RecordContents, contest: str) -> Iterator[Block]:
    election = reading.election
    found = incidents_of(election, contest) if contest else incidents(election)
    if found:
        yield Table(
            Phrase("Departures from the planned procedure, with the organiser's reasons")
            if reading.is_server_held
            else Phrase("Departures from the planned procedure, with the committee's reasons"),
            (
                Column(Phrase("What"), width=3),
                Column(Phrase("When"), width=3),
                Column(Phrase("Detail"), width=4),
                Column(Phrase("Reason"), width=4),
            ),
            tuple(_incident_row(incident, election) for incident in found),
        )
    for period in suspensions(election, contest):
        if period.until < 0:
            yield prose(
                "'{contest}' was never resumed: it was still suspended when the vote was closed.",
                contest=contest_name(election.manifest, period.contest),
            )
    is_late = reading.opened - election.timetable.opens >= _LATE_SECONDS
    if is_late:
        yield prose(
            "The vote opened late: on {opened}, instead of {opens}.",
            opened=DateTime(reading.opened),
            opens=DateTime(election.timetable.opens),
        )
    early = [act for act in (reading.opening, reading.closing) if act.early]
    if early:
        yield prose("The vote was opened or closed before the sealed time, which a test election allows.")
    yield from _alert_blocks(reading)
    yield from map(Paragraph, describe_abandonment(reading))


def _alert_blocks(reading: RecordContents) -> Iterator[Block]:
    """Spell out each change of a sign-in service (BOX-23), loss, and use of other software; count the other alerts."""
    alerts = 0
    for event in reading.events:
        if event.operation != "alert":
            continue
        if event.detail in get_args(ChannelChange):
            yield prose(
                "On {time}, {change}. Whoever controls that service can sign in as the voters who use it.",
                time=DateTime(event.time),
                change=translate_event_detail(event.detail, DateTime),
            )
        elif is_loss_alert(event):
            yield prose(
                "On {time}, the voting service reported that ballots may have been lost.",
                time=DateTime(event.time),
            )
        elif _OTHER_SOFTWARE.fullmatch(event.detail):
            yield prose("{remark}", remark=translate_event_detail(event.detail, DateTime))
        else:
            alerts += 1
    if alerts:
        yield Paragraph(
            Phrase(
                "The voting service raised {number} alert; see the log of operations.",
                "The voting service raised {number} alerts; see the log of operations.",
                alerts,
            )
        )


def is_loss_alert(event: Event) -> bool:
    """Tell whether an operation reports that ballots may have been lost (BOX-13, SRV-38)."""
    return (event.operation, event.detail) == ("alert", "ballot-lost")


def _incident_row(incident: Incident, election: PublicElection) -> tuple[Cell, ...]:
    when: Value = DateTime(incident.time) if incident.time >= 0 else Phrase("before the opening")
    if incident.is_restore:
        return (Phrase("Vote restored from a backup"), when, CHANGES[incident.what], incident.reason)
    if reports_data_loss(incident.what, incident.reason):
        return (Phrase("Vote continued after a loss of data"), when, CHANGES[incident.what], incident.reason)
    what = (
        Phrase("Early closing")
        if any(describe_early_closing(incident))
        else display_name(CHANGES, incident.what)
    )
    detail = _incident_detail(incident, election.manifest)
    change = election.amendments[incident.number - 1].change if incident.number else None
    if isinstance(change, HoursChange) and change.paper:
        paper = join_sentences(describe_paper_timetable(change.paper))
        if incident.hours_before == incident.hours_after:
            return (Phrase("Paper voting postponed"), when, paper, incident.reason)
        detail = join_sentences([detail, paper])
    return (what, when, detail, incident.reason)


def _incident_detail(incident: Incident, manifest: Manifest) -> Phrase:
    if incident.hours_after is not None:
        return Phrase(
            "Closing at {closes}, for connected voters until {grace}.",
            closes=DateTime(incident.hours_after.closes),
            grace=DateTime(incident.hours_after.grace_ends),
        )
    if incident.what in ("suspend", "resume"):
        return comma_separated([contest_name(manifest, contest) for contest in incident.contests])
    if incident.cause == "lost":
        return Phrase("The previous key was lost.")
    if incident.cause:
        return Phrase("The previous key was stolen.")
    if incident.what == "software":
        return Phrase("{before} replaced by {after}", before=incident.before[:40], after=incident.after[:40])
    return Phrase("Replaces election {id}.", id=incident.before[:16])


def closing_sections(reading: RecordContents) -> Iterator[Section]:
    """Yield the sections that end each chapter of the minutes: observations, then signatures.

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
            else "The committee has added nothing."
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

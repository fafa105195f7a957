# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of the minutes on incidents and changes, for the whole election or for one contest.

BAK-24: The minutes list the amendment that lifts a halt (BAK-7) among the incidents, with its reason.

Spec: DOC-5
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final, get_args

from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record.amendments import HoursChange, reports_data_loss
from evote._core.record.operations_audit_log import ChannelChange, Event, translate_event_detail
from evote._core.record.reseal_and_amendment_incidents import Incident, incidents, incidents_of, suspensions
from evote._core.record.sealed_election_data import PublicElection
from evote.office.documents.building_blocks import (
    Block,
    Cell,
    Column,
    DateTime,
    Paragraph,
    Table,
    Value,
    prose,
)
from evote.office.documents.identifier_display_names import CHANGES, comma_separated, display_name
from evote.office.documents.paper_minutes import describe_paper_timetable
from evote.office.documents.question_text import contest_name, join_sentences
from evote.office.documents.record_reader import RecordContents
from evote.office.documents.voting_options_text import describe_abandonment, describe_early_closing
from evote.phrases import Phrase

_LATE_SECONDS: Final = 300  # a shorter delay in opening shows in the times, and is no incident
_OTHER_SOFTWARE: Final = re.compile(r"(Closed|Counted) by other software, .+ [0-9a-f]{16}\.")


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
    papers = [each.minutes.paper for each in reading.contests if contest in ("", each.contest.id)]
    if any(paper and len(paper.acts) > 1 for paper in papers):
        yield prose("The paper count was corrected. The note on the result says what changed, and why.")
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

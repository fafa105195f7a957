# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes' sentences on the voting options that were sealed, and on how the vote ended.

Spec: DOC-4, MAN-20
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.model import Election
from evote._core.manifest.voting_options import describe_period
from evote._core.record.reseal_and_amendment_incidents import Incident, incidents
from evote.office.documents.building_blocks import DateTime
from evote.office.documents.record_reader import RecordContents
from evote.phrases import Phrase


def describe_options_used(election: Election) -> Iterator[Phrase]:
    """Yield a sentence for each sealed option that bears on what the result proves."""
    if election.sign_in:
        yield Phrase("Voters signed in by their personal link alone: whoever had the link could vote.")
    if election.ballot_audit is False:
        yield Phrase("Voters were not offered a ballot audit on a second device.")
    if election.shuffled_names:
        yield Phrase(
            "Each voter saw individual candidates in a random order, unless their order was drawn by lot. In these "
            "minutes, the order of the ballot is the sealed one."
        )
    if election.checking_minutes:
        yield Phrase(
            "The rules gave electors {period} to check the closed box before the count. The public record cannot "
            "prove that the trustees waited.",
            period=describe_period(election.checking_minutes),
        )


def describe_ending(reading: RecordContents) -> Iterator[Phrase]:
    """Yield a sentence for each early closing, and for each declaration of abandonment that the count overrode."""
    for incident in incidents(reading.election):
        yield from describe_early_closing(incident)
    yield from describe_abandonment(reading)


def describe_early_closing(incident: Incident) -> Iterator[Phrase]:
    """Yield a sentence if this incident brought the closing forward."""
    before, after = incident.hours_before, incident.hours_after
    if before and after and after.closes < before.closes:
        yield Phrase(
            "The closing was brought forward from {before} to {after}.",
            before=DateTime(before.closes),
            after=DateTime(after.closes),
        )


def describe_abandonment(reading: RecordContents) -> Iterator[Phrase]:
    """Yield a sentence for each declaration of abandonment; a record that has minutes was counted after it."""
    for event in reading.events:
        if event.operation == "abandoned":
            yield Phrase(
                "On {time} the organiser declared the vote abandoned (“{reason}”). That declaration is not binding, "
                "and the votes were counted afterwards.",
                time=DateTime(event.time),
                reason=event.reason,
            )

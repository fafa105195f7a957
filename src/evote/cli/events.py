# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote events`: printing the log of operations."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import click

from evote._core.record import paths
from evote._core.record.operations_audit_log import Event, translate_event_detail
from evote.cli.hosted.address import Place, record_argument
from evote.cli.hosted.site import opened_place
from evote.cli.terminal.console import console, format_time, say_json
from evote.cli.terminal.i18n import translated
from evote.cli.terminal.options import json_option
from evote.errors import StateError
from evote.phrases import Phrase, printable
from evote.storage.election.operations_journal import Journal, read_chain
from evote.storage.election.packed_record import open_if_packed
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file


def _events_in(folder: Location) -> Iterator[Event]:
    """Yield the events in the log of operations, read from an election folder or a published record."""
    if ElectionFolder(folder).is_office:
        yield from Journal(ElectionFolder(folder).private).events()
        return
    if not is_file(folder / paths.SEAL):
        raise StateError(
            "{folder} is neither an election folder nor a record.", folder=printable(folder), check="ACT-1"
        )
    for event, _ in read_chain(folder / paths.EVENTS):
        yield event


@click.command()
@record_argument
@json_option
def events(folder: Place, *, as_json: bool) -> None:
    """Print what was done on the system, by whom, when and why, from an election folder, a record or a vote's URL.

    This checks the chain; evote verify checks that a record's events match its log.

    Example: evote events election
    """
    with opened_place(folder) as place:
        found = list(_events_in(open_if_packed(place))) if isinstance(place, Path) else place.events()
    if as_json:
        say_json({"events": [event.model_dump(mode="json") for event in found]})
        return
    for event in found:
        reason = translated(" Reason: {reason}", reason=event.reason) if event.reason else ""
        detail = translated(Phrase("{detail}", detail=translate_event_detail(event.detail, format_time)))
        line = f"{event.number:>6}  {format_time(event.time)}  {event.operation}, {event.actor}. {detail}{reason}"
        console.print(line.rstrip(), markup=False)

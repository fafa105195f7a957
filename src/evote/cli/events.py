# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote events`: the log of operations."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import click

from evote.board.operations_journal import Journal, read_chain
from evote.board.record_folder import ElectionFolder
from evote.cli.terminal.console import console, moment, say_json
from evote.cli.terminal.i18n import spoken_text
from evote.cli.terminal.options import A_FOLDER, json_option
from evote.errors import StateError
from evote.phrases import Phrase, printable
from evote.record import layout
from evote.record.event_translation import read_detail
from evote.record.events import Event
from evote.storage.files import is_file


def _events_in(folder: Path) -> Iterator[Event]:
    """Yield the events of an election folder, or of a record."""
    if ElectionFolder(folder).is_office:
        yield from Journal(ElectionFolder(folder).private).events()
        return
    if not is_file(folder / layout.SEAL):
        raise StateError(
            "{folder} is neither an election folder nor a record.", folder=printable(folder), check="ACT-1"
        )
    for event, _ in read_chain(folder / layout.EVENTS):
        yield event


@click.command()
@click.argument("folder", metavar="DIR|RECORD", type=A_FOLDER)
@json_option
def events(folder: Path, *, as_json: bool) -> None:
    """Print what was done on the system, by whom, when and why, from an election folder or a record.

    This checks the chain; evote verify checks that a record's events match its log.

    Example: evote events election
    """
    found = list(_events_in(folder))
    if as_json:
        rows = [one.model_dump(mode="json") for one in found]
        say_json({"events": rows})
        return
    for one in found:
        reason = spoken_text(" Reason: {reason}", reason=one.reason) if one.reason else ""
        detail = spoken_text(Phrase("{detail}", detail=read_detail(one.detail, moment)))
        line = f"{one.number:>6}  {moment(one.time)}  {one.operation}, {one.actor}. {detail}{reason}"
        console.print(line.rstrip(), markup=False)

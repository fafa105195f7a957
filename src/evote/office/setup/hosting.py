# SPDX-License-Identifier: GPL-3.0-or-later
"""A folder whose election is meant for a site's database, and so is never sealed in that folder.

Spec: BBD-24
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.draft import Draft
from evote._core.manifest.regime import regime_of
from evote._core.record import paths
from evote.errors import StateError
from evote.notices import notice
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import SEAL, ActsFolder
from evote.storage.election.hosting_note import (
    HostingNote,
    read_hosting_note,
    remove_hosting_note,
    write_hosting_note,
)
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location


def plan_hosting(directory: Location, url: str) -> None:
    """Note that an election will be hosted at a URL; for "", that it stays in its folder after all."""
    note = read_hosting_note(directory)
    if note and note.source:  # even after a failure, a database may have the key
        if url != note.url:
            raise _hosted_error(directory, note)
    elif url:
        verify_unsealed(directory)
        write_hosting_note(directory, HostingNote.make(url=url))
        for limit in describe_database_limits(read_draft(directory)):
            notice("{remark}", remark=limit)
    else:
        remove_hosting_note(directory)


def describe_database_limits(draft: Draft) -> Iterator[Phrase]:
    """Say what a site's database does not give a statutory election."""
    if regime_of(draft).is_statutory:
        yield Phrase(
            "A statutory election may need more than a site's database gives. It has the register and the ballot box "
            "together. The voting site keeps them apart."
        )


def verify_unsealed(directory: Location) -> None:
    """Refuse to give a board a key that would then serve two elections."""
    if ElectionFolder(directory).record.has(paths.SEAL) or ActsFolder(directory).has(SEAL):
        raise StateError(
            "This election is sealed in its folder, or proposed for that. A board needs a new folder and a new "
            "key.",
            check="RMT-22",
        )


def verify_stays_in_folder(directory: Location) -> None:
    """Refuse to seal an election that is meant for a database."""
    note = read_hosting_note(directory)
    if note and note.source:
        raise _hosted_error(directory, note)
    if note:
        raise StateError(
            "This election is meant for {url}, where its trustees will seal it. Run: evote host {directory}. To keep "
            "it in its folder instead, run: evote setup {directory} --no-host",
            url=note.url,
            directory=directory,
            check="BBD-24",
        )


def _hosted_error(directory: Location, note: HostingNote) -> StateError:
    return StateError(
        "This election was handed to {url}, and its key must serve no other vote. See: evote status {directory}",
        url=note.url,
        directory=directory,
        check="BBD-24",
    )

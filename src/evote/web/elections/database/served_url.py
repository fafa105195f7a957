# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether any request has ever reached the votes. A wrong mount or proxy answers 404 without evote's knowing."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from hashlib import sha256
from typing import Final

from evote.errors import EvoteError
from evote.phrases import Phrase
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.table import SqlTable
from evote.web.elections.database.stage import Stage
from evote.web.elections.site_settings import ORGANISER

EXPECTS_NOTE: Final = "expects-served"
"""A row of each new vote. One of release 0.7.0 lacks it, and may have been served by workers that left no note."""
_SOON_SECONDS: Final = 86_400


def _place(database: Database, url: str) -> tuple[SqlTable, str]:
    return SqlTable(database, "", "served"), sha256(url.encode()).hexdigest()[:16]


def note_served(database: Database, url: str) -> None:
    """Note, unless that is known, that a worker answers at this url."""
    table, row = _place(database, url)
    if row not in table:
        with database.begin(takes_lock=False):  # of two at once, one may fail
            table.insert(row, b"")


def organiser_page(stage: Stage) -> str:
    """Return the address of a vote's page for staff, once any has been served: only the workers know of the pages."""
    url = f"{stage.votes.settings.url}/{ORGANISER}"
    table, row = _place(stage.rows.database, url)
    with suppress(EvoteError):  # the organiser is told of that very failure
        return f"{url}/{stage.name}/" if row in table else ""
    return ""


def unserved_sentences(stage: Stage) -> Iterator[Phrase]:
    """Yield a sentence if trustees or voters need the pages of a vote that has not ended, and none was ever served."""
    settings = stage.votes.settings
    table, row = _place(stage.rows.database, settings.url)
    if settings.is_trial or row in table or EXPECTS_NOTE not in stage.rows.plain:
        return
    draft = stage.draft
    if not draft.policy.is_server_held or settings.clock() >= draft.timetable.opens - _SOON_SECONDS:
        yield Phrase(
            "No request has reached the votes yet. Open {address} once. If it is not found, mount the votes at that "
            "path, and have the proxy pass the whole path on.",
            address=f"{settings.url}/{stage.name}/",
        )

# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote whose rows are damaged can never end, and must still be erasable once the time for appeals is over.

Spec: BBD-21
"""

from __future__ import annotations

import secrets
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from evote._core.record.sealed_election_data import PublicElection
from evote.board.api import context_of
from evote.board.integrity import verify_whole
from evote.board.tables import LOCK
from evote.errors import REFUSALS, EvoteError, StateError
from evote.office.archive.hold import verify_no_hold_in
from evote.office.archive.purge import APPEAL_DAYS
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.named_votes import VoteEntry, VoteRows
from evote.web._board.results import record_of
from evote.web.elections.database.erasures import note_erasure
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.stage import Stage

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes

_NO_DAMAGE: Final = ("BBD-11", "BBD-21", "BRD-17", "GAP-1")
"""The rules of the errors that say nothing of the rows: the database, the key, another process, the url."""


def is_damaged(stage: Stage) -> bool:
    """Tell whether a vote cannot be read or advanced, although the database answers and its key is there."""
    try:
        stage.check()
        stage.own_status()
        # This takes long, so it is not done for a vote that could not be erased yet anyway.
        if isinstance(stage, OnBoard) and stage.votes.settings.clock() >= end_of_appeals(stage.rows):
            verify_whole(context_of(stage.board))
            stage.advance("program")
    except EvoteError as error:  # the caller raises its own refusal unless this is damage
        return error.check not in _NO_DAMAGE
    return False


def readable_election(rows: VoteRows) -> PublicElection | None:
    """Return a vote's election as its record has it, unless that is damaged too."""
    with suppress(*REFUSALS):
        election = record_of(rows.public).election()
        list(election.course())  # verifies the amendments
        return election
    return None


def closing_time(rows: VoteRows) -> int:
    """Return the closing time in force, or else the planned one."""
    election = readable_election(rows)
    return election.timetable.closes if election else rows.entry.closes


def end_of_appeals(rows: VoteRows) -> int:
    """Return from when a vote that cannot end may be erased."""
    return closing_time(rows) + (APPEAL_DAYS * 86_400 if rows.entry.mode == "REAL" else 0)


def verify_appeals_over(rows: VoteRows, now: float) -> None:
    """Refuse to delete a real vote that cannot be opened, while it may still be needed."""
    if now < end_of_appeals(rows):
        raise StateError(
            "The vote {name} is damaged, or no key of this site opens it. It can be deleted from {days} days after its "
            "closing time; until then, look for a good copy or for its key.",
            name=rows.name,
            days=APPEAL_DAYS,
            check="BBD-21",
        )


def delete_unlisted(votes: DatabaseVotes, database: Database, name: str) -> None:
    """Delete a vote whose entry in the list is damaged. Its record says whether it is real, and when it closes."""
    entry = VoteEntry.make(id=secrets.token_bytes(32), stage="board", mode="TEST", closes=0)
    rows, now = VoteRows(database, name, entry, ()), votes.settings.clock()
    if (election := readable_election(rows)) and election.manifest.mode == "REAL":
        rows.entry = entry.replace(mode="REAL")
        verify_appeals_over(rows, now)
    with database.begin():
        rows.private[LOCK] = b""
        verify_no_hold_in(rows.private)
        note_erasure(rows, now)
        rows.delete()

# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating a vote in a database, from Python or from a commissioner's folder. One transaction writes all of it.

Spec: BBD-20, BBD-24, RMT-22
"""

from __future__ import annotations

import json
import secrets
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from evote._folder.hosting_note import HostingNote, read_hosting_note, write_hosting_note
from evote._readers.roll.prepared_roll import PreparedRoll
from evote._sql_board.api import create_table
from evote._sql_board.database import Database
from evote._sql_board.named_votes import Superseded, VoteEntry, VoteRows, read_entry
from evote._sql_board.row_folder import RowFolder
from evote._sql_board.used_keys import owner_of
from evote.board.features import verify_board_can_hold
from evote.board.tables import RECORD
from evote.box.shared_box_resources import roll_with_units
from evote.errors import EvoteError, ParameterError, StateError, StorageError, about_argument
from evote.languages import using_zone
from evote.manifest import Draft
from evote.office.organiser_api import Office
from evote.office.remote.exchange import Exchange
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.stored_state import mark_hosted
from evote.record import paths
from evote.record.roll import RegisteredVoter
from evote.storage.file_location_type import Location, StoragePath
from evote.web.elections.database.preparation import NewBoard, PreparedVote, roll_bytes
from evote.web.elections.database.stage import ACCOUNTS, DRAFT, NAMES, ROLL
from evote.web.elections.setup.arguments import checked_draft
from evote.web.elections.setup.change import carry_decisions
from evote.web.elections.trustee_accounts import note_policy, read_accounts
from evote.web.elections.vote import fill_and_submit
from evote.web.elections.votes import Prepare, name_taken_error

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes

_Write = Callable[[], None]


def create_vote(
    votes: DatabaseVotes,
    name: str,
    draft: Draft,
    roll: PreparedRoll | None,
    attachments: Mapping[str, bytes],
    prepare: Prepare,
) -> None:
    """Stage a vote in memory, and store it."""
    if roll is None:
        raise ParameterError("A vote in a database needs its voters when it is created.", argument="voters")
    rows = _new_rows(votes, name, draft, VoteEntry.make(**_entry_fields(draft), stage="preparation"))
    if votes.has(name):
        raise name_taken_error(name)
    _commit(rows, _stage(votes, rows, draft, roll, attachments, prepare))


def host_folder(votes: DatabaseVotes, name: str, office: Office[Location], *, again: bool) -> bool:
    """Store a folder's election, in place of the one that it has stored before; False if that one is sealed by now."""
    folder, draft = office.folder, office.draft
    note = read_hosting_note(folder) or HostingNote.make(url="", source=secrets.token_bytes(16))
    facts = Snapshot(folder, votes.settings.clock())
    has_key = facts.dealt_keys is not None
    entry = VoteEntry.make(
        **_entry_fields(draft), stage="board" if has_key else "preparation", source=note.source
    )
    rows = _new_rows(votes, name, draft, entry)

    # 1. A key has one board: an empty second one would give voters a second receipt.
    former = votes.stage(name)
    if former and former.rows.entry.source != note.source:
        raise name_taken_error(name)
    if former and _is_sealed(former.rows):
        return False
    was_listed = (
        facts.dealt_keys and votes.database() and owner_of(rows.database, facts.dealt_keys) == rows.origin
    )
    if not (former or again) and (note.is_hosted or was_listed):
        raise StateError(
            "This election has been hosted before, and this database does not have it under this name. Check the "
            "database's address and the URL. To start the vote again, add --again: any ballots are then lost.",
            check="BBD-24",
        )

    # 2. Every check of the sealing, or of the submission.
    if has_key:
        write = _with_tested_key(votes, rows, office)
    else:
        roll = PreparedRoll(roll_with_units(office.voters(), draft))
        checked_draft(votes.settings, draft)
        write = _stage(
            votes,
            rows,
            draft,
            roll,
            office.attachments(),
            lambda vote: carry_decisions(folder, vote.office.folder),
        )

    # 3. The mark comes first, by which a call that is repeated after a crash knows its vote.
    note = note.replace(url=f"{votes.settings.url}/{name}")
    write_hosting_note(folder, note)
    if not _commit(rows, write, former.rows if former else None):
        return False
    write_hosting_note(folder, note.replace(is_hosted=True))
    return True


def _entry_fields(draft: Draft) -> dict[str, object]:
    return {"id": secrets.token_bytes(32), "mode": draft.mode, "closes": draft.timetable.closes}


def _new_rows(votes: DatabaseVotes, name: str, draft: Draft, entry: VoteEntry) -> VoteRows:
    """Refuse what this site could not take to the end, and return the rows that a vote will have."""
    with about_argument("draft"):
        verify_board_can_hold(draft)
    if not votes.settings.key.keys:
        raise StateError(
            "A vote in a database needs the site's key, in EVOTE_KEY or the argument key. Make it once, with "
            "`openssl rand -hex 32`, and keep it out of the database and its backups.",
            argument="key",
            check="BBD-21",
        )
    if draft.mode == "REAL":
        votes.verify_backups_chosen()
    database = Database(votes.address, create=True)
    if draft.mode == "REAL":
        database.verify_durable()
    rows = VoteRows(database, name, entry, votes.settings.key.keys)
    rows.generate_key()
    return rows


def _stage(
    votes: DatabaseVotes,
    rows: VoteRows,
    draft: Draft,
    roll: PreparedRoll,
    attachments: Mapping[str, bytes],
    prepare: Prepare,
) -> _Write:
    storage = RowFolder(rows)
    folder = StoragePath(storage)
    with using_zone(votes.settings.zone.key):
        Office.create(folder, draft, attachments=attachments, clock=votes.settings.clock)
        mark_hosted(folder)
        note_policy(folder, draft.policy)
        staged = PreparedVote(votes, rows, storage, is_staged=True)
        fill_and_submit(staged, roll, prepare)
        staged.invite_trustees()
    draft, voters = staged.office.draft, staged.office.voters()
    with about_argument("prepare"):
        verify_board_can_hold(draft)
    rows.entry = rows.entry.replace(mode=draft.mode, closes=draft.timetable.closes)
    if draft.mode == "REAL":
        rows.database.verify_durable()
    encrypted = {**_description(folder, draft, voters), ROLL: roll_bytes(voters)}

    def write() -> None:
        storage.store()
        for row, data in encrypted.items():
            rows.write(row, data)

    return write


def _with_tested_key(votes: DatabaseVotes, rows: VoteRows, office: Office[Location]) -> _Write:
    exchange = Exchange(office.folder, clock=votes.settings.clock, key=votes.settings.key)
    board = NewBoard.of(exchange, exchange.office.propose_secret(), votes.settings.key)
    encrypted = _description(office.folder, office.draft, office.voters())

    def write() -> None:
        board.store(rows)
        for row, data in encrypted.items():
            rows.write(row, data)

    return write


def _description(folder: Location, draft: Draft, voters: Sequence[RegisteredVoter]) -> dict[str, bytes]:
    return {
        DRAFT: draft.to_bytes(),
        ACCOUNTS: read_accounts(folder).under(draft.policy).to_bytes(),
        NAMES: json.dumps({voter.id: voter.name for voter in voters}).encode(),
    }


def _is_sealed(rows: VoteRows) -> bool:
    return RECORD + paths.SEAL in rows.public


def _commit(rows: VoteRows, write: _Write, former: VoteRows | None = None) -> bool:
    """Store a vote, in place of `former` unless that has been sealed meanwhile."""
    database = rows.database
    create_table(database)
    try:
        with former.locked() if former else database.begin():
            if former and _is_sealed(former):
                return False
            if former:
                former.delete()
            rows.begin()
            write()
    except Superseded:
        raise
    except StorageError:
        entry = None
        with suppress(EvoteError):
            entry = read_entry(database, rows.name)
        if entry is None or (former and entry.id == former.entry.id):
            raise
        if entry.id != rows.entry.id:
            raise name_taken_error(rows.name) from None
        database.confirm()  # the commit has taken effect, although its answer was lost
    return True

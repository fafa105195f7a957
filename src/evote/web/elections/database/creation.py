# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating a vote in a database. One transaction writes all of it.

Spec: BBD-20, RMT-22
"""

from __future__ import annotations

import json
import secrets
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from evote._core.manifest.draft import Draft
from evote._core.record import paths
from evote._core.record.roll import RegisteredVoter
from evote.board.issuer_notes import ISSUER_NOTES
from evote.board.tables import RECORD
from evote.errors import EvoteError, ParameterError, StateError, StorageError
from evote.languages import using_zone
from evote.notices import notice
from evote.office.box.last_names import read_last_names
from evote.office.box.proxies import read_proxies
from evote.office.organiser_api import Office
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.remote.stored_state import mark_hosted
from evote.office.setup.first_round_winners import FIRST_ROUND_FILE, FirstRound
from evote.office.setup.voter_keys import read_codes
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location, StoragePath
from evote.storage.files import is_file, read_bounded
from evote.storage.sql_board.address import Creation
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.key_table import create_tables
from evote.storage.sql_board.named_votes import Superseded, VoteEntry, VoteRows, read_entry
from evote.storage.sql_board.row_folder import RowFolder
from evote.web.elections.database.preparation import PreparedVote, roll_bytes
from evote.web.elections.database.served_url import EXPECTS_NOTE
from evote.web.elections.database.stage import ACCOUNTS, DRAFT, FIRST_ROUND, LAST_NAMES, NAMES, ROLL
from evote.web.elections.trustee_accounts import note_policy, read_accounts
from evote.web.elections.vote import fill_and_submit
from evote.web.elections.votes import Prepare, name_taken_error

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes

Write = Callable[[], None]


class Staged:
    """A vote that has passed its submission in memory."""

    def __init__(
        self,
        rows: VoteRows,
        storage: RowFolder,
        draft: Draft,
        voters: Sequence[RegisteredVoter],
        attachments: Mapping[str, bytes],
    ) -> None:
        self._rows, self._storage = rows, storage
        self.draft, self.voters, self.attachments = draft, voters, attachments
        self.folder = StoragePath(storage)
        self.accounts = read_accounts(self.folder).under(draft.policy)
        self.proxies = read_proxies(self.folder / "private")
        self.description = description_rows(self.folder, draft, voters)
        self._roll = roll_bytes(voters)
        self.codes = read_codes(self.folder)

    def store(self) -> None:
        """Write it as a new vote, in the caller's transaction."""
        self._storage.store()
        for row, data in {**self.description, ROLL: self._roll}.items():
            self._rows.write(row, data)
        if self.codes.keys:
            self._rows.write(ISSUER_NOTES, self.codes.notes.to_bytes())


def create_vote(
    votes: DatabaseVotes,
    name: str,
    draft: Draft,
    roll: PreparedRoll | None,
    attachments: Mapping[str, bytes],
    prepare: Prepare,
) -> None:
    """Stage a vote in memory, and store it."""
    roll = required_roll(roll)
    rows = new_rows(votes, name, draft, "preparation")
    verify_name_free(votes, name)
    commit_vote(rows, stage_vote(votes, rows, draft, roll, attachments, prepare).store)


def required_roll(roll: PreparedRoll | None) -> PreparedRoll:
    """Return the roll, if one was given."""
    if roll is None:
        raise ParameterError("A vote in a database needs its voters when it is created.", argument="voters")
    return roll


def verify_name_free(votes: DatabaseVotes, name: str) -> None:
    """Refuse the name of another vote."""
    if votes.has(name):
        raise name_taken_error(name)


def new_rows(votes: DatabaseVotes, name: str, draft: Draft, stage: str, source: bytes = b"") -> VoteRows:
    """Refuse what this site could not take to the end, and return the rows that a vote will have."""
    verify_site(votes, draft)
    return unstored_rows(votes, name, draft, stage, source, create=True)


def verify_site(votes: DatabaseVotes, draft: Draft) -> None:
    """Refuse a vote for which the site lacks the key, backups or TLS."""
    if not votes.settings.key.keys:
        raise StateError(
            "A vote in a database needs the site's key, in EVOTE_KEY or the argument key. Make it once, with "
            "`openssl rand -hex 32`, and keep it out of the database and its backups.",
            argument="key",
            check="BBD-21",
        )
    votes.scheduler.set_clock()
    if votes.scheduler.heartbeat.lacks_own_key():
        raise StateError(
            "This database's scheduler does not have the first key of this EVOTE_KEY, so it could not open the "
            "vote. Give both the same key. If it has just been changed, restart the scheduler first.",
            argument="key",
            check="BBD-21",
        )
    if draft.mode == "REAL":
        votes.verify_ready()


def unstored_rows(
    votes: DatabaseVotes, name: str, draft: Draft, stage: str, source: bytes = b"", *, create: Creation
) -> VoteRows:
    """Return the rows that a vote will have, unless the database could lose them."""
    database = Database(votes.address, create=create)
    try:
        database.verify_durable()
    except ParameterError as error:
        if draft.mode == "REAL":
            raise
        # Or a trial would promise what is then refused.
        notice("{refusal} This test election is accepted.", refusal=error.phrase)
    entry = VoteEntry.make(
        id=secrets.token_bytes(32), stage=stage, mode=draft.mode, closes=draft.timetable.closes, source=source
    )
    rows = VoteRows(database, name, entry, votes.settings.key.keys)
    rows.generate_key()
    return rows


def stage_vote(
    votes: DatabaseVotes,
    rows: VoteRows,
    draft: Draft,
    roll: PreparedRoll | None,
    attachments: Mapping[str, bytes],
    prepare: Prepare,
) -> Staged:
    """Prepare and submit a vote in memory."""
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
    rows.entry = rows.entry.replace(mode=draft.mode, closes=draft.timetable.closes)
    if draft.mode == "REAL":
        rows.database.verify_durable()
    return Staged(rows, storage, draft, voters, staged.office.attachments())


def description_rows(folder: Location, draft: Draft, voters: Sequence[RegisteredVoter]) -> dict[str, bytes]:
    """Return the encrypted rows that a vote keeps until its file is closed."""
    winners = folder / FIRST_ROUND_FILE
    return {
        **({FIRST_ROUND: read_bounded(winners, FirstRound.max_bytes)} if is_file(winners) else {}),
        DRAFT: draft.to_bytes(),
        ACCOUNTS: read_accounts(folder).under(draft.policy).to_bytes(),
        NAMES: json.dumps({voter.id: voter.name for voter in voters}).encode(),
        LAST_NAMES: json.dumps(read_last_names(ElectionFolder(folder).private)).encode(),
    }


def is_sealed(rows: VoteRows) -> bool:
    """Tell whether a vote's seal is in force."""
    return RECORD + paths.SEAL in rows.public


def commit_vote(rows: VoteRows, write: Write, former: VoteRows | None = None) -> bool:
    """Store a vote, in place of `former` unless that has been sealed meanwhile."""
    database = rows.database
    create_tables(database)
    if former:  # a transaction belongs to one `Database`
        former = VoteRows(database, former.name, former.entry, ())
    try:
        with former.locked() if former else database.begin():
            if former and is_sealed(former):
                return False
            if former:
                former.delete()
            rows.begin()
            rows.plain.insert(EXPECTS_NOTE, b"")
            write()
    except Superseded:
        raise
    except StorageError:
        entry = None
        with suppress(EvoteError):  # the first error is raised below
            entry = read_entry(database, rows.name)
        if entry is None or (former and entry.id == former.entry.id):
            raise
        if entry.id != rows.entry.id:
            raise name_taken_error(rows.name) from None
        database.confirm()  # the commit has taken effect, although its answer was lost
    return True

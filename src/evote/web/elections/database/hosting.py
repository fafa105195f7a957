# SPDX-License-Identifier: GPL-3.0-or-later
"""Storing the election of a commissioner's folder as a vote in a database.

Run again, it replaces the vote that has the folder's mark until its seal is in force, and afterwards needs a reason.

Spec: BBD-24, RMT-22
"""

from __future__ import annotations

import secrets
from contextlib import nullcontext
from typing import Literal

from evote._core.manifest.draft import Draft
from evote.board.api import context_of
from evote.errors import StateError
from evote.notices import collect_notices, notice
from evote.office.box.last_names import read_last_names
from evote.office.box.proxies import read_proxies
from evote.office.box.shared_box_resources import roll_with_units
from evote.office.organiser_api import Office
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.remote.exchange import Exchange
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.submission import report_findings, verify_set_up
from evote.office.setup.board_secret import propose_secret
from evote.office.setup.hosting import verify_unsealed
from evote.office.setup.voter_keys import copy_codes, read_codes
from evote.software import software_for_database
from evote.storage.election.hosting_note import HostingNote, read_hosting_note, write_hosting_note
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.sql_board.named_votes import VoteRows
from evote.storage.sql_board.used_keys import owner_of
from evote.web.elections.database import creation
from evote.web.elections.database.change import change_vote
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.preparation import NewBoard, Preparation
from evote.web.elections.database.proxies import replace_in_folder
from evote.web.elections.database.stage import Stage
from evote.web.elections.database.votes import DatabaseVotes
from evote.web.elections.database.voting_codes import add_notes, follow_folder, stored_codes
from evote.web.elections.setup.arguments import checked_draft, verify_own_ids, verify_own_origin
from evote.web.elections.setup.change import carry_decisions
from evote.web.elections.vote import Vote
from evote.web.elections.votes import name_taken_error

Outcome = Literal["created", "replaced", "restarted", "sealed", "resealed", "renamed"]
"""A vote is `restarted` if the database had lost it. One that is `sealed` was left as it is, and one
that is `renamed` has only taken the folder's names of voters."""


def host_folder(
    votes: DatabaseVotes, name: str, office: Office[Location], *, again: bool, reason: str = ""
) -> Outcome:
    """Store a folder's election, in place of the one that it has stored before. A sealed one needs a reason."""
    folder, url = office.folder, f"{votes.settings.url}/{name}"
    note = read_hosting_note(folder) or HostingNote.make(url=url)
    note = note.replace(source=note.source or secrets.token_bytes(16))
    hosted = note.replace(url=url, is_hosted=True)

    # 1. The name is free, or this folder's.
    stage = votes.stage(name)
    former = stage.rows if stage else None
    if former and former.entry.source != note.source:
        raise name_taken_error(name)
    if former and creation.is_sealed(former):
        write_hosting_note(folder, hosted)
        return _change(votes, name, office, reason) if reason else "sealed"
    if former and not (former.has_site_key() or again):
        raise StateError(
            "EVOTE_KEY does not open the vote that this folder has hosted, so nothing was replaced. Set it as on the "
            "site. If it is the first run that had the wrong key, add --again.",
            check="BBD-21",
        )

    # 2. A key has one board: an empty second one would give voters a second receipt.
    facts = Snapshot(folder, office.clock())
    keys = facts.dealt_keys
    database = votes.database()
    is_listed = bool(keys and database and owner_of(database, keys) == f"vote {name}")
    is_lost = not former and (note.is_hosted or is_listed)
    if is_lost and not again:
        raise StateError(
            "This election has been hosted before, and this database does not have it under this name. Check "
            "EVOTE_DATABASE and the URL. To start the vote again, add --again: any ballots are then lost.",
            check="BBD-24",
        )

    # 3. Every check of the sealing, or of the submission.
    _verify_ready(office, facts)
    verify_own_origin(votes, name, office.draft)
    # A letter that only the vote knows to be lost must not become valid again.
    if office.draft.issuer and isinstance(stage, (OnBoard, Preparation)) and stage.rows.has_site_key():
        add_notes(office, stored_codes(stage).notes)
    rows = creation.new_rows(votes, name, office.draft, "board" if keys else "preparation", note.source)
    write = _with_tested_key(votes, rows, office) if keys else _without_key(votes, rows, office)

    # 4. The mark comes first, by which a call that is repeated after a crash knows its vote.
    write_hosting_note(folder, note if note.is_hosted else note.replace(url=url))
    is_stored = creation.commit_vote(rows, write, former)
    write_hosting_note(folder, hosted)
    if not is_stored:
        return "sealed"
    if former:
        return "replaced"
    return "restarted" if is_lost else "created"


def _change(votes: DatabaseVotes, name: str, office: Office[Location], reason: str) -> Outcome:
    """Give a sealed vote the folder's draft and roll. It keeps its key and its links."""
    facts = Snapshot(office.folder, office.clock())
    keys = facts.dealt_keys
    _verify_ready(office, facts)

    if office.proxies() != votes.vote(name).proxies():  # the folder's would undo a voter's revocation
        notice(
            "The vote keeps its own proxies, which differ from this folder's. See them with: evote proxies show "
            "{directory}",
            directory=office.folder,
        )

    def prepare(vote: Vote) -> None:
        carry_decisions(office.folder, vote.office.folder)
        follow_folder(office.folder, vote.office)

    def change(stage: Stage) -> bool:
        if keys and isinstance(stage, OnBoard) and keys != context_of(stage.board).secret.election.keys:
            raise StateError(
                "This folder has another key than the sealed vote. Delete that vote first.", check="KEY-8"
            )
        return change_vote(
            stage,
            office.draft,
            lambda draft: _roll_of(office, draft),
            reason,
            prepare,
            office.attachments(),
        )

    # The folder's findings have been told. Its copy has neither the key nor the roll's other columns.
    with collect_notices(alone=True) if keys else nullcontext():
        return "resealed" if votes.act(name, change) else "renamed"


def _roll_of(office: Office[Location], draft: Draft) -> PreparedRoll:
    last_names = read_last_names(ElectionFolder(office.folder).private)
    return PreparedRoll(roll_with_units(office.voters(), draft), last_names=last_names)


def _verify_ready(office: Office[Location], facts: Snapshot) -> None:
    """Check the folder itself, so that a refusal advises a command, and no database is made."""
    verify_unsealed(office.folder)
    verify_own_ids(office)
    findings = verify_set_up(office, facts.draft)
    if facts.draft_keys and not facts.is_drilled:
        raise StateError(
            "This election's key has not been tested yet. Finish its ceremony first: evote ceremony {directory}",
            directory=office.folder,
            check="BBD-24",
        )
    if facts.dealt_keys:  # otherwise the submission of its copy does so
        report_findings(facts, findings)


def _with_tested_key(votes: DatabaseVotes, rows: VoteRows, office: Office[Location]) -> creation.Write:
    exchange = Exchange(office.folder, clock=votes.settings.clock, key=votes.settings.key)
    secret = propose_secret(office.folder, votes.settings.clock, software_for_database(office.draft))
    board = NewBoard.of(exchange, secret, votes.settings.key, rows)
    encrypted = creation.description_rows(office.folder, office.draft, office.voters())
    notes = read_codes(office.folder).notes

    def write() -> None:
        board.store(rows, notes)
        for row, data in encrypted.items():
            rows.write(row, data)

    return write


def _without_key(votes: DatabaseVotes, rows: VoteRows, office: Office[Location]) -> creation.Write:
    draft = checked_draft(votes.settings, office.draft)
    roll = _roll_of(office, draft)

    def prepare(vote: Vote) -> None:
        carry_decisions(office.folder, vote.office.folder)
        replace_in_folder(
            vote.office.folder, {}, read_proxies(office.folder / "private"), logged_at=votes.settings.clock()
        )
        copy_codes(read_codes(office.folder), vote.office.folder)

    return creation.stage_vote(votes, rows, draft, roll, office.attachments(), prepare).store


def is_foreign_key(votes: DatabaseVotes, name: str) -> bool:
    """Tell whether other votes need a key, and this one opens none of them. The site then probably has another."""
    stages = filter(None, (votes.stage(other) for other in votes.names() if other != name))
    opened = [stage.rows.has_site_key() for stage in stages if stage.rows.entry.stage != "closed"]
    return bool(opened) and not any(opened)

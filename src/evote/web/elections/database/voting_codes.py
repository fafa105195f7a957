# SPDX-License-Identifier: GPL-3.0-or-later
"""The issuer's keys and notes of a vote in a database. Until a board takes the notes over, they are an encrypted row.

Spec: BBD-28
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import cache
from typing import NamedTuple

from evote._core.encoding.base64url import decode_base64url
from evote._core.record.operations_audit_log import SERVICE
from evote.board.api import context_of
from evote.board.attendance import letters_of_marks
from evote.board.context import Context
from evote.board.gaps import verify_not_held
from evote.board.issuer_notes import (
    ISSUER_NOTES,
    AcceptedNotes,
    IssuerNotes,
    issuer_notes_row,
    issuer_of,
    proxies_under_notes,
    proxy_check,
    read_issuer_notes,
    receive_notes,
    received_detail,
    too_late_error,
    verify_takes_notes,
)
from evote.board.operations import step_event_rows
from evote.board.proxies import Proxies
from evote.board.stored_proxies import proxies_at, store_proxies
from evote.errors import EvoteError
from evote.office.box.proxies import read_proxies, save_proxies
from evote.office.organiser_api import Office
from evote.office.setup.voter_keys import VotingCodes, read_codes
from evote.storage.credentials.files import VoterKeys, read_notes, write_notes
from evote.storage.election.operations_journal import Journal
from evote.storage.file_location_type import Location, StoragePath
from evote.storage.sql_board.named_votes import Superseded
from evote.storage.sql_board.row_folder import RowFolder
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.preparation import Preparation, prepared_notes
from evote.web.elections.database.stage import Stage
from evote.web.elections.database.stored_roll import places_of, voters_of


def stored_codes(stage: OnBoard | Preparation) -> VotingCodes:
    """Return all that a vote has from its issuer."""
    if not (issuer := stage.plan.issuer):
        return VotingCodes(None, _read_notes(stage))
    keys = {voter: decode_base64url(slot.key) for voter, slot in places_of(stage)}
    return VotingCodes(VoterKeys(issuer, keys), _read_notes(stage))


def replace_notes(stage: OnBoard | Preparation, before: VotingCodes, after: VotingCodes) -> None:
    """Store the notes of a change that was staged with `before`. The caller holds the lock."""
    _verify_unchanged(stage, before.notes)
    if after.keys and after.notes != before.notes:
        _write_notes(stage, after.notes)


def follow_folder(folder: Location, copy: Office[Location]) -> None:
    """Give the copy of a hosted vote its folder's keys, and add the folder's notes to its own."""
    keys, notes = read_codes(folder)
    if keys or copy.draft.issuer:
        copy.import_keys(keys)
    add_notes(copy, notes)


def add_notes(office: Office[Location], notes: IssuerNotes) -> None:
    """Give an election those of the notes that its issuer has made for it."""
    draft = office.draft
    if notes.issuer == draft.issuer:
        office.accept_notes(
            write_notes({one: data for one, data in notes.parsed().items() if one.origin == draft.origin})
        )


def accept_notes(stage: Stage, data: bytes) -> AcceptedNotes:
    """Put the new notes of an untrusted `notes.csv` into force; see `Office.accept_notes`."""
    if not isinstance(stage, (OnBoard, Preparation)):
        raise too_late_error()
    plan = stage.plan
    given = read_notes(data, issuer_of(plan))

    # Every note that is in force was received.
    before = _read_notes(stage)
    named = {one for note in (*given, *before.parsed()) for one in (note.voter, note.holder)}
    voters = {voter.id: voter for voter in voters_of(stage, named)}

    def decide(stored: Proxies, open_board: Context | None = None) -> _Decision:
        @cache
        def cast_under(voter: str) -> Mapping[str, str]:
            return letters_of_marks(open_board, voter) if open_board else {}

        def marks(voter: str) -> list[bool]:
            slots = voters[voter].slots if voter in voters else ()
            return [slot.contest in cast_under(voter) for slot in slots]

        notes, result = receive_notes(
            plan.origin, before, given, marks, proxy_check(voters, plan), is_open=bool(open_board)
        )
        changed = {}
        for voter in dict.fromkeys(note.voter for note in result.accepted):
            letter, cast = notes.in_force(voter), cast_under(voter)
            own = tuple(replace(slot, letter=cast.get(slot.contest, letter)) for slot in voters[voter].slots)
            changed[voter] = replace(voters[voter], slots=own)
        kept = {giver: proxy for giver, proxy in stored.items() if giver not in changed}
        return _Decision(result, notes, kept | proxies_under_notes(voters | changed, stored))

    if isinstance(stage, OnBoard):
        return _accept_on_board(stage, before, decide)
    return _accept_in_preparation(stage, before, decide)


class _Decision(NamedTuple):
    result: AcceptedNotes
    notes: IssuerNotes
    proxies: Proxies


def _accept_on_board(
    stage: OnBoard, before: IssuerNotes, decide: Callable[[Proxies, Context | None], _Decision]
) -> AcceptedNotes:
    board = context_of(stage.board)
    with stage.rows.locked():  # each cast is clearly before or after
        _verify_unchanged(stage, before)
        verify_takes_notes(board, state := board.tables.state())
        if not state.is_opened:
            verify_not_held(state)  # it may have opened since the data that is here
        result, notes, proxies = decide(proxies_at(board, state), board if state.is_opened else None)
        if notes != before:
            store_proxies(board, state, proxies)
            _write_notes(stage, notes)
        if detail := received_detail(result):
            board.tables.take_step(board.tables.state(), step_event_rows(board, "notes-received", detail))
    with suppress(EvoteError):  # the notes are in force, and the next pass does the same
        stage.organiser.look_for_gaps()  # so that this process would notice their loss
    return result


def _accept_in_preparation(
    stage: Preparation, before: IssuerNotes, decide: Callable[[Proxies], _Decision]
) -> AcceptedNotes:
    def revise(folder: RowFolder) -> _Decision:
        private = StoragePath(folder) / "private"
        decision = decide(read_proxies(private))
        save_proxies(private, decision.proxies.values())
        if detail := received_detail(decision.result):
            Journal(private).record(
                "notes-received", actor=SERVICE, now=stage.votes.settings.clock(), detail=detail
            )
        return decision

    def commit(folder: RowFolder, decision: _Decision) -> None:
        _verify_unchanged(stage, before)
        folder.store()
        _write_notes(stage, decision.notes)

    return stage.folders.run(revise, commit).result


def _verify_unchanged(stage: OnBoard | Preparation, notes: IssuerNotes) -> None:
    if _read_notes(stage) != notes:
        raise Superseded


def _read_notes(stage: OnBoard | Preparation) -> IssuerNotes:
    if isinstance(stage, OnBoard):
        return read_issuer_notes(context_of(stage.board))
    return prepared_notes(stage.rows, stage.draft)


def _write_notes(stage: OnBoard | Preparation, notes: IssuerNotes) -> None:
    if isinstance(stage, OnBoard):
        board = context_of(stage.board)
        board.tables.take_step(board.tables.state(), issuer_notes_row(board.slot_key, notes))
    else:
        stage.rows.write(ISSUER_NOTES, notes.to_bytes())

# SPDX-License-Identifier: GPL-3.0-or-later
"""Changing a vote in a database before it opens. It is staged as a new one is, and one transaction then stores it.

Spec: BBD-26
"""

from __future__ import annotations

import json
import secrets
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from evote._core.manifest.draft import Draft
from evote._core.record.operations_audit_log import Event
from evote._core.record.roll import RegisteredVoter
from evote._core.record.sealed_election_data import PublicElection, verify_not_cancelled
from evote.board.api import context_of, identity_of
from evote.board.gaps import verify_not_held
from evote.board.operations import event_rows
from evote.board.proxies import Proxies
from evote.board.sealing import propose_another_seal, read_attachments
from evote.errors import ParameterError, StateError
from evote.keys.draft_sealing import propose_next_seal
from evote.keys.sealed_election import without_attachments
from evote.office.archive.hold import verify_no_hold_in
from evote.office.box.proxies import save_proxies
from evote.office.box.shared_box_resources import roll_with_units
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.remote import submission
from evote.office.remote.snapshot import Snapshot
from evote.office.setup.candidate_list_editing import profession_files
from evote.office.setup.voter_keys import VotingCodes, copy_codes
from evote.office.setup.voter_numbers import reload_of
from evote.office.setup.weight_consent import note_consent
from evote.software import software_for_database
from evote.storage.election.operations_journal import Journal
from evote.storage.sql_board.named_votes import Superseded, VoteRows
from evote.storage.sql_board.row_folder import RowFolder
from evote.web.elections.database import creation, proxies
from evote.web.elections.database.closed_file import file_closed_error
from evote.web.elections.database.near_misses import forget_near_misses
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.preparation import Preparation, PreparedVote, roll_bytes
from evote.web.elections.database.stage import DRAFT, LAST_NAMES, NAMES, ROLL, SECRET, Stage
from evote.web.elections.database.stored_roll import voters_of
from evote.web.elections.database.voting_codes import replace_notes, stored_codes
from evote.web.elections.proxies import with_next_names
from evote.web.elections.setup import change
from evote.web.elections.setup.arguments import finish_setup, verify_own_origin
from evote.web.elections.vote import Vote
from evote.web.elections.votes import Prepare

NextRoll = Callable[[Draft], PreparedRoll | None]
"""Given the next draft, returns the new roll; None keeps the present one."""


class _Before(NamedTuple):
    """What the vote had when its copy was made. The change starts again if the proxies or the notes differ since."""

    voters: list[RegisteredVoter]
    proxies: Proxies
    codes: VotingCodes


def change_vote(
    stage: Stage,
    draft: Draft | None,
    next_roll: NextRoll,
    reason: str,
    prepare: Prepare,
    attachments: Mapping[str, bytes] | None = None,
    *,
    dry_run: bool = False,
) -> bool:
    """Give a vote another draft or roll, and tell whether it must be sealed again. A refusal changes nothing."""
    if not isinstance(stage, (OnBoard, Preparation)):
        raise file_closed_error(stage.name)
    votes, present = stage.votes, stage.accounts.attached_to(stage.draft)
    if isinstance(stage, OnBoard):
        _verify_changeable(stage)
    change.verify_reason(reason)

    # A key belongs to its trustees, so consent to a server-held one cannot help here.
    draft = change.next_draft(votes.settings, present, draft, accept_server_key=True)
    _verify_same_key(stage, draft)
    if draft.origin != present.origin:
        verify_own_origin(votes, stage.name, draft)
    in_force, planned, unchanged = _in_force(stage), draft, stage.draft
    if isinstance(stage, OnBoard):
        # The stored draft keeps the planned hours, so that the host's own draft never undoes an extension.
        election = in_force or context_of(stage.board).secret.election
        draft, unchanged = (change.with_extension(one, stage.draft, election) for one in (draft, unchanged))
    before = _Before(voters_of(stage), proxies.proxies_in(stage), stored_codes(stage))
    new_roll = next_roll(draft)
    roll = new_roll or replace(
        change.present_roll(before.voters, present, draft), last_names=stage.read_names()[1]
    )

    scratch = VoteRows(stage.rows.database, stage.name, stage.rows.entry, ())
    scratch.generate_key()
    files = _attachments(stage, draft) if attachments is None else attachments
    staged = creation.stage_vote(
        votes, scratch, draft, roll, files, partial(_prepare_copy, stage, before, roll, prepare)
    )
    _verify_same_key(stage, staged.accounts.attached_to(staged.draft))  # `prepare` may have changed it
    if dry_run:
        return False

    imported = Journal(staged.folder / "private").last("roll-imported") if new_roll else None
    is_same = staged.draft == unchanged and _rights(staged.voters) == _rights(before.voters)
    is_same = is_same and staged.codes.keys == before.codes.keys
    if isinstance(stage, Preparation):
        _submit_again(stage, staged, before, imported)
    elif is_same:  # no seal holds a name or a proxy
        with stage.rows.locked():
            _verify_changeable(stage)
            _carry_to_board(stage, staged, before, imported)
            _store(stage, {row: staged.description[row] for row in (NAMES, LAST_NAMES)}, staged.draft)
    else:
        if staged.draft.timetable == draft.timetable:
            paper = planned.paper if staged.draft.paper == draft.paper else staged.draft.paper
            staged.description[DRAFT] = staged.draft.replace(
                timetable=planned.timetable, paper=paper
            ).to_bytes()
        _seal_again(stage, staged, before, imported, reason, in_force)
    return not is_same


def _prepare_copy(stage: Stage, before: _Before, roll: PreparedRoll, prepare: Prepare, vote: Vote) -> None:
    folder = vote.office.folder
    if before.proxies:
        renamed = with_next_names(before.proxies, reload_of(folder, before.voters, roll))
        save_proxies(folder / "private", renamed.values())
    note_consent(folder, stage.draft, before.voters)  # the present weights have passed a submission
    change.copy_files(stage.first_round, folder)
    copy_codes(before.codes, folder)
    finish_setup(vote, prepare, submit=False)
    prepared = Snapshot(folder, vote.office.clock())
    if prepared.state.hold or prepared.meeting:  # only the copy's draft, roll and files are kept
        raise ParameterError(
            "A change cannot hold the opening or open a key meeting. Do that on the vote itself.",
            argument="prepare",
            check="BBD-26",
        )


def _in_force(stage: Stage) -> PublicElection | None:
    """Return the election with its amendments, if a seal is in force."""
    if not isinstance(stage, OnBoard):
        return None
    board = context_of(stage.board)
    return board.tables.reading(lambda state: board.election_at(state) if state.election else None)


def _verify_changeable(stage: OnBoard) -> None:
    state = context_of(stage.board).tables.state()
    stage.verify_not_a_copy()
    verify_no_hold_in(stage.rows.private)  # a change replaces the roll
    if in_force := _in_force(stage):
        verify_not_cancelled(in_force)
    if state.is_opened:
        raise change.opened_error()
    verify_not_held(state)  # it may have opened since the data that is here
    if state.amending:
        raise change.decision_waits_error()


def _verify_same_key(stage: Stage, draft: Draft) -> None:
    present = stage.draft
    has_other_holder = bool(stage.accounts.replace(removed=()).under(draft.policy).removed)
    if has_other_holder or any(
        getattr(draft, name) != getattr(present, name) for name in ("policy", "parameters", "mode")
    ):
        raise StateError(
            "Other trustees, or another mode, need another key. Delete the vote, and create it again.",
            check="KEY-8",
        )


def _rights(voters: Sequence[RegisteredVoter]) -> set[tuple[str, str, str, int]]:
    """The counting units are left out, since the sealing assigns them."""
    return {(voter.id, slot.contest, slot.section, slot.weight) for voter in voters for slot in voter.slots}


def _attachments(stage: OnBoard | Preparation, draft: Draft) -> Mapping[str, bytes]:
    """Return those of the vote's files that a draft still names."""
    if isinstance(stage, Preparation):
        return stage.prepare(lambda vote: profession_files(vote.office.folder, draft))
    stored = read_attachments(context_of(stage.board))
    return {one.file: stored[one.file] for one in draft.attachments if one.file in stored}


def _store(stage: Stage, description: Mapping[str, bytes], draft: Draft) -> None:
    """Store the description, and have every process open the vote again. The caller holds the lock."""
    rows = stage.rows
    if json.loads(description[NAMES]).keys() != stage.names.keys():
        forget_near_misses(rows)
    for row, data in description.items():
        rows.write(row, data)
    closes = draft.timetable.closes
    rows.write_entry(
        rows.current_entry().replace(closes=closes, handover=secrets.token_bytes(16), is_settled=False)
    )


def _seal_again(
    stage: OnBoard,
    staged: creation.Staged,
    before: _Before,
    imported: Event | None,
    reason: str,
    in_force: PublicElection | None,
) -> None:
    board = context_of(stage.board)
    roll = roll_with_units(staged.voters, staged.draft)
    # A seal that never took effect is only withdrawn, and the next replaces what that one would have.
    proposed = board.secret.election.seal
    former = in_force.id if in_force else b"".join(proposed.supersedes)
    if former and not in_force:
        reason = change.with_earlier_reason(proposed.reason, reason)
    secret = propose_next_seal(
        board.secret,
        staged.draft,
        roll,
        staged.attachments,
        former,
        reason,
        software_for_database(staged.draft),
    )
    data, now = without_attachments(secret).to_secret_bytes(), int(stage.votes.settings.clock())
    with stage.rows.locked():
        _verify_changeable(stage)  # it may have opened meanwhile
        if _in_force(stage) != in_force:  # it has been sealed or extended
            raise Superseded
        _carry_to_board(stage, staged, before, imported)
        propose_another_seal(board, board.tables.state(), secret, identity_of(secret), now)
        stage.rows.write(SECRET, data)
        _store(stage, staged.description, staged.draft)


def _carry_to_board(stage: OnBoard, staged: creation.Staged, before: _Before, event: Event | None) -> None:
    """Give the board the copy's proxies, notes and event of an import. The caller holds the lock."""
    proxies.replace_on_board(stage, before.proxies, staged.proxies)
    replace_notes(stage, before.codes, staged.codes)
    if event:
        board = context_of(stage.board)
        rows = event_rows(board, event.operation, event.time, actor=event.actor, detail=event.detail)
        board.tables.take_step(board.tables.state(), rows)


def _submit_again(
    stage: Preparation, staged: creation.Staged, before: _Before, imported: Event | None
) -> None:
    """Put the draft that has passed the submission into the folder, where the key is being made."""

    def revise(folder: RowFolder) -> None:
        office = PreparedVote(stage.votes, stage.rows, folder).office
        submission.withdraw_submission(office, Snapshot(office.folder, office.clock()))
        change.copy_files(staged.folder / "professions", office.folder / "professions")
        office.revise(staged.draft)
        proxies.replace_in_folder(office.folder, before.proxies, staged.proxies, logged_at=office.clock())
        if imported:
            journal = Journal(office.folder / "private")
            journal.record(
                imported.operation, actor=imported.actor, now=imported.time, detail=imported.detail
            )
        change.renew_invitation(Snapshot(office.folder, office.clock()))
        submission.freeze(Snapshot(office.folder, office.clock()), "")

    def commit(folder: RowFolder, _result: None) -> None:
        replace_notes(stage, before.codes, staged.codes)
        folder.store()
        stage.rows.write(ROLL, roll_bytes(staged.voters))
        _store(stage, staged.description, staged.draft)

    stage.folders.run(revise, commit)

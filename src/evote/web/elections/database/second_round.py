# SPDX-License-Identifier: GPL-3.0-or-later
"""The second round of a vote in a database, which is created like any other vote.

Spec: BOX-21, RMT-27
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from typing import TYPE_CHECKING

from evote.board.api import context_of
from evote.board.notes import read_notes
from evote.office.remote.snapshot import Snapshot
from evote.office.setup.candidate_list_editing import profession_files
from evote.office.setup.second_round import Counted, remaining_roll
from evote.office.setup.voter_keys import carry_keys
from evote.office.setup.weight_consent import note_consent
from evote.storage.election.hosting_note import read_hosting_note
from evote.storage.file_location_type import Location
from evote.web.elections.database.closed_file import file_closed_error
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.stage import Stage
from evote.web.elections.database.stored_roll import voters_of
from evote.web.elections.database.voting_codes import stored_codes
from evote.web.elections.meeting_choices import MeetingChoices, inherit_meeting
from evote.web.elections.setup.arguments import finish_setup, verify_name
from evote.web.elections.setup.second_round import plan_at_hours
from evote.web.elections.vote import Vote
from evote.web.elections.votes import Prepare, deleted_error

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes


def _counted(stage: Stage) -> tuple[OnBoard, Counted]:
    record = stage.votes.counted(stage.name).record.path
    if not isinstance(stage, OnBoard):  # its roll is erased
        raise file_closed_error(stage.name)
    return stage, Counted(record, voters_of(stage), stored_codes(stage))


def create_second_vote(
    votes: DatabaseVotes,
    first: str,
    name: str,
    opens: datetime | None,
    closes: datetime | None,
    prepare: Prepare,
) -> None:
    """Store the second round of the vote `first`, which is only read."""
    stage, (record, voters, codes) = votes.act(first, _counted)
    plan = plan_at_hours(votes.settings, stage.first_round, record, opens, closes)
    draft, notes = stage.accounts.attached_to(plan.draft), read_notes(context_of(stage.board))
    chosen = MeetingChoices(notes.stores_shares, stage.organiser.uses_own_copy(), notes.observers)

    def prepare_second(vote: Vote) -> None:
        plan.note_in(vote.office.folder)
        note_consent(vote.office.folder, stage.draft, voters)  # these weights have passed a submission
        if keys := carry_keys(codes, vote.office.folder):
            vote.office.import_keys(keys)
        finish_setup(vote, prepare, submit=False)
        if not stage.plan.policy.is_server_held:
            second = Snapshot(vote.office.folder, vote.office.clock())
            # In a database, the trustees of a real vote have no choice of their page (RMT-27).
            inherit_meeting(replace(chosen, own_copy=chosen.own_copy or second.draft.mode == "REAL"), second)

    verify_name(name)
    roll = remaining_roll(voters, draft, stage.read_names()[1])
    votes.create(name, draft, roll, profession_files(record, draft), prepare_second)


def hosted_round(votes: DatabaseVotes, name: str, folder: Location) -> Counted:
    """Return the record and the roll of the counted vote that a folder has hosted."""

    def read(stage: Stage) -> Counted:
        note = read_hosting_note(folder)
        if not (note and note.source == stage.rows.entry.source):  # another vote has taken its name
            raise deleted_error(name)
        return _counted(stage)[1]

    return votes.act(name, read)

# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: D102 - `Vote` documents them
"""A `Vote` in a folder."""

from __future__ import annotations

from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING
from uuid import UUID

from evote._core.manifest.draft import Draft
from evote._core.record.attendance import AttendanceProof
from evote.office.remote.snapshot import Snapshot
from evote.office.setup.candidate_list_editing import profession_files
from evote.web.elections import file_closing, voter_state
from evote.web.elections.meeting_choices import MeetingChoices, inherit_meeting
from evote.web.elections.setup.arguments import Voters, finish_setup, verify_own_origin
from evote.web.elections.setup.change import changing
from evote.web.elections.setup.creation import creating
from evote.web.elections.setup.second_round import plan_at_hours
from evote.web.elections.trustee_accounts import read_accounts, write_accounts
from evote.web.elections.vote import Vote
from evote.web.elections.voter_state import VoterState
from evote.web.elections.votes import Prepare

if TYPE_CHECKING:
    from evote.web.elections.folder_votes import FolderVotes


class FolderVote(Vote):
    """The vote of a name; with `staging`, the one that is being built or tried there."""

    _votes: FolderVotes
    _folder: Path

    def __init__(self, votes: FolderVotes, name: str, staging: Path | None = None) -> None:
        self._settings = settings = votes.settings
        folder = staging or settings.folder_of(name)
        super().__init__(votes, name, folder, is_staged=bool(staging), **settings.exchange_options(name))

    def _verify_host(self, draft: Draft, former: Snapshot) -> None:
        if self._is_staged and self._votes.has(self._name):  # the trial copy of `change` has no past
            former = Snapshot(self._settings.folder_of(self._name), former.now)
        super()._verify_host(draft, former)

    def change(
        self,
        *,
        draft: Draft | None = None,
        voters: Voters | None = None,
        reason: str,
        prepare: Prepare = None,
        accept_server_key: bool = False,
    ) -> None:
        if self._is_staged:
            super().change(
                draft=draft,
                voters=voters,
                reason=reason,
                prepare=prepare,
                accept_server_key=accept_server_key,
            )
            return
        with changing(
            self._settings, self._name, draft, voters, reason, accept_server_key=accept_server_key
        ) as folder:
            changed = FolderVote(self._votes, self._name, folder)
            before, after = self.draft, changed.draft
            if (after.origin, after.mode) != (before.origin, before.mode):  # older votes may share one
                verify_own_origin(self._votes, self._name, after)
            finish_setup(changed, prepare)

    def second_round(
        self,
        name: str,
        *,
        opens: datetime | None = None,
        closes: datetime | None = None,
        prepare: Prepare = None,
    ) -> Vote:
        record = self._votes.counted(self._name).record.path
        draft = plan_at_hours(self._settings, self._folder, record, opens, closes).draft
        attachments = profession_files(record, draft)
        with creating(self._settings, self._votes.scheduler, name, draft, attachments) as folder:
            self.office.second_round(folder)  # keeps the draft that it finds, and adds the roll
            write_accounts(folder, read_accounts(self._folder).under(draft.policy).replace(removed=()))
            finish_setup(second := FolderVote(self._votes, name, folder), prepare)
            inherit_meeting(MeetingChoices.chosen(self._snapshot()), second._snapshot())
        return self._votes.vote(name)

    def _state_of(self, voter: str) -> VoterState:
        return voter_state.state_in_folder(self._votes.sealed_votes, self._name, self._folder, voter)

    def yet_to_vote(self) -> list[str]:
        return voter_state.yet_to_vote(self._votes.sealed_votes.get(self._name, read_only=True))

    def turnout(self) -> dict[str, int]:
        return self._votes.box(self._name).turnout()

    def export_attendance(self, *, reason: str) -> bytes:
        return self._votes.box(self._name).export_attendance(actor=self.office.actor, reason=reason)

    def prove_attendance(self, voter: str | int | UUID, contest: str) -> AttendanceProof:
        return self._votes.box(self._name).prove_attendance(str(voter), contest)

    def close_file(self, *, by: str) -> list[str]:
        votes = self._votes
        return file_closing.close_file(self._settings, votes.scheduler, votes.sealed_votes, self._name, by)

# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: D102 - `Vote` and `Exchange` document them
"""A `Vote` in a database. Each member asks the stage that the vote has reached."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from typing import TYPE_CHECKING, BinaryIO, NoReturn, cast
from uuid import UUID

from evote._core.manifest.draft import Draft
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.manifest.timetable import PaperVoting, Timetable
from evote._core.protocol.paper_count import PaperStatus
from evote._core.record import paths
from evote._core.record.amendments import Amendment, Cause
from evote._core.record.attendance import AttendanceProof
from evote._core.record.operations_audit_log import Event
from evote._core.record.paper import PaperAct, PaperContest
from evote.board.api import context_of
from evote.board.attendance import attendance_list, voted
from evote.board.issuer_notes import AcceptedNotes
from evote.board.operations import events_in, record_event
from evote.board.proxies import Proxies, Proxy, holders_in_force
from evote.board.roll_proofs import prove_attendance
from evote.board.tables import RECORD, ReadOnlyView
from evote.errors import EvoteError, StateError
from evote.languages import Language, translate, using_zone
from evote.office.archive.hold import hold_in
from evote.office.documents.render import render_printout
from evote.office.organiser_api import Archived
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.table_input import Table
from evote.office.remote.decisions import nothing_to_amend_error
from evote.office.remote.seat import Seat
from evote.office.remote.status import ExchangeStatus
from evote.phrases import Phrase
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.verify.claims.attendance_proof_checks import verify_attendance
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress
from evote.web._board.organiser import BoardOrganiser
from evote.web._board.paper import BoardPaper
from evote.web._board.results import folder_of
from evote.web.elections import lots, voter_state
from evote.web.elections.database import closed_file, proxies
from evote.web.elections.database.archive import archive_vote, list_to_sign, open_archive
from evote.web.elections.database.change import change_vote
from evote.web.elections.database.closed_file import ClosedFile, file_closed_error
from evote.web.elections.database.mailings import Mailing, ask_for, mailings_of
from evote.web.elections.database.new_links import request_link
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.overview import Overview
from evote.web.elections.database.preparation import Preparation, PreparedVote
from evote.web.elections.database.rehearsal import review_change
from evote.web.elections.database.second_round import create_second_vote
from evote.web.elections.database.stage import Organiser, Stage, T
from evote.web.elections.database.trustees import VoteExchange
from evote.web.elections.database.voting_codes import accept_notes
from evote.web.elections.file_closing import verify_author
from evote.web.elections.lots import Tie
from evote.web.elections.proxies import late_limit_error
from evote.web.elections.review import Review
from evote.web.elections.setup.arguments import Voters, checked_roll
from evote.web.elections.vote import Vote
from evote.web.elections.voter_state import VoterState
from evote.web.elections.votes import Prepare, not_sealed_error

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes


class DatabaseVote(Vote):
    """The vote of a name."""

    _votes: DatabaseVotes
    actor = "server"  # for the log of operations; a command names its user

    def __init__(self, votes: DatabaseVotes, name: str) -> None:  # it has no folder to give to `Exchange`
        self._votes = votes
        self._name = name

    def _act(self, step: Callable[[Stage], T]) -> T:
        return self._votes.act(self._name, step)

    def _when_sealed(self, step: Callable[[OnBoard], T]) -> T:
        with using_zone(self._votes.settings.zone.key):
            return self._act(lambda stage: step(closed_file.sealed_board(stage)))

    def _organise(self, step: Callable[[Organiser], T]) -> T:
        return self._act(lambda stage: stage.organise(step))

    def _on_board(self, step: Callable[[BoardOrganiser], T]) -> T:
        def run(organiser: Organiser) -> T:
            if not isinstance(organiser, BoardOrganiser):
                raise nothing_to_amend_error(Phrase("not sealed yet"))
            return step(organiser)

        return self._organise(run)

    def _in_preparation(self, step: Callable[[PreparedVote], T]) -> T:
        def run(stage: Stage) -> T:
            if not isinstance(stage, Preparation):
                raise StateError(
                    "The key of this vote is made. For another key, delete the vote and create it again.",
                    check="KEY-8",
                )
            return stage.prepare(step)

        return self._act(run)

    @property
    def office(self) -> NoReturn:
        raise StateError("A vote in a database has its office only within prepare.")

    def change(
        self,
        *,
        draft: Draft | None = None,
        voters: Voters | None = None,
        reason: str,
        prepare: Prepare = None,
        accept_server_key: bool = False,  # noqa: ARG002 - the key stays with its holders
    ) -> None:
        def next_roll(draft: Draft) -> PreparedRoll | None:
            return None if voters is None else checked_roll(voters, draft)

        if not isinstance(voters, Mapping | None) and isinstance(voters, Iterable):
            voters = list(voters)  # the step may be repeated
        self._act(lambda stage: change_vote(stage, draft, next_roll, reason, prepare))

    def review_change(
        self,
        *,
        draft: Draft | None = None,
        voters: Voters | None = None,
        reason: str,
        prepare: Prepare = None,
        language: str = "",
    ) -> Review:
        if not isinstance(voters, Mapping | None) and isinstance(voters, Iterable):
            voters = list(voters)  # the step may be repeated
        language = language or self._votes.settings.language
        return self._act(lambda stage: review_change(stage, draft, voters, reason, prepare, language))

    def second_round(
        self,
        name: str,
        *,
        opens: datetime | None = None,
        closes: datetime | None = None,
        prepare: Prepare = None,
    ) -> Vote:
        create_second_vote(self._votes, self._name, name, opens, closes, prepare)
        return self._votes.vote(name)

    def submit(self, reason: str = "") -> None:
        """Do nothing, since the vote was submitted when it was created."""

    def unfreeze(self) -> NoReturn:
        raise StateError(
            "A vote in a database needs no unfreezing. Call change, or hold to keep it from opening."
        )

    def idle_until(self) -> float:
        now = self._votes.settings.clock()
        return self._act(lambda stage: min(stage.next_time(now), stage.next_pass(now)))

    def seat(self, participant: str) -> Seat:
        vote = self._act(lambda stage: stage.rows.entry.id)
        return cast("Seat", VoteExchange(self._votes, self._name).seat(f"{vote.hex()} {participant}"))

    # What the vote is

    @property
    def election_id(self) -> str:
        if not (served := self._act(lambda stage: stage.served())):
            raise not_sealed_error(self._name)
        return served.public.id.hex()

    @property
    def title(self) -> str:
        with suppress(EvoteError):  # `check` reports it
            return self._act(
                lambda stage: (stage.plan if isinstance(stage, ClosedFile) else stage.draft).title
            )
        return self._name

    @property
    def draft(self) -> Draft:
        def read(stage: Stage) -> Draft:
            if isinstance(stage, ClosedFile):
                raise file_closed_error(self._name)
            return stage.accounts.attached_to(stage.draft)

        return self._act(read)

    def _hours(self) -> Timetable:
        return self._act(
            lambda stage: (served.public if (served := stage.served()) else stage.plan).timetable
        )

    def status(self) -> ExchangeStatus:
        return self._act(lambda stage: stage.status())

    def look_for_gaps(self) -> None:
        """Have `status` show the gaps that there are now, even if no scheduler runs."""
        with suppress(EvoteError):  # `status` shows why
            self._on_board(lambda board: board.look_for_gaps())

    def overview(self) -> Overview:
        """Return where the vote stands, what is due and what is allowed."""
        return self._act(Overview)

    def is_file_closed(self) -> bool:
        """Tell whether `close_file` has erased the roll."""
        return self._act(lambda stage: isinstance(stage, ClosedFile))

    # Proxies

    def allow_proxies(self, limit: int) -> None:  # noqa: ARG002 - the vote is submitted
        raise late_limit_error()

    def add_proxy(self, giver: str | int | UUID, holder: str | int | UUID) -> Proxy:
        return self._act(lambda stage: proxies.add_proxy(stage, str(giver), str(holder)))

    def import_proxies(self, table: Table, *, keep_others: bool | None = None) -> Proxies:
        """Do `evote proxies import`, and return all proxies."""
        return self._act(lambda stage: proxies.import_proxies(stage, table, keep_others=keep_others))

    def revoke_proxy(self, giver: str | int | UUID) -> None:
        self._act(lambda stage: proxies.revoke_proxy(stage, str(giver)))

    def proxies(self) -> dict[str, str]:
        return holders_in_force(self._act(proxies.proxies_in))

    # Steps

    def advance(self, *, wait: bool = True) -> list[str]:
        self._votes.advance(self._name, "program" if wait else "request")
        return []

    # The trustees

    def _participant(self, given: str | int | UUID) -> str:
        self._organise(lambda _organiser: None)  # which refuses once the accounts are erased
        return self._act(lambda stage: stage.accounts.participant_of(str(given)))

    def issue_token(self, participant: str | int | UUID) -> str:
        person = self._participant(participant)
        return self._organise(lambda organiser: organiser.issue_token(person))

    def revoke_token(self, participant: str | int | UUID) -> None:
        person = self._participant(participant)
        self._organise(lambda organiser: organiser.revoke_token(person))

    def request_link(self, trustee: str) -> None:
        """Have `notify` send a trustee a new link, and tell the others. Their id is the key policy's."""
        self._act(lambda stage: request_link(stage.rows, trustee, self._votes.settings.clock()))

    def identify(self, token: str) -> str:
        return self._act(lambda stage: stage.exchange(lambda exchange: exchange.identify(token)))

    def uses_own_copy(self) -> bool:
        return self._act(lambda stage: stage.exchange(lambda exchange: exchange.uses_own_copy()))

    def open_key_meeting(
        self,
        *,
        on_laptop: bool = False,
        store_shares: bool | None = None,
        own_copy: bool | None = None,
        observers: Sequence[str] = (),
    ) -> None:
        self._in_preparation(
            lambda vote: vote.open_key_meeting(
                on_laptop=on_laptop, store_shares=store_shares, own_copy=own_copy, observers=observers
            )
        )

    def cancel_key_meeting(self) -> None:
        self._in_preparation(lambda vote: vote.cancel_key_meeting())

    # Decisions

    def hold(self, held: bool = True) -> None:
        self._organise(lambda organiser: organiser.hold(held))

    def set_remarks(self, text: str) -> None:
        self._organise(lambda organiser: organiser.set_remarks(text))

    def continue_vote(
        self,
        *,
        reason: str = "",
        restored: bool | None = None,
        gap: str | None = None,
        moved_from: str | None = None,
    ) -> None:
        self._organise(
            lambda one: one.continue_vote(reason=reason, restored=restored, gap=gap, moved_from=moved_from)
        )

    def extend_vote(
        self, closes: datetime | int, *, reason: str, paper: PaperVoting | None = None
    ) -> Amendment:
        return self._on_board(lambda board: board.extend_vote(closes, reason=reason, paper=paper))

    def close_early(self, closes: datetime | int | None = None, *, reason: str) -> Amendment:
        return self._on_board(lambda board: board.close_early(closes, reason=reason))

    def suspend(self, *contests: str, reason: str) -> Amendment:
        return self._on_board(lambda board: board.suspend(*contests, reason=reason))

    def resume(self, *contests: str, reason: str) -> Amendment:
        return self._on_board(lambda board: board.resume(*contests, reason=reason))

    def replace_reference_key(self, cause: Cause, *, reason: str) -> Amendment:
        return self._on_board(lambda board: board.replace_reference_key(cause, reason=reason))

    def accept_software(self, *, reason: str) -> Amendment:
        return self._on_board(lambda board: board.accept_software(reason=reason))

    def withdraw_decision(self) -> None:
        self._organise(lambda organiser: organiser.withdraw_decision())

    def cancel_vote(self, *, reason: str) -> Amendment:
        return self._on_board(lambda board: board.cancel_vote(reason=reason))

    def abandon_vote(self, *, reason: str) -> Event:
        return self._on_board(lambda board: board.abandon_vote(reason=reason))

    def end_log(self) -> None:
        self._organise(lambda organiser: organiser.end_log())

    # Paper votes

    def _with_paper(self, step: Callable[[BoardPaper], T]) -> T:
        return self._when_sealed(lambda stage: step(BoardPaper(context_of(stage.board), stage.read_names)))

    def enter_paper(
        self,
        contests: Sequence[PaperContest],
        *,
        opened: datetime | int | None = None,
        closed: datetime | int | None = None,
        reason: str = "",
    ) -> PaperAct:
        return self._with_paper(lambda paper: paper.enter_paper(contests, opened, closed, reason))

    def withdraw_paper(self) -> None:
        self._with_paper(BoardPaper.withdraw_paper)

    def paper_status(self) -> PaperStatus:
        return self._with_paper(BoardPaper.paper_status)

    def paper_warnings(self, contests: Sequence[PaperContest]) -> tuple[Phrase, ...]:
        return self._with_paper(lambda paper: paper.paper_warnings(contests))

    def paper_sheets(
        self, *, language: Language | None = None, pdf: bool = False, roll: bytes | None = None
    ) -> bytes:
        return self._with_paper(lambda paper: paper.paper_sheets(roll).render(language, pdf=pdf))

    # Lots

    def open_ties(self) -> tuple[Tie, ...]:
        def read(stage: Stage) -> tuple[Tie, ...]:
            subjects = stage.organiser.open_ties() if isinstance(stage, OnBoard) else ()
            return tuple(lots.describe_tie(stage.plan, subject) for subject in subjects)

        return self._act(read)

    def draw_by_hand(
        self, contest: str, order: Sequence[str], *, witnesses: Sequence[str], remark: str = ""
    ) -> Drawing:
        return self._on_board(
            lambda board: board.draw_by_hand(contest, order, witnesses=witnesses, remark=remark)
        )

    # Voting codes

    def accept_notes(self, data: bytes) -> AcceptedNotes:
        return self._act(lambda stage: accept_notes(stage, data))

    # The members

    def _state_of(self, voter: str) -> VoterState:
        def read(stage: Stage) -> VoterState:
            if isinstance(stage, ClosedFile):
                return "unknown"
            if isinstance(stage, OnBoard) and (served := stage.served()):
                return voter_state.state_in(served, voter, served.read_status)
            return "not-open" if voter in stage.names else "not-eligible"

        return self._act(read)

    def yet_to_vote(self) -> list[str]:
        def read(stage: Stage) -> list[str]:
            if not (isinstance(stage, OnBoard) and (served := stage.served())):
                return []
            if not (contests := voter_state.open_contests(served)):
                return []
            board = context_of(stage.board)
            marks = voted(board)
            uncast = (
                place for place in board.secret.slots if place[1] in contests and place[::-1] not in marks
            )
            return voter_state.casters_of(served, uncast)

        return self._act(read)

    def mailings(self) -> dict[str, Mailing]:
        return self._act(mailings_of)

    def _ask_for(self, name: str) -> bool:
        return self._act(lambda stage: ask_for(stage, name))

    def turnout(self) -> dict[str, int]:
        if not (served := self._act(lambda stage: stage.served())):
            raise not_sealed_error(self._name)
        return served.box.turnout()

    def export_attendance(self, *, reason: str) -> bytes:
        def read(stage: OnBoard) -> bytes:
            board, now = context_of(stage.board), self._votes.settings.clock()
            listed = attendance_list(board, stage.names)
            record_event(board, "attendance-exported", now, actor=self.actor, reason=reason)
            return listed

        return self._when_sealed(read)

    def prove_attendance(self, voter: str | int | UUID, contest: str) -> AttendanceProof:
        def read(stage: OnBoard) -> AttendanceProof:
            proof, closing = prove_attendance(context_of(stage.board), str(voter), contest)
            verify_attendance(stage.board.election, closing, proof)
            return proof

        return self._when_sealed(read)

    def attendance_list(self, *, reason: str, language: Language | None = None, pdf: bool = False) -> bytes:
        paper = self._when_sealed(lambda stage: list_to_sign(stage, self.export_attendance, reason))
        with using_zone(self._votes.settings.zone.key):
            return render_printout(paper, language, pdf=pdf)

    def archive(
        self,
        out: LocationLike,
        keepers: Mapping[str, str],
        *,
        reason: str = "",
        progress: Progress = no_progress,
    ) -> Archived:
        def write(stage: OnBoard) -> Archived:
            return archive_vote(
                stage,
                self.export_attendance,
                as_location(out),
                keepers,
                actor=self.actor,
                reason=reason,
                progress=progress,
            )

        return self._when_sealed(write)

    def open_archive(self, keepers: Mapping[str, str]) -> BinaryIO:
        """Return the archive as an open tar file, without verifying the record again."""
        return self._when_sealed(
            lambda stage: open_archive(stage, self.export_attendance, keepers, self.actor)
        )

    @property
    def folder(self) -> Location:
        """A read-only view of the sealed vote's public files, for the commands."""
        public = self._act(lambda stage: stage.rows.public)
        if RECORD + paths.SEAL not in public:
            raise not_sealed_error(self._name)
        return folder_of(public)

    def events(self) -> list[Event]:
        """Return the log of operations, also once the file is closed."""
        rows = self._act(lambda stage: stage.rows)
        return events_in(ReadOnlyView(rows.public, RECORD), ReadOnlyView(rows.private))

    @property
    def legal_hold(self) -> str:
        return self._act(lambda stage: hold_in(stage.rows.private))

    def set_legal_hold(self, reason: str) -> None:
        self._act(lambda stage: closed_file.set_legal_hold(stage, reason))

    def close_file(self, *, by: str) -> list[str]:
        verify_author(by)
        left = self._act(closed_file.close_file)
        self._votes.stage(self._name)  # this process drops its copy of the secret
        return [translate(self._votes.settings.language, sentence) for sentence in left]

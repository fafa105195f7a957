# SPDX-License-Identifier: GPL-3.0-or-later
"""A `Board` as the ballot box of the voters' web API.

Spec: BBD-12, WEB
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from threading import Lock
from typing import BinaryIO, Final, TypeVar

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.question_validation import raw_ballot_size
from evote._core.record.ballot import Slot
from evote._core.record.ballot_reference import Receipt
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import HOUR
from evote.board.api import Board, context_of
from evote.board.attendance import attendance_note, voted
from evote.board.casting import mark_name
from evote.board.grace import connect_voter
from evote.board.state import State
from evote.errors import NotEligible
from evote.keys.sealed_election import roll_of
from evote.office.box.attendance_and_turnout import VoterStatus, turnout_by_contest, turnout_by_hour
from evote.office.box.election_phase import Phase
from evote.office.box.stores.interfaces import MarkCount
from evote.storage.election.ballot_lookup import FoundBallot, check_reference_in, find_code_in
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.reference_verdict import ReferenceVerdict
from evote.storage.election.verified_log_cache import LogCache
from evote.web._board.request_scheduler import board_time, scheduler_of
from evote.web._board.results import record_of
from evote.web.arrival import arrival_time
from evote.web.record_files import open_record_file

_Found = TypeVar("_Found")
_AROUND_A_NUMBER: Final = 4  # two quotes, a comma, and the rounding of base64
_OTHER_FIELDS: Final = 512
_PHASES: Final[dict[str, Phase]] = {
    "vote": Phase.OPEN,
    "close": Phase.CLOSING,
    "closed": Phase.CLOSED,
    "decrypt": Phase.CLOSED,
    "minutes": Phase.TALLIED,
    "ended": Phase.TALLIED,
    "cancelled": Phase.CANCELLED,
}


class BoardBox:
    """The `ServedBox` of a board. Each member first lets the board take the steps that are due."""

    def __init__(self, board: Board) -> None:
        self._board = board
        self._context = context_of(board)
        self._scheduler = scheduler_of(board)
        self._known_log = LogCache()
        self._record = record_of(self._context.tables.public)
        self._counting = Lock()
        self._final_counts: tuple[State, list[MarkCount]] | None = None

    @property
    def largest_ballot(self) -> int:
        """A number of bytes that no valid ballot of this election exceeds."""
        return largest_ballot(self._context.secret.election)

    def _advanced(self) -> Board:
        self._scheduler.catch_up(self._board)
        return self._board

    @property
    def public(self) -> PublicElection:
        """The election, with the extensions in force."""
        return self._advanced().election

    @property
    def phase(self) -> Phase:
        """The election's phase."""
        self._advanced()
        state = self._context.tables.state()
        if state.stage == "vote":
            hours = self._context.election_at(state).timetable
            if (now := board_time(self._context)) >= hours.closes:
                return Phase.GRACE if now < hours.grace_ends else Phase.CLOSING
        return _PHASES.get(state.stage, Phase.SEALED)

    @property
    def is_interrupted(self) -> bool:
        """Whether the vote can only be cancelled."""
        return self._context.tables.state().is_cancel_only

    def status(self, voter: str) -> dict[str, VoterStatus]:
        """Return whether a voter has voted, in each of their contests that has candidates."""
        self._advanced()
        board = self._context
        contests = self._contests_of(voter)
        if not contests:
            raise NotEligible("This voter is not on any roll of this election.", check="BOX-7")
        may_finish = connect_voter(board, voter, int(arrival_time()))
        unmarked: VoterStatus = "in progress" if may_finish else "not voted"
        marks = {one.id: mark_name(board, voter, one.id) for one in contests if one.has_candidates}
        found = board.tables.private.present(marks.values())
        return {contest: "voted" if mark in found else unmarked for contest, mark in marks.items()}

    def without_candidates(self, voter: str) -> tuple[str, ...]:
        """Return the ids of a voter's contests in which nobody stands."""
        return tuple(contest.id for contest in self._contests_of(voter) if not contest.has_candidates)

    def _contests_of(self, voter: str) -> list[AnyContest]:
        secret = self._context.secret
        places = roll_of(secret).places
        return [contest for contest in secret.election.manifest.contests if (voter, contest.id) in places]

    def slot(self, voter: str, contest: str, *, holder: str | None = None) -> Slot:
        """Return a voter's slot."""
        _verify_no_proxy(holder)
        return self._advanced().slot(voter, contest, arrival_time())

    def cast(
        self,
        voter: str,
        ballot: bytes,
        /,
        *,
        holder: str | None = None,
        signature: bytes = b"",  # noqa: ARG002 - a board has no voting codes
    ) -> Receipt:
        """Cast a voter's ballot."""
        _verify_no_proxy(holder)
        return self._advanced().cast(voter, ballot, arrival_time())

    def receipt(self, ballot: bytes) -> Receipt:
        """Return the receipt of a ballot in the box."""
        return self._advanced().receipt(ballot)

    def check_reference(self, text: str) -> ReferenceVerdict:
        """Verify a reference, and look for its ballot in the log."""
        return self._look_up(
            lambda record, election: check_reference_in(
                record, election, text, board_time(self._context), self._known_log
            )
        )

    def find(self, code: str) -> tuple[FoundBallot, ...]:
        """Return the published ballots that have a tracking code."""
        return self._look_up(lambda record, election: find_code_in(record, election, code, self._known_log))

    def _look_up(self, read: Callable[[RecordFolder, PublicElection], _Found]) -> _Found:
        board = self._advanced()
        board.election  # noqa: B018 - raises `NotOpen` while there is no record
        return self._record.while_still(lambda: read(self._record, board.election))

    def open_record_file(self, name: str) -> BinaryIO:
        """Open a file of the record."""
        return open_record_file(self._record, name)

    def attendance_note(self, voter: str, contest: str) -> bytes:
        """Return the signed note that a voter has voted (ATT-12)."""
        return attendance_note(self._context, voter, contest)

    def turnout(self) -> dict[str, int]:
        """Return how many have voted in each contest. Only the committee may see it before the closing (BOX-11)."""
        return turnout_by_contest(self._context.secret.election.manifest, self._mark_counts())

    def turnout_by_hour(self) -> dict[str, dict[int, int]]:
        """Return the same by hour, without the hours that have too few voters."""
        return turnout_by_hour(self._context.secret.election.manifest, self._mark_counts())

    def _mark_counts(self) -> list[MarkCount]:
        """Count the marks. That goes through the whole roll, so it is not repeated once anybody may ask."""
        with self._counting:
            state = self._context.tables.state()
            if self._final_counts and self._final_counts[0] == state:
                return self._final_counts[1]
            places = roll_of(self._context.secret).places
            cells = Counter(
                (contest, places[voter, contest].unit, minute // HOUR * HOUR, places[voter, contest].weight)
                for (contest, voter), minute in voted(self._context).items()
            )
            counts = [
                MarkCount(contest, unit, hour, voters, voters * weight)
                for (contest, unit, hour, weight), voters in cells.items()
            ]
            if state.stage != "vote":  # a cast does not change the state
                self._final_counts = state, counts
            return counts


def largest_ballot(election: PublicElection) -> int:
    """Return a number of bytes that no valid ballot of an election exceeds."""
    contests = [contest.id for contest in election.manifest.contests if contest.has_candidates]
    return max((_most_bytes(election, contest) for contest in contests), default=0)


def _most_bytes(election: PublicElection, contest: str) -> int:
    clauses = election.plan(contest).clauses
    numbers = 3 * len(clauses.forms) + clauses.ciphertexts
    raw = raw_ballot_size(len(clauses.forms), clauses.ciphertexts, election.manifest.sizes)
    return raw * 4 // 3 + numbers * _AROUND_A_NUMBER + _OTHER_FIELDS


def _verify_no_proxy(holder: str | None) -> None:
    if holder is not None:  # the voter's id is then only what the request's header claims
        raise NotEligible("This election has no proxies.", check="PRX-3")

# SPDX-License-Identifier: GPL-3.0-or-later
"""A `Board` as the ballot box of the voters' web API.

Spec: BBD-12, WEB
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from threading import Lock
from typing import BinaryIO, Final, TypeVar

from evote._core.manifest.question_validation import raw_ballot_size
from evote._core.protocol.casting_rules import verify_not_suspended
from evote._core.record.ballot import Slot
from evote._core.record.ballot_reference import Receipt
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import HOUR
from evote.board.api import Board, context_of
from evote.board.attendance import attendance_note, contests_of, marks_of, revoke_proxy, voted
from evote.board.casting import cast_ballot
from evote.board.gaps import read_note
from evote.board.grace import connect_voter, is_connected
from evote.board.mark_signatures import with_letter
from evote.board.proxies import Proxies, holder_of, verify_may_act
from evote.board.state import State
from evote.board.stored_proxies import current_proxies
from evote.board.turnout import MarkCount, turnout_by_contest, turnout_by_hour
from evote.board.turnout_counters import read_counters
from evote.errors import NotEligible
from evote.keys.sealed_election import roll_of
from evote.office.box.attendance_and_turnout import VoterStatus
from evote.office.box.election_phase import Phase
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
        """Whether the vote can only be cancelled, or its box is damaged."""
        state = self._context.tables.state()
        return state.is_cancel_only or state.is_interrupted

    def status(self, voter: str) -> dict[str, VoterStatus]:
        """Return whether a voter has voted, in each of their contests that has candidates."""
        self._advanced()
        board = self._context
        if not contests_of(board, voter):
            raise NotEligible("This voter is not on any roll of this election.", check="BOX-7")
        may_finish = connect_voter(board, voter, int(arrival_time()))
        unmarked: VoterStatus = "in progress" if may_finish else "not voted"
        empty = self.without_candidates(voter)
        marks = {
            contest: is_cast for contest, is_cast in marks_of(board, voter).items() if contest not in empty
        }
        return {contest: "voted" if is_cast else unmarked for contest, is_cast in marks.items()}

    def read_status(self, voter: str, *, is_in_grace: bool) -> dict[str, VoterStatus]:
        """Return the same for all their contests, as it is for whoever casts each ballot. It is nobody's visit."""
        board = self._context
        marks = marks_of(board, voter)
        found: dict[str, VoterStatus] = {one: "voted" if marks[one] else "not voted" for one in marks}
        if is_in_grace:
            state, proxies = board.tables.state(), self.proxies()
            closes = board.election_at(state).timetable.closes
            casters = {one: holder_of(proxies, voter, one) or voter for one in marks if not marks[one]}
            connected = {one for one in set(casters.values()) if is_connected(board, state, one, closes)}
            found.update((contest, "in progress") for contest in casters if casters[contest] in connected)
        return found

    def without_candidates(self, voter: str) -> tuple[str, ...]:
        """Return the ids of a voter's contests in which nobody stands."""
        manifest = self._context.secret.election.manifest
        contests = contests_of(self._context, voter)
        return tuple(contest for contest in contests if not manifest.contest(contest).has_candidates)

    def proxies(self) -> Proxies:
        """Return all proxies."""
        return current_proxies(self._context)

    def revoke_proxy(self, giver: str) -> None:
        """Let an authenticated voter take back their proxy, for the ballots that its holder has not cast."""
        revoke_proxy(self._context, giver, board_time(self._context))

    def slot(self, voter: str, contest: str, *, holder: str | None = None) -> Slot:
        """Return a voter's slot. It connects the person who asks, and nobody else (PRX-3)."""
        board = self._advanced()
        if holder is None:
            slot = board.slot(voter, contest, arrival_time())  # even if refused: the proxy may yet be revoked
            verify_may_act(self.proxies(), voter, contest, None)
        else:
            verify_may_act(self.proxies(), voter, contest, holder)
            board.slot(holder, contest, arrival_time())  # who is an elector in each of the giver's contests
            slot = self._context.secret.slot(voter, contest)
        if (last := self._context.last_election) and last.amendments:  # or no query is needed
            verify_not_suspended(board.election, contest)
        return with_letter(self._context, voter, slot)

    def cast(
        self,
        voter: str,
        ballot: bytes,
        /,
        *,
        holder: str | None = None,
        signature: bytes = b"",
    ) -> Receipt:
        """Cast a voter's ballot."""
        self._advanced()
        arrival = self._context.running.arrival(int(arrival_time()))
        return cast_ballot(self._context, voter, ballot, arrival, holder, signature)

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
        board = self._context
        if (note := read_note(board)) and (counters := read_counters(board, note)):
            return counters
        return turnout_by_contest(board.secret.election.manifest, self._mark_counts())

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

# SPDX-License-Identifier: GPL-3.0-or-later
"""What the organiser reads of a board, and decides on it. `Exchange` documents the members that it has too.

Spec: BBD-16, BBD-17, RMT-15, CAN-4, CAN-5
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from datetime import datetime
from hashlib import sha256

from evote._core.encoding.times import posix_seconds
from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject, drawn_by_hand
from evote._core.manifest.timetable import PaperVoting
from evote._core.protocol.gap_answers import Gaps
from evote._core.protocol.paper_count import postponed_paper
from evote._core.record.amendments import (
    Amendment,
    CancelChange,
    Cause,
    Change,
    HoursChange,
    ResumeChange,
    SuspendChange,
)
from evote._core.record.operations_audit_log import Event
from evote._core.record.sealed_election_data import verify_not_cancelled
from evote.board import amendments, changes, links
from evote.board.api import Board, context_of
from evote.board.context import amendment_name
from evote.board.endings import log_abandonment, read_abandonment
from evote.board.gaps import answer_gap, last_loss, move_to_url, note_pass, verify_not_held
from evote.board.last_signatures import end_log, end_of_wait
from evote.board.notes import commit_notes, read_notes
from evote.board.reference_key import next_reference_key
from evote.board.remarks import set_organiser_remarks
from evote.board.sealed_software import software_change
from evote.board.server_key import is_server_held
from evote.board.state import State
from evote.board.steps import Pass, run_pass
from evote.board.ties import keep_drawing, noted_ties
from evote.errors import EvoteError, ParameterError, about_argument
from evote.languages import zone_by_name
from evote.office.act_withdrawal import signed_by_quorum_error
from evote.office.endings import verify_abandonment_reason
from evote.office.remote import decisions, remarks
from evote.office.remote.status import ExchangeStatus
from evote.phrases import Phrase
from evote.web._board import status
from evote.web._board.exchange import uses_own_copy
from evote.web._board.request_scheduler import board_time

_MakeChange = Callable[[State, int], Change]


class BoardOrganiser:
    """The organiser's side of a board. It keeps nothing in memory, so any process may make one.

    Attributes:
        zone: The IANA name of the time zone in which the election's times are shown, or "".
    """

    def __init__(self, board: Board, zone: str) -> None:
        self._board = board
        self._context = context_of(board)
        self._tables = self._context.tables
        self.zone = zone and zone_by_name(zone).key

    def _now(self) -> int:
        return board_time(self._context)

    # Reading. None of these waits for the lock.

    def status(self) -> ExchangeStatus:
        """Return where the election stands."""
        return self._tables.reading(
            lambda state: status.BoardFacts(self._context, state, self._now()).status()
        )

    def uses_own_copy(self) -> bool:
        """Tell whether the trustees use their own copy of the page (RMT-27)."""
        return uses_own_copy(self._context)

    def is_opening_held(self) -> bool:
        """Tell whether the organiser holds the opening."""
        return read_notes(self._context).hold

    def open_ties(self) -> tuple[DrawingSubject, ...]:
        """Return the ties that the count waits for."""
        return noted_ties(self._context, self._tables.state())

    def pending_decision(self) -> Amendment | None:
        """Return the amendment that awaits signatures."""
        return self._tables.reading(self._context.pending_amendment)

    def open_gaps(self) -> Gaps:
        """Return the gaps that await an answer."""
        return self._tables.state().open_gaps

    def abandonment(self) -> str:
        """Return the reason for which the vote is abandoned; "" if it is not, or was counted or cancelled since."""
        event = read_abandonment(self._context, self._tables.state())
        return event.reason if event else ""

    def occasion(self) -> str:
        """Return a name that changes with the acts to sign, but not with their signatures; "" if there is none."""
        acts = self._tables.reading(lambda state: status.proposed_acts(self._context, state))
        signed = b"".join(act.signed_bytes() for act in acts.values())
        return sha256(signed).hexdigest()[:16] if acts else ""

    def last_loss(self) -> str:
        """Return a name for the last loss of which voters must be told, or "". Answering its gap does not change it."""
        return last_loss(self._context, self._tables.state())

    def last_signatures_end(self) -> int | None:
        """Return until when minutes that a quorum has signed wait for the other trustees, if they do."""
        state = self._tables.state()
        return end_of_wait(state) if state.stage == "minutes" else None

    def ended_at(self) -> int:
        """Return when the minutes, a cancellation or an abandonment ended the vote (ARC-6); 0 before."""
        state = self._tables.state()
        if not state.is_over:
            event = read_abandonment(self._context, state)
            return event.time if event else 0
        if not read_notes(self._context).ended_at:  # no pass has followed the end yet
            self._take_due_steps()
        return read_notes(self._context).ended_at

    def look_for_gaps(self) -> None:
        """Apply the rule on gaps, and take no other step."""
        note_pass(self._context, self._now())

    # Participants

    def issue_token(self, participant: str) -> str:
        """Return a new secret token for a trustee, an observer or the station, and revoke their former one."""
        if participant not in status.participants_of(self._context):
            raise decisions.unknown_participant_error(participant)
        return links.replace_token(self._context, participant)

    def revoke_token(self, participant: str) -> None:
        """Make a participant's token useless, if they have one."""
        if participant in status.participants_of(self._context):
            links.revoke_token(self._context, participant)

    # Decisions

    def hold(self, held: bool = True) -> None:
        """Keep the vote from opening, or let it open. Raises `StateError` to hold an opened vote."""

        def step(state: State) -> None:
            if held and state.is_opened:
                raise decisions.already_open_error()
            commit_notes(self._context, state, hold=bool(held))

        self._tables.retrying(step)

    def set_remarks(self, text: str) -> None:
        """Replace the organiser's remarks for the minutes. Raises `StateError` for a change once those are proposed."""
        language = self._context.secret.election.manifest.languages[0]

        def step(state: State) -> None:
            former = read_notes(self._context).remarks.splitlines()
            is_late = state.stage == "minutes" or state.is_over
            if (new := remarks.label_organiser_remarks(text, former, language, is_late=is_late)) is not None:
                set_organiser_remarks(self._context, state, new)

        self._tables.retrying(step)

    def extend_vote(
        self, closes: datetime | int, *, reason: str, paper: PaperVoting | None = None
    ) -> Amendment:
        """Postpone the closing. If the server holds the key, the new time is in force when this returns."""
        decisions.verify_texts(reason=reason)
        seconds = posix_seconds("closes", closes)

        def extend(state: State, now: int) -> HoursChange:
            election = self._context.election_at(state)
            decisions.verify_extension(election.timetable, max(now, state.frozen), seconds)
            change = changes.moved_hours(election.timetable, seconds)
            return change.replace(paper=postponed_paper(election, paper, change.grace_ends))

        return self._amend(extend, reason, at_once=True)

    def close_early(self, closes: datetime | int | None = None, *, reason: str) -> Amendment:
        """Bring the closing forward. A server-held key that signs too slowly takes a later time."""
        decisions.verify_texts(reason=reason)
        seconds = None if closes is None else posix_seconds("closes", closes)

        def bring_forward(state: State, now: int) -> HoursChange:
            election = self._context.election_at(state)
            new = changes.soonest_closing(election, now) if seconds is None else seconds
            if max(now, state.frozen) >= min(new, election.timetable.closes):
                raise changes.closing_passed_error()
            return changes.moved_hours(election.timetable, new)

        return self._amend(bring_forward, reason, at_once=False, closes_early=True)

    def suspend(self, *contests: str, reason: str) -> Amendment:
        """Take no ballot in these contests, or in any."""
        return self._change_suspension(SuspendChange, contests, reason)

    def resume(self, *contests: str, reason: str) -> Amendment:
        """Take ballots again."""
        return self._change_suspension(ResumeChange, contests, reason)

    def _change_suspension(
        self, kind: type[SuspendChange | ResumeChange], contests: Sequence[str], reason: str
    ) -> Amendment:
        decisions.verify_texts(reason=reason)

        def make(state: State, _now: int) -> Change:
            if amendments.is_box_closed(self._context, state):
                raise changes.vote_closed_error()
            return kind.make(
                contests=changes.in_manifest_order(self._context.secret.election.manifest, contests)
            )

        return self._amend(make, reason, at_once=True)

    def replace_reference_key(self, cause: Cause, *, reason: str) -> Amendment:
        """Sign receipts with a new key."""
        decisions.verify_texts(reason=reason)
        board = self._context
        return self._amend(
            lambda state, _now: next_reference_key(board, board.election_at(state), cause),
            reason,
            at_once=True,
        )

    def accept_software(self, *, reason: str) -> Amendment:
        """Accept the installed software in place of the sealed one."""
        decisions.verify_texts(reason=reason)
        return self._amend(lambda _state, _now: software_change(self._context), reason, at_once=True)

    def cancel_vote(self, *, reason: str) -> Amendment:
        """Propose to cancel the vote, also during a gap. If the server holds the key, it takes effect or raises."""
        decisions.verify_texts(reason=reason)

        def cancel(state: State, now: int) -> CancelChange:
            if state.stage == "ended":
                raise decisions.nothing_to_amend_error(Phrase("ended"))
            status.verify_cancellable(self._context, state, now)
            return CancelChange.make()

        return self._amend(cancel, reason, at_once=False)

    def _amend(
        self, make: _MakeChange, reason: str, *, at_once: bool, closes_early: bool = False
    ) -> Amendment:
        """Propose and advance. With `at_once`, an act that a server-held key fails to sign is withdrawn."""
        board = self._context

        self.look_for_gaps()

        def propose(state: State) -> Amendment:
            _verify_sealed(state)
            change = make(state, now := self._now())
            if change.what != "cancel":
                verify_not_cancelled(board.election_at(state))
                if state.is_counted:
                    raise changes.result_published_error()
                verify_not_held(state)
            waiting = board.pending_amendment(state)
            is_kept = waiting and (waiting.signatures or waiting.change.what != change.what)
            if waiting and is_kept and (waiting.change, waiting.reason) != (change, reason):
                raise decisions.another_decision_error()
            return amendments.propose_amendment(board, state, change, now, reason, closes_early=closes_early)

        act = self._tables.retrying(propose)
        return self._outcome(act, self._take_due_steps(), withdraw=at_once)

    def _outcome(self, act: Amendment, cause: Phrase | str, *, withdraw: bool) -> Amendment:
        """Return an amendment that is in force, or waits for trustees; otherwise raise `StateError`."""
        board = self._context

        def is_it(other: Amendment) -> bool:
            if act.closes_early and other.closes_early:  # perhaps with a later time
                return (other.number, other.reason) == (act.number, act.reason)
            return other.signed_bytes() == act.signed_bytes()

        def step(state: State) -> Amendment | EvoteError:
            if applied := next(filter(is_it, board.election_at(state).amendments), None):
                return applied.replace(signatures=())
            waiting = board.pending_amendment(state)
            if not (waiting and is_it(waiting)):
                return decisions.lapsed_error()
            if not is_server_held(board):
                return act
            if is_withdrawn := withdraw and not board.has_quorum(waiting):
                amendments.drop_amendment(board, state, waiting)
            return decisions.not_in_force_error(cause, is_withdrawn=is_withdrawn)

        if isinstance(outcome := self._tables.retrying(step), EvoteError):
            raise outcome
        return outcome

    def withdraw_decision(self) -> None:
        """Take back the amendment that is waiting. Raises `StateError` if there is none, or a quorum has signed it."""

        def step(state: State) -> None:
            if (waiting := self._context.pending_amendment(state)) is None:
                raise decisions.no_decision_error()
            is_too_late = amendments.is_too_late(self._context, state, waiting, self._now())
            if self._context.has_quorum(waiting) and not is_too_late:
                raise signed_by_quorum_error(amendment_name(state))
            amendments.drop_amendment(self._context, state, waiting)

        self._tables.retrying(step)

    def abandon_vote(self, *, reason: str) -> Event:
        """Declare a vote abandoned that no quorum can count or cancel (CAN-5). Safe to repeat."""
        verify_abandonment_reason(reason)
        board = self._context
        self._take_due_steps()  # the event's date would make a ballot that is due read "missing"

        def step(state: State) -> Event:
            _verify_sealed(state)
            status.verify_abandonable(board, state, now := self._now())
            return read_abandonment(board, state) or log_abandonment(board, state, now, reason)

        return self._tables.retrying(step)

    def continue_vote(
        self,
        *,
        reason: str = "",
        restored: bool | None = None,
        gap: str | None = None,
        moved_from: str | None = None,
    ) -> None:
        """Answer a gap, or take the vote over from another url, and take every step that is then due."""
        if moved_from is None:
            answer_gap(self._context, self._now(), gap=gap, reason=reason, restored=restored)
        elif restored is None and gap is None:
            move_to_url(self._context, self._now(), moved_from=moved_from, reason=reason)
        else:
            raise ParameterError(
                "With moved_from, give only the reason. Answer any gap by another call.",
                argument="moved_from",
                check="GAP-3",
            )
        self._advance()

    def end_log(self) -> None:
        """End the log in the chair's place. Raises `StateError` until a quorum has signed the minutes (RMT-18)."""
        self._tables.retrying(lambda state: end_log(self._context, state))
        self._take_due_steps()

    def draw_by_hand(
        self, name: str, order: Sequence[str], *, witnesses: Sequence[str], remark: str = ""
    ) -> Drawing:
        """Record the lots that were drawn by hand for one of `open_ties`, and go on with the count."""
        tie = self._tie(self._tables.state(), name)
        names = decisions.verify_drawn_by_hand(tie, order, witnesses, remark)
        return self.record_drawing(drawn_by_hand(tie, order, names, remark))

    def record_drawing(self, drawing: Drawing) -> Drawing:
        """Verify and record finished lots of any method, such as commit and reveal, and go on with the count."""
        self._tables.retrying(
            lambda state: keep_drawing(
                self._context, state, self._tie(state, drawing.subject.contest), drawing
            )
        )
        self._advance()
        return drawing

    def _tie(self, state: State, contest: str) -> DrawingSubject:
        with about_argument("contest"):
            name = self._context.secret.election.manifest.question(contest)[0]
        for tie in noted_ties(self._context, state):
            if tie.contest == name:
                return tie
        raise decisions.no_tie_error(name)

    # A decision stands even if the next step fails: that is an alert in `status`, and the step is tried again.

    def _take_due_steps(self) -> Phrase | str:
        """Take the steps that need no waiting for another process; return why one has failed, or ""."""
        try:
            run_pass(self._context, Pass(self._now(), "request"))
        except EvoteError as error:  # the caller shows it as the cause, and judges nothing by it
            return error.phrase
        except Exception as error:  # noqa: BLE001 - an extension must be withdrawn, whatever has stopped it
            return Phrase("The server had an unexpected error ({kind}).", kind=type(error).__name__)
        return ""

    def _advance(self) -> None:
        with suppress(EvoteError):  # `status` shows the failure, and the scheduler tries again
            self._board.advance(self._now())


def _verify_sealed(state: State) -> None:
    if not state.election:
        raise decisions.nothing_to_amend_error(Phrase("not sealed yet"))

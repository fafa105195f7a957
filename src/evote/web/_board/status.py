# SPDX-License-Identifier: GPL-3.0-or-later
"""A board's stage, duties and alerts, for the organiser and for the trustees' route `state`. It only reads.

Spec: BBD-16, RMT-15, RMT-17
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import cached_property
from typing import Final

from evote._core.protocol.gap_answers import CANCEL_ONLY
from evote._core.protocol.gaps import ARRIVAL_SECONDS, end_of_key_wait
from evote._core.protocol.paper_count import MAY_BE_KNOWN
from evote._core.record.operations_audit_log import Event
from evote._core.record.signatures import SignedAct
from evote.board import paper
from evote.board.amendments import has_closing_lapsed
from evote.board.changes import can_close_early
from evote.board.context import Context, amendment_name, paper_name
from evote.board.destruction import destroyed_shares
from evote.board.endings import can_know_result, decrypting_trustees, read_abandonment
from evote.board.failures import read_failure
from evote.board.last_signatures import awaited_signers, end_of_wait
from evote.board.links import linked_ids
from evote.board.notes import read_notes
from evote.board.remarks import committee_lines, current_remarks, lines_of
from evote.board.sealed_software import is_other_software
from evote.board.server_key import is_server_held
from evote.board.state import Stage, State
from evote.board.stored_shares import last_check
from evote.board.ties import needs_decryptions, noted_ties
from evote.errors import StateError
from evote.office import endings
from evote.office.archive.hold import REQUEST_ROW
from evote.office.lifecycle import SHARE_CHECK_SECONDS, ExchangeStage, is_share_check_due, is_share_checked
from evote.office.remote.lapsed_amendments import describe_recent_lapse
from evote.office.remote.snapshot import STATION, Participant, RemoteDuty, list_participants
from evote.office.remote.status import (
    DIFFERENCES,
    LATE,
    SERVER_HELD_DIFFERENCES,
    STEP_FAILED,
    Alert,
    ExchangeStatus,
    gap_alert,
    passes,
)

_STAGES: Final[dict[Stage, ExchangeStage]] = {
    "new": "seal",
    "seal": "seal",
    "sealed": "opening",
    "open": "opening",
    "vote": "voting",
    "close": "closing",
    "closed": "closing",
    "decrypt": "decryption",
    "minutes": "minutes",
    "ended": "ended",
    "cancelled": "cancelled",
}
STORED_KINDS: Final = ("copy", "cancel-only", "gap", "failure")
"""The kinds of `stored_alerts`."""


def participants_of(board: Context) -> dict[str, Participant]:
    """Return the trustees, the observers of their key meeting, and the station, by id."""
    linked = linked_ids(board)
    policy = board.secret.election.manifest.policy
    return list_participants(policy, read_notes(board).observers, lambda person, _name: person in linked)


def proposed_acts(board: Context, state: State) -> dict[str, SignedAct]:
    """Return the acts that are proposed, by name, in the order in which they would take effect."""
    acts: dict[str, SignedAct] = {}
    if amendment := board.pending_amendment(state):
        acts[amendment_name(state)] = amendment
    if state.pending:
        acts[state.stage] = board.pending(state)
    if figures := board.pending_paper(state):
        acts.pop("minutes", None)  # a correction comes first
        acts[paper_name(state)] = figures
    return acts


def verify_cancellable(board: Context, state: State, now: int) -> None:
    """Raise `StateError` if it is too late to propose the cancellation of a sealed vote."""
    if state.stage != "cancelled" and paper.may_know_paper_count(board, state, now):
        raise StateError(MAY_BE_KNOWN, check="CAN-4")
    has_begun = can_know_result(board, state) or bool(decrypting_trustees(board, state))
    endings.verify_undecrypted(board.election_at(state), has_begun=has_begun)


def verify_abandonable(board: Context, state: State, now: int) -> None:
    """Raise `StateError` unless a sealed vote may be declared abandoned."""
    endings.verify_may_abandon(board.election_at(state), now, is_decrypted=can_know_result(board, state))


def status_times(board: Context) -> Iterator[int]:
    """Yield the times at which a step, a duty or an alert may come without any write."""
    state = board.tables.state()
    election = board.election_at(state) if state.election else board.secret.election
    hours = election.timetable
    yield from (hours.opens - SHARE_CHECK_SECONDS, hours.opens, hours.closes, hours.grace_ends)
    yield from (time + ARRIVAL_SECONDS for time in (*election.publication_times, hours.grace_ends))
    yield end_of_key_wait(election, state.gaps) + 1
    if (amendment := board.pending_amendment(state)) and amendment.change.what == "hours":
        yield amendment.change.closes
    if on_paper := election.in_force.paper:
        yield from (on_paper.opens, on_paper.ends)
    if end := end_of_wait(state):
        yield end


def stored_alerts(state: State, private: Mapping[str, bytes], url: str) -> Iterator[Alert]:
    """Yield the alerts that need no secret, for the site at a url: why the vote is held, and why a pass has failed."""
    if state.is_foreign_to(url):
        yield Alert("copy", state.describe_copy(url), "GAP-1")
    if state.is_cancel_only:
        yield Alert("cancel-only", CANCEL_ONLY, "GAP-2")
    yield from map(gap_alert, state.open_gaps)
    if not state.is_foreign_to(url) and (failure := read_failure(private)):
        check, text = failure
        yield Alert("failure", STEP_FAILED, check, {"en": text, "fr": text})


class BoardFacts:
    """A board in one state, at the time `now`. Read it within `Tables.reading`."""

    def __init__(self, board: Context, state: State, now: int) -> None:
        self._board, self._state, self._now = board, state, now
        self._notes = read_notes(board)
        self._acts = proposed_acts(board, state)
        self._ties = noted_ties(board, state)

    @cached_property
    def _stage(self) -> ExchangeStage:
        if self._ties:
            return "tie"
        if paper.awaits_first_act(self._board, self._state):
            return "paper"
        return "scheduled" if self._has_quorum("open") else _STAGES[self._state.stage]

    def _has_quorum(self, name: str) -> bool:
        return name in self._acts and self._board.has_quorum(self._acts[name])

    @cached_property
    def _can_end(self) -> bool:
        is_ready = self._has_quorum("minutes") or paper.awaits_confirmation(self._board, self._state)
        return is_ready and not (self._state.remarks_closed or self._state.is_held)

    @cached_property
    def _destroyed(self) -> set[str]:
        return destroyed_shares(self._board)

    @cached_property
    def _abandonment(self) -> Event | None:
        return read_abandonment(self._board, self._state)

    @cached_property
    def _is_given_up(self) -> bool:
        return bool(self._abandonment) and REQUEST_ROW in self._board.tables.private

    @cached_property
    def _needs_decryptions(self) -> bool:
        is_due = self._stage == "decryption" and not self._state.is_held
        return is_due and needs_decryptions(self._board, self._state)

    @cached_property
    def _awaits_sheets(self) -> bool:
        return paper.awaits_sheets(self._board, self._state)

    def status(self) -> ExchangeStatus:
        """Return where the election stands."""
        board, state, notes = self._board, self._state, self._notes
        manifest = board.secret.election.manifest
        everybody = participants_of(board).values()
        people = tuple(person for person in everybody if person.role != "station")
        duties = {person.id: tuple(self._duties_of(person)) for person in everybody}
        awaited = [person.id for person in people if duties[person.id] and not state.is_over]
        if self._can_end:
            awaited = awaited_signers(board, self._acts["minutes"])
        act = next(iter(self._acts), "")
        abandonment = self._abandonment
        is_sealed, is_voting = bool(state.election), state.stage == "vote"
        return ExchangeStatus(
            stage=self._stage,
            event=manifest.event,
            mode=manifest.mode,
            participants=people,
            duties=duties,
            awaited=tuple(awaited),
            act=act,
            signers=tuple(self._acts[act].signers) if act else (),
            decrypted=state.decrypted if self._stage == "decryption" else (),
            hold=notes.hold and not state.is_opened,
            frozen=True,
            server_held=is_server_held(board),
            has_key=True,
            meeting="",
            attempt="",
            stores_shares=notes.stores_shares,
            remarks=self._remarks(),
            remarks_closed=state.stage == "ended" or bool(state.remarks_closed or state.paper_final),
            can_end=self._can_end,
            alerts=tuple(self._alerts()),
            can_close_early=is_voting
            and not state.is_held
            and can_close_early(board.election_at(state), self._now),
            closing_lapsed=is_voting and not state.amending and has_closing_lapsed(notes),
            can_cancel=is_sealed and passes(lambda: verify_cancellable(board, state, self._now)),
            can_abandon=is_sealed
            and not abandonment
            and passes(lambda: verify_abandonable(board, state, self._now)),
            abandoned=abandonment.reason if abandonment else "",
            checking_until=self._checking_until(),
            restriction="cancel-only" if state.is_cancel_only else "",
            paper=paper.progress(board, state),
            sheets_fetched=paper.are_sheets_fetched(board, state),
            ties=tuple(tie.contest for tie in self._ties),
        )

    def _duties_of(self, person: Participant) -> Iterator[RemoteDuty]:
        if person.role != "observer" and self._awaits_sheets:
            yield RemoteDuty("print")
        if person.role == "trustee" and person.id not in self._destroyed:
            yield from [RemoteDuty("destroy")] if self._is_given_up else self._share_duties(person.id)
        if self._can_end and (person.chair or person.role == "station"):
            yield RemoteDuty("end")

    def _share_duties(self, trustee: str) -> Iterator[RemoteDuty]:
        amendment = self._board.pending_amendment(self._state)
        if amendment and amendment.change.what == "cancel" and trustee in amendment.signers:
            return  # their share never decrypts (CAN-3)
        for name, act in self._acts.items():
            if name in ("close", "minutes", paper_name(self._state)) and self._state.is_held:
                continue
            if paper.is_postponed(self._board, self._state, name):
                continue
            if trustee not in act.signers and (self._can_end or not self._has_quorum(name)):
                yield RemoteDuty("sign", name)
        if self._stage == "scheduled" and self._owes_share_check(trustee):
            yield RemoteDuty("check")
        if self._needs_decryptions and trustee not in self._state.decrypted:
            yield RemoteDuty("decrypt")
        if self._state.is_over:
            yield RemoteDuty("destroy")

    def _owes_share_check(self, trustee: str) -> bool:
        election, sealed_at = self._board.election_at(self._state), self._notes.sealed_at
        if not (sealed_at and is_share_check_due(election, sealed_at, self._now)):
            return False
        return not is_share_checked(election, last_check(self._board, trustee))

    def _remarks(self) -> dict[str, str]:
        remarks = current_remarks(self._board, self._state)
        lines = {one.id: lines_of(one.name, remarks) for one in self._board.secret.election.keys.trustees}
        lines.setdefault(STATION, committee_lines(self._board))
        return {author: "\n".join(own) for author, own in lines.items() if own}

    def _checking_until(self) -> int:
        minutes = self._board.secret.election.manifest.checking_minutes
        closed_at = self._notes.closed_at
        return closed_at + 60 * minutes if minutes and closed_at and self._needs_decryptions else 0

    def _alerts(self) -> Iterator[Alert]:
        notes = self._notes
        yield from stored_alerts(self._state, self._board.tables.private, self._board.tables.url)
        if not self._state.is_over and is_other_software(self._board, self._state):
            texts = SERVER_HELD_DIFFERENCES if is_server_held(self._board) else DIFFERENCES
            yield Alert("software", texts["software"], "RMT-15")
        is_alert = notes.lapsed and not has_closing_lapsed(notes)
        if is_alert and (lapse := describe_recent_lapse(notes.lapsed, notes.lapsed_at, self._now)):
            yield Alert("lapsed", lapse, "RMT-15")
        is_due = 0 < notes.submitted_at < self._board.secret.election.timetable.opens <= self._now
        if is_due and self._stage in ("seal", "opening") and not notes.hold:
            yield Alert("late", LATE, "RMT-15")

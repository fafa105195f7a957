# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of an election on a board, in their order. Each commits once or more, and can be interrupted anywhere.

BBD-5: `advance` takes every step that is due. A step can be interrupted anywhere, and any number of processes can
call it at once.

Spec: BBD-5, BBD-17
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import nullcontext
from types import MappingProxyType
from typing import Literal, NamedTuple

from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.protocol.ballot_verification import verifying_proofs_once
from evote._core.protocol.gaps import applies_to, end_of_key_wait
from evote._core.protocol.record_building.acts import MAX_CLOCK_SKEW, make_opening, verify_can_open
from evote._core.protocol.record_building.log import last_slot
from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import election_detail
from evote._core.record.remarks import publishable_remarks
from evote._core.record.signatures import SignedAct
from evote._core.record.signed_acts import Closing, MinutesAct, Opening
from evote.board.amendments import settle_amendment
from evote.board.answers import receive_answer
from evote.board.batch_keys import batch_keys
from evote.board.closing import log_closing, propose_closing
from evote.board.context import ACTS, Context, act_path, amendment_name
from evote.board.count import (
    publish_sums,
    verify_lots_taken,
    verify_not_drawn_otherwise,
)
from evote.board.destruction import verify_can_be_signed_again
from evote.board.endings import finish_ending
from evote.board.failures import clear_failure, note_failure
from evote.board.gaps import note_pass
from evote.board.grace import forget_past_visits
from evote.board.last_signatures import end_log, is_waiting, late_answers, start_waiting
from evote.board.log import log_documents
from evote.board.notes import commit_notes, read_notes
from evote.board.operations import step_event_rows
from evote.board.paper import follow_paper, latest_closing_time, server_duty
from evote.board.publishing import publish_frozen
from evote.board.remarks import remarks_closed_error
from evote.board.running import Caller
from evote.board.sealed_software import is_other_software
from evote.board.sealing import log_seal, propose_seal
from evote.board.server_key import answer_as_trustee, is_server_held
from evote.board.state import State
from evote.board.stored_proxies import proxies_at
from evote.board.ties import follow_count
from evote.board.witnesses import awaits_witnesses
from evote.errors import StateError

Awaited = Literal["trustees", "opening", "voters", "gap", "lots", "ended"]
Outcome = Awaited | Literal["busy", "witnesses"]
"""What a pass ends with; "busy" if the next step is left to another process. Only `Elections` has "witnesses"."""
_Progress = Outcome | Literal["advanced"]
"""What a step ends with; "advanced" if the board has changed, so that another step may be due."""


class Pass(NamedTuple):
    """What one run through the due steps is given."""

    now: int
    caller: Caller
    drawings: Mapping[str, Drawing] = MappingProxyType({})
    remarks: str = ""


def run_pass(board: Context, given: Pass) -> Outcome:
    """Take every step that is due at the caller's time, as far as no other process is taking it."""
    clock = board.running.clock(given.now)

    def step(state: State) -> _Progress:
        # After the state is read. With an earlier time, a process that was frozen would take the others' acts for
        # those of a clock that ran ahead, and date them again.
        this = given._replace(now=clock())
        looked = note_pass(board, this.now)
        if looked != state and not looked.is_held:
            return "advanced"
        state = looked
        verify_not_drawn_otherwise(board, this.drawings)
        outcome = _take_step(board, state, this)
        if outcome not in ("advanced", "busy"):
            verify_lots_taken(board, this.drawings)
            if this.remarks:
                _verify_remarks_taken(board, state, this.remarks)
        return outcome

    try:
        # The server's key signs the closing, decrypts and signs the minutes in one pass, and verifies before each.
        with verifying_proofs_once() if is_server_held(board) else nullcontext():
            outcome: _Progress = "advanced"
            while outcome == "advanced":
                outcome = board.tables.retrying(step)
    except Exception as error:
        if not (given.drawings or given.remarks):  # then it may be the caller's mistake
            note_failure(board, error)
        raise
    if outcome != "busy":
        clear_failure(board)
    return outcome


def _take_step(board: Context, state: State, this: Pass) -> _Progress:
    """Take the step that is due, or return what the election awaits."""
    amendment = board.pending_amendment(state)
    if amendment and _follow_amendment(board, state, amendment, this.now):
        return "advanced"
    outcome = _follow_stage(board, state, this)
    if outcome == "trustees" and is_server_held(board):
        return _act_as_trustee(board, state, this)
    if amendment and outcome in ("opening", "voters"):
        return "trustees"
    return outcome


def _follow_amendment(board: Context, state: State, act: Amendment, now: int) -> bool:
    """Settle an amendment, or have a server-held key sign it; False if it waits. It is quick, and needs no lease."""
    if settle_amendment(board, state, act, now):
        return True
    if not is_server_held(board) or board.has_quorum(act):
        return False
    if act.change.what != "cancel" and state.is_held:
        return False
    receive_answer(board, state, answer_as_trustee(board, amendment_name(state), now))
    return True


def _act_as_trustee(board: Context, state: State, this: Pass) -> _Progress:
    """Sign or decrypt with a server-held key. From the closing on, that verifies every ballot."""

    def answer() -> None:
        receive_answer(board, state, answer_as_trustee(board, duty, this.now))

    if not (duty := server_duty(board, state)):
        return "trustees"

    # It decrypts only once a restore could no longer pass unseen (GAP-1).
    is_real = applies_to(board.secret.election.manifest)
    if duty == "decrypt" and is_real and this.now <= end_of_key_wait(board.election_at(state), state.gaps):
        return "trustees"

    if state.is_opened:
        return _under_lease(board, state, this, answer)
    answer()
    return "advanced"


def _follow_stage(board: Context, state: State, this: Pass) -> _Progress:
    # A vote that has not opened by its closing time never opens (ACT-2).
    if not state.is_opened:
        election = board.election_at(state) if state.amendments else board.secret.election
        verify_can_open(election, this.now)

    # A held vote is still sealed, and it opens unless it could never be counted (GAP-2).
    if state.is_held and (state.is_opened or (state.election and state.is_cancel_only)):
        return "gap"

    if _note_time(board, state, this.now):
        return "advanced"
    if missing := late_answers(board, state):
        _add_remarks(board, state, board.pending_minutes(state), "\n".join(missing))
        return "advanced"
    if paper := follow_paper(board, state):
        return paper
    if state.stage in ACTS:
        return _follow_act(board, state, this.now, this.remarks)
    match state.stage:
        case "new":
            propose_seal(board, state)
        case "sealed":
            _propose_opening(board, state, this.now)
        case "vote":
            return _follow_vote(board, state, this)
        case "closed" if awaits_witnesses(board, state):
            return "witnesses"
        case "closed":
            return _under_lease(board, state, this, lambda: publish_sums(board, state))
        case "decrypt":
            return follow_count(board, state, this.now, this.drawings)
        case _:  # ended or cancelled
            if not finish_ending(board, state, this.now):
                return "ended"
    return "advanced"


def _note_time(board: Context, state: State, now: int) -> bool:
    """Note when an act has taken effect, where a duty depends on it: the act bears only the time of its proposal."""
    if state.stage == "sealed":
        notes = read_notes(board)
        if notes.submitted_at and not notes.sealed_at:
            return commit_notes(board, state, sealed_at=now)
    if state.stage == "closed" and board.secret.election.manifest.checking_minutes:
        notes = read_notes(board)
        if not notes.closed_at and not awaits_witnesses(board, state):  # no ballot is confirmed before
            return commit_notes(board, state, closed_at=now)
    return False


def _under_lease(board: Context, state: State, this: Pass, step: Callable[[], object]) -> _Progress:
    """Take a long step, unless another process is taking it or has taken it (BBD-13)."""
    with board.running.lease(board, state, this.now, this.caller) as is_ours:
        if is_ours:
            step()
    if is_ours or board.tables.state() != state:
        return "advanced"
    return "busy"


def _propose_opening(board: Context, state: State, now: int) -> None:
    time = max(now, board.election.timetable.opens)
    board.propose(state, "open", make_opening(board.election, board.secret.service_keys.register, time))


def _follow_vote(board: Context, state: State, this: Pass) -> _Progress:
    """Freeze the batch that is due, publish it, and after the last one propose the closing."""
    now = this.now
    election = board.election_at(state)

    # A lost key stops every cast, so the organiser is told at once (BBD-25). So do damaged proxies (BBD-27).
    batch_keys(board)
    proxies_at(board, state)

    # The closing follows the last batch (BBD-14).
    if state.frozen >= election.timetable.grace_ends:
        return _under_lease(
            board, state, this, lambda: propose_closing(board, publish_frozen(board, state), now)
        )

    # A batch is finished before the next one is frozen.
    if state.published < state.frozen:
        amendment = board.pending_amendment(state)
        if amendment and board.has_quorum(amendment):
            # No lease, since the signed extension could lapse while a frozen process held it (BBD-13).
            publish_frozen(board, state)
            return "advanced"
        return _under_lease(board, state, this, lambda: publish_frozen(board, state))

    # A batch is frozen at its time, or later for the ballots that are still in a queue (BBD-3, BBD-12).
    settled = now - board.running.freezing_delay(this.caller)
    # After an early closing, ballots wait for later times than the end of grace. The last freeze takes them all.
    is_last = settled >= election.timetable.grace_ends
    due = election.publication_times[-1] if is_last else last_slot(election, settled)
    if due > state.frozen:
        board.tables.commit(state, frozen=due)
        return "advanced"
    forget_past_visits(board, election.timetable.closes, settled)
    return "voters"


def _follow_act(board: Context, state: State, now: int, remarks: str) -> _Progress:
    """Put an act into force once a quorum has signed it; until then, keep it fit to be signed."""
    act = board.pending(state)
    if not board.has_quorum(act):
        return _revise_act(board, state, act, now, remarks)
    if isinstance(act, Opening):
        return _follow_signed_opening(board, state, act, now)
    if isinstance(act, MinutesAct):
        return _follow_signed_minutes(board, state, act, now, remarks)
    if isinstance(act, Closing):
        log_closing(board, state, act)
    else:
        log_seal(board, state, act)
    return "advanced"


def _follow_signed_opening(board: Context, state: State, act: Opening, now: int) -> _Progress:
    # It can be signed in advance (ACT-12), and the organiser can hold it (BBD-16).
    if now < act.time or read_notes(board).hold:
        return "opening"
    # Other software opens no vote (BBD-34). While it waits, the first comparison saves reading every file.
    if is_other_software(board, state) or is_other_software(board, state, afresh=True):
        return "opening"
    rows = {**log_documents(board, state, {Kind.OPEN: {paths.OPEN: act}}), act_path("open"): None}
    event = step_event_rows(board, "opened", election_detail(state.election))
    board.tables.commit(state, rows, event, stage="vote", pending=b"")
    return "advanced"


def _follow_signed_minutes(
    board: Context, state: State, act: MinutesAct, now: int, remarks: str
) -> _Progress:
    """End the log once the wait for the other trustees is over. Until then, take remarks (BBD-15)."""
    if not is_waiting(board, state, act, now):
        _verify_has_remarks(act, remarks)
        end_log(board, state)
        return "advanced"
    if not _has_remarks(act, remarks):
        _add_remarks(board, state, act, remarks)
        return "advanced"
    if start_waiting(board, state, now):
        return "advanced"
    return "trustees"


def _revise_act(board: Context, state: State, act: SignedAct, now: int, remarks: str) -> _Progress:
    """Add remarks, or propose again an act that a clock has dated ahead, since no trustee would sign it (ACT-12)."""
    if isinstance(act, Opening):
        time = max(now, board.secret.election.timetable.opens)
        if act.time > time + MAX_CLOCK_SKEW:
            _propose_opening(board, state, now)
            return "advanced"

    if isinstance(act, Closing):
        time = max(now, board.election.timetable.grace_ends, latest_closing_time(board, state))
        if act.time > time + MAX_CLOCK_SKEW:
            propose_closing(board, state, now)
            return "advanced"

    if isinstance(act, MinutesAct):
        time = max(now, _closed_at(board))
        if act.time > time + MAX_CLOCK_SKEW:
            board.propose(state, "minutes", act.replace(time=time, signatures=()))
            return "advanced"
        if not _has_remarks(act, remarks):
            _add_remarks(board, state, act, remarks)
            return "advanced"
    return "trustees"


def _add_remarks(board: Context, state: State, act: MinutesAct, remarks: str) -> None:
    verify_can_be_signed_again(board, act)
    longer = publishable_remarks(f"{act.remarks}\n{remarks}".strip())
    board.propose(state, "minutes", act.replace(remarks=longer, signatures=()))


def _closed_at(board: Context) -> int:
    return Closing.from_bytes(board.tables.file(paths.CLOSE)).time


def _has_remarks(act: MinutesAct, remarks: str) -> bool:
    return not remarks or f"\n{remarks}\n" in f"\n{act.remarks}\n"


def _verify_has_remarks(act: MinutesAct, remarks: str) -> None:
    if not _has_remarks(act, remarks):
        raise remarks_closed_error()


def _verify_remarks_taken(board: Context, state: State, remarks: str) -> None:
    """Raise `StateError` if remarks have come too early or too late to be in the minutes."""
    if state.stage == "ended":
        _verify_has_remarks(MinutesAct.from_bytes(board.tables.file(paths.MINUTES)), remarks)
    elif state.stage != "minutes":
        raise StateError(
            "There are no minutes yet; give the remarks once the result is published.", check="MIN-2"
        )

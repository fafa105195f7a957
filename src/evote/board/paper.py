# SPDX-License-Identifier: GPL-3.0-or-later
"""Paper votes on a board. A paper act awaits signatures beside the stage's own act, and holds up the count meanwhile.

Spec: BBD-30, PAP-2, PAP-3, RMT-24
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from hashlib import sha256
from typing import Any, Final, Literal, cast

from evote._core.protocol.gap_answers import CANCEL_ONLY, unanswered_gap_error
from evote._core.protocol.paper_count import (
    ALREADY_SIGNED,
    PaperStatus,
    entry_refusal,
    is_too_late_to_cancel,
    next_paper_act,
    no_proposal_error,
    verify_paper_act,
    waits_for_paper,
)
from evote._core.protocol.record_building.acts import MAX_CLOCK_SKEW
from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import withdrawal
from evote._core.record.paper import PaperAct, PaperContest
from evote._core.record.remarks import publishable_remarks
from evote._core.record.signed_acts import Closing
from evote.board.context import Context, act_path, paper_name
from evote.board.destruction import can_be_signed_again
from evote.board.gaps import verify_not_held
from evote.board.log import log_documents
from evote.board.notes import notes_row
from evote.board.operations import step_event_rows
from evote.board.remarks import collected_remarks, decision_rows
from evote.board.server_key import is_server_held
from evote.board.state import State
from evote.board.tables import RECORD, damaged_row
from evote.errors import StateError
from evote.phrases import Phrase

DERIVED: Final = (f"{RECORD}minutes/", f"{RECORD}seats/", f"{RECORD}lots/")
"""The files of a record that a correction replaces."""
_DROPPED: Final = "dropped/"
# Trustees' tools look for exactly these lines in the minutes. The core reads no catalogue, so a test compares them.
_UNRECORDED: Final = {
    "en": "{name} signed paper count {number}, which is not in this record (rule RMT-24, act {digest:.16}).",
    "fr": (
        "{name} a signé le dépouillement papier {number}, qui ne figure pas dans ce dossier "
        "(règle RMT-24, acte {digest:.16})."
    ),
}


# Where the paper count stands


def paper_acts(board: Context, state: State) -> tuple[PaperAct, ...]:
    """Return the paper acts in force. The last one counts."""
    if not state.paper_acts:
        return ()
    files = board.tables.documents(state)
    return tuple(
        PaperAct.from_bytes(files[paths.paper_path(number + 1)]) for number in range(state.paper_acts)
    )


def closing_of(board: Context, state: State) -> Closing | None:
    """Return the closing that is proposed or in force, if any."""
    if state.stage == "close":
        return cast("Closing", board.pending(state))
    digest = board.tables.digests(state).get(paths.CLOSE)
    if digest is None:
        return None
    data = board.tables.file(paths.CLOSE)
    if sha256(data).digest() != digest:
        raise damaged_row(RECORD + paths.CLOSE)
    return Closing.from_bytes(data)


def awaits_first_act(board: Context, state: State) -> bool:
    """Tell whether the online vote is over, and its count must wait for a paper act (PAP-3)."""
    has_paper = board.secret.election.manifest.paper is not None
    return has_paper and state.stage in ("close", "closed") and not state.paper_acts


def progress(board: Context, state: State) -> str:
    """Return `ExchangeStatus.paper`."""
    if state.paper:
        return "proposed"
    if state.paper_acts:
        return "counted"
    return "awaited" if awaits_first_act(board, state) else ""


def is_postponed(board: Context, state: State, name: str) -> bool:
    """Tell whether nobody is asked yet to sign the proposed act of this name."""
    manifest = board.secret.election.manifest
    return waits_for_paper(
        manifest, name, is_proposed=bool(state.paper), is_confirmed=bool(state.paper_final)
    )


def awaits_confirmation(board: Context, state: State) -> bool:
    """Tell whether a server-held key would sign the minutes once the organiser says so."""
    return state.stage == "minutes" and not state.paper and is_postponed(board, state, "minutes")


def server_duty(board: Context, state: State) -> str:
    """Return what a server-held key does where trustees are awaited: `decrypt`, or an act's name; "" if it waits."""
    if state.paper and state.stage != "close":
        return paper_name(state)
    if state.stage == "closed" or is_postponed(board, state, state.stage):
        return ""
    return state.stage  # which is named like its duty


def are_minutes_final(board: Context, state: State) -> bool:
    """Tell whether the figures can no longer be corrected."""
    if state.stage != "minutes":
        return state.stage == "ended"
    return bool(state.paper_final) or board.has_quorum(board.pending(state))


def is_paper_signed(board: Context, state: State) -> bool:
    """Tell whether a quorum has signed a paper act that is not yet in force."""
    act = board.pending_paper(state)
    return act is not None and board.has_quorum(act)


def _is_cancellation_signed(board: Context, state: State) -> bool:
    act = board.pending_amendment(state)
    return act is not None and act.change.what == "cancel" and board.has_quorum(act)


def may_know_paper_count(board: Context, state: State, now: int) -> bool:
    """Tell whether the paper count may be known, so that it is too late to cancel the vote (CAN-4)."""
    return is_too_late_to_cancel(
        board.election_at(state),
        now,
        is_proposed=bool(state.paper),
        is_in_force=bool(state.paper_acts),
        is_cancelling=_is_cancellation_signed(board, state),
    )


def paper_status(board: Context, state: State, now: int, in_words: Callable[[int], Phrase]) -> PaperStatus:
    """Return where the paper count of a sealed vote stands."""
    closing, acts = closing_of(board, state), paper_acts(board, state)
    refusal = entry_refusal(
        board.election_at(state),
        closing,
        len(acts),
        now,
        is_cancelling=_is_cancellation_signed(board, state),
        hindrance=_hindrance(state),
        are_minutes_final=are_minutes_final(board, state),
        is_signed=is_paper_signed(board, state),
        in_words=in_words,
    )
    return PaperStatus(closing, acts, board.pending_paper(state), refusal)


def _hindrance(state: State) -> Phrase | None:
    if state.is_cancel_only:
        return CANCEL_ONLY
    return unanswered_gap_error().phrase if state.is_held else None


# The sheets of the polling station


def are_sheets_fetched(board: Context, state: State) -> bool:
    """Tell whether the attendance list has left under the present closing."""
    closing = closing_of(board, state) if state.sheets else None
    return closing is not None and closing.signed_bytes() == state.sheets


def awaits_sheets(board: Context, state: State) -> bool:
    """Tell whether the trustees are asked to print the sheets."""
    if state.paper or state.is_held or is_server_held(board):
        return False
    return awaits_first_act(board, state) and not are_sheets_fetched(board, state)


def note_sheets(board: Context) -> None:
    """Note that the list is about to leave, if there is a paper vote and a closing (PAP-2)."""
    if not board.secret.election.manifest.paper:
        return

    def is_first(state: State) -> bool:
        return awaits_first_act(board, state) and not are_sheets_fetched(board, state)

    def step(state: State) -> None:
        if is_first(state) and (closing := closing_of(board, state)):
            verify_not_held(state)  # a better restore may bring other marks
            board.tables.commit(state, sheets=closing.signed_bytes())

    if board.tables.reading(is_first):  # later exports take no lock
        board.tables.retrying(step)


def latest_closing_time(board: Context, state: State) -> int:
    """Return the latest time at which a closing is kept for its sheets, even if a clock has dated it ahead; else 0.

    Trustees can sign it once paper voting has ended, which is when they are asked to.
    """
    hours = board.election_at(state).in_force.paper
    return hours.ends if hours and are_sheets_fetched(board, state) else 0


# The act


def propose_paper(
    board: Context,
    state: State,
    status: PaperStatus,
    contests: Sequence[PaperContest],
    *,
    hours: tuple[int | None, int | None],
    reason: str,
    now: int,
) -> PaperAct:
    """Propose the next paper act, in place of any other. The same one keeps its signatures."""
    act = next_paper_act(board.election_at(state), status, contests, hours=hours, reason=reason, now=now)
    kept = status.proposed
    # No trustee would sign one that a clock has dated ahead (ACT-12).
    if kept and kept.replace(time=act.time, signatures=()) == act and kept.time <= act.time + MAX_CLOCK_SKEW:
        return kept
    # A signature on a dropped act may be on its way, so none comes back within its second (ACT-11).
    while _DROPPED + act.signed_bytes().hex() in board.tables.private:
        act = act.replace(time=act.time + 1)
    _replace_proposal(board, state, act)
    return act


def withdraw_paper(board: Context, state: State) -> None:
    """Take back the paper act that awaits signatures."""
    if not state.paper:
        raise no_proposal_error()
    if is_paper_signed(board, state):
        raise StateError(ALREADY_SIGNED, check="ACT-8")
    _replace_proposal(board, state, None)


def _replace_proposal(board: Context, state: State, act: PaperAct | None) -> None:
    """The minutes name whoever has signed the former proposal, or their tools would refuse those minutes."""
    public = {act_path(paper_name(state)): act.to_bytes() if act else None}
    private: dict[str, bytes | None] = {}
    changes: dict[str, Any] = {"paper": act.digest() if act else None}
    if former := board.pending_paper(state):
        private[_DROPPED + former.signed_bytes().hex()] = b""
        lines = _unrecorded_lines(board, former)
        private |= decision_rows(board, lines)
        private |= step_event_rows(board, "act-withdrawn", withdrawal(paper_name(state), former))
        if lines and state.stage == "minutes" and not are_minutes_final(board, state):
            minutes = board.pending_minutes(state)
            if can_be_signed_again(board, minutes):
                longer = publishable_remarks("\n".join([*minutes.remarks.splitlines(), *lines]))
                minutes = minutes.replace(remarks=longer, signatures=())
                public[act_path("minutes")] = minutes.to_bytes()
                changes |= {"pending": minutes.digest(), "quorum_at": None}
    board.tables.commit(state, public, private, **changes)


def _unrecorded_lines(board: Context, act: PaperAct) -> list[str]:
    election = board.secret.election
    return [
        _UNRECORDED[election.manifest.languages[0]].format(
            name=election.keys.trustee(signer)[1].name, number=act.number, digest=act.signed_bytes().hex()
        )
        for signer in act.signers
    ]


def follow_paper(board: Context, state: State) -> Literal["advanced", "trustees"] | None:
    """Log or drop the proposed paper act, or say that the count waits for one. None leaves the step to the stage."""
    act = board.pending_paper(state)
    if act is None:
        return "trustees" if state.stage == "closed" and awaits_first_act(board, state) else None

    # It lapses with its closing, and once a quorum has signed the minutes.
    closing = closing_of(board, state)
    if closing is None or act.closing != closing.signed_bytes() or are_minutes_final(board, state):
        _replace_proposal(board, state, None)
        return "advanced"

    # The closing is logged first (BRD-9).
    if state.stage == "close":
        return None
    if not board.has_quorum(act):
        return "trustees"
    verify_paper_act(board.election_at(state), closing, act, (state.paper_acts or 0) + 1)
    _log_paper(board, state, act)
    return "advanced"


def _log_paper(board: Context, state: State, act: PaperAct) -> None:
    """Log a signed act, and discard the ties, seats and minutes that the former figures gave."""
    public = dict(log_documents(board, state, {Kind.PAPER: {paths.paper_path(act.number): act}}))
    public[act_path(paper_name(state))] = None
    private = dict(notes_row(board, ties=()))
    changes: dict[str, Any] = {"paper": None, "paper_acts": act.number}
    if state.stage == "minutes":
        # Remarks that came after the count are only in the minutes that are withdrawn.
        collected = collected_remarks(board).splitlines()
        later = [line for line in board.pending_minutes(state).remarks.splitlines() if line not in collected]
        private |= decision_rows(board, later)
        public |= dict.fromkeys(row for folder in DERIVED for row in board.tables.public.names(folder))
        public[act_path("minutes")] = None
        changes |= {"stage": "decrypt", "pending": b"", "quorum_at": None, "is_corrected": True}
    board.tables.commit(state, public, private, **changes)

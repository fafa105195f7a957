# SPDX-License-Identifier: GPL-3.0-or-later
"""Amending a board's election, by an act that a quorum signs. The vote goes on meanwhile.

Spec: BBD-9, AMD-1, AMD-4, ACT-7, CAN-4, RMT-24
"""

from __future__ import annotations

from typing import Final

from evote._core.protocol.record_building.acts import MAX_CLOCK_SKEW
from evote._core.protocol.sum_verification import needs_opening
from evote._core.record import paths
from evote._core.record.amendments import BEFORE_CLOSING, Amendment, Change, amendment_deadline
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import amendment_detail, withdrawal
from evote.board.changes import moved_hours, time_for_another_attempt, version_of
from evote.board.context import Context, act_path, amendment_name
from evote.board.count import read_sums
from evote.board.endings import can_know_result, log_cancellation
from evote.board.gaps import last_look
from evote.board.log import log_documents
from evote.board.notes import Notes, notes_row, read_notes
from evote.board.operations import step_event_rows
from evote.board.paper import may_know_paper_count
from evote.board.remarks import decision_rows
from evote.board.state import State
from evote.board.tables import NO_ROWS, Rows
from evote.errors import ParameterError, StateError, proposing

_YEAR: Final = 366 * 24 * 3600
_QUOTED_DIGITS: Final = 16  # of an act's digest, in the minutes
_DROPPED: Final = "dropped/"
_EARLY_CLOSING: Final = "early-closing"
# Trustees' tools look for exactly these lines in the minutes. The core reads no catalogue, so a test compares them.
_UNRECORDED: Final = {
    "en": "{name} signed amendment {number} ({change}), which is not in this record (rule RMT-24, act {digest}).",
    "fr": (
        "{name} a signé l’acte modificatif {number} ({change}), qui ne figure pas dans ce dossier "
        "(règle RMT-24, acte {digest})."
    ),
}
_CHANGES: Final = {
    ("en", "hours"): "new hours",
    ("fr", "hours"): "nouveaux horaires",
    ("en", "reference-key"): "a new key for receipts",
    ("fr", "reference-key"): "nouvelle clé des accusés",
    ("en", "software"): "other software",
    ("fr", "software"): "autre logiciel",
    ("en", "suspend"): "a suspension",
    ("fr", "suspend"): "suspension",
    ("en", "resume"): "a resumption",
    ("fr", "resume"): "reprise",
    ("en", "cancel"): "a cancellation",
    ("fr", "cancel"): "annulation",
}


def propose_extension(board: Context, state: State, closes: int, now: int, reason: str) -> Amendment | None:
    """Propose a later closing, in place of any that lacks a quorum. Return None if one must first be put into force."""
    # No vote is reopened (AMD-1).
    hours = board.election_at(state).timetable if state.stage == "vote" else None
    if hours is None or max(now, state.frozen) >= hours.closes:
        raise StateError(
            "Only an open vote can be extended, and only before its closing time.", check="AMD-1"
        )

    # A `Board` has no early closing, which could undo a mistyped year.
    if closes - hours.closes > _YEAR:
        raise ParameterError("The vote would last more than a year. Check the year.", argument="closes")

    # What a quorum has signed is not replaced.
    waiting = board.pending_amendment(state)
    if waiting and board.has_quorum(waiting):
        return None
    return propose_amendment(board, state, moved_hours(hours, closes), now, reason)


def propose_amendment(
    board: Context, state: State, change: Change, now: int, reason: str, *, closes_early: bool = False
) -> Amendment:
    """Propose an amendment in place of any other. The same one keeps its signatures, so that a retry voids none."""
    election = board.election_at(state)
    act = Amendment.make(
        version=version_of(change, closes_early=closes_early),
        election=election.id,
        number=len(election.amendments) + 1,
        time=now,
        reason=reason,
        change=change,
        signatures=(),
    )
    waiting = board.pending_amendment(state)
    if waiting and (waiting.change, waiting.reason) == (change, reason) and not _is_ahead(waiting, now):
        return waiting
    # The minutes may say that a dropped act is not in the record, so none comes back within its second.
    while _dropped_name(act) in board.tables.private:
        act = act.replace(time=act.time + 1)
    with proposing():
        election.verify_proposed(act)
    board.propose_amendment(state, act, _dropped_rows(board, waiting) if waiting else NO_ROWS)
    return act


def drop_amendment(board: Context, state: State, act: Amendment, private: Rows = NO_ROWS) -> None:
    """Take back the amendment that awaits signatures."""
    cleared = {act_path(amendment_name(state)): None}
    # It must never come back (ACT-11).
    rows = {**private, **_dropped_rows(board, act), _dropped_name(act): b""}
    event = step_event_rows(board, "act-withdrawn", withdrawal(amendment_name(state), act), beside=rows)
    board.tables.commit(state, cleared, event, amending=None)


def settle_amendment(board: Context, state: State, act: Amendment, now: int) -> bool:
    """Put the pending amendment into force, drop it if it is too late, or correct its date; False if it waits."""
    # Too late, it lapses (AMD-1, CAN-4). New hours do not during a gap: the clock may have leapt (GAP-2).
    if is_too_late(board, state, act, now):
        if act.change.what == "hours" and state.is_held:
            return False
        _lapse(board, state, act, now)
        return True

    # Until a quorum has signed it, it is only kept fit to be signed (ACT-12).
    if not board.has_quorum(act):
        if not _is_ahead(act, now):
            return False
        board.propose_amendment(state, act.replace(time=now, signatures=()), _dropped_rows(board, act))
        return True

    if act.change.what == "cancel":
        log_cancellation(board, state, act)
        return True

    # No entry may split a batch.
    if state.published != state.frozen:
        return False
    rows = log_documents(board, state, {Kind.AMEND: {paths.amendment_path(act.number): act}})
    cleared = {act_path(amendment_name(state)): None}
    event = step_event_rows(board, "amended", amendment_detail(act), reason=act.reason)
    mends_lapse = act.change.what == "hours" and has_closing_lapsed(read_notes(board))
    board.tables.commit(
        state,
        {**rows, **cleared},
        {**event, **(notes_row(board, lapsed="") if mends_lapse else NO_ROWS)},
        unless=lambda: act.closes_early and is_too_late(board, state, act, _present_time(board, now)),
        amending=None,
        amendments=act.number,
        late_amendments=(state.late_amendments or 0) + 1 if state.stage in ("closed", "decrypt") else None,
    )
    return True


def _present_time(board: Context, now: int) -> int:
    """A process may have been frozen since it read its clock, while ballots were taken past the new closing time."""
    return board.running.time(last_look(board.tables.private) or now)


def _lapse(board: Context, state: State, act: Amendment, now: int) -> None:
    """Drop an amendment. A server-held key replaces an early closing with a later one."""
    election = board.election_at(state)
    if act.closes_early and (seconds := time_for_another_attempt(election, act.time, max(now, state.frozen))):
        change = moved_hours(election.timetable, max(now, state.frozen) + seconds)
        propose_amendment(board, state, change, now, act.reason, closes_early=True)
    else:
        lapsed = _EARLY_CLOSING if act.closes_early else act.change.what
        drop_amendment(board, state, act, notes_row(board, lapsed=lapsed, lapsed_at=now))


def has_closing_lapsed(notes: Notes) -> bool:
    """Tell whether the last amendment that came too late was an early closing, and the hours have not changed since."""
    return notes.lapsed == _EARLY_CLOSING


def is_too_late(board: Context, state: State, act: Amendment, now: int) -> bool:
    """Tell whether the vote has advanced too far for an amendment to take effect."""
    if act.change.what == "hours":  # the frozen batch shows how far another process's clock has come
        return max(now, state.frozen) >= amendment_deadline(board.election_at(state).timetable, act.change)
    if act.change.what in BEFORE_CLOSING:
        return is_box_closed(board, state)
    # The others lapse before the minutes are proposed, which must name their signers (RMT-24).
    if can_know_result(board, state) or (
        act.change.what == "cancel" and may_know_paper_count(board, state, now)
    ):
        return True
    # With too few ballots for any sum, the minutes come next.
    return state.stage == "decrypt" and not any(map(needs_opening, read_sums(board, state).values()))


def is_box_closed(board: Context, state: State) -> bool:
    """Tell whether the last batch is frozen."""
    return state.frozen >= board.election_at(state).timetable.grace_ends


def _is_ahead(act: Amendment, now: int) -> bool:
    """Tell whether a clock that ran ahead has dated an act, so that no trustee would sign it (ACT-12)."""
    return act.time > now + MAX_CLOCK_SKEW


def _dropped_name(act: Amendment) -> str:
    return _DROPPED + act.signed_bytes().hex()


def _dropped_rows(board: Context, act: Amendment) -> Rows:
    """Return the rows that tell the minutes who signed a dropped act. Without them, they would refuse to sign those."""
    election = board.secret.election
    language = election.manifest.languages[0]
    lines = [
        _UNRECORDED[language].format(
            name=election.keys.trustee(signer)[1].name,
            number=act.number,
            change=_CHANGES[language, act.change.what],
            digest=act.signed_bytes().hex()[:_QUOTED_DIGITS],
        )
        for signer in act.signers
    ]
    if not lines:
        return NO_ROWS
    return {**decision_rows(board, lines), _dropped_name(act): b""}

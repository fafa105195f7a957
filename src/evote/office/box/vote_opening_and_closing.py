# SPDX-License-Identifier: GPL-3.0-or-later
"""Opening and closing the vote, signed by the bureau. Both are safe to repeat after an interruption.

Spec: ACT-2 to ACT-5, ACT-8, BOX-10
"""

from __future__ import annotations

from contextlib import suppress
from typing import cast

from evote._core.protocol.gap_answers import unanswered_gap_error
from evote._core.protocol.record_building.acts import (
    make_closing,
    make_opening,
    verify_can_open,
    verify_marks_match,
)
from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.exposed_key import exposed_key_notice
from evote._core.record.log_entry import Entry, Kind, LogPhase
from evote._core.record.sealed_election_data import PublicElection, verify_not_cancelled
from evote._core.record.signed_acts import Closing, Opening, turnout_span
from evote._internal.progress import reporting_pass, with_progress
from evote._internal.translatable_count_phrases import ballots_in_words
from evote.board.proxies import with_represented
from evote.errors import REFUSALS, NotOpen, StateError, StorageError
from evote.languages import hour_in_words
from evote.notices import notice
from evote.office.box import locks
from evote.office.box.attendance_and_turnout import turnout_cells
from evote.office.box.closing_marks import ClosingMarks, pop_kept_marks, read_closing_marks
from evote.office.box.election_phase import log_phase, voters_finishing
from evote.office.box.log_repair import repair_log
from evote.office.box.mark_signatures import verify_marks_signed
from evote.office.box.other_software import record_other_software
from evote.office.box.proxies import read_proxies, verify_proxies
from evote.office.box.proxy_connections import count_connected
from evote.office.box.register_rows import RegisterRows
from evote.office.box.roll_proofs import cache_missing_trees
from evote.office.box.scheduled_ballot_publishing import publish_rest
from evote.office.box.service_keys import REGISTER_KEY
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.store_consistency import (
    BallotScan,
    verify_logged_ballots_stored,
    verify_stores,
    verify_unchanged_since_sealing,
)
from evote.phrases import Phrase
from evote.software import clear_software_cache
from evote.storage.election.acts_awaiting_signatures import CLOSE, OPEN
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.operations_journal import SERVICE, Journal, election_detail
from evote.storage.election.record_folder import ElectionFolder, RecordFolder
from evote.storage.election.restore_marker import verify_unrestricted
from evote.storage.election.spare_copies import copy_step_files
from evote.storage.files import is_file, write_durably
from evote.verify.signed_acts import verify_opening_act


def open_vote(context: BoxContext, *, actor: str = SERVICE, signed: bool = False) -> Opening:
    """Open the vote and return the signed opening act; see `BallotBox.open_vote`.

    Spec: ACT-2, ACT-8
    """
    with locks.sequencer_lock(context.private), context.exclusive_lock():
        election = _verify_openable(context)
        context.publish_operations()  # fail on a damaged journal before writing anything
        # The act is there already if the opening was interrupted before it was logged.
        if (act := context.record.read_if_present(paths.OPEN, Opening)) is None:
            act = _current_opening(context)
            if context.acts.needs_signatures(OPEN, election.manifest.mode, requested=signed):
                _propose_if_changed(context, act)
                act = cast("Opening", context.acts.require(OPEN, context.election.keys))
                if context.clock() < act.time:
                    raise NotOpen(
                        "The committee has signed the opening, but it is not yet time.", check="ACT-2"
                    )
            _verify_accounts_loaded(context)
            context.ballots.rotate_key(frozenset(), -1, context.record.log(election).checkpoint)
            context.record.write(paths.OPEN, act)
        context.record_operation("opened", actor=actor, detail=election_detail(election.id), once=True)
        with context.log() as log:
            log.append([(Entry.of(Kind.OPEN, act.to_bytes()), b"")])
        context.acts.clear(OPEN)
        return act


def propose_opening(context: BoxContext) -> Opening:
    """Propose the act that opens the vote for the bureau to sign, and return it; see `BallotBox.propose_opening`.

    Spec: ACT-2, ACT-8
    """
    with locks.sequencer_lock(context.private), context.exclusive_lock():
        _verify_openable(context)
        act = _current_opening(context)
        _propose_if_changed(context, act)
        return act


def _propose_if_changed(context: BoxContext, act: Opening) -> None:
    """Propose the act that opens the vote, unless the same one awaits signatures: proposing again would drop them."""
    if not context.acts.has(OPEN) or context.acts.read(OPEN, Opening) != act:
        context.acts.propose(OPEN, act)
        if warning := exposed_key_notice(context.election.keys, context.election.manifest, "sealed"):
            notice("{remark}", remark=warning)  # the last moment at which the key can be replaced


def _current_opening(context: BoxContext) -> Opening:
    """Return the act that opens the vote: the proposed one if still valid, else a new one signed by the register."""
    clear_software_cache()
    verify_unchanged_since_sealing(context.directory, context.election)
    election, hours, now = context.election, context.election.timetable, int(context.clock())
    verify_can_open(election, now)
    if context.acts.has(OPEN):
        with suppress(*REFUSALS):
            pending = context.acts.read(OPEN, Opening)
            verify_opening_act(election, pending, signed=False)
            return pending
    moment = max(now, hours.opens) if election.manifest.mode == "REAL" else now
    register = context.signer(REGISTER_KEY)
    return context.acts.first_not_withdrawn(OPEN, lambda time: make_opening(election, register, time), moment)


def verify_empty(context: BoxContext) -> None:
    """Raise `StateError` if anyone has connected or voted, or if the box holds a ballot.

    Spec: ACT-2
    """
    marked, ballots = not context.register.untouched(), context.ballots.store.count()
    if marked or ballots:
        raise StateError(
            "The box and attendance list are not empty ({ballots}): the vote cannot open.",
            ballots=ballots_in_words(ballots),
            check="ACT-2",
        )


def _verify_accounts_loaded(context: BoxContext) -> None:
    if is_file(ElectionFolder(context.directory).accounts_loading):
        raise StateError(
            "The vote cannot open while only some voters have their accounts. Wait for the loading or, if it has "
            "stopped, run it again: evote-site load-accounts",
            check="ACT-2",
        )


def _verify_openable(context: BoxContext) -> PublicElection:
    """Check that the vote can be opened: it is sealed and not yet open, its box is empty and its roll unchanged.

    No voter may have connected either.
    """
    election = context.election
    verify_not_cancelled(election)
    verify_unrestricted(context.directory)
    if log_phase(context.private) != LogPhase.SEALED:
        if context.acts.has(OPEN) and context.record.has(paths.OPEN):
            context.acts.clear(OPEN)
        raise StateError("The vote is already open.", check="ACT-2")
    verify_empty(context)
    verify_proxies(context, context.manifest)
    if RegisterRows(context).commitments() != election.manifest.roll:
        raise StateError(
            "The register's roll is not the sealed one; seal again.", check="ACT-2", subject="roll"
        )
    return election


def close_vote(context: BoxContext, *, actor: str = SERVICE, signed: bool = False) -> Closing:
    """Close the vote and return the signed closing act; see `BallotBox.close_vote`.

    Spec: ACT-3 to ACT-5, ACT-8, BOX-10
    """
    with locks.sequencer_lock(context.private), context.exclusive_lock():
        _verify_closable(context)
        if (act := context.record.read_if_present(paths.CLOSE, Closing)) is None:
            asks = context.acts.needs_signatures(CLOSE, context.manifest.mode, requested=signed)
            act = _current_closing(context)
            if asks:
                _propose_once(context, act)
                act = cast("Closing", context.acts.require(CLOSE, context.election.keys))
            context.record.write(paths.CLOSE, act)
        _log_closing(context, act, actor)
        with reporting_pass(Phrase("Rewriting the databases")):
            context.ballots.finish(context.record.log(context.election).checkpoint)
            context.register.rebuild()
        context.acts.clear(CLOSE)
    context.ask_witnesses()
    with suppress(StorageError):  # otherwise they are built on demand
        cache_missing_trees(context, pop_kept_marks(act.election))
    return act


def propose_closing(context: BoxContext) -> Closing:
    """Propose the act that closes the vote for the bureau to sign, and return it; see `BallotBox.propose_closing`.

    Spec: ACT-3, ACT-4, ACT-8
    """
    with locks.sequencer_lock(context.private), context.exclusive_lock():
        _verify_closable(context)
        if context.record.has(paths.CLOSE):
            raise StateError("The vote is already closed.", check="ACT-3")
        act = _current_closing(context)
        _propose_once(context, act)
        return act


def is_pending_closing_valid(context: BoxContext) -> bool:
    """Tell whether the proposed act that closes the vote still matches the register, the ballots and the timetable.

    The caller holds the exclusive lock.

    Spec: ACT-3, ACT-4
    """
    try:
        _current_closing(context)
    except NotOpen:
        return True  # valid, but too early
    except StateError:
        return False
    return True


def _propose_once(context: BoxContext, act: Closing) -> None:
    """Propose the act that closes the vote, unless one already awaits signatures."""
    if not context.acts.has(CLOSE):
        context.acts.propose(CLOSE, act)
        copy_step_files(context.private)  # a restore then knows that it has every ballot


def _verify_closable(context: BoxContext) -> None:
    """Check that the vote was opened, then repair the log and publish pending operations."""
    if context.record.is_cancelled():
        verify_not_cancelled(context.election)
    verify_unrestricted(context.directory)
    if log_phase(context.private) in (LogPhase.EMPTY, LogPhase.SEALED):
        raise NotOpen("The vote has not been opened.", check="ACT-3")
    if context.is_held_up():  # whoever asks: the server would sign and count a closing that is proposed
        raise unanswered_gap_error()
    with context.log() as log:
        repair_log(log, context.ballots)
    context.publish_operations()  # fail on a damaged journal before writing anything


def _current_closing(context: BoxContext) -> Closing:
    """Return the proposed act that closes the vote; without one, publish the remaining ballots and build a new one."""
    pending = context.acts.read(CLOSE, Closing) if context.acts.has(CLOSE) else None
    _verify_closing_hour(context)
    marks = read_closing_marks(context)
    scan = BallotScan(context.ballots)
    scan.read_published()
    scan.read_sealed()
    _verify_counts(context, marks, scan)
    verify_stores(context)
    verify_logged_ballots_stored(context, scan.published | scan.sealed)
    if pending is None:
        verify_marks_signed(context, marks)  # once: a pending act's roots fix the signatures
        publish_rest(context)
        earliest = max(int(context.clock()), context.record.read(paths.OPEN, Opening).time)
        return context.acts.first_not_withdrawn(
            CLOSE, lambda time: _make_closing(context, marks, time), earliest
        )
    if _make_closing(context, marks, pending.time) != pending.replace(signatures=()):
        raise StateError(
            "The pending closing no longer matches the register, box and timetable. Withdraw it and close "
            "again: evote withdraw {directory} close",
            directory=context.directory,
            check="ACT-3",
        )
    return pending


def _verify_closing_hour(context: BoxContext) -> None:
    """In a real election, refuse to close the vote early, or in the grace period while voters are connected."""
    hours, now = context.election.timetable, context.clock()
    if context.manifest.mode != "REAL":
        return
    if now < hours.closes:
        raise NotOpen("It is not yet closing time.", check="ACT-3")
    if connected := voters_finishing(hours, now, lambda: count_connected(context)):
        raise StateError(
            "Votes still in progress: {waiting}; close after the grace period, which ends {time}.",
            waiting=connected,
            time=hour_in_words(hours.grace_ends),
            check="ACT-3",
        )


def _verify_counts(context: BoxContext, marks: ClosingMarks, scan: BallotScan) -> None:
    """Raise `StateError` if a counting unit's ballots and attendance marks differ in number or weight.

    Spec: ACT-4
    """
    for unit in (planned.id for planned in context.manifest.counting.units):
        verify_marks_match(unit, marks.trees[unit].marked, scan.of_unit(unit))


def _make_closing(context: BoxContext, marks: ClosingMarks, moment: int) -> Closing:
    """Build the act that closes the vote at a given time, signed only by the voter register's key."""
    election, hours = context.election, context.election.timetable
    manifest = election.manifest
    opening = context.record.read(paths.OPEN, Opening)
    now = max(moment, opening.time)
    span = turnout_span(opening.time, now, hours.grace_ends)
    turnout = turnout_cells(manifest, context.register.marks(), span)
    voted = ((voter, contest) for contest, _, _, voter, *_ in marks.voted)
    turnout = with_represented(manifest, turnout, read_proxies(context.private), voted)
    ballots = context.record.log(election).ballots_head()
    units = {unit: (tree.marked, tree.root) for unit, tree in marks.trees.items()}
    return make_closing(election, context.signer(REGISTER_KEY), now, ballots, units, turnout)


def _log_closing(context: BoxContext, act: Closing, actor: str) -> None:
    """Append the act that closes the vote to the log if it is missing, and save the checkpoint that ends with it.

    Spec: ACT-5
    """
    if log_phase(context.private) == LogPhase.VOTING:
        # Recorded first, because the checkpoint that is kept must end with the closing.
        record_other_software(Journal(context.private), context.election, "Closed", context.clock())
        context.record_operation("closed", actor=actor, detail=election_detail(act.election), once=True)
        with context.log() as log:
            log.append([(Entry.of(Kind.CLOSE, act.to_bytes()), b"")])
            save_closing_checkpoint(context.record, context.election, log)
    elif not context.record.has(paths.CLOSING_CHECKPOINT):
        with context.log() as log:
            save_closing_checkpoint(context.record, context.election, log)


def save_closing_checkpoint(record: RecordFolder, election: PublicElection, log: LogWriter) -> None:
    """Save the log checkpoint whose last entry is the closing of the vote, even if the log has grown since."""
    kinds = [
        entry.kind for entry in with_progress(Phrase("Reading the log"), log.entries(0, log.size), log.size)
    ]
    size = kinds.index(Kind.CLOSE) + 1
    root = record.log(election).root_at(size)
    note = Checkpoint(log.signer.name, size, root).sign(log.signer)
    write_durably(record.path / paths.CLOSING_CHECKPOINT, note)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Opening and closing the vote, signed by the bureau. Both are safe to repeat after an interruption.

Spec: ACT-2 to ACT-5, ACT-8, BOX-10
"""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from typing import cast

from evote.board import Checkpoint, Entry, Kind, LogWriter, write_durably
from evote.board.operations_journal import SERVICE
from evote.board.pending_acts import CLOSE, OPEN
from evote.box import locks
from evote.box.ballot_scan import Census
from evote.box.consistency import verify_as_sealed, verify_log_is_held, verify_stores
from evote.box.context import Premises
from evote.box.log_repair import mend_all
from evote.box.operations_log import name_election, note_operation, publish_operations
from evote.box.phase import log_phase
from evote.box.publication import publish_rest
from evote.box.roll_proofs import keep_trees, sealed_trees
from evote.box.service_keys import REGISTER_KEY
from evote.box.turnout import turnout_cells
from evote.errors import REFUSALS, NotOpen, StateError, StorageError
from evote.languages import hour_in_words
from evote.manifest.roll_commitment import total_weight
from evote.plurals import ballots_in_words, marks_in_words
from evote.record import layout
from evote.record.acts import Closing, Opening, UnitMarks
from evote.record.attendance import UnitTrees
from evote.record.election import PublicElection
from evote.record.log_entry import LogPhase
from evote.record.turnout import turnout_span
from evote.verify.acts import verify_opening_act


def _needs_signatures(premises: Premises, name: str, *, signed: bool) -> bool:
    """Tell whether the bureau must sign an act: in mode REAL, on request, or if it is already pending.

    Spec: ACT-8
    """
    return premises.manifest.mode == "REAL" or signed or premises.acts.has(name)


def open_vote(premises: Premises, *, actor: str = SERVICE, signed: bool = False) -> Opening:
    """Open the vote, as `BallotBox.open_vote` describes.

    Spec: ACT-2, ACT-8
    """
    with locks.sequencing(premises.private), premises.alone():
        election = _verify_openable(premises)
        publish_operations(premises)  # fail on a damaged journal before writing anything
        if premises.record.has(layout.OPEN):  # interrupted before it was logged
            act = premises.record.read(layout.OPEN, Opening)
        else:
            act = _opening(premises)
            if _needs_signatures(premises, OPEN, signed=signed):
                act = _signed_opening(premises, act)
            premises.urn.turn(frozenset(), -1, premises.record.log(election).checkpoint)
            premises.record.write(layout.OPEN, act)
        note_operation(premises, "opened", actor=actor, detail=name_election(election.id), once=True)
        with premises.log() as log:
            log.append([(Entry.of(Kind.OPEN, act.to_bytes()), b"")])
        premises.acts.clear(OPEN)
        return act


def propose_opening(premises: Premises) -> Opening:
    """Propose the opening, as `BallotBox.propose_opening` describes.

    Spec: ACT-2, ACT-8
    """
    with locks.sequencing(premises.private), premises.alone():
        _verify_openable(premises)
        act = _opening(premises)
        _propose_if_changed(premises, act)
        return act


def _propose_if_changed(premises: Premises, act: Opening) -> None:
    if not premises.acts.has(OPEN) or premises.acts.read(OPEN, Opening) != act:
        premises.acts.propose(OPEN, act)


def _signed_opening(premises: Premises, act: Opening) -> Opening:
    """Propose an opening, and return it once it is signed and its time has come."""
    _propose_if_changed(premises, act)
    act = cast("Opening", premises.acts.require(OPEN, premises.election.keys))
    if premises.clock() < act.time:
        raise NotOpen("The bureau has signed the opening, but it is not yet time.", check="ACT-2")
    return act


def _opening(premises: Premises) -> Opening:
    """Return the pending opening if it is still valid, otherwise a new one signed by the register's key."""
    verify_as_sealed(premises.directory, premises.election)
    election, hours, now = premises.election, premises.election.timetable, int(premises.clock())
    if now >= hours.closes:
        raise StateError(
            "The sealed closing time has passed; set new times and seal again.",
            check="ACT-2",
            subject="timetable",
        )
    if premises.acts.has(OPEN):
        with suppress(*REFUSALS):
            waiting = premises.acts.read(OPEN, Opening)
            verify_opening_act(election, waiting, signed=False)
            return waiting
    moment = max(now, hours.opens) if election.manifest.mode == "REAL" else now
    return premises.acts.renew(OPEN, lambda time: _make_opening(premises, time), moment)


def _make_opening(premises: Premises, moment: int) -> Opening:
    election = premises.election
    bare = Opening.make(
        election=election.id,
        time=moment,
        early=moment < election.timetable.opens,
        signatures=(),
        register_signature=b"",
        ballots=0,
        marks=0,
    )
    return bare.replace(register_signature=premises.signer(REGISTER_KEY).key.sign(bare.register_bytes()))


def verify_empty(premises: Premises) -> None:
    """Raise `StateError` if anyone has connected or voted, or if the box holds a ballot.

    Spec: ACT-2
    """
    marked, ballots = not premises.register.untouched(), premises.urn.store.count()
    if marked or ballots:
        raise StateError(
            "The box and attendance list are not empty ({ballots}): the vote cannot open.",
            ballots=ballots_in_words(ballots),
            check="ACT-2",
        )


def _verify_openable(premises: Premises) -> PublicElection:
    """Check that the vote is sealed, not open, and empty, and that its roll is the sealed one."""
    election = premises.election
    if log_phase(premises.private) != LogPhase.SEALED:
        if premises.acts.has(OPEN) and premises.record.has(layout.OPEN):
            premises.acts.clear(OPEN)
        raise StateError("The vote is already open.", check="ACT-2")
    register, manifest = premises.register, election.manifest
    verify_empty(premises)
    if premises.roll(manifest).commitments(manifest, register.roll_salt()) != manifest.roll:
        raise StateError(
            "The register's roll is not the sealed one; seal again.", check="ACT-2", subject="roll"
        )
    return election


def close_vote(premises: Premises, *, actor: str = SERVICE, signed: bool = False) -> Closing:
    """Close the vote, as `BallotBox.close_vote` describes.

    Spec: ACT-3 to ACT-5, ACT-8, BOX-10
    """
    with locks.sequencing(premises.private), premises.alone():
        _verify_closable(premises)
        act = premises.record.read(layout.CLOSE, Closing) if premises.record.has(layout.CLOSE) else None
        if act is None:
            asks = _needs_signatures(premises, CLOSE, signed=signed)
            act = _closing(premises)
            if asks:
                _propose_once(premises, act)
                act = cast("Closing", premises.acts.require(CLOSE, premises.election.keys))
            premises.record.write(layout.CLOSE, act)
        _log_closing(premises, act, actor)
        premises.urn.finish(premises.record.log(premises.election).checkpoint)
        premises.register.rebuild()
        premises.acts.clear(CLOSE)
    premises.ask_witnesses()
    with suppress(StorageError):  # otherwise they are built on demand
        keep_trees(premises)
    return act


def propose_closing(premises: Premises) -> Closing:
    """Propose the closing, as `BallotBox.propose_closing` describes.

    Spec: ACT-3, ACT-4, ACT-8
    """
    with locks.sequencing(premises.private), premises.alone():
        _verify_closable(premises)
        if premises.record.has(layout.CLOSE):
            raise StateError("The vote is already closed.", check="ACT-3")
        act = _closing(premises)
        _propose_once(premises, act)
        return act


def is_closing_right(premises: Premises) -> bool:
    """Tell whether the pending closing still matches register, box and timetable. The caller holds `alone`.

    Spec: ACT-3, ACT-4
    """
    try:
        _closing(premises)
    except NotOpen:
        return True  # valid, but too early
    except StateError:
        return False
    return True


def _propose_once(premises: Premises, act: Closing) -> None:
    if not premises.acts.has(CLOSE):
        premises.acts.propose(CLOSE, act)


def _verify_closable(premises: Premises) -> None:
    if log_phase(premises.private) in (LogPhase.EMPTY, LogPhase.SEALED):
        raise NotOpen("The vote has not been opened.", check="ACT-3")
    with premises.log() as log:
        mend_all(log, premises.urn)
    publish_operations(premises)  # fail on a damaged journal before writing anything


def _closing(premises: Premises) -> Closing:
    """Return the pending closing, or publish the remaining ballots and return a new one."""
    waiting = premises.acts.read(CLOSE, Closing) if premises.acts.has(CLOSE) else None
    _verify_closing_hour(premises)
    trees = sealed_trees(premises)
    census = Census(premises.urn)
    census.read_published()
    census.read_sealed()
    _verify_counts(premises, trees, census)
    verify_stores(premises)
    verify_log_is_held(premises, census.published | census.sealed)
    if waiting is None:
        publish_rest(premises)
        earliest = max(int(premises.clock()), premises.record.read(layout.OPEN, Opening).time)
        return premises.acts.renew(CLOSE, lambda time: _make_closing(premises, trees, time), earliest)
    if _make_closing(premises, trees, waiting.time) != waiting.replace(signatures=()):
        raise StateError(
            "The pending closing no longer matches the register, box and timetable. Withdraw it and close "
            "again: evote withdraw {directory} close",
            directory=premises.directory,
            check="ACT-3",
        )
    return waiting


def _verify_closing_hour(premises: Premises) -> None:
    hours, now = premises.election.timetable, premises.clock()
    if premises.manifest.mode != "REAL":
        return
    if now < hours.closes:
        raise NotOpen("It is not yet closing time.", check="ACT-3")
    if now < hours.grace_ends and (waiting := premises.register.connected()):
        raise StateError(
            "Votes still in progress: {waiting}; close after the grace period, which ends {time}.",
            waiting=waiting,
            time=hour_in_words(hours.grace_ends),
            check="ACT-3",
        )


def _verify_counts(premises: Premises, trees: Mapping[str, UnitTrees], census: Census) -> None:
    """Refuse to close if a unit's ballots and marks differ.

    Spec: ACT-4
    """
    for unit in (one.id for one in premises.manifest.counting.units):
        marked, weights = trees[unit].marked, census.of_unit(unit)
        if marked != weights:
            raise StateError(
                "{unit}: {marks} of weight {their_weight}, but {ballots} of weight "
                "{weight}; the vote stays open until this is explained.",
                unit=unit,
                marks=marks_in_words(marked.total()),
                their_weight=total_weight(marked),
                ballots=ballots_in_words(weights.total()),
                weight=total_weight(weights),
                check="ACT-4",
                subject=unit,
            )


def _make_closing(premises: Premises, trees: Mapping[str, UnitTrees], moment: int) -> Closing:
    election, hours = premises.election, premises.election.timetable
    manifest = election.manifest
    opening = premises.record.read(layout.OPEN, Opening)
    now = max(moment, opening.time)
    span = turnout_span(opening.time, now, hours.grace_ends)
    bare = Closing.make(
        election=election.id,
        time=now,
        early=now < hours.closes,
        signatures=(),
        register_signature=b"",
        ballots=premises.record.log(election).ballots_head(),
        version=manifest.closing_version,
        marks=tuple(
            UnitMarks.of(unit, one.marked, one.attendance_root(election.id), sealed=manifest.seals_weights)
            for unit, one in trees.items()  # in the order of the plan
        ),
        turnout=turnout_cells(manifest, premises.register.marks(), span),
    )
    return bare.replace(register_signature=premises.signer(REGISTER_KEY).key.sign(bare.register_bytes()))


def _log_closing(premises: Premises, act: Closing, actor: str) -> None:
    """Append the closing if the log does not have it, and keep the checkpoint that ends with it.

    Spec: ACT-5
    """
    if log_phase(premises.private) == LogPhase.VOTING:
        # Recorded first, because the checkpoint that is kept must end with the closing.
        note_operation(premises, "closed", actor=actor, detail=name_election(act.election), once=True)
        with premises.log() as log:
            log.append([(Entry.of(Kind.CLOSE, act.to_bytes()), b"")])
            _keep_checkpoint(premises, log)
    elif not premises.record.has(layout.CLOSING_CHECKPOINT):
        with premises.log() as log:
            _keep_checkpoint(premises, log)


def _keep_checkpoint(premises: Premises, log: LogWriter) -> None:
    """Write the checkpoint that ends with the closing, even if the log has grown since."""
    kinds = [entry.kind for entry in log.entries(0, log.size)]
    size = kinds.index(Kind.CLOSE) + 1
    root = premises.record.log(premises.election).root_at(size)
    note = Checkpoint(log.signer.name, size, root).sign(log.signer)
    write_durably(premises.record.path / layout.CLOSING_CHECKPOINT, note)

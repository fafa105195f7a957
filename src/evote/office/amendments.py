# SPDX-License-Identifier: GPL-3.0-or-later
"""Proposing and applying amendments: changes to a sealed election's times, contests, software or reference key.

Every step is safe to repeat after an interruption.

BOX-14: An amendment takes effect as soon as it is in the record. While the amendments and the reference key do not
match, the service accepts no ballots.

Spec: BOX-14, ACT-7, AMD
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import Final

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.protocol.gap_answers import unanswered_gap_error
from evote._core.protocol.record_building.log import last_slot
from evote._core.record import paths
from evote._core.record.amendments import (
    BEFORE_CLOSING,
    Amendment,
    CancelChange,
    Cause,
    Change,
    ReferenceKeyChange,
    amendment_deadline,
)
from evote._core.record.ballot_reference import current_reference_key
from evote._core.record.log_entry import Entry, Kind, LogPhase
from evote._core.record.operations_audit_log import amendment_detail
from evote._core.record.sealed_election_data import PublicElection, verify_not_cancelled
from evote._internal.clock import Clock
from evote.board import changes
from evote.errors import EncodingError, EvoteError, StateError, VerificationError, proposing
from evote.office import endings
from evote.office.box import locks
from evote.office.box.election_phase import Phase, log_phase, phase_of
from evote.office.box.scheduled_ballot_publishing import publish_before_event
from evote.office.box.service_keys import REFERENCE_KEY
from evote.office.box.shared_box_resources import BoxContext
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import CLOSE, ActsFolder, amendment_name
from evote.storage.election.file_repair import repair_acts
from evote.storage.election.log_writer import LogWriter, open_log
from evote.storage.election.operations_journal import Journal, publish_events
from evote.storage.election.private_folder import private_folder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.restore_marker import read_restored, restriction, verify_unrestricted
from evote.storage.election.time_note import is_held_up
from evote.storage.election.witness.client import cosign_published
from evote.storage.file_location_type import Location
from evote.storage.files import exists, move, storing
from evote.storage.signing_key_files import load_key, save_key

NEW_KEY_FILE: Final = "reference.key.new"
_AMENDABLE: Final = (LogPhase.SEALED, LogPhase.VOTING, LogPhase.CLOSED)


def propose_reference_key(directory: Location, *, cause: Cause, reason: str, now: float) -> Amendment:
    """Generate a new key for signing ballot references, and propose the amendment that adopts it.

    `reason` is published.
    A repeated call reuses the key, and an unchanged act keeps its signatures.

    Raises:
        StateError: The election is unsealed or has ended, or another amendment is pending (ACT-7).
        VerificationError: An earlier amendment is invalid (ACT-7).

    Spec: BOX-14
    """

    def make(election: PublicElection, _now: float) -> Change:
        path = ElectionFolder(directory).private / NEW_KEY_FILE
        if not exists(path):
            save_key(path, NoteSigner.generate(f"{election.manifest.origin}/reference"))
        return ReferenceKeyChange.make(key=load_key(path, NoteSigner).note_key.to_text(), cause=cause)

    return _propose(directory, make, reason, lambda: now)


def propose_continuation(directory: Location, *, now: float) -> Amendment:
    """Propose the amendment that lifts the halt after a restore; see `Office.continue_vote`.

    Spec: BAK-7
    """
    verify_unrestricted(directory, "halted")
    if not (restored := read_restored(directory)) or not restriction(directory):
        raise StateError(
            "The vote is not halted, so there is nothing to continue. If it has lost ballots, restore a backup first.",
            check="BAK-7",
        )
    return propose_reference_key(directory, cause="lost", reason=restored.reason, now=now)


def propose_change(directory: Location, change: Change, *, reason: str, now: float) -> Amendment:
    """Propose an amendment to a sealed election: new closing times, new software, a suspension or a resumption.

    An unchanged proposal keeps its signatures.
    `reason` is published, and shown to the voters of a suspended contest.

    Raises:
        StateError: It is too early or too late (ACT-7, AMD-1, AMD-4), or another amendment is pending (ACT-7).
        InvalidProposal: The change conflicts with the terms in force (AMD-1 to AMD-3).

    Spec: BOX-14, AMD
    """
    return _propose(directory, lambda _election, _now: change, reason, lambda: now)


class NoLongerProposed(Exception):
    """The amendment that was to be replaced has been withdrawn."""


def propose_early_closing(
    directory: Location,
    closes: int | None,
    *,
    reason: str,
    clock: Clock,
    time_to_sign: int = 0,
    replacing: bool = False,
) -> Amendment:
    """Propose to bring the closing forward; see `Office.close_early`.

    Without `closes`, the vote closes as soon as possible, but not within `time_to_sign` seconds.
    With `replacing`, it raises `NoLongerProposed` unless an amendment is still waiting.

    Spec: AMD-1
    """

    def make(election: PublicElection, now: float) -> Change:
        if replacing and not ActsFolder(directory).has(amendment_name(len(election.amendments) + 1)):
            raise NoLongerProposed
        soonest = max(changes.soonest_closing(election, now), int(now) + time_to_sign)
        return changes.moved_hours(election.timetable, soonest if closes is None else closes)

    return _propose(directory, make, reason, clock, closes_early=True)


def propose_cancellation(directory: Location, *, reason: str, now: float) -> Amendment:
    """Propose to cancel the vote; see `Office.cancel_vote`.

    Spec: CAN-1, CAN-4
    """

    def make(election: PublicElection, _now: float) -> Change:
        endings.verify_cancellable(directory, election, now)
        return CancelChange.make()

    return _propose(directory, make, reason, lambda: now)


def _propose(
    directory: Location,
    make: Callable[[PublicElection, float], Change],
    reason: str,
    clock: Clock,
    *,
    closes_early: bool = False,
) -> Amendment:
    """Propose the election's next amendment and return it; an identical pending proposal is kept instead.

    `make` builds the amendment's change while the lock is held. `clock` is read only then, since an integrity check
    may hold that lock for minutes.
    """
    private, record = private_folder(directory), ElectionFolder(directory).record
    with locks.sequencer_lock(private):
        _verify_amendable(private)
        repair_acts(directory)
        election = record.election()
        verify_not_cancelled(election)  # this also verifies the earlier amendments
        with open_log(directory) as log:
            endings.verify_amendments_logged(election, log)
        number, now = len(election.amendments) + 1, clock()
        folder, name = ActsFolder(directory), amendment_name(number)
        change = make(election, now)
        act = Amendment.make(
            version=changes.version_of(change, closes_early=closes_early),
            election=election.id,
            number=number,
            time=int(now),
            reason=reason,
            change=change,
            signatures=(),
        )
        act = folder.first_not_withdrawn(name, lambda time: act.replace(time=time), int(now))
        _verify_in_time(folder, election, act, now)
        may_wait = act.change.what != "cancel" and not restriction(directory)
        if may_wait and is_held_up(directory, election.timetable, now):
            raise unanswered_gap_error()
        with proposing():
            election.verify_proposed(act)
        if folder.has(name):
            waiting = folder.read(name, Amendment)
            if waiting.replace(time=act.time, signatures=()) == act:
                return waiting
            kept = waiting.change.what != act.change.what or folder.is_signed(name, election.keys)
            if waiting.election == election.id and kept:
                raise StateError(
                    "Another amendment is waiting for the committee. Apply it, or withdraw it first: evote "
                    "withdraw {directory} {name}",
                    directory=directory,
                    name=name,
                    check="ACT-7",
                    subject=name,
                )
        folder.propose(name, act)
        return act


def _verify_in_time(folder: ActsFolder, election: PublicElection, act: Amendment, now: float) -> None:
    """Raise `StateError` if the vote has advanced too far for this kind of amendment.

    Spec: AMD-1, AMD-4
    """
    record, change = folder.record, act.change
    if change.what == "cancel":
        endings.verify_cancellable(folder.directory, election, now, proposed=True)
    else:
        verify_unrestricted(folder.directory, "halted")
    if record.names_in("results"):
        raise changes.result_published_error()
    if change.what in BEFORE_CLOSING and record.has(paths.CLOSE):
        raise changes.vote_closed_error()
    if change.what in BEFORE_CLOSING and folder.has(CLOSE):
        raise StateError(
            "The closing is waiting for signatures; to change times or suspensions, withdraw it first: "
            "evote withdraw {directory} close",
            directory=folder.directory,
            check="AMD-4",
        )
    if change.what == "hours" and act.closes_early and now >= amendment_deadline(election.timetable, change):
        raise changes.closing_passed_error()
    if change.what == "hours" and now >= election.timetable.closes:
        raise StateError("The closing time has passed; it can no longer be postponed.", check="AMD-1")


def is_too_late(folder: ActsFolder, election: PublicElection, act: Amendment, now: float) -> bool:
    """Tell whether the vote has advanced too far for this kind of amendment ever to take effect."""
    try:
        _verify_in_time(folder, election, act, now)
    except StateError:
        return True
    return False


def _verify_amendable(private: Location) -> None:
    """Raise `StateError` unless the election is sealed and its log has not ended (ACT-7)."""
    phase = log_phase(private)
    if phase not in _AMENDABLE:
        state = Phrase("not sealed yet") if phase == LogPhase.EMPTY else Phrase("ended")
        raise StateError("The election is {state}; there is nothing to amend.", state=state, check="ACT-7")


def apply_amendment(
    directory: Location, *, actor: str, now: float, signed: bool = False, clock: Clock | None = None
) -> Amendment:
    """Put the pending amendment into force: write the record, then the log, then install any new key.

    With `signed`, the bureau must sign in mode TEST too. `clock` is read once casts are stopped: ballots may have
    arrived since `now`, and after the new closing time.

    Raises:
        StateError: No amendment is pending, it is too late (ACT-7, AMD-1, AMD-4), the new key is missing (ACT-7), or no
            lawful quorum has signed (ACT-8).
        VerificationError: The act is invalid (ACT-7, AMD-1 to AMD-3).

    Spec: BOX-14, ACT-7, ACT-8, AMD
    """
    private, folder = private_folder(directory), ActsFolder(directory)
    with locks.sequencer_lock(private):
        _verify_amendable(private)
        repair_acts(directory)
        election, record = folder.record.election(), folder.record
        with open_log(directory) as log:
            publish_events(record, Journal(private), log)  # raises if the journal is damaged
            logged = sum(entry.kind == Kind.AMEND for entry in log.acts())
            begun = len(election.amendments) > logged  # in the record, and interrupted before the log
            if begun or folder.has(amendment_name(logged + 1)):
                number = logged + 1
            elif logged and folder.has(amendment_name(logged)):  # logged, and interrupted before the clean-up
                number = logged
            else:
                raise StateError("No amendment is pending; propose one first.", check="ACT-7")
            act = None
            if number > logged:
                act = (
                    election.amendments[logged]
                    if begun
                    else _read_approved(folder, election, number, signed=signed)
                )
                before = replace(election, amendments=election.amendments[:logged])
                _verify_appliable(private, before, act)
            with locks.exclusive_lock(private):  # a concurrent cast sees the whole amendment or none of it
                if act is not None:
                    if not begun:  # an interrupted amendment may be finished at any time
                        _verify_in_time(folder, before, act, clock() if clock else now)
                    _log_amendment(ElectionFolder(directory), log, act, actor, now)
                election = record.election()
                install_reference_key(private, election)
                if election.cancellation:
                    endings.stop_box(ElectionFolder(directory))
        folder.clear(amendment_name(number))
    if election.cancellation:  # no publication follows that would ask them
        cosign_published(record, election, private)
    return election.amendments[number - 1]


def publish_due_ballots(directory: Location, clock: Clock) -> None:
    """Publish what is due before an amendment's event. A cancellation needs no database, and publishes nothing."""
    if phase_of(directory) != Phase.OPEN:
        return
    acts, election = ActsFolder(directory), ElectionFolder(directory).election()
    name = amendment_name(len(election.amendments) + 1)
    if last_slot(election, clock()) < 0 or (
        acts.has(name) and acts.read(name, Amendment).change.what == "cancel"
    ):
        return
    with (
        suppress(EvoteError),  # the amendment may mend the service; the scheduler reports the failure
        BoxContext.open(directory, clock=clock) as context,
    ):
        publish_before_event(context)


def _log_amendment(folder: ElectionFolder, log: LogWriter, act: Amendment, actor: str, now: float) -> None:
    """Write an amendment to the record, the journal and the log. The caller holds both locks."""
    if act.change.what == "cancel":
        endings.settle_record(folder, folder.election(), log)
    data = folder.record.write(paths.amendment_path(act.number), act)
    _journal_amendment(Journal(folder.private), act, actor, now)
    publish_events(folder.record, Journal(folder.private), log)
    log.append([(Entry.of(Kind.AMEND, data), b"")])


def _read_approved(folder: ActsFolder, election: PublicElection, number: int, *, signed: bool) -> Amendment:
    """Return the pending amendment, or raise `StateError` if it needs a quorum's signatures and lacks them."""
    name = amendment_name(number)
    folder.verify_not_withdrawn(name)
    if folder.needs_signatures(name, election.manifest.mode, requested=signed):
        folder.require(name, election.keys)
    return folder.read(name, Amendment)


def _verify_appliable(private: Location, before: PublicElection, act: Amendment) -> None:
    """Verify an amendment (ACT-7, AMD-1 to AMD-3), its signatures (ACT-8) and the presence of any new key."""
    amended = replace(before, amendments=(*before.amendments, act))
    _ = amended.in_force  # reading it verifies every amendment
    if act.change.what == "reference-key":
        _verify_key_present(private, amended)


def is_appliable(directory: Location, name: str, now: float) -> bool:
    """Tell whether a signed, pending amendment can still be put into force. The caller holds the lock.

    Spec: BOX-14
    """
    private, folder = ElectionFolder(directory).private, ActsFolder(directory)
    election, act = folder.record.election(), folder.read(name, Amendment)
    try:
        _verify_amendable(private)
        _verify_appliable(private, election, act)
        _verify_in_time(folder, election, act, now)
    except (StateError, VerificationError, EncodingError):
        return False
    return True


def _journal_amendment(journal: Journal, act: Amendment, actor: str, now: float) -> None:
    """Record an applied amendment in the log of operations, once."""
    journal.record(
        "amended", actor=actor, now=now, reason=act.reason, detail=amendment_detail(act), once=True
    )


def _verify_key_present(private: Location, amended: PublicElection) -> None:
    """Raise `StateError` unless the private folder holds the amended election's key for signing ballot references."""
    wanted = current_reference_key(amended)
    for name in (NEW_KEY_FILE, REFERENCE_KEY):
        if exists(private / name) and load_key(private / name, NoteSigner).note_key == wanted:
            return
    raise StateError(
        "The new key is not in private/{file}; propose the amendment again.", file=NEW_KEY_FILE, check="ACT-7"
    )


def install_reference_key(private: Location, election: PublicElection) -> None:
    """Install the pending key for signing ballot references, if an amendment in force names it (ACT-7).

    Spec: BOX-14
    """
    waiting = private / NEW_KEY_FILE
    if not exists(waiting) or load_key(waiting, NoteSigner).note_key != current_reference_key(election):
        return
    with storing(waiting):
        move(waiting, private / REFERENCE_KEY)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Ending a vote without a result: what the service does at a cancellation, and the organiser's abandonment.

Nothing here opens a database or needs the slot key, since their loss is a reason to cancel.

Spec: CAN-4, CAN-5
"""

from __future__ import annotations

from pathlib import Path
from typing import Final

from evote._core.protocol.paper_count import MAY_BE_KNOWN, is_too_late_to_cancel
from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.operations_audit_log import Event
from evote._core.record.sealed_election_data import PublicElection, verify_not_cancelled
from evote._core.record.signed_acts import Closing
from evote.errors import ParameterError, StateError, verify_type
from evote.office.box import locks
from evote.office.box.stores.ballot_sealing_key import SlotKeyFiles
from evote.office.box.stores.database_locations import STORES_FILE, StoresFile
from evote.office.box.vote_opening_and_closing import save_closing_checkpoint
from evote.office.count.decryption_shares import has_posted_shares
from evote.storage.election.acts_awaiting_signatures import (
    CLOSE,
    OPEN,
    ActsFolder,
    amendment_name,
    paper_name,
)
from evote.storage.election.file_closure_markers import FILE_CLOSED, is_destruction_requested
from evote.storage.election.log_writer import LogWriter, open_log
from evote.storage.election.operations_journal import Journal, election_detail, publish_events
from evote.storage.election.private_folder import private_folder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.restore_marker import read_restored
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document, remove_tree, write_durably

ABANDONED_FILE: Final = "abandoned.json"  # a copy of the event, so that no page has to search the journal


def _decrypting_trustees(directory: Location, election: PublicElection) -> list[str]:
    if not ElectionFolder(directory).record.has(paths.CLOSE):
        return []
    return [trustee.id for trustee in election.keys.trustees if has_posted_shares(directory, trustee.id, ())]


def _can_know_result(directory: Location, election: PublicElection) -> bool:
    """Tell whether the count is published, or a quorum's decryption shares have arrived."""
    record = ElectionFolder(directory).record
    if any(map(record.names_in, ("shares", "results", "minutes"))):
        return True
    return not election.keys.still_needed(_decrypting_trustees(directory, election))


def is_cancellation_signed(acts: ActsFolder, election: PublicElection) -> bool:
    """Tell whether a quorum has signed a cancellation that is not yet in force."""
    name = amendment_name(len(election.amendments) + 1)
    return (
        acts.has(name)
        and acts.read(name, Amendment).change.what == "cancel"
        and not acts.signatures_received(name, election.keys).need
    )


def verify_cancellable(
    directory: Location, election: PublicElection, now: float, *, proposed: bool = False
) -> None:
    """Raise `StateError` if it is too late to cancel.

    Once the act is `proposed` only a quorum's decryption stops it, since those who have signed can no longer count.
    """
    verify_not_cancelled(election)
    if is_destruction_requested(directory):
        raise StateError(FILE_CLOSED, check="ARC-6")
    if election.manifest.paper:
        acts = ActsFolder(directory)
        if is_too_late_to_cancel(
            election,
            now,
            is_proposed=bool(acts.paper_proposal()),
            is_in_force=acts.record.has(paths.paper_path(1)),
            is_cancelling=proposed and is_cancellation_signed(acts, election),
        ):
            raise StateError(MAY_BE_KNOWN, check="CAN-4")
    has_begun = _can_know_result(directory, election) or (
        not proposed and bool(_decrypting_trustees(directory, election))
    )
    verify_undecrypted(election, has_begun=has_begun)


def verify_undecrypted(election: PublicElection, *, has_begun: bool) -> None:
    """Refuse to cancel a vote that is cancelled already, or whose decryption has begun."""
    verify_not_cancelled(election)
    if has_begun:
        raise StateError("Decryption has begun, so the vote can no longer be cancelled.", check="CAN-4")


def verify_amendments_logged(election: PublicElection, log: LogWriter) -> None:
    """Raise `StateError` if a crash has left an amendment in the record, but not in the log."""
    logged = sum(entry.kind == Kind.AMEND for entry in log.acts())
    if logged != len(election.amendments):
        raise StateError("Amendment {next} was not finished; apply it again.", next=logged + 1, check="ACT-7")


def settle_record(folder: ElectionFolder, election: PublicElection, log: LogWriter) -> None:
    """Log an interrupted opening or closing, and drop unlogged sums: after a cancellation, nobody could."""
    record, logged = folder.record, {entry.kind for entry in log.acts()}
    for kind, name in ((Kind.OPEN, paths.OPEN), (Kind.CLOSE, paths.CLOSE)):
        if kind not in logged and record.has(name):
            log.append([(Entry.of(kind, record.bytes_of(name)), b"")])
    if record.has(paths.CLOSE) and not record.has(paths.CLOSING_CHECKPOINT):
        save_closing_checkpoint(record, election, log)
    if Kind.SUM not in logged:
        remove_tree(record.path / "sums")


def erase_slot_keys(folder: ElectionFolder) -> None:
    """Erase the slot key and its spare copies."""
    stores = folder.private / STORES_FILE
    spare = read_document(stores, StoresFile).spare_folder if is_file(stores) else ""
    SlotKeyFiles(folder.private, Path(spare) if spare else None).destroy()


def stop_box(folder: ElectionFolder) -> None:
    """Destroy the slot key of a cancelled vote, and drop its other proposals. The caller holds the exclusive lock."""
    erase_slot_keys(folder)
    for name in (OPEN, CLOSE, paper_name(1)):
        ActsFolder(folder.path).clear(name)


def verify_abandonable(directory: Location, election: PublicElection, now: float) -> None:
    """Raise `StateError` unless the closing time has passed, and the vote is neither cancelled nor decrypted."""
    verify_may_abandon(election, now, is_decrypted=_can_know_result(directory, election))


def verify_may_abandon(election: PublicElection, now: float, *, is_decrypted: bool) -> None:
    """Do the same wherever the vote is kept."""
    verify_not_cancelled(election)
    if now < election.timetable.closes:
        raise StateError("A vote can be declared abandoned only after its closing time.", check="CAN-5")
    if (paper := election.in_force.paper) and now < paper.ends:
        raise StateError(
            "A vote can be declared abandoned only after the end of paper voting.", check="CAN-5"
        )
    if is_decrypted:
        raise StateError("The vote is decrypted, so it cannot be declared abandoned.", check="CAN-5")


def verify_abandonment_reason(reason: str) -> None:
    """Raise `ParameterError` for an empty reason."""
    verify_type("reason", reason, str)
    if not reason.strip():
        raise ParameterError("Give a reason; it is published.", check="CAN-5", subject="reason")


def abandon_vote(directory: Location, *, reason: str, actor: str, now: float) -> Event:
    """Log that the organiser has given the vote up; see `Office.abandon_vote`. Safe to repeat."""
    verify_abandonment_reason(reason)
    private, record = private_folder(directory), ElectionFolder(directory).record
    with locks.sequencer_lock(private):
        election, journal = record.election(), Journal(private)
        verify_abandonable(directory, election, now)
        with open_log(directory) as log:
            verify_amendments_logged(election, log)  # verifiers take the closing time from the log
            detail = election_detail(election.id)
            event = journal.record("abandoned", actor=actor, now=now, reason=reason, detail=detail, once=True)
            publish_events(record, journal, log)
        write_durably(private / ABANDONED_FILE, event.to_bytes(), mode=0o600)
    return event


def read_abandonment(directory: Location) -> Event | None:
    """Return the organiser's declaration, unless the vote has since been sealed again, cancelled or decrypted."""
    folder = ElectionFolder(directory)
    if not is_file(folder.private / ABANDONED_FILE) or not folder.is_sealed:
        return None
    event, election = read_document(folder.private / ABANDONED_FILE, Event), folder.election()
    is_overtaken = election.cancellation or _can_know_result(directory, election)
    return None if is_overtaken or event.detail != election_detail(election.id) else event


def read_only_end(directory: Location) -> int:
    """Return when a vote that a restore left read-only counts as ended, since it can log no ending; else 0."""
    restored = read_restored(directory)
    if not restored or restored.outcome != "read-only":
        return 0
    return max(restored.backup_time, ElectionFolder(directory).election().timetable.grace_ends)


def end_of_voting(directory: Location) -> int:
    """Return the time of the closing or first paper count; else that of the cancellation or abandonment (ARC-5)."""
    record = ElectionFolder(directory).record
    if not record.has(paths.CLOSE):
        ending = record.election().cancellation if record.is_cancelled() else read_abandonment(directory)
        if ending:
            return ending.time
        if ended := read_only_end(directory):
            return ended
    return max([record.read(paths.CLOSE, Closing).time, *(act.time for act in record.paper_acts()[:1])])

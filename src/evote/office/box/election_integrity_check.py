# SPDX-License-Identifier: GPL-3.0-or-later
"""The on-demand integrity check of stores, log, record, witnesses, keys and software.

Spec: BOX-13
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Final

from evote._core.manifest.roll_commitment import total_weight
from evote._core.manifest.sealed_manifest import LaterFormat
from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.signed_acts import Closing, Opening
from evote.board.alerts import CLOCK_WENT_BACK, SOFTWARE_CHANGED, counts_alert, dropped_alert, overdue_alert
from evote.errors import REFUSALS, CouldNotCheck, StateError, StorageError
from evote.notices import log_if_uncollected, unlogged_notice
from evote.office.box import locks
from evote.office.box.attendance_and_turnout import Marks, marks_by_unit
from evote.office.box.cast_stop import are_casts_stopped, update_cast_stop
from evote.office.box.election_phase import Phase
from evote.office.box.integrity_problem_types import (
    LOSS_KINDS,
    Alert,
    AlertKind,
    IntegrityReport,
    UncheckedPart,
    make_alert,
)
from evote.office.box.log_repair import repair_log
from evote.office.box.mark_signatures import verify_marks_signed
from evote.office.box.proof_cache import ProofCache
from evote.office.box.scheduled_ballot_publishing import overdue_slot
from evote.office.box.service_keys import KEY_FILES
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.store_consistency import BallotScan, count_during_casts, logged_ballots
from evote.phrases import Phrase
from evote.software import clear_software_cache, software
from evote.storage.election.acts_awaiting_signatures import amendment_name
from evote.storage.election.file_repair import EVIDENCE
from evote.storage.election.operations_journal import SERVICE, Journal
from evote.storage.election.spare_folder import is_spare_away
from evote.storage.election.time_note import gap_of
from evote.storage.files import paths_in
from evote.storage.private_folder_permissions import is_exposed, protect
from evote.verify import VerifyOptions, audit_record
from evote.verify.report import Stage

_KINDS: Final = {"BOX-15": AlertKind.CASTS_UNSETTLED, "BOX-4": AlertKind.BALLOT_ALTERED}
_COUNT_ATTEMPTS: Final = 3
_STAGES: Final[dict[Phase, Stage]] = {
    Phase.SEALED: "sealed",
    Phase.OPEN: "open",
    Phase.GRACE: "open",
    Phase.CLOSING: "open",
    Phase.CLOSED: "closed",
    Phase.TALLIED: "end",
    Phase.CANCELLED: "end",
}


def check_integrity(context: BoxContext, *, actor: str, reason: str) -> IntegrityReport:
    """Run every integrity check of the voting service while voting continues, and log the findings.

    See `BallotBox.check_integrity`.

    Spec: BOX-13
    """
    context.verify_sealed()
    with locks.sequencer_lock(context.private):
        time, alerts = int(context.clock()), _run_checks(context)
        if any(alert.kind in LOSS_KINDS for alert in alerts) or are_casts_stopped(context.private):
            with suppress(CouldNotCheck, *REFUSALS):  # a reading that fails changes nothing
                update_cast_stop(context)
        try:
            if context.phase != Phase.TALLIED and not _is_in_gap(context):
                journal, now = Journal(context.private), context.clock()
                journal.record("integrity-checked", actor=actor, now=now, reason=reason)
                for kind in dict.fromkeys(alert.kind for alert in alerts):
                    journal.record("alert", actor=SERVICE, now=now, detail=kind.value)
                _publish_unless_spare_is_away(context)
        except StateError as error:
            alerts.append(Alert(AlertKind.CHECK_NOT_NOTED, "events", error.phrase))
        except StorageError as error:
            if not alerts:  # a full disk alone says nothing about the election
                raise
            alerts.append(Alert(AlertKind.CHECK_NOT_NOTED, "events", error.phrase))
    try:
        context.ask_witnesses()  # the check added entries to the log
    except StorageError as error:
        if not alerts:
            raise
        _note_unchecked(error)
    return IntegrityReport(time, tuple(alerts))


def _is_in_gap(context: BoxContext) -> bool:
    """No event is logged then: the clock may be wrong, and a held batch would look withheld (GAP-2)."""
    return gap_of(context.directory, context.election.timetable, context.clock()) is not None


def _publish_unless_spare_is_away(context: BoxContext) -> None:
    """Leave events in the journal while the spare cannot learn of them: a restore would sign others in their place.

    A cancelled vote is never continued, and has no later operation that would publish them.

    Spec: BAK-1
    """
    if context.phase == Phase.CANCELLED or not is_spare_away(context.private):
        context.publish_operations()


def _run_checks(context: BoxContext) -> list[Alert]:
    """Run every integrity check and return the alerts.

    One that cannot be completed does not hide the findings of the others.
    """
    alerts, unchecked = list[Alert](), list[CouldNotCheck]()
    checks = [_check_stores, _check_record, _check_witnesses, _check_keys, _check_machine]
    try:
        with suppress(*REFUSALS):  # unrepaired damage is reported below
            with context.log() as log:
                repair_log(log, context.ballots)
            _publish_unless_spare_is_away(context)
    except CouldNotCheck as error:
        unchecked.append(error)
        checks = [_check_stores, _check_keys, _check_machine]  # a half-written record must not be judged
    for check in checks:
        try:
            alerts.extend(check(context))
        except CouldNotCheck as error:
            unchecked.append(error)
    if unchecked and not alerts:
        raise unchecked[0]
    for failure in unchecked:
        _note_unchecked(failure)
    return alerts


def _check_machine(context: BoxContext) -> Iterator[Alert]:
    """Yield alerts for changed software, a shared database role, a missing spare key folder or a clock set back."""
    clear_software_cache()
    if software() != context.election.software:
        yield SOFTWARE_CHANGED
    role = context.register.role()
    if role and role == context.ballots.store.role():
        yield make_alert(AlertKind.STORES_SHARE_A_ROLE, role, "One role can read both register and box.")
    if context.ballots.keys.spare_is_away:
        yield make_alert(
            AlertKind.SPARE_AWAY, "spare", "The recovery folder is missing: it may hold an old slot key."
        )
    voting = context.phase in (Phase.OPEN, Phase.GRACE)
    if voting and context.ballots.store.state().published_until > context.clock():
        yield CLOCK_WENT_BACK


def _verify_no_act_is_half_done(context: BoxContext) -> None:
    """Raise `CouldNotCheck` if opening, amending or closing the vote was interrupted after its signed act was written.

    Spec: ANS-1
    """
    record, amendments = context.record, len(context.election.amendments)
    with context.log() as log:
        logged = [entry.kind for entry in log.acts()]
    half_done = {
        "open": Kind.OPEN not in logged and record.read_if_present(paths.OPEN, Opening),
        "amend apply": amendments > logged.count(Kind.AMEND) and context.acts.has(amendment_name(amendments)),
        "tally start": context.acts.paper_proposal() and len(record.paper_acts()) > logged.count(Kind.PAPER),
        "close": record.has(paths.CLOSE)
        and not record.has(paths.CLOSING_CHECKPOINT)
        and context.ballots.store.state().slot_key
        and record.read(paths.CLOSE, Closing),
    }
    if command := next(filter(half_done.get, half_done), ""):
        raise CouldNotCheck(
            "An act is only partly recorded. If its command was interrupted, run it again: evote {command} {folder}",
            command=command,
            folder=context.directory,
            check="ANS-1",
        )


def _check_keys(context: BoxContext) -> Iterator[Alert]:
    """Yield alerts if one of the service's signing keys is unusable, or other users can read the private folder."""
    protect(context.private)
    if is_exposed(context.private):
        yield make_alert(AlertKind.SECRETS_EXPOSED, "private", "Others on this machine can read the secrets.")
    for file in KEY_FILES:
        try:
            context.signer(file)
        except REFUSALS as error:
            yield make_alert(AlertKind.SERVICE_KEY_MISSING, file, "{error} Restore it.", error=error)


def _check_stores(context: BoxContext) -> Iterator[Alert]:
    """Yield alerts where voter register, ballot box and public log disagree; voting is blocked only while counting."""
    if context.phase == Phase.CANCELLED:  # unpublished ballots can no longer be read
        return
    scan = BallotScan(context.ballots)
    try:
        high_water = context.high_water.read()
        context.settle()
        if altered := scan.read_published():
            yield make_alert(
                AlertKind.BALLOT_ALTERED,
                "box",
                "Published ballots that were altered: {number}.",
                number=altered,
            )
            return
        yield from _compare_counts(context, scan)
        yield from _compare_log(context, scan, high_water)
        if context.manifest.issuer and context.phase != Phase.SEALED:
            verify_marks_signed(context)
    except StateError as error:
        yield Alert(_KINDS.get(error.check, AlertKind.RECORD_WRONG), error.subject, error.phrase)


def _compare_counts(context: BoxContext, scan: BallotScan) -> Iterator[Alert]:
    """Yield an alert for each counting unit whose attendance marks and ballots differ in number or weight.

    They are compared while voting continues, and on a mismatch recounted with casts blocked.
    """
    if any(_counts_agree(context, scan) for _ in range(_COUNT_ATTEMPTS)):
        return
    with context.exclusive_lock():
        scan.read_sealed()
        marks = marks_by_unit(context.manifest, context.register.marks())
    for unit, marked in marks.items():
        ballots = _ballot_totals(scan, unit)
        if marked != ballots:
            yield counts_alert(unit, marked.voters, marked.weight, ballots.voters, ballots.weight)


def _counts_agree(context: BoxContext, scan: BallotScan) -> bool:
    """Tell whether attendance marks and stored ballots agree, allowing for ballots cast during the count.

    The totals must be equal, and each counting unit's ballots must fall between two counts of its marks.
    """
    numbers = count_during_casts(context)
    before = marks_by_unit(context.manifest, context.register.marks())
    scan.read_sealed()
    after = marks_by_unit(context.manifest, context.register.marks())
    return numbers.marks == numbers.ballots - scan.stored_twice and all(
        before[unit].voters <= ballots.voters <= after[unit].voters
        and before[unit].weight <= ballots.weight <= after[unit].weight
        for unit, ballots in ((unit, _ballot_totals(scan, unit)) for unit in after)
    )


def _ballot_totals(scan: BallotScan, unit: str) -> Marks:
    """Return the number and total weight of a counting unit's ballots."""
    weights = scan.of_unit(unit)
    return Marks(weights.total(), total_weight(weights))


def _compare_log(context: BoxContext, scan: BallotScan, high_water: int) -> Iterator[Alert]:
    """Yield alerts if the public log and the ballot box hold different ballots, or a publication is overdue."""
    with context.log() as log:
        logged = set(logged_ballots(log))
    if lost := logged - scan.published - scan.sealed:
        yield make_alert(
            AlertKind.BALLOT_LOST,
            "box",
            "Ballots that are in the log, but not in the box: {number}.",
            number=len(lost),
        )
    elif high_water > (now := len(scan.published | scan.sealed)):
        yield dropped_alert(high_water, now)
    if unlogged := scan.published - logged:
        yield make_alert(
            AlertKind.BALLOT_ALTERED,
            "box",
            "Ballots that the box wrongly marks as published: {number}.",
            number=len(unlogged),
        )
    if (slot := overdue_slot(context)) is not None:
        yield overdue_alert(slot)


def _check_record(context: BoxContext) -> Iterator[Alert]:
    """Verify the public record up to the election's current phase; yield alerts for failures and altered files."""
    if paths_in(context.private / EVIDENCE):
        yield make_alert(
            AlertKind.RECORD_WRONG,
            f"private/{EVIDENCE}",
            "Altered files were found in the record and rewritten. This folder keeps them; move it "
            "elsewhere once the cause is known.",
        )
    with suppress(*REFUSALS):  # a malformed act is reported below
        _verify_no_act_is_half_done(context)
    until = _STAGES[context.phase]
    # Never `trusting`: that skips the ballots' bytes, and damaged bytes are what this check looks for.
    cache = ProofCache(context.private) if isinstance(context.private, Path) else None
    try:
        report = audit_record(context.record.path, until=until, means=VerifyOptions(certificates=cache))
    except LaterFormat:  # this process has read the manifest, so it was replaced since
        report = audit_record(context.record.path, until=until, election=context.election.id)
    for finding in report.failures:
        message = Phrase("{detail} ({rule})", detail=finding.phrase, rule=finding.check)
        yield Alert(AlertKind.RECORD_WRONG, finding.subject, message)


def _check_witnesses(context: BoxContext) -> Iterator[Alert]:
    """Once the vote has opened, yield alerts if too few witnesses cosign the log or one reports another history."""
    if context.phase in (Phase.SEALED, Phase.CANCELLED):
        return
    asked = context.ask_witnesses()
    for name in asked.others:
        yield make_alert(
            AlertKind.OTHER_HISTORY, name, "It claims to have cosigned more, or another history."
        )
    if not asked.cosigned.complete:
        yield make_alert(
            AlertKind.WITNESSES_MISSING, asked.cosigned.path, "{cosigned}.", cosigned=asked.cosigned.phrase
        )


def _note_unchecked(reason: object) -> None:
    remark = UncheckedPart("Could not be checked or finished: {reason}", reason=reason)
    unlogged_notice(remark)
    log_if_uncollected(str(remark))

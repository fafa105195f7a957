# SPDX-License-Identifier: GPL-3.0-or-later
"""The on-demand integrity check of stores, log, record, witnesses, keys and software.

Spec: BOX-13
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from evote.board import Kind
from evote.board.damage_check import EVIDENCE
from evote.board.pending_acts import amendment_name
from evote.box import locks
from evote.box.alerts import Alert, AlertKind, IntegrityReport, make_alert
from evote.box.ballot_scan import Census, logged_ballots
from evote.box.consistency import count_beside_casts
from evote.box.context import Premises
from evote.box.log_repair import mend_all
from evote.box.operations_log import note_operation, publish_operations
from evote.box.phase import Phase
from evote.box.publication import last_slot
from evote.box.service_keys import KEY_FILES
from evote.box.turnout import Marks, marks_by_unit
from evote.errors import REFUSALS, CouldNotCheck, StateError
from evote.manifest.roll_commitment import total_weight
from evote.notices import notice
from evote.phrases import utc
from evote.record import layout
from evote.record.acts import Closing, Opening
from evote.software import software
from evote.storage.files import paths_in
from evote.storage.permissions import is_exposed, protect
from evote.verify import audit_record
from evote.verify.report import Stage

_KINDS: Final = {"BOX-15": AlertKind.CASTS_UNSETTLED, "BOX-4": AlertKind.BALLOT_ALTERED}
_LOOKS: Final = 3
_STAGES: Final[dict[Phase, Stage]] = {
    Phase.SEALED: "sealed",
    Phase.OPEN: "open",
    Phase.GRACE: "open",
    Phase.CLOSING: "open",
    Phase.CLOSED: "closed",
    Phase.TALLIED: "end",
}


def check_integrity(premises: Premises, *, actor: str, reason: str) -> IntegrityReport:
    """Run every check while casts continue, and log the findings; see `BallotBox.check_integrity`.

    Spec: BOX-13
    """
    premises.verify_sealed()
    with locks.sequencing(premises.private):
        time, alerts = int(premises.clock()), _look(premises)
        try:
            _note(premises, alerts, actor, reason)
        except StateError as error:
            alerts.append(Alert(AlertKind.CHECK_NOT_NOTED, "events", error.phrase))
    premises.ask_witnesses()  # the check added entries to the log
    return IntegrityReport(time, tuple(alerts))


def _note(premises: Premises, alerts: list[Alert], actor: str, reason: str) -> None:
    if premises.phase != Phase.TALLIED:
        note_operation(premises, "integrity-checked", actor=actor, reason=reason)
        for kind in dict.fromkeys(alert.kind for alert in alerts):
            note_operation(premises, "alert", detail=kind.value)


def _look(premises: Premises) -> list[Alert]:
    """Run every check. One that cannot be completed does not hide the findings of the others."""
    with suppress(*REFUSALS):  # unrepaired damage is reported below
        with premises.log() as log:
            mend_all(log, premises.urn)
        publish_operations(premises)
    alerts, unchecked = list[Alert](), list[CouldNotCheck]()
    for look in (_look_at_stores, _look_at_record, _look_at_witnesses, _look_at_keys, _look_at_machine):
        try:
            alerts.extend(look(premises))
        except CouldNotCheck as error:
            unchecked.append(error)
    if unchecked and not alerts:
        raise unchecked[0]
    for one in unchecked:
        notice("Could not be checked or finished: {reason}", reason=one)
    return alerts


def _look_at_machine(premises: Premises) -> Iterator[Alert]:
    if software() != premises.election.software:
        yield make_alert(
            AlertKind.SOFTWARE_CHANGED,
            "software",
            "The software here is neither the sealed version nor one approved by the bureau.",
        )
    role = premises.register.role()
    if role and role == premises.urn.store.role():
        yield make_alert(AlertKind.STORES_SHARE_A_ROLE, role, "One role can read both register and box.")
    if premises.urn.keys.spare_is_away:
        yield make_alert(
            AlertKind.SPARE_AWAY, "spare", "The spare folder is missing: it may hold an old slot key."
        )
    voting = premises.phase in (Phase.OPEN, Phase.GRACE)
    if voting and premises.urn.store.state().published_until > premises.clock():
        yield make_alert(
            AlertKind.CLOCK_WENT_BACK, "clock", "A future publication is marked as done: the clock was wrong."
        )


def _verify_no_act_is_half_done(premises: Premises) -> None:
    """Refuse to judge a record in which an act's file is written but its later steps are not.

    Spec: ANS-1
    """
    record, amendments = premises.record, len(premises.election.amendments)
    with premises.log() as log:
        logged = [entry.kind for entry in log.acts()]
    half_done = {
        "open": record.has(layout.OPEN) and Kind.OPEN not in logged and record.read(layout.OPEN, Opening),
        "amend apply": amendments > logged.count(Kind.AMEND)
        and premises.acts.has(amendment_name(amendments)),
        "close": record.has(layout.CLOSE)
        and not record.has(layout.CLOSING_CHECKPOINT)
        and premises.urn.store.state().slot_key
        and record.read(layout.CLOSE, Closing),
    }
    if command := next(filter(half_done.get, half_done), ""):
        raise CouldNotCheck(
            "An act is only partly recorded. If its command was interrupted, run it again: evote {command} {folder}",
            command=command,
            folder=premises.directory,
            check="ANS-1",
        )


def _look_at_keys(premises: Premises) -> Iterator[Alert]:
    protect(premises.private)
    if is_exposed(premises.private):
        yield make_alert(AlertKind.SECRETS_EXPOSED, "private", "Others on this machine can read the secrets.")
    for file in KEY_FILES:
        try:
            premises.signer(file)
        except REFUSALS as error:
            yield make_alert(AlertKind.SERVICE_KEY_MISSING, file, "{error} Restore it.", error=error)


def _look_at_stores(premises: Premises) -> Iterator[Alert]:
    """Compare register, box and log, blocking casts only while counting."""
    census = Census(premises.urn)
    try:
        most = premises.high_water.read()
        premises.settle()
        if altered := census.read_published():
            yield make_alert(
                AlertKind.BALLOT_ALTERED,
                "box",
                "Published ballots that were altered: {number}.",
                number=altered,
            )
            return
        yield from _compare_counts(premises, census)
        yield from _compare_log(premises, census, most)
    except StateError as error:
        kind = _KINDS.get(error.check, AlertKind.RECORD_WRONG)
        yield Alert(kind, error.subject, error.phrase)


def _compare_counts(premises: Premises, census: Census) -> Iterator[Alert]:
    """Compare each unit's marks and ballots while voting continues; on a mismatch, recount with casts blocked."""
    if any(_fits(premises, census) for _ in range(_LOOKS)):
        return
    with premises.alone():
        census.read_sealed()
        marks = marks_by_unit(premises.manifest, premises.register.marks())
    for unit, one in marks.items():
        ballots = _ballots(census, unit)
        if one != ballots:
            yield make_alert(
                AlertKind.BALLOTS_AND_MARKS_DIFFER,
                unit,
                "Marks: {marks}, of weight {marks_weight}. Ballots: {ballots}, of weight {weight}.",
                marks=one.voters,
                marks_weight=one.weight,
                ballots=ballots.voters,
                weight=ballots.weight,
            )


def _fits(premises: Premises, census: Census) -> bool:
    """Tell whether the totals agree, and each unit's ballots fall between two counts of its marks."""
    numbers = count_beside_casts(premises)
    before = marks_by_unit(premises.manifest, premises.register.marks())
    census.read_sealed()
    after = marks_by_unit(premises.manifest, premises.register.marks())
    return numbers.marks == numbers.ballots - census.twice and all(
        before[unit].voters <= ballots.voters <= after[unit].voters
        and before[unit].weight <= ballots.weight <= after[unit].weight
        for unit, ballots in ((unit, _ballots(census, unit)) for unit in after)
    )


def _ballots(census: Census, unit: str) -> Marks:
    weights = census.of_unit(unit)
    return Marks(weights.total(), total_weight(weights))


def _compare_log(premises: Premises, census: Census, most: int) -> Iterator[Alert]:
    """Compare the log's ballots with the box's, and check for an overdue publication."""
    with premises.log() as log:
        logged = set(logged_ballots(log))
    if lost := logged - census.published - census.sealed:
        yield make_alert(
            AlertKind.BALLOT_LOST,
            "box",
            "Ballots that are in the log, but not in the box: {number}.",
            number=len(lost),
        )
    elif most > (now := len(census.published | census.sealed)):
        yield make_alert(
            AlertKind.BALLOT_LOST,
            "box",
            "The number of ballots has dropped from {most} to {now}.",
            most=most,
            now=now,
        )
    if strange := census.published - logged:
        yield make_alert(
            AlertKind.BALLOT_ALTERED,
            "box",
            "Ballots that the box wrongly marks as published: {number}.",
            number=len(strange),
        )
    if premises.phase in (Phase.OPEN, Phase.GRACE):
        state, delay = premises.urn.store.state(), premises.manifest.publication.delay
        if (slot := last_slot(premises.election, premises.clock() - delay)) > state.published_until:
            yield make_alert(
                AlertKind.LATE_PUBLICATION, utc(slot), "This publication is overdue: publish now."
            )


def _look_at_record(premises: Premises) -> Iterator[Alert]:
    """Verify the record up to the current phase, and report evidence of altered files."""
    if paths_in(premises.private / EVIDENCE):
        yield make_alert(
            AlertKind.RECORD_WRONG,
            f"private/{EVIDENCE}",
            "Altered files were found in the record and rewritten. This folder keeps them; move it "
            "elsewhere once the cause is known.",
        )
    with suppress(*REFUSALS):  # a malformed act is reported below
        _verify_no_act_is_half_done(premises)
    report = audit_record(premises.record.path, until=_STAGES[premises.phase])
    for finding in report.failures:
        yield make_alert(
            AlertKind.RECORD_WRONG,
            finding.subject,
            "{detail} ({rule})",
            detail=finding.phrase,
            rule=finding.check,
        )


def _look_at_witnesses(premises: Premises) -> Iterator[Alert]:
    """Check the witnesses' cosignatures once the vote has opened."""
    if premises.phase == Phase.SEALED:
        return
    asked = premises.ask_witnesses()
    for name in asked.others:
        yield make_alert(
            AlertKind.OTHER_HISTORY, name, "It claims to have cosigned more, or another history."
        )
    if not asked.cosigned.complete:
        yield make_alert(
            AlertKind.WITNESSES_MISSING, asked.cosigned.path, "{cosigned}.", cosigned=asked.cosigned.phrase
        )

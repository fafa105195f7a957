# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's list for a remote trustee, who checks the voters' keys and signatures with it, or prints it.

For each participant, an export is logged once before the opening, and once after the closing. The entry is published
only with the next event, so that no file changes while other trustees verify. An export for paper sheets is logged once
too, but published at once.

Spec: RMT-17, ATT-7, ATT-11, PAP-2
"""

from __future__ import annotations

from collections.abc import Callable

from evote._core.manifest.model import Election
from evote.languages import translate
from evote.office.box import locks
from evote.office.box.attendance_and_turnout import attendance_csv, log_export
from evote.office.box.election_phase import Phase
from evote.office.box.roll_proofs import build_unit_trees
from evote.office.box.shared_box_resources import BoxContext
from evote.office.lifecycle import ElectionStage
from evote.office.remote.refusal import ExchangeRefusal
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.stored_state import state_lock
from evote.office.trustee.paper_sheets import EXPORT_REASON
from evote.phrases import Phrase
from evote.storage.election.operations_journal import Journal, election_detail
from evote.storage.election.paper_sheets_marker import are_sheets_fetched
from evote.storage.election.record_folder import ElectionFolder


def export_list(read_snapshot: Callable[[], Snapshot], participant: str) -> bytes:
    """Return the secret attendance list as CSV, after logging that a participant has it."""
    snapshot = read_snapshot()
    if _is_for_sheets(snapshot):
        return _export_for_sheets(snapshot, participant)
    entry = _log_entry(snapshot)
    with BoxContext.open(snapshot.directory) as context:
        trees = build_unit_trees(context)
    # Compared afterwards instead of locked, so that a stream of requests cannot delay the opening or the count.
    if _log_entry(read_snapshot()) != entry:
        raise not_now_error()
    _log_once(snapshot, participant, *entry)
    return attendance_csv(snapshot.election.manifest, trees, ElectionFolder(snapshot.directory).private)


def _is_for_sheets(snapshot: Snapshot) -> bool:
    if (
        snapshot.phase not in (Phase.CLOSING, Phase.CLOSED)
        or not (manifest := snapshot.election.manifest).paper
    ):
        return False
    return snapshot.stage is ElectionStage.PAPER or not manifest.issuer


def _export_for_sheets(snapshot: Snapshot, actor: str) -> bytes:
    """Publish a participant's first export before it leaves. Later ones take no lock, since no mark can change."""
    election = snapshot.election
    reason, detail = translate(election.manifest.languages[0], EXPORT_REASON), election_detail(election.id)
    with BoxContext.open(snapshot.directory, clock=lambda: snapshot.now) as context:

        def is_first() -> bool:
            if (closing := context.acts.closing()) is None:  # withdrawn meanwhile
                raise not_now_error()
            private = context.private
            return not (
                are_sheets_fetched(private, closing) and _is_logged(Journal(private), actor, reason, detail)
            )

        if is_first():
            with locks.sequencer_lock(context.private):
                if is_first():
                    log_export(context, actor=actor, reason=reason, detail=detail)
        return attendance_csv(election.manifest, build_unit_trees(context), context.private)


def _log_entry(snapshot: Snapshot) -> tuple[str, str]:
    """Return the reason and the detail with which an export is logged now; refuse if there may be none."""
    is_closed = snapshot.phase in (Phase.CLOSED, Phase.TALLIED)
    is_due = snapshot.is_sealed and (is_closed or not snapshot.is_opened)
    reason = export_reason(snapshot.election.manifest if is_due else None, is_closed=is_closed)
    return reason, election_detail(snapshot.election.id)


def export_reason(manifest: Election | None, *, is_closed: bool) -> str:
    """Return why a trustee gets the list of an election, or refuse. `manifest` is None while no list is given."""
    if manifest is None:
        raise not_now_error()
    if not manifest.issuer:
        raise ExchangeRefusal("This election does not use voting codes.", kind="conflict", check="ELG-4")
    reason = Phrase("Check of the voters' signatures") if is_closed else Phrase("Check of the voters' keys")
    return translate(manifest.languages[0], reason)


def not_now_error() -> ExchangeRefusal:
    """Return the refusal of the list while people vote."""
    return ExchangeRefusal(
        "The attendance list is given between the sealing and the opening, and after the closing.",
        kind="conflict",
        check="ATT-11",
    )


def _log_once(snapshot: Snapshot, actor: str, reason: str, detail: str) -> None:
    """Write to the journal alone. The server's next step publishes it, so no file changes while trustees verify."""
    journal = Journal(ElectionFolder(snapshot.directory).private)
    with state_lock(snapshot.directory):
        if not _is_logged(journal, actor, reason, detail):
            journal.record("attendance-exported", actor=actor, now=snapshot.now, reason=reason, detail=detail)


def _is_logged(journal: Journal, actor: str, reason: str, detail: str) -> bool:
    exports = (event for event in journal.events() if event.operation == "attendance-exported")
    return any((event.actor, event.reason, event.detail) == (actor, reason, detail) for event in exports)

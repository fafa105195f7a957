# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the closing checkpoint and the witnesses' cosignatures.

Spec: ACT-5, ACT-6
"""

from __future__ import annotations

from evote.board.record_folder import RecordFolder
from evote.board.witness.quorum import count_cosignatures, verify_cosigned
from evote.errors import VerificationError
from evote.protocol.sums import ClosingPoint
from evote.record import layout
from evote.record.election import PublicElection
from evote.record.log_tiles import CHECKPOINT
from evote.verify.report import Report, Step


def audit_closing_checkpoint(
    folder: RecordFolder, election: PublicElection, point: ClosingPoint, report: Report, step: Step
) -> None:
    """Check the closing checkpoint and its witness cosignatures; a quorum is required from the stage "closed" on.

    Spec: ACT-5, ACT-6, WIT-3
    """
    with step.finding(layout.CLOSING_CHECKPOINT, "ACT-5"):
        saved = folder.closing_checkpoint(election)
        if (saved.size, saved.root) != (point.size, point.root):
            raise VerificationError("The closing checkpoint does not match the log.", check="ACT-5")
    with step.finding(layout.CLOSING_CHECKPOINT, "ACT-6"):
        # An invalid cosignature is refused at any stage.
        found = count_cosignatures(folder, election.manifest, layout.CLOSING_CHECKPOINT)
        if report.until in ("closed", "end"):
            verify_cosigned(folder, election.manifest)
            if election.manifest.witnesses and not step.failures:
                report.note("Witnesses: {found}.", found=found.phrase)


def audit_cosignatures(folder: RecordFolder, election: PublicElection, report: Report, step: Step) -> None:
    """Check the witness cosignatures on the current checkpoint; before the closing, note their number.

    Spec: WIT-3
    """
    with step.finding(CHECKPOINT):
        found = count_cosignatures(folder, election.manifest, CHECKPOINT)
        if election.manifest.witnesses and report.until in ("sealed", "open"):
            report.note("Witnesses: {found}.", found=found.phrase)
            if not found.complete and folder.has(layout.OPEN):
                report.note(
                    "Too few witnesses vouch for this log: others may be shown another history. Ask them."
                )

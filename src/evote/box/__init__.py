# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting service an integrator embeds: register, ballot box, publication.

Spec: BOX
"""

from __future__ import annotations

from evote.box.alerts import Alert, AlertKind, IntegrityReport, log_alert
from evote.box.attendance import VoterStatus
from evote.box.election_phase import Phase
from evote.box.proof_pool import ProofProcesses
from evote.box.service import BallotBox
from evote.box.stores.operator_log import log_for_operator

__all__ = [
    "Alert", "AlertKind", "BallotBox", "IntegrityReport", "Phase", "ProofProcesses", "VoterStatus", "log_alert",
    "log_for_operator",
]  # fmt: skip

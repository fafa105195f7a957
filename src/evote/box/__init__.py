# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting service an integrator embeds: register, ballot box, publication.

Spec: BOX
"""

from __future__ import annotations

from evote.box.alerts import Alert, AlertKind, IntegrityReport
from evote.box.phase import Phase
from evote.box.proof_pool import ProofProcesses
from evote.box.service import BallotBox, VoterStatus

__all__ = ["Alert", "AlertKind", "BallotBox", "IntegrityReport", "Phase", "ProofProcesses", "VoterStatus"]

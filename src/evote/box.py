# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting service an integrator embeds: register, ballot box, publication.

Spec: BOX
"""

from typing import TYPE_CHECKING

from evote._internal.lazy_imports import lazy_exports

if TYPE_CHECKING:
    from evote.office.box.election_phase import Phase
    from evote.office.box.integrity_problem_types import Alert
    from evote.office.box.proof_verification_pool import ProofProcesses
    from evote.office.box.service import BallotBox

__all__ = ["Alert", "BallotBox", "Phase", "ProofProcesses"]
_HOMES = {
    "evote.office.box.integrity_problem_types": ["Alert"],
    "evote.office.box.service": ["BallotBox"],
    "evote.office.box.election_phase": ["Phase"],
    "evote.office.box.proof_verification_pool": ["ProofProcesses"],
}
__getattr__ = lazy_exports(__name__, _HOMES)

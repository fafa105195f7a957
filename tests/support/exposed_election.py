# SPDX-License-Identifier: GPL-3.0-or-later
"""A hosted election whose seal deserves every warning on who can learn a vote."""

from __future__ import annotations

from pathlib import Path

from evote import KeyPolicy
from support.hosted import TRUSTEES, HostedElection, hosted_draft

RARE_WEIGHTS = range(2, 14)
"""One voter has each; six have the weight 1."""


def exposed_election(root: Path | None = None) -> HostedElection:
    """Propose the seal of an election in which any one trustee can decrypt."""
    draft = hosted_draft(KeyPolicy.of(TRUSTEES, threshold=1).replace(accept_disjoint_quorums=True))
    hosted = HostedElection.create(root, draft)
    hosted.office.import_roll(
        {"voter_id": number, "name": f"Voter {number}", "contests": "council", "weight": weight}
        for number, weight in enumerate([*[1] * 6, *RARE_WEIGHTS], 1)
    )
    return hosted.run_until("seal")

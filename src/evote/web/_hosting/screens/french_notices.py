# SPDX-License-Identifier: GPL-3.0-or-later
"""Which elections call for the notices that French law demands of a web site."""

from __future__ import annotations

from evote._core.manifest.model import Election
from evote._core.manifest.regime import guessed_regimes


def needs_french_notices(election: Election) -> bool:
    """Tell whether an election is held under a French law, whatever its languages (MAN-21)."""
    regimes = [election.regime] if election.regime else guessed_regimes(election)
    return any(regime.startswith("fr-") for regime in regimes)

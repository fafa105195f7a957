# SPDX-License-Identifier: GPL-3.0-or-later
"""Declaring in a guided session the rules under which an election is held.

Spec: MAN-21
"""

from __future__ import annotations

from functools import partial

from evote._core.manifest.regime import REGIMES, RegimeId
from evote._core.manifest.voting_options import verify_voting_options
from evote.office.organiser_api import Office
from evote.office.setup.first_round_winners import with_regime
from evote.office.wizard.prompts import MenuEntry, offer, tell_in_terminal
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase


def mention_missing_regime(office: Office) -> None:
    """Say that a draft declares no regime, and how to declare it in this session."""
    if not office.draft.regime:
        tell_in_terminal(
            "The election does not say under which rules it is held. To declare them, answer no."
        )


def offer_regimes(office: Office) -> bool:
    """Offer to declare the regime of a draft that has none; return whether one was declared."""
    if office.draft.regime or not current_ui().is_terminal:
        return False

    def declare(regime: RegimeId) -> bool:
        draft = with_regime(office.folder, office.draft, regime)
        verify_voting_options(draft)
        office.revise(draft)
        return True

    entries: list[MenuEntry] = [
        (Phrase("Declare that it is held under {rules}", rules=regime.name), partial(declare, regime_id))
        for regime_id, regime in REGIMES.items()
    ]
    return bool(offer("What now?", [*entries, (Phrase("Correct something else"), lambda: False)]))

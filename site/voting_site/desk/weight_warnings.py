# SPDX-License-Identifier: GPL-3.0-or-later
"""The weights on a roll, which can show in a result how people voted."""

from __future__ import annotations

from collections import Counter

from evote.box.context import BoxContext
from evote.office.setup.folder import count_roll
from voting_site.desk.elections import Dossier


def weights_of(dossier: Dossier) -> dict[str, Counter[int]]:
    """Return how many electors have each weight, by contest."""
    found: dict[str, Counter[int]] = {}
    if count_roll(dossier.folder):
        with BoxContext.open(dossier.folder) as context:
            for slot in (one for voter in context.register.voters() for one in voter.slots):
                found.setdefault(slot.contest, Counter())[slot.weight] += 1
    return found


def rare_weights(voters: Counter[int], minimum: int) -> list[int]:
    """Return the weights that single out their electors (WGT-1)."""
    return [weight for weight, number in voters.items() if number < minimum and len(voters) > 1]


def withdraw_consent(dossier: Dossier, before: dict[str, Counter[int]]) -> None:
    """After an import with new, differing weights, stop opening small counts until the review says otherwise."""
    changed = {name for name, one in weights_of(dossier).items() if len(one) > 1 and one != before.get(name)}
    if changed:
        draft = dossier.office.draft
        dossier.mark("review", done=False)
        dossier.office.revise(
            draft.replace(contests=[one.replace(accept_small=False) for one in draft.contests])
        )

# SPDX-License-Identifier: GPL-3.0-or-later
"""The names under which lots are drawn by hand."""

from __future__ import annotations

from evote._core.manifest.lot_drawing_model import DrawingSubject
from evote._core.manifest.model import Election


def slip_names(election: Election, subject: DrawingSubject) -> dict[str, str]:
    """Map the id of each option in a drawing to the name on its slip. No two names are the same."""
    options = election.question(subject.contest)[1].options
    names = {option.id: option.name for option in options if option.id in subject.items}
    if len({name.casefold() for name in names.values()}) < len(names):
        return {option: f"{name} ({option})" for option, name in names.items()}
    return names

# SPDX-License-Identifier: GPL-3.0-or-later
"""The election office: from the draft to the seal, amendments, and the archive."""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from evote.office.agenda import Agenda, Wait
    from evote.office.checklist import CheckItem
    from evote.office.exchange import Collected, Exported
    from evote.office.list_import import ImportedLists
    from evote.office.sealing import seal_election
    from evote.office.setup import import_roll
    from evote.office.trustee import Duty, Proposal
    from evote.tally.session import Outcome

__all__ = [
    "Agenda",
    "CheckItem",
    "Collected",
    "Duty",
    "Exported",
    "ImportedLists",
    "Outcome",
    "Proposal",
    "Wait",
    "import_roll",
    "seal_election",
]
_HOMES = {"CheckItem": "checklist", "Wait": "agenda", "Duty": "trustee", "Proposal": "trustee"}


def __getattr__(name: str) -> Any:
    """Load a public name on first use, so that a command loads only what it needs."""
    if name not in __all__:
        raise AttributeError(name)
    return getattr(import_module(f"evote.office.{_HOMES.get(name, 'office')}"), name)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The election office: from the draft to the seal, amendments, and the archive."""

from __future__ import annotations

from typing import TYPE_CHECKING

from evote.lazy import lazy_names

if TYPE_CHECKING:
    from evote.clock import Clock
    from evote.languages import Language
    from evote.office.agenda import Agenda, Wait
    from evote.office.checklist import CheckItem
    from evote.office.exchange import Collected, Exported
    from evote.office.list_import import ImportedLists
    from evote.office.office import Settings
    from evote.office.reports import Archived, CheckList
    from evote.office.sealing import seal_election
    from evote.office.setup import Table, import_roll
    from evote.office.trustee import Duty, Proposal
    from evote.tally.draws import DrawingTable
    from evote.tally.session import Outcome

__all__ = [
    "Agenda",
    "Archived",
    "CheckItem",
    "CheckList",
    "Clock",
    "Collected",
    "DrawingTable",
    "Duty",
    "Exported",
    "ImportedLists",
    "Language",
    "Outcome",
    "Proposal",
    "Settings",
    "Table",
    "Wait",
    "import_roll",
    "seal_election",
]
__getattr__ = lazy_names(
    __all__, "evote.office.office", "evote.office.agenda", "evote.office.checklist", "evote.office.trustee"
)

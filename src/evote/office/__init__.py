# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser's and trustees' workflows: set-up, key ceremony, seal, amendments, count and archive."""

from __future__ import annotations

from typing import TYPE_CHECKING

from evote.lazy_imports import lazy_names

if TYPE_CHECKING:
    from evote.clock import Clock
    from evote.languages import Language
    from evote.office.agenda import Agenda, Wait
    from evote.office.count.pipeline import Outcome
    from evote.office.file_exchange import Collected, Exported
    from evote.office.lots.commit_reveal import DrawingTable
    from evote.office.office import Settings
    from evote.office.return_types import Archived, CheckList
    from evote.office.setup.checklist import CheckItem
    from evote.office.setup.folder import Table, import_roll
    from evote.office.setup.list_import import ImportedLists
    from evote.office.setup.sealing import seal_election
    from evote.office.trustee import Duty, Proposal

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
    __all__,
    "evote.office.office",
    "evote.office.agenda",
    "evote.office.setup.checklist",
    "evote.office.trustee",
)

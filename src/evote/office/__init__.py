# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser's and trustees' workflows: set-up, key ceremony, seal, amendments, count and archive."""

from typing import TYPE_CHECKING

from evote._internal.lazy_imports import lazy_exports

if TYPE_CHECKING:
    from evote.office.lots.commit_reveal import DrawingTable
    from evote.office.readers.roll.eligibility_rules import EligibilityRules
    from evote.office.readers.roll.reading import read_roll
    from evote.office.remote.exchange import Exchange
    from evote.office.remote.seat import Seat
    from evote.office.remote.snapshot import RemoteDuty
    from evote.office.remote.status import ExchangeStatus
    from evote.office.remote_client.remote_election import RemoteElection
    from evote.office.trustee.announcement import announce_end
    from evote.office.trustee.pending import Duty
    from evote.office.trustee.preparation import prepare_duty
    from evote.office.trustee.task import Task
    from evote.storage.tables.reading import TableReader

__all__ = [
    "DrawingTable",
    "Duty",
    "EligibilityRules",
    "Exchange",
    "ExchangeStatus",
    "RemoteDuty",
    "RemoteElection",
    "Seat",
    "TableReader",
    "Task",
    "announce_end",
    "prepare_duty",
    "read_roll",
]
_HOMES = {
    "evote.office.remote.status": ["ExchangeStatus"],
    "evote.office.remote.snapshot": ["RemoteDuty"],
    "evote.office.trustee.pending": ["Duty"],
    "evote.office.remote.seat": ["Seat"],
    "evote.office.lots.commit_reveal": ["DrawingTable"],
    "evote.office.readers.roll.eligibility_rules": ["EligibilityRules"],
    "evote.office.remote.exchange": ["Exchange"],
    "evote.office.remote_client.remote_election": ["RemoteElection"],
    "evote.office.trustee.task": ["Task"],
    "evote.office.trustee.announcement": ["announce_end"],
    "evote.office.trustee.preparation": ["prepare_duty"],
    "evote.office.readers.roll.reading": ["read_roll"],
    "evote.storage.tables.reading": ["TableReader"],
}
__getattr__ = lazy_exports(__name__, _HOMES)

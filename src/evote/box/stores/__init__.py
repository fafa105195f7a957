# SPDX-License-Identifier: GPL-3.0-or-later
"""The databases of the register and the box, and the interfaces for adapters to other databases.

Spec: BOX-2
"""

from __future__ import annotations

from evote.box.stores.interfaces import (
    Attendance,
    Attendee,
    BoxState,
    BoxStore,
    Entitlement,
    InFlight,
    MarkCount,
    PublishedBallot,
    RegisterStore,
    SealedBallot,
    SealedHead,
)
from evote.box.stores.locations import StoreLocations
from evote.record.roll import RegisteredVoter, Roll

Places = StoreLocations
"""The former name of `StoreLocations`."""

__all__ = [
    "Attendance",
    "Attendee",
    "BoxState",
    "BoxStore",
    "Entitlement",
    "InFlight",
    "MarkCount",
    "Places",
    "PublishedBallot",
    "RegisterStore",
    "RegisteredVoter",
    "Roll",
    "SealedBallot",
    "SealedHead",
    "StoreLocations",
]

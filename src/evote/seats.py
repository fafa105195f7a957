# SPDX-License-Identifier: GPL-3.0-or-later
"""From votes to seats, majorities, motions and the unions' audience, all exact.

Spec: SEA
"""

from typing import TYPE_CHECKING

from evote._internal.lazy_imports import lazy_exports

if TYPE_CHECKING:
    from evote._core.seats.allocation import Allocation, ListTally, allocate_seats
    from evote._core.seats.majority_and_motion_results import motion_result
    from evote._core.seats.preference_methods import schulze_order
    from evote._core.seats.trade_union_vote_shares import union_audience

__all__ = ["Allocation", "ListTally", "allocate_seats", "motion_result", "schulze_order", "union_audience"]
_HOMES = {
    "evote._core.seats.allocation": ["Allocation", "ListTally", "allocate_seats"],
    "evote._core.seats.majority_and_motion_results": ["motion_result"],
    "evote._core.seats.preference_methods": ["schulze_order"],
    "evote._core.seats.trade_union_vote_shares": ["union_audience"],
}
__getattr__ = lazy_exports(__name__, _HOMES)

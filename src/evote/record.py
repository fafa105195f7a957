# SPDX-License-Identifier: GPL-3.0-or-later
"""Frozen types for every published file and for the ballot reference. No I/O.

Spec: REC
"""

from typing import TYPE_CHECKING

from evote._internal.lazy_imports import lazy_exports

if TYPE_CHECKING:
    from evote._core.record.keys import Drill
    from evote._core.record.paper import PaperContest, PaperQuestion
    from evote._core.record.signed_acts import Seal
    from evote._core.record.tally import DecryptionShare, Result, Sum

__all__ = ["DecryptionShare", "Drill", "PaperContest", "PaperQuestion", "Result", "Seal", "Sum"]
_HOMES = {
    "evote._core.record.tally": ["DecryptionShare", "Result", "Sum"],
    "evote._core.record.keys": ["Drill"],
    "evote._core.record.paper": ["PaperContest", "PaperQuestion"],
    "evote._core.record.signed_acts": ["Seal"],
}
__getattr__ = lazy_exports(__name__, _HOMES)

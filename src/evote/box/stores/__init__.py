# SPDX-License-Identifier: GPL-3.0-or-later
"""The databases of the register and the box, and the interfaces for adapters to other databases.

Spec: BOX-2
"""

from __future__ import annotations

from evote.box.stores.places import Places
from evote.box.stores.ports import BoxStore, RegisterStore

__all__ = ["BoxStore", "Places", "RegisterStore"]

# SPDX-License-Identifier: GPL-3.0-or-later
"""The register and the box: their two databases, and what an adapter to another one provides.

Spec: BOX-2
"""

from __future__ import annotations

from evote.box.stores.places import Places
from evote.box.stores.ports import BoxStore, RegisterStore

__all__ = ["BoxStore", "Places", "RegisterStore"]

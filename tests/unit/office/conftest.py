# SPDX-License-Identifier: GPL-3.0-or-later
"""As for the box, `world` and `world_of` are in memory unless a test is marked `on_disk`."""

from unit.office.box.conftest import world_of

__all__ = ["world_of"]

# SPDX-License-Identifier: GPL-3.0-or-later
"""The origin of a new election, which names its public log."""

from __future__ import annotations

import secrets

from evote._core.manifest.ids_from_names import id_of


def unique_origin(title: str, host: str = "") -> str:
    """Return the host, the title and a random suffix, since no two elections may share an origin."""
    name = id_of(title)[:40].rstrip("-") or "election"
    return f"{host or 'evote.local'}/{name}-{secrets.token_hex(3)}"

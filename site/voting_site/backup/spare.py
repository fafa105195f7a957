# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives every election of the site its place in the spare folder."""

from __future__ import annotations

import os

from django.conf import settings


def attach_spares() -> list[str]:
    """Return what keeps the spare folder from being used."""
    if settings.SPARE and not os.access(f"{settings.SPARE}/.", os.W_OK):
        return [f"SPARE: {settings.SPARE} is not a folder that this user can write to."]
    return []

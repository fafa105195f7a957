# SPDX-License-Identifier: GPL-3.0-or-later
"""The name under which `evote.office.setup` was released."""

from __future__ import annotations

from importlib import import_module
from typing import Any


def __getattr__(name: str) -> Any:
    return getattr(import_module("evote.office.setup"), name)

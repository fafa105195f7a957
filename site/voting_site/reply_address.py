# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the address to which voters write. It is in a header of every email, so a bad one would stop them all."""

from __future__ import annotations

import re
from typing import Final

_ADDRESS: Final = re.compile(r"[\w'+&-]+(\.[\w'+&-]+)*@[\w-]+(\.[\w-]+)+", re.ASCII)
_MAX_LENGTH: Final = 254


def reply_address(typed: str) -> str:
    """Return one plain email address, with its domain in ASCII; raise ValueError for anything else."""
    local_part, at, domain = typed.strip()[: _MAX_LENGTH + 1].partition("@")
    address = local_part + at + domain.encode("idna").decode()
    if len(address) > _MAX_LENGTH or not _ADDRESS.fullmatch(address):
        raise ValueError("This is not one email address.")
    return address

# SPDX-License-Identifier: GPL-3.0-or-later
"""A server's turn as the active one, and the refusal of a process that works outside it.

SRV-14: On a server that is not active, a command refuses even to read an election, since a standby's files may be
half updated.

Spec: SRV-14
"""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

from evote.errors import CouldNotCheck
from evote.phrases import printable


class NotActive(CouldNotCheck):
    """The server is the standby, or another has taken over since this process started.

    Spec: SRV-14
    """


class Term(NamedTuple):
    """One server's turn as the active one.

    Attributes:
        number: Rises with every takeover.
        token: Random, since a database that loses commits can issue a number twice.
    """

    number: int
    token: str


def not_active(root: Path) -> NotActive:
    """Return the refusal for a process that has no term, or an old one."""
    return NotActive(
        "Could not use {folder}: this server is the standby, is stopped, or was replaced meanwhile. "
        "Try again on the active server.",
        folder=printable(root),
        check="SRV-14",
    )

# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a served vote sealed when it is due to open. The job `probe` says why."""

from __future__ import annotations

from pathlib import Path

from evote.errors import EvoteError
from evote.office.box.stores.postgresql_probe import election_shortcomings


def may_open(folder: Path) -> bool:
    """Return False if a pooler shares the sessions of the vote's stores, which then take no ballot.

    Spec: SRV-36
    """
    try:
        return "pooler" not in election_shortcomings(folder)
    except EvoteError:  # the opening fails on it too, and reports it
        return True

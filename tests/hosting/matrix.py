# SPDX-License-Identifier: GPL-3.0-or-later
"""The setups in which a test runs, and the sample of them that runs in the tier `resilience`."""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import partial
from itertools import product
from typing import NamedTuple

import pytest

FOLDERS = ("embedded", "site")
HOSTS, DATABASES, KEYS = (*FOLDERS, "address"), ("sqlite", "postgresql"), ("server", "trustees")
ALL, USUAL = "", "sqlite-server|postgresql-trustees"
"""The usual setups give each host both databases and both holders of the key, at half the cost of all."""


class Setup(NamedTuple):
    host: str
    database: str
    key: str

    def __str__(self) -> str:
        return "-".join(self)


def cases(*sample: str, only: str = USUAL, hosts: Sequence[str] = HOSTS) -> dict[Setup, pytest.MarkDecorator]:
    """Return the tier of each setup whose name matches `only`: `exhaustive`, unless the name contains a `sample`."""
    return {
        setup: pytest.mark.resilience
        if any(part in str(setup) for part in sample)
        else pytest.mark.exhaustive
        for setup in map(Setup._make, product(hosts, DATABASES, KEYS))
        if re.search(only, str(setup))
    }


def setups(*sample: str, only: str = USUAL, hosts: Sequence[str] = HOSTS) -> pytest.MarkDecorator:
    """Run a test in those setups."""
    tiers = cases(*sample, only=only, hosts=hosts)
    return pytest.mark.parametrize(
        "setup", [pytest.param(one, id=str(one), marks=tiers[one]) for one in tiers]
    )


folder_setups = partial(setups, hosts=FOLDERS)
"""For what needs evote's own backups, the spare or the standby."""
address_setups = partial(setups, hosts=("address",))

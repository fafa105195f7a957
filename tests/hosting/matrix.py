# SPDX-License-Identifier: GPL-3.0-or-later
"""The setups in which a test runs, and the sample of them that runs in the tier `resilience`."""

from __future__ import annotations

import re
from itertools import product
from typing import NamedTuple

import pytest

HOSTS, DATABASES, KEYS = ("embedded", "site"), ("sqlite", "postgresql"), ("server", "trustees")
ALL, USUAL = "", "sqlite-server|postgresql-trustees"
"""The usual setups give each host both databases and both holders of the key, at half the cost of all."""


class Setup(NamedTuple):
    host: str
    database: str
    key: str

    def __str__(self) -> str:
        return "-".join(self)


def setups(*sample: str, only: str = USUAL) -> pytest.MarkDecorator:
    """Run a test in each setup whose name matches `only`; those whose name contains no `sample` are `exhaustive`."""
    return pytest.mark.parametrize(
        "setup",
        [
            pytest.param(
                setup,
                id=str(setup),
                marks=pytest.mark.resilience
                if any(part in str(setup) for part in sample)
                else pytest.mark.exhaustive,
            )
            for setup in map(Setup._make, product(HOSTS, DATABASES, KEYS))
            if re.search(only, str(setup))
        ],
    )

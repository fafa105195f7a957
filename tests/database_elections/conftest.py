# SPDX-License-Identifier: GPL-3.0-or-later
"""A site of its own for each test."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from support.postgres import Cluster
from support.two_servers import Site, site_on


@pytest.fixture
def site(postgres: Cluster, tmp_path: Path) -> Iterator[Site]:
    with site_on(postgres, tmp_path) as made:
        yield made

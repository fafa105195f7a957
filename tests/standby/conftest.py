# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for the programs around a site with a standby."""

import sys
from collections.abc import Iterator

import pytest

from support.accessibility import axe  # noqa: F401 - a fixture
from support.local_site import serve_site, start_site  # noqa: F401 - fixtures
from support.site_browser import browser  # noqa: F401 - a fixture
from support.standby.sandbox import Sandbox


@pytest.fixture
def sandbox() -> Iterator[Sandbox]:
    if sys.platform != "linux":
        pytest.skip("The sandbox needs Linux.")
    with Sandbox() as made:
        yield made
        print(made.logs())

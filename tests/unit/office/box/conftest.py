# SPDX-License-Identifier: GPL-3.0-or-later
"""The tests of the box run in memory, unless they are marked `on_disk`."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from support.honest_server import copy_into_memory
from support.small_election import World


@pytest.fixture
def world_of(
    request: pytest.FixtureRequest, world_of: Callable[[Path], World]
) -> Iterator[Callable[[Path], World]]:
    with ExitStack() as stack:
        on_disk = request.node.get_closest_marker("on_disk")
        yield world_of if on_disk else lambda source: World(copy_into_memory(source), stack)

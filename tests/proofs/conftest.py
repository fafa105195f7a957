# SPDX-License-Identifier: GPL-3.0-or-later
"""The count checker, built once for all workers; and the real tools on which the model of the acts is replayed."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from proofs.count_checker import Checker
from proofs.replay import Bench, open_bench
from support.shared import built_once


@pytest.fixture(scope="session")
def checker(tmp_path_factory: pytest.TempPathFactory) -> Checker:
    return Checker(built_once(tmp_path_factory, "count-checker", Checker.build))


@pytest.fixture(scope="session")
def bench(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Bench]:
    with open_bench(tmp_path_factory.mktemp("acts")) as opened:
        yield opened

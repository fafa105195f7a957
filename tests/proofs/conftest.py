# SPDX-License-Identifier: GPL-3.0-or-later
"""The count checker, built once for all workers."""

from __future__ import annotations

import pytest

from proofs.count_checker import Checker
from support.shared import built_once


@pytest.fixture(scope="session")
def checker(tmp_path_factory: pytest.TempPathFactory) -> Checker:
    return Checker(built_once(tmp_path_factory, "count-checker", Checker.build))

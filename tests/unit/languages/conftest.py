# SPDX-License-Identifier: GPL-3.0-or-later
"""The script of the catalogues, as a module."""

from __future__ import annotations

import importlib.util
import sys
from pathlib import Path
from types import ModuleType

import pytest

_SCRIPT = Path(__file__).parents[3] / "scripts" / "make" / "catalogues.py"


@pytest.fixture(scope="session")
def catalogues() -> ModuleType:
    specification = importlib.util.spec_from_file_location("catalogues", _SCRIPT)
    assert specification is not None
    assert specification.loader is not None
    module = importlib.util.module_from_spec(specification)
    sys.modules["catalogues"] = module
    specification.loader.exec_module(module)
    return module

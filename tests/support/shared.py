# SPDX-License-Identifier: GPL-3.0-or-later
"""Folders that are built once per run, and shared by all of pytest's workers.

A run of several pytest sessions, as in `.ci/run`, names their common folder in `EVOTE_TEST_RUN`.
"""

from __future__ import annotations

import fcntl
import os
import shutil
from collections.abc import Callable
from pathlib import Path

import pytest


def built_once(factory: pytest.TempPathFactory, name: str, build: Callable[[Path], object]) -> Path:
    """Return a folder that the first worker to ask has filled by `build`. Copy it before changing anything."""
    own = factory.getbasetemp()
    session = own.parent if "PYTEST_XDIST_WORKER" in os.environ else own
    root = Path(os.environ.get("EVOTE_TEST_RUN") or session, "shared")
    root.mkdir(exist_ok=True)
    folder, done = root / name, root / f"{name}.done"
    with (root / f"{name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not done.exists():
            shutil.rmtree(folder, ignore_errors=True)  # left by a build that failed
            folder.mkdir()
            with pytest.MonkeyPatch.context() as patch:
                patch.setenv("EVOTE_STATE_HOME", str(factory.mktemp("state")))
                build(folder)
            done.touch()
    return folder

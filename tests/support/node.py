# SPDX-License-Identifier: GPL-3.0-or-later
"""Node and npm for the tests of the browser client."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from functools import cache
from pathlib import Path
from typing import NoReturn

import playwright
import pytest

ROOT = Path(__file__).parents[2]
CLIENT = ROOT / "clients" / "js"
OLDEST = (20, 19)  # for Vite
FRUGAL = ("--single-threaded", "--max-semi-space-size=32")
"""Options under which Node spends less processor time on compiling and collecting garbage."""


def missing(sentence: str) -> NoReturn:
    if os.environ.get("CI") or os.environ.get("EVOTE_REQUIRE_BROWSER"):
        pytest.fail(sentence)
    pytest.skip(sentence)


@cache
def node() -> Path:
    """Return the system's Node, or Playwright's if that is missing or too old."""
    for one in (shutil.which("node"), shutil.which(Path(playwright.__file__).parent / "driver" / "node")):
        version = subprocess.check_output([one, "--version"], text=True) if one else ""
        if tuple(map(int, re.findall(r"\d+", version))) >= OLDEST:
            return Path(one)
    missing("NO NODE: install version 20.19 or later to run this test")


def run(*command: object, cwd: Path = CLIENT, given: str = "") -> str:
    """Run a command as an npm script would, and return its output."""
    path = os.pathsep.join(map(str, (cwd / "node_modules" / ".bin", node().parent, os.environ["PATH"])))
    settings = os.environ | {"PATH": path, "NEXT_TELEMETRY_DISABLED": "1"}
    done = subprocess.run(
        [*map(str, command)], cwd=cwd, env=settings, input=given, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]
    return done.stdout


def npm(*words: object, cwd: Path) -> str:
    if not shutil.which("npm"):
        missing("NO NPM: install it to test the browser client's package")
    quiet = ("--no-audit", "--no-fund", "--no-update-notifier")
    return run("npm", *words, *quiet, "--ignore-scripts", "--prefer-offline", cwd=cwd)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Mutation testing: removing a hashed item or a verifier check makes some test fail.

First every item that prover and verifier hash, against written bytes alone. Then every check and condition, against the tests
that scripts/mutation/mutants.py names. Survivors are exactly those that scripts/mutation/survivors.toml explains.
"""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


@pytest.mark.exhaustive  # always: the written bytes themselves, in tests/vectors
@pytest.mark.parametrize("options", [("--hashed",), ()], ids=["hashed", "all"])
def test_every_source_mutant_is_killed_or_listed_as_survivor(options: tuple[str, ...]) -> None:
    run = subprocess.run(
        [sys.executable, "scripts/mutation/mutants.py", *options],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert run.returncode == 0, run.stdout + run.stderr
    assert " mutants, " in run.stdout

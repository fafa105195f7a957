# SPDX-License-Identifier: GPL-3.0-or-later
"""The catalogue of checks points to the modules that make them."""

from __future__ import annotations

import runpy
from pathlib import Path

SCRIPT = runpy.run_path(str(Path(__file__).parents[2] / "scripts" / "make" / "checks.py"))


def test_the_column_of_modules_is_up_to_date() -> None:
    assert SCRIPT["main"]("--check") == 0, "run: python scripts/make/checks.py"


def test_a_stale_cell_is_replaced_and_the_others_are_kept() -> None:
    kept = "| MOD-2 to MOD-8 | the certificate | InvalidProof |"
    assert SCRIPT["updated"](f"{kept} `gone` |\n") == f"{kept} `proofs.modulus` |\n"

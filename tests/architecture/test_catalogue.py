# SPDX-License-Identifier: GPL-3.0-or-later
"""The catalogue of checks points to the modules that make them."""

from __future__ import annotations

import runpy
from pathlib import Path

SCRIPT = runpy.run_path(str(Path(__file__).parents[2] / "scripts" / "make" / "checks.py"))


def test_check_catalogue_module_column_is_up_to_date() -> None:
    assert SCRIPT["main"]("--check") == 0, "run: python scripts/make/checks.py"


def test_check_catalogue_updater_replaces_only_stale_module_cell() -> None:
    kept = "| MOD-2 to MOD-8 | the certificate | InvalidProof |"
    assert SCRIPT["updated"](f"{kept} `gone` |\n") == f"{kept} `proofs.modulus_certificate` |\n"

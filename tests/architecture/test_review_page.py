# SPDX-License-Identifier: GPL-3.0-or-later
"""The reviewer's page lists files that exist, with about their present sizes."""

from __future__ import annotations

import re
import runpy
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
SCRIPT = runpy.run_path(str(ROOT / "scripts" / "make" / "review.py"))
PAGE = SCRIPT["PAGE"].read_text(encoding="utf-8")


def sizes_in(page: str) -> list[int]:
    return [int(size.replace(",", "")) for size in re.findall(r"(?m)\| \**([\d,]+)\** \|$", page)]


def test_listed_files_exist_and_their_sizes_are_within_a_fifth() -> None:
    today = sizes_in(SCRIPT["updated"](PAGE))
    assert min(today) > 0
    assert sizes_in(PAGE) == pytest.approx(today, rel=0.2), "run: python scripts/make/review.py"


def test_file_counts_once_in_a_table_and_a_missing_one_is_an_error() -> None:
    table = "| files | lines |\n|---|--:|\n| [a](../LICENSE) | |\n| [a](../LICENSE) | |\n| | |\n"
    first, again, total = sizes_in(SCRIPT["updated"](table))
    assert first == pytest.approx((ROOT / "LICENSE").read_bytes().count(b"\n"), rel=0.05)
    assert (again, total) == (0, first)
    with pytest.raises(FileNotFoundError):
        SCRIPT["updated"](table.replace("LICENSE", "gone.py"))


def test_commands_name_files_that_exist() -> None:
    named = re.findall(r"[ `]((?:tests|tools|scripts|examples)/[\w/.-]+)", PAGE)
    assert named
    assert [name for name in named if not (ROOT / name).exists()] == []

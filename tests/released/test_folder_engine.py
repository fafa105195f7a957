# SPDX-License-Identifier: GPL-3.0-or-later
"""What only the folder's engine of release 7e22aa3a2 could make is counted, with every ballot that has a receipt."""

from __future__ import annotations

from pathlib import Path

import pytest

from released.test_released import NINTH, python, unpack
from support.postgres import require_programs

pytestmark = pytest.mark.exhaustive
STEPS = ("opening", "cast", "publication", "amendment", "closing", "count", "cancellation")


def go_on_after_crashes(folder: Path, *patterns: str) -> None:
    unpack(NINTH / "crashes.tar.xz", folder)
    assert python(NINTH / "in_folders.py", "crashes", *patterns, folder=folder) == ""


@pytest.mark.e2e
def test_sample_of_crashed_folders_is_counted(tmp_path: Path) -> None:
    go_on_after_crashes(tmp_path, "cast-009", "publication-080", "closing-160")


@pytest.mark.parametrize("last_digit", range(10))
@pytest.mark.parametrize("step", STEPS)
def test_crashed_folder_loses_nothing(step: str, last_digit: int, tmp_path: Path) -> None:
    go_on_after_crashes(tmp_path, f"{step}-*{last_digit}")


@pytest.mark.parametrize(
    ("archive", "command"),
    [
        ("postgresql", "in_folders.py postgresql"),
        ("postgresql", "in_folders.py restored"),
        ("standby-elections", "in_folders.py standby a"),
        ("standby-elections", "in_folders.py standby b"),
        ("standby-site", "with_standby.py a"),
        ("standby-site", "with_standby.py b"),
    ],
)
def test_vote_with_stores_in_postgresql_is_counted(archive: str, command: str, tmp_path: Path) -> None:
    require_programs()
    driver, *arguments = command.split()
    assert python(NINTH / driver, *arguments, folder=unpack(NINTH / f"{archive}.tar.xz", tmp_path)) == ""

# SPDX-License-Identifier: GPL-3.0-or-later
"""The bundles of the voter's screens are the same bytes wherever they are built."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from evote.storage import read_files
from support.node import CLIENT, ROOT, npm

SCREENS = Path("src/evote/web/_hosting/screens")


@pytest.mark.e2e
@pytest.mark.merge
def test_build_in_another_folder_reproduces_the_bundles(tmp_path: Path) -> None:
    client = tmp_path / "clients/js"
    shutil.copytree(CLIENT, client, ignore=shutil.ignore_patterns("node_modules", "types"))
    shutil.copytree(ROOT / SCREENS / "static", tmp_path / SCREENS / "static")
    npm("ci", cwd=client)
    npm("run", "screens", cwd=client)
    assert read_files(tmp_path / SCREENS / "bundles") == read_files(ROOT / SCREENS / "bundles")

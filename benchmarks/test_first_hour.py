# SPDX-License-Identifier: GPL-3.0-or-later
"""The first hour at toy size, with a killed worker and a restart of the database."""

from __future__ import annotations

import shutil

import pytest
from benchmarks.first_hour import ROOT
from benchmarks.first_hour.__main__ import main

from support.postgres import require_programs


@pytest.mark.timing
@pytest.mark.skipif(not shutil.which("nginx"), reason="There is no nginx here.")
def test_small_crowd_votes_through_failures(capsys: pytest.CaptureFixture[str]) -> None:
    require_programs()
    main(["--voters", "60", "--seconds", "30", "--parameters", "toy-512"])
    assert "Nothing is lost or doubled" in capsys.readouterr().out


@pytest.mark.timing
@pytest.mark.skipif(not shutil.which("nginx"), reason="There is no nginx here.")
def test_checkout_is_not_much_cheaper_than_itself(capsys: pytest.CaptureFixture[str]) -> None:
    require_programs()
    with pytest.raises(SystemExit, match=r"more than 0\.7"):
        main(["--voters=20", "--seconds=5", "--parameters=toy-512", f"--against={ROOT}", "--at-most=0.7"])
    assert "Nothing is lost or doubled" in capsys.readouterr().out


@pytest.mark.timing
@pytest.mark.skipif(not shutil.which("nginx"), reason="There is no nginx here.")
def test_both_servers_are_counted_with_a_standby(capsys: pytest.CaptureFixture[str]) -> None:
    require_programs()
    main(["--voters=20", "--seconds=5", "--parameters=toy-512", "--standby"])
    printed = capsys.readouterr().out
    assert all(
        text in printed for text in ("standby site", "standby PostgreSQL", "Nothing is lost or doubled")
    )

# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosted desk's benchmark at toy size, from the upload to the closed file."""

from __future__ import annotations

import sys

import pytest
from benchmarks.hosted_desk.__main__ import main

from support.postgres import require_programs


@pytest.mark.timing
@pytest.mark.skipif(sys.platform != "linux", reason="It reads /proc.")
@pytest.mark.parametrize("options", [[], ["--one-contest", "--postgresql"]])
def test_small_election_is_held_beside_another(
    options: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    if options:
        require_programs()
    assert main(["--electors=250", "--ballots=300", "--alone", *options]) == 0
    printed = capsys.readouterr().out
    assert all(text in printed for text in ("| close the file |", "together held at most", "Errors: none"))

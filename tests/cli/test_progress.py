# SPDX-License-Identifier: GPL-3.0-or-later
"""LNG-7: the commands whose time grows with the election show progress, and only on a terminal."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from io import StringIO
from pathlib import Path
from unittest.mock import MagicMock

import pytest
from click.testing import CliRunner
from rich.console import Console

from evote._internal.progress import watching_progress, with_progress
from evote.cli import main
from evote.cli.terminal.progress_display import ProgressDisplay
from evote.phrases import Phrase
from support.honest_server import ROLL

from .conftest import VOTES, share_options, succeed, write_codes

QUORUM = ("garnier", "moreau", "roux")


@pytest.mark.parametrize("on_terminal", [True, False], ids=["terminal", "piped"])
def test_long_commands_show_progress_only_on_a_terminal(
    at: Callable[[str], Path], tmp_path: Path, monkeypatch: pytest.MonkeyPatch, on_terminal: bool
) -> None:
    monkeypatch.setattr(Console, "is_terminal", property(lambda console: console.stderr and on_terminal))

    def check(*arguments: object, shows: str, status: int = 0) -> str:
        with watching_progress(unshown := MagicMock()):  # gets the passes that no display takes
            result = CliRunner(env={"TERM": "xterm"}).invoke(main, list(map(str, arguments)))
        assert result.exit_code == status, result.output
        assert (shows in result.stderr) is on_terminal
        assert ("\x1b" in result.stderr) is on_terminal
        assert shows not in result.stdout
        assert "\x1b" not in result.stdout
        if on_terminal:
            unshown.assert_not_called()
        return result.stdout

    folder = at("ready")
    (roll := tmp_path / "roll.csv").write_text(ROLL)
    check("seal", folder, shows="Sealing the election")
    check("roll", "import", folder, roll, shows="Storing the voters")
    assert json.loads(check("roll", "show", folder, "--json", shows="Reading the roll"))
    check("seal", folder, "--reason", "A new roll", shows="Reading the roll")
    check("open", folder, shows="Reading the roll")
    for voter, contest, choice in VOTES:
        succeed("vote", folder, "--voter", voter, "--contest", contest, "--choice", choice)
    check("publish", folder, "--now", shows="Storing the published ballots")
    check("close", folder, shows="Rewriting the databases")
    check("tally", "start", folder, shows="Verifying the record")
    for trustee in QUORUM:
        check("tally", "decrypt", folder, *share_options(folder, trustee), shows="Decrypting")
    check("tally", "finish", folder, "--signed", shows="Verifying the record first", status=1)
    for trustee in QUORUM:
        check("sign", folder, *share_options(folder, trustee), shows="Checking again and signing")
    check("tally", "finish", folder, "--signed", shows="Verifying the finished record")
    check("export", folder, tmp_path / "stick", shows="Copying the files")
    archiving = ("--out", tmp_path / "all.tar", "--codes", write_codes(tmp_path / "codes"), "--reason", "End")
    check("archive", folder, *archiving, shows="Copying the files")
    assert json.loads(check("verify", folder / "record", "--json", shows="Verifying"))


def test_counts_advance_and_no_full_bar_stays() -> None:
    terminal = Console(file=StringIO(), width=80)
    display = ProgressDisplay(terminal, "Verifying")

    def screen() -> str:
        with terminal.capture() as captured:
            terminal.print(display)
        return captured.get()

    with watching_progress(display.showing_pass):
        for done in with_progress(Phrase("Reading the log"), range(3), 3):
            assert f"{done}/3" in screen()
    assert "Reading the log" not in screen()
    display.show_count("ballots", 1, 2)
    assert "1/2" in screen()
    display.show_count("ballots", 2, 2)
    assert "/2" not in screen()
    assert re.search(r"Verifying \d:\d\d:\d\d", screen())

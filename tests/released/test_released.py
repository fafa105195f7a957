# SPDX-License-Identifier: GPL-3.0-or-later
"""Programs, commands, routes and stored elections of 025168e keep working. Nothing in `025168e/` is ever edited."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tarfile
from itertools import takewhile
from pathlib import Path

import pytest

from support.website import EXAMPLES

HERE = Path(__file__).parent
RELEASE = HERE / "025168e"
COMMANDS = """
import support.clock, json, sys
from click.testing import CliRunner
from evote.cli import main
for words in json.loads(sys.argv[1]):
    done = CliRunner().invoke(main, words)
    assert done.exit_code == 0, (words, done.output, done.exception)
    print(done.output)
"""


def python(*words: object, folder: Path = HERE, **settings: object) -> str:
    environment = os.environ | {name: str(value) for name, value in settings.items()}
    done = subprocess.run(
        [sys.executable, *words], cwd=folder, env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


@pytest.fixture
def stored(tmp_path: Path) -> Path:
    with tarfile.open(RELEASE / "elections.tar.xz") as archive:
        archive.extractall(tmp_path, filter="data")
    return tmp_path


def evote(folder: Path, *commands: str) -> str:
    """Run commands an hour before the stored vote closes."""
    closes = json.loads((folder / "open" / "record" / "manifest.json").read_text())["timetable"]["closes"]
    return python(
        "-c",
        COMMANDS,
        json.dumps([*map(str.split, commands)]),
        folder=folder,
        CLOCK=closes - 3600,
        PYTHONPATH=HERE.parent,
    )


def count(election: str) -> list[str]:
    shares = (f"--share shares/{one}.share --code-file codes/{one}" for one in ("garnier", "noel", "petit"))
    return [
        f"tally start {election}",
        *(f"tally decrypt {election} {one}" for one in shares),
        f"tally finish {election}",
    ]


def surface(text: str) -> set[tuple[str, str]]:
    """Return every command, alone and with each of its options."""
    return {
        (" ".join(takewhile(re.compile("[a-z][a-z-]*").fullmatch, line.split())), option)
        for line in text.splitlines()
        for option in ("", *re.findall(r"(?<![\w-])--?[a-z][\w-]*", line))
    }


def test_a_program_that_uses_every_public_name() -> None:
    assert python(RELEASE / "program.py").startswith("right: ")


def test_no_command_and_no_option_is_gone() -> None:
    assert not surface((RELEASE / "commands.txt").read_text()) - surface(python("commands.py"))


def test_no_route_is_gone(stored: Path) -> None:
    now = python(
        HERE / "routes.py",
        PYTHONPATH=EXAMPLES,
        DJANGO_SETTINGS_MODULE="voting_site.settings",
        ELECTIONS=stored / "open",
        HOST="localhost",
        SECRET="for this test",
        WITHOUT_TLS=1,
        SITE_DATABASE=stored / "site.db",
    )
    assert not {*(RELEASE / "routes.txt").read_text().splitlines()} - {*now.splitlines()}


def test_a_finished_record_verifies(stored: Path) -> None:
    assert "\nVERIFIED" in evote(stored, "verify record")


def test_an_open_vote_goes_on_and_is_counted(stored: Path) -> None:
    upgrade = ("amend software open --reason upgrade", "amend apply open", "integrity open")
    vote = "vote open --voter 1003 --contest comite --choice liste-b"
    assert "\nVERIFIED" in evote(stored, *upgrade, vote, "close open", *count("open"))


def test_a_closed_vote_is_counted(stored: Path) -> None:
    assert "\nVERIFIED" in evote(stored, *count("closed"))

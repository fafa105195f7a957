# SPDX-License-Identifier: GPL-3.0-or-later
"""What was released keeps working: names, commands, routes, programs and stored data. See README.md beside this file."""

from __future__ import annotations

import json
import os
import runpy
import subprocess
import sys
import tarfile
from collections.abc import Iterator
from copy import copy
from pathlib import Path

import pytest
import time_machine

from evote.manifest import Election
from evote.manifest.template import small
from evote.software import client_folder
from released import commands, names, routes, visiting
from released.visiting import evote
from support import node
from support.in_process import configured, site_environment

HERE = Path(__file__).parent
FIRST, SECOND = RELEASES = HERE / "025168e", HERE / "2c6b6981"
every_release = pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)


def lines(file: Path) -> list[str]:
    return file.read_text(encoding="utf-8").splitlines()


def unpack(archive: Path, folder: Path) -> Path:
    with tarfile.open(archive) as opened:
        opened.extractall(folder, filter="data")
    return folder


def python(*words: object, folder: Path = HERE) -> str:
    environment = os.environ | {
        "PYTHONPATH": str(HERE.parent),
        "PATH": f"{node.node().parent}:{os.environ['PATH']}",
    }
    done = subprocess.run(
        [sys.executable, *words], cwd=folder, env=environment, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@every_release
def test_no_name_and_no_parameter_is_gone(release: Path) -> None:
    assert [one for line in lines(release / "names.txt") for one in names.missed(line)] == []


def test_no_command_and_no_option_is_gone() -> None:
    now = commands.today()
    assert [
        one for release in RELEASES for one in commands.breaks(lines(release / "commands.txt"), now)
    ] == []


def test_no_route_is_gone(tmp_path: Path) -> None:
    election = unpack(SECOND / "stored.tar.xz", tmp_path) / "council"
    then = [line for release in RELEASES for line in lines(release / "routes.txt")]
    with configured(site_environment(tmp_path, ELECTIONS=str(election))):
        assert routes.gone(election, [*then, "site /nowhere GET"]) == ["site /nowhere GET"]


def test_the_base_of_draft_and_manifest_has_a_version_as_in_025168e() -> None:
    fields = {name: value for name, value in small(1_800_000_000) if name not in ("type", "version")}
    assert Election.make(**fields).version == 1


def test_a_break_would_be_noticed() -> None:
    assert list(names.missed("evote:Office.rename")) == ["evote.Office.rename is gone"]
    assert list(names.missed("evote:Office.seal(*, why=...)")) == [
        "evote.Office.seal: the parameter why is gone or renamed"
    ]
    assert set(commands.breaks(["evote seal DIR", "evote seal --why TEXT"], ["evote seal DIR OUT"])) == {
        "gone: evote seal --why",
        "newly required: evote seal argument 2",
    }


@pytest.mark.smoke
def test_no_export_of_the_browser_client_is_gone() -> None:
    lists = [release / "client.txt" for release in RELEASES]
    assert node.run(node.node(), HERE / "client.mjs", client_folder(), *lists) == ""


@pytest.mark.e2e
@every_release
def test_a_program_that_uses_every_public_name(release: Path) -> None:
    assert python(release / "program.py").startswith("right: ")


@pytest.mark.parametrize("part", ["record", "archive", "weights", "circle", "council"])
def test_elections_stored_by_2c6b6981_go_on(
    part: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(unpack(SECOND / "stored.tar.xz", tmp_path))
    monkeypatch.setitem(sys.modules, "visiting", visiting)
    for name in ("path", "dont_write_bytecode"):  # the program changes them
        monkeypatch.setattr(sys, name, copy(getattr(sys, name)))
    runpy.run_path(str(SECOND / "stored.py"))[part]()


@pytest.mark.e2e
@pytest.mark.parametrize("part", ["voting_site", "desks"])
def test_site_and_desk_stored_by_2c6b6981_go_on(part: str, tmp_path: Path) -> None:
    assert python(SECOND / "stored.py", part, folder=unpack(SECOND / "stored.tar.xz", tmp_path)) == ""


@pytest.mark.e2e
def test_site_and_archive_stored_by_025168e_go_on(tmp_path: Path) -> None:
    assert python(FIRST / "stored.py", folder=unpack(FIRST / "site.tar.xz", tmp_path)) == ""


@pytest.fixture
def stored_by_025168e(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Work among its elections, an hour before the open one closes."""
    monkeypatch.chdir(unpack(FIRST / "elections.tar.xz", tmp_path))
    closes = json.loads(Path("open/record/manifest.json").read_bytes())["timetable"]["closes"]
    with time_machine.travel(closes - 3600, tick=False):
        yield


def count(election: str) -> str:
    evote("tally", "start", election)
    for one in ("garnier", "noel", "petit"):
        evote("tally", "decrypt", election, "--share", f"shares/{one}.share", "--code-file", f"codes/{one}")
    return evote("tally", "finish", election)


def test_a_finished_record_of_025168e_verifies(stored_by_025168e: None) -> None:
    assert "\nVERIFIED" in evote("verify", "record")


@pytest.mark.e2e
def test_an_open_vote_of_025168e_goes_on_and_is_counted(stored_by_025168e: None) -> None:
    upgrade = ("amend software open --reason upgrade", "amend apply open", "integrity open")
    for command in (*upgrade, "vote open --voter 1003 --contest comite --choice liste-b", "close open"):
        evote(*command.split())
    assert "\nVERIFIED" in count("open")


@pytest.mark.e2e
def test_a_closed_vote_of_025168e_is_counted(stored_by_025168e: None) -> None:
    assert "\nVERIFIED" in count("closed")

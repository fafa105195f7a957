# SPDX-License-Identifier: GPL-3.0-or-later
"""The blocks of the integrator's pages run as printed: own screens, storages and the examples in Python.

The embedding guide runs in `test_embedding_guide.py`, the blocks on a board in `test_own_front_end.py`, and examples/in_a_folder.py in `wizard`.
"""

from __future__ import annotations

import os
import runpy
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import httpx
import pytest
from fastapi import FastAPI

from evote import (
    Office,
)
from evote.manifest import Contest, toy_draft
from evote.storage import MemoryStorage
from evote.storage.folder import FolderStorage
from support.asgi import AsgiTransport
from support.guide_blocks import DOCS, SOURCES, block, blocks
from support.public_api import python_reference
from support.voter_client import Device
from support.web_api import EXAMPLES

SCREENS, STORAGE = DOCS / "front-end.md", SOURCES / "storage" / "__init__.py"
DRAFT = toy_draft(Contest.of_lists("Council", {"Blue": ["First"], "Green": ["Second"]}, seats=1))


@pytest.fixture
def toy_vote(tmp_path, monkeypatch, capsys) -> str:
    """Open the toy vote in `election`, in the current folder, and return its id."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "argv", ["open_vote.py", "election"])
    runpy.run_path(str(EXAMPLES / "open_vote.py"))
    return capsys.readouterr().out.strip()


def test_pages_have_no_python_block_without_a_test() -> None:
    """A new block needs a test in this file."""
    assert [len(blocks(page)) for page in (SCREENS, STORAGE)] == [9, 1]


@pytest.fixture
def home(tmp_path) -> Path:
    """The reader's home, which is also their clone."""
    return tmp_path / "home"


@pytest.fixture
def shell(home) -> Callable[[str], str]:
    """Return a function that runs a script in the reader's shell, and returns what it prints."""

    def run(script: str) -> str:
        path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
        settings = os.environ | {"HOME": str(home), "PATH": path, "PIP_COMPILE": "no"}
        return subprocess.check_output(["bash", "-ec", script], cwd=home, env=settings, text=True)

    return run


@pytest.fixture
def fresh_clone(home, tmp_path, monkeypatch) -> None:
    """Give the reader a clone and an empty virtual environment."""
    subprocess.run(["git", "clone", "--quiet", EXAMPLES.parent, home], check=True)
    subprocess.run([sys.executable, "-m", "venv", tmp_path / "venv"], check=True)
    monkeypatch.setattr(sys, "executable", str(tmp_path / "venv" / "bin" / "python"))


@pytest.mark.e2e
@pytest.mark.usefixtures("toy_vote")
def test_guide_mounts_box_from_folder_or_office() -> None:
    names = {"bureau_of": lambda _: "chair", "office": Office.open("election")}
    for page, prefix, voter in ((SCREENS, "/vote", "1001"), (STORAGE, "", "1002")):
        names["voter_of"] = lambda _, voter=voter: voter
        exec(block(page, "create_app(box"), names)
        url, transport = f"http://vote.example.org{prefix}", AsgiTransport(names["app"])
        with names["box"] as box, Device(url, transport=transport) as device:
            receipt = device.cast(device.encrypt("council", "blue"))
            assert box.check_reference(receipt.reference).waiting == "found"


def test_guide_invites_remote_trustees(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    Office.create("election", DRAFT).import_roll({"voter_id": n, "name": "Voter"} for n in range(12))
    links: dict[str, str] = {}
    names = {"FastAPI": FastAPI, "send": links.__setitem__}
    exec(block(SCREENS, "create_trustee_app(exchange)"), names)
    exec(block(SCREENS, "open_key_meeting"), names)
    assert links.keys() == {"Chair", "Clerk", "Observer"}
    assert names["exchange"].identify(links["Clerk"].partition("#")[2]) == "clerk"
    with httpx.Client(transport=AsgiTransport(names["app"])) as browser:
        assert browser.get(links["Clerk"]).status_code == 200


def test_lock_is_documented_with_its_signature_and_excludes_as_documented(tmp_path) -> None:
    for storage in (MemoryStorage(), FolderStorage(tmp_path)):
        storage.make_folder("")
        with storage.lock("name") as first, storage.lock("name") as second:
            assert first(shared=True) is True
            assert second(wait=False) is False
    assert "\n__call__(*, shared: bool = False, wait: bool = True) -> bool\n" in python_reference(
        "evote.storage"
    )


@pytest.mark.e2e
@pytest.mark.usefixtures("toy_vote")
def test_guide_casts_a_ballot_in_the_toy_vote(capsys) -> None:
    exec(block(SCREENS, "check_integrity"), {})
    assert capsys.readouterr().out.splitlines()[1:] == ["pending", "()"]


@pytest.mark.exhaustive
@pytest.mark.usefixtures("fresh_clone")
def test_example_installs_and_runs_with_a_real_key(home, shell) -> None:
    shell("pip install '.[documents]'")
    program = (EXAMPLES / "in_a_folder.py").read_text()
    (home / "program.py").write_text(program + 'office.write_minutes("minutes.pdf")\n')
    assert shell("python program.py") == "together 8 ('First', 'Second')\nrenewal 4 ('Third',)\n"
    assert (home / "minutes.pdf").read_bytes().startswith(b"%PDF")


@pytest.mark.e2e
def test_example_signs_every_act_and_counts_a_motion(tmp_path, monkeypatch, capsys) -> None:
    monkeypatch.chdir(tmp_path)
    names = runpy.run_path(str(EXAMPLES / "signed_meeting.py"))
    assert capsys.readouterr().out.endswith("Adopted: True, by 12 to 0; 8 needed\n")
    assert names["outcome"].unsigned
    assert not names["office"].count().unsigned
    assert len(set(names["fingerprints"].values())) == 1

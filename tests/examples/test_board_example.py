# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the board's tutorial, and the researchers' page. `test_board_site.py` holds the whole election."""

from __future__ import annotations

import os
import runpy
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace

import pytest
import time_machine
from fastapi import HTTPException, Request

from evote import EvoteError, Office, SqlBoard, StateError, Trustee, keys
from evote.testing import play_trustees
from support.board_election import CLOSES, BoardElection
from support.board_site import EXAMPLE, TUTORIAL, copy_printed_files, printed_files
from support.guide_blocks import DOCS, block, blocks
from support.no_io import without_io

TALLY = DOCS / "how-to" / "tally.md"
DATABASE = "sqlite:///votes.db"
HOURS = ("2020-06-11T09:00+02:00", "2040-06-18T17:00+02:00")


def run(name: str, *arguments: str) -> dict:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(sys, "argv", [name, *arguments])
        return runpy.run_path(name)


@pytest.fixture
def described(tmp_path, monkeypatch) -> Iterator[Office]:
    """The reader's folder after step 1."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("VOTES_DATABASE", DATABASE)
    monkeypatch.setenv("VOTES_URL", "http://localhost:8000/vote")
    copy_printed_files(tmp_path)
    run("describe.py", *HOURS, "--toy")
    return Office.open("election")


@pytest.fixture
def drilled(described: Office, state_home) -> None:
    codes = {name: keys.random_code() for name in ("chair", "clerk", "observer")}
    shares = described.deal_keys(codes, "shares")
    described.drill([Trustee.open("election", shares[name], code) for name, code in codes.items()])


def open_board() -> SqlBoard:
    return SqlBoard(keys.SealedElection.from_secret_bytes(Path("secret").read_bytes()), DATABASE)


def test_tutorial_prints_the_examples_files() -> None:
    text = TUTORIAL.read_text(encoding="utf-8")
    files = printed_files()
    assert {"voters.csv", "prepare.py", "voting.py", "page/index.html", "page/vote.js"} <= set(files)
    assert [name for name in files if f"`{name}`" not in text] == []


def test_prepare_says_that_the_origin_is_taken_by_an_earlier_attempt(drilled) -> None:
    run("prepare.py")
    Path("secret").unlink()
    with pytest.raises(StateError, match="another origin"):
        run("prepare.py")


def test_prepare_goes_on_after_a_failure_and_never_replaces_a_secret(drilled, monkeypatch) -> None:
    with monkeypatch.context() as patch:
        patch.setenv("VOTES_DATABASE", "sqlite:///page/vote.js/votes.db")
        with pytest.raises(EvoteError):
            run("prepare.py")
    assert not Path("secret").exists()
    run("prepare.py")
    secret = Path("secret").read_bytes()

    Path("secret").rename("secret.new")  # as if it had been killed once the board was made
    run("prepare.py")
    monkeypatch.setenv("VOTES_DATABASE", "sqlite:///other.db")
    with pytest.raises(SystemExit, match="made already"):
        run("prepare.py")
    with pytest.raises(SystemExit, match="new folder"):
        run("describe.py", *HOURS)
    assert Path("secret").read_bytes() == secret
    assert Path("secret").stat().st_mode & 0o777 == 0o600
    assert not Path("other.db").exists()
    assert open_board().advance(time.time()) == "trustees"

    Path("secret").rename("kept")  # a new secret must not pass for that of the existing board
    monkeypatch.setenv("VOTES_DATABASE", DATABASE)
    with pytest.raises(StateError):
        run("prepare.py")
    assert not Path("secret").exists()


def test_stand_in_signs_in_only_on_loopback() -> None:
    def request(peer: str, host: bytes) -> Request:
        headers = [(b"host", host), (b"cookie", b"member=1")]
        return Request({"type": "http", "path": "/", "client": (peer, 1), "headers": headers})

    site = runpy.run_path(str(EXAMPLE / "my_site.py"))
    assert site["member_id"](request("127.0.0.1", b"localhost:8000")) == "1"
    for outside in (request("192.0.2.1", b"localhost"), request("127.0.0.1", b"example.org")):
        assert site["member_id"](outside) == ""
        with pytest.raises(HTTPException):
            site["sign_in"](outside, "1")


def test_tutorial_breaks_a_tie(monkeypatch) -> None:
    vote = BoardElection.opened()
    vote.cast("voter-a")
    vote.cast("voter-b", "green")
    assert vote.ask_trustees(CLOSES) == "lots"
    monkeypatch.setitem(sys.modules, "voting", SimpleNamespace(board=vote.board))
    with time_machine.travel(CLOSES, tick=False):
        exec(block(TUTORIAL, "board.ties"), {})
    vote.finish()


_DJANGO_SETTINGS = """
SECRET_KEY = "for this test"
ALLOWED_HOSTS = ["*"]
ROOT_URLCONF = "urls"
INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes", "django.contrib.sessions"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "site.db", "ATOMIC_REQUESTS": True}}
"""
_DJANGO_URLS = """
from django.http import HttpResponse
from django.urls import path
urlpatterns = [path("", lambda request: HttpResponse("home"))]
"""
_DJANGO_VOTERS = """
import asgi, httpx, wsgi
from django.contrib.auth.models import User
from django.core.management import call_command
from django.test import Client
from evote import Choice, encrypt_ballot
from starlette.testclient import TestClient
from voting import board

call_command("migrate", verbosity=0)
browsers = {
    "1": TestClient(asgi.application),
    "2": httpx.Client(transport=httpx.WSGITransport(wsgi.application), base_url="http://localhost"),
}
for voter, browser in browsers.items():
    ballot = encrypt_ballot(board.election, board.slot(voter, "council"), Choice.list("blue")).to_bytes()
    request = {"url": "/vote/api/v1/ballot", "content": ballot, "headers": {"Content-Type": "application/json"}}
    assert browser.get("/").text == "home"
    assert browser.post(**request).status_code == 401
    signed_in = Client()
    signed_in.force_login(User.objects.create(pk=voter, username=voter))
    browser.cookies["sessionid"] = signed_in.cookies["sessionid"].value
    assert browser.get("/vote/settings").json()["voter"] == voter
    for name in ("", "r", "vote.js", "client/index.js", "trustees/"):
        assert browser.get(f"/vote/{name}").status_code == 200
    assert browser.post(**request).status_code == 200
"""


@pytest.mark.e2e
def test_django_recipe_takes_votes_under_asgi_and_wsgi(described: Office) -> None:
    deal = keys.deal_keys(described.draft)
    roll = described.import_roll(Path("voters.csv"))
    secret = keys.propose_seal(described.draft, deal.record, keys.run_drill(deal), roll)
    Path("secret").write_bytes(secret.to_secret_bytes())
    board = SqlBoard.create(secret, DATABASE)
    play_trustees(board, deal, time.time())

    Path("settings.py").write_text(_DJANGO_SETTINGS)
    Path("urls.py").write_text(_DJANGO_URLS)
    Path("my_site.py").write_text(block(TUTORIAL, "django.setup()"))
    for kind, words in (("asgi", 'Mount("", application)'), ("wsgi", "ASGIMiddleware")):
        start = f"from django.core.{kind} import *\napplication = get_{kind}_application()\n"
        Path(f"{kind}.py").write_text(start + block(TUTORIAL, words))
    environment = os.environ | {"DJANGO_SETTINGS_MODULE": "settings", "PYTHONPATH": str(Path.cwd())}
    subprocess.run([sys.executable, "-c", _DJANGO_VOTERS], env=environment, check=True)
    assert [board.has_voted(voter, "council") for voter in "123"] == [True, True, False]


@pytest.mark.exhaustive
def test_unattended_demonstration_ends_with_a_verified_record(tmp_path) -> None:
    """The script itself would install packages, so this runs its last line."""
    assert 'examples/board/demo.py "$@"' in (DOCS.parent / "scripts" / "board.sh").read_text()
    command = [sys.executable, EXAMPLE / "demo.py", "--unattended", "--port", "0"]
    printed = subprocess.check_output(command, env=os.environ | {"TMPDIR": str(tmp_path)}, text=True)
    assert "{'council': {'green': 4, 'blue': 10}, 'nurses': {'day': 8, 'night': 3}}" in printed
    assert "\nVERIFIED\n" in printed


def test_researchers_page_prints_what_it_shows(capsys, monkeypatch) -> None:
    monkeypatch.chdir(DOCS.parent)
    programs = blocks(TALLY)
    assert len(programs[0].splitlines()) <= 10
    assert "evote" not in programs[1]
    for program, shown in zip(programs, blocks(TALLY, "text"), strict=True):
        with without_io():
            exec(program, {})
        assert capsys.readouterr().out == shown

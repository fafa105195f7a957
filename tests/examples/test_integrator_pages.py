# SPDX-License-Identifier: GPL-3.0-or-later
"""The blocks of the integrator's pages run as printed: the embedding guide, the Python tutorial and the Node example.

The core tutorial runs in `unit/core`, and the first program of the Python tutorial in `wizard`.
"""

from __future__ import annotations

import ast
import asyncio
import os
import re
import runpy
import shlex
import shutil
import subprocess
import sys
import textwrap
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import AsyncMock

import flask
import httpx
import pytest
from a2wsgi import ASGIMiddleware
from anyio.from_thread import start_blocking_portal
from fastapi import FastAPI, Request
from werkzeug.middleware.dispatcher import DispatcherMiddleware

from evote import (
    BallotBox,
    Choice,
    Office,
    StateError,
    VerificationError,
    encrypt_ballot,
    verify_record,
)
from evote.manifest import Contest, toy_draft
from evote.storage import FolderStorage, MemoryStorage, Storage
from evote.web import NotSignedIn, create_app
from support import node
from support.asgi import AsgiTransport
from support.voter_client import Device
from support.waiting import DEADLINE
from support.web_api import EXAMPLES

DOCS = EXAMPLES.parent / "docs"
EMBED, TUTORIAL = DOCS / "how-to" / "embed.md", DOCS / "tutorial" / "python.md"
DRAFT = toy_draft(Contest.of_lists("Council", {"Blue": ["First"], "Green": ["Second"]}, seats=1))


def blocks(page: Path, language: str = "python") -> list[str]:
    found = re.findall(rf"(?s)```{language}\n(.*?) *```", page.read_text(encoding="utf-8"))
    return list(map(textwrap.dedent, found))


def block(page: Path, words: str, language: str = "python") -> str:
    (found,) = [one for one in blocks(page, language) if words in one]
    return found


@pytest.fixture
def toy_vote(tmp_path, monkeypatch, capsys) -> str:
    """Open the toy vote in `election`, in the current folder, and return its id."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "argv", ["open_vote.py", "election"])
    runpy.run_path(str(EXAMPLES / "open_vote.py"))
    return capsys.readouterr().out.strip()


def test_pages_have_no_python_block_without_a_test() -> None:
    """A new block needs a test in this file."""
    assert (len(blocks(EMBED)), len(blocks(TUTORIAL))) == (8, 5)


@pytest.mark.e2e
def test_example_device_casts_once_and_only_in_the_announced_election(toy_vote, monkeypatch, capsys) -> None:
    Path("users.json").write_text('{"1001": "code"}')
    settings = {"ELECTION": "election", "USERS": "users.json", "SECRET": "s", "HOST": "vote.example.org"}
    for name, value in (settings | {"WITHOUT_TLS": "1"}).items():
        monkeypatch.setenv(name, value)
    monkeypatch.syspath_prepend(EXAMPLES)
    server, client = runpy.run_path(str(EXAMPLES / "fastapi_app.py")), httpx.Client
    monkeypatch.setattr(
        httpx, "Client", lambda **given: client(transport=AsgiTransport(server["app"]), **given)
    )

    def vote(election_id: str, code: str) -> None:
        words = ["http://vote.example.org", election_id, "1001", code, "council", "blue"]
        monkeypatch.setattr(sys, "argv", ["cast_vote.py", *words])
        runpy.run_path(str(EXAMPLES / "cast_vote.py"))

    with server["box"] as box:
        with pytest.raises(VerificationError):
            vote("0" * 64, "code")
        with pytest.raises(SystemExit, match="401"):
            vote(toy_vote, "guess")
        vote(toy_vote, "code")
        with pytest.raises(SystemExit, match="AlreadyVoted"):
            vote(toy_vote, "code")
        said, reference = capsys.readouterr().out.splitlines()
        assert said.startswith(block(EMBED, "receipt", "text").partition("…")[0])
        assert box.check_reference(reference).waiting == "found"


@pytest.fixture
def home(tmp_path) -> Path:
    """The reader's home, which is also their clone."""
    return tmp_path / "home"


@pytest.fixture
def terminal(home, environment) -> Callable[[str], subprocess.Popen[str]]:
    """Return a function that starts a script in the reader's shell."""

    def start(script: str) -> subprocess.Popen[str]:
        path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
        settings = environment | {"HOME": str(home), "PATH": path, "PIP_COMPILE": "no"}
        return subprocess.Popen(
            ["bash", "-ec", script], cwd=home, env=settings, stdout=subprocess.PIPE, text=True
        )

    return start


@pytest.fixture
def shell(terminal) -> Callable[[str], str]:
    """Return a function that runs a script in the reader's shell, and returns what it prints."""

    def run(script: str) -> str:
        with terminal(script) as process:
            printed, _ = process.communicate()
        assert process.returncode == 0, script + printed
        return printed

    return run


@pytest.fixture
def fresh_clone(home, tmp_path, monkeypatch) -> None:
    """Give the reader a clone and an empty virtual environment, whose Python also runs the servers."""
    subprocess.run(["git", "clone", "--quiet", EXAMPLES.parent, home], check=True)
    subprocess.run([sys.executable, "-m", "venv", tmp_path / "venv"], check=True)
    monkeypatch.setattr(sys, "executable", str(tmp_path / "venv" / "bin" / "python"))


@pytest.mark.parametrize(
    ("server", "device", "install"),
    [
        pytest.param("uvicorn", "python", "", marks=pytest.mark.e2e),
        pytest.param("gunicorn", "python", "", marks=pytest.mark.e2e),
        pytest.param("uvicorn", "node", "", marks=pytest.mark.e2e),
        pytest.param("uvicorn", "python", "itsdangerous", marks=pytest.mark.exhaustive),
        pytest.param("gunicorn", "python", "a2wsgi", marks=pytest.mark.exhaustive),
    ],
)
def test_guide_commands_end_with_a_checked_receipt(server, device, install, home, shell, request) -> None:
    """`install` is a word of the block that installs the packages; without it, the test's own are used."""
    environment, run_server, terminal = map(
        request.getfixturevalue, ("environment", "run_server", "terminal")
    )
    opening = block(EMBED, "open_vote.py", "console")
    if install:
        request.getfixturevalue("fresh_clone")
        shell(opening + block(EMBED, install, "console"))
    else:
        (home / "examples").mkdir(parents=True)
        for name in ("open_vote.py", "cast_vote.py"):
            shutil.copy(EXAMPLES / name, home / "examples")
        shell(re.sub(r"(?m)^pip install .*", "", opening))

    setup, _, rest = block(EMBED, f"1 {server}", "console").partition("WITHOUT_TLS=1 ")
    serve, *other_terminals = rest.splitlines()
    folder, users = shell(f'{setup}echo "$ELECTION"; echo "$PWD/$USERS"').splitlines()
    environment.update(ELECTION=folder, USERS=users)
    address = ("--port", "{port}") if server == "uvicorn" else ("--bind", "127.0.0.1:{port}")
    with run_server(*shlex.split(serve), *address) as (url, _), ExitStack() as running:
        publishers = [running.enter_context(terminal(f"exec {line}")) for line in other_terminals]
        for publisher in publishers:
            running.callback(publisher.kill)
            assert publisher.stdout.readline() == "Ballots published: 0.\n"
        if device == "python":
            said = shell(block(EMBED, "cast_vote.py", "console").replace("http://localhost:8000", url))
            assert said.startswith("The receipt is valid.")
        else:
            program = block(node.CLIENT / "README.md", "new Client", "js").replace(
                "http://localhost:8000", url
            )
            program = program.replace("ELECTION ID", (home / "election-id").read_text().strip())
            assert node.run("node", "--input-type=module", given=program) == "pending found\n"
        with BallotBox.open(folder) as box:
            assert box.turnout() == {"council": 1}
        if server == "gunicorn":
            (publisher,) = publishers
            assert publisher.poll() is None
            shell("python -c 'import evote; evote.Office.open(\"election\").close_vote()'")
            assert publisher.wait(DEADLINE) == 0


@pytest.mark.e2e
@pytest.mark.usefixtures("toy_vote")
def test_guide_mounts_box_from_folder_or_office() -> None:
    names = {"bureau_of": lambda _: "chair", "office": Office.open("election")}
    for words, prefix, voter in (('app.mount("/vote"', "/vote", "1001"), ("office.record", "", "1002")):
        names["voter_of"] = lambda _, voter=voter: voter
        exec(block(EMBED, words), names)
        url, transport = f"http://vote.example.org{prefix}", AsgiTransport(names["app"])
        with names["box"] as box, Device(url, transport=transport) as device:
            receipt = device.cast(device.encrypt("council", "blue"))
            assert box.check_reference(receipt.reference).waiting == "found"


def test_guide_quotes_the_flask_example() -> None:
    example = re.sub(r'\n *""".*"""', "", (EXAMPLES / "flask_app.py").read_text(encoding="utf-8"))
    assert block(EMBED, "DispatcherMiddleware") in example
    assert block(EMBED, "wsgi_environ") in example


@pytest.mark.e2e
@pytest.mark.usefixtures("toy_vote")
def test_guide_flask_excerpts_take_the_vote_of_the_voter_in_the_session() -> None:
    site = flask.Flask("site")
    site.secret_key = "for this test alone"
    site.add_url_rule("/as-1001", "sign_in", lambda: flask.session.update(voter="1001") or "")
    names = {"site": site, "session": flask.session, "Request": Request, "NotSignedIn": NotSignedIn}
    exec(block(EMBED, "wsgi_environ"), names)
    with BallotBox.open("election") as box, start_blocking_portal() as portal:
        loop = portal.call(asyncio.get_running_loop)  # the bridge's own loop would outlive the test
        names.update(
            api=create_app(box, authenticate=names["voter_of"], host="vote.example.org"),
            ASGIMiddleware=partial(ASGIMiddleware, loop=loop),
            DispatcherMiddleware=DispatcherMiddleware,
        )
        exec(block(EMBED, "DispatcherMiddleware"), names)
        ballot = encrypt_ballot(box.public, box.slot("1001", "council"), Choice.list("blue"))
        transport = httpx.WSGITransport(names["application"])
        with httpx.Client(base_url="http://vote.example.org", transport=transport) as browser:
            headers = {"Content-Type": "application/json"}
            cast = partial(browser.post, "/vote/v1/ballot", content=ballot.to_bytes(), headers=headers)
            assert cast().status_code == 401
            browser.get("/as-1001")
            assert cast().json()["code"] == ballot.code
        assert box.turnout() == {"council": 1}


@pytest.mark.e2e
@pytest.mark.usefixtures("toy_vote")
def test_guide_casts_from_a_coroutine() -> None:
    code = compile(block(EMBED, "cast_async"), "embed.md", "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT)
    with BallotBox.open("election") as box:
        ballot = encrypt_ballot(box.public, box.slot("1001", "council"), Choice.list("blue"))
        request = SimpleNamespace(body=AsyncMock(return_value=ballot.to_bytes()))
        names = {"box": box, "voter": "1001", "request": request}
        asyncio.run(eval(code, names))
        ballot.check_receipt(names["receipt"])
        assert box.turnout() == {"council": 1}


def test_guide_invites_remote_trustees(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    Office.create("election", DRAFT).import_roll({"voter_id": n, "name": "Voter"} for n in range(12))
    links: dict[str, str] = {}
    names = {"FastAPI": FastAPI, "send": links.__setitem__}
    exec(block(EMBED, "create_trustee_app"), names)
    exec(block(EMBED, "open_key_meeting"), names)
    assert links.keys() == {"Chair", "Clerk", "Observer"}
    assert names["exchange"].identify(links["Clerk"].partition("#")[2]) == "clerk"
    with httpx.Client(transport=AsgiTransport(names["app"])) as browser:
        assert browser.get(links["Clerk"]).status_code == 200


def test_guide_subclasses_the_storage_suite() -> None:
    names = {"MyStorage": MemoryStorage}
    exec(block(EMBED, "StorageSuite"), names)
    tests = [name for name in dir(names["TestMyStorage"]) if name.startswith("test_")]
    assert (len(Storage.__abstractmethods__), len(tests)) == (9, 8)  # as the guide says


def test_lock_is_documented_with_its_signature_and_a_true_example(tmp_path, capsys) -> None:
    specification = DOCS / "spec" / "storage.md"
    for storage in (MemoryStorage(), FolderStorage(tmp_path)):
        storage.make_folder("")
        exec(block(specification, "storage.lock"), {"storage": storage})
        assert capsys.readouterr().out == "True\nFalse\n"
    for page in (specification, EMBED):
        assert "acquire(*, shared=False, wait=True)" in page.read_text(encoding="utf-8")
    assert block(DOCS / "reference" / "python" / "evote.storage.md", "__call__").split() == (
        ["__call__(*,", "shared:", "bool", "=", "False,", "wait:", "bool", "=", "True)", "->", "bool"]
    )


@pytest.mark.e2e
@pytest.mark.usefixtures("toy_vote")
def test_tutorial_casts_a_ballot_in_the_toy_vote(capsys) -> None:
    exec(block(TUTORIAL, "check_integrity"), {})
    assert capsys.readouterr().out.splitlines()[1:] == ["pending", "()"]


@pytest.mark.exhaustive
@pytest.mark.usefixtures("fresh_clone")
def test_tutorial_installs_and_runs_with_a_real_key(home, shell) -> None:
    (install,) = re.findall(r"`(pip install [^`]*documents[^`]*)`", TUTORIAL.read_text(encoding="utf-8"))
    shell(install)
    (home / "program.py").write_text(blocks(TUTORIAL)[0] + 'office.write_minutes("minutes.pdf")\n')
    assert shell("python program.py") == "together 8 ('First', 'Second')\nrenewal 4 ('Third',)\n"
    assert (home / "minutes.pdf").read_bytes().startswith(b"%PDF")


def first_program(until: str) -> str:
    """Return the start of the tutorial's first program, with a toy key."""
    program = blocks(TUTORIAL)[0].replace("Draft.make(", 'Draft.make(parameters="toy-512",')
    return program[: program.index(until)]


@pytest.mark.e2e
def test_tutorial_counts_a_motion(tmp_path, monkeypatch, capsys) -> None:
    monkeypatch.chdir(tmp_path)
    program = first_program("for result in").replace('Contest.of_lists("Council", lists, seats=3)', "meeting")
    program = re.sub(r" +choice = .*\n", "", program).replace('"council"', '"meeting"')
    start = "from evote import Choice\n" + block(TUTORIAL, "of_motion")
    exec(start + program + block(TUTORIAL, "motion_result"), {})
    assert capsys.readouterr().out == "True 12 0 8\n"


@pytest.mark.e2e
def test_tutorial_loop_performs_every_duty_of_a_signed_election(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    names = {"usb_folder": "usb", "receipts": []}
    exec(first_program("holders =").replace('"election", draft)', '"election", draft, signed=True)'), names)
    office, files, loop = names["office"], names["files"], block(TUTORIAL, "usb_folder")

    def visit_trustees() -> None:
        while (agenda := office.agenda()).who == "trustees":
            for trustee, file in files.items():
                office.export("usb")
                names.update(share_file=file, code=names["codes"][trustee], received=[])
                exec(loop, names)
            assert office.agenda() != agenda

    def sign(step) -> None:
        with pytest.raises(StateError) as unsigned:
            step()
        assert unsigned.value.check == "ACT-8"
        visit_trustees()
        step()

    visit_trustees()
    office.drill()
    sign(office.seal)
    sign(office.open_vote)
    with BallotBox.open("election") as box:
        for voter in map(str, range(12)):
            ballot = encrypt_ballot(box.public, box.slot(voter, "council"), Choice.list("together"))
            names["receipts"].append(box.cast(voter, ballot.to_bytes()))
    sign(office.close_vote)
    office.start_count()
    visit_trustees()
    assert office.count().unsigned
    visit_trustees()
    assert not office.count().unsigned
    verify_record(office.record)

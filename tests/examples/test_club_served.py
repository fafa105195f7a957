# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's site in processes of its own: the demonstration, and Flask under gunicorn from the built wheel."""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import sys
import tarfile
import zipfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from pathlib import Path

import httpx
import pytest

from evote import verify_record
from evote.office import Exchange
from evote.office.remote.snapshot import RemoteDuty
from evote.storage.files import write_durably
from support import node
from support.folders import DATA_ONLY
from support.guide_blocks import DOCS, block
from support.hosted import OPENS, HostedElection
from support.ports import reserved_port
from support.voter_client import Device
from support.waiting import DEADLINE, wait_until
from support.web_api import EXAMPLES

pytestmark = pytest.mark.e2e
ROOT, CLUB = EXAMPLES.parent, EXAMPLES / "club"
LINK = re.compile(r"To (\w+): .*\n\n.*\n(http.*)#(.*)")
SERVED = """
from functools import partial
from pathlib import Path
import evote.web
assert Path(evote.__file__).parents[1].name == "installed"
now = lambda: int(Path("now").read_text())
evote.web.Elections = partial(evote.web.Elections, clock=now)
from flask_site import app
from voting import club, make_draft, votes
"""
CREATE = """
from evote.manifest import Contest
from evote import KeyPolicy
from served import club, make_draft, now, votes
contest = Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Ben"]}, seats=1).replace(accept_small=True)
for name, changes in {"held": {"policy": KeyPolicy.server_held(club.NAME)}, "shared": {}}.items():
    draft = make_draft(name, contest, now(), now() + 600).replace(mode="TEST", parameters="toy-512", **changes)
    votes.create(name, draft, voters=club.names_by_id())
"""


@pytest.fixture
def python(tmp_path: Path) -> Iterator[Callable[..., subprocess.Popen[bytes]]]:
    """Return a function that starts Python in the test's folder. All output goes to the file `said`."""
    with (tmp_path / "said").open("ab") as said, ExitStack() as running:

        def start(*words: object) -> subprocess.Popen[bytes]:
            command = [sys.executable, *map(str, words)]
            process = subprocess.Popen(
                command, cwd=tmp_path, stdout=said, stderr=said, start_new_session=True
            )
            running.enter_context(process)
            running.callback(kill_group, process)
            return process

        yield start


def kill_group(process: subprocess.Popen[bytes]) -> None:
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)


def wait_for_site(url: str, server: subprocess.Popen[bytes], said: Path) -> None:
    def answers() -> bool:
        assert server.poll() is None, said.read_text()
        with suppress(httpx.TransportError):
            return client.get(url).status_code == 200
        return False

    with httpx.Client(timeout=DEADLINE) as client:
        wait_until(answers, said.read_text)


@pytest.mark.exhaustive
def test_demonstration_takes_ballots_from_python_and_node(python, tmp_path, monkeypatch) -> None:
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    port, said = reserved_port(), tmp_path / "said"
    url, demo = f"http://127.0.0.1:{port}", python(CLUB / "demo.py", "--port", port, "--minutes", 600)
    wait_for_site(url, demo, said)
    election = re.search(r"Election id: (\w+)", said.read_text())[1]
    page = DOCS / "front-end.md"
    *_, member, contest, choice = block(page, "cast_vote.py", "console").split()
    for announced, status, words in (
        ("0" * 64, 1, "VerificationError"),
        (election, 0, block(page, "receipt", "text").partition("…")[0]),
        (election, 1, "AlreadyVoted"),
    ):
        device = python(EXAMPLES / "cast_vote.py", url, announced, member, contest, choice)
        assert (device.wait(DEADLINE), words in said.read_text()) == (status, True), said.read_text()
    program = block(node.CLIENT / "README.md", "new Client", "js").replace("http://localhost:8000", url)
    printed = node.run("node", "--input-type=module", given=program.replace("ELECTION ID", election))
    assert printed == "pending unknown\n"
    demo.send_signal(signal.SIGINT)
    assert demo.wait(DEADLINE) == 0
    assert not list(tmp_path.rglob("votes.db"))


class Trustees(HostedElection):
    """Trustees who use the links that they were mailed, and leave every step to the site's scheduler."""

    def __init__(self, root: Path, vote: Path, mails: str, stack: ExitStack) -> None:
        super().__init__(root, OPENS)
        self.exchange, self.over_http = Exchange(vote, clock=self.clock), True
        self.office = self.exchange.office
        self._clients = {
            trustee: stack.enter_context(
                httpx.Client(
                    base_url=f"{page}v1/", headers={"Authorization": f"Bearer {token}"}, timeout=DEADLINE
                )
            )
            for trustee, page, token in LINK.findall(mails)
        }

    def client(self, participant: str = "") -> httpx.Client:
        return self._clients[participant]

    def act_until(self, stage: str) -> None:
        def is_reached() -> bool:
            for trustee in self._clients:
                for duty in self.seat(trustee).state()["duties"][:1]:
                    # A third signature could arrive after the scheduler has applied the act.
                    if duty["step"] == "drill" or (trustee != "3" and duty["step"] != "join"):
                        self.do(trustee, RemoteDuty(**duty))
            return self.stage == stage

        wait_until(is_reached, self._stuck)


def install_wheel_without_django(folder: Path) -> None:
    build = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", folder]
    subprocess.run(build, cwd=ROOT, check=True)
    with zipfile.ZipFile(next(folder.glob("*.whl"))) as wheel:
        wheel.extractall(folder)
    for absent in ("django", "voting_site"):
        (folder / f"{absent}.py").write_text(f"raise ModuleNotFoundError(name={absent!r})")


@pytest.mark.exhaustive
def test_wheel_holds_two_votes_under_three_workers_while_a_scheduler_is_killed(
    python, tmp_path, monkeypatch
) -> None:
    install_wheel_without_django(tmp_path / "installed")
    port, said, folder = reserved_port(), tmp_path / "said", tmp_path / "votes"
    url = f"http://127.0.0.1:{port}"
    monkeypatch.setenv("PYTHONPATH", f"{tmp_path / 'installed'}{os.pathsep}{CLUB}")
    for name, value in {"VOTES_FOLDER": folder, "VOTES_URL": f"{url}/votes", "SECRET": "of a test"}.items():
        monkeypatch.setenv(name, str(value))
    (tmp_path / "served.py").write_text(SERVED)
    write_durably(tmp_path / "now", b"%d" % OPENS)
    assert python("-c", CREATE).wait(DEADLINE) == 0, said.read_text()
    run_scheduler = ("-c", "from served import votes; votes.run()")
    first_scheduler = python(*run_scheduler)
    options = (
        "--workers",
        3,
        "--threads",
        4,
        "--preload",
        "--no-control-socket",
        "--bind",
        f"127.0.0.1:{port}",
    )
    server = python("-m", "gunicorn", *options, "served:app")
    wait_for_site(url, server, said)
    wait_until(lambda: len(LINK.findall(said.read_text())) == 3, said.read_text)

    with ExitStack() as stack:
        trustees = Trustees(tmp_path / "trustees", folder / "elections/shared", said.read_text(), stack)
        wait_until(lambda: trustees.stage == "key", said.read_text)
        trustees.join()
        trustees.act_until("voting")
        held = Exchange(folder / "elections/held", clock=trustees.clock)
        wait_until(lambda: held.status().stage == "voting", said.read_text)
        for member, choices in {"1": ("blue", "blue"), "2": ("blue", "green")}.items():
            cookies = httpx.post(f"{url}/login", data={"member": member}, timeout=DEADLINE).cookies
            for name, choice in zip(("held", "shared"), choices, strict=True):
                with Device(f"{url}/votes/{name}", cookies=cookies) as device:
                    device.cast(device.encrypt("council", choice))

        trustees.clock.now = OPENS + 1801  # past the grace period
        write_durably(tmp_path / "now", b"%d" % trustees.clock.now)
        wait_until(lambda: trustees.stage != "voting", said.read_text)
        first_scheduler.kill()
        assert first_scheduler.wait(DEADLINE) == -signal.SIGKILL
        python(*run_scheduler)
        trustees.act_until("tie")
        wait_until(lambda: re.search(r"\btie\b", said.read_text()), said.read_text)
        trustees.office.draw_by_hand("council", ["green", "blue"], witnesses=["Ada Roy", "Bo Duc"])
        trustees.act_until("ended")

    for name, counts, elected in (("held", (2, 0), "Ann"), ("shared", (1, 1), "Ben")):
        line = f"Results of {name}: "
        wait_until(lambda line=line: line in said.read_text(), said.read_text)
        saved, _ = json.JSONDecoder().raw_decode(said.read_text().partition(line)[2])
        assert tuple(one["votes"] for one in saved["contests"][0]["lists"]) == counts
        page, record = (
            httpx.get(f"{url}/votes/{name}/{path}", timeout=DEADLINE)
            for path in ("results/", "published/record.tar")
        )
        assert f"Elected: {elected}" in re.sub("<.*?>", "", page.text)
        (tmp_path / "record.tar").write_bytes(record.content)
        with tarfile.open(tmp_path / "record.tar") as archive:
            archive.extractall(tmp_path / name, **DATA_ONLY)
        verify_record(tmp_path / name / "record")
    server.terminate()
    assert server.wait(DEADLINE) == 0
    assert not re.search("Traceback|Task was destroyed", said.read_text())

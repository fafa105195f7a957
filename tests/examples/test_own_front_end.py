# SPDX-License-Identifier: GPL-3.0-or-later
"""The section "A board in your database" of docs/front-end.md, from a folder to a verified record.

Two forked workers serve the site. The chair uses the saved page, and the clerk the commands.
"""

from __future__ import annotations

import os
import shlex
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import httpx
import pytest
import time_machine
from click.testing import CliRunner

from evote import (
    Choice,
    Contest,
    Office,
    PublicElection,
    Slot,
    SqlBoard,
    StateError,
    encrypt_ballot,
    keys,
    tally,
)
from evote.cli import main
from evote.manifest import Timetable, toy_draft
from evote.storage import copy_files
from support import board_election
from support.browser_trustee import BrowserTrustee, ChromiumTab
from support.guide_blocks import DOCS, block
from support.hosted import OPENS
from support.ports import listening_socket, reserved_port
from support.second_verifier import second_report
from support.site_browser import browser  # noqa: F401 - a fixture
from support.sql_boards import address_on
from support.waiting import DEADLINE, wait_until

TRUSTEES = ("chair", "clerk", "observer")
PAGE = DOCS / "front-end.md"
DAY = 86400
CLOSES = OPENS + 7 * DAY
SIGN_IN = 'voter_of = lambda request: request.cookies.get("member", "")\n'
# Every Python process of the test reads the time from a file, so that nobody waits for the closing.
CLOCK = "import pathlib, time\ntime.time = lambda now=pathlib.Path({!r}): float(now.read_text())\n"


def share(trustee: str) -> str:
    return f"--share shares/{trustee}.share --code-file {trustee}.code"


def evote(who: str, command: str, *, fails: bool = False) -> str:
    """Run a command in this process, as if on this person's own machine."""
    environment = {"EVOTE_STATE_HOME": str(Path(f"state-{who}").absolute())}
    words = shlex.split(command.removeprefix("evote "))
    result = CliRunner().invoke(main, ["--lang", "en", *words], env=environment, catch_exceptions=False)
    assert bool(result.exit_code) == fails, result.output
    return " ".join(result.output.split())


class Site:
    """The reader's server, and the people who call it without a browser."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.listener = listening_socket()
        self.address = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        self.server: subprocess.Popen | None = None
        self.links: dict[str, str] = {}
        self.client = httpx.Client(base_url=f"{self.address}/vote/api/v1", timeout=DEADLINE)
        self.set_clock(OPENS - DAY)

    def set_clock(self, now: int) -> None:
        self.now = now
        (self.folder / "next").write_text(str(now))
        (self.folder / "next").replace(self.folder / "now")

    def start(self) -> None:
        socket = self.listener.fileno()
        options = f"--preload -w2 -k uvicorn.workers.UvicornWorker -b fd://{socket} --log-level warning"
        options += " --timeout 0"  # under a stopped clock, a worker sends no heartbeat
        command = [sys.executable, "-m", "gunicorn", "serve:app", *options.split()]
        self.server = subprocess.Popen(command, pass_fds=[socket], start_new_session=True)

    def kill(self) -> None:
        if self.server:
            os.killpg(self.server.pid, signal.SIGKILL)
            self.server.wait()
            self.server = None

    def post(self, voter: str, path: str, body: bytes, **headers: str) -> httpx.Response:
        headers |= {"Cookie": f"member={voter}", "Content-Type": "application/json", "Connection": "close"}
        return self.client.post(path, content=body, headers=headers)

    def slot(self, voter: str, contest: str) -> httpx.Response:
        return self.post(voter, "/slot", f'{{"contest": "{contest}"}}'.encode())

    def encrypt(self, election: PublicElection, voter: str, contest: str, choice: str) -> bytes:
        slot = Slot.from_answer(self.slot(voter, contest).json(), contest=contest, voter=voter)
        return encrypt_ballot(election, slot, Choice.list(choice)).to_bytes()

    def sync(self, trustee: str) -> str:
        return evote(trustee, f"sync {self.links[trustee]} copy-{trustee}")

    def wait_for_duty(self, trustee: str, words: str) -> None:
        wait_until(lambda: words in self.sync(trustee), lambda: self.sync(trustee))

    def sign(self, trustee: str, act: str, options: str = "") -> None:
        self.wait_for_duty(trustee, f"--act {act}")
        evote(trustee, f"sign copy-{trustee} {share(trustee)} --act {act} {options}")
        self.sync(trustee)


@pytest.fixture
def site(tmp_path, monkeypatch) -> Iterator[Site]:
    site = Site(tmp_path)
    (tmp_path / "sitecustomize.py").write_text(CLOCK.format(str(tmp_path / "now")))
    (tmp_path / "serve.py").write_text(SIGN_IN + block(PAGE, "create_app(board"))
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(time, "time", lambda: float(site.now))
    monkeypatch.setenv("PYTHONPATH", str(tmp_path), prepend=os.pathsep)
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)
    monkeypatch.setenv("EVOTE_DATABASE", "sqlite:///votes.db")
    with site.listener, site.client:
        yield site
        site.kill()


def describe() -> None:
    """Sixteen members elect the council, and thirteen of them a nurse too."""
    draft = toy_draft(
        Contest.of_lists("Council", {"Blue": ["Ann", "Bea"], "Green": ["Cy", "Dan"]}, seats=2),
        Contest.of_lists("Nurses", {"Day": ["Eve"], "Night": ["Fay"]}, seats=1),
    ).replace(timetable=Timetable.make(opens=OPENS, closes=CLOSES), languages=["en"])
    Office.create("election", draft).import_roll(
        {"voter_id": voter, "contests": "council;nurses" if voter < 14 else "council"}
        for voter in range(1, 17)
    )


def deal() -> None:
    Path("codes.tsv").write_text("".join(f"{one}\t{Path(f'{one}.code').read_text()}\n" for one in TRUSTEES))
    evote("office", "ceremony deal election --out shares --codes codes.tsv")


def make_key_without_a_dealer() -> None:
    port = reserved_port()
    for trustee in TRUSTEES:
        evote("office", f"export election own-{trustee}")
    command = f"evote ceremony relay election --accept-unreviewed --listen 127.0.0.1 --port {port}"
    processes = [subprocess.Popen(command.split(), stdout=subprocess.PIPE, text=True)]
    try:
        assert any(str(port) in line for line in processes[0].stdout)
        for trustee in TRUSTEES:
            command = (
                f"evote ceremony join own-{trustee} --as {trustee} --relay 127.0.0.1:{port} --out shares"
            )
            environment = os.environ | {"EVOTE_STATE_HOME": str(Path(f"state-{trustee}").absolute())}
            words = [*command.split(), "--code-file", f"{trustee}.code", "--yes"]
            processes.append(subprocess.Popen(words, env=environment))
        for process in reversed(processes):
            process.communicate()
            assert process.returncode == 0
    finally:
        for process in processes:
            process.kill()


def cast_through_a_kill(site: Site, ballots: list[tuple[str, bytes]]) -> list[str]:
    """Kill the workers while ballots are on their way, send all again, and return their references."""

    def cast(voter: str, ballot: bytes) -> str:
        return site.post(voter, "/ballot", ballot).raise_for_status().json()["reference"]

    with ThreadPoolExecutor(4) as pool:
        attempts = [pool.submit(cast, *one) for one in ballots]
        attempts[3].result()
        site.kill()
        site.start()
    references = [cast(*one) for one in ballots]
    for attempt, reference in zip(attempts, references, strict=True):
        with suppress(httpx.TransportError):
            assert attempt.result() == reference
    return references


@pytest.mark.parametrize(
    ("make_key", "database"),
    [
        pytest.param(deal, "sqlite", marks=pytest.mark.e2e, id="dealer"),
        pytest.param(make_key_without_a_dealer, "sqlite", marks=pytest.mark.exhaustive, id="circle"),
        pytest.param(deal, "postgresql", marks=pytest.mark.exhaustive, id="postgresql"),
    ],
)
def test_board_holds_a_whole_election(make_key, database, request, browser, site, monkeypatch) -> None:  # noqa: F811
    if database == "postgresql":
        monkeypatch.setenv("EVOTE_DATABASE", address_on(request.getfixturevalue("postgres"), "postgresql"))

    # The key, the board and the service.
    describe()
    for trustee in TRUSTEES:
        Path(f"{trustee}.code").write_text(keys.random_code())
    make_key()
    for trustee in TRUSTEES * 2:
        evote(trustee, f"ceremony check election {share(trustee)}")
    evote("office", "ceremony drill election")
    exec(block(PAGE, "propose_secret"), {})
    with pytest.raises(FileExistsError):
        exec(block(PAGE, "propose_secret"), {})
    assert Path("secret").stat().st_mode & 0o777 == 0o600
    secret = keys.SealedElection.from_secret_bytes(Path("secret").read_bytes())
    with pytest.raises(StateError) as refusal:
        SqlBoard.create(secret, os.environ["EVOTE_DATABASE"])
    assert refusal.value.check == "BBD-11"
    board = SqlBoard(secret, os.environ["EVOTE_DATABASE"])
    site.start()
    site.links = {one: f"{site.address}/vote/trustees/#{board.issue_token(one)}" for one in TRUSTEES}
    assert site.client.get(f"{site.address}/vote/client/index.js").status_code == 200

    # The opening.
    Path("trustee.html").write_bytes(site.client.get(f"{site.address}/vote/trustees/trustee.html").content)
    chair = BrowserTrustee(ChromiumTab(browser.new_context(locale="en-GB").new_page()))
    chair.code = Path("chair.code").read_text()
    chair.link = site.links["chair"]
    chair.own_copy = Path("trustee.html").absolute()

    def call_chair() -> None:
        chair.now = site.now
        chair.open()
        chair.unlock(Path("shares/chair.share"))

    site.set_clock(OPENS)
    call_chair()
    chair.sign_seal()
    site.sign("clerk", "seal")
    announced = chair.election_id()
    chair.sign_opening()
    site.sign("clerk", "open")
    chair.leave()
    wait_until(lambda: site.client.get("/election").json().get("phase") == "open", "the opening")

    # The vote.
    files = (site.client.get(f"/{name}.json").content for name in ("seal", "manifest", "keys"))
    election = PublicElection.from_bytes(*files, election=announced)
    ballots = [(str(voter), site.encrypt(election, str(voter), "council", "blue")) for voter in range(1, 11)]
    ballots += [(str(voter), site.encrypt(election, str(voter), "nurses", "day")) for voter in range(2, 11)]
    ballots.append(("1", site.encrypt(election, "1", "nurses", "night")))
    assert site.post("3", "/ballot", ballots[0][1], **{"Evote-For": "1"}).status_code == 403
    assert site.slot("14", "nurses").status_code == 403
    assert site.slot("", "council").status_code == 401
    references = cast_through_a_kill(site, ballots)
    assert site.post("2", "/ballot", site.encrypt(election, "2", "council", "green")).status_code == 409

    # An extension, and a vote after the old closing time by a member of one electorate.
    board.extend_vote(CLOSES + DAY, time.time(), reason="The site was down for a day.")
    call_chair()
    chair.sign_amendment()
    site.sign("clerk", "amend-1")
    chair.leave()
    site.set_clock(CLOSES + 600)
    late = site.post("14", "/ballot", site.encrypt(election, "14", "council", "green"))
    references.append(late.json()["reference"])

    # The count. Nobody has visited since the closing time, so it is the job that proposes the closing.
    site.set_clock(CLOSES + DAY)
    assert board.advance(time.time()) == "trustees"
    call_chair()
    fingerprint = chair.fingerprint().replace(" ", "")
    chair.compare([fingerprint, None])
    chair.decrypt()
    site.wait_for_duty("observer", "--act close")
    shutil.copytree("copy-observer", "copy-misled")
    said = evote("misled", f"sign copy-misled {share('observer')} --fingerprint {'ab' * 32}", fails=True)
    assert "RMT-11" in said
    site.sign("clerk", "close", f"--fingerprint {fingerprint}")
    site.wait_for_duty("observer", "tally decrypt")
    assert "fingerprint" in evote("observer", f"tally decrypt copy-observer {share('observer')}", fails=True)
    assert not list(Path("copy-observer").glob("inbox/observer/*"))
    site.wait_for_duty("clerk", "tally decrypt")
    Path("receipts.txt").write_text("\n".join(references))
    options = f"--fingerprint {fingerprint} --receipts receipts.txt"
    evote("clerk", f"tally decrypt copy-clerk {share('clerk')} {options}")
    site.sync("clerk")
    chair.add_remarks("It rained.")
    chair.sign_minutes()
    site.sign("clerk", "minutes")
    chair.end()  # the minutes would wait for the observer, who has a link
    chair.wait_for("#announcement")

    copy_files(board.record, "record")
    assert tally.read_result(board.record).votes == {
        "council": {"blue": 10, "green": 1},
        "nurses": {"day": 9, "night": 1},
    }
    pack, verify, minutes = block(PAGE, "tarfile", "console").splitlines()
    subprocess.run(pack.split(), check=True)
    assert " VERIFIED" in evote("anybody", f"{verify} --election {announced}")
    assert second_report(Path("record")).findings == []
    evote("anybody", f"{minutes} --html")
    assert "It rained." in next(Path("minutes").glob("*.html")).read_text(encoding="utf-8")


def test_page_breaks_a_tie() -> None:
    vote = board_election.BoardElection.opened()
    vote.cast("voter-a")
    vote.cast("voter-b", "green")
    assert vote.ask_trustees(board_election.CLOSES) == "lots"
    with time_machine.travel(board_election.CLOSES, tick=False):
        exec(block(PAGE, "board.ties"), {"board": vote.board})
    vote.finish()

# SPDX-License-Identifier: GPL-3.0-or-later
"""The processes of the voting site: one is killed, all are replaced, files run out. Whoever asks is answered."""

from __future__ import annotations

import os
import re
import resource
import shutil
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

import httpx
import pytest

from evote.files import hold_lock
from support.browsing import open_election
from support.in_process import start_django
from support.ports import reserved_port
from support.waiting import DEADLINE, wait_until

pytestmark = pytest.mark.resilience

SECONDS_TO_START = 6  # more than the five after which uvicorn gives up by itself


class Served:
    """The site, served as its page says."""

    def __init__(self, folder: Path, server: subprocess.Popen[bytes], url: str, said: Path) -> None:
        self.folder = folder
        self.server = server
        self.url = url
        self._said = said

    @property
    def said(self) -> str:
        return self._said.read_text()

    def answers(self) -> bool:
        """Ask on a new connection."""
        try:
            return httpx.get(self.url, timeout=DEADLINE).status_code == 200
        except httpx.TransportError:
            return False

    def workers(self) -> set[int]:
        """Return the processes that were started and have not ended."""
        started = re.findall(r"Started server process \[(\d+)\]", self.said)
        return {int(one) for one in started if Path("/proc", one).exists()}

    def settle(self, *ended: int) -> None:
        """Wait until some processes are gone, and two others are ready."""

        def settled() -> bool:
            workers, said = self.workers(), self.said
            ready = said.count("Started server process") == said.count("Application startup complete")
            return ready and len(workers) == 2 and workers.isdisjoint(ended)

        wait_until(settled, "two processes")


@contextmanager
def served(folder: Path) -> Iterator[Served]:
    """Serve a new election."""
    shutil.copytree(open_election(), folder / "election")
    (folder / "site.db").write_bytes(start_django())
    port = reserved_port()
    environment = os.environ | {
        "ELECTIONS": str(folder / "election"),
        "HOST": f"localhost:{port}",
        "PORT": str(port),
        "SECRET": "of this test",
        "SITE_DATABASE": str(folder / "site.db"),
        "DJANGO_SETTINGS_MODULE": "voting_site.settings",
        "WITHOUT_TLS": "1",
    }
    said = folder / "said.log"
    with said.open("wb") as log:
        server = subprocess.Popen(
            [sys.executable, "-m", "voting_site.serve"], env=environment, stdout=log, stderr=log
        )
    site = Served(folder, server, f"http://localhost:{port}/", said)
    try:
        wait_until(site.answers, "the site")
        site.settle()
        yield site
    finally:
        server.send_signal(signal.SIGTERM)
        server.wait(DEADLINE)


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Served]:
    with served(tmp_path_factory.mktemp("site")) as found:
        yield found


def test_a_process_that_is_killed_is_replaced_and_the_log_says_so(site) -> None:
    killed = min(site.workers())
    os.kill(killed, signal.SIGKILL)
    site.settle(killed)
    assert f"Child process [{killed}] died" in site.said
    assert site.answers()


@pytest.mark.parametrize("seconds", [0, pytest.param(SECONDS_TO_START, marks=pytest.mark.timing)])
def test_a_restart_waits_for_processes_that_start_slowly(site, seconds: int) -> None:
    """Nobody finds the site closed meanwhile."""
    before, refused, ended = site.workers(), [], threading.Event()

    def ask() -> bool:
        if not site.answers():
            refused.append("a voter")
        return ended.is_set()

    voter = threading.Thread(target=wait_until, args=(ask,))
    voter.start()
    try:
        with hold_lock(
            site.folder / "election" / "private" / "sequencer.lock"
        ):  # a box that opens waits for it
            site.server.send_signal(signal.SIGHUP)
            ended.wait(seconds)
        site.settle(*before)
    finally:
        ended.set()
        voter.join()
    assert "aborting the restart" not in site.said
    assert refused == []


def test_it_is_said_once_that_files_run_out(site) -> None:
    workers = site.workers()
    for worker in workers:
        assert resource.prlimit(worker, resource.RLIMIT_NOFILE)[0] > 1024
        opened = len(list(Path(f"/proc/{worker}/fd").iterdir()))
        resource.prlimit(
            worker, resource.RLIMIT_NOFILE, (opened + 5, resource.prlimit(worker, resource.RLIMIT_NOFILE)[1])
        )
    before = len(site.said)
    with ExitStack() as stack:
        place = ("127.0.0.1", int(site.url.rstrip("/").rpartition(":")[2]))
        for _ in range(200):
            stack.enter_context(socket.create_connection(place))
        wait_until(lambda: "No file descriptor is left" in site.said, "the cause")
    for worker in workers:
        resource.prlimit(
            worker, resource.RLIMIT_NOFILE, (1024, resource.prlimit(worker, resource.RLIMIT_NOFILE)[1])
        )
    wait_until(site.answers, "an answer")
    said = site.said[before:]
    assert len(said) < 5000, said
    assert said.count("No file descriptor is left") <= len(workers)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting site's worker processes: a killed worker, a restart and file descriptor exhaustion."""

from __future__ import annotations

import asyncio
import os
import re
import resource
import shutil
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import AsyncIterator, Iterator
from contextlib import ExitStack, asynccontextmanager, contextmanager
from pathlib import Path
from typing import Any
from unittest.mock import MagicMock, Mock, patch

import httpx
import pytest
import uvicorn
from starlette.requests import Request
from starlette.responses import Response

from evote.storage.files import hold_lock
from support.django_in_process import start_django
from support.ports import listening_socket, reserved_port
from support.site_browser import open_election
from support.waiting import DEADLINE, wait_until
from voting_site import serve
from voting_site.serving import graceful_shutdown

pytestmark = pytest.mark.resilience

SECONDS_TO_START = 6  # more than the five after which uvicorn gives up by itself
POST = b"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 6\r\n\r\nballot"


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

    def failure(self) -> str | None:
        """Ask on a new connection; return what went wrong, if anything."""
        try:
            answer = httpx.get(self.url, timeout=DEADLINE)
        except httpx.TransportError as error:
            return repr(error)
        return None if answer.status_code == 200 else f"{answer.status_code}: {answer.text}"

    def answers(self) -> bool:
        return self.failure() is None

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


def test_killed_site_worker_is_replaced_and_logged(site) -> None:
    killed = min(site.workers())
    os.kill(killed, signal.SIGKILL)
    site.settle(killed)
    assert f"Child process [{killed}] died" in site.said
    assert site.answers()


@pytest.mark.parametrize("seconds", [0, pytest.param(SECONDS_TO_START, marks=pytest.mark.timing)])
def test_site_restart_with_slow_workers_drops_no_request(site, seconds: int) -> None:
    """Nobody finds the site closed meanwhile."""
    before, refused, ended = site.workers(), [], threading.Event()

    def ask() -> bool:
        if failure := site.failure():
            refused.append(failure)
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
    assert refused == [], f"{refused}\n{site.said}"


class Worker:
    """One process's server with one connection, in the test's own loop, so that the order of events is certain."""

    def __init__(self, server: uvicorn.Server, reader: asyncio.StreamReader, writer: asyncio.StreamWriter):
        self._server = server
        self.reader = reader
        self.writer = writer

    async def stop(self) -> None:
        """Stop once the connection is accepted; return when the server has turned to its connections."""
        await asyncio.to_thread(wait_until, lambda: self._server.server_state.connections)
        self._server.should_exit = True  # all that SIGTERM does, which a restart sends too
        await asyncio.to_thread(wait_until, lambda: not self._server.servers[0].is_serving())


@asynccontextmanager
async def connected(options: dict[str, Any]) -> AsyncIterator[Worker]:
    """Serve an application that echoes; in the end, wait for the server to finish."""

    async def echo(scope, receive, send) -> None:
        await Response(await Request(scope, receive).body())(scope, receive, send)

    own = {"log_config": None, "lifespan": "off", "timeout_keep_alive": DEADLINE}
    server = uvicorn.Server(uvicorn.Config(echo, **options | own))
    with listening_socket() as door:
        reader, writer = await asyncio.open_connection(*door.getsockname())
        serving = asyncio.create_task(server.serve([door]))
        try:
            async with asyncio.timeout(DEADLINE):
                yield Worker(server, reader, writer)
                await serving
        finally:
            writer.close()


@pytest.fixture
def options(monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """Return what the site asks of uvicorn."""
    monkeypatch.setattr(serve, "Multiprocess", Mock())
    monkeypatch.setattr(serve, "raise_open_file_limit", Mock())
    with patch.object(uvicorn, "Config", return_value=MagicMock(workers=2)) as config:
        serve.main()
    return config.call_args.kwargs


@pytest.mark.parametrize("reused", [False, True], ids=["new", "reused"])
@pytest.mark.parametrize("early", [0, 10, len(POST) - 3], ids=["nothing", "half a head", "half a body"])
def test_request_arriving_during_shutdown_is_answered_with_connection_close(
    options, monkeypatch: pytest.MonkeyPatch, reused: bool, early: int
) -> None:
    monkeypatch.setattr(graceful_shutdown, "GRACE_SECONDS", DEADLINE)

    async def ask() -> bytes:
        async with connected(options) as one:
            if reused:
                one.writer.write(POST)
                assert b"connection: close" not in await one.reader.readuntil(b"ballot")
            one.writer.write(POST[:early])
            await one.stop()
            one.writer.write(POST[early:])
            return await one.reader.read()

    answer = asyncio.run(ask())
    assert answer.startswith(b"HTTP/1.1 200 ")
    assert b"connection: close" in answer.lower()
    assert answer.endswith(b"ballot")


@pytest.mark.parametrize("early", [0, 10], ids=["nothing", "half a head"])
def test_idle_connection_does_not_block_server_shutdown(
    options, monkeypatch: pytest.MonkeyPatch, early: int
) -> None:
    monkeypatch.setattr(graceful_shutdown, "GRACE_SECONDS", 0)

    async def keep_silent() -> bytes:
        async with connected(options) as one:
            one.writer.write(POST[:early])
            await one.stop()
            return await one.reader.read()

    assert asyncio.run(keep_silent()) == b""


def test_request_in_progress_completes_after_shutdown_grace_period_expires(
    options, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(graceful_shutdown, "GRACE_SECONDS", 0)

    async def ask() -> bytes:
        async with connected(options) as one:
            one.writer.write(POST.replace(b"Host", b"Expect: 100-continue\r\nHost").removesuffix(b"ballot"))
            await one.reader.readuntil(b"100 Continue\r\n\r\n")
            await one.stop()
            one.writer.write(b"ballot")
            return await one.reader.read()

    assert asyncio.run(ask()).endswith(b"ballot")


@pytest.mark.exhaustive
def test_server_logs_file_descriptor_exhaustion_once(site) -> None:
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

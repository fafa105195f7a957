# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote of `Elections` under each server that the manual names. The test's own process is the scheduler."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import httpx
import pytest

from evote.office.box import locks
from evote.storage.files import try_lock
from support.embedded import MEMBERS, Host, hosting
from support.hosted import OPENS, START
from support.ports import reserved_port
from support.voter_client import Device
from support.waiting import DEADLINE, wait_until

GUNICORN = "gunicorn support.served_host:wsgi --no-control-socket --timeout 0 --bind 127.0.0.1:{port}"
SERVERS = {
    "threads": f"{GUNICORN} --threads 8",
    "preload": f"{GUNICORN} --threads 8 --workers 2 --preload",
    "gevent": f"{GUNICORN} --worker-class gevent",
    "uvicorn": "uvicorn support.served_host:asgi --http h11 --no-access-log --port {port}",
    "waitress": "waitress --threads 8 --inbuf-overflow 2097152 --listen 127.0.0.1:{port} support.served_host:wsgi",
}


@contextmanager
def serving(server: str, folder: Path) -> Iterator[httpx.Client]:
    if server == "gevent" and sys.platform != "linux":
        pytest.skip("gevent is locked for Linux only")
    port, output = reserved_port(), folder.parent / "output"
    origin = f"http://127.0.0.1:{port}"
    command = [sys.executable, "-m", *SERVERS[server].format(port=port).split()]
    environment = os.environ | {
        "VOTES_URL": f"{origin}/votes",
        "VOTES_NOW": str(OPENS),
        "PYTHONPATH": os.pathsep.join([str(Path(__file__).parents[1]), os.environ.get("PYTHONPATH", "")]),
    }

    def answers() -> bool:
        assert process.poll() is None, output.read_text()
        with suppress(httpx.TransportError):
            return client.get("/votes/agm/").raise_for_status().is_success
        return False

    with (
        output.open("wb") as log,
        httpx.Client(
            base_url=origin, timeout=DEADLINE, headers={"Member": "1", "Connection": "close"}
        ) as client,
        subprocess.Popen(
            command, cwd=folder, env=environment, stdout=log, stderr=log, start_new_session=True
        ) as process,
    ):
        try:
            wait_until(answers, output.read_text)
            yield client
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
    assert "Traceback" not in output.read_text()


def cast_during_a_backup(host: Host, client: httpx.Client, other_page: str) -> None:
    """Have all members cast at once while the box is locked. The server must answer for another page meanwhile."""
    private = host.votes["agm"].office.folder / "private"

    def is_a_cast_waiting() -> bool:
        with try_lock(private / locks._GATE) as is_free:
            return not is_free

    with ExitStack() as stack, ThreadPoolExecutor(len(MEMBERS)) as pool:
        url = str(client.base_url.join("/votes/agm"))
        devices = [
            stack.enter_context(Device(url, {"Member": member, "Connection": "close"})) for member in MEMBERS
        ]
        ballots = [device.encrypt("council", "together") for device in devices]
        with locks.exclusive_lock(private):
            receipts = pool.map(Device.cast, devices, ballots)
            wait_until(is_a_cast_waiting, lambda: "no cast has reached the lock")
            assert client.get(other_page).status_code == 200
        assert len(list(receipts)) == len(MEMBERS)


def hold_vote(server: str, folder: Path, *databases: str) -> None:
    with hosting(folder) as host:
        vote = host.create()
        if databases:
            vote.office.use_stores(*databases)
            vote.office.import_roll({"voter_id": member} for member in MEMBERS)
        vote.submit()
        host.at(START)
        host.at(OPENS)
        with serving(server, folder) as client:
            slot, as_json = "/votes/agm/v1/slot", {"Content-Type": "application/json"}
            assert client.post(slot, content=bytes(5000)).json()["error"] == "BodyTooLarge"
            chunked = client.post(slot, content=iter([b'{"contest":"council"}']), headers=as_json)
            assert chunked.status_code == (200 if server in ("uvicorn", "waitress") else 411)
            cast_during_a_backup(
                host, client, "/votes/_static/site/receipt.css" if server == "uvicorn" else "/"
            )
            host.count()
            assert "First" in client.get("/votes/agm/results/").text
            assert client.get("/votes/agm/published/record.tar").status_code == 200
        assert [won.votes for _, won in host.votes.results("agm")["council"].questions[0].lists] == [4, 0]


@pytest.mark.sample("uvicorn", "preload", "gevent")
@pytest.mark.e2e
@pytest.mark.parametrize("server", SERVERS)
def test_vote_is_held_under_each_supported_server(server: str, tmp_path: Path) -> None:
    hold_vote(server, tmp_path / "votes")


@pytest.mark.exhaustive
@pytest.mark.parametrize("server", ["preload", "gevent"])
def test_vote_on_postgresql_is_held_in_forks_and_greenlets(server: str, tmp_path: Path, postgres) -> None:
    hold_vote(server, tmp_path / "votes", *postgres.fresh_urls())

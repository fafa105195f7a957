# SPDX-License-Identifier: GPL-3.0-or-later
"""The background publisher (WEB-8) publishes on time, survives failures and stops with the server."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from contextlib import AbstractAsyncContextManager, contextmanager
from queue import Queue
from types import SimpleNamespace
from unittest.mock import Mock

import anyio
import pytest
from anyio.from_thread import start_blocking_portal
from fastapi import FastAPI

from evote.box import BallotBox
from evote.errors import StorageError
from evote.storage.files import write_durably
from evote.web import SILENT, background_ballot_publisher, publishing
from support.asgi import AsgiTransport
from support.voter_client import Device
from support.waiting import DEADLINE, wait_until
from support.web_api import HOST, serve


class Rounds:
    """Takes the place of the sequencer's pause, so that a test starts each round and knows when it is over."""

    def __init__(self) -> None:
        self.pauses: Queue[float] = Queue()

    async def sleep(self, seconds: float) -> None:
        self._woken = anyio.Event()
        self.pauses.put(seconds)
        await self._woken.wait()

    @contextmanager
    def during(self, lifespan: AbstractAsyncContextManager) -> Iterator[None]:
        with start_blocking_portal() as self._portal, self._portal.wrap_async_context_manager(lifespan):
            yield

    def wait(self) -> float:
        """Wait until a round is over, and return the pause that follows it."""
        return self.pauses.get(timeout=DEADLINE)

    def hold_another(self) -> None:
        self._portal.call(self._woken.set)
        self.wait()


@pytest.fixture
def rounds(monkeypatch) -> Rounds:
    made = Rounds()
    monkeypatch.setattr(
        background_ballot_publisher,
        "anyio",
        SimpleNamespace(create_task_group=anyio.create_task_group, sleep=made.sleep),
    )
    return made


def lifespan_of(app: FastAPI) -> AbstractAsyncContextManager:
    return app.router.lifespan_context(app)


def presence(device, receipt) -> str:
    """Return the verdict, or nothing while the log is being written."""
    answer = device.post("/reference", {"reference": str(receipt.reference)})
    assert answer.status_code in (200, 503)
    return answer.json().get("presence", "")


def cast_until_due(site):
    """Cast a ballot, and turn the clock to the time of its publication."""
    ada = site.device("ada")
    receipt = ada.cast(ada.encrypt("one", "a"))
    site.clock.now = site.box.public.manifest.publication.times[0]
    return receipt


@pytest.mark.e2e
def test_background_publisher_publishes_due_ballots(site_of, rounds) -> None:
    site = site_of(sequencer=True)
    receipt = cast_until_due(site)
    with rounds.during(lifespan_of(site.app)):
        assert rounds.wait() == 10
        assert presence(site.device(), receipt) == "found"


@pytest.mark.e2e
def test_background_publisher_is_off_by_default(site) -> None:
    receipt = cast_until_due(site)

    async def count_new_tasks() -> int:
        before = len(anyio.get_running_tasks())
        async with lifespan_of(site.app):
            return len(anyio.get_running_tasks()) - before

    assert anyio.run(count_new_tasks) == 0
    assert presence(site.device(), receipt) == "pending"


@pytest.mark.e2e
def test_publisher_started_by_host_app_publishes_ballot_at_scheduled_time(site, rounds) -> None:
    host = FastAPI(telemetry=SILENT, lifespan=lambda _: publishing(site.box, every=3))
    host.mount("/vote", site.app)
    due = site.box.public.manifest.publication.times[0]
    with (
        rounds.during(lifespan_of(host)),
        Device(f"http://{HOST}/vote", {"Authorization": "Bearer ada"}, transport=AsgiTransport(host)) as ada,
    ):
        assert rounds.wait() == 3
        receipt = ada.cast(ada.encrypt("one"))
        for site.clock.now, expected in ((due - 1, "pending"), (due, "found")):
            rounds.hold_another()
            assert presence(ada, receipt) == expected


@pytest.mark.on_disk
def test_background_publisher_logs_failure_once_and_recovers(site, rounds, caplog) -> None:
    receipt = cast_until_due(site)
    key = site.folder / "private" / "log.key"
    whole = key.read_bytes()
    key.write_bytes(b"nothing\n")
    with rounds.during(publishing(site.box)):
        rounds.wait()
        rounds.hold_another()
        write_durably(key, whole, mode=0o600)
        rounds.hold_another()
        rounds.hold_another()
    assert site.box.find(receipt.code)
    said = [record.getMessage() for record in caplog.records if record.name == "evote.web"]
    assert len(said) == 2
    assert said[0].startswith("Nothing could be published: ")
    assert said[1] == "Publication is working again."
    assert "ada" not in "".join(said)


@pytest.mark.e2e
@pytest.mark.on_disk
def test_background_publisher_runs_and_stops_with_server(site_of) -> None:
    site = site_of(sequencer=True)
    receipt = cast_until_due(site)
    before = threading.active_count()
    with serve(site.app) as url, Device(url) as device:
        wait_until(lambda: presence(device, receipt) == "found", "the publication")
    wait_until(lambda: threading.active_count() <= before + 1)


@pytest.mark.on_disk
def test_publisher_logs_unexpected_error_class_and_storage_error_message(
    site, rounds, caplog, monkeypatch
) -> None:
    failures = [RuntimeError("secret"), StorageError("The disk is full."), 0]
    monkeypatch.setattr(BallotBox, "publish", Mock(side_effect=failures))
    monkeypatch.setattr(BallotBox, "follow_log", follow := Mock())
    with rounds.during(publishing(site.box)):
        rounds.wait()
        rounds.hold_another()
        rounds.hold_another()
    for said in ("published: RuntimeError", "published: StorageError", "The disk is full.", "working again"):
        assert said in caplog.text
    assert "secret" not in caplog.text
    assert follow.call_count == 1

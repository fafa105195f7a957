# SPDX-License-Identifier: GPL-3.0-or-later
"""Time-outs and concurrency limits on the voting site's calls to external services."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path
from threading import Event, Semaphore
from types import SimpleNamespace

import pytest

from support.waiting import DEADLINE
from voting_site.postgresql_settings import database_settings
from voting_site.sign_in import provider_circuit_breaker
from voting_site.sign_in.provider_circuit_breaker import ExternalService


@pytest.fixture
def answer() -> Iterator[Event]:
    """What calls wait for."""
    event = Event()
    yield event
    event.set()


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> SimpleNamespace:
    """The module's clock, which shows `now`."""
    stopped = SimpleNamespace(now=0.0, monotonic=lambda: stopped.now)
    monkeypatch.setattr(provider_circuit_breaker, "time", stopped)
    return stopped


@pytest.mark.parametrize("healthy", [True, False])
def test_external_call_over_concurrency_limit_waits_but_fails_fast_if_service_is_slow(
    monkeypatch: pytest.MonkeyPatch, clock: SimpleNamespace, answer: Event, healthy: bool
) -> None:
    service, begun, queued, patience = ExternalService(at_once=1, seconds=DEADLINE), Event(), Event(), []
    wait_for = service._condition.wait_for

    def queue(has_turn: object, seconds: float) -> bool:
        patience.append(seconds)
        queued.set()
        return wait_for(has_turn, DEADLINE if seconds > 0 else 0)

    with ThreadPoolExecutor(2) as hands:
        hands.submit(service.call, lambda: begun.set() or answer.wait())
        begun.wait()
        monkeypatch.setattr(service._condition, "wait_for", queue)
        clock.now = 1.5 if healthy else 2
        second = hands.submit(service.call, int)
        queued.wait()
        early = wait([second], 0 if healthy else DEADLINE).done
        answer.set()
    assert patience == [0.5 if healthy else 0]
    assert bool(early) != healthy
    assert (second.exception() is None) == healthy


def test_hanging_external_calls_are_capped_and_service_is_retried_later(
    clock: SimpleNamespace, answer: Event
) -> None:
    service, made = ExternalService(at_once=40, seconds=0), Semaphore(0)
    assert not service.is_unresponsive
    for _ in range(100):
        with pytest.raises(TimeoutError):
            service.call(lambda: made.release() or answer.wait())
    assert all(made.acquire(timeout=DEADLINE) for _ in range(40))
    assert not made.acquire(blocking=False)
    service._seconds, clock.now = DEADLINE, 29.9
    assert service.is_unresponsive
    with pytest.raises(TimeoutError):
        service.call(int, "0")
    clock.now = 30
    assert not service.is_unresponsive
    assert service.call(int, "1") == 1
    clock.now = 0  # an answer has ended the rest
    assert service.call(int, "2") == 2


def test_postgresql_service_file_timeouts_override_defaults(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    (tmp_path / "services").write_text("[site]\nconnect_timeout=30\ntcp_user_timeout=0\n")
    monkeypatch.setenv("PGSERVICEFILE", str(tmp_path / "services"))
    options = database_settings("site")["OPTIONS"]
    names = ("connect_timeout", "tcp_user_timeout", "keepalives_idle")
    assert [int(options[name]) for name in names] == [30, 0, 3]

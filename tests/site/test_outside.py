# SPDX-License-Identifier: GPL-3.0-or-later
"""How the voting site waits for services that others run."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path
from threading import Event

import pytest

from support.postgres import wait_until
from voting_site.accounts import outside
from voting_site.accounts.outside import Outside
from voting_site.postgresql import database_of


@pytest.fixture
def answer() -> Iterator[Event]:
    """What calls wait for."""
    event = Event()
    yield event
    event.set()


@pytest.mark.parametrize("healthy", [True, False])
def test_a_call_too_many_waits_unless_the_others_are_slow(
    monkeypatch: pytest.MonkeyPatch, answer: Event, healthy: bool
) -> None:
    monkeypatch.setattr(outside, "BRIEFLY", 600 if healthy else 0)
    service, begun = Outside(at_once=1, seconds=60), Event()
    with ThreadPoolExecutor(2) as hands:
        hands.submit(service.ask, lambda: begun.set() or answer.wait())
        begun.wait()
        second = hands.submit(service.ask, int)
        early = wait([second], 0.1 if healthy else 60).done
        answer.set()
    assert bool(early) != healthy
    assert (second.exception() is None) == healthy


def test_calls_that_never_return_stay_few_and_the_service_comes_back(
    monkeypatch: pytest.MonkeyPatch, answer: Event
) -> None:
    monkeypatch.setattr(outside, "REST", 600)
    service, made = Outside(at_once=40, seconds=0.001), []
    for _ in range(100):
        with pytest.raises(TimeoutError):
            service.ask(lambda: made.append(1) or answer.wait())
    wait_until(lambda: len(made) >= 40, "the calls")
    assert len(made) == 40
    monkeypatch.setattr(outside, "REST", 0)
    monkeypatch.setattr(service, "_seconds", 60)
    assert service.ask(int, "1") == 1
    monkeypatch.setattr(outside, "REST", 600)
    assert service.ask(int, "2") == 2


def test_timeouts_of_the_service_file_hold(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (tmp_path / "services").write_text("[site]\nconnect_timeout=30\ntcp_user_timeout=0\n")
    monkeypatch.setenv("PGSERVICEFILE", str(tmp_path / "services"))
    options = database_of("site")["OPTIONS"]
    names = ("connect_timeout", "tcp_user_timeout", "keepalives_idle")
    assert [int(options[name]) for name in names] == [30, 0, 3]

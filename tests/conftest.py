# SPDX-License-Identifier: GPL-3.0-or-later
"""Shared test setup: hypothesis profiles, database servers and an isolated key share usage log."""

from __future__ import annotations

import gc
import signal
from collections.abc import Iterator
from contextlib import nullcontext
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings

from evote.protocol import drill_verification
from support import shortcuts
from support.disk_and_clock import disk  # noqa: F401 - a fixture
from support.local_web import local_web  # noqa: F401 - a fixture
from support.network_namespace import machine  # noqa: F401 - a fixture
from support.postgres import Cluster, Servers, private_servers
from support.tiers import selected_tiers
from support.unverified_setup import toy_key_in_real_mode  # noqa: F401 - a fixture

settings.register_profile(
    "evote", max_examples=25, deadline=None, derandomize=True, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("evote")


def pytest_configure() -> None:
    """Let the programs under test hear the keyboard: a shell's background job ignores it, and so would its children."""
    for number, usual in ((signal.SIGINT, signal.default_int_handler), (signal.SIGQUIT, signal.SIG_DFL)):
        if signal.getsignal(number) == signal.SIG_IGN:
            signal.signal(number, usual)


def pytest_collection_finish() -> None:
    """Spare the collector of garbage thousands of tests and all that they import."""
    gc.freeze()
    gc.set_threshold(20_000)


@pytest.fixture(scope="session", autouse=True)
def computing_once(pytestconfig: pytest.Config) -> Iterator[None]:
    """Spare repeated work, unless it is being measured."""
    with nullcontext() if selected_tiers(pytestconfig) == {"timing"} else shortcuts.computing_once():
        yield


@pytest.fixture(autouse=True)
def no_drill_remembered() -> None:
    """Start as a new process would, whatever other tests have verified."""
    drill_verification._valid.clear()


@pytest.fixture(autouse=True)
def state_home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep the memory of key shares out of the user's home."""
    monkeypatch.setenv("EVOTE_STATE_HOME", str(tmp_path / "state"))


@pytest.fixture(scope="session")
def postgres(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    """One PostgreSQL server for all tests of this process that do it no harm; `fresh_urls()` makes databases."""
    for servers in private_servers(request):
        yield servers.new("shared")


@pytest.fixture
def servers(request: pytest.FixtureRequest) -> Iterator[Servers]:
    """PostgreSQL servers of one's own, to be configured, copied and killed."""
    yield from private_servers(request)

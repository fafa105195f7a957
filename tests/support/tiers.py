# SPDX-License-Identifier: GPL-3.0-or-later
"""A pytest plugin that selects tiers, and keeps processes, connections and sleeps out of the default one.

A test belongs to the tier of its closest marker, and without one to `default`. tests/README.md describes the tiers.
"""

from __future__ import annotations

import sys
import time
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from multiprocessing.process import BaseProcess
from typing import NoReturn

import pytest

DEFAULT = "default"
MARKERS = {
    "smoke": "in the default tier, but may start processes and open connections",
    "e2e": "real browsers, terminals, servers, examples and earlier releases",
    "resilience": "failover, killed processes, full disks, concurrency",
    "proofs": "the Coq proofs and the model of the acts, and what ties them to the code",
    "exhaustive": "full sweeps, fuzzing, mutation, keys and elections of real size",
    "timing": "measures elapsed time; needs an idle machine",
}
TIERS = (DEFAULT, *(name for name in MARKERS if name != "smoke"))
_AUDITED = {
    "subprocess.Popen": "starts a process",
    "os.fork": "starts a process",
    "os.forkpty": "starts a process",
    "os.posix_spawn": "starts a process",
    "os.system": "starts a process",
    "socket.connect": "opens a connection",
}
# Shared fixtures: only their first user starts a process.
_SERVICES = {"mariadb", "postgres", "servers", "browser"}
# These pause to let other threads and processes work. No outcome depends on it, so the default tier skips their pauses.
_YIELDING = {"voting_site.batches", "evote.office.box.locks", "evote.storage.election.record_folder"}


def marker_of(item: pytest.Item) -> str:
    """Return the closest of a test's markers: a parameter's, the function's, the class's, the module's.

    A function or parameter that is marked `exhaustive` stays so, whatever marker another parameter has.
    """
    for node in reversed(item.listchain()):
        if names := [mark.name for mark in node.own_markers if mark.name in MARKERS]:
            return "exhaustive" if "exhaustive" in names else names[-1]
    return DEFAULT


def tier_of(item: pytest.Item) -> str:
    marker = marker_of(item)
    return DEFAULT if marker == "smoke" else marker


def selected_tiers(config: pytest.Config) -> set[str]:
    return set(TIERS if config.getoption("--run-slow") else config.getoption("--tier") or [DEFAULT])


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--tier", action="append", choices=TIERS, help="run this tier; may be repeated")
    parser.addoption("--run-slow", action="store_true", help="run all tiers")


def pytest_configure(config: pytest.Config) -> None:
    for name, meaning in MARKERS.items():
        config.addinivalue_line("markers", f"{name}: {meaning}")
    config.addinivalue_line("markers", "merge: every merge runs its cases of the tiers e2e and resilience")
    config.addinivalue_line(
        "markers", "sample(*ids): the cases that keep their tier; the others are `exhaustive`"
    )


@pytest.hookimpl(wrapper=True)
def pytest_pycollect_makeitem() -> Generator[None, object, object]:
    """Apply the mark `sample` to a function's cases. An id that fits none would take a test from its tier unseen."""
    made = yield
    cases = made if isinstance(made, list) else []
    if cases and (sample := cases[0].get_closest_marker("sample")):
        if unknown := set(sample.args) - {case.callspec.id for case in cases}:
            raise pytest.UsageError(f"{cases[0].originalname} has no case {sorted(unknown)}")
        for case in cases:
            if case.callspec.id not in sample.args:
                case.add_marker("exhaustive")
    return made


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    tiers = selected_tiers(config)
    config.hook.pytest_deselected(items=[item for item in items if tier_of(item) not in tiers])
    items[:] = [item for item in items if tier_of(item) in tiers]


class _Guard:
    """Refuses what only smoke tests and other tiers may do.

    Refusals are also remembered, because the code under test may swallow an exception.
    """

    def __init__(self) -> None:
        self.active = False
        self.refused: list[str] = []
        self._real_sleep, start = time.sleep, BaseProcess.start  # noqa: TID251
        time.sleep = self._sleep  # noqa: TID251
        BaseProcess.start = lambda process: self.refuse("starts a process") if self.active else start(process)
        sys.addaudithook(self._audit)

    def _sleep(self, seconds: float) -> None:
        if self.active and seconds and sys._getframe(1).f_globals["__name__"] not in _YIELDING:
            self.refuse("sleeps")
        self._real_sleep(0 if self.active else seconds)

    def _audit(self, event: str, _: object) -> None:
        if event in _AUDITED and self.active:
            self.refuse(_AUDITED[event])

    def refuse(self, what: str) -> NoReturn:
        self.refused.append(what)
        pytest.fail(f"This test {what}. Do without, or mark it `smoke` or with a tier (tests/README.md).")

    @contextmanager
    def around(self, item: pytest.Item) -> Iterator[None]:
        self.active, self.refused = marker_of(item) == DEFAULT, []
        try:
            yield
            if self.active and (services := _SERVICES.intersection(item._request.fixturenames)):
                self.refuse(f"uses the fixture `{services.pop()}`")
            if self.refused:
                self.refuse(self.refused[0])
        finally:
            self.active = False


_guard = _Guard()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup(item: pytest.Item) -> Generator[None, None, None]:
    with _guard.around(item):
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, None, None]:
    with _guard.around(item):
        return (yield)

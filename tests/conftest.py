# SPDX-License-Identifier: GPL-3.0-or-later
"""Shared test setup: caches, database servers and an isolated key share usage log."""

from __future__ import annotations

import fcntl
import gc
import os
import signal
import tempfile
from collections.abc import Generator, Iterator
from contextlib import nullcontext
from hashlib import sha256
from pathlib import Path

import pytest

from support import shortcuts
from support.disk_and_clock import disk  # noqa: F401 - a fixture
from support.local_web import local_web  # noqa: F401 - a fixture
from support.mariadb import MariaDb, private_mariadb
from support.network_namespace import machine  # noqa: F401 - a fixture
from support.postgres import Cluster, Servers, private_servers
from support.tiers import DEFAULT, selected_tiers, tier_of
from support.unverified_setup import toy_key_in_real_mode  # noqa: F401 - a fixture

_UNCACHED = (
    *("vectors/", "fuzz/", "property/", "unit/core/encoding/", "unit/core/record/"),
    *("adversarial/test_a05_", "adversarial/test_a30_", "adversarial/test_a41_"),
    *("adversarial/test_a38_", "cli/test_large_bundles", "records/test_memory"),
)
"""The tests of parsing and encoding, which `shortcuts` caches, and those that measure memory."""
_FRONT_ENDS = ("cli/", "desk/", "hosting/", "site/", "wizard/")
"""Their tests use the caches in every tier; the servers and commands that they start do not."""


def pytest_configure() -> None:
    """Let the programs under test hear the keyboard: a shell's background job ignores it, and so would its children."""
    for number, usual in ((signal.SIGINT, signal.default_int_handler), (signal.SIGQUIT, signal.SIG_DFL)):
        if signal.getsignal(number) == signal.SIG_IGN:
            signal.signal(number, usual)
    gc.set_threshold(50_000)
    # As on a real host. Set here, since fixtures of any scope make votes and start servers.
    os.environ["EVOTE_KEY"] = sha256(b"the tests' host key").hexdigest()
    os.environ["BACKUPS"] = "none"


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Generator[None, object, object]:
    """Let one worker compile a test file and its imports; the others wait, then load the result."""
    if not isinstance(collector, pytest.Module):
        return (yield)
    with collector.path.open() as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        return (yield)


def pytest_collection_finish() -> None:
    """Spare the collector of garbage thousands of tests and all that they import."""
    gc.collect()  # the models of Django's migrations would go on hearing of every changed setting
    gc.freeze()


@pytest.fixture(scope="session", autouse=True)
def computing_once(pytestconfig: pytest.Config) -> Iterator[None]:
    """Spare repeated work, unless it is being measured."""
    with nullcontext() if selected_tiers(pytestconfig) == {"timing"} else shortcuts.computing_once():
        yield


@pytest.fixture(autouse=True)
def caches(request: pytest.FixtureRequest) -> Iterator[None]:
    """Choose whether `shortcuts` caches documents."""
    name = request.node.nodeid.removeprefix("tests/")
    is_cached = tier_of(request.node) == DEFAULT or name.startswith(_FRONT_ENDS)
    with nullcontext() if is_cached and not name.startswith(_UNCACHED) else shortcuts.bypassed():
        yield


@pytest.fixture(scope="session")
def folder_of_tests(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("t")


@pytest.fixture
def tmp_path(folder_of_tests: Path) -> Path:
    """An empty folder. pytest's own fixture lists the folders of all earlier tests to find a name."""
    return Path(tempfile.mkdtemp(dir=folder_of_tests))


@pytest.fixture(autouse=True)
def state_home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep the memory of key shares out of the user's home."""
    monkeypatch.setenv("EVOTE_STATE_HOME", str(tmp_path / "state"))


@pytest.fixture(autouse=True)
def usual_import_path() -> Iterator[None]:
    """The programs in `tools/` set this for their workers, and some tests run them in the tests' own process."""
    yield
    os.environ.pop("PYTHONSAFEPATH", None)


@pytest.fixture(scope="session")
def postgres(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    """One PostgreSQL server for all tests of this process that do it no harm; `fresh_urls()` makes databases."""
    for servers in private_servers(request):
        yield servers.new("shared")


@pytest.fixture
def servers(request: pytest.FixtureRequest) -> Iterator[Servers]:
    """PostgreSQL servers of one's own, to be configured, copied and killed."""
    yield from private_servers(request)


@pytest.fixture(scope="session")
def mariadb() -> Iterator[MariaDb]:
    """One MariaDB server for all tests of this process that do it no harm; `fresh_database()` makes databases."""
    with private_mariadb() as server:
        yield server

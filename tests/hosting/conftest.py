# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures: a running host in the test's `setup`, copied from one that is prepared once."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from unittest.mock import Mock

import pytest

from evote.errors import StateError

pytest.register_assert_rewrite("hosting")

from hosting.drivers.address import AddressHost  # noqa: E402
from hosting.drivers.embedded import EmbeddedHost  # noqa: E402
from hosting.drivers.host import MINUTE, OTHER_VOTE, Host  # noqa: E402
from hosting.drivers.site import SiteHost  # noqa: E402
from hosting.matrix import Setup  # noqa: E402
from support.folders import copy_folder  # noqa: E402
from support.postgres import Cluster, private_servers  # noqa: E402
from support.shared import built_once  # noqa: E402


@pytest.fixture(autouse=True)
def _without_unrelated_costs(monkeypatch: pytest.MonkeyPatch) -> None:
    """Publish the minutes only as HTML, as where typst is not installed."""
    monkeypatch.setattr("os.sync", lambda: None)  # it would wait for the writes of all other tests
    monkeypatch.setattr("evote.office.documents.render.render_pdf", Mock(side_effect=StateError("No PDF.")))


@pytest.fixture(scope="session")
def _server(request: pytest.FixtureRequest) -> Iterator[tuple[Cluster, tuple[str, str]]]:
    """A PostgreSQL server that tests may stop, and two databases that each test fills anew."""
    for servers in private_servers(request):
        cluster = servers.new("hosting")
        yield cluster, cluster.fresh_urls()


@pytest.fixture
def cluster(request: pytest.FixtureRequest, setup: Setup) -> Cluster | None:
    return request.getfixturevalue("_server")[0] if setup.database == "postgresql" else None


@pytest.fixture
def driver(setup: Setup) -> type[Host]:
    return {"embedded": EmbeddedHost, "site": SiteHost, "address": AddressHost}[setup.host]


@pytest.fixture
def start(
    request: pytest.FixtureRequest,
    setup: Setup,
    driver: type[Host],
    cluster: Cluster | None,
    tmp_path: Path,
    tmp_path_factory: pytest.TempPathFactory,
) -> Iterator[Callable[..., Host]]:
    """Give a function that starts the host at a stage: "sealed", "open" or "two-open"; perhaps `without` a job.

    The stages are prepared without a spare and backups, which would remember their folder.
    """

    def build(stage: str, root: Path) -> None:
        if stage == "sealed":
            with driver(root, has_backups=False) as host:
                host.seal(has_trustees=setup.key == "trustees", stores=cluster and cluster.fresh_urls())
        else:
            with copy("sealed", root, has_backups=False) as host:
                if stage == "two-open":
                    host.seal(OTHER_VOTE)
                host.open()
        host.stores.dump(cluster, root)

    def copy(stage: str, root: Path, *, has_backups: bool) -> Host:
        built = built_once(tmp_path_factory, f"hosting-{setup}-{stage}", lambda folder: build(stage, folder))
        host = driver(copy_folder(built, root), has_backups=has_backups)
        if cluster:
            (stores := host.stores).point_to(*request.getfixturevalue("_server")[1])
            stores.load(cluster, root)
        return host

    def start_at(stage: str, root: Path = tmp_path, *, without: str = "") -> Host:
        host = running.enter_context(copy(stage, root, has_backups=True))
        if without:
            del host.scheduler.jobs[without]
        host.wait(MINUTE, ticks=2)  # attaching the spare causes a second backup
        assert host.messages() == []
        return host

    with ExitStack() as running:
        yield start_at


@pytest.fixture
def host(start: Callable[..., Host]) -> Host:
    """A host whose vote is open, and has two ballots."""
    return start("open")


@pytest.fixture
def busy_host(start: Callable[..., Host]) -> Host:
    """The same with a second vote, with a server-held key. In a folder, it is on SQLite."""
    return start("two-open")

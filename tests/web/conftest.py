# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures that serve the web API over copies of open elections."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack
from itertools import count
from pathlib import Path

import pytest

from evote.box import BallotBox
from support import honest_server as office
from support.simulator import OPENS
from support.web_api import Site, make_app, plan_from, serve


@pytest.fixture(scope="session")
def open_folders(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    """Election folders in which the vote is open, by audience."""
    return {
        audience: office.open_office(
            tmp_path_factory.mktemp(audience) / "election", plan_from(OPENS, audience)
        )
        for audience in ("bureau", "public")
    }


@pytest.fixture
def site_of(
    request: pytest.FixtureRequest,
    tmp_path: Path,
    open_folders: dict[str, Path],
    monkeypatch: pytest.MonkeyPatch,
) -> Iterator[Callable[..., Site]]:
    """Return a maker of sites, each over a copy of an open election; with `served`, behind a real server.

    The copy is in memory, unless the test is marked `on_disk`.
    """
    monkeypatch.setattr("evote.web.route_dependencies._RETRY_SECONDS", 0)
    monkeypatch.setattr(
        "evote.office.box.stores.throttled_problem_logging._logged_at", {}
    )  # what another test has logged is not logged again
    with ExitStack() as stack:
        numbers = count()

        def make(audience: str = "bureau", *, served: bool = False, **options: object) -> Site:
            if request.node.get_closest_marker("on_disk"):
                folder = office.copy(open_folders[audience], tmp_path / f"site-{next(numbers)}")
            else:
                folder = office.copy_into_memory(open_folders[audience])
            box = stack.enter_context(BallotBox.open(folder, clock=(clock := office.Clock())))
            app = make_app(folder, box, **options)
            url = stack.enter_context(serve(app, access_log=False)) if served else ""
            return Site(folder, box, clock, app, url, stack)

        yield make


@pytest.fixture
def site(site_of: Callable[..., Site]) -> Site:
    return site_of()


@pytest.fixture
def served_site(site_of: Callable[..., Site]) -> Site:
    return site_of(served=True)

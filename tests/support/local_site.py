# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures that give a test a voting site of its own, in this process and on a stopped clock.

`site` answers without a socket; `served` also listens, for a browser. `start_site` and `serve_site` take a stage of
`site_stages`, and settings.
"""

from __future__ import annotations

import io
import os
import re
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, redirect_stderr, redirect_stdout
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from socket import socket
from unittest.mock import patch

import pytest
import time_machine
import uvicorn
from django.core import mail
from django.core.management import call_command
from playwright.sync_api import Browser, BrowserContext
from starlette.types import ASGIApp
from uvicorn.middleware.proxy_headers import ProxyHeadersMiddleware

from evote.storage.election.record_folder import RecordFolder
from support import site_stages
from support.django_in_process import (
    HOST,
    configured,
    messages_sent,
    site_application,
    site_environment,
    texts,
)
from support.embedded_site import embedded_site
from support.folders import copy_folder
from support.ports import listening_socket
from support.site_browser import Person
from support.waiting import DEADLINE, wait_until

SETTINGS = {
    "ORGANISER": "Hôpital Saint-Éloi",
    "SUPPORT_PHONE": "0 800 00 00 00",
    "SUPPORT_HOURS": "de 9\u00a0h à 18\u00a0h | 9:00 to 18:00",
    "ALERTS_TO": "bureau@example.org",
}


@dataclass
class LocalSite:
    """A site in this process. A `Person` can use it as it does a `VotingSite`.

    Attributes:
        url: Its address.
        folder: Where it keeps its things.
        clock: Moves only by `shift(seconds)` and `move_to(moment)`.
    """

    url: str
    folder: Path
    clock: time_machine.Traveller
    static = "/static"
    is_embedded = False

    @cached_property
    def application(self) -> ASGIApp:
        return ProxyHeadersMiddleware(site_application())  # as uvicorn serves it

    @property
    def election(self) -> Path:
        return self.folder / "election"

    @cached_property
    def election_id(self) -> str:
        return RecordFolder(self.election / "record").election().id.hex()

    @property
    def place(self) -> str:
        """The election's name in addresses."""
        return self.election_id[:12]

    def person(self, context: BrowserContext, name: str, language: str) -> Person:
        """Return a voter who knows this host's addresses and sign-in."""
        return Person(context, self, name, language)

    def manage(self, *words: object) -> str:
        """Run a Django command, and return what it prints."""
        with redirect_stdout(io.StringIO()) as said, redirect_stderr(said):
            call_command(*map(str, words))
        return said.getvalue()

    def count(self) -> None:
        """Let the bureau close the vote, count, and publish the results."""
        site_stages.count(self.folder)
        self.manage("publish_results")

    def texts_to(self, phone: str) -> list[str]:
        messages_sent()
        return [text for to, text in texts if to == phone]

    def mails_to(self, address: str) -> list[mail.EmailMessage]:
        messages_sent()
        return [one for one in mail.outbox if address in one.to]

    def now(self) -> int:
        """Return a place among the text messages."""
        return len(texts)

    def wait_for(self, pattern: str, since: int) -> str:
        """Return the first group of a pattern in the text messages after a place."""

        def found() -> re.Match[str] | None:
            return re.search(pattern, "".join(f"{to}: {text}\n" for to, text in texts[since:]))

        return wait_until(found, pattern)[1]


@contextmanager
def _awaited_checks(election: Path) -> Iterator[None]:
    """Date the last integrity check by the stopped clock, and have pages wait for those that they start."""
    from voting_site.office import bureau_dashboard

    (lock := election / "private" / "checking.lock").touch()
    os.utime(lock, (time.time(), time.time()))
    with patch.object(bureau_dashboard, "CHECK_WAIT_SECONDS", DEADLINE):
        yield


@contextmanager
def _serving(application: ASGIApp, listener: socket) -> Iterator[None]:
    """Serve in a thread. The socket already listens, so nobody need wait for the start."""
    # By default uvicorn closes an idle connection after five seconds, which resets a request that is just reusing it.
    config = uvicorn.Config(
        application, log_config=None, access_log=False, ws="none", timeout_keep_alive=DEADLINE
    )
    server = uvicorn.Server(config)
    thread = threading.Thread(target=server.run, args=([listener],))
    thread.start()
    try:
        yield
    finally:
        wait_until(lambda: server.started or not thread.is_alive(), "the server")
        server.should_exit = True
        thread.join()


@pytest.fixture
def start_site(
    tmp_path_factory: pytest.TempPathFactory, tmp_path: Path
) -> Iterator[Callable[..., LocalSite]]:
    """Start the test's one site, over a copy of a stage. The elections of the stages `beside` are shown with it."""

    def start(stage: str = "open", *, beside: tuple[str, ...] = (), **settings: str) -> LocalSite:
        folder, *others = (
            copy_folder(site_stages.stage(tmp_path_factory, name), tmp_path / name)
            for name in (stage, *beside)
        )
        elections = os.pathsep.join(str(one / "election") for one in (folder, *others))
        clock = stack.enter_context(time_machine.travel(site_stages.moment_of(stage), tick=False))
        stack.enter_context(
            configured(site_environment(folder, **{"ELECTIONS": elections} | SETTINGS | settings))
        )
        stack.enter_context(_awaited_checks(folder / "election"))
        scheme = "http" if "WITHOUT_TLS" in settings else "https"
        return LocalSite(f"{scheme}://{settings.get('HOST', HOST)}", folder, clock)

    with ExitStack() as stack:
        yield start


@pytest.fixture
def site(start_site: Callable[..., LocalSite]) -> LocalSite:
    return start_site()


@pytest.fixture
def serve_site(
    request: pytest.FixtureRequest,
    start_site: Callable[..., LocalSite],
    browser: Browser,
    tmp_path_factory: pytest.TempPathFactory,
    tmp_path: Path,
) -> Iterator[Callable[..., LocalSite]]:
    """As `start_site`, on a port of localhost. The browser's windows close with it.

    With the parameter `embedded`, the host is `Elections` instead: see `embedded_site`.
    """

    def serve(stage: str = "open", **settings: object) -> LocalSite:
        listener = stack.enter_context(listening_socket())
        host = f"localhost:{listener.getsockname()[1]}"
        if getattr(request, "param", "site") == "embedded":
            folder = copy_folder(site_stages.stage(tmp_path_factory, stage), tmp_path / stage)
            moment = site_stages.moment_of(stage)
            started = stack.enter_context(embedded_site(folder, f"http://{host}", moment, **settings))
        else:
            started = start_site(stage, **{"HOST": host, "WITHOUT_TLS": "1", "CHECK_MINUTES": "0"} | settings)
        stack.enter_context(_serving(started.application, listener))
        return started

    with ExitStack() as stack:
        yield serve
        for context in browser.contexts:
            context.close()


@pytest.fixture
def served(serve_site: Callable[..., LocalSite]) -> LocalSite:
    return serve_site()

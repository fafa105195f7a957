# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote-site serve` on an empty folder, behind a real Caddy and beside a mail server, as a real vote has them."""

from __future__ import annotations

import base64
import os
import re
import signal
import ssl
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

import httpx
from django_otp.oath import TOTP
from playwright.sync_api import Page

from support.caddy import caddy
from support.message_providers import Provider, providers
from support.passing_time import skip_votes_to
from support.ports import reserved_port
from support.site_commands import environment
from support.waiting import DEADLINE, wait_until

EMAIL, PASSWORD = "secretariat@example.org", "a long password for one test"
LEGAL_FACTS = {
    "publisher": "Ateliers de démonstration, 1 rue de l’Exemple, Paris, 01 99 00 12 34",
    "director": "Camille Roy, présidente",
    "host": "Hébergeur de démonstration, 2 rue de l’Exemple, Lille, 03 53 01 12 34",
}


@dataclass
class NewServer:
    """A running site that nobody has set up.

    Attributes:
        root: Holds `server` (the site's folder, home and temporary files, Caddy's files, both logs) and the clock.
        url: Its address, with TLS.
        authority: The certificate of Caddy's authority.
        mails: What its mail server has taken.
        mail_port: Where that listens.
    """

    root: Path
    url: str
    authority: Path
    mails: Provider
    mail_port: str
    _ahead: int = 0
    _authenticator: bytes = b""

    @property
    def folder(self) -> Path:
        return self.root / "server" / "site"

    @property
    def said(self) -> str:
        return (self.root / "server" / "site.log").read_text(encoding="utf-8")

    @property
    def set_up_address(self) -> str:
        return re.search(r"https://\S+/set-up/\S+", self.said)[0]

    def now(self) -> int:
        return int(time.time()) + self._ahead

    def move_clock_to(self, moment: int) -> None:
        """Set the server's clock, which then runs on. `now` is at least `moment` afterwards, and no vote has a gap."""
        skip_votes_to(self.folder, moment)
        self._ahead = moment - int(time.time())
        (self.root / "clock.new").write_text(str(self._ahead))
        (self.root / "clock.new").replace(self.root / "clock")

    def http(self) -> httpx.Client:
        """Return a client that trusts Caddy's authority, and no other."""
        trust = ssl.create_default_context(cafile=self.authority)
        headers = {"Accept-Language": "en", "Origin": self.url}
        return httpx.Client(
            base_url=self.url,
            verify=trust,
            limits=httpx.Limits(max_keepalive_connections=0),
            headers=headers,
            follow_redirects=True,
            timeout=DEADLINE,
        )

    def in_mail(self, recipient: str, pattern: str) -> re.Match[str]:
        """Wait for a mail that matches a pattern, and return the match in the newest."""

        def newest() -> re.Match[str] | None:
            texts = (text for to, text in reversed(self.mails.delivered) if recipient in to)
            return next(filter(None, (re.search(pattern, text, re.DOTALL) for text in texts)), None)

        return wait_until(newest, lambda: f"{pattern} for {recipient} in {self.mails.delivered}\n{self.said}")

    def set_up(self, page: Page, organisation: str, legal_facts: dict[str, str] = LEGAL_FACTS) -> None:
        """Open the address that the command printed, and fill in its page."""
        page.goto(self.set_up_address)
        self.scan_authenticator(page)
        typed = {"organiser": organisation, "email": EMAIL, "password": PASSWORD, "password_again": PASSWORD}
        typed |= legal_facts
        _submit(page, typed | {"code": self._code(), "mail_host": "127.0.0.1", "mail_port": self.mail_port})
        self.in_mail(EMAIL, re.escape(self.url))

    def scan_authenticator(self, page: Page) -> str:
        """Put the page's key into the organiser's app, and return the code that it shows."""
        self._authenticator = base64.b32decode(
            page.locator("#authenticator-key").inner_text().replace(" ", "")
        )
        return self._code()

    def sign_in_again(self, page: Page, address: str, password: str = PASSWORD) -> None:
        """Come back to a page of the desk on another day."""
        page.context.clear_cookies()
        page.goto(address)
        _submit(page, {"username": EMAIL, "password": password, "code": self._code()})

    def _code(self) -> str:
        generator = TOTP(self._authenticator)
        generator.time = self.now()
        return f"{generator.token():06}"


def _submit(page: Page, typed: dict[str, str]) -> None:
    for name, value in typed.items():
        page.locator(f"main [name={name}]").fill(value)
    with page.expect_navigation():
        page.locator("main form button").first.click()


@contextmanager
def new_server(root: Path, *, starting_at: int, **settings: str) -> Iterator[NewServer]:
    """Run the one command, on a clock that a test can move."""
    machine, port, proxy_port = root / "server", reserved_port(), reserved_port()
    for name in ("home", "tmp", "site"):
        (machine / name).mkdir(parents=True)
    url = f"https://localhost:{proxy_port}"
    changed = {
        "PORT": str(port),
        "PROOFS_AT_ONCE": "1",
        "HOME": str(machine / "home"),
        "TMPDIR": str(machine / "tmp"),
        "EVOTE_STATE_HOME": str(machine / "home" / "state"),
        "PYTHONPATH": str(Path(__file__).with_name("controlled_server")),
        "CLOCK_FILE": str(root / "clock"),
    }
    with (
        providers() as (_, mails, mail),
        caddy(machine / "caddy", proxy_port, f"127.0.0.1:{port}") as authority,
    ):
        server = NewServer(root, url, authority, mails, mail["EMAIL_PORT"])
        server.move_clock_to(starting_at)
        command = [sys.executable, "-m", "voting_site", "serve", server.folder, "--host", url]
        with (machine / "site.log").open("wb") as log:
            process = subprocess.Popen(
                command, env=environment(**changed | settings), stdout=log, stderr=log, start_new_session=True
            )

        def answers() -> bool:
            assert process.poll() is None, server.said
            return server.said.count("Application startup complete") >= int(settings.get("WORKERS", 2))

        try:
            wait_until(answers, lambda: server.said)
            yield server
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()


class Screens(list[str]):
    """The address of every page that a tab loads; a page that is loaded again counts again."""

    def __init__(self, page: Page) -> None:
        super().__init__()
        page.on("domcontentloaded", lambda loaded: loaded.url == "about:blank" or self.append(loaded.url))

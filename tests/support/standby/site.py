# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote-site serve` behind the load balancer, with a mail server, a clock that can be moved, and an organiser."""

from __future__ import annotations

import base64
import os
import re
import sys
import time
from contextlib import suppress
from pathlib import Path
from unittest.mock import patch

import httpx
import psutil
from django_otp.oath import TOTP

from support.desk_client import Desk
from support.form_client import Tab
from support.message_providers import providers
from support.new_server import EMAIL, LEGAL_FACTS, PASSWORD
from support.site_commands import environment
from support.standby.balancer import Balancer
from support.standby.databases import Databases
from support.standby.sandbox import Program, Sandbox
from voting_site.command.site_folder_creation import SetupOptions, new_site


class _RemoteDesk(Desk):
    def __init__(self, url: str) -> None:
        Tab.__init__(self, None, url)
        self.home = "/office/desk"


class Site:
    """The servers `a` and `b` of one site; none runs until `serve`. Without databases, it is on SQLite.

    Attributes:
        settings: The environment of every server.
        desk: The organiser's tab, after `set_up`.
    """

    def __init__(
        self, sandbox: Sandbox, balancer: Balancer, databases: Databases | None = None, **settings: str
    ) -> None:
        self.sandbox, self.balancer, self.url = sandbox, balancer, balancer.url
        self.servers: dict[str, Program] = {}
        self._root = sandbox.folder / f"site-{balancer.port}"
        self._root.mkdir()
        _, self.mails, self._mail_settings = sandbox.enter_context(providers())
        self.settings = {
            "PARAMETERS": "toy-512",
            "WORKERS": "1",
            "PROOFS_AT_ONCE": "1",
            "EMAIL_PER_MINUTE": "0",
            "TMPDIR": str(self._root),
            "PYTHONPATH": str(Path(__file__).parents[1] / "controlled_server"),
            "CLOCK_FILE": str(self._root / "clock"),
        }
        if databases:
            self.settings |= {"SITE_POSTGRESQL": "evote_site", "PGSERVICEFILE": str(databases.service_file)}
        self.settings |= settings
        self._ahead = 0
        self.move_clock_to(0)
        self.desk = _RemoteDesk(self.url)
        sandbox.callback(self.desk.http.close)

    def folder(self, name: str) -> Path:
        return self._root / name

    def environment(self, name: str) -> dict[str, str]:
        """Return the environment of a server, and of commands on it."""
        own = {
            "PORT": str(self.balancer.ports[name]),
            "HEALTH_PORT": str(self.balancer.health_ports[name]),
            "EVOTE_STATE_HOME": str(self._root / f"state-{name}"),
        }
        return environment(**own | self.settings)

    def serve(self, name: str, *options: object, **settings: str) -> Program:
        """Start a server, without waiting for it. Without options, a missing folder becomes a new site."""
        if not options and not self.folder(name).exists():
            with new_site(self.folder(name), SetupOptions.for_address(self.url)):
                self._remove_given_settings(name)
        command = (sys.executable, "-m", "voting_site", "serve", self.folder(name), *options)
        self.servers[name] = self.sandbox.start(
            f"{self._root.name}-{name}", *command, environment=self.environment(name) | settings
        )
        return self.servers[name]

    def _remove_given_settings(self, name: str) -> None:
        file = self.folder(name) / "settings.toml"  # it would override the environment
        given = "|".join(["PORT", *self.settings])
        file.write_text(re.sub(rf"(?m)^({given}) =.*", "", file.read_text("utf-8")), "utf-8")

    def serve_pair(self) -> None:
        """Start a shared site. Return once `a` is active and set up, and `b` can take over."""
        from voting_site.command.sharing.creation import create_shared_site
        from voting_site.command.sharing.joining import write_join_file

        self.sandbox.enter_context(patch.dict(os.environ, PGSERVICEFILE=self.settings["PGSERVICEFILE"]))
        create_shared_site(self.folder("a"), SetupOptions.for_address(self.url), "evote")
        self._remove_given_settings("a")
        self.serve("a")
        self.sandbox.wait_until(lambda: self.metrics("a").get("evote_term"))
        write_join_file(self.folder("a"), self._root / "join")
        self.serve("b", "--join", self._root / "join")
        self.set_up()
        self.wait_for_standby()
        (self._root / "join").unlink()

    def metrics(self, name: str) -> dict[str, float]:
        """Return a server's metrics; none if it does not answer."""
        with suppress(httpx.TransportError):
            url = f"http://127.0.0.1:{self.balancer.health_ports[name]}/metrics"
            found = re.findall(r"(?m)^(evote\S+) (\S+)$", self.desk.http.get(url, timeout=2).text)
            return {series: float(value) for series, value in found}
        return {}

    def wait_for_standby(self) -> str:
        """Wait until a server could take over, and return its name."""
        return self.sandbox.wait_until(
            lambda: next((name for name in self.servers if self.metrics(name).get("evote_can_take_over")), "")
        )

    def workers(self, name: str) -> list[psutil.Process]:
        """Return the processes of a shared site's server that answer voters, or wait to."""
        found = []
        for process in self.servers[name].processes():
            with suppress(psutil.Error):
                if "voting_site.standby.worker" in process.cmdline():
                    found += [one for one in process.children() if "--multiprocessing-fork" in one.cmdline()]
        return found

    def is_ready(self, name: str) -> bool:
        with suppress(httpx.TransportError):
            return self.desk.http.get(
                f"http://127.0.0.1:{self.balancer.health_ports[name]}/readyz", timeout=2
            ).is_success
        return False

    def active(self) -> str:
        """Wait until a server is ready, and return its name."""
        return self.sandbox.wait_until(lambda: next(filter(self.is_ready, self.servers), ""))

    def set_up(self) -> None:
        """Fill in the set-up page of a new site, which signs the organiser in."""
        printed = self.servers[self.active()].log.read_text(encoding="utf-8")
        page = self.desk.visit(re.findall(r"http://\S+/set-up/\S+", printed)[-1]).page
        authenticator = TOTP(base64.b32decode("".join(page.find(id="authenticator-key").text.split())))
        authenticator.time = self.now()
        self.desk.fill(
            LEGAL_FACTS, organiser="Ateliers", email=EMAIL, password=PASSWORD, password_again=PASSWORD
        )
        self.desk.fill(
            code=f"{authenticator.token():06}",
            mail_host="127.0.0.1",
            mail_port=self._mail_settings["EMAIL_PORT"],
        )
        self.desk.press(page.select_one("main form button"))
        assert "/set-up/" not in self.desk.path, self.desk.text

    def now(self) -> int:
        return int(time.time()) + self._ahead

    def move_clock_to(self, moment: int) -> None:
        """Move `time.time` of all servers, never backwards. The databases keep the real time."""
        self._ahead = max(self._ahead, moment - int(time.time()))
        (self._root / "clock.new").write_text(str(self._ahead))
        (self._root / "clock.new").replace(self._root / "clock")

    def mailed_link(self, recipient: str) -> str:
        """Wait for an email with a personal link to this site, and return the newest link."""

        def links() -> list[str]:
            texts = (text for to, text in self.mails.delivered if recipient in to)
            return re.findall(rf"{re.escape(self.url)}/\S+#\S+", "\n".join(texts))

        return self.sandbox.wait_until(links)[-1]

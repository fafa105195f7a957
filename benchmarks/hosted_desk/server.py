# SPDX-License-Identifier: GPL-3.0-or-later
"""The system under test: a checkout's site with two workers and a desk, on a clock that can be moved."""

from __future__ import annotations

import os
import re
import signal
import sqlite3
import subprocess
import sys
import time
from contextlib import ExitStack, closing, suppress
from pathlib import Path

import httpx
import psutil
from benchmarks.hosted_desk import ROOT

from support.form_client import Tab
from support.ports import reserved_port
from support.postgres import Cluster, Servers, find_programs
from support.site_commands import environment
from support.waiting import wait_until

_PASSWORD = "a password for one benchmark"
_PATIENCE_SECONDS = 3600


class Server:
    """Starts everything in an empty folder; `stack` stops it.

    Attributes:
        desk: The folder of the elections.
        database: The PostgreSQL server, if there is one.
    """

    def __init__(self, stack: ExitStack, folder: Path, checkout: Path, *, postgresql: bool) -> None:
        port, self._folder, self._ahead = reserved_port(), folder, 0
        self.url, self.desk = f"http://localhost:{port}", folder / "elections"
        self.desk.mkdir()
        (folder / "mailbox").touch()
        self.move_clock_to(int(time.time()))
        python = checkout / ".venv" / "bin" / "python"
        self._python = python if checkout != ROOT and python.exists() else sys.executable
        paths = (checkout / "src", checkout / "site", ROOT, ROOT / "tests" / "support" / "controlled_server")
        self._environment = environment(
            PYTHONPATH=os.pathsep.join(map(str, paths)),
            DJANGO_SETTINGS_MODULE="voting_site.settings",
            DESK=str(self.desk),
            HOST=f"localhost:{port}",
            PORT=str(port),
            WITHOUT_TLS="1",
            SECRET="a benchmark",
            ORGANISER="Centre national",
            SUPPORT_EMAIL="help@example.org",
            SESSION_SECONDS="86400",
            PARAMETERS="toy-512",
            EMAIL_BACKEND="benchmarks.hosted_desk.mailbox.Backend",
            EMAIL_PER_MINUTE="0",
            CHECK_MINUTES="0",  # the date of a file times them, so on a moved clock they would never pause
            SEND_TEXT="benchmarks.hosted_desk.mailbox.send_text",
            MAILBOX=str(folder / "mailbox"),
            CLOCK_FILE=str(folder / "clock"),
            EVOTE_STATE_HOME=str(folder / "state"),
        )
        self.database = self._start_database(stack) if postgresql else None
        if not postgresql:
            self._environment["SITE_DATABASE"] = str(folder / "site.db")
        self._django("migrate")
        self._site = stack.enter_context(
            subprocess.Popen(
                [self._python, "-m", "voting_site.serve"],
                env=self._environment,
                cwd=folder,
                stdout=stack.enter_context((folder / "site.log").open("wb")),
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
        )
        stack.callback(os.killpg, self._site.pid, signal.SIGKILL)
        wait_until(self._has_started, lambda: self.log)

    def _start_database(self, stack: ExitStack) -> Cluster:
        if not (programs := find_programs()):
            raise SystemExit("PostgreSQL is not installed.")
        servers = stack.enter_context(closing(Servers(programs)))
        database = servers.new("site", segments=16, shared_buffers="128MB")
        database.sql("CREATE DATABASE site")
        services = self._folder / "services"
        services.write_text(
            f"[site]\nhost={servers.folder}\nport={database.port}\nuser=postgres\ndbname=site\n"
        )
        self._environment |= {"PGSERVICEFILE": str(services), "SITE_POSTGRESQL": "site"}
        return database

    def _django(self, *words: str) -> str:
        command = [self._python, "-m", "django", *words]
        return subprocess.check_output(command, env=self._environment, cwd=self._folder, text=True)

    def _has_started(self) -> bool:
        if self._site.poll() is not None:
            raise SystemExit(self.log)
        return self.log.count("Application startup complete") >= 2

    @property
    def log(self) -> str:
        return (self._folder / "site.log").read_text(encoding="utf-8")

    def organiser(self) -> Tab:
        """Return the browser of a new organiser, who has signed in."""
        said = self._django("make_officer", "organiser", "--role=organiser", "--password-alone")
        tab = Tab(None, self.url)
        tab.http.timeout = httpx.Timeout(_PATIENCE_SECONDS)
        first = re.search(r"sign-in: (\S+)", said)[1]
        tab.visit("/office/sign-in/").fill(username="organiser", password=first).press("Sign in")
        tab.fill(new_password1=_PASSWORD, new_password2=_PASSWORD)
        return tab.press(tab.page.main.select_one("form button"))

    def now(self) -> float:
        return time.time() + self._ahead

    def move_clock_to(self, moment: int) -> None:
        """Set the site's clock, which then runs on."""
        self._ahead = moment - int(time.time())
        (self._folder / "clock.new").write_text(str(self._ahead))
        (self._folder / "clock.new").replace(self._folder / "clock")

    def links_sent(self, domain: str) -> list[str]:
        """Return the personal link of each mail that went to this domain."""
        lines = (line.partition(" ") for line in (self._folder / "mailbox").read_text().splitlines())
        return [link for address, _, link in lines if address.endswith(f"@{domain}")]

    def sql(self, statement: str) -> list[tuple]:
        """Run a statement in the site's database."""
        if self.database:
            return self.database.sql(statement, database="site")
        with closing(sqlite3.connect(self._folder / "site.db", timeout=_PATIENCE_SECONDS)) as site, site:
            return site.execute(statement).fetchall()

    def processes(self) -> dict[psutil.Process, str]:
        """Return every process that runs now, with its part."""
        site, found = psutil.Process(self._site.pid), {}
        for child in site.children():
            with suppress(psutil.NoSuchProcess):
                found |= {child: "a worker"} | dict.fromkeys(
                    child.children(recursive=True), "a worker's helper"
                )
        if self.database:
            database = psutil.Process(self.database.process.pid)
            found |= dict.fromkeys([database, *database.children()], "PostgreSQL")
        return found | {site: "the supervisor"}

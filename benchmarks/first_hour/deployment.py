# SPDX-License-Identifier: GPL-3.0-or-later
"""The system under test: an open election on PostgreSQL, two workers, and the shipped nginx configuration."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path

import httpx
import psutil
from benchmarks.first_hour import ROOT

from evote._core.manifest.hospital_election_drafts import demonstration_draft
from support.honest_server import open_office
from support.known_primes import known_primes
from support.ports import reserved_port
from support.postgres import Servers, find_programs
from support.simulator import contest, draft
from support.waiting import wait_until
from voting_site.demo import HEADER
from voting_site.serving.asset_digests import PACKAGE

CONTEST, LISTS = "one", 10


class Deployment:
    """Starts everything in an empty folder; `stack` stops it.

    Attributes:
        election: The election folder.
        phones: Where sign-in codes arrive.
        port: Of nginx.
        database: The server of all three databases.
    """

    _WORKER_DEPTH = 1  # below the site's first process

    def __init__(self, stack: ExitStack, folder: Path, voters: int, parameters: str) -> None:
        programs, nginx = find_programs(), shutil.which("nginx")
        if not (programs and nginx):
            raise SystemExit("This benchmark needs PostgreSQL and nginx; install them.")
        self._stack, self._folder = stack, folder
        self._seconds: dict[tuple[str, psutil.Process], float] = {}
        self.election, self.phones = folder / "election", folder / "phones"
        self.phones.mkdir()
        self.port, self._site_port = reserved_port(), reserved_port()
        self._servers = servers = Servers(programs)
        stack.callback(servers.close)
        self.database = servers.new("site", segments=16, shared_buffers="128MB")
        rows = (
            f"{n},VOTER{n},{10_000 + n},Voter {n},+33612{n:06},v{n}@example.org,,{CONTEST}"
            for n in range(voters)
        )
        table = "\n".join([HEADER, *rows])
        (folder / "voters.csv").write_text(table, encoding="utf-8")
        roll = "voter_id,name,contests\n" + "".join(f"{n},Voter {n},{CONTEST}\n" for n in range(voters))
        hours = demonstration_draft(int(time.time()) - 60, parameters, 5)  # open for an hour
        plan = draft((contest(CONTEST, LISTS),), parameters=parameters).replace(
            timetable=hours.timetable, publication=hours.publication
        )
        self._environment = os.environ | {
            "PYTHONPATH": os.pathsep.join(filter(None, [os.environ.get("PYTHONPATH"), str(ROOT)])),
            "DJANGO_SETTINGS_MODULE": "voting_site.settings",
            "HOST": f"localhost:{self.port}",
            "PORT": str(self._site_port),
            "PGSERVICEFILE": str(folder / "services"),
            "WITHOUT_TLS": "1",
            "EMAIL_BACKEND": "django.core.mail.backends.dummy.EmailBackend",
            "SEND_TEXT": "benchmarks.first_hour.phones.send_text",
            "PHONES": str(self.phones),
        }
        with known_primes(parameters):
            self._site = self._start_site(partial(open_office, plan=plan, roll=roll, now=time.time()))
        self._proxy = self._start_proxy(nginx)
        wait_until(self._answers, "the site")

    def _start(self, command: list[str], **options: object) -> subprocess.Popen[bytes]:
        process = self._stack.enter_context(subprocess.Popen(command, **options))
        self._stack.callback(process.terminate)
        return process

    def _start_site(self, open_vote: Callable[..., object]) -> subprocess.Popen[bytes]:
        open_vote(self.election, stores=self.database.fresh_urls())
        self._add_database("site")
        own = {"ELECTIONS": str(self.election), "SECRET": "a benchmark", "SITE_POSTGRESQL": "site"}
        self._load_accounts(own)
        return self._start([sys.executable, "-m", "voting_site.serve"], env=self._environment | own)

    def _add_database(self, name: str) -> None:
        self.database.sql(f"CREATE DATABASE {name}")
        self._add_service(name, host=self._servers.folder, user="postgres", dbname=name)

    def _add_service(self, name: str, **options: object) -> None:
        with (self._folder / "services").open("a", encoding="utf-8") as file:
            file.write(f"[{name}]\nport={self.database.port}\n")
            file.writelines(f"{option}={value}\n" for option, value in options.items())

    def _load_accounts(self, settings: dict[str, str]) -> None:
        for command in (["migrate"], ["load_accounts", str(self._folder / "voters.csv")]):
            subprocess.run(
                [sys.executable, "-m", "django", *command],
                env=self._environment | settings,
                check=True,
                stdout=subprocess.DEVNULL,
            )

    def _start_proxy(self, nginx: str) -> subprocess.Popen[bytes]:
        shipped = (PACKAGE / "deployment" / "nginx.conf").read_text(encoding="utf-8")
        for pattern, local in {
            r"127\.0\.0\.1:8000": f"127.0.0.1:{self._site_port}",
            "listen 80;": f"listen 127.0.0.1:{reserved_port()};",
            "listen 443.*": f"listen 127.0.0.1:{self.port};",
            r"(?m)^ *ssl_.*": "",
            "/var/log/nginx|/var/cache": str(self._folder),
        }.items():
            shipped = re.sub(pattern, local, shipped)
        temporary = "".join(
            f"{kind}_temp_path {kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
        )
        (self._folder / "nginx.conf").write_text(
            "daemon off; master_process off; pid nginx.pid; events { worker_connections 16384; }\n"
            f"http {{ access_log off; {temporary}\n{shipped}}}",
            encoding="utf-8",
        )
        return self._start([nginx, "-p", str(self._folder), "-c", "nginx.conf", "-e", "stderr"])

    def _answers(self) -> bool:
        with suppress(httpx.HTTPError):
            return httpx.get(f"http://localhost:{self.port}/", verify=False).is_success
        return False

    def kill_worker(self) -> None:
        """Kill the worker that has worked most, without warning."""
        max(psutil.Process(self._site.pid).children(), key=lambda child: child.cpu_times().user).kill()

    def _parts(self) -> list[tuple[str, subprocess.Popen[bytes] | None]]:
        return [("site", self._site), ("PostgreSQL", self.database.process), ("nginx", self._proxy)]

    def processor_seconds(self) -> Counter[str]:
        """Return the processor time so far, by part. Call it often: a process that has ended counts as last seen."""
        for part, started in self._parts():
            with suppress(psutil.NoSuchProcess):
                family = (
                    [root := psutil.Process(started.pid), *root.children(recursive=True)] if started else []
                )
                for process in family:
                    with suppress(psutil.NoSuchProcess):
                        is_helper = part == "site" and root not in (
                            process,
                            *process.parents()[: self._WORKER_DEPTH],
                        )
                        self._seconds["verification" if is_helper else part, process] = sum(
                            process.cpu_times()[:2]
                        )
        total = Counter[str]()
        for (part, _), seconds in self._seconds.items():
            total[part] += seconds
        return total

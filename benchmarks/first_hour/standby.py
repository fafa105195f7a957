# SPDX-License-Identifier: GPL-3.0-or-later
"""The same deployment on two servers: a shared site with its standby, and a synchronous standby database."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from unittest.mock import patch

import httpx
from benchmarks.first_hour.deployment import Deployment
from sqlalchemy import make_url

from evote.standby import SharedFolder
from support.ports import reserved_port
from support.waiting import wait_until
from voting_site.command.sharing.creation import as_first_server, create_shared_site
from voting_site.command.sharing.joining import write_join_file
from voting_site.command.site_folder_creation import SetupOptions
from voting_site.configuration import FILE, FOLDER


class DeploymentWithStandby(Deployment):
    """Both servers are counted. Patroni and etcd are left out, since no voter's request reaches them."""

    _WORKER_DEPTH = 2

    def _start_site(self, open_vote: Callable[..., object]) -> subprocess.Popen[bytes]:
        self._add_database("evote_site")
        self._add_database("evote_files")
        for url in map(make_url, self.database.fresh_urls()):  # over TCP, as on one machine
            self._add_service(
                url.username, host="127.0.0.1", user=url.username, password=url.password, dbname=url.database
            )
        self._replica = self._servers.standby_of(self.database)
        self._stack.enter_context(patch.dict(os.environ, PGSERVICEFILE=self._environment["PGSERVICEFILE"]))

        first, join = self._folder / "a", self._folder / "join"
        create_shared_site(
            first, SetupOptions(self._environment["HOST"], without_tls=True, desk=False), "evote"
        )
        (first / FILE).write_text(
            'ELECTIONS = ["election"]\nSITE_POSTGRESQL = "evote_site"\n', encoding="utf-8"
        )
        self.election = first / "election"
        with as_first_server(first, "evote"):
            open_vote(self.election)
            self._load_accounts({FOLDER: str(first)})
        active = self._serve(first, port=self._site_port, until="evote_active 1")
        SharedFolder(first).forget_term()  # this process closes the vote, in the server's term
        write_join_file(first, join)
        self._standby = self._serve(
            self._folder / "b", f"--join={join}", port=reserved_port(), until="evote_can_take_over 1"
        )
        return active

    def _serve(self, folder: Path, *options: str, port: int, until: str) -> subprocess.Popen[bytes]:
        ports = {"PORT": str(port), "HEALTH_PORT": str(reserved_port())}
        command = [sys.executable, "-m", "voting_site", "serve", str(folder), *options]
        server = self._start(command, env=self._environment | ports, stdout=subprocess.DEVNULL)

        def has_metric() -> bool:
            assert server.poll() is None, f"The server in {folder} has ended."
            with suppress(httpx.HTTPError):
                return (
                    f"\n{until}"
                    in httpx.get(f"http://127.0.0.1:{ports['HEALTH_PORT']}/metrics", verify=False).text
                )
            return False

        wait_until(has_metric, until)
        return server

    def _parts(self) -> list[tuple[str, subprocess.Popen[bytes] | None]]:
        return [
            *super()._parts(),
            ("standby site", self._standby),
            ("standby PostgreSQL", self._replica.process),
        ]

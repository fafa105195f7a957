# SPDX-License-Identifier: GPL-3.0-or-later
"""Two servers with four databases of their own, and an open vote to which all of them can be set back."""

from __future__ import annotations

import copy
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from threading import Event
from typing import TypeVar

import httpx
import psycopg

from evote.storage.shared_folder import DATABASES
from support.standby.balancer import Balancer
from support.standby.databases import Databases
from support.standby.sandbox import Sandbox
from support.standby.site import Site
from support.standby.trials.server import Server
from support.standby.vote import Vote
from support.standby.voter import Voter
from support.waiting import wait_until
from voting_site.command.sharing.creation import create_shared_site
from voting_site.command.sharing.joining import join_site, write_join_file
from voting_site.command.site_folder_creation import SetupOptions

T = TypeVar("T")
_PATIENCE = 120  # seconds; longer than any of the site's own timeouts
_TABLES = "SELECT format('%I.%I', schemaname, tablename) FROM pg_tables WHERE tableowner LIKE 'evote%'"


def add_databases(databases: Databases, lanes: list[str]) -> None:
    """Create each lane's databases, and add them to the service file."""
    text = example = databases.service_file.read_text()
    for lane in lanes:
        databases.sql(
            *(f"CREATE DATABASE {lane}_{name} OWNER evote_{name} STRATEGY FILE_COPY" for name in DATABASES)
        )
        text += example.replace("[evote_", f"[{lane}_").replace("dbname=evote_", f"dbname={lane}_")
    databases.service_file.write_text(text)


class Lane:
    """Trials run in several lanes at once, since much of each is waiting.

    Attributes:
        faults: The folder through which the servers' `fault_hooks` are controlled.
        casts: Those begun since the last reset.
    """

    def __init__(self, sandbox: Sandbox, databases: Databases, name: str) -> None:
        self.name, self.databases, self.faults = name, databases, sandbox.folder / name
        self.faults.mkdir()
        self.casts: list[Future[bool]] = []
        self.voters: list[Voter] = []
        self.is_abandoned = False
        self._connections: dict[str, psycopg.Connection] = {}
        self._threads = ThreadPoolExecutor(12)
        self.site = site = Site(
            sandbox, Balancer(sandbox), databases,
            SITE_POSTGRESQL=f"{name}_site", LEASE_SECONDS="5", CHECK_MINUTES="0", FAULTS=str(self.faults),
            SESSION_SECONDS="86400",  # the saved sign-ins expire by the real clock, which is not set back
        )  # fmt: skip
        sandbox.callback(self.close)
        create_shared_site(site.folder("a"), SetupOptions.for_address(site.url), name)
        site._remove_given_settings("a")
        write_join_file(site.folder("a"), self.faults / "join")
        join_site(site.folder("b"), self.faults / "join")

    def prepare(self) -> None:
        """Open a vote, publish some ballots, give every other voter two, and save all that."""
        self.servers = {name: Server(self.site, name, self.databases) for name in "ab"}
        self.servers["a"].start()
        self.site.set_up()
        self.servers["b"].start()
        self.vote = vote = Vote(self.site, 12, minutes=50, publish_every=10)
        for voter in vote.voters[:4]:
            voter.cast()
        self._ballots = {voter.number: (voter.prepare(), voter.prepare()) for voter in vote.voters[4:]}
        [(self._box_state,)] = self.sql(
            "box",
            "SELECT format('%I.%I', table_schema, table_name) FROM information_schema.columns WHERE column_name = 'published_until'",
        )
        vote.publish()
        self.wait(self.is_published, "the first publication")
        self.wait_for_standby()
        self.stop()
        self._saved_time, self._saved_seen, self._restoring = self.site.now(), copy.deepcopy(vote.seen), {}
        for server in self.servers.values():
            server.save()
        for database in DATABASES:
            tables = list(enumerate(table for (table,) in self.sql(database, _TABLES)))
            self.sql(
                database,
                "CREATE SCHEMA saved;"
                + "".join(f"CREATE TABLE saved.t{n} AS TABLE {table};" for n, table in tables),
            )
            self._restoring[database] = "SET LOCAL session_replication_role = replica;" + "".join(
                f"DELETE FROM {table}; INSERT INTO {table} OVERRIDING SYSTEM VALUE TABLE saved.t{n};"
                for n, table in tables
            )

    def reset(self, without: str = "", workers: int = 1) -> None:
        """Start both servers from what was saved; `without` is a protection to switch off."""
        self.stop()
        for database, statements in self._restoring.items():
            self.sql(database, statements)
        for server in self.servers.values():
            server.set_back()
            server.workers = workers
        for file in self.faults.iterdir():
            file.unlink()
        self.without = without
        if without:
            (self.faults / f"no-{without}").touch()
        self.forget_events()
        self.site._ahead = self._saved_time - int(time.time())  # backwards
        self.site.move_clock_to(0)
        self.seen, self.casts, self._gives_up = copy.deepcopy(self._saved_seen), [], Event()
        self.voters = self.vote.voters[4:]
        self.sql("files", "UPDATE lease SET expires = now()")
        for server in self.servers.values():
            server.start()

    def stop(self) -> None:
        """Kill both servers, and wait until nothing of theirs can reach a database."""
        if self.casts:
            self._gives_up.set()
        for server in self.servers.values():
            server.kill()
        sessions = (
            f"FROM pg_stat_activity WHERE starts_with(datname, '{self.name}_') AND usename <> 'postgres'"
        )
        self.wait(
            lambda: not self.sql("files", f"SELECT pg_terminate_backend(pid) {sessions}"),
            "the end of all sessions",
        )
        for cast in self.casts:  # or the load balancer would pass it on to the next vote
            cast.exception()

    def close(self) -> None:
        self.is_abandoned = True
        if self.casts:
            self._gives_up.set()
        self._threads.shutdown(wait=False)
        for connection in self._connections.values():
            connection.close()

    def sql(self, database: str, statement: str) -> list[tuple]:
        cursor = None
        with suppress(KeyError, psycopg.OperationalError):  # after a failover
            cursor = self._connections[database].execute(statement)
        if cursor is None:
            self._connections[database] = self.databases.connect(
                self.databases.primary(), f"{self.name}_{database}"
            )
            cursor = self._connections[database].execute(statement)
        return cursor.fetchall() if cursor.description else []

    def wait(self, condition: Callable[[], T], what: str) -> T:
        end = time.monotonic() + _PATIENCE

        def holds() -> T:
            assert time.monotonic() < end and not self.is_abandoned, f"waited in vain for {what}"  # noqa: PT018
            return condition()

        return wait_until(holds)

    def events(self, kind: str) -> list[str]:
        lines = (line.partition("\t") for line in (self.faults / "events").read_text().splitlines())
        return [detail for event, _, detail in lines if event == kind]

    def slot_keys(self) -> list[bytes]:
        return [bytes.fromhex(file.name.removeprefix("key-")) for file in self.faults.glob("key-*")]

    def forget_events(self) -> None:
        (self.faults / "events").write_text("")

    def active(self) -> Server:
        """Wait until a server holds the lease, and return it."""

        def holder() -> Server | None:
            [(token,)] = self.sql("files", "SELECT token FROM lease")
            for server in self.servers.values():
                with suppress(FileNotFoundError):
                    if token in (server.folder / ".server/term.json").read_text() and self.site.is_ready(
                        server.name
                    ):
                        return server
            return None

        return self.wait(holder, "an active server")

    def other(self, server: Server) -> Server:
        return self.servers["b" if server.name == "a" else "a"]

    def wait_for_standby(self) -> None:
        """Wait until the last takeover is recorded, and another can follow."""
        active = self.active()
        self.wait(lambda: not (active.folder / ".server/takeover.json").exists(), "the takeover's record")
        self.wait(lambda: self.site.metrics(self.other(active).name).get("evote_can_take_over"), "a standby")

    def take_over(self, old: Server) -> Server:
        """End the lease early. That saves time, and leaves only the fence to stop the old server."""
        new, token = self.other(old), (old.folder / ".server/term.json").read_text()
        self.sql("files", f"UPDATE lease SET expires = now() WHERE strpos($${token}$$, token) > 0")
        self.wait(
            lambda: (new.folder / ".server/term.json").exists() and self.site.is_ready(new.name),
            "the takeover",
        )
        return new

    def cast(self, voter: Voter | None = None, ballot: int = 0, at: Server | None = None) -> Future[bool]:
        """Send one of a voter's two ballots in the background; by default a new voter's, through the load balancer."""
        browser = copy.copy(voter or self.voters.pop())
        browser._seen, browser.gives_up, browser.pauses = self.seen, self._gives_up, (0.5,)
        if at:
            browser._http = httpx.Client(
                base_url=f"http://localhost:{self.site.balancer.ports[at.name]}",
                headers={"Origin": self.site.url, "Host": self.site.url.partition("//")[2]},
                cookies=browser._http.cookies,
                transport=Voter.TRANSPORT,
            )
        self.casts.append(
            self._threads.submit(
                browser.cast, self._ballots[browser.number][ballot], may_be_second=bool(voter)
            )
        )
        return self.casts[-1]

    def wait_for_casts(self) -> None:
        self.wait(lambda: all(cast.done() for cast in self.casts), "the voters' answers")
        for cast in self.casts:
            cast.result()

    def file(self, server: Server, name: str) -> Path:
        return server.folder / "elections" / self.vote.name / name

    def note_checkpoints(self) -> None:
        """Count the checkpoint on either disk as served, whether or not anybody has asked for it."""
        self.seen.checkpoints.update(
            self.file(server, "record/checkpoint").read_text() for server in self.servers.values()
        )

    def is_published(self) -> bool:
        due = max(moment for moment in self.vote.election.publication_times if moment <= self.site.now())
        return self.sql("box", f"SELECT published_until FROM {self._box_state}")[0][0] >= due

    def has_refused(self) -> bool:
        """Tell whether a site without a protection has found its state damaged, so that waiting is useless."""
        return bool(self.without) and any(
            "Was a backup restored?" in server.log.read_text() for server in self.servers.values()
        )

    def is_closed(self) -> bool:
        return any(
            self.file(server, "record/close.json").exists()
            and not self.file(server, "acts/close.json").exists()
            for server in self.servers.values()
        )

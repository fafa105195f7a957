# SPDX-License-Identifier: GPL-3.0-or-later
"""One server of a trial: quick to start, and with its own link to the databases."""

from __future__ import annotations

import os
import shutil
import signal
import sys
from contextlib import suppress
from pathlib import Path

import psutil

from support.ports import reserved_port
from support.standby.databases import Databases
from support.standby.sandbox import require
from support.standby.site import Site
from support.waiting import wait_until

_FORK_SERVER = Path(__file__).parents[2] / "controlled_server" / "fork_server.py"
_RELAY = """
global
    nbthread 1
    maxconn 200
defaults
    mode tcp
    retries 0
    timeout connect 1h
    timeout client 1h
    timeout server 1h
"""


class Server:
    """`evote-site serve`, forked from a process that has imported the site.

    Attributes:
        link: A relay to both database nodes. While it is paused, the kernel keeps the bytes that are sent.
    """

    def __init__(self, site: Site, name: str, databases: Databases) -> None:
        self.name, self.folder, self._session, self.workers = name, site.folder(name), 0, 1
        sandbox, label = site.sandbox, f"{self.folder.parent.name}-{name}"
        self._ports = {node: reserved_port() for node in databases.ports}
        relay = _RELAY + "".join(
            f"listen {node}\n bind 127.0.0.1:{port}\n server node 127.0.0.1:{databases.ports[node]}\n"
            for node, port in self._ports.items()
        )
        self.link = sandbox.start(
            "relay", require("haproxy"), "-db", "-f", sandbox.write(f"{label}.cfg", relay)
        )
        direct, relayed = ("port={a},{b}".format(**ports) for ports in (databases.ports, self._ports))
        services = sandbox.write(f"{label}.conf", databases.service_file.read_text().replace(direct, relayed))
        self._pid_file = sandbox.write(f"{label}.pid", "")
        environment = site.environment(name) | {"PGSERVICEFILE": str(services)}
        self.state = Path(environment["EVOTE_STATE_HOME"])
        self.state.mkdir(mode=0o700, exist_ok=True)
        site.servers[name] = sandbox.start(
            label, sys.executable, _FORK_SERVER, self.folder, self._pid_file, environment=environment
        )
        self.log = site.servers[name].log
        self._fork_server = int(sandbox.wait_until(self._pid_file.read_text))

    def save(self) -> None:
        for folder in (self.folder, self.state):
            shutil.copytree(folder, f"{folder}-saved")

    def set_back(self) -> None:
        for folder in (self.folder, self.state):
            shutil.rmtree(folder)
            shutil.copytree(f"{folder}-saved", folder)
        self.log.write_text("")

    def start(self) -> None:
        self._pid_file.with_suffix(".workers").write_text(str(self.workers))
        self._pid_file.write_text("")
        os.kill(self._fork_server, signal.SIGUSR1)
        self._session = int(wait_until(self._pid_file.read_text))

    def processes(self) -> list[int]:
        found = []
        for pid in psutil.pids() if self._session else ():
            with suppress(ProcessLookupError):
                found += [pid] if os.getsid(pid) == self._session else []
        return found

    def signal(self, number: int, *, supervisor: bool = True) -> int:
        """Signal its processes, and return how many it has."""
        for pid in (found := self.processes()):
            with suppress(ProcessLookupError):
                if supervisor or pid != self._session:
                    os.kill(pid, number)
        return len(found)

    def kill(self) -> None:
        self.signal(signal.SIGSTOP)  # none may react to another's death
        wait_until(lambda: not self.signal(signal.SIGKILL))
        self._session = 0

    def supervisor_is_writing(self) -> bool:
        """Tell whether it holds or awaits the disk's write lock, for which a worker might then wait."""
        return any(file.path.endswith("write.lock") for file in psutil.Process(self._session).open_files())

    def delayed_bytes(self) -> int:
        """Return how much it has sent to the databases that the relay has not read."""
        ends = {f"0100007F:{port:04X}" for port in self._ports.values()}
        sockets = map(str.split, Path("/proc/net/tcp").read_text().splitlines())
        return sum(int(row[4][-8:], 16) for row in sockets if row[1] in ends)

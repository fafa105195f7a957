# SPDX-License-Identifier: GPL-3.0-or-later
"""A network namespace for a test server, with a link to the host that can be cut."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import suppress

import pytest

_CARD = "02:00:00:00:00:01"


def _ip(*arguments: str) -> None:
    subprocess.run(["ip", *arguments], check=True, capture_output=True, text=True)


class Machine:
    """A network namespace, reachable under one address from here and from nowhere else.

    Attributes:
        address: Of the machine.
    """

    def __init__(self) -> None:
        number = os.getpid() % 16_384  # of these, each process of the tests has one
        self.name = f"evote-{os.getpid()}"
        block = f"198.18.{number // 64}.{number % 64 * 4}"  # kept for tests of networks
        base = block.rpartition(".")
        here, self.address = (f"{base[0]}.{int(base[2]) + place}" for place in (1, 2))
        self._cable = f"ev{os.getpid()}"
        _ip("netns", "add", self.name)
        try:
            peer = ("peer", "name", "cable", "address", _CARD, "netns", self.name)
            _ip("link", "add", self._cable, "type", "veth", *peer)
            _ip("address", "add", f"{here}/30", "dev", self._cable)
            _ip("link", "set", self._cable, "up")
            _ip("-n", self.name, "address", "add", f"{self.address}/30", "dev", "cable")
            _ip("-n", self.name, "link", "set", "lo", "up")
            _ip("-n", self.name, "link", "set", "cable", "up")
            # as behind a router: nobody notices that the card does not answer any more
            _ip("neighbour", "replace", self.address, "lladdr", _CARD, "dev", self._cable, "nud", "permanent")
        except BaseException:
            self.remove()
            raise

    def inside(self, command: list[str], account: dict[str, object]) -> list[str]:
        """Return a command that runs another one there, and ends it with the tests."""
        change = ["--reuid", str(account["user"]), "--regid", str(account["group"]), "--clear-groups"]
        enter = ["nsenter", f"--net=/run/netns/{self.name}"]
        return [*enter, "setpriv", *change, "--pdeathsig", "QUIT", *command]

    def cut(self) -> None:
        """Let the machine fall silent: what is sent to it is lost, nothing comes back, and nobody is told."""
        _ip("-n", self.name, "link", "set", "cable", "down")

    def remove(self) -> None:
        """Take machine and cable away."""
        for command in (("link", "delete", self._cable), ("netns", "delete", self.name)):
            subprocess.run(["ip", *command], check=False, capture_output=True)


@pytest.fixture
def machine() -> Iterator[Machine]:
    """One machine; skipped where the tests may not make any."""
    missing = [name for name in ("ip", "nsenter", "setpriv") if not shutil.which(name)]
    if os.geteuid() != 0 or missing:
        pytest.skip(f"a machine of its own needs root, and {missing or 'no more'} installed")
    try:
        made = Machine()
    except subprocess.CalledProcessError as error:
        pytest.skip(f"no network namespaces here: {error.stderr.strip()}")
    yield made
    made.remove()


class Hall:
    """Machines on one switch that leads nowhere else. The first has the switch, at `address`.

    Where no namespaces can be made, they are all this machine, and `is_real` is false.
    """

    def __init__(self, names: Sequence[str]) -> None:
        self._spaces = {one: f"evote-{os.getpid()}-{at}" for at, one in enumerate(names, 1)}
        self.address, self.is_real = "198.18.0.1", True
        hub, *others = self._spaces.values()
        try:
            for one in self._spaces.values():
                _ip("netns", "add", one)
            _ip("-n", hub, "link", "add", "cable", "type", "bridge")
            for at, one in enumerate(others):
                _ip(
                    "-n",
                    hub,
                    "link",
                    "add",
                    f"port{at}",
                    "type",
                    "veth",
                    "peer",
                    "name",
                    "cable",
                    "netns",
                    one,
                )
                _ip("-n", hub, "link", "set", f"port{at}", "master", "cable", "up")
            for at, one in enumerate(self._spaces.values(), 1):
                _ip("-n", one, "address", "add", f"198.18.0.{at}/24", "dev", "cable")
                _ip("-n", one, "link", "set", "cable", "up")
        except (OSError, subprocess.CalledProcessError):
            self.remove()
            self.address, self.is_real = "127.0.0.1", False

    def inside(self, name: str) -> list[str]:
        """Return what goes before a command to run it on a machine."""
        return ["nsenter", f"--net=/run/netns/{self._spaces[name]}"] if self.is_real else []

    def remove(self) -> None:
        for one in self._spaces.values():
            with suppress(OSError, subprocess.CalledProcessError):
                _ip("netns", "delete", one)

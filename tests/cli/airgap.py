# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulate an air-gapped machine: commands run in subprocesses with no network and read-only media.

Where the system lets a user make namespaces, the network is cut off by one and media are mounted read-only by another; every
interpreter refuses sockets and writes itself as well, notes attempts, and is all there is where namespaces are not allowed.
"""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

SITE = Path(__file__).parent / "airgap_site"
SOURCES = Path(__file__).parents[2] / "src"


@cache
def allows(*options: str) -> bool:
    """Tell whether the system lets this user make such namespaces."""
    try:
        return subprocess.run(["unshare", *options, "true"], capture_output=True, check=False).returncode == 0
    except OSError:
        return False


@dataclass
class MachineApart:
    """A machine of a trustee's own.

    Attributes:
        home: Its state folder, and where attempts to reach a network are noted.
        read_only: Folders that are mounted read-only.
        pulled: A folder on a medium that is pulled out after some files of it were opened.
        reads: How many.
    """

    home: Path
    read_only: Sequence[Path] = field(default_factory=tuple)
    pulled: Path | None = None
    reads: int = 0

    @property
    def means(self) -> str:
        """What cuts it off from the network."""
        return "network namespace" if allows("-r", "-n", "-m") else "interpreter without sockets"

    def attempts(self) -> str:
        """Return what was tried on a network."""
        path = self.home / "attempts"
        return path.read_text() if path.exists() else ""

    def python(self, *arguments: object) -> subprocess.CompletedProcess[str]:
        """Run an interpreter on this machine."""
        self.home.mkdir(parents=True, exist_ok=True)
        environment = {
            **os.environ,
            "PYTHONPATH": f"{SITE}{os.pathsep}{SOURCES}",
            "EVOTE_STATE_HOME": str(self.home / "state"),
            "APART_ATTEMPTS": str(self.home / "attempts"),
            "APART_READ_ONLY": os.pathsep.join(map(str, self.read_only)),
            "APART_PULLED": "" if self.pulled is None else str(self.pulled),
            "APART_READS": str(self.reads),
            "LC_ALL": "C.UTF-8",
        }
        command = [sys.executable, *map(str, arguments)]
        if allows("-r", "-n", "-m"):
            mounts = "".join(
                f"mount --bind {shlex.quote(str(one))} {shlex.quote(str(one))} && "
                f"mount -o remount,ro,bind {shlex.quote(str(one))} && "
                for one in self.read_only
            )
            command = ["unshare", "-r", "-n", "-m", "sh", "-c", f"{mounts}exec {shlex.join(command)}"]
        return subprocess.run(
            command, capture_output=True, text=True, env=environment, cwd=self.home, check=False
        )

    def evote(self, *arguments: object) -> subprocess.CompletedProcess[str]:
        """Run a command of evote on this machine."""
        return self.python("-m", "evote", *arguments)

    def succeed(self, *arguments: object) -> str:
        """Run a command that must succeed, and return what it printed."""
        done = self.evote(*arguments)
        assert done.returncode == 0, (arguments, done.stdout, done.stderr)
        return done.stdout

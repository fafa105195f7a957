# SPDX-License-Identifier: GPL-3.0-or-later
"""A temporary folder and the programs that run in it. Neither outlives this process, however it ends."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Mapping
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import TypeVar

import psutil
import pytest

import voting_site
from support.postgres import _account
from support.waiting import wait_until

T = TypeVar("T")
EXAMPLES = Path(voting_site.__file__).parent / "deployment" / "standby"
_REAPER = (sys.executable, "-I", str(Path(__file__).with_name("reaper.py")))


def require(program: str) -> str:
    """Return a program's path. Without it a test is skipped, or fails in CI."""
    if not (found := shutil.which(program, path=f"{os.environ['PATH']}:/usr/sbin")):
        missing = pytest.fail if os.environ.get("CI") else pytest.skip
        missing(
            f"There is no {program} (Debian: apt-get install etcd-server haproxy patroni python3-etcd python3-idna)."
        )
    return found


def example(name: str, replacements: Mapping[str, object]) -> str:
    """Return an example file for real hosts, without its comments, adapted to this machine."""
    text = re.sub(r"(?m)(^| )#.*", "", (EXAMPLES / name).read_text(encoding="utf-8"))
    for old, new in replacements.items():
        assert old in text, f"{name} no longer has {old!r}"
        text = text.replace(old, str(new))
    assert not re.search(r"192\.0\.2\.|example\.org|bind :", text), f"{name} would reach beyond loopback"
    return text


class Program:
    """A program and all its descendants; `log` has what they print."""

    def __init__(self, reaper: subprocess.Popen[bytes], log: Path) -> None:
        self._reaper, self.log = reaper, log

    @property
    def is_running(self) -> bool:
        return self._reaper.poll() is None

    @property
    def has_failed(self) -> bool:
        return not self.is_running and not self._reaper.stdin.closed

    def processes(self) -> list[psutil.Process]:
        return psutil.Process(self._reaper.pid).children(recursive=True) if self.is_running else []

    def signal(self, number: int) -> None:
        """Signal all of them: SIGSTOP pauses, SIGCONT resumes."""
        for process in self.processes():
            with suppress(psutil.NoSuchProcess):
                process.send_signal(number)

    def kill(self) -> None:
        """Kill all of them without warning, and wait until they are gone."""
        self._reaper.stdin.close()
        self._reaper.wait()


class Sandbox(ExitStack):
    """Use it in a `with` statement. Only the databases' account can enter `folder`, which is not root's."""

    def __init__(self) -> None:
        super().__init__()
        self.folder = Path(tempfile.mkdtemp(prefix="evote-"))
        remove = [*_REAPER, "remove", self.folder]
        self._remover = subprocess.Popen(remove, stdin=subprocess.PIPE, start_new_session=True)
        self.callback(self._remover.communicate)  # unlike its `with`, this also waits after Ctrl-C
        self._programs: list[Program] = []
        self._account = _account()
        self._hand_over(self.folder)

    def _hand_over(self, path: Path) -> None:
        if self._account:
            os.chown(path, self._account["user"], self._account["group"])

    def write(self, name: str, text: str) -> Path:
        file = self.folder / name
        file.touch(mode=0o600)
        file.write_text(text, encoding="utf-8")
        self._hand_over(file)
        return file

    def start(self, name: str, *command: object, environment: Mapping[str, str] | None = None) -> Program:
        """Start a program: as this user if it is given an environment, and otherwise without privileges."""
        if environment is None:
            environment = {"PATH": os.defpath, "HOME": str(self.folder), "LC_ALL": "C.UTF-8"}
            environment["RUN_AS"] = "{user}:{group}".format(**self._account) if self._account else ""
        log = self.folder / f"{name}.log"
        with log.open("ab") as output:
            reaper = subprocess.Popen(
                [*_REAPER, "run", *map(str, command)],
                stdin=subprocess.PIPE,
                stdout=output,
                stderr=output,
                cwd=self.folder,
                env=environment,
                pass_fds=[self._remover.stdin.fileno()],  # the folder goes after the last program
                start_new_session=True,
            )
        self._programs.append(program := Program(reaper, log))
        self.callback(program.kill)
        return program

    def logs(self) -> str:
        """Return the end of what each program has printed."""
        files = sorted(self.folder.glob("*.log"))
        return "\n".join(f"--- {file.name}\n{file.read_text(errors='replace')[-2000:]}" for file in files)

    def wait_until(self, condition: Callable[[], T]) -> T:
        """Wait, but fail at once if a program has ended by itself and `kill` has not been called on it."""

        def holds() -> T:
            assert not any(program.has_failed for program in self._programs), self.logs()
            return condition()

        return wait_until(holds, self.logs)

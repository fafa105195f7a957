# SPDX-License-Identifier: GPL-3.0-or-later
"""A temporary folder and the programs that run in it. Neither outlives this process, however it ends."""

from __future__ import annotations

import os
import re
import shutil
import signal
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
from support.waiting import DEADLINE, wait_until

T = TypeVar("T")
EXAMPLES = Path(voting_site.__file__).parent / "deployment" / "standby"
GUIDE = Path(__file__).parents[3] / "docs" / "standby.md"
_REAPER = (sys.executable, "-I", str(Path(__file__).with_name("reaper.py")))


def require(program: str) -> str:
    """Return a program's path. Without it a test is skipped, or fails in CI.

    Patroni is the one that the scripts install from the lock: the system's may be too old.
    """
    path = f"{sys.prefix}/patroni/bin" if program == "patroni" else f"{os.environ['PATH']}:/usr/sbin"
    if not (found := shutil.which(program, path=path)):
        missing = pytest.fail if os.environ.get("CI") else pytest.skip
        missing(
            f"There is no {program}: `./scripts/test.sh --install-programs --tier resilience` installs it, or names its package."
        )
    return found


def example(name: str, replacements: Mapping[str, object]) -> str:
    """Return an example file for real hosts, without its comments, adapted to this machine."""
    return _adapted(name, (EXAMPLES / name).read_text(encoding="utf-8"), replacements)


def guide_commands(containing: str, replacements: Mapping[str, object]) -> str:
    """Return the guide's one shell script that contains a text, adapted to this machine."""
    scripts = re.findall(r"(?s)```sh\n(.+?)```", GUIDE.read_text(encoding="utf-8"))
    (script,) = (one for one in scripts if containing in one)
    return _adapted(GUIDE.name, script, replacements)


def _adapted(name: str, text: str, replacements: Mapping[str, object]) -> str:
    text = re.sub(r"(?m)(^| )#.*", "", text)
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

    def freeze(self) -> None:
        """Pause all of them, also one that was being started meanwhile, and wait until none runs."""

        def are_stopped() -> bool:
            self.signal(signal.SIGSTOP)
            with suppress(psutil.NoSuchProcess):
                states = {process.status() for process in self.processes()}
                return states <= {psutil.STATUS_STOPPED, psutil.STATUS_ZOMBIE}
            return False

        wait_until(are_stopped, f"the processes of {self.log.stem} to stop")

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
            os.chown(path, self._account["user"], self._account["group"], follow_symlinks=False)

    def write(self, name: str, text: str) -> Path:
        file = self.folder / name
        file.touch(mode=0o600)
        file.write_text(text, encoding="utf-8")
        self._hand_over(file)
        return file

    def readable_copy(self, folder: Path) -> Path:
        """Return a copy of a folder that programs without privileges can read, or the folder if they run as this user."""
        if not self._account:
            return folder
        copy = Path(
            shutil.copytree(folder, tempfile.mkdtemp(dir=self.folder), symlinks=True, dirs_exist_ok=True)
        )
        for path in (copy, *copy.rglob("*")):
            self._hand_over(path)
        return copy

    def run(self, script: str, **environment: str) -> str:
        """Run a shell script in the folder, without privileges or a terminal, and return what it printed."""
        done = subprocess.run(
            ["/bin/sh", "-ec", script],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            cwd=self.folder,
            env={"PATH": os.environ["PATH"], "HOME": str(self.folder)} | environment,
            start_new_session=True,
            timeout=DEADLINE,
            check=False,
            **self._account,
        )
        assert done.returncode == 0, done.stdout
        return done.stdout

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

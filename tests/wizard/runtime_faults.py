# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults injected while a command runs: a kill, a full disk, a wrong clock, a read-only medium.

Every command runs in a process of its own, forked from this one. Import this module before any other of the project
that reads the clock.
"""

from __future__ import annotations

import json
import os
import re
import resource
import signal
import subprocess
import time
import traceback
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path

NOW = [0.0]
time.time = lambda: NOW[0]  # before it is bound anywhere: what this process takes for the hour

from click.testing import CliRunner  # noqa: E402

from evote.cli import _MODULES, main  # noqa: E402
from support.dying import Dying, die_halfway  # noqa: E402

for _home in _MODULES.values():  # once here, and not in every process that is forked
    import_module(f"evote.cli.{_home.partition(':')[0]}")
PAGE = 4096
Preparation = Callable[[], object]


@dataclass(frozen=True)
class Outcome:
    """What came of a command.

    Attributes:
        status: Exit status, negative for a signal.
        out: Standard output.
        err: Standard error.
    """

    status: int
    out: str = ""
    err: str = ""

    @property
    def sentence(self) -> str:
        """The refusal."""
        return self.err.splitlines()[-1] if self.err else ""

    @property
    def check(self) -> str:
        """The rule that the refusal names."""
        found = re.search(r"\[([A-Z]+-\d+)\]$", self.sentence)
        return found[1] if found else ""


def run(
    arguments: Sequence[object],
    *,
    now: float,
    state: Path,
    typed: str = "",
    before: Preparation | None = None,
) -> Outcome:
    """Run a command in a process of its own.

    Args:
        arguments: As typed after `evote`.
        now: What the machine's clock shows.
        state: The user's state folder.
        typed: What is typed at its questions.
        before: Prepares the process for what goes wrong.
    """
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        os.close(reader)
        try:
            NOW[0] = now
            os.environ["EVOTE_STATE_HOME"] = str(state)
            if before is not None:
                before()
            said = _invoke([str(one) for one in arguments], typed)
        except BaseException:  # noqa: BLE001 - the parent reads of it
            said = {"trace": traceback.format_exc()}
        with suppress(OSError):
            os.write(writer, json.dumps(said).encode())
        os._exit(0)
    os.close(writer)
    with os.fdopen(reader, "rb") as pipe:
        data = pipe.read()
    status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    if status != 0:
        return Outcome(status)
    said = json.loads(data)
    if said.get("trace"):
        raise AssertionError(said["trace"])
    return Outcome(said["status"], said["out"], said["err"])


def _invoke(arguments: list[str], typed: str) -> dict[str, object]:
    result = CliRunner().invoke(main, arguments, input=typed)
    trace = ""
    if result.exception is not None and not isinstance(result.exception, SystemExit):
        trace = "".join(traceback.format_exception(*result.exc_info))
    return {"status": result.exit_code, "out": result.stdout, "err": result.stderr, "trace": trace}


def killed(place: int, *, half: bool) -> Preparation:
    """Die of SIGKILL at the n-th step that touches a file or a database; `half`: in the middle of a file."""

    def prepare() -> None:
        if half:
            die_halfway(place)
        else:
            Dying(place, os.open(os.devnull, os.O_WRONLY), "").watch()

    return prepare


def small_files(most: int) -> Preparation:
    """Let no file grow beyond so many bytes: a full disk where no file system can be mounted."""

    def prepare() -> None:
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (most, most))

    return prepare


class Disk:
    """The file system under a folder: small and our own, where one of so many MiB can be mounted; 0 for none."""

    def __init__(self, folder: Path, mib: int) -> None:
        self.folder = folder
        self._filler = folder / "filler"
        self.own = mib > 0 and _mount("-t", "tmpfs", "-o", f"size={mib}m", "tmpfs", folder)

    def fill(self, pages: int) -> None:
        """Leave so many pages free."""
        self.clear()
        free = os.statvfs(self.folder)
        with suppress(OSError), self._filler.open("wb") as file:
            os.posix_fallocate(file.fileno(), 0, max(free.f_bavail * free.f_frsize - pages * PAGE, 1))

    def clear(self) -> None:
        """Make room."""
        self._filler.unlink(missing_ok=True)

    def make_read_only(self, folder: Path) -> bool:
        """Make a folder a medium that nobody can write; tell whether that was possible."""
        if not self.own or not _mount("--bind", folder, folder):
            return False
        return _mount("-o", "remount,ro,bind", folder)

    def make_writable(self, folder: Path) -> None:
        """Give a folder back."""
        subprocess.run(["umount", folder], check=True)


def _mount(*arguments: object) -> bool:
    return subprocess.run(["mount", *map(str, arguments)], capture_output=True, check=False).returncode == 0

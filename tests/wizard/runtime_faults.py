# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults injected while a command runs: a kill, a full disk, a wrong clock, a read-only medium.

A command that is killed or short of space runs in a forked process. The others run in this one, several times faster, and
start without what the product remembers of earlier commands. Import this module before any other of the project that
reads the clock.
"""

from __future__ import annotations

import hashlib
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

from evote._core.encoding import recent_documents  # noqa: E402
from evote._core.protocol import ballot_verification, drill_verification  # noqa: E402
from evote.cli import _MODULES, main  # noqa: E402
from evote.office.box.stores import throttled_problem_logging  # noqa: E402
from evote.office.trustee import memory  # noqa: E402
from evote.verify.parallel import engine  # noqa: E402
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
    """Run a command; in a process of its own if that has to be prepared.

    Args:
        arguments: As typed after `evote`.
        now: What the machine's clock shows.
        state: The user's state folder.
        typed: What is typed at its questions.
        before: Prepares the process for what goes wrong.
    """
    NOW[0] = now
    os.environ["EVOTE_STATE_HOME"] = str(state)
    _forget_earlier_commands()
    words = [str(one) for one in arguments]
    said = _invoke(words, typed) if before is None else _invoke_in_child(words, typed, before)
    if trace := said.pop("trace", ""):
        raise AssertionError(trace)
    return Outcome(**said)


def _forget_earlier_commands() -> None:
    """Empty what the product keeps for the life of a process, other than results of pure functions."""
    memory._unsaved.clear()
    drill_verification._valid.clear()
    ballot_verification._verified.clear()
    throttled_problem_logging._logged_at.clear()
    engine.read_election.cache_clear()
    recent_documents._recent.clear()


def verify_all_closed(folder: Path) -> None:
    """Fail if this process has a file open below a folder: a lock or a database would outlive its command."""
    with os.scandir("/proc/self/fd") as descriptors:
        targets = [os.readlink(one) for one in descriptors]  # noqa: PTH115 - a directory entry
    left_open = [one for one in targets if one.startswith(f"{folder}/")]
    assert not left_open, left_open


def _invoke_in_child(arguments: list[str], typed: str, before: Preparation) -> dict[str, object]:
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        os.close(reader)
        try:
            before()
            said = _invoke(arguments, typed)
        except BaseException:  # noqa: BLE001 - the parent reads of it
            said = {"trace": traceback.format_exc()}
        with suppress(OSError):
            os.write(writer, json.dumps(said).encode())
        os._exit(0)
    os.close(writer)
    with os.fdopen(reader, "rb") as pipe:
        data = pipe.read()
    status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    return {"status": status} if status else json.loads(data)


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


class StateRecorder(Dying):
    """Dies nowhere; at each step, appends to a file a line with the digest of what a kill would leave in a folder."""

    def __init__(self, folder: Path, notes: Path) -> None:
        super().__init__(0, -1, "")
        self._folder, self._notes = folder, notes

    def step(self, what: str, last: Callable[[], object] | None = None) -> None:
        state = hashlib.sha256()
        for path in sorted(self._folder.rglob("*")):
            found = path.lstat()
            state.update(f"{path} {found.st_mode} {found.st_ino}\n".encode())
            if path.is_file():  # the product reads inodes and times of files, too
                state.update(f"{found.st_mtime_ns} {found.st_size}\n".encode() + path.read_bytes())
        with self._notes.open("a") as notes:
            print(state.hexdigest(), file=notes)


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

# SPDX-License-Identifier: GPL-3.0-or-later
"""A machine that runs evote as Windows does.

By default it is this Python without the POSIX modules. `EVOTE_WINDOWS_PYTHON` names a command that starts a Python for
Windows instead, such as "wine python.exe"; evote and its dependencies must be on that Python's path. Then run
`pytest --tier default --tier e2e tests/cli/test_windows.py`.

That has passed under Debian's Wine 8.0, with conda-forge's CPython 3.12 for win-64 and PyPI's wheels. Wine 8 lacks
`bcryptprimitives.dll`, so add a DLL that forwards `ProcessPrng` to `advapi32.SystemFunction036`. Also disable Python's
`_wmi` module, which crashes Wine 8.
"""

from __future__ import annotations

import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

from support.terminal import Terminal
from support.waiting import DEADLINE

WINDOWS_PYTHON = shlex.split(os.environ.get("EVOTE_WINDOWS_PYTHON", ""))
_PYTHON = WINDOWS_PYTHON or [sys.executable]


class Console(Terminal):
    """A command in a console. Wine's console writes cursor movements in place of some spaces and line ends."""

    def see(self, *texts: str) -> str:
        gap = r"(?:\s|\x1b\[[0-9;?]*[A-Za-z])*"
        return texts[self._read_until([gap.join(map(re.escape, text.replace(" ", ""))) for text in texts])]

    def type(self, line: str = "") -> None:
        self._child.send(f"{line}\r")


class WindowsMachine:
    """Runs commands in a folder, which also holds the user's state folder."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.environment = {"EVOTE_STATE_HOME": "state"}
        if not WINDOWS_PYTHON:
            self.environment["PYTHONPATH"] = str(Path(__file__).with_name("windows_site"))

    def start(self, *arguments: object) -> subprocess.Popen[bytes]:
        """Start Python with pipes for all three streams."""
        pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        command = [*_PYTHON, *map(str, arguments)]
        return subprocess.Popen(command, cwd=self.folder, env=os.environ | self.environment, **pipes)

    def python(self, *arguments: object, status: int = 0, typed: bytes = b"", encoding: str = "utf-8") -> str:
        """Run Python, check its exit status, and return all that it printed."""
        with self.start(*arguments) as process:
            try:
                printed = (
                    b"".join(process.communicate(typed, DEADLINE)).decode(encoding).replace("\r\n", "\n")
                )
            finally:
                process.kill()
        assert process.returncode == status, (arguments, printed)
        assert "Traceback" not in printed, printed
        return printed

    def evote(self, line: str, *more: object, **options) -> str:
        """Run a command of evote; the options are those of `python`."""
        return self.python("-m", "evote", *shlex.split(line), *more, **options)

    def console(self, line: str) -> Console:
        """Start a command of evote in a console."""
        environment, echo = self.environment, bool(WINDOWS_PYTHON)
        return Console(self.folder, *shlex.split(line), environment=environment, python=_PYTHON, echo=echo)

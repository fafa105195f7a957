# SPDX-License-Identifier: GPL-3.0-or-later
"""The supervisor's handle on its workers, which are loaded in advance and serve for at most one term.

Their standard input is a socket. They write to it once loaded, serve once it can be read, and die once it is closed.

Spec: SRV-22
"""

from __future__ import annotations

import os
import signal
import socket
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from typing import Final

_COMMAND: Final = (sys.executable, "-P", "-m", "voting_site.standby.worker")


class WorkerGroup:
    """uvicorn's parent process and all its descendants, in a process group of their own."""

    def __init__(self, command: Sequence[str] = _COMMAND) -> None:
        self._channel, theirs = socket.socketpair()
        with theirs:
            self._leader = subprocess.Popen(command, stdin=theirs.fileno(), process_group=0)
        self._is_killed = False

    def has_ended(self) -> bool:
        """Tell whether the parent process is gone, so that nothing would replace a worker."""
        return self._leader.poll() is not None

    def is_loaded(self) -> bool:
        """Tell whether a worker has imported the site."""
        with suppress(OSError):
            return bool(self._channel.recv(1, socket.MSG_PEEK | socket.MSG_DONTWAIT))
        return False

    def start(self) -> None:
        """Let the workers serve, and any that replace them."""
        self._channel.sendall(b"\n")

    def reload(self) -> None:
        """Replace the serving workers one after another."""
        self._leader.send_signal(signal.SIGHUP)

    def finish(self, seconds: float) -> None:
        """Let the workers finish their requests, for at most so long."""
        self._leader.terminate()
        with suppress(subprocess.TimeoutExpired):
            self._leader.wait(seconds)

    def kill(self) -> None:
        """Kill the whole group."""
        if not self._is_killed:  # its number may be another's by now
            self._is_killed = True
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(self._leader.pid, signal.SIGKILL)
            self._channel.close()
            with suppress(
                subprocess.TimeoutExpired
            ):  # a disk that hangs must not delay the release of the lease
                self._leader.wait(1)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The processes of a `WorkerGroup`: uvicorn's parent, and workers that load the site and then wait for a term.

Spec: SRV-22
"""

from __future__ import annotations

import os
import select
import signal
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from threading import Thread
from typing import Final

from starlette.types import ASGIApp
from uvicorn.supervisors import Multiprocess

from voting_site.configuration import Configuration
from voting_site.serve import raise_open_file_limit, server_options

_SUPERVISOR: Final = 0  # standard input


def _wait_for(event: int) -> int:
    """Wait for an event on the supervisor's socket. Nothing is read, so every process sees it."""
    poll = select.poll()
    poll.register(_SUPERVISOR, event)
    return poll.poll()[0][1]


def die_with_supervisor() -> None:
    """Kill this process group when the supervisor ends, however it does."""

    def watch() -> None:
        _wait_for(select.POLLHUP)
        os.killpg(0, signal.SIGKILL)

    Thread(target=watch, name="supervisor", daemon=True).start()


def wait_for_term() -> None:
    """Tell the supervisor that this worker is loaded, and wait until it may serve."""
    os.set_blocking(_SUPERVISOR, False)
    with suppress(BlockingIOError):  # full of what earlier workers wrote
        os.write(_SUPERVISOR, b"\n")
    if _wait_for(select.POLLIN) & select.POLLHUP:
        raise SystemExit(1)


def application() -> ASGIApp:
    """Return the site's application once this server is active. Until then, the port refuses connections."""
    die_with_supervisor()
    from voting_site.asgi import application as site
    from voting_site.standby.term_start import begin_term, preload

    preload()
    wait_for_term()
    with ThreadPoolExecutor(1) as thread:  # Django refuses queries in the thread of an event loop
        thread.submit(begin_term).result()
    return site


if __name__ == "__main__":
    os.setpgid(0, 0)  # if started by hand, it must not kill its caller's group
    die_with_supervisor()
    raise_open_file_limit()
    options = server_options(Configuration(), "voting_site.standby.worker:application", factory=True)
    with options.bind_socket() as listener:
        Multiprocess(options, [listener]).run()

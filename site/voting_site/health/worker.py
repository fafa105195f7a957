# SPDX-License-Identifier: GPL-3.0-or-later
"""A worker's reports to the parent process. They come from the event loop that serves voters, and so show it runs."""

from __future__ import annotations

import asyncio
import json
import math
import os
import time
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager, closing, suppress
from threading import Thread
from typing import Final

from django.db import connection

from evote.office.box.stores.throttled_problem_logging import log_for_operator
from voting_site.health.disks import watching_disks
from voting_site.health.probes import PROBES, Values
from voting_site.health.server import REPORT_TO

REPORT_SECONDS: Final = 1
PROBE_SECONDS: Final = 15
"""How often a probe runs, and how long it may take."""


class Probe:
    """Repeats a measurement in a thread. One that hangs gets no second thread, and holds up no other."""

    def __init__(self, measure: Callable[[], Values], on_failure: Values) -> None:
        self._measure, self._on_failure = measure, on_failure
        self._values: Values = {}
        self._started, self._thread = -math.inf, Thread()

    def values(self) -> Values:
        """Return the latest result without waiting, and start the next measurement if it is due."""
        if time.monotonic() - self._started >= PROBE_SECONDS:
            if self._thread.is_alive():
                return self._on_failure
            self._started, self._thread = time.monotonic(), Thread(target=self._run, daemon=True)
            with suppress(RuntimeError):  # out of threads: try again next time
                self._thread.start()
        return self._values

    def _run(self) -> None:
        try:
            self._values = self._measure()
        except Exception as error:  # noqa: BLE001 - the text may hold anything
            self._values = self._on_failure
            log_for_operator(f"A health check failed: {type(error).__name__}")
        finally:
            connection.close()


@asynccontextmanager
async def reporting_health() -> AsyncIterator[None]:
    """While this context is open, watch the disks, and report to the parent process if it has asked for that."""
    with watching_disks() as disks:
        task = asyncio.create_task(
            _report([disks.values, *(Probe(*probe).values for probe in PROBES.items())])
        )
        try:
            yield
        finally:
            task.cancel()


async def _report(sources: Sequence[Callable[[], Values]]) -> None:
    port, _, password = os.environ.get(REPORT_TO, "").partition(" ")
    while port:
        with suppress(OSError), closing((await asyncio.open_connection("127.0.0.1", int(port)))[1]) as writer:
            writer.write(f"{password}\n\n".encode())
            while True:
                values = {name: value for source in sources for name, value in source().items()}
                writer.write(f"{json.dumps(values)}\n".encode())
                await writer.drain()
                await asyncio.sleep(REPORT_SECONDS)
        await asyncio.sleep(REPORT_SECONDS)

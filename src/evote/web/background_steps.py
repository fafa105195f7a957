# SPDX-License-Identifier: GPL-3.0-or-later
"""Advancing hosted elections by the clock, in a background task of a web process.

Spec: RMT-18
"""

from __future__ import annotations

import logging
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager

import anyio
from anyio.to_thread import run_sync

log = logging.getLogger("evote.web")


@asynccontextmanager
async def advancing(step: Callable[[], object], *, every: float = 5.0) -> AsyncIterator[None]:
    """Call `step` in a worker thread, again and again, while the context is active; use it in a lifespan.

    On exit it waits for a running call. Several processes may use it at once.

    Args:
        step: `Exchange.advance`, or a function that advances several elections. What it raises is logged.
        every: Seconds between calls, and so the longest delay of an opening or closing.

    Spec: RMT-18
    """
    async with anyio.create_task_group() as group:
        group.start_soon(_repeat, step, every)
        try:
            yield
        finally:
            group.cancel_scope.cancel()


async def _repeat(step: Callable[[], object], every: float) -> None:
    """Call `step` in a loop, logging an error only when it appears or changes."""
    last_failure = ""
    while True:
        failure = ""
        try:
            await run_sync(step)
        except Exception as error:  # noqa: BLE001 - the service goes on; the text may hold anything
            failure = type(error).__name__
        if failure and failure != last_failure:
            log.error("An election could not advance: %s. It is tried again every %g s.", failure, every)
        last_failure = failure
        await anyio.sleep(every)

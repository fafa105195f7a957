# SPDX-License-Identifier: GPL-3.0-or-later
"""Awaiting a blocking call from asyncio, such that no call outlives its cancelled task.

Spec: BOX-6
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from concurrent.futures import Executor
from contextlib import suppress
from contextvars import copy_context
from typing import TypeVar

_Result = TypeVar("_Result")


async def run_to_completion(threads: Executor, call: Callable[[], _Result]) -> _Result:
    """Run a call in a worker thread. Cancellation drops a call that is still queued, and waits for a running one.

    `asyncio.to_thread` would leave the call running, so a ballot could be stored after its task had seen it missing.
    """
    job = threads.submit(copy_context().run, call)
    outcome = asyncio.wrap_future(job)
    try:
        await asyncio.wait([outcome])  # unlike a plain `await`, this does not pass a cancellation on
    except asyncio.CancelledError:
        job.cancel()
        while not outcome.done():
            with suppress(asyncio.CancelledError):
                await asyncio.wait([outcome])
        if not outcome.cancelled():
            outcome.exception()  # or asyncio would log that it was never retrieved
        raise
    return outcome.result()

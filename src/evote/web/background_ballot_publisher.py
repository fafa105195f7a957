# SPDX-License-Identifier: GPL-3.0-or-later
"""Publishing due ballots in a background task of a web process.

WEB-8: If asked to, the web application runs due publications in the background, at most 10 seconds after the sealed
time, and retries one that fails.

Spec: WEB-8, BOX-9, BOX-20
"""

from __future__ import annotations

import asyncio
import logging
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager
from errno import EMFILE, ENFILE
from typing import Any, Final

import anyio
from anyio.to_thread import run_sync

from evote.errors import EvoteError, StorageError
from evote.office.box.service import BallotBox
from evote.office.box.stores.throttled_problem_logging import ClockJumpDetector, log_for_operator, log_if_slow

log = logging.getLogger("evote.web")
_SLOW_SECONDS: Final = 120.0


@asynccontextmanager
async def publishing(box: BallotBox, *, every: float = 10.0) -> AsyncIterator[None]:
    """Publish ballots on schedule in the background while the context is active; use it in an application's lifespan.

    On exit it waits for a running publication. Several processes may use it at once.

    Args:
        box: The ballot box.
        every: Seconds between checks, and so the longest delay after a sealed publication time.

    Spec: WEB-8
    """
    with logging_file_limit():
        async with anyio.create_task_group() as group:
            group.start_soon(_publish, box, every)
            try:
                yield
            finally:
                group.cancel_scope.cancel()


async def _publish(box: BallotBox, every: float) -> None:
    """Publish ballots on schedule in a loop, logging an error only when it appears or changes."""
    last_error, clock = "", ClockJumpDetector()
    while True:
        clock.check()
        failure = ""
        try:
            with log_if_slow(_SLOW_SECONDS, "The box does not answer. Does a database hang, or a disk?"):
                await run_sync(box.publish)
                await run_sync(box.follow_log)
        except EvoteError as error:  # logged, and tried again
            failure = f"{type(error).__name__} {error.check}".rstrip()
            if isinstance(error, StorageError):
                log_for_operator(error)
        except Exception as error:  # noqa: BLE001 - the service goes on; its text may hold anything
            failure = type(error).__name__
        if failure and failure != last_error:
            log.error("Nothing could be published: %s. It is tried again every %g s.", failure, every)
        elif last_error and not failure:
            log.warning("Publication is working again.")
        last_error = failure
        await anyio.sleep(every)


@contextmanager
def logging_file_limit() -> Iterator[None]:
    """While the context is active, have the asyncio loop log a lack of file descriptors only once a minute.

    Does nothing if the loop has its own exception handler, or if no asyncio loop is running.
    """
    try:
        loop = asyncio.get_running_loop()
    except RuntimeError:
        loop = None
    if loop is None or loop.get_exception_handler() is not None:
        yield
        return
    loop.set_exception_handler(_handle)
    try:
        yield
    finally:
        loop.set_exception_handler(None)


def _handle(loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
    """Log a lack of file descriptors for the operator; pass other errors to asyncio's default handler."""
    error = context.get("exception")
    if isinstance(error, OSError) and error.errno in (EMFILE, ENFILE):
        log_for_operator(
            "No file descriptor is left, so voters wait. Raise the limit of the service (systemd: LimitNOFILE), "
            "and limit connections in the proxy."
        )
    else:
        loop.default_exception_handler(context)

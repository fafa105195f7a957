# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps one ballot publication task for each unfinished election while votes come and go, in every worker."""

from __future__ import annotations

import asyncio
import logging
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Final

from evote.web import logging_file_limit, publishing
from voting_site.elections.mounts import web_api_of
from voting_site.elections.registry import (
    SiteElection,
    close_unused_boxes,
    log_failure,
    unfinished_elections,
)

POLL_SECONDS: Final = 2
"""How often the list of votes is read, and how soon a ballot box that could not be opened is tried again."""
START_SECONDS: Final = 20
"""How long a new worker waits for ballot boxes to open before it serves, so that the first voter need not."""
_CLOSING_SECONDS: Final = 20
"""How often unused ballot boxes are closed."""
log = logging.getLogger("voting_site")


class _Publisher:
    """The task that opens one election's ballot box, and publishes its ballots until it is told to stop."""

    def __init__(self, served: SiteElection) -> None:
        self.has_tried, self.stop = asyncio.Event(), asyncio.Event()
        self.task = asyncio.create_task(self._run(served))

    async def _run(self, served: SiteElection) -> None:
        while not self.stop.is_set():
            try:
                await web_api_of(served)
                self.has_tried.set()
                async with publishing(served.box):
                    await self.stop.wait()
            except Exception as error:  # noqa: BLE001 - whatever it is, the other elections go on
                log_failure(served.vote, error)
                self.has_tried.set()
                await _wait(self.stop, POLL_SECONDS)


class Publishers:
    """The publication tasks of this process."""

    def __init__(self) -> None:
        self.running: dict[SiteElection, _Publisher] = {}
        self._next_closing = time.monotonic()

    async def update(self) -> None:
        """Start a task for each new election, stop those of finished or replaced ones, and close unused boxes."""
        wanted = await asyncio.to_thread(unfinished_elections)
        for served, publisher in list(self.running.items()):
            if served not in wanted:
                publisher.stop.set()
            if publisher.task.done():
                del self.running[served]
        for served in wanted:
            if served not in self.running:
                self.running[served] = _Publisher(served)
        if time.monotonic() >= self._next_closing:
            self._next_closing = time.monotonic() + _CLOSING_SECONDS
            await asyncio.to_thread(close_unused_boxes, set(self.running))

    async def stop(self) -> None:
        """Stop all tasks, and wait for publications that are under way."""
        for publisher in self.running.values():
            publisher.stop.set()
            if not publisher.has_tried.is_set():  # its database may hang
                publisher.task.cancel()
        await asyncio.gather(*(one.task for one in self.running.values()), return_exceptions=True)


@asynccontextmanager
async def publishing_all_votes() -> AsyncIterator[None]:
    """Publish the ballots of every vote on schedule while this context is open."""
    publishers, ending = Publishers(), asyncio.Event()

    async def update() -> None:
        try:
            await publishers.update()
        except Exception as error:  # noqa: BLE001 - the disk may be away for a while
            log.error("The list of votes cannot be read: %s", type(error).__name__)  # noqa: TRY400 - no traceback

    async def follow() -> None:
        while not await _wait(ending, POLL_SECONDS):
            await update()

    with logging_file_limit():
        await update()
        await asyncio.gather(*(_wait(one.has_tried, START_SECONDS) for one in publishers.running.values()))
        following = asyncio.create_task(follow())
        try:
            yield
        finally:
            ending.set()
            await following
            await publishers.stop()


async def _wait(event: asyncio.Event, seconds: float) -> bool:
    """Wait for an event for at most this long, and tell whether it is set."""
    with suppress(TimeoutError):
        await asyncio.wait_for(event.wait(), seconds)
    return event.is_set()

# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps each unfinished election's box open in every worker, and its log read, so that no voter waits for either."""

from __future__ import annotations

import asyncio
import logging
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Final

from anyio import to_thread

from evote.web import logging_file_limit
from evote.web._hosting.file_watch import FileWatch
from voting_site.elections.mounts import web_api_of
from voting_site.elections.registry import (
    SiteElection,
    close_unused_boxes,
    log_failure,
    unfinished_elections,
)
from voting_site.votes import vote_locations

POLL_SECONDS: Final = 2
"""How often the list of votes is read, and how soon a ballot box that could not be opened is tried again."""
START_SECONDS: Final = 20
"""How long a new worker waits for ballot boxes to open before it serves, so that the first voter need not."""
_POLLS_PER_READING: Final = 5
"""While that list is unchanged, the elections are read only at every fifth poll."""
_FOLLOWING_SECONDS: Final = 10
_CLOSING_SECONDS: Final = 20
"""How often unused ballot boxes are closed."""
log = logging.getLogger("voting_site")


class _Follower:
    """The task that opens one election's ballot box, and follows its log until it is cancelled."""

    def __init__(self, served: SiteElection) -> None:
        self.has_tried = asyncio.Event()
        self.task = asyncio.create_task(self._run(served))

    async def _run(self, served: SiteElection) -> None:
        while True:
            try:
                await web_api_of(served)
                self.has_tried.set()
                await to_thread.run_sync(served.box.follow_log)
                await asyncio.sleep(_FOLLOWING_SECONDS)
            except Exception as error:  # noqa: BLE001 - whatever it is, the other elections go on
                log_failure(served.vote, error)
                self.has_tried.set()
                await asyncio.sleep(POLL_SECONDS)


class Followers:
    """The tasks of this process."""

    def __init__(self) -> None:
        self.running: dict[SiteElection, _Follower] = {}
        self._next_closing = time.monotonic()

    async def update(self) -> None:
        """Start a task for each new election, stop those of finished or replaced ones, and close unused boxes."""
        wanted = await asyncio.to_thread(unfinished_elections)
        for served in self.running.keys() - wanted:
            self.running.pop(served).task.cancel()
        for served in wanted:
            if served not in self.running:
                self.running[served] = _Follower(served)
        if time.monotonic() >= self._next_closing:
            self._next_closing = time.monotonic() + _CLOSING_SECONDS
            await asyncio.to_thread(close_unused_boxes, set(self.running))

    async def stop(self) -> None:
        """Stop all tasks."""
        for follower in self.running.values():
            follower.task.cancel()
        await asyncio.gather(*(one.task for one in self.running.values()), return_exceptions=True)


@asynccontextmanager
async def following_logs() -> AsyncIterator[None]:
    """Open the ballot boxes, and follow their logs while this context is open."""
    followers, ending = Followers(), asyncio.Event()

    async def update() -> None:
        try:
            await followers.update()
        except Exception as error:  # noqa: BLE001 - the disk may be away for a while
            log.error("The list of votes cannot be read: %s", type(error).__name__)  # noqa: TRY400 - no traceback

    async def follow() -> None:
        watch, polls = FileWatch(*vote_locations()), 0
        while not await _wait(ending, POLL_SECONDS):
            polls += 1
            if polls % _POLLS_PER_READING == 0 or await asyncio.to_thread(watch.version) is None:
                await update()

    with logging_file_limit():
        await update()
        await asyncio.gather(*(_wait(one.has_tried, START_SECONDS) for one in followers.running.values()))
        following = asyncio.create_task(follow())
        try:
            yield
        finally:
            ending.set()
            await following
            await followers.stop()


async def _wait(event: asyncio.Event, seconds: float) -> bool:
    """Wait for an event for at most this long, and tell whether it is set."""
    with suppress(TimeoutError):
        await asyncio.wait_for(event.wait(), seconds)
    return event.is_set()

# SPDX-License-Identifier: GPL-3.0-or-later
"""Drains the outbox inside the site's processes. Only the one that holds a lock sends, so limits hold for the site."""

from __future__ import annotations

import asyncio
import hashlib
import time
from collections.abc import AsyncIterator, Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import asynccontextmanager, contextmanager
from pathlib import Path
from threading import Event, Thread
from typing import Final

from django.conf import settings
from django.db import connection

from evote.frontend.files import make_folder
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.storage.files import try_lock
from voting_site.mailings.announcements import announce_restores
from voting_site.mailings.proxy_notices import announce_proxy_changes
from voting_site.mailings.scheduling import start_due_mailings
from voting_site.outbox.due_work import is_message_due
from voting_site.outbox.models import EMAIL, TEXT
from voting_site.outbox.queue import POLL_SECONDS, attempt_ended, work_arrived
from voting_site.outbox.reports import collect_bounces
from voting_site.sending.delivery import release_database
from voting_site.sending.dispatcher import IDLE_SECONDS, Dispatcher

SHUTDOWN_SECONDS: Final = 10
_PERIODIC: Final = (
    (start_due_mailings, 2),
    (announce_proxy_changes, 5),
    (announce_restores, 5),
    (collect_bounces, 30),
)


@asynccontextmanager
async def sending_messages() -> AsyncIterator[None]:
    """Send what is queued while this context is open, or stand by to take over from the process that does."""
    stopping = Event()
    thread = Thread(target=_repeat, args=(lambda: _lead(stopping), 1, stopping), daemon=True)
    thread.start()
    try:
        yield
    finally:
        stopping.set()
        work_arrived.set()
        await asyncio.to_thread(thread.join, SHUTDOWN_SECONDS)


def _lead(stopping: Event) -> None:
    with try_lock(_lock_file()) as is_leader, ThreadPoolExecutor(256, "outbox") as pool:
        if not is_leader:
            return

        def wake_for_backlog(_: object) -> None:
            if any(dispatcher.has_backlog for dispatcher in dispatchers):
                work_arrived.set()

        def submit(job: Callable[[], bool | None]) -> Future[bool | None]:
            future = pool.submit(run_job, job)
            future.add_done_callback(wake_for_backlog)
            return future

        for task, seconds in _PERIODIC:
            Thread(target=_repeat, args=(task, seconds, stopping), daemon=True).start()
        dispatchers = [Dispatcher(channel, submit) for channel in (TEXT, EMAIL)]
        while not stopping.is_set():
            work_arrived.clear()
            waits = [POLL_SECONDS]
            for dispatcher in dispatchers:
                with _surviving(stopping):
                    if (wait := dispatcher.step()) is not None and (wait or dispatcher.has_backlog):
                        waits.append(wait)
            release_database()
            if not work_arrived.wait(min(waits)) and len(waits) == 1:
                with _surviving(stopping):
                    _wait_for_work(dispatchers, stopping)
        while any(dispatcher.is_busy for dispatcher in dispatchers):
            time.sleep(0.05)
        for dispatcher in dispatchers:
            dispatcher.close_idle(0)


def _wait_for_work(dispatchers: list[Dispatcher], stopping: Event) -> None:
    """Poll as often as the dispatchers would, but with one query for all that they do."""
    while not (stopping.is_set() or is_message_due()):
        release_database()
        for dispatcher in dispatchers:
            dispatcher.close_idle(IDLE_SECONDS)
        if work_arrived.wait(POLL_SECONDS):
            return


def run_job(job: Callable[[], bool | None]) -> bool | None:
    """Run a dispatcher's job in a thread of the pool, and tell the requests that wait for a message."""
    try:
        return job()
    finally:
        release_database()
        with attempt_ended:
            attempt_ended.notify_all()


def _repeat(task: Callable[[], None], seconds: float, stopping: Event) -> None:
    while not stopping.is_set():
        with _surviving(stopping):
            task()
        release_database()
        stopping.wait(seconds)
    connection.close()


@contextmanager
def _surviving(stopping: Event) -> Iterator[None]:
    try:
        yield
    except Exception as error:  # noqa: BLE001 - the database may be away for a while; the text may hold an address
        log_for_operator(f"The outbox is interrupted: {type(error).__name__}")
        connection.close()
        stopping.wait(1)


def _lock_file() -> Path:
    """Return a file that all processes with this database share. They are on one machine, as an election's are."""
    database = connection.settings_dict
    if connection.vendor == "sqlite":
        return Path(database["NAME"]).with_suffix(".outbox.lock")
    folder: Path = settings.DESK / ".desk" if settings.DESK else settings.ELECTIONS[0] / "private"
    make_folder(folder, mode=0o700)
    return folder / f"outbox-{hashlib.sha256(database['OPTIONS']['service'].encode()).hexdigest()[:8]}.lock"

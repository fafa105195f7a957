# SPDX-License-Identifier: GPL-3.0-or-later
"""An asyncio event loop for a process that gevent has patched."""

from __future__ import annotations

import asyncio
from functools import cache


@cache
def greenlet_loop(_process_id: int) -> asyncio.AbstractEventLoop:
    """Start a process's event loop in a greenlet, and hide it from all others.

    asyncio has one running loop for each system thread, which all greenlets share. The host's views would seem to run
    inside ours, so Django would refuse their queries, and `asyncio.run` would fail.
    """
    import gevent
    import greenlet

    loop = asyncio.new_event_loop()
    runner = gevent.Greenlet(loop.run_forever)
    hidden: asyncio.AbstractEventLoop | None = None

    def on_switch(event: str, origin_and_target: tuple[greenlet.greenlet, greenlet.greenlet]) -> None:
        nonlocal hidden
        if runner in origin_and_target:
            shown, hidden = hidden, asyncio._get_running_loop()  # noqa: SLF001 - asyncio exports it for event loops
            asyncio._set_running_loop(shown)  # noqa: SLF001
        if earlier_trace:
            earlier_trace(event, origin_and_target)

    earlier_trace = greenlet.settrace(on_switch)
    runner.start()
    return loop

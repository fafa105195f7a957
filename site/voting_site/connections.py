# SPDX-License-Identifier: GPL-3.0-or-later
"""How a process that is told to stop takes leave of its connections."""

from __future__ import annotations

import asyncio
from typing import Any, Final

from starlette.types import Message, Receive, Scope, Send
from uvicorn.protocols.http.h11_impl import H11Protocol

GRACE: Final = 2  # seconds for a request to arrive; a silent connection delays the stop by as much


class Connection(H11Protocol):
    """Answers one more request after the process has stopped listening, and says that it is the last.

    uvicorn closes at once every connection whose request it has not read. That loses the request of one just accepted,
    or just reused, and a proxy does not send a POST twice. Its `timeout_lame_duck` only postpones that moment, since
    it goes on accepting until then.
    """

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        app, stopping = self.app, asyncio.Event()

        async def answer(scope: Scope, receive: Receive, send: Send) -> None:
            async def marked(message: Message) -> None:
                if stopping.is_set() and message["type"] == "http.response.start":
                    message = {**message, "headers": [*message.get("headers", ()), (b"connection", b"close")]}
                await send(message)

            await app(scope, receive, marked)

        self.app, self._stopping = answer, stopping

    def shutdown(self) -> None:
        """Close after the next answer, or if no request comes in time."""
        self._stopping.set()
        self.loop.call_later(GRACE, self._give_up)

    def _give_up(self) -> None:
        if not self.transport.is_closing():
            super().shutdown()  # which lets a request under way finish

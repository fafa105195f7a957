# SPDX-License-Identifier: GPL-3.0-or-later
"""Graceful shutdown of HTTP connections, so that a stopping worker loses no request."""

from __future__ import annotations

import asyncio
from typing import Any, Final

from starlette.types import Message, Receive, Scope, Send

from voting_site.serving.http_limits import LimitedConnection

GRACE_SECONDS: Final = 2
"""How long a stopping worker waits for a request on an idle connection."""


class GracefulConnection(LimitedConnection):
    """An HTTP connection that serves one more request during shutdown, with `Connection: close`.

    uvicorn closes at once every connection whose request it has not read. That loses the request of one just accepted,
    or just reused, and a proxy does not send a POST twice. Its `timeout_lame_duck` only postpones that moment, since
    it goes on accepting until then.
    """

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        app, stopping = self.app, asyncio.Event()

        async def wrapped_app(scope: Scope, receive: Receive, send: Send) -> None:
            async def send_with_close(message: Message) -> None:
                if stopping.is_set() and message["type"] == "http.response.start":
                    message = {**message, "headers": [*message.get("headers", ()), (b"connection", b"close")]}
                await send(message)

            await app(scope, receive, send_with_close)

        self.app, self._stopping = wrapped_app, stopping

    def shutdown(self) -> None:
        """Close the connection after the next response, or if no request arrives within the grace time."""
        self._stopping.set()
        self.loop.call_later(GRACE_SECONDS, self._close_if_idle)

    def _close_if_idle(self) -> None:
        if not self.transport.is_closing():
            super().shutdown()  # which lets a request under way finish

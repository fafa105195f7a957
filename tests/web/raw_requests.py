# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests that no HTTP client would send, handed to an application as a server hands them over."""

from __future__ import annotations

from collections.abc import Sequence
from urllib.parse import unquote

import anyio
import httpx
from starlette.types import ASGIApp, Message


class RawRequest:
    """A request of Ada's, whose path is not normalised and whose body arrives in chunks.

    Args:
        end: After the chunks the body is "complete", or the client "stalls", or it "leaves".
        reads_answer: Whether the client of a complete request stays after the answer's head.

    Attributes:
        unread: The chunks that the application had not asked for when it began to answer.
        stalled: Set once the application waits for a chunk that never comes.
    """

    def __init__(
        self,
        method: str,
        path: str,
        chunks: Sequence[bytes] = (),
        *,
        end: str = "complete",
        length: int = 0,
        reads_answer: bool = True,
    ):
        headers = [(b"authorization", b"Bearer ada"), (b"content-type", b"application/json")]
        headers += [(b"content-length", b"%d" % length)] if length else []
        self._scope = {
            "type": "http", "method": method, "path": unquote(path), "raw_path": path.encode(), "query_string": b"",
            "headers": headers,
        }  # fmt: skip
        self._chunks, self._end = list(chunks or [b""]), end
        self._stays = reads_answer and end == "complete"
        self._sent: list[Message] = []
        self._answered, self.stalled = anyio.Event(), anyio.Event()
        self.unread: list[bytes] = []

    def send_to(self, app: ASGIApp) -> httpx.Response | None:
        return anyio.run(self.run, app)

    async def run(self, app: ASGIApp) -> httpx.Response | None:
        """Return the answer, if there is one."""
        await app(self._scope, self._receive, self._send)
        if not self._sent:
            return None
        start, *parts = self._sent
        return httpx.Response(
            start["status"], headers=start["headers"], content=b"".join(one["body"] for one in parts)
        )

    async def _receive(self) -> Message:
        if self._chunks:
            chunk = self._chunks.pop(0)
            return {
                "type": "http.request",
                "body": chunk,
                "more_body": bool(self._chunks) or self._end != "complete",
            }
        if self._end != "leaves":
            self.stalled.set()
            await self._answered.wait()
        return {"type": "http.disconnect"}

    async def _send(self, message: Message) -> None:
        if not self._sent:
            self.unread = self._chunks.copy()
        self._sent.append(message)
        if not self._stays:
            self._answered.set()

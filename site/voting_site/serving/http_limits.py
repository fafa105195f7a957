# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits on an HTTP request that uvicorn has with its parser in Python, but lacks with the faster `httptools`."""

from __future__ import annotations

from typing import Final

from httptools import HttpParserError
from uvicorn.protocols.http.httptools_impl import HttpToolsProtocol

MAX_UNFINISHED_BYTES: Final = 16 << 10
"""How much may have arrived of headers, or of a trailer, whose end has not."""
MAX_PIPELINED: Final = 16


class LimitedConnection(HttpToolsProtocol):
    """An HTTP connection that answers 400 to a request that is endless or ambiguous."""

    _unfinished = 0
    _is_past_headers = False

    def data_received(self, data: bytes) -> None:
        """Parse more bytes. The parser would keep an unfinished header of any length."""
        self._unfinished += len(data)
        super().data_received(data)
        if self._unfinished > MAX_UNFINISHED_BYTES and not self.transport.is_closing():
            self.send_400_response("The request's headers are too long.")

    def on_header(self, name: bytes, value: bytes) -> None:
        """Take a header, but no trailer: that could pass for a header of the proxy's."""
        if not self._is_past_headers:
            super().on_header(name, value)

    def on_headers_complete(self) -> None:
        """Start the request, unless it is refused."""
        self._unfinished, self._is_past_headers = 0, True
        hosts = sum(name == b"host" for name, _ in self.headers)
        if hosts > 1 or (not hosts and self.parser.get_http_version() == "1.1"):
            raise HttpParserError("not one host")
        if self.parser.should_upgrade() and any(
            name in (b"content-length", b"transfer-encoding") and value != b"0"
            for name, value in self.headers
        ):
            raise HttpParserError("the body of an upgrade would be read as another request")
        if len(self.pipeline) >= MAX_PIPELINED:
            raise HttpParserError("too many requests await their answers")
        super().on_headers_complete()

    def on_body(self, body: bytes) -> None:
        """Pass on a part of the body, which the application limits."""
        self._unfinished = 0
        super().on_body(body)

    def on_message_complete(self) -> None:
        """End the request."""
        self._unfinished, self._is_past_headers = 0, False
        super().on_message_complete()


def limit_default_connections() -> None:
    """Give these limits to a site started by `uvicorn voting_site.asgi:application`, as earlier manuals said.

    uvicorn prefers `httptools` once it is installed, and has chosen the class before it imports the application.
    """

    def new(cls: type, *_args: object, **_kwargs: object) -> object:
        return object.__new__(LimitedConnection if cls is HttpToolsProtocol else cls)

    HttpToolsProtocol.__new__ = staticmethod(new)  # type: ignore[assignment]

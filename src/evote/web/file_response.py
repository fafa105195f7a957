# SPDX-License-Identifier: GPL-3.0-or-later
"""Sending a file without holding it in memory."""

from __future__ import annotations

from functools import partial
from io import SEEK_END
from typing import BinaryIO, Final

from starlette.responses import StreamingResponse
from starlette.types import Receive, Scope, Send

_CHUNK: Final = 1 << 16
_MAX_DECLARED_BYTES: Final = 30 << 20
"""A longer file is sent without its length, and so in chunks. Cloud Run refuses any other response above 32 MiB."""


class OpenFileResponse(StreamingResponse):
    """Streams an open file and closes it, even if the client leaves before the first byte."""

    def __init__(self, file: BinaryIO, media_type: str, headers: dict[str, str]) -> None:
        if (length := file.seek(0, SEEK_END)) <= _MAX_DECLARED_BYTES:
            headers = {"Content-Length": str(length), **headers}
        file.seek(0)
        super().__init__(iter(partial(file.read, _CHUNK), b""), media_type=media_type, headers=headers)
        self._file = file

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Send the response."""
        with self._file:
            await super().__call__(scope, receive, send)

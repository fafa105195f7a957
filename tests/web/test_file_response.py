# SPDX-License-Identifier: GPL-3.0-or-later
"""How a file is sent."""

from __future__ import annotations

from io import BytesIO

import httpx
import pytest

from evote.web.file_response import OpenFileResponse
from support.asgi import AsgiTransport

MIB = 1 << 20


@pytest.mark.parametrize(("size", "length"), [(0, "0"), (MIB, str(MIB)), (32 * MIB, None)])
def test_file_of_32_mib_is_sent_whole_without_its_length(size: int, length: str | None) -> None:
    """The server then sends it in chunks. Cloud Run refuses a longer response otherwise."""
    file = BytesIO(bytes(size))
    with httpx.Client(transport=AsgiTransport(OpenFileResponse(file, "application/x-tar", {}))) as client:
        answer = client.get("http://localhost/record.tar")
    assert (len(answer.content), answer.headers.get("Content-Length"), file.closed) == (size, length, True)

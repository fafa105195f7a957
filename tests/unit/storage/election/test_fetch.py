# SPDX-License-Identifier: GPL-3.0-or-later
"""HTTP requests to untrusted servers: size limit, truncation and timeouts."""

from __future__ import annotations

from itertools import count
from types import SimpleNamespace

import pytest

from evote.errors import StorageError
from evote.storage.election import http_fetch
from evote.storage.election.http_fetch import http_request


def _answer(body: bytes, announced: int, status: int = 200):
    def answer(handler) -> None:
        handler.send_response(status)
        handler.send_header("Content-Type", "Text/Plain; charset=utf-8")
        handler.send_header("Content-Length", str(announced))
        handler.end_headers()
        handler.wfile.write(body)

    return answer


@pytest.mark.parametrize("status", [200, 409])
def test_fetch_returns_status_content_type_and_full_body(local_web, status: int) -> None:
    with local_web.answering(_answer(b"twelve bytes", 12, status)) as url:
        answer = http_request(url, 12, 5, b"question")
    assert (answer.status, answer.content_type, answer.body) == (status, "text/plain", b"twelve bytes")


@pytest.mark.parametrize("status", [200, 409])
def test_fetch_of_truncated_response_raises_storage_error(local_web, status: int) -> None:
    """The server was killed while it answered."""
    with local_web.answering(_answer(b"twelve bytes", 13, status)) as url, pytest.raises(StorageError):
        http_request(url, 100, 5)


def test_fetch_of_oversized_response_raises_storage_error(local_web) -> None:
    with local_web.answering(_answer(b"twelve bytes", 12)) as url, pytest.raises(StorageError):
        http_request(url, 11, 5)


def test_fetch_of_too_slow_response_raises_storage_error(local_web, monkeypatch) -> None:
    """Each byte is read on its own, and a second passes with each."""
    monkeypatch.setattr(http_fetch, "_CHUNK", 1)
    monkeypatch.setattr(http_fetch, "time", SimpleNamespace(monotonic=count().__next__))
    with local_web.answering(_answer(b"twelve bytes", 12)) as url:
        assert http_request(url, 100, 12).body == b"twelve bytes"
        with pytest.raises(StorageError, match="too slow"):
            http_request(url, 100, 11)


def test_fetch_from_silent_server_times_out(local_web) -> None:
    local_web.patient = False
    silent = local_web.answering(lambda _: local_web.ended.wait())
    with silent as url, pytest.raises(StorageError, match="timed out"):
        http_request(url, 100, 0.001)


@pytest.mark.parametrize(
    "url", ["{file}", "ftp://x.invalid/y", "x", "{nobody}/", "http://[", "https://\ud800/"]
)
def test_fetch_of_invalid_or_unreachable_url_raises_storage_error(local_web, tmp_path, url: str) -> None:
    (file := tmp_path / "readable").write_text("text")
    with pytest.raises(StorageError):
        http_request(url.format(file=file.as_uri(), nobody=local_web.nobody()), 100, 1)

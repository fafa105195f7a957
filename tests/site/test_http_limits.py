# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's HTTP connection, on a mock of a socket: sizes, ambiguous requests and slow clients."""

from __future__ import annotations

import asyncio
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import MagicMock, Mock

import pytest
import uvicorn
from starlette.requests import Request
from starlette.responses import Response
from uvicorn.protocols.http.httptools_impl import HttpToolsProtocol
from uvicorn.server import ServerState

from evote.web.app import BodyLimits
from support.django_in_process import site_application
from voting_site.serving.graceful_shutdown import GracefulConnection
from voting_site.serving.page_threads import PageThreads

GET, POST = b"GET / HTTP/1.1\r\nHost: a\r\n", b"POST / HTTP/1.1\r\nHost: a\r\n"
CHUNKED = POST + b"Transfer-Encoding: chunked\r\n\r\n"
KIB = b"a" * 1024


async def echo(scope, receive, send) -> None:
    body = await Request(scope, receive).body()
    await Response(body + repr(scope["headers"]).encode())(scope, receive, send)


def in_own_loop(coroutine) -> None:
    with ThreadPoolExecutor(1) as pool:  # a browser test may have left a loop in this thread
        pool.submit(asyncio.run, coroutine).result()


def exchange(*pieces: bytes, app=echo, protocol=GracefulConnection, **options: object) -> tuple[bytes, Mock]:
    """Deliver some pieces one by one; return what was answered, and the transport."""
    transport = Mock(get_extra_info=lambda *_: None, is_closing=lambda: transport.close.called)

    async def deliver() -> None:
        config = uvicorn.Config(app, log_config=None, ws="none", interface="asgi3", **options)
        connection = protocol(config, ServerState(), {})
        connection.connection_made(transport)
        for piece in pieces:
            if not transport.is_closing():
                connection.data_received(piece)
            for _ in range(10):
                await asyncio.sleep(0)
        transport.write, transport.written = (
            Mock(),
            transport.write,
        )  # ending the loop cancels what is unanswered
        transport.was_closed = transport.close.called

    in_own_loop(deliver())
    return b"".join(call.args[0] for call in transport.written.call_args_list), transport


REFUSED = {
    "long address": [b"GET /", *[KIB] * 16],
    "long header": [GET + b"Cookie: ", *[KIB] * 16],
    "many headers": [GET, *[b"A: b\r\n" * 200] * 14],
    "long trailer": [CHUNKED + b"0\r\nA: ", *[KIB] * 17],
    "no host": [b"GET / HTTP/1.1\r\n\r\n"],
    "two hosts": [GET + b"Host: b\r\n\r\n"],
    "two lengths": [POST + b"Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n"],
    "upgrade with a body": [POST + b"Connection: upgrade\r\nUpgrade: h2c\r\nContent-Length: 9\r\n\r\n"],
    "long pipeline": [(GET + b"\r\n") * 20],
}


@pytest.mark.parametrize("name", REFUSED)
def test_endless_or_ambiguous_request_is_refused(name: str) -> None:
    answer, transport = exchange(*REFUSED[name])
    assert (answer[:12], transport.was_closed) == (b"HTTP/1.1 400", True)


def test_header_limit_counts_neither_bodies_nor_earlier_requests() -> None:
    request = [POST + b"Content-Length: 20480\r\nCookie: ", *[KIB] * 15, b"\r\n\r\n", *[KIB] * 20]
    answer, _ = exchange(*request * 2, *REFUSED["long header"])
    assert (answer.count(b"HTTP/1.1 200"), answer.count(b"HTTP/1.1 400")) == (2, 1)


def test_trailer_is_not_taken_for_a_header() -> None:
    answer, _ = exchange(CHUNKED + b"6\r\nballot\r\n0\r\nX-Forwarded-Proto: https\r\n\r\n")
    assert b"ballot" in answer
    assert b"https" not in answer


def test_idle_connection_is_closed() -> None:
    assert not exchange(GET + b"\r\n", timeout_keep_alive=3600)[1].was_closed
    assert exchange(GET + b"\r\n", timeout_keep_alive=0)[1].was_closed


def test_slow_body_is_refused_by_the_web_api() -> None:
    answer, _ = exchange(POST + b"Content-Length: 6\r\n\r\nbal", app=BodyLimits(echo, seconds=0))
    assert answer.startswith(b"HTTP/1.1 408")


def test_unread_upload_stops_the_reading() -> None:
    _, transport = exchange(
        POST + b"Content-Length: 999999\r\n\r\n", KIB * 65, app=lambda _scope, *_: asyncio.Event().wait()
    )
    transport.pause_reading.assert_called_once()


def test_slow_form_holds_no_thread() -> None:
    pages = PageThreads(Mock(), 1)
    pages._executor = Mock()
    exchange(POST + b"Content-Length: 6\r\n\r\nbal", app=pages)
    pages._executor.submit.assert_not_called()


def test_download_is_read_only_as_fast_as_it_is_sent() -> None:
    events, response = [], MagicMock(streaming=True)
    response.__iter__.return_value = (events.append("read") or chunk for chunk in (b"a", b"b"))

    async def send(message) -> None:
        events.append(message.get("body", "head"))

    pages = PageThreads(lambda _, start: start("200 OK", []) or response, 1)
    scope = {"type": "http", "method": "GET", "path": "/", "query_string": b"", "http_version": "1.1"}
    in_own_loop(pages(scope | {"headers": []}, Mock(), send))
    assert events == ["read", "head", b"a", "read", b"b", b""]
    response.close.assert_called_once()


def test_site_started_by_plain_uvicorn_limits_headers_too(django_alone: None) -> None:
    site_application()  # a worker has chosen its protocol before it imports this
    assert exchange(GET + b"\r\n", protocol=HttpToolsProtocol)[0][:12] == b"HTTP/1.1 200"
    assert exchange(*REFUSED["long header"], protocol=HttpToolsProtocol)[0][:12] == b"HTTP/1.1 400"

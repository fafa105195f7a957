# SPDX-License-Identifier: GPL-3.0-or-later
"""RMT-20 over real sockets on loopback: certificates, redirects, proxies, and answers that break HTTP."""

from __future__ import annotations

import datetime as dt
import json
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from evote.errors import CouldNotCheck
from evote.office import RemoteElection
from support.remote_in_process import TOKEN, FileServer

pytestmark = pytest.mark.smoke
STATE = json.dumps(FileServer({}).state).encode()
GOOD = b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(STATE), STATE)


@pytest.fixture
def tls(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> ssl.SSLContext:
    """A server's context, with a self-signed certificate in `site.pem` for localhost and vote.test."""
    for variable in ("SSL_CERT_FILE", "https_proxy", "HTTPS_PROXY", "no_proxy", "NO_PROXY"):
        monkeypatch.delenv(variable, raising=False)
    key, name = Ed25519PrivateKey.generate(), x509.Name.from_rfc4514_string("CN=test")
    since, until = (dt.datetime(year, 1, 1, tzinfo=dt.UTC) for year in (2000, 2200))
    hosts = x509.SubjectAlternativeName([x509.DNSName("localhost"), x509.DNSName("vote.test")])
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, since, until)
    pem = serialization.Encoding.PEM
    (tmp_path / "site.pem").write_bytes(
        builder.add_extension(hosts, critical=False).sign(key, None).public_bytes(pem)
    )
    (tmp_path / "key").write_bytes(
        key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "site.pem", tmp_path / "key")
    return context


@contextmanager
def serving(
    answer: bytes, tls: ssl.SSLContext | None = None, *, as_proxy: bool = False, keeps_alive: bool = False
) -> Iterator[tuple[int, list[Any]]]:
    """Give the same bytes to every request; yield the port, and each request's method, token and client port."""
    seen: list[Any] = []

    class Handler(BaseHTTPRequestHandler):
        def setup(self) -> None:
            if tls and not as_proxy:
                self.request = tls.wrap_socket(self.request, server_side=True)
            super().setup()

        def finish(self) -> None:
            super().finish()
            self.request.close()

        def _note(self) -> None:
            seen.append((self.command, self.headers["Authorization"], self.client_address[1]))

        def do_GET(self) -> None:
            self._note()
            self.wfile.write(answer)
            self.close_connection = not keeps_alive

        def do_CONNECT(self) -> None:  # the proxy is its own destination
            self._note()
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            super().finish()
            self.request = tls.wrap_socket(self.request, server_side=True)
            super().setup()
            self.handle_one_request()

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.handle_error = lambda *_: None
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        try:
            yield server.server_port, seen
        finally:
            server.shutdown()


def stage_at(origin: str, times: int = 1) -> list[str]:
    with RemoteElection(f"{origin}/#{TOKEN}") as election:
        return [election.state().stage for _ in range(times)]


def test_token_is_sent_only_under_a_trusted_certificate_for_the_host(
    tls, tmp_path: Path, monkeypatch
) -> None:
    with serving(GOOD, tls) as (port, seen):
        with pytest.raises(CouldNotCheck, match="SSL_CERT_FILE"):
            stage_at(f"https://localhost:{port}")
        monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "site.pem"))
        with pytest.raises(CouldNotCheck, match="certificate"):
            stage_at(f"https://127.0.0.1:{port}")
        assert seen == []
        assert stage_at(f"https://localhost:{port}") == ["voting"]
    assert seen[0][:2] == ("GET", f"Bearer {TOKEN}")


def test_proxy_gets_a_tunnel_and_not_the_token(tls, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "site.pem"))
    with serving(GOOD, tls, as_proxy=True) as (port, seen):
        monkeypatch.setenv("https_proxy", f"http://127.0.0.1:{port}")
        assert stage_at("https://vote.test") == ["voting"]
    assert [request[:2] for request in seen] == [("CONNECT", None), ("GET", f"Bearer {TOKEN}")]


def test_redirect_is_not_followed() -> None:
    with serving(GOOD) as (target, followed):
        redirect = b"HTTP/1.1 307 Moved\r\nLocation: http://127.0.0.1:%d/v1/state\r\n\r\n" % target
        with serving(redirect) as (port, _), pytest.raises(CouldNotCheck, match="redirects"):
            stage_at(f"http://127.0.0.1:{port}")
    assert followed == []


@pytest.mark.parametrize("keeps_alive", [True, False])
def test_connection_is_reused_and_reopened_when_the_server_has_closed_it(keeps_alive: bool) -> None:
    with serving(GOOD, keeps_alive=keeps_alive) as (port, seen):
        assert stage_at(f"http://127.0.0.1:{port}", 3) == ["voting"] * 3
    assert len({client for *_, client in seen}) == (1 if keeps_alive else 3)


@pytest.mark.parametrize(
    "answer",
    [
        GOOD[:-1],
        b"",
        f"\x1b[2J{TOKEN}\r\n\r\n".encode(),
        b"HTTP/1.1 200 OK\r\n\r\n" + STATE + b" " * (5 << 20),
    ],
    ids=["truncated", "empty", "not HTTP", "too large"],
)
def test_broken_answer_could_not_be_checked_and_is_not_quoted(answer: bytes) -> None:
    with serving(answer) as (port, _), pytest.raises(CouldNotCheck) as raised:
        stage_at(f"http://127.0.0.1:{port}")
    assert TOKEN not in str(raised.value)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The proxies that the voting site has files for: a real nginx and a real Caddy, with TLS."""

from __future__ import annotations

import os
import shutil
import ssl
import subprocess
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

import httpx
import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from playwright.sync_api import Browser, expect

from support.caddy import caddy
from support.ports import reserved_port
from support.site_browser import LARGE, Person, VotingSite, keeping, voting_site
from support.waiting import DEADLINE, wait_until
from voting_site.asset_digests import PACKAGE

pytestmark = pytest.mark.e2e

SHIPPED = PACKAGE / "deployment" / "nginx.conf"
CODE = "/vote/0123456789ab/v1/code/0000-0000-0000"


def certify(folder: Path) -> tuple[Path, Path]:
    """Make a certificate for this machine; return it and its key."""
    key, name = ec.generate_private_key(ec.SECP256R1()), x509.Name([])
    now = datetime.now(UTC)
    certificate = (
        x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number())
        .not_valid_before(now - timedelta(hours=1))
        .not_valid_after(now + timedelta(days=1))
        .add_extension(x509.SubjectAlternativeName([x509.DNSName("localhost")]), critical=True)
        .sign(key, hashes.SHA256())
    )
    places = folder / "certificate.pem", folder / "key.pem"
    places[0].write_bytes(certificate.public_bytes(serialization.Encoding.PEM))
    places[1].write_bytes(
        key.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
    )
    return places


@contextmanager
def proxy(folder: Path, behind: str) -> Iterator[str]:
    """Start nginx with the shipped file before a server; yield its address."""
    program = shutil.which("nginx") or shutil.which("nginx", path="/usr/sbin")
    if program is None:
        missing = pytest.fail if "EVOTE_REQUIRE_BROWSER" in os.environ else pytest.skip
        missing("There is no nginx here (Debian: apt-get install nginx-light).")
    certificate, key = certify(folder)
    port = reserved_port()
    text = SHIPPED.read_text(encoding="utf-8")
    for shipped, here in {
        "server 127.0.0.1:8000": f"server {behind}",
        "server_name vote.example.org": "server_name localhost",
        "rate=5r/s": "rate=1r/m",  # so that a slow machine reaches the limit too
        "listen 80": f"listen 127.0.0.1:{reserved_port()}",
        "listen 443": f"listen 127.0.0.1:{port}",
        "/etc/ssl/vote.example.org.pem": str(certificate),
        "/etc/ssl/private/vote.example.org.key": str(key),
        "/var/log/nginx/vote.log": str(folder / "error.log"),
    }.items():
        assert shipped in text
        text = text.replace(shipped, here)
    (folder / "site.conf").write_text(text, encoding="utf-8")
    places = "".join(
        f"{one}_temp_path {folder / one};" for one in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    )
    main = folder / "nginx.conf"
    main.write_text(
        f"daemon off; pid {folder / 'pid'}; error_log {folder / 'main.log'}; events {{}}\n"
        f"http {{ {places} access_log {folder / 'access.log'}; include {folder / 'site.conf'}; }}\n",
        encoding="utf-8",
    )
    server = subprocess.Popen([program, "-p", folder, "-c", main, "-e", folder / "main.log"])
    try:
        wait_until(lambda: server.poll() is not None or (folder / "pid").exists(), "nginx")
        assert server.poll() is None, (folder / "main.log").read_text()
        yield f"https://localhost:{port}"
    finally:
        server.terminate()
        server.wait()


class Echo(BaseHTTPRequestHandler):
    """A site that answers with what it was told of the client."""

    def do_GET(self) -> None:
        told = (
            f"{self.headers['Cookie']}|{self.headers['X-Forwarded-For']}|{self.headers['X-Forwarded-Proto']}"
        )
        self.send_response(200)
        self.send_header("Content-Length", str(len(told)))
        self.end_headers()
        self.wfile.write(told.encode())

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.do_GET()

    def log_message(self, *_: object) -> None:
        """Say nothing."""


@contextmanager
def caddy_proxy(folder: Path, behind: str) -> Iterator[str]:
    with caddy(folder, port := reserved_port(), behind):
        yield f"https://localhost:{port}"


@pytest.fixture(params=[proxy, caddy_proxy], ids=["nginx", "caddy"])
def echoed(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[httpx.Client]:
    """Ask a site behind the proxy that echoes."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), Echo)
    Thread(target=server.serve_forever, daemon=True).start()
    with request.param(tmp_path, f"127.0.0.1:{server.server_port}") as address:
        cookies = {"sessionid": "a-voter", "django_language": "fr"}
        headers = {"X-Forwarded-For": "192.0.2.1", "X-Forwarded-Proto": "http"}
        with httpx.Client(
            base_url=address, verify=False, cookies=cookies, headers=headers, timeout=DEADLINE
        ) as client:
            yield client
    server.shutdown()
    server.server_close()


def test_proxy_strips_session_cookie_from_ballot_check_routes(echoed: httpx.Client) -> None:
    known = "sessionid=a-voter; django_language=fr|127.0.0.1|https"
    for path in ("/", "/scrutins/", "/proofs", "/vote/0123456789ab/v1/ballot"):
        assert echoed.get(path).text == known
    for path in (
        "/proof/",
        "/proof/offline.html",
        "/r",
        "/attendance/",
        CODE,
        "/vote/0123456789ab/v1/reference",
    ):
        for prefix in ("", "/e/general-meeting"):
            told = echoed.get(prefix + path).text.replace("; text=|", "|")  # nginx adds an empty one
            assert told == "django_language=fr|127.0.0.1|https"


def test_proxy_passes_large_uploads_to_desk_and_trustee_routes(echoed: httpx.Client) -> None:
    for path in ("/office/desk/new/", "/trustee/general-meeting/v1/key"):
        assert echoed.post(path, content=bytes(2 << 20)).status_code == 200


def test_caddy_certificate_verifies_and_its_log_names_no_visitor(tmp_path: Path) -> None:
    class HangsUp(Echo):
        def do_POST(self) -> None:
            self.close_connection = True

    server, port = ThreadingHTTPServer(("127.0.0.1", 0), HangsUp), reserved_port()
    Thread(target=server.serve_forever, daemon=True).start()
    with caddy(tmp_path, port, f"127.0.0.1:{server.server_port}") as authority:
        trusting = ssl.create_default_context(cafile=authority)
        with httpx.Client(base_url=f"https://localhost:{port}", verify=trusting, timeout=DEADLINE) as client:
            assert "max-age" in client.get(CODE).headers["Strict-Transport-Security"]
            assert client.post(CODE).status_code == 502
    server.shutdown()
    server.server_close()
    assert not [word for word in (CODE, "remote_ip") if word in (tmp_path / "caddy.log").read_text()]


@pytest.mark.parametrize("echoed", [proxy], indirect=True, ids=["nginx"])
def test_nginx_rate_limits_tracking_code_lookups_but_not_voting(echoed: httpx.Client) -> None:
    answers = Counter(echoed.get(prefix + CODE).status_code for prefix in ("", "/e/general-meeting") * 50)
    assert set(answers) == {200, 429}
    assert answers[200] >= 51  # the burst
    assert {echoed.get("/scrutins/").status_code for _ in range(100)} == {200}


def test_voting_through_nginx_leaves_no_logs_or_reference_in_browser_profile(
    browser: Browser, tmp_path: Path
) -> None:
    logs = tmp_path / "nginx"
    logs.mkdir()
    with (
        voting_site(tmp_path / "open") as site,
        proxy(logs, site.url.removeprefix("http://")) as address,
    ):
        behind = VotingSite(address, site.folder, site.said)
        device = keeping(browser, tmp_path / "browser", ignore_https_errors=True, **LARGE)
        anna = Person(device, behind, "anna", "en")
        anna.visit("/advice/")
        assert f"begins with {address}/" in anna.page.locator("main p").first.inner_text()
        anna.sign_in()
        anna.click("Vote")
        anna.choose("blank")
        reference = anna.confirm()
        with anna.page.expect_popup() as tab:
            anna.click("Check it now")
        expect(tab.value.get_by_text("The signature is valid")).to_be_visible()
        anna.visit("/proof/")
        anna.write("Tracking code or ballot reference", reference)
        anna.follow("#check button:enabled")
        anna.reads("The signature is valid: the ballot")
        refused = [one.url for one in anna.sent if one.response().status >= 400]
        device.close()
    kept = [path for path in (tmp_path / "browser").rglob("*") if path.is_file()]
    assert any(b"/proof/" in path.read_bytes() for path in kept)  # history, which others may read
    assert not [path for path in kept if reference.encode() in path.read_bytes()]
    assert all("/record/" in url for url in refused)  # the log is the bureau's until the closing
    assert {path.name: path.read_text() for path in logs.glob("*.log") if path.stat().st_size} == {}

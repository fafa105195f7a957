# SPDX-License-Identifier: GPL-3.0-or-later
"""The client certificate for the OpenID provider: against a TLS server that demands it, and when it is unusable."""

from __future__ import annotations

import ssl
from collections.abc import Callable, Iterator
from pathlib import Path
from urllib.parse import parse_qsl

import httpx
import pytest
import time_machine
from cryptography import x509
from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    PrivateFormat,
    load_pem_private_key,
)
from starlette.requests import Request
from starlette.responses import JSONResponse

from support.certificates import loopback_certificate
from support.django_in_process import configured, site_environment
from support.local_site import LocalSite
from support.openid_provider import ISSUER, Crooked, show_identity
from support.site_browser import PEOPLE
from support.site_client import Stranger
from support.site_commands import evote_site
from support.web_api import serve
from voting_site.configuration import SettingError

ANNA = PEOPLE["anna"]


class Recording(Crooked):
    """Notes how the client authenticates."""

    credentials: dict[str, str] | None = None

    async def token(self, request: Request) -> JSONResponse:
        sent = dict(parse_qsl((await request.body()).decode())) | dict(request.headers)
        self.credentials = {
            name: sent[name] for name in ("client_id", "client_secret", "authorization") if name in sent
        }
        return await super().token(request)


def certificate_in(folder: Path) -> Path:
    folder.mkdir()
    return loopback_certificate(folder)


@pytest.fixture
def client(tmp_path: Path) -> Path:
    """A certificate with its key, which also lie apart beside it."""
    both = certificate_in(tmp_path / "client")
    certificate, begin, key = both.read_text(encoding="ascii").partition("-----BEGIN PRIVATE")
    both.with_name("openid.pem").write_text(certificate, encoding="ascii")
    both.with_name("openid-key.pem").write_text(begin + key, encoding="ascii")
    return both


@pytest.fixture
def at_tls_provider(
    provider: Recording, client: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[httpx.Client]:
    """A browser at a provider whose aliases demand the certificate, and whose ordinary endpoints give no token."""
    server = certificate_in(tmp_path / "server")
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(server))
    demanding = {"ssl_cert_reqs": ssl.CERT_REQUIRED, "ssl_ca_certs": str(client)}
    with (
        serve(provider.application(), ssl_certfile=server) as ordinary,
        serve(provider.application(), ssl_certfile=server, **demanding) as mutual,
        httpx.Client(verify=ssl.create_default_context(cafile=server)) as browser,
    ):
        provider.issuer, alias = (url.replace("http:", "https:") for url in (ordinary, mutual))
        provider.userinfo = {"sub": "anna", "SubjectNameID": "anna"}
        provider.metadata = {
            "token_endpoint": f"{provider.issuer}/none",
            "userinfo_endpoint": f"{provider.issuer}/none",
            "mtls_endpoint_aliases": {
                f"{name}_endpoint": f"{alias}/{name}" for name in ("token", "userinfo", "authorization")
            },
        }
        yield browser


@pytest.mark.smoke
@pytest.mark.parametrize("provider", [Recording], indirect=True)
@pytest.mark.parametrize(
    ("auth", "secret"),
    [("", {}), ("client_secret_post", {"client_secret": "of this test"})],
    ids=["alone", "both"],
)
def test_voter_signs_in_at_a_provider_that_demands_the_certificate(
    start_site: Callable[..., LocalSite],
    provider: Recording,
    at_tls_provider: httpx.Client,
    client: Path,
    auth: str,
    secret: dict[str, str],
) -> None:
    provider.changes = {"acr": "eidas1"}
    site = start_site(
        OPENID=provider.issuer,
        OPENID_PROFILE="pro-sante-connect",
        OPENID_DISCOVERY=f"{provider.issuer}/.well-known/openid-configuration",
        OPENID_SECRET="of this test",
        OPENID_AUTH=auth,
        OPENID_CERTIFICATE=str(client.with_name("openid.pem")),
        OPENID_KEY=str(client.with_name("openid-key.pem")),
    )
    anna = show_identity(Stranger(site), at_tls_provider)
    assert anna.fill(number=ANNA["number"]).press("Sign in").text.startswith("Hello Anna")
    assert provider.credentials == {"client_id": "voting-site"} | secret


@pytest.mark.smoke
@pytest.mark.parametrize("provider", [Recording], indirect=True)
def test_certificate_that_the_provider_does_not_know_admits_nobody(
    start_site: Callable[..., LocalSite], provider: Recording, at_tls_provider: httpx.Client, tmp_path: Path
) -> None:
    site = start_site(OPENID=provider.issuer, OPENID_CERTIFICATE=str(certificate_in(tmp_path / "unknown")))
    anna = show_identity(Stranger(site), at_tls_provider)
    assert "Sign in with your voter ID" in anna.text
    assert provider.credentials is None


def problems(folder: Path, **settings: str) -> list[str]:
    with configured(site_environment(folder, OPENID=ISSUER, **settings)):
        from voting_site.sign_in.openid_check import openid_problems

        return list(openid_problems())


def run(command: str, folder: Path, **settings: str) -> str:
    (folder / "settings.toml").touch()
    environment = site_environment(folder, OPENID=ISSUER, ELECTIONS="", DESK=str(folder), **settings)
    return evote_site(command, folder, status=1, **environment)


@pytest.mark.usefixtures("at_provider")
def test_aliases_are_validated_with_a_certificate_and_ignored_without(
    tmp_path: Path, provider: Crooked, client: Path
) -> None:
    assert problems(tmp_path, OPENID_CERTIFICATE=str(client)) == []
    for alias, expected in (("http://id.example.org/", "without TLS"), (7, "no URL for token_endpoint")):
        provider.metadata = {"mtls_endpoint_aliases": {"token_endpoint": alias}}
        (problem,) = problems(tmp_path, OPENID_CERTIFICATE=str(client))
        assert expected in problem
        assert problems(tmp_path, OPENID_SECRET="of this test") == []


@pytest.mark.usefixtures("at_provider")
@pytest.mark.parametrize(
    ("certificate", "key", "expected"),
    [
        ("none.pem", "", "none.pem cannot be read"),
        (".", "", "cannot be read"),
        ("openid.pem", "none.pem", "OPENID_KEY: "),
        ("openid-key.pem", "", "holds no certificate"),
        ("openid.pem", "", "openid.pem holds no such key"),
        ("openid.pem", "another/loopback.pem", "loopback.pem holds no such key"),
        ("openid.pem", "encrypted.pem", "encrypted.pem holds no such key"),
    ],
)
def test_unusable_certificate_gets_one_sentence_at_the_start_and_in_the_check(
    client: Path, certificate: str, key: str, expected: str
) -> None:
    folder = client.parent
    certificate_in(folder / "another")
    private = load_pem_private_key(client.read_bytes(), None)
    encrypted = private.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, BestAvailableEncryption(b"password"))
    (folder / "encrypted.pem").write_bytes(encrypted)
    settings = {"OPENID_CERTIFICATE": certificate, "OPENID_KEY": key}
    (sentence,) = run("serve", folder, **settings).splitlines()
    assert expected in sentence
    checked = run("check", folder, **settings)
    assert f"- {sentence}\n" in checked
    assert "could not be checked" not in checked


@pytest.mark.usefixtures("at_provider")
def test_check_says_when_the_certificate_expires_and_fails_outside_its_validity(client: Path) -> None:
    certificate = x509.load_pem_x509_certificate(client.read_bytes())
    start, end = certificate.not_valid_before_utc, certificate.not_valid_after_utc
    for moment, expected in (
        (start.timestamp() - 1, f"\n- OPENID_CERTIFICATE is not valid before {start:%Y-%m-%d %H:%M} UTC."),
        (end.timestamp() - 1, f"\nOPENID_CERTIFICATE expires on {end:%Y-%m-%d %H:%M} UTC."),
        (end.timestamp() + 1, f"\n- OPENID_CERTIFICATE expired on {end:%Y-%m-%d %H:%M} UTC"),
    ):
        with time_machine.travel(moment, tick=False):
            checked = run("check", client.parent, OPENID_CERTIFICATE=client.name)
        assert expected in checked
        assert checked.count("OPENID_CERTIFICATE") == 1


@pytest.mark.parametrize("settings", [{"OPENID_AUTH": "tls_client_auth"}, {"OPENID_KEY": "openid-key.pem"}])
def test_setting_that_needs_a_certificate_is_refused_without_one(
    tmp_path: Path, settings: dict[str, str]
) -> None:
    with pytest.raises(SettingError, match="OPENID_CERTIFICATE is missing"):
        problems(tmp_path, **settings)

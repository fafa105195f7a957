# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the OpenID settings with what the provider publishes, for `evote-site check`."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from django.conf import settings
from joserfc.jwk import KeySet

from evote.cli.terminal.i18n import translated
from voting_site.configuration import SettingError
from voting_site.sign_in.openid_client import (
    OPTIONAL_URLS,
    REQUIRED_URLS,
    IdentityNotConfirmed,
    RelyingParty,
    failure_reason,
)
from voting_site.sign_in.openid_settings import TLS_CLIENT_AUTH
from voting_site.sign_in.provider_circuit_breaker import ExternalService

TIMEOUT_SECONDS = 20
_TLS_OR_LOOPBACK = re.compile(r"https://|http://(localhost|127\.0\.0\.1|\[::1\])(:[0-9]+)?(/|$)")


def openid_problems() -> Iterator[str]:
    """Fetch the provider's discovery document and signing keys, and yield a sentence for each problem.

    The client's credentials and registered URLs are not checked: that takes a user's sign-in.
    """
    if not settings.OPENID:
        return
    client, service = RelyingParty(), ExternalService(at_once=1, seconds=TIMEOUT_SECONDS)
    yield from _setting_problems()
    if problem := certificate_problem():
        yield problem
        return  # every request would fail for the same reason
    url = settings.OPENID_DISCOVERY
    try:
        document = service.call(client.load_server_metadata)
        yield from _document_problems(document, pkce=client.profile.pkce)
        url = document["jwks_uri"]
        KeySet.import_key_set(service.call(client.fetch_jwk_set))
    except IdentityNotConfirmed as error:
        yield translated("The identity provider cannot be used: {error} ({url}).", error=error, url=url)
    except Exception as error:  # noqa: BLE001 - a provider's response can cause any error
        yield translated(
            "The identity provider could not be checked: reading {url} failed with {reason}.",
            url=url,
            reason=failure_reason(error),
        )


def _setting_problems() -> Iterator[str]:
    if not settings.OPENID_SECRET and settings.OPENID_AUTH not in ("none", TLS_CLIENT_AUTH):
        yield translated("OPENID_SECRET is empty.")
    if "openid" not in settings.OPENID_SCOPE.split():
        yield translated("OPENID_SCOPE must include openid.")


def certificate_problem() -> str:
    """Return why this server's client certificate cannot be used now; nothing if it can, or if there is none."""
    if not settings.OPENID_CERTIFICATE:
        return ""
    try:
        is_valid, sentence = settings.OPENID_CERTIFICATE.validity()
    except SettingError as error:
        return str(error)
    return "" if is_valid else str(sentence)


def certificate_advice() -> Iterator[str]:
    """Say when a usable client certificate expires."""
    if settings.OPENID_CERTIFICATE and not certificate_problem():
        yield settings.OPENID_CERTIFICATE.validity()[1]


def _document_problems(document: dict[str, Any], *, pkce: bool) -> Iterator[str]:
    urls = [settings.OPENID_DISCOVERY, *filter(None, map(document.get, REQUIRED_URLS + OPTIONAL_URLS))]
    if exposed := [url for url in urls if not _TLS_OR_LOOPBACK.match(url)]:
        yield translated("The identity provider is reached without TLS at {url}.", url=exposed[0])
    # Scopes, claims and levels are not compared: providers list only some of those that they support.
    needs = [
        ("response_types_supported", "code", translated("the authorization code flow")),
        (
            "token_endpoint_auth_methods_supported",
            settings.OPENID_AUTH,
            f"{settings.OPENID_AUTH} (OPENID_AUTH)",
        ),
    ]
    if pkce:
        needs.append(("code_challenge_methods_supported", "S256", translated("PKCE with S256")))
    for name, value, feature in needs:
        if isinstance(offered := document.get(name), list) and value not in offered:
            yield translated("The identity provider does not offer {feature}.", feature=feature)

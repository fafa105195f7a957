# SPDX-License-Identifier: GPL-3.0-or-later
"""The OpenID Connect relying party: discovery, the authorization request, and verification of the answer.

The provider must authenticate the user afresh and report when it did, because a colleague may still be signed in
there on the same computer. Where its profile says that it cannot, the caller must confirm the identity otherwise.
"""

from __future__ import annotations

import re
import secrets
import time
from typing import Any

from authlib.common.errors import AuthlibBaseError
from authlib.common.urls import add_params_to_uri
from authlib.integrations.django_client import DjangoIntegration, DjangoOAuth2App
from authlib.integrations.requests_client import OAuth2Session
from django.conf import settings
from requests import HTTPError, Response

from voting_site.sign_in.openid_settings import PROFILES, TLS_CLIENT_AUTH, Claims

CLOCK_TOLERANCE_SECONDS = 5
MAX_RESPONSE_BYTES = 1 << 20
MAX_CLAIM_LENGTH = 255
REQUIRED_URLS = ("issuer", "authorization_endpoint", "token_endpoint", "jwks_uri")
OPTIONAL_URLS = ("userinfo_endpoint", "end_session_endpoint")
_CALLED_DIRECTLY = ("token_endpoint", "userinfo_endpoint", "jwks_uri")


class IdentityNotConfirmed(Exception):
    """The provider's response does not establish the user's identity. The message says why, and names nobody."""


def error_codes(error: object, description: object) -> str:
    """Return an OAuth error code, with Entra ID's or ProConnect's own. The rest of a description may name the user."""
    code = re.fullmatch("[A-Za-z_]{1,50}", str(error))
    own_codes = re.findall(r"\b(?:AADSTS[0-9]{5,8}|Y[0-9A-F]{6})\b", f"{error} {description}")
    return " ".join([code[0] if code else "no standard error code", *own_codes[:1]])


def failure_reason(error: Exception) -> str:
    """Return why a call to the provider failed, without secrets or personal data."""
    if isinstance(error, IdentityNotConfirmed):
        return str(error)
    if isinstance(error, AuthlibBaseError):
        return f"{type(error).__name__}, {error_codes(error.error, error.description)}"
    if isinstance(error, HTTPError) and error.response is not None:
        return f"HTTP status {error.response.status_code}"
    return type(error).__name__


def _read_within_limit(response: Response, **_: object) -> None:
    body = bytearray()
    for chunk in response.iter_content(1 << 16):
        body += chunk
        if len(body) > MAX_RESPONSE_BYTES:
            response.close()
            raise IdentityNotConfirmed("its response is larger than 1 MiB")
    response._content = bytes(body)  # noqa: SLF001 - requests has no size limit


class _Session(OAuth2Session):
    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self.default_timeout = 10
        self.hooks["response"].append(_read_within_limit)
        if certificate := settings.OPENID_CERTIFICATE:
            self.cert = (str(certificate.file), str(certificate.key_file))


class RelyingParty(DjangoOAuth2App):
    """Authlib's client for the configured provider. Any method may contact the provider, and raise any error."""

    client_cls = _Session

    def __init__(self) -> None:
        self.profile = PROFILES[settings.OPENID_PROFILE]
        # With a certificate, the request itself holds only the client's id (RFC 8705, section 2).
        auth_method = "none" if settings.OPENID_AUTH == TLS_CLIENT_AUTH else settings.OPENID_AUTH
        super().__init__(
            DjangoIntegration("provider"),
            client_id=settings.OPENID_CLIENT,
            client_secret=settings.OPENID_SECRET,
            client_kwargs={
                "token_endpoint_auth_method": auth_method,
                "code_challenge_method": "S256" if self.profile.pkce else None,
            },
        )

    def load_server_metadata(self) -> dict[str, Any]:
        """Return the discovery document, which is fetched and validated on first use."""
        metadata: dict[str, Any] = self.server_metadata
        if not metadata:
            with _Session() as session:
                response = session.request("GET", settings.OPENID_DISCOVERY, withhold_token=True)
            response.raise_for_status()
            metadata.update(_parse_discovery(response))
        return metadata

    def authorization_request(self, callback_url: str, state: str, claim: str) -> dict[str, Any]:
        """Return the `url` at which the user proves `claim`, with the secrets that `exchange_code` needs."""
        scope = settings.OPENID_SCOPE.split()
        if claim == "email" and "email" not in scope:
            scope.append("email")
        request = self.create_authorization_url(
            callback_url,
            state=state,
            nonce=secrets.token_hex(16),  # ProConnect wants 32 characters
            scope=" ".join(scope),
            **self.profile.parameters,
            **({"acr_values": settings.OPENID_ACR} if settings.OPENID_ACR else {}),
        )
        return {**request, "back": callback_url, "time": time.time()}

    def exchange_code(self, code: str, request: dict[str, Any], claim: str, home: str) -> tuple[str, str]:
        """Exchange an authorization code for a verified ID token; return the value of `claim` and the sign-out URL.

        The URL is the provider's and leads back to `home`. It is empty if the provider has none.
        """
        metadata = self.load_server_metadata()
        token = self.fetch_access_token(
            request["back"], code=code, code_verifier=request.get("code_verifier")
        )
        issuers: dict[str, Any] = {"iss": {"values": [metadata["issuer"], *self.profile.issuer_aliases]}}
        claims = self.parse_id_token(token, nonce=request["nonce"], claims_options=issuers)
        if not claims:
            raise IdentityNotConfirmed("it sent no ID token")
        self._verify_authentication(claims, request["time"])
        end = metadata.get("end_session_endpoint")
        hint = {"id_token_hint": token["id_token"], "post_logout_redirect_uri": home}
        return self._claim_value(claim, claims, token), add_params_to_uri(end, hint) if end else ""

    def _verify_authentication(self, claims: Claims, started: float) -> None:
        audience = claims["aud"]
        if settings.OPENID_CLIENT not in ([audience] if isinstance(audience, str) else audience):
            raise IdentityNotConfirmed("the ID token is for another client")
        if settings.OPENID_ACR and claims.get("acr") not in settings.OPENID_ACR.split():
            raise IdentityNotConfirmed("the authentication level is not one of OPENID_ACR")
        if not self.profile.reauthenticates:
            return
        if "auth_time" not in claims:
            raise IdentityNotConfirmed("the ID token lacks the claim auth_time")
        auth_age = claims["iat"] - claims["auth_time"]  # compare durations: the two clocks may differ
        if auth_age > time.time() - started + CLOCK_TOLERANCE_SECONDS:
            raise IdentityNotConfirmed("it reused an earlier session")

    def _claim_value(self, name: str, claims: Claims, token: dict[str, Any]) -> str:
        """Return a claim from the ID token or else from UserInfo. An address and its verification come from one."""
        incomplete = name not in claims or (name == "email" and self.profile.email_verified(claims) is None)
        if incomplete and self.server_metadata.get("userinfo_endpoint"):
            user_claims = self.userinfo(token=token)
            if user_claims["sub"] != claims["sub"]:
                raise IdentityNotConfirmed("UserInfo describes another user than the ID token")
            claims = user_claims if name in user_claims else claims
        value = str(claims[name]) if type(claims.get(name)) in (str, int) else ""
        if not 0 < len(value) <= MAX_CLAIM_LENGTH or not value.isprintable():
            raise IdentityNotConfirmed(f"the claim {name} is missing or malformed")
        if name == "email":
            verified = self.profile.email_verified(claims)
            # By naming this claim, the administrator vouches for a provider that does not say.
            if not (settings.OPENID_CLAIM == "email" if verified is None else verified):
                raise IdentityNotConfirmed("it does not report the email address as verified")
        return value


def _parse_discovery(response: Response) -> dict[str, Any]:
    try:
        document = response.json()
    except ValueError:
        document = None
    if not isinstance(document, dict):
        raise IdentityNotConfirmed("the discovery document is not a JSON object")
    if settings.OPENID_CERTIFICATE and isinstance(aliases := document.get("mtls_endpoint_aliases"), dict):
        # RFC 8705, section 5. The voter's browser has no certificate, so its endpoints stay.
        document |= {name: aliases[name] for name in _CALLED_DIRECTLY if name in aliases}
    for name in (*REQUIRED_URLS, *filter(document.get, OPTIONAL_URLS)):
        if not re.fullmatch("https?://[!-~]{1,500}", str(document.get(name))):
            raise IdentityNotConfirmed(f"the discovery document has no URL for {name}")
    if document["issuer"].rstrip("/") != settings.OPENID.rstrip("/"):
        raise IdentityNotConfirmed(f"its issuer is {document['issuer']}, which differs from OPENID")
    return document

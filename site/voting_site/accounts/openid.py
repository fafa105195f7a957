# SPDX-License-Identifier: GPL-3.0-or-later
"""Sign-in through OpenID Connect, after which the voter still enters their professional number.

The provider must authenticate the user afresh and report when it did, because a colleague may still be signed in
there on the same computer.
"""

from __future__ import annotations

import logging
import re
import secrets
import time
from typing import Any
from urllib.parse import urlencode

from authlib.integrations.django_client import OAuth
from django.conf import settings
from django.db import connection
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.views.decorators.http import require_GET, require_http_methods
from requests import RequestException

from voting_site.accounts.models import vote_accounts
from voting_site.accounts.provider_circuit_breaker import ExternalService
from voting_site.accounts.views import (
    LOGOUT_URL_KEY,
    accept_identity,
    provider_state,
    redirect_off_site,
    sign_out_previous_user,
)

log = logging.getLogger("voting_site")
CALLBACK_PATH = "/sign-in/openid/back/"
"""At the root for every vote, because the provider accepts only the address that is registered with it."""
CLOCK_TOLERANCE_SECONDS = 5
oauth = OAuth()
oauth.register(
    "provider",
    client_id=settings.OPENID_CLIENT,
    client_secret=settings.OPENID_SECRET,
    server_metadata_url=settings.OPENID_DISCOVERY or f"{settings.OPENID}/.well-known/openid-configuration",
    **({"issuer": settings.OPENID} if settings.OPENID_DISCOVERY else {}),  # else that address implies it
    client_kwargs={
        "scope": settings.OPENID_SCOPE,
        "token_endpoint_auth_method": settings.OPENID_AUTH,
        "code_challenge_method": "S256",
        "default_timeout": 10,
    },
)
service = ExternalService(at_once=6, seconds=5)  # at most 6 of the 16 threads that serve pages


class IdentityNotConfirmed(Exception):
    """The OpenID provider's response does not establish the user's identity."""


class WrongAudience(IdentityNotConfirmed):
    """The OpenID ID token was issued for another client than this site."""


class WrongAssuranceLevel(IdentityNotConfirmed):
    """The OpenID ID token's authentication level (`acr`) is not one that the setting OPENID_ACR accepts."""


class MissingClaim(IdentityNotConfirmed):
    """The OpenID provider did not return the claim that identifies the user's account (the setting OPENID_CLAIM)."""


class MissingAuthTime(IdentityNotConfirmed):
    """The OpenID ID token does not say when the user authenticated: it has no `auth_time` claim."""


class StaleAuthentication(IdentityNotConfirmed):
    """The OpenID provider reused an earlier session instead of authenticating the user afresh."""


@require_http_methods(["GET", "POST"])
def begin(request: HttpRequest) -> HttpResponse:
    """On POST, start an OpenID sign-in and send the voter to the provider; on GET, redirect to the sign-in page."""
    if not settings.OPENID:
        raise Http404
    if request.method == "GET":
        return redirect("sign-in")
    sign_out_previous_user(request)
    callback_url = request.build_absolute_uri(CALLBACK_PATH)
    try:
        auth_request = call_provider(
            _authorization_request, callback_url, provider_state(secrets.token_urlsafe(24))
        )
    except IdentityNotConfirmed:
        return _failed()
    except TimeoutError:
        return _failed("silent")
    request.session[f"openid {auth_request['state']}"] = {
        **auth_request,
        "back": callback_url,
        "time": time.time(),
    }
    return redirect_off_site(request, auth_request["url"])


@require_GET
def callback(request: HttpRequest) -> HttpResponse:
    """Handle the redirect back from the OpenID provider: verify the ID token, then ask for the professional number."""
    auth_request = request.session.pop(f"openid {request.GET.get('state')}", None)
    if auth_request is None or "code" not in request.GET:
        return _failed()
    try:
        subject, logout_url = call_provider(_exchange_code, request.GET["code"], auth_request)
    except IdentityNotConfirmed:
        return _failed()
    except TimeoutError:
        return _failed("silent")
    request.session[LOGOUT_URL_KEY] = logout_url
    rpps = re.fullmatch("8([0-9]{11})", subject) if settings.PRO_SANTE_CONNECT else None
    if rpps and not vote_accounts().filter(openid_subject=subject).exists():
        return accept_identity(request, "rpps", rpps[1])  # so the table of accounts needs no column openid
    return accept_identity(request, "openid_subject", subject)


def _failed(how: str = "1") -> HttpResponse:
    return redirect(f"{reverse('sign-in')}?failed={how}")


def call_provider(function: Any, *args: object) -> Any:
    """Run a function that contacts the OpenID provider, with a timeout.

    Raises:
        TimeoutError: The provider is unreachable, or timed out recently.
        IdentityNotConfirmed: Its response is invalid.
    """
    if service.is_unresponsive:
        raise TimeoutError
    connection.close()  # return the database connection to the small pool while waiting
    try:
        return service.call(function, *args)
    except Exception as error:  # noqa: BLE001 - a provider's response can cause any error
        log.error("The identity provider: %s", type(error).__name__)  # noqa: TRY400 - no traceback
        unreachable = isinstance(error, (TimeoutError, RequestException))
        raise (TimeoutError if unreachable else IdentityNotConfirmed) from None


def _authorization_request(callback_url: str, state: str) -> dict[str, Any]:
    level = {"acr_values": settings.OPENID_ACR} if settings.OPENID_ACR else {}
    return oauth.provider.create_authorization_url(
        callback_url, state=state, prompt="login", max_age="0", **level
    )


def _subject(claims: dict[str, Any], token: dict[str, Any]) -> str:
    """Return the OpenID claim that identifies the voter's account, after checking the authentication level.

    The claim comes from the ID token, or else from the provider's UserInfo endpoint.
    """
    if settings.OPENID_ACR and claims.get("acr") not in settings.OPENID_ACR.split():
        raise WrongAssuranceLevel
    user_claims = claims if settings.OPENID_CLAIM in claims else oauth.provider.userinfo(token=token)
    if user_claims["sub"] != claims["sub"] or not user_claims.get(settings.OPENID_CLAIM):
        raise MissingClaim
    return str(user_claims[settings.OPENID_CLAIM])


def _exchange_code(code: str, auth_request: dict[str, Any]) -> tuple[str, str]:
    """Exchange an OpenID authorization code for a verified ID token; return the user's id and the sign-out URL.

    The id is the claim named by the setting OPENID_CLAIM. The URL is the provider's, and empty if it has none.
    """
    provider = oauth.provider
    token = provider.fetch_access_token(
        auth_request["back"], code=code, code_verifier=auth_request["code_verifier"]
    )
    claims = provider.parse_id_token(token, nonce=auth_request["nonce"])
    if not claims:
        raise IdentityNotConfirmed
    audience = claims["aud"]
    if settings.OPENID_CLIENT not in ([audience] if isinstance(audience, str) else audience):
        raise WrongAudience
    if "auth_time" not in claims:
        raise MissingAuthTime
    auth_age = claims["iat"] - claims["auth_time"]  # compare durations: the two clocks may differ
    if auth_age > time.time() - auth_request["time"] + CLOCK_TOLERANCE_SECONDS:
        raise StaleAuthentication
    end = provider.load_server_metadata().get("end_session_endpoint")
    home = auth_request["back"].removesuffix(CALLBACK_PATH) + "/"
    hint = {"id_token_hint": token["id_token"], "post_logout_redirect_uri": home}
    return _subject(claims, token), f"{end}{'&' if '?' in end else '?'}{urlencode(hint)}" if end else ""

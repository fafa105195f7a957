# SPDX-License-Identifier: GPL-3.0-or-later
"""Views for signing in through OpenID Connect, after which the voter still enters their professional number."""

from __future__ import annotations

import logging
import secrets
from collections.abc import Callable

from django.conf import settings
from django.db import connection
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.views.decorators.http import require_GET, require_http_methods
from requests import RequestException

from voting_site.sign_in.openid_client import IdentityNotConfirmed, RelyingParty, error_codes, failure_reason
from voting_site.sign_in.openid_matching import NoMatchingAccount, account_lookup, identifying_claim
from voting_site.sign_in.provider_circuit_breaker import ExternalService, Result
from voting_site.sign_in.views import (
    LOGOUT_URL_KEY,
    accept_identity,
    provider_state,
    redirect_off_site,
    sign_out_previous_user,
)

log = logging.getLogger("voting_site")
CALLBACK_PATH = "/sign-in/openid/back/"
"""At the root for every vote, because the provider accepts only the address that is registered with it."""
oauth = RelyingParty()
service = ExternalService(at_once=6, seconds=5)  # at most 6 of the 16 threads that serve pages


@require_http_methods(["GET", "POST"])
def begin(request: HttpRequest) -> HttpResponse:
    """On POST, start an OpenID sign-in and send the voter to the provider; on GET, redirect to the sign-in page."""
    if not settings.OPENID:
        raise Http404
    if request.method == "GET":
        return redirect("sign-in")
    sign_out_previous_user(request)
    callback_url, state = request.build_absolute_uri(CALLBACK_PATH), provider_state(secrets.token_hex(16))
    try:
        auth_request = call_provider(oauth.authorization_request, callback_url, state, identifying_claim())
    except IdentityNotConfirmed:
        return _failed()
    except TimeoutError:
        return _failed("silent")
    request.session[f"openid {state}"] = auth_request
    return redirect_off_site(request, auth_request["url"])


@require_GET
def callback(request: HttpRequest) -> HttpResponse:
    """Handle the redirect back from the OpenID provider: verify the ID token, then ask for the professional number."""
    query = request.GET
    auth_request = request.session.pop(f"openid {query.get('state')}", None)
    if auth_request is None:
        return _failed()
    if "code" not in query:
        _log_failure(error_codes(query.get("error", ""), query.get("error_description")))
        return _failed()
    claim, home = identifying_claim(), request.build_absolute_uri("/")
    try:
        value, logout_url = call_provider(oauth.exchange_code, query["code"], auth_request, claim, home)
        request.session[LOGOUT_URL_KEY] = logout_url
        return accept_identity(
            request, *account_lookup(claim, value), needs_code=not oauth.profile.reauthenticates
        )
    except IdentityNotConfirmed:
        return _failed()
    except TimeoutError:
        return _failed("silent")
    except NoMatchingAccount as error:
        _log_failure(str(error))
        return _failed("unmatched")


def _failed(how: str = "1") -> HttpResponse:
    return redirect(f"{reverse('sign-in')}?failed={how}")


def _log_failure(reason: str) -> None:
    log.error("The identity provider: %s", reason)


def call_provider(function: Callable[..., Result], *args: object) -> Result:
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
        _log_failure(failure_reason(error))
        unreachable = isinstance(error, (TimeoutError, RequestException))
        raise (TimeoutError if unreachable else IdentityNotConfirmed) from None

# SPDX-License-Identifier: GPL-3.0-or-later
"""Signing in with a health professional's identity (OpenID Connect), completed by the professional number.

The provider must ask anew who it is, and say when it did: a colleague may still be signed in there on this computer.
"""

from __future__ import annotations

import logging
import re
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

from voting_site.accounts.external_services import Outside
from voting_site.accounts.models import Account
from voting_site.accounts.views import LEAVE, forget_last_voter, onward, proven

log = logging.getLogger("voting_site")
FAILED, SILENT = "/sign-in/?failed=1", "/sign-in/?failed=silent"
ROUNDING = 5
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
service = Outside(at_once=6, seconds=5)  # of the 16 threads that answer voters


class NotConfirmed(Exception):
    """The provider does not say who it is."""


class OfAnotherSite(NotConfirmed):
    """It says so to somebody else."""


class OtherLevel(NotConfirmed):
    """It does not confirm a level of OPENID_ACR."""


class NoSuchClaim(NotConfirmed):
    """It does not tell the OPENID_CLAIM of this person."""


class NoAuthTime(NotConfirmed):
    """It does not say when it asked."""


class SignedInBefore(NotConfirmed):
    """It did not ask anew."""


@require_http_methods(["GET", "POST"])
def begin(request: HttpRequest) -> HttpResponse:
    """Send the voter to the provider; from a link elsewhere, to the page with the button."""
    if not settings.OPENID:
        raise Http404
    if request.method == "GET":
        return redirect("sign-in")
    forget_last_voter(request)
    back = request.build_absolute_uri(reverse("openid-back"))
    try:
        asked = ask(_address, back)
    except NotConfirmed:
        return redirect(FAILED)
    except TimeoutError:
        return redirect(SILENT)
    request.session[f"openid {asked['state']}"] = {**asked, "back": back, "time": time.time()}
    return onward(request, asked["url"])


@require_GET
def back(request: HttpRequest) -> HttpResponse:
    """Take the voter back."""
    asked = request.session.pop(f"openid {request.GET.get('state')}", None)
    if asked is None or "code" not in request.GET:
        return redirect(FAILED)
    try:
        subject, leave = ask(_identity, request.GET["code"], asked)
    except NotConfirmed:
        return redirect(FAILED)
    except TimeoutError:
        return redirect(SILENT)
    request.session[LEAVE] = leave
    rpps = re.fullmatch("8([0-9]{11})", subject) if settings.PRO_SANTE_CONNECT else None
    if rpps and not Account.objects.filter(openid_subject=subject).exists():
        return proven(request, "rpps", rpps[1])  # so the table of accounts needs no column openid
    return proven(request, "openid_subject", subject)


def ask(call: Any, *given: object) -> Any:
    """Ask the provider.

    Raises:
        TimeoutError: It cannot be reached, or was silent some seconds ago.
        NotConfirmed: It answers something else than what was asked for.
    """
    if service.silent:
        raise TimeoutError
    connection.close()  # others need it, and there are few
    try:
        return service.ask(call, *given)
    except Exception as error:  # noqa: BLE001 - whatever its answer leads to
        log.error("The identity provider: %s", type(error).__name__)  # noqa: TRY400 - no traceback
        away = isinstance(error, (TimeoutError, RequestException))
        raise (TimeoutError if away else NotConfirmed) from None


def _address(back: str) -> dict[str, Any]:
    level = {"acr_values": settings.OPENID_ACR} if settings.OPENID_ACR else {}
    return oauth.provider.create_authorization_url(back, prompt="login", max_age="0", **level)


def _subject(claims: dict[str, Any], token: dict[str, Any]) -> str:
    """Return the name by which accounts know an identity: from the ID token, else from what the provider adds."""
    if settings.OPENID_ACR and claims.get("acr") not in settings.OPENID_ACR.split():
        raise OtherLevel
    told = claims if settings.OPENID_CLAIM in claims else oauth.provider.userinfo(token=token)
    if told["sub"] != claims["sub"] or not told.get(settings.OPENID_CLAIM):
        raise NoSuchClaim
    return str(told[settings.OPENID_CLAIM])


def _identity(code: str, asked: dict[str, Any]) -> tuple[str, str]:
    """Return whose identity a code stands for, and where the browser is signed out of it, if the provider tells."""
    provider = oauth.provider
    token = provider.fetch_access_token(asked["back"], code=code, code_verifier=asked["code_verifier"])
    claims = provider.parse_id_token(token, nonce=asked["nonce"])
    if not claims:
        raise NotConfirmed
    audience = claims["aud"]
    if settings.OPENID_CLIENT not in ([audience] if isinstance(audience, str) else audience):
        raise OfAnotherSite
    if "auth_time" not in claims:
        raise NoAuthTime
    ago = claims["iat"] - claims["auth_time"]  # by the provider's clock; what it is compared with, by ours
    if ago > time.time() - asked["time"] + ROUNDING:
        raise SignedInBefore
    end = provider.load_server_metadata().get("end_session_endpoint")
    home = asked["back"].removesuffix(reverse("openid-back")) + "/"
    hint = {"id_token_hint": token["id_token"], "post_logout_redirect_uri": home}
    return _subject(claims, token), f"{end}{'&' if '?' in end else '?'}{urlencode(hint)}" if end else ""

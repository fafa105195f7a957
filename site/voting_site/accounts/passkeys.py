# SPDX-License-Identifier: GPL-3.0-or-later
"""Passkeys (WebAuthn). A voter who is signed in adds one; it then replaces the identifier and the sign-in code."""

from __future__ import annotations

import json
import time
from typing import Any

from django.conf import settings
from django.contrib.auth.decorators import login_required
from django.db import IntegrityError, transaction
from django.http import Http404, HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import get_object_or_404, redirect
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext as _
from django.views.decorators.http import require_POST
from fido2.server import Fido2Server, reject_cross_origin
from fido2.webauthn import (
    AttestedCredentialData,
    AuthenticationResponse,
    PublicKeyCredentialRpEntity,
    PublicKeyCredentialUserEntity,
    ResidentKeyRequirement,
    UserVerificationRequirement,
)

from voting_site.accounts.messaging import send_notice
from voting_site.accounts.models import Account, Passkey
from voting_site.accounts.views import forget_last_voter, proven
from voting_site.configured_texts import assistance

MOST = 10
LIFE = 300  # seconds of a challenge
VERIFIED = UserVerificationRequirement.REQUIRED


def _server() -> Fido2Server:
    if settings.KIOSK:  # its next voter could use the last one's passkey
        raise Http404
    host = settings.HOST.partition(":")[0]
    return Fido2Server(
        PublicKeyCredentialRpEntity(name=settings.ORGANISER or host, id=host),
        verify_origin=lambda origin: origin == settings.SITE_ADDRESS,
        verify_top_origin=reject_cross_origin,
    )


def _challenged(request: HttpRequest, purpose: str, options: Any, state: Any) -> JsonResponse:
    request.session[purpose] = {"state": state, "until": time.time() + LIFE}
    return JsonResponse(dict(options)["publicKey"])


def _challenge(request: HttpRequest, purpose: str) -> Any:
    """Use up the browser's challenge; raise ValueError if it has none."""
    asked = request.session.pop(purpose, None)
    if asked is None or asked["until"] < time.time():
        raise ValueError(purpose)
    return asked["state"]


def _own_account(request: HttpRequest) -> Account:
    return get_object_or_404(Account, user=request.user)


@require_POST
@login_required
def creation_options(request: HttpRequest) -> HttpResponse:
    """Tell the browser what kind of passkey to make."""
    account = _own_account(request)
    name = account.user.get_full_name() or account.user.get_username()
    handle = salted_hmac("passkey", account.user.get_username(), algorithm="sha256").digest()
    options, state = _server().register_begin(
        PublicKeyCredentialUserEntity(id=handle, name=name, display_name=name),
        credentials=[AttestedCredentialData(bytes(one.data)) for one in account.passkeys.all()],
        resident_key_requirement=ResidentKeyRequirement.REQUIRED,
        user_verification=VERIFIED,
    )
    return _challenged(request, "new passkey", options, state)


@require_POST
@login_required
def add(request: HttpRequest) -> HttpResponse:
    """Keep a new passkey, and tell the voter: whoever did not add it themselves must know."""
    account, server = _own_account(request), _server()
    try:
        made = server.register_complete(
            _challenge(request, "new passkey"), json.loads(request.POST["credential"])
        )
    except Exception:  # noqa: BLE001 - whatever hostile bytes lead to
        return redirect("/profile/?passkey=failed")
    data = made.credential_data
    if data is None or account.passkeys.count() >= MOST:
        return redirect("/profile/?passkey=failed")
    try:
        with transaction.atomic():
            account.passkeys.create(
                name=Passkey.name_of(data.credential_id), data=bytes(data), uses=made.counter
            )
    except IntegrityError:
        return redirect("/profile/?passkey=failed")
    send_notice(
        account,
        _("A passkey was added to your account"),
        _("A passkey was added to your voting account. If this was not you, contact %(assistance)s now.")
        % {"assistance": assistance()},
        phone_first=True,  # an intruder may have come in through the mailbox
    )
    return redirect("/profile/?passkey=added")


@require_POST
@login_required
def remove(request: HttpRequest) -> HttpResponse:
    """Forget all of a voter's passkeys."""
    _own_account(request).passkeys.all().delete()
    return redirect("/profile/?passkey=removed")


@require_POST
def request_options(request: HttpRequest) -> HttpResponse:
    """Challenge the browser. No account is named, so the answer is the same for everybody."""
    return _challenged(request, "passkey", *_server().authenticate_begin(user_verification=VERIFIED))


@require_POST
def sign_in(request: HttpRequest) -> HttpResponse:
    """Verify a passkey's signature, then ask for the professional number."""
    server = _server()
    try:
        state = _challenge(request, "passkey")
        answer = AuthenticationResponse.from_dict(json.loads(request.POST["credential"]))
        name, uses = Passkey.name_of(answer.raw_id), answer.response.authenticator_data.counter
    except Exception:  # noqa: BLE001 - whatever hostile bytes lead to
        return redirect("/sign-in/?failed=passkey")
    known = Passkey.objects.filter(name=name)
    passkey = known.first()
    try:
        server.authenticate_complete(
            state, [AttestedCredentialData(bytes(passkey.data))] if passkey else [], answer
        )
    except Exception:  # noqa: BLE001 - likewise
        return redirect("/sign-in/?failed=passkey")
    if not (known.filter(uses__lt=uses) if uses else known.filter(uses=0)).update(uses=uses):
        return redirect("/sign-in/?failed=passkey")  # a count that went back betrays a copy of the key
    forget_last_voter(request)
    return proven(request, "passkeys__name", name)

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

from voting_site.accounts.models import Account, Passkey
from voting_site.accounts.voter_usernames import voter_id
from voting_site.backup_state import request_backup
from voting_site.languages import preferring
from voting_site.outbox.messaging import send_notice
from voting_site.setting_dependent_phrases import organiser_name, support_contact
from voting_site.sign_in.views import accept_identity, sign_out_previous_user
from voting_site.votes import current_vote

MAX_PASSKEYS = 10
CHALLENGE_SECONDS = 300
"""How long a WebAuthn challenge stays valid."""
VERIFIED = UserVerificationRequirement.REQUIRED


def _server() -> Fido2Server:
    if settings.KIOSK:  # its next voter could use the last one's passkey
        raise Http404
    host = settings.HOST.partition(":")[0]
    return Fido2Server(
        PublicKeyCredentialRpEntity(name=organiser_name() or host, id=host),
        verify_origin=lambda origin: origin == settings.SITE_ADDRESS,
        verify_top_origin=reject_cross_origin,
    )


def _issue_challenge(request: HttpRequest, purpose: str, options: Any, state: Any) -> JsonResponse:
    """Store a WebAuthn challenge's state in the session, and return its options for the browser."""
    request.session[purpose] = {"state": state, "until": time.time() + CHALLENGE_SECONDS}
    return JsonResponse(dict(options)["publicKey"])


def _pop_challenge(request: HttpRequest, purpose: str) -> Any:
    """Remove and return the WebAuthn challenge state in the session; raise ValueError if it is missing or expired."""
    challenge = request.session.pop(purpose, None)
    if challenge is None or challenge["until"] < time.time():
        raise ValueError(purpose)
    return challenge["state"]


def _own_account(request: HttpRequest) -> Account:
    return get_object_or_404(Account, user=request.user)


def _to_profile(outcome: str) -> HttpResponse:
    return redirect(f"{current_vote().path}profile/?passkey={outcome}")


@require_POST
@login_required
def creation_options(request: HttpRequest) -> HttpResponse:
    """Return the WebAuthn options for registering a new passkey."""
    account = _own_account(request)
    name = account.user.get_full_name() or voter_id(account.user)
    if vote_name := current_vote().name:  # a device offers the passkeys of all the site's votes together
        name = f"{name} ({vote_name})"
    handle = salted_hmac("passkey", account.user.get_username(), algorithm="sha256").digest()
    options, state = _server().register_begin(
        PublicKeyCredentialUserEntity(id=handle, name=name, display_name=name),
        credentials=[AttestedCredentialData(bytes(passkey.data)) for passkey in account.passkeys.all()],
        resident_key_requirement=ResidentKeyRequirement.REQUIRED,
        user_verification=VERIFIED,
    )
    return _issue_challenge(request, "new passkey", options, state)


@require_POST
@login_required
def add(request: HttpRequest) -> HttpResponse:
    """Verify and store a new passkey, and notify the voter in case an intruder added it."""
    account, server = _own_account(request), _server()
    try:
        registration = server.register_complete(
            _pop_challenge(request, "new passkey"), json.loads(request.POST["credential"])
        )
    except Exception:  # noqa: BLE001 - whatever hostile bytes lead to
        return _to_profile("failed")
    data = registration.credential_data
    if data is None or account.passkeys.count() >= MAX_PASSKEYS:
        return _to_profile("failed")
    try:
        with transaction.atomic():
            account.passkeys.create(
                name=Passkey.name_of(data.credential_id), data=bytes(data), uses=registration.counter
            )
    except IntegrityError:
        return _to_profile("failed")
    with preferring(account.language):  # rather than the language that an intruder chose
        send_notice(
            account,
            _("A passkey was added to your account"),
            _("A passkey was added to your voting account. If this was not you, contact %(assistance)s now.")
            % {"assistance": support_contact()},
            phone_first=True,  # an intruder may have come in through the mailbox
        )
    return _to_profile("added")


@require_POST
@login_required
def remove(request: HttpRequest) -> HttpResponse:
    """Delete all of the signed-in voter's passkeys."""
    _own_account(request).passkeys.all().delete()
    request_backup(by_voter=True)
    return _to_profile("removed")


@require_POST
def request_options(request: HttpRequest) -> HttpResponse:
    """Return a WebAuthn challenge for signing in with a passkey. It names no account, so it reveals none."""
    return _issue_challenge(request, "passkey", *_server().authenticate_begin(user_verification=VERIFIED))


@require_POST
def sign_in(request: HttpRequest) -> HttpResponse:
    """Sign-in view: verify a passkey's signature, then ask the voter for their professional number."""
    server, refusal = _server(), redirect(f"{current_vote().path}sign-in/?failed=passkey")
    try:
        state = _pop_challenge(request, "passkey")
        assertion = AuthenticationResponse.from_dict(json.loads(request.POST["credential"]))
        name, uses = Passkey.name_of(assertion.raw_id), assertion.response.authenticator_data.counter
    except Exception:  # noqa: BLE001 - whatever hostile bytes lead to
        return refusal
    known = Passkey.objects.filter(name=name, account__vote=current_vote().key)
    passkey = known.first()
    try:
        server.authenticate_complete(
            state, [AttestedCredentialData(bytes(passkey.data))] if passkey else [], assertion
        )
    except Exception:  # noqa: BLE001 - likewise
        return refusal
    if not (known.filter(uses__lt=uses) if uses else known.filter(uses=0)).update(uses=uses):
        return refusal  # a counter that did not grow means a cloned key
    sign_out_previous_user(request)
    return accept_identity(request, "passkeys__name", name)

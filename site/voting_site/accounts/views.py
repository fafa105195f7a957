# SPDX-License-Identifier: GPL-3.0-or-later
"""Signing in with identifier, professional number and one-time code; getting the identifier back.

Every answer is the same whether somebody exists or not, and takes as long: pages tell strangers nothing (A54). Only who
typed both rightly is told if no code could be sent, or if the help desk stopped the account.
"""

from __future__ import annotations

import re

from django.conf import settings
from django.contrib.auth import login, logout
from django.contrib.auth.decorators import login_required
from django.contrib.auth.models import User
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.translation import gettext as _
from django.views.decorators.csrf import csrf_exempt, csrf_protect
from django.views.decorators.http import require_GET, require_http_methods, require_POST

from voting_site.accounts.forms import CodeForm, NumberForm, SignInForm
from voting_site.accounts.messaging import send_code, send_identifier, send_notice
from voting_site.accounts.models import Account, Code, accounts_with, sign_out_everywhere
from voting_site.accounts.rate_limits import (
    CODES,
    IDENTITIES,
    RECOVERIES,
    RECOVERIES_FROM_AN_ADDRESS,
    forgive,
    within_limit,
)
from voting_site.accounts.sign_in_codes import codes_of, new_code, use_code
from voting_site.configured_texts import assistance
from voting_site.pages.signing_out import naming_ballots

LEAVE = "leave"  # in a session: where a browser is signed out of the identity provider
PROVEN = (
    "proven"  # in a session: the field of accounts, and its value, that a provider or a passkey vouched for
)
SIGNED_OUT = {
    "signed-out": "/signed-out/",
    "idle": "/signed-out/?idle",
    "everywhere": "/signed-out/?everywhere",
    "here": "/signed-out/?here",
}


@require_http_methods(["GET", "POST"])
def sign_in(request: HttpRequest) -> HttpResponse:
    """Ask for identifier and professional number; send a code if both are one voter's."""
    form = SignInForm(request.POST or None)
    if request.method == "POST" and form.is_valid():
        forget_last_voter(request)
        identifier, number = form.cleaned_data["identifier"], form.cleaned_data["number"]
        account = accounts_with(number).filter(identifier=identifier).first()
        if account and not account.user.is_active:
            return render(request, "accounts/stopped.html")
        counted = f"codes {identifier} {number}"
        code, typed = new_code(request, account, long=not within_limit(counted, CODES))
        if account and typed:
            send_code(account, code, typed, counted)
        return redirect("code")
    return render(request, "accounts/sign-in.html", {"form": form})


@require_http_methods(["GET", "POST"])
def code(request: HttpRequest) -> HttpResponse:
    """Ask for the one-time code, and say what became of the last one."""
    last = codes_of(request).last()
    form = CodeForm(request.POST or None, long=bool(last and last.long))
    if request.method == "GET" and last is None:
        return redirect("sign-in")
    if request.method == "POST" and form.is_valid():
        used = use_code(request, form.cleaned_data["code"])
        if used and used.account:
            return enter(request, used.account, mailed=used.news == Code.News.MAILED)
        form.add_error(
            "code",
            _(
                "This sign-in code is wrong, already used or more than 15 minutes old. Compare it with the "
                "latest message, or ask for another."
            ),
        )
    return render(request, "accounts/code.html", {"form": form, "last": last})


def proven(request: HttpRequest, field: str, value: str) -> HttpResponse:
    """Remember whose identity a browser has proven, and ask for the professional number."""
    request.session.cycle_key()
    request.session[PROVEN] = [field, value]
    return redirect("openid-number")


@require_http_methods(["GET", "POST"])
def number(request: HttpRequest) -> HttpResponse:
    """Ask for the professional number that belongs to a proven identity."""
    field, value = request.session.get(PROVEN, ("", ""))
    if not value:  # an empty one would be everybody's who has no identity
        return redirect("sign-in")
    form = NumberForm(request.POST or None)
    if request.method == "POST" and form.is_valid():
        counted = f"identity {value}"
        few = within_limit(counted, IDENTITIES)
        account = accounts_with(form.cleaned_data["number"]).filter(**{field: value}).first()
        if few and account:
            forgive(counted)
            return enter(request, account)
        wrong = _("This number does not match the identity that you signed in with.")
        form.add_error("number", wrong if few else _("Too many attempts. Try again in an hour."))
    return render(request, "accounts/number.html", {"form": form})


def enter(request: HttpRequest, account: Account, *, mailed: bool = False) -> HttpResponse:
    """Sign a voter in, and tell them: whoever did not do it themselves must know.

    Who was mailed the code is told on the phone, as somebody else may read the mail.
    """
    if not account.user.is_active:
        return render(request, "accounts/stopped.html")
    forget_last_voter(request)
    leave = request.session.get(LEAVE)
    request.session = type(request.session)()  # nothing else of before is good for the voter's session
    login(request, account.user, backend="django.contrib.auth.backends.ModelBackend")
    if leave:
        request.session[LEAVE] = leave
    send_notice(
        account,
        _("You signed in to vote"),
        _(
            "Your voting account has just been used to sign in. If this was not you, contact %(assistance)s now."
        )
        % {"assistance": assistance()},
        phone_first=mailed,
    )
    return redirect("dashboard")


def forget_last_voter(request: HttpRequest) -> None:
    """Sign out whoever is signed in here, as somebody signs in anew."""
    leave = request.session.get(LEAVE)
    if request.user.is_authenticated:
        logout(request)
        if leave:
            request.session[LEAVE] = leave


@require_http_methods(["GET", "POST"])
def recover(request: HttpRequest) -> HttpResponse:
    """Mail the identifier to the address that is known, and tell the phone that is known."""
    form = NumberForm(request.POST or None)
    if request.method == "POST" and form.is_valid():
        address = f"recoveries from {request.META.get('REMOTE_ADDR')}"
        if not within_limit(address, RECOVERIES_FROM_AN_ADDRESS):  # who asks for many identifiers lost none
            return render(request, "accounts/recover.html", {"form": form, "limit": True}, status=429)
        wanted = form.cleaned_data["number"]
        counted = f"recoveries {wanted}"
        for account in accounts_with(wanted) if within_limit(counted, RECOVERIES) else ():
            send_identifier(account, counted)
        return render(request, "accounts/recovered.html")
    return render(request, "accounts/recover.html", {"form": form})


@csrf_exempt
@require_POST
@naming_ballots
def sign_out(request: HttpRequest) -> HttpResponse:
    """Sign out. A page of this site always can, even if somebody else signed in meanwhile in another window."""
    ours = request.headers.get("Origin") == f"{request.scheme}://{request.get_host()}"
    return (_sign_out if ours else csrf_protect(_sign_out))(request)


def _sign_out(request: HttpRequest) -> HttpResponse:
    """Leave nothing in this browser, nor at the identity provider.

    A page that signs out by itself leaves the sealed ballots whose acknowledgement the voter has yet to get.
    """
    leave = request.session.get(LEAVE)
    how = next((one for one in SIGNED_OUT if one in request.POST), "signed-out")
    if how == "everywhere":
        if not isinstance(request.user, User) or request.user.is_staff:
            how = "here"  # this session had ended, so it can end no others
        else:
            sign_out_everywhere(request.user)
    logout(request)
    after = "home" if settings.KIOSK else SIGNED_OUT[how]
    response = onward(request, f"{leave}&state={how}") if leave else redirect(after)
    erased = '"cache"' if "idle" in request.POST else '"cache", "storage"'
    response["Clear-Site-Data"] = '"cache", "cookies", "storage"' if settings.KIOSK else erased
    return response


@require_GET
def signed_out(request: HttpRequest) -> HttpResponse:
    """Say which ballots are recorded, and what to do next."""
    return redirect("home") if request.user.is_authenticated else render(request, "accounts/signed-out.html")


def onward(request: HttpRequest, address: str) -> HttpResponse:
    """Send a browser to another site, which the answer to a form may not do by itself."""
    return render(request, "accounts/onward.html", {"onward": address})


@require_GET
@login_required
def profile(request: HttpRequest) -> HttpResponse:
    """What the site knows of the voter."""
    account = Account.objects.filter(user_id=request.user.pk).first()
    if account is None:
        return redirect("office")
    phone = re.sub(r"(?<=...)\d(?=(\D*\d){2})", "•", account.phone)
    return render(
        request,
        "accounts/profile.html",
        {"account": account, "phone": phone, "passkeys": account.passkeys.count()},
    )

# SPDX-License-Identifier: GPL-3.0-or-later
"""Signing in with identifier, professional number and one-time code; getting the identifier back.

Every answer is the same whether somebody exists or not, and takes as long: pages tell strangers nothing (A54). Only who
typed both rightly is told if no code could be sent, or if the help desk stopped the account.
"""

from __future__ import annotations

from django.conf import settings
from django.contrib.auth import login, logout
from django.contrib.auth.decorators import login_required
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.translation import gettext as _
from django.views.decorators.csrf import csrf_exempt, csrf_protect
from django.views.decorators.http import require_GET, require_http_methods, require_POST

from voting_site.accounts.codes import codes_of, new_code, use_code
from voting_site.accounts.forms import CodeForm, NumberForm, SignInForm
from voting_site.accounts.limits import CODES, RECOVERIES, RECOVERIES_FROM_AN_ADDRESS, within_limit
from voting_site.accounts.models import Account, Code, accounts_with
from voting_site.accounts.sending import send_code, send_identifier, send_notice

LEAVE = "leave"  # in a session: where a browser is signed out of the identity provider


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
            send_code(code, typed, counted)
        return redirect("code")
    return render(request, "accounts/sign-in.html", {"form": form})


@require_http_methods(["GET", "POST"])
def code(request: HttpRequest) -> HttpResponse:
    """Ask for the one-time code, and say what became of the last one."""
    last = codes_of(request).last()
    form = CodeForm(request.POST or None)
    if request.method == "GET" and last is None:
        return redirect("sign-in")
    if request.method == "POST" and form.is_valid():
        if used := use_code(request, form.cleaned_data["code"]):
            return enter(request, used.account, mailed=used.news == Code.News.MAILED)
        form.add_error(
            "code",
            _(
                "This code is wrong, used, or older than 15 minutes. Compare it and try again, or ask for another one."
            ),
        )
    return render(request, "accounts/code.html", {"form": form, "last": last})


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
        _("You signed in to the vote"),
        _("Somebody signed in to the vote in your name. If it was not you, call the support now."),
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
def sign_out(request: HttpRequest) -> HttpResponse:
    """Sign out. A page of this site always can, even if somebody else signed in meanwhile in another window."""
    ours = request.headers.get("Origin") == f"{request.scheme}://{request.get_host()}"
    return (_sign_out if ours else csrf_protect(_sign_out))(request)


def _sign_out(request: HttpRequest) -> HttpResponse:
    """Leave nothing in this browser, nor at the identity provider.

    A page that signs out by itself leaves the sealed ballots whose acknowledgement the voter has yet to get.
    """
    leave = request.session.get(LEAVE)
    logout(request)
    response = onward(request, leave) if leave else redirect("home")
    erased = '"cache"' if "idle" in request.POST else '"cache", "storage"'
    response["Clear-Site-Data"] = '"cache", "cookies", "storage"' if settings.KIOSK else erased
    return response


def onward(request: HttpRequest, address: str) -> HttpResponse:
    """Send a browser to another site, which the answer to a form may not do by itself."""
    return render(request, "accounts/onward.html", {"address": address})


@require_GET
@login_required
def profile(request: HttpRequest) -> HttpResponse:
    """What the site knows of the voter."""
    return render(request, "accounts/profile.html")

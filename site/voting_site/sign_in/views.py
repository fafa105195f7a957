# SPDX-License-Identifier: GPL-3.0-or-later
"""Views for signing in (identifier, number and one-time code, or a link), and signing out.

Responses and their timing do not reveal whether an account exists (A54). Only someone who typed both values correctly
learns that no code could be sent, or that the help desk blocked the account.
"""

from __future__ import annotations

import time
from typing import NamedTuple

from django.conf import settings
from django.contrib.auth import login, logout
from django.contrib.auth.decorators import login_required
from django.contrib.auth.models import User
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils.translation import gettext as _
from django.views.decorators.csrf import csrf_exempt, csrf_protect
from django.views.decorators.debug import sensitive_post_parameters
from django.views.decorators.http import require_GET, require_http_methods, require_POST

from evote.web._hosting.screens.time_formatting import duration
from voting_site.accounts.contact_validation import masked_phone
from voting_site.accounts.models import (
    Account,
    SignInCode,
    active_accounts,
    sends_texts,
    sign_out_everywhere,
    signing_in_with,
)
from voting_site.accounts.rate_limits import (
    MAX_CODES,
    MAX_NUMBER_ATTEMPTS,
    refund_attempt,
    within_limit,
)
from voting_site.accounts.signed_in_voters import SIGNED_IN_AT_KEY
from voting_site.backup_state import request_backup
from voting_site.languages import preferring
from voting_site.outbox.messaging import send_code, send_notice
from voting_site.outbox.status import code_wait_minutes
from voting_site.presentation.page_context import has_voting_codes, messages_go_to_desk
from voting_site.setting_dependent_phrases import support_contact
from voting_site.sign_in.ballot_status_after_sign_out import (
    delete_summary_cookie,
    voter_leaving,
    with_ballot_summary,
)
from voting_site.sign_in.codes import is_code_queued, is_out_of_attempts, last_valid_code, new_code, use_code
from voting_site.sign_in.forms import CodeForm, NumberForm, SignInForm
from voting_site.sign_in.links import account_with_secret
from voting_site.sign_in.requirements import asks_number, letters_need_number, signs_in_by_link
from voting_site.sign_in.sessions import AT_KIOSK_KEY
from voting_site.votes import current_vote

LOGOUT_URL_KEY = "leave"
"""Session key of the URL that signs the browser out of the OpenID provider."""
PROVEN_IDENTITY_KEY = "identity"
"""Session key of the `_Identity` that an OpenID provider, a passkey or a letter has vouched for."""
JUST_SIGNED_IN_KEY = "new"
"""Session key that is set from a sign-in until the page that follows it."""
SIGN_OUT_REASONS = ("signed-out", "idle", "everywhere", "here")


class _Identity(NamedTuple):
    """An account field and its value. `needs_code`: it may be that of the browser's previous user."""

    field: str = ""
    value: str = ""
    needs_code: bool = False


def _proven_identity(request: HttpRequest) -> _Identity:
    return _Identity(*request.session.get(PROVEN_IDENTITY_KEY, ()))


@require_http_methods(["GET", "POST"])
def sign_in(request: HttpRequest) -> HttpResponse:
    """Ask for a voter's identifier and professional number; if both match one account, send it a sign-in code."""
    form = SignInForm(request.POST or None)
    if request.method == "POST" and form.is_valid():
        sign_out_previous_user(request)
        request.session.pop(PROVEN_IDENTITY_KEY, None)
        identifier, number = form.cleaned_data["identifier"], form.cleaned_data.get("number", "")
        accounts = signing_in_with(number) if "number" in form.fields else active_accounts()
        account = accounts.filter(identifier=identifier).first()
        if account and not account.user.is_active:
            return render(request, "accounts/blocked.html")
        _request_code(request, account, identifier, number)
        return redirect(reverse("code") + "?rpps" * form.may_need_ordre_number())
    return render(request, "accounts/sign-in.html", {"form": form})


def _request_code(request: HttpRequest, account: Account | None, identifier: str, number: str) -> None:
    """Send a sign-in code within the voter's rate limit, unless this browser still awaits one."""
    if is_code_queued(request, account):
        return
    limit_key = current_vote().scoped(f"codes {identifier} {number}")
    code, typed = new_code(request, account, long=not within_limit(limit_key, MAX_CODES))
    send_code(code, typed, limit_key)


@sensitive_post_parameters()
@require_http_methods(["GET", "POST"])
def redeem_link(request: HttpRequest) -> HttpResponse:
    """Show the button that sends a personal link's secret, and sign its voter in. Opening the link does nothing."""
    if not signs_in_by_link():
        return redirect("sign-in")
    if account := account_with_secret(request.POST.get("key", "")):
        return complete_sign_in(request, account, mailed=bool(account.user.email))
    return render(request, "accounts/link.html", {"is_refused": request.method == "POST"})


@require_http_methods(["GET", "POST"])
def enter_code(request: HttpRequest) -> HttpResponse:
    """Ask for the one-time sign-in code and sign the voter in; the page says if the last code could not be sent."""
    last = last_valid_code(request)
    if request.method == "GET" and last is None and not is_out_of_attempts(request):
        return redirect("sign-in")
    if "news" in request.GET:  # the page's script asks several times, and needs only this part
        return HttpResponse(render_to_string("accounts/code-news.html", _code_news(request, last)))
    form = CodeForm(request.POST or None, long=bool(last and last.long), voting_codes=has_voting_codes())
    if request.method == "POST" and form.is_valid():
        used = use_code(request, form.cleaned_data["code"])
        if used and used.account:
            if used.account.is_reached_by_letter and letters_need_number():
                _remember(request, _Identity("identifier", used.account.identifier or ""))
                return redirect("openid-number")
            return complete_sign_in(
                request, used.account, mailed=used.news == SignInCode.DeliveryStatus.MAILED
            )
        form.add_error(
            "code",
            _(
                "This sign-in code is wrong or no longer valid. Compare it with the latest message, or ask for "
                "another."
            ),
        )
    if is_out_of_attempts(request):
        return render(request, "accounts/out-of-attempts.html")
    return render(request, "accounts/code.html", {"form": form, **_code_news(request, last)})


def _code_news(request: HttpRequest, last: SignInCode | None) -> dict[str, object]:
    minutes = code_wait_minutes()
    return {
        "last": last,
        "after_provider": _proven_identity(request).needs_code,
        "asks_number": asks_number(),
        "sends_texts": sends_texts(),
        "wait": minutes and duration(minutes),
        "assistance": support_contact(),
        "on_the_desk": messages_go_to_desk(),
    }


def accept_identity(
    request: HttpRequest, field: str, value: str, *, needs_code: bool = False
) -> HttpResponse:
    """Take the identity that OpenID or a passkey proved, then ask for the voter's number if they have one.

    With `needs_code`, a sign-in code follows. The number comes first, so that the next user of a shared computer
    does not have one sent to the last.
    """
    identity = _Identity(field, value, needs_code)
    if asks_number():
        _remember(request, identity)
        return redirect("openid-number")
    account = active_accounts().filter(**{field: value}).first() if value else None
    if not account:
        return redirect(reverse("sign-in") + "?failed=unmatched")
    if not needs_code:
        return complete_sign_in(request, account)
    _remember(request, identity)
    return _confirm_by_code(request, account, "")


def _remember(request: HttpRequest, identity: _Identity) -> None:
    request.session.cycle_key()
    request.session[PROVEN_IDENTITY_KEY] = list(identity)


def _confirm_by_code(request: HttpRequest, account: Account, number: str) -> HttpResponse:
    if not account.user.is_active:
        return render(request, "accounts/blocked.html")
    if account.is_reached_by_letter:
        return redirect(reverse("sign-in") + "?failed=unreachable")
    _request_code(request, account, account.identifier or "", number)
    return redirect("code")


@require_http_methods(["GET", "POST"])
def enter_number(request: HttpRequest) -> HttpResponse:
    """Ask for the professional number that completes a sign-in by OpenID, passkey or letter."""
    field, value, needs_code = _proven_identity(request)
    if not value:  # an empty value would match every account without an OpenID subject
        return redirect("sign-in")
    form = NumberForm(request.POST or None)
    if request.method == "POST" and form.is_valid():
        limit_key = current_vote().scoped(f"identity {value}")
        allowed = within_limit(limit_key, MAX_NUMBER_ATTEMPTS)
        account = signing_in_with(form.cleaned_data["number"]).filter(**{field: value}).first()
        if allowed and account:
            refund_attempt(limit_key)
            if needs_code:
                return _confirm_by_code(request, account, form.cleaned_data["number"])
            return complete_sign_in(request, account)
        mismatch = _("This number does not match the identity that you signed in with.")
        if form.may_need_ordre_number():
            mismatch += " " + _("If you have an Ordre number, enter that one.")
        form.add_error("number", mismatch if allowed else _("Too many attempts. Try again in an hour."))
    return render(request, "accounts/number.html", {"form": form, "needs_code": needs_code})


def complete_sign_in(request: HttpRequest, account: Account, *, mailed: bool = False) -> HttpResponse:
    """Sign a voter in with a fresh session, and notify them in case it was somebody else.

    If the code or link went by email, the notice goes to the phone first, since an intruder may be reading the mailbox.
    """
    if not account.user.is_active:
        return render(request, "accounts/blocked.html")
    sign_out_previous_user(request)
    logout_url = request.session.get(LOGOUT_URL_KEY)
    request.session = type(request.session)()  # carry nothing else over from the anonymous session
    login(request, account.user, backend="django.contrib.auth.backends.ModelBackend")
    request.session[JUST_SIGNED_IN_KEY] = True
    request.session[SIGNED_IN_AT_KEY] = int(time.time())
    if settings.KIOSK:
        request.session[AT_KIOSK_KEY] = True
    if logout_url:
        request.session[LOGOUT_URL_KEY] = logout_url
    with preferring(account.language):  # rather than the language that an intruder chose
        send_notice(
            account,
            _("You signed in to vote"),
            _("Your voting account was used to sign in. If this was not you, contact %(assistance)s now.")
            % {"assistance": support_contact()},
            phone_first=mailed,
        )
    return redirect("dashboard")


def sign_out_previous_user(request: HttpRequest) -> None:
    """Sign out the browser's current user before a new sign-in, keeping the OpenID provider's sign-out URL."""
    logout_url = request.session.get(LOGOUT_URL_KEY)
    if request.user.is_authenticated:
        logout(request)
        if logout_url:
            request.session[LOGOUT_URL_KEY] = logout_url


@csrf_exempt
@require_POST
def sign_out(request: HttpRequest) -> HttpResponse:
    """Sign the user out, requiring a CSRF token only if the request does not come from the site's own origin.

    A sign-in in another window may have changed the token.
    """
    same_origin = request.headers.get("Origin") == f"{request.scheme}://{request.get_host()}"
    return (_sign_out if same_origin else csrf_protect(_sign_out))(request)


def _sign_out(request: HttpRequest) -> HttpResponse:
    """End the session here and at the OpenID provider, and have the browser clear its cache.

    Except at a kiosk, its storage stays. That holds a ballot only while its voter has neither saved nor declined the
    receipt, and under a key that only their page gets.
    """
    voter, logout_url = voter_leaving(request), request.session.get(LOGOUT_URL_KEY)
    reason = next((key for key in SIGN_OUT_REASONS if key in request.POST), "signed-out")
    if reason == "everywhere":
        if not isinstance(request.user, User) or request.user.is_staff:
            reason = "here"  # this session had ended, so it can end no others
        else:
            sign_out_everywhere(request.user)
            request_backup(by_voter=True)
    logout(request)
    # A kiosk's timer also runs on the pages of nobody, where there is nothing to explain.
    is_voter_idle = reason == "idle" and "page_voter" in request.POST
    after = "home" if settings.KIOSK and not is_voter_idle else signed_out_url(reason)
    state = provider_state(reason.ljust(32, "_"))  # ProConnect wants 32 characters
    response = redirect_off_site(request, f"{logout_url}&state={state}") if logout_url else redirect(after)
    response["Clear-Site-Data"] = '"cache", "cookies", "storage"' if settings.KIOSK else '"cache"'
    return with_ballot_summary(request, response, voter)


def signed_out_url(reason: str) -> str:
    """Return the address of the page that follows a sign-out for one of `SIGN_OUT_REASONS`."""
    return reverse("signed-out") + ("" if reason == "signed-out" else f"?{reason}")


def provider_state(value: str) -> str:
    """Return an OpenID `state` that names the current vote, to which the root then forwards the returning browser."""
    return f"{name}.{value}" if (name := current_vote().name) else value


@require_GET
def signed_out(request: HttpRequest) -> HttpResponse:
    """Show the page that follows signing out: which of the voter's ballots are recorded, and what to do next."""
    if request.user.is_authenticated:
        return redirect("home")
    response = render(request, "accounts/signed-out.html")
    delete_summary_cookie(response)  # or the next person would get the same by a reload, or by «back»
    return response


def redirect_off_site(request: HttpRequest, address: str) -> HttpResponse:
    """Redirect to another site through a page, since the `form-action` policy forbids an HTTP redirect there."""
    return render(request, "accounts/off-site-redirect.html", {"onward": address})


@require_GET
@login_required
def profile(request: HttpRequest) -> HttpResponse:
    """Show the voter's account details and passkeys."""
    account = Account.objects.filter(user_id=request.user.pk).first()
    if account is None:
        return redirect("office")
    return render(
        request,
        "accounts/profile.html",
        {"account": account, "phone": masked_phone(account.phone), "passkeys": account.passkeys.count()},
    )

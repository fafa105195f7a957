# SPDX-License-Identifier: GPL-3.0-or-later
"""Sign-in and permissions of election officers, who use a name, a password and a TOTP code."""

from __future__ import annotations

from collections.abc import Callable

from django import forms
from django.contrib.auth import login
from django.contrib.auth.decorators import user_passes_test
from django.contrib.auth.forms import AuthenticationForm
from django.contrib.auth.models import AbstractBaseUser, User
from django.core.exceptions import PermissionDenied
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_http_methods
from django_otp.plugins.otp_totp.models import TOTPDevice

from voting_site.accounts.rate_limits import within_limit
from voting_site.backup_state import request_backup
from voting_site.officer_permissions import BUREAU, HELP_DESK, ORGANISER, has_permission
from voting_site.votes import current_vote

MAX_FAILED_SIGN_INS = 30


def officer_required(
    permission: str, *, or_organiser: bool = False
) -> Callable[[Callable[..., HttpResponse]], Callable[..., HttpResponse]]:
    """Return a view decorator that admits only election officers who have a given permission in the current vote.

    Other officers get a 403 response, and everyone else is redirected to the officers' sign-in page. `or_organiser`
    also admits organisers, to the votes that the desk put online.
    """

    def is_admitted(user: object) -> bool:
        vote = current_vote()
        if has_permission(user, permission, vote) or (
            or_organiser and vote.desk_id and has_permission(user, ORGANISER, vote)
        ):
            return True
        if isinstance(user, User) and user.is_staff:
            raise PermissionDenied
        return False

    return user_passes_test(is_admitted, login_url="officer-sign-in")


bureau_only = officer_required(BUREAU)
bureau_or_organiser = officer_required(BUREAU, or_organiser=True)
help_desk_or_organiser = officer_required(HELP_DESK, or_organiser=True)


class OfficerForm(AuthenticationForm):
    """The officers' sign-in form: name, password and TOTP code. Every failure gives the same message."""

    code = forms.CharField(
        label=_("Code from your authenticator app"),
        max_length=20,
        required=False,
        widget=forms.TextInput({"autocomplete": "one-time-code", "inputmode": "numeric"}),
    )

    def clean_username(self) -> str:
        """Accept an email address in any case, since an invitation may have stored it in another."""
        typed: str = self.cleaned_data["username"]
        officers = User.objects.filter(username__iexact=typed, is_staff=True, is_active=True)
        return officers[0].username if "@" in typed and len(officers) == 1 else typed

    def get_invalid_login_error(self) -> forms.ValidationError:
        """Name the code too, which Django's message leaves out."""
        words = _(
            "The name, the password or the authenticator code is wrong. "
            "An organiser’s name is usually their email address."
        )
        return forms.ValidationError(words, code="invalid_login")

    def clean_code(self) -> str:
        """Remove spaces, since apps show the code as `123 456`."""
        return "".join(self.cleaned_data["code"].split())

    def confirm_login_allowed(self, user: AbstractBaseUser) -> None:
        """Refuse the sign-in of a user who is no election officer, or whose authenticator app (TOTP) code is wrong.

        An officer who has no authenticator needs no code.
        """
        super().confirm_login_allowed(user)
        with transaction.atomic():
            device = TOTPDevice.objects.filter(user=user).select_for_update().first()
            proven = device is None or device.verify_token(self.cleaned_data.get("code"))
        if not (isinstance(user, User) and user.is_staff and proven):
            raise self.get_invalid_login_error()


@require_http_methods(["GET", "POST"])
def sign_in(request: HttpRequest) -> HttpResponse:
    """Sign an officer in; an initial password works only once.

    Failures are rate-limited by IP address, whatever the name, because password hashing is slow and many attempts
    would delay voters.
    """
    address = f"officers at {request.META.get('REMOTE_ADDR')}"
    # Leave room for this attempt, which is counted only if it fails.
    if request.method == "POST" and not within_limit(address, MAX_FAILED_SIGN_INS - 1, count=0):
        return render(request, "office/sign-in.html", {"form": OfficerForm(), "limit": True}, status=429)
    form = OfficerForm(request, request.POST or None)
    if not form.is_valid():
        if form.is_bound:
            within_limit(address, MAX_FAILED_SIGN_INS)
        return render(request, "office/sign-in.html", {"form": form})
    officer = form.get_user()
    if officer.last_login is None:
        officer.set_unusable_password()
        officer.save()
        request_backup()
    login(request, officer)
    wanted = {"next": request.GET["next"]} if "next" in request.GET else None
    return redirect(reverse("office", query=wanted))

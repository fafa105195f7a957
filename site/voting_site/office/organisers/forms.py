# SPDX-License-Identifier: GPL-3.0-or-later
"""The forms in which an organiser gets a password and an authenticator: for a new account, and for a reset."""

from __future__ import annotations

import base64
import re
from typing import Final

import segno
from django import forms
from django.conf import settings
from django.contrib.auth.models import User
from django.contrib.auth.password_validation import validate_password
from django.db import transaction
from django.http import HttpRequest
from django.middleware.csrf import get_token
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _
from django_otp.oath import TOTP
from django_otp.plugins.otp_totp.models import TOTPDevice

from voting_site.accounts.rate_limits import refund_attempt, within_limit
from voting_site.office.organisers import recovery_codes

MAX_WRONG_PROOFS: Final = 10
"""For one organiser in an hour."""


def password_input(autocomplete: str) -> forms.PasswordInput:
    """Return a password field that keeps what was typed when its form, which is never cached, is shown again."""
    return forms.PasswordInput({"autocomplete": autocomplete}, render_value=True)


def password_refusal(organiser: User, typed: str) -> str:
    """Return why this does not confirm a signed-in organiser's request; "" if it is their password."""
    limit = f"passwords of {organiser.pk}"
    if not within_limit(limit, MAX_WRONG_PROOFS):
        return gettext("Too many attempts. Try again in an hour.")
    if not organiser.check_password(typed):
        return gettext("This is not your password.")
    refund_attempt(limit)
    return ""


class CredentialsForm(forms.Form):
    """A new password, and proof that a new authenticator works."""

    password = forms.CharField(
        label=_("Choose a password"),
        help_text=_("At least 12 characters."),
        strip=False,
        max_length=1000,
        validators=[validate_password],
        widget=password_input("new-password"),
    )
    password_again = forms.CharField(
        label=_("The password again"), strip=False, widget=password_input("new-password")
    )
    code = forms.CharField(
        label=_("Code from your authenticator app"),
        max_length=20,
        widget=forms.TextInput({"autocomplete": "one-time-code", "inputmode": "numeric", "class": "short"}),
    )

    def __init__(self, request: HttpRequest, token: str) -> None:
        super().__init__(request.POST or None)
        # Derived, so that the QR code stays the same until the form is complete. The CSRF cookie keeps it from
        # whoever else opens the link, for whom the mailbox would otherwise be both proofs of a reset.
        get_token(request)
        seed = f"{token} {request.META['CSRF_COOKIE']}"
        self.device = TOTPDevice(
            name="authenticator", key=salted_hmac("first authenticator", seed).hexdigest()
        )
        if settings.WITHOUT_TLS:
            self.fields["code"].required = False
            self.fields["code"].help_text = _("For a trial on this computer, you can leave this empty.")

    def key(self) -> str:
        """Return the new authenticator's key, in groups for typing."""
        return " ".join(re.findall("....", base64.b32encode(self.device.bin_key).decode()))

    def qr_code(self) -> str:
        """Return the QR code of the new authenticator, as a data URL."""
        address = f"otpauth://totp/{settings.ALLOWED_HOSTS[0]}?secret={self.key().replace(' ', '')}"
        return segno.make(address).svg_data_uri(scale=4, light="white")

    def clean_code(self) -> str:
        """Check the code against the device, allowing for the minutes that the rest of the form takes."""
        code = "".join(self.cleaned_data["code"].split())
        generator = TOTP(self.device.bin_key)
        if code and not (re.fullmatch("[0-9]{6}", code) and generator.verify(int(code), tolerance=20)):
            raise forms.ValidationError(_("Type the six digits that your authenticator app shows now."))
        return code

    def clean(self) -> None:
        """Refuse two passwords that differ."""
        again = self.cleaned_data.get("password_again")
        if again and self.cleaned_data.get("password", again) != again:
            self.add_error("password_again", _("The two passwords differ."))

    def save(self, organiser: User) -> None:
        """Give an organiser these credentials. Their sessions end, since each holds a digest of the salted password."""
        organiser.set_password(self.cleaned_data["password"] or self.cleaned_data["old_password"])
        organiser.save()
        if self.cleaned_data["code"]:
            TOTPDevice.objects.filter(user=organiser).delete()
            self.device.user = organiser
            self.device.save()


class ResetForm(CredentialsForm):
    """A second proof besides the mailbox, and a replacement for each factor that is not given as that proof."""

    recovery_code = forms.CharField(
        label=_("One of your recovery codes"),
        required=False,
        max_length=100,
        widget=forms.TextInput({"autocomplete": "off"}),
    )
    old_password = forms.CharField(
        label=_("Or your present password"),
        required=False,
        strip=False,
        max_length=1000,
        widget=password_input("off"),
    )
    old_code = forms.CharField(
        label=_("Or a code from your present authenticator app"),
        required=False,
        max_length=20,
        widget=forms.TextInput({"autocomplete": "off", "inputmode": "numeric", "class": "short"}),
    )

    def __init__(self, request: HttpRequest, token: str, organiser: User, *, is_approved: bool) -> None:
        super().__init__(request, token)
        self._organiser, self.is_approved = organiser, is_approved
        self._devices = TOTPDevice.objects.filter(user=organiser)
        # The password that `make_officer` printed must not become the lasting one.
        keeps_password = self.data.get("old_password") and organiser.last_login
        for name in ("password", "password_again"):
            self.fields[name].required = bool(self.data.get("password")) or not keeps_password
        self.fields["code"].required = self._devices.exists() and not self.data.get("old_code", "").strip()
        self.fields["code"].help_text = ""

    def clean(self) -> None:
        """Check the proofs last, so that a mistake elsewhere uses up no attempt and no authenticator's code."""
        super().clean()
        if self.errors:
            return
        checks = {
            "recovery_code": lambda code: recovery_codes.matching(self._organiser, code).exists(),
            "old_password": self._organiser.check_password,
            "old_code": self._is_present_code,
        }
        given = [name for name in checks if self.cleaned_data[name]]
        limit = f"reset proofs of {self._organiser.pk}"
        if not given:
            if not self.is_approved:
                self.add_error(
                    "recovery_code", _("Give one of the three, or ask another organiser to confirm.")
                )
        elif not within_limit(limit, MAX_WRONG_PROOFS):
            self.add_error(given[0], _("Too many attempts. Try again in an hour."))
        elif wrong := next((name for name in given if not checks[name](self.cleaned_data[name])), None):
            self.add_error(wrong, _("This is wrong, or was already used. Correct it, or leave it empty."))
        else:
            refund_attempt(limit)

    @transaction.atomic
    def _is_present_code(self, code: str) -> bool:
        device = self._devices.select_for_update().first()
        return bool(device and device.verify_token("".join(code.split())))

# SPDX-License-Identifier: GPL-3.0-or-later
"""What people type to sign in. Browsers keep none of it: the next person may be somebody else."""

from __future__ import annotations

import re
from typing import Any

from django import forms
from django.conf import settings
from django.forms.renderers import TemplatesSetting
from django.utils.text import format_lazy
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from voting_site.accounts.identifiers import begins_with_department, kind_of, normal_identifier
from voting_site.accounts.models import known_kinds, read_number
from voting_site.accounts.sign_in_codes import LONG, SHORT
from voting_site.time_formatting import in_language

LABELS = {
    "rpps": _("RPPS number"),
    "professional_number": _("Ordre registration number"),
}
WHERE = {
    "rpps": _("RPPS: 11 digits, on your CPS card or under the bar code on your prescriptions."),
    "professional_number": _("Ordre: 4 to 6 digits, on your Ordre card, without the département number."),
}
UNKEPT = {"autocomplete": "off", "spellcheck": "false"}


class Renderer(TemplatesSetting):
    """Lays every form out alike: label, hint, error, then the field."""

    form_template_name = "parts/form.html"


class NumberForm(forms.Form):
    """The professional number that completes every way to sign in, asked for by the name of what the site knows."""

    number = forms.CharField(
        label=_("RPPS or Ordre number"),
        max_length=30,
        error_messages={"required": _("Enter this number.")},
        widget=forms.TextInput({**UNKEPT, "inputmode": "numeric"}),
    )

    def __init__(self, *given: Any, **named: Any) -> None:
        super().__init__(*given, **named)
        field = self.fields["number"]
        if settings.NUMBER_NAME:
            self.kinds, field.label = [], in_language(settings.NUMBER_NAME)
            del field.widget.attrs["inputmode"]
            return
        self.kinds = known_kinds()
        field.help_text = format_lazy(
            "\n".join(["{}"] * len(self.kinds)), *(WHERE[kind] for kind in self.kinds)
        )
        if len(self.kinds) == 1:
            field.label = LABELS[self.kinds[0]]

    def clean_number(self) -> str:
        """Return the number in its one form."""
        try:
            number = read_number(self.cleaned_data["number"])
        except ValueError:
            number = ""
        if settings.NUMBER_NAME and not number:
            raise forms.ValidationError(
                _("This number has up to ten letters and digits. Check what you typed.")
            )
        if not settings.NUMBER_NAME and kind_of(number) not in self.kinds:
            raise forms.ValidationError(self._advice(self.cleaned_data["number"]))
        return number

    def _advice(self, typed: str) -> str:
        """Say what to change in a doctor's number that was refused."""
        if "professional_number" in self.kinds and begins_with_department(typed):
            return gettext("Leave out the département number: type only the 4 to 6 digits that follow it.")
        return gettext("This is not the kind of number described above. Check how many digits it has.")


class SignInForm(NumberForm):
    """Identifier and professional number."""

    identifier = forms.CharField(
        label=_("Voter ID"),
        max_length=30,
        help_text=_("Letters and digits, sent to you by post or email."),
        error_messages={"required": _("Enter your voter ID.")},
        widget=forms.TextInput({**UNKEPT, "autocapitalize": "characters", "autocorrect": "off"}),
    )
    field_order = ("identifier", "number")

    def clean_identifier(self) -> str:
        """Return the identifier in its one form."""
        return normal_identifier(self.cleaned_data["identifier"])


class CodeForm(forms.Form):
    """The one-time code, alone or with the message that it came in."""

    code = forms.CharField(
        label=_("Sign-in code"),
        help_text=_("The digits in the message. They work for 15 minutes."),
        max_length=200,
        error_messages={"required": _("Enter the sign-in code that you were sent.")},
        widget=forms.TextInput({"autocomplete": "one-time-code", "inputmode": "numeric", "class": "short"}),
    )

    def __init__(self, *given: Any, long: bool = False, **named: Any) -> None:
        """`long` says that the last code sent was a long one. An earlier one of the other length is still good."""
        super().__init__(*given, **named)
        self.digits = LONG if long else SHORT

    def clean_code(self) -> str:
        """Return the digits."""
        if re.fullmatch("(?=.*[A-Z])[0-9A-Z]{4}(-[0-9A-Z]{4}){2}", self.cleaned_data["code"].upper()):
            raise forms.ValidationError(
                _(
                    "This is a tracking code, for checking a ballot. Your sign-in code has digits only, and "
                    "has just been sent to you."
                )
            )
        after_sender = self.cleaned_data["code"].rpartition(":")[2]  # a sender's name may have digits
        digits = re.sub("[^0-9]", "", after_sender)
        if len(digits) not in (SHORT, LONG):
            raise forms.ValidationError(
                _("The sign-in code has %(digits)s digits. You typed %(typed)s."),
                params={"digits": self.digits, "typed": len(digits)},
            )
        return digits

# SPDX-License-Identifier: GPL-3.0-or-later
"""The sign-in forms. Autocomplete is off, because the next user of the browser may be somebody else."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any

from django import forms
from django.forms.renderers import TemplatesSetting
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from voting_site.accounts.identifier_normalisation import (
    LONGEST_NUMBER,
    begins_with_department,
    normal_identifier,
    normal_number,
    number_field,
)
from voting_site.accounts.models import known_kinds, read_number, vote_accounts
from voting_site.accounts.number_labels import number_label
from voting_site.bilingual_settings import in_language
from voting_site.sign_in.codes import LONG_DIGITS, SHORT_DIGITS
from voting_site.sign_in.requirements import asks_number
from voting_site.votes import current_vote

HELP_TEXTS = {
    "rpps": _("11 digits, on your CPS card or under the bar code on your prescriptions."),
    "professional_number": _("4 to 6 digits, on your Ordre card, without the département number."),
}
NO_AUTOCOMPLETE = {"autocomplete": "off", "spellcheck": "false"}
_NOT_TWELVE_SYMBOLS = r"(?!\s*([0-9A-Za-z][\s\-]*){12}$).*"


class Renderer(TemplatesSetting):
    """Renders every form with the same template: label, hint, error, then the field."""

    form_template_name = "parts/form.html"


class NumberForm(forms.Form):
    """A form that asks for the voter's professional or staff number, as part of identifying them.

    The field's label names the kinds of number that the site's accounts have.
    """

    number = forms.CharField(
        max_length=LONGEST_NUMBER,
        error_messages={"required": _("Enter this number.")},
        widget=forms.TextInput({**NO_AUTOCOMPLETE, "inputmode": "numeric"}),
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field = self.fields["number"]
        if current_vote().number_name:
            self.kinds, field.label = [], in_language(current_vote().number_name)
            del field.widget.attrs["inputmode"]
            field.widget.attrs["autocorrect"] = "off"  # it may be a login
            return
        self.kinds = known_kinds()
        field.label, field.help_text = number_label(self.kinds), HELP_TEXTS[self.kinds[-1]]
        if len(self.kinds) > 1:
            otherwise = gettext("If you have none, enter your RPPS number.")
            field.help_text = f"{field.help_text} {otherwise}"

    def may_need_ordre_number(self) -> bool:
        """Tell whether an RPPS number was typed, although some voters sign in with an Ordre number."""
        typed = self.cleaned_data.get("number", "")
        return "professional_number" in self.kinds and number_field(typed) == "rpps"

    def clean_number(self) -> str:
        """Validate the professional or staff number that the voter typed, and return it normalised."""
        try:
            number = read_number(self.cleaned_data["number"])
        except ValueError:
            number = ""
        if current_vote().number_name and not number:
            raise forms.ValidationError(_("Enter this number."))
        if not current_vote().number_name and number_field(number) not in self.kinds:
            raise forms.ValidationError(_advice(self.cleaned_data["number"], self.kinds))
        return number


def _advice(typed: str, kinds: Sequence[str]) -> str:
    """Return the error message for a mistyped professional number of a doctor, saying what to change."""
    if "professional_number" in kinds and begins_with_department(typed):
        return gettext("Leave out the département number: type only the 4 to 6 digits that follow it.")
    return gettext("This is not the kind of number described above. Check how many digits it has.")


class BothNumbersForm(forms.Form):
    """Asks a doctor for their RPPS and Ordre numbers. Either field takes either, since their shapes differ."""

    kinds = ("rpps", "professional_number")
    rpps = forms.CharField(
        label=_("RPPS number"),
        help_text=HELP_TEXTS["rpps"],
        required=False,
        max_length=LONGEST_NUMBER,
        widget=forms.TextInput({**NO_AUTOCOMPLETE, "inputmode": "numeric"}),
    )
    number = forms.CharField(
        label=_("Ordre registration number"),
        help_text=HELP_TEXTS["professional_number"],
        required=False,
        max_length=LONGEST_NUMBER,
        widget=forms.TextInput({**NO_AUTOCOMPLETE, "inputmode": "numeric"}),
    )

    def clean(self) -> dict[str, str]:
        """Return the normalised RPPS number as "rpps" and the Ordre number as "number"; one may be empty."""
        numbers: dict[str, str] = {}
        for name, kind in zip(("rpps", "number"), self.kinds, strict=True):
            if not (typed := self.cleaned_data.get(name)):
                continue
            try:
                number = normal_number(typed)
            except ValueError:
                self.add_error(name, _advice(typed, [kind]))
                continue
            if numbers.setdefault(number_field(number), number) != number:
                misplaced = "number" if number_field(number) == "rpps" else "rpps"
                self.add_error(misplaced, _advice("", []))
        if not numbers and not self.errors:
            self.add_error("rpps", _("Enter this number."))
        return {"rpps": numbers.get("rpps", ""), "number": numbers.get("professional_number", "")}


class AddressForm(forms.Form):
    """Asks a voter who has lost their invitation for the address that it was sent to."""

    email = forms.EmailField(
        label=_("Email address"),
        max_length=254,
        error_messages=dict.fromkeys(
            ("required", "invalid", "max_length"), _("Type one email address, such as name@example.org.")
        ),
        widget=forms.EmailInput(NO_AUTOCOMPLETE),
    )


class SignInForm(NumberForm):
    """The first step of signing in: voter identifier and professional number."""

    identifier = forms.CharField(
        label=_("Voter ID"),
        max_length=30,
        help_text=_("Letters and digits, sent to you by post or email."),
        error_messages={"required": _("Enter your voter ID.")},
        widget=forms.TextInput({**NO_AUTOCOMPLETE, "autocapitalize": "characters", "autocorrect": "off"}),
    )
    field_order = ("identifier", "number")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not asks_number():
            del self.fields["number"]

    def clean_identifier(self) -> str:
        """Return the sign-in identifier that the voter typed, in capitals and without spaces or hyphens."""
        typed = normal_identifier(self.cleaned_data["identifier"])
        # In the invitation it ends a sentence, whose full stop is easily copied with it.
        is_whole = not typed.endswith(".") or vote_accounts().filter(identifier=typed).exists()
        return typed if is_whole else typed[:-1]


class CodeForm(forms.Form):
    """Asks for the one-time sign-in code; the whole text message may be pasted."""

    code = forms.CharField(
        label=_("Sign-in code"),
        help_text=_("The digits in the message. They work for 15 minutes."),
        max_length=200,
        error_messages={"required": _("Enter the sign-in code that you were sent.")},
        widget=forms.TextInput(
            {"autocomplete": "one-time-code", "inputmode": "numeric", "class": "short", "autofocus": True}
        ),
    )

    def __init__(self, *args: Any, long: bool = False, voting_codes: bool = False, **kwargs: Any) -> None:
        """Set up the form for the one-time sign-in code; `long` says that the last code sent has the longer length.

        That length only appears in the error message: an earlier code of the other length is still accepted.
        """
        super().__init__(*args, **kwargs)
        self.digits = LONG_DIGITS if long else SHORT_DIGITS
        if voting_codes:  # the browser refuses one, even without scripts: it must not reach the server
            field, warning = self.fields["code"], gettext("Do not type your voting code here.")
            field.help_text = f"{field.help_text} {warning}"
            field.widget.attrs |= {"pattern": _NOT_TWELVE_SYMBOLS, "title": warning}

    def clean_code(self) -> str:
        """Return the digits of the typed sign-in code; refuse a wrong length, or a ballot's tracking code."""
        if re.fullmatch("(?=.*[A-Z])[0-9A-Z]{4}(-[0-9A-Z]{4}){2}", self.cleaned_data["code"].upper()):
            raise forms.ValidationError(
                _(
                    "This is a tracking code, for checking a ballot. Your sign-in code has digits only, and "
                    "has just been sent to you."
                )
            )
        after_sender = self.cleaned_data["code"].rpartition(":")[2]  # a sender's name may have digits
        digits = re.sub("[^0-9]", "", after_sender)
        if len(digits) not in (SHORT_DIGITS, LONG_DIGITS):
            raise forms.ValidationError(
                _("The sign-in code has %(digits)s digits. You typed %(typed)s."),
                params={"digits": self.digits, "typed": len(digits)},
            )
        return digits

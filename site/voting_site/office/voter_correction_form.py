# SPDX-License-Identifier: GPL-3.0-or-later
"""The help desk's form for a voter's details, with the check of identity that a court would ask about."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.utils.translation import gettext_lazy as _

from evote.storage.tables.people.email_addresses import mail_address
from evote.storage.tables.row_errors import BadLine
from voting_site.accounts.countries import country_in_address
from voting_site.accounts.identifier_normalisation import normal_number, number_field
from voting_site.accounts.models import Account, active_accounts, sends_texts
from voting_site.accounts.national_phones import Origin, ask_country_code, read_phone
from voting_site.models import HelpDeskAction
from voting_site.office.corrections import CORRECTABLE_FIELDS, contacts_of, is_landline
from voting_site.outbox.models import EMAIL, Message, State
from voting_site.providers.phones import foreign_code
from voting_site.sign_in.forms import NO_AUTOCOMPLETE
from voting_site.votes import current_vote


class CorrectionForm(forms.Form):
    """Fields that are left empty keep their value, so the form need not show what is on file.

    `country` is where the voter lives, if that is known better than from their postal address.
    """

    email = forms.CharField(
        label=_("New email address"),
        required=False,
        max_length=254,
        widget=forms.EmailInput(NO_AUTOCOMPLETE),
    )
    phone = forms.CharField(
        label=_("New mobile number"),
        required=False,
        max_length=30,
        widget=forms.TextInput({**NO_AUTOCOMPLETE, "inputmode": "tel"}),
    )
    postal_address = forms.CharField(
        label=_("New postal address"), required=False, max_length=400, widget=forms.Textarea({"rows": 2})
    )
    professional_number = forms.CharField(
        label=_("New Ordre registration number"),
        required=False,
        max_length=30,
        widget=forms.TextInput({**NO_AUTOCOMPLETE, "inputmode": "numeric"}),
    )
    remove = forms.ChoiceField(label=_("If there is no new address"), required=False)
    identity_check = forms.ChoiceField(
        label=_("How you checked the voter’s identity"),
        choices=[("", _("Choose…")), *HelpDeskAction.IdentityCheck.choices],
        error_messages={"required": _("Say how you checked. A caller’s word is not enough.")},
    )
    evidence = forms.CharField(
        label=_("Note for the log"),
        help_text=_("For example, who confirmed the details."),
        required=False,
        max_length=300,
    )

    def __init__(self, data: Any, account: Account, country: str = "") -> None:
        super().__init__(data)
        self._country = country
        self._account, self._bounced = account, {}
        if invitation := Message.objects.filter(account=account, state=State.BOUNCED).first():
            name = "email" if invitation.channel == EMAIL else "phone"
            self._bounced = self.initial = {name: contacts_of(account)[name]}
            self.fields[name].help_text = _(
                "This one bounced. Unless you correct it, it is removed, and the voter is reached by mobile or letter."
            )
        choices = [("", _("Keep what is on file"))]
        if account.user.email and account.gets_texts:
            choices += [("email", _("Remove the email address")), ("phone", _("Remove the phone number"))]
        self.fields["remove"].choices = [*choices, ("email phone", _("Reach this voter by letter only"))]  # type: ignore[attr-defined]
        if account.is_reached_by_letter or self._bounced:
            del self.fields["remove"]
        if not sends_texts():
            del self.fields["phone"]
        if current_vote().number_name:
            del self.fields["professional_number"]

    def clean_email(self) -> str:
        """Return the address without anything that was copied with it."""
        try:
            return str(self.cleaned_data["email"] and mail_address(self.cleaned_data["email"]))
        except (ValueError, ValidationError):
            raise ValidationError(_("Type one email address, such as name@example.org.")) from None

    def clean_phone(self) -> str:
        """Refuse a number that cannot receive text messages, or that may be of another country than it seems."""
        if not (typed := " ".join(self.cleaned_data["phone"].split())):
            return ""
        address = self.data.get("postal_address") or self._account.postal_address
        # A former number only shows that the next may be foreign too: its code is no known country, so the form asks.
        country = self._country or country_in_address(address) or foreign_code(self._account.phone)
        with suppress(ValueError, BadLine):
            phone, origin = read_phone(typed, country)
            if origin in (Origin.LOCAL, Origin.UNCLEAR):
                raise ValidationError(ask_country_code(typed, country))
            if not is_landline(phone):
                return phone
        raise ValidationError(_("This is not a mobile number. Begin a foreign one with + and its country."))

    def clean_postal_address(self) -> str:
        """Return the address with plain line breaks."""
        return "\n".join(self.cleaned_data["postal_address"].splitlines())

    def clean_professional_number(self) -> str:
        """Return the Ordre number as it is stored."""
        if not (typed := self.cleaned_data["professional_number"]):
            return ""
        with suppress(ValueError):
            if number_field(number := normal_number(typed)) == "professional_number":
                return number
        raise ValidationError(_("An Ordre registration number has 4 to 6 digits."))

    def clean(self) -> None:
        """Require a note for an unlisted check or a shared address, and refuse to both replace and remove one."""
        values = self.cleaned_data
        if (
            values.get("identity_check") == HelpDeskAction.IdentityCheck.OTHER
            and values.get("evidence") == ""
        ):
            self.add_error("evidence", _("Describe the check."))
        if any(values.get(name) for name in values.get("remove", "").split()):
            self.add_error("remove", _("Either type a new address or remove it."))
        if (others := self.sharing_address()) and values.get("evidence") == "":
            words = _(
                "%(name)s has this address too, and could vote for both. If it is right, explain why here."
            )
            self.add_error("evidence", words % {"name": others[0]})

    def sharing_address(self) -> list[str]:
        """Return the names of a few other voters who have the new email address."""
        email = self.contacts().get("email")
        others = active_accounts().filter(user__email__iexact=email).exclude(pk=self._account.pk)
        return [other.user.get_full_name() for other in others[:5]] if email else []

    def contacts(self) -> dict[str, str]:
        """Return the contact details and the number that a valid form changes."""
        typed = {name: value for name in CORRECTABLE_FIELDS if (value := self.cleaned_data.get(name))}
        uncorrected = [name for name, value in self._bounced.items() if typed.get(name, value) == value]
        return typed | dict.fromkeys([*uncorrected, *self.cleaned_data.get("remove", "").split()], "")

# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts of the legal pages: all of them in the settings, and the missing ones on a real election's review."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, cast

from django import forms
from django.conf import settings
from django.utils.translation import gettext_lazy as _

from evote._core.manifest.model import Election
from evote.web._hosting.screens.french_notices import needs_french_notices
from voting_site import site_settings
from voting_site.form_validation import FormError
from voting_site.pages.custom_pages import TITLES, page_text
from voting_site.pages.legal_facts import REQUIRED_FACTS, missing_facts, required_facts
from voting_site.presentation.accessibility_status import declared_accessibility, has_french_election
from voting_site.votes import all_votes


def _fact(label: Any, help_text: Any) -> forms.CharField:
    return forms.CharField(label=label, help_text=help_text, required=False, max_length=1000)


class LegalFactsForm(forms.Form):
    """What only the organiser knows. Each field has the name of its placeholder in the model texts."""

    publisher = _fact(_("Publisher of the site"), _("Your organisation’s name, address and phone number."))
    director = _fact(
        _("Publication director"),
        _("French law requires one. Name and position, usually of the head of your organisation."),
    )
    host = _fact(_("Hosting provider"), _("Name, address and phone number of whoever hosts this server."))
    privacy_contact = _fact(_("Data protection officer (optional)"), _("Their postal or email address."))
    recipients = _fact(_("Who else receives the voters’ data (optional)"), _("In a full sentence."))
    compliance = forms.ChoiceField(
        label=_("Accessibility statement"),
        help_text=_(
            "In France, public bodies and large companies must make one. Claiming compliance takes an audit."
        ),
        required=False,
        choices=[
            ("", _("Only for elections under French law: not compliant")),
            ("none", _("Not compliant, or not audited")),
            ("partial", _("Partially compliant")),
            ("full", _("Fully compliant")),
            ("unstated", _("No statement is required")),
        ],
    )
    audit = _fact(
        _("Accessibility audit, if any"), _("Its date, author and results, and what is not accessible.")
    )

    def __init__(self, data: Any) -> None:
        self._saved = site_settings.current().legal
        super().__init__(data, initial=self._saved | {"compliance": declared_accessibility()})
        if settings.ACCESSIBILITY:  # no choice would then mean that setting
            field = cast("forms.ChoiceField", self.fields["compliance"])
            field.choices = cast("list[tuple[str, str]]", field.choices)[1:]

    def clean(self) -> None:
        """Refuse a new claim of compliance without its audit, and the removal of a fact that an election needs."""
        typed = self.cleaned_data
        claims = typed.get("compliance") in {"partial", "full"} - {settings.ACCESSIBILITY}
        if claims and typed.get("audit") == "":
            self.add_error("audit", _("Name the audit that found the site compliant."))
        for fact in required_facts(is_french=has_french_election(all_votes())):
            if fact in self._saved and fact in self.data and typed.get(fact) == "":
                self.add_error(fact, forms.Field.default_error_messages["required"])

    def facts(self) -> dict[str, str]:
        """Return the saved facts, changed by the valid fields that were sent."""
        typed = {
            name: " ".join(text.split()) for name, text in self.cleaned_data.items() if name in self.data
        }
        if typed.get("compliance") == settings.ACCESSIBILITY:  # it then follows a change of that setting
            typed["compliance"] = ""
        return {name: text for name, text in (self._saved | typed).items() if text}


def _missing(election: Election) -> list[str]:
    is_french = needs_french_notices(election)
    texts = (page_text(page, code) for page in TITLES for code in ("en", "fr"))
    missing = {fact for text in texts for fact in missing_facts(text.source, is_french=is_french)}
    return [fact for fact in REQUIRED_FACTS if fact in missing]


def review_context(election: Election, typed: Mapping[str, Any]) -> dict[str, Any]:
    """Return the fields that a review must show; or a warning, where only the administrator can give the facts."""
    if not settings.SITE_SETTINGS_FILE:
        return {"lacks_legal_notice": bool(settings.PAGES and _missing(election))}
    form = LegalFactsForm(typed or None)
    return {"legal_fields": [form[fact] for fact in _missing(election)]}


def require_facts(election: Election, typed: Mapping[str, Any]) -> None:
    """Save the missing facts from a review's form; raise a `FormError` unless it has them all."""
    if not (missing := settings.SITE_SETTINGS_FILE and _missing(election)):
        return
    form = LegalFactsForm({fact: typed.get(fact, "") for fact in missing})
    for fact in missing:
        form.fields[fact].required = True
    if not form.is_valid():
        raise FormError.combine(
            [FormError(f"{field.label} – {field.errors[0]}", field.name) for field in form if field.errors]
        )
    site_settings.save(replace(site_settings.current(), legal=form.facts()))

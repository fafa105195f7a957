# SPDX-License-Identifier: GPL-3.0-or-later
"""The page on which the first organiser sets up a new site, and the page on which its settings are changed later."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, cast

from django.conf import settings
from django.contrib.auth import login
from django.contrib.auth.models import User
from django.forms import Form
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.translation import gettext as _
from django.views.decorators.http import require_http_methods

from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.storage.files import hold_lock
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site import first_run, site_settings
from voting_site.elections.channel_changes import is_other_mail_server, log_new_mail_server, sealed_elections
from voting_site.office import backup_choice
from voting_site.office.legal_facts_form import LegalFactsForm
from voting_site.office.logo_form import LogoForm
from voting_site.office.officer_sign_in import officer_required
from voting_site.office.organisers import recovery_codes
from voting_site.office.organisers.accounts import create_organiser
from voting_site.office.site_settings_forms import (
    BackupsForm,
    ConfirmationForm,
    DeliveryForm,
    IdentityForm,
    LegalPagesForm,
    MailForm,
    OrganiserForm,
)
from voting_site.officer_permissions import ORGANISER
from voting_site.providers.smtp import MailServer


@require_http_methods(["GET", "POST"])
def set_up(request: HttpRequest, token: str) -> HttpResponse:
    """Create the first organiser's account and the site's settings from one form, and sign the organiser in."""
    if not first_run.is_valid(token):
        return _expired(request)
    data = request.POST if request.method == "POST" else None
    account, identity = OrganiserForm(request, token), IdentityForm(data)
    del identity.fields["alerts_to"]
    mail = MailForm(data, None)
    parts = _SettingsForms(request, identity, mail)
    if account.is_valid() & parts.is_valid() and (changed := parts.tested(account.cleaned_data["email"])):
        with hold_lock(settings.SITE_SETTINGS_FILE.with_name("first-run.lock")):
            if not first_run.is_valid(token):  # a second tab was quicker
                return _expired(request)
            if is_other_mail_server(changed.mail) and not _is_logged(mail, changed.mail):
                return parts.render(account=account)
            parts.save(replace(changed, alerts_to=(account.cleaned_data["email"],)))
            # Last: until it exists, a crash leaves the page usable.
            organiser = create_organiser(account.cleaned_data["email"], account)
            first_run.revoke_token()
        login(request, organiser)
        recovery_codes.show_if_missing(request)
        request.session["site_notice"] = _saved_notice(changed, organiser.email)
        return redirect("desk:new")
    return parts.render(account=account)


def _expired(request: HttpRequest) -> HttpResponse:
    context = {"pending": first_run.is_pending()}
    return render(request, "office/set-up-expired.html", context, status=404)


@require_http_methods(["GET", "POST"])
@officer_required(ORGANISER)
def change_settings(request: HttpRequest) -> HttpResponse:
    """Let an organiser change the site's name, logo, mail server and legal pages; every worker uses them at once."""
    if not settings.SITE_SETTINGS_FILE:
        raise Http404
    data, saved = request.POST if request.method == "POST" else None, site_settings.current()
    identity = IdentityForm(data, initial=vars(saved) | {"alerts_to": ", ".join(saved.alerts_to)})
    mail, organiser = MailForm(data, saved.mail), cast("User", request.user)
    parts = _SettingsForms(request, identity, mail, LogoForm(data, request.FILES))
    confirmation = ConfirmationForm(data) if sealed_elections() else None
    if not parts.is_valid() or (confirmation and not confirmation.is_valid()):
        return parts.render(confirmation=confirmation)
    recipient = organiser.email or identity.cleaned_data["alerts_to"][0]
    is_rerouted = is_other_mail_server(mail.server(recipient))
    if is_rerouted and confirmation and not confirmation.confirms(organiser):
        return parts.render(confirmation=confirmation)
    changed = parts.tested(recipient)
    if not changed or (is_rerouted and not _is_logged(mail, changed.mail)):
        return parts.render(confirmation=confirmation)
    parts.save(changed)
    request.session["site_notice"] = _saved_notice(
        changed, recipient if "untested" not in request.POST else ""
    )
    return redirect("desk:index")


def _is_logged(form: MailForm, server: MailServer) -> bool:
    """Log the new mail server in every sealed vote. If that fails, add the reason to the form and return False."""
    try:
        log_new_mail_server(server)
    except ELECTION_FAILURES as error:
        log_for_operator(f"A change of mail server could not be logged: {error}")
        text = _(
            "The change could not be entered in a vote’s log of operations. Tell whoever runs the server."
        )
        form.add_error("mail_host", text)
        return False
    return True


def _saved_notice(saved: site_settings.SiteSettings, recipient: str) -> str:
    if saved.mail_works and recipient:
        text = _(
            "The settings are saved. The mail server accepted a test email to %(address)s: check that it arrives."
        )
        return text % {"address": recipient}
    return _("The settings are saved, without a test email.")


class _SettingsForms:
    """The forms that both pages have."""

    def __init__(
        self, request: HttpRequest, identity: IdentityForm, mail: MailForm, logo: LogoForm | None = None
    ) -> None:
        data = mail.data if mail.is_bound else None
        self._request, self._identity, self._mail = request, identity, mail
        self._delivery, self._pages = DeliveryForm(data, site_settings.current()), LegalPagesForm(data)
        self._facts, self._logo = LegalFactsForm(data), logo
        self._forms: dict[str, Form] = {"identity": identity, **({"logo_form": logo} if logo else {})}
        self._forms |= {"mail": mail, "delivery": self._delivery, "facts": self._facts, "pages": self._pages}
        if backup_choice.is_open_question():
            self._forms["backups"] = BackupsForm(data, initial=vars(site_settings.current()))

    def is_valid(self) -> bool:
        return all(form.is_valid() for form in self._forms.values())

    def tested(self, recipient: str) -> site_settings.SiteSettings | None:
        """Send the test email, unless the organiser skips it; return the settings to save, or None if it failed."""
        server, saved = self._mail.server(recipient), site_settings.current()
        is_tested = "untested" not in self._request.POST
        if is_tested and not (self._delivery.try_mailbox() and self._mail.send_test(server, recipient)):
            return None
        return replace(
            saved,
            **self._identity.cleaned_data,
            **(self._forms["backups"].cleaned_data if "backups" in self._forms else {}),
            mail=server,
            legal=self._facts.facts(),
            mail_works=is_tested or (saved.mail_works and server == saved.mail),
            mail_per_minute=self._delivery.cleaned_data["mail_per_minute"],
            bounces=self._delivery.mailbox(),
        )

    def save(self, changed: site_settings.SiteSettings) -> None:
        self._pages.save()
        site_settings.save(replace(changed, logo=self._logo.save()) if self._logo else changed)

    def render(self, **more: Any) -> HttpResponse:
        forms = filter(None, [more.get("account"), *self._forms.values(), more.get("confirmation")])
        errors = [field for form in forms for field in form if field.errors]
        return render(self._request, "office/site-settings.html", self._forms | more | {"errors": errors})

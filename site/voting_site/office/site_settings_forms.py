# SPDX-License-Identifier: GPL-3.0-or-later
"""The forms of the set-up and settings pages: the first organiser, the site's settings and its legal pages."""

from __future__ import annotations

import re
import smtplib
import socket
import ssl
from typing import Any, Final, cast

from django import forms
from django.conf import settings
from django.contrib.auth.models import User
from django.core.mail import EmailMessage
from django.core.validators import RegexValidator, validate_email
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from evote.frontend.files import write_durably
from evote.web._hosting.screens.page_locale import language
from voting_site import site_settings, time_zones
from voting_site.office.organisers.forms import CredentialsForm, password_input, password_refusal
from voting_site.outbox.bounces import open_inbox
from voting_site.outbox.mail import mail_preset
from voting_site.pages.custom_pages import TITLES, page_text
from voting_site.providers.oauth import uses_oauth
from voting_site.providers.outcomes import DeliveryError
from voting_site.providers.presets import PRESETS, recognise
from voting_site.providers.smtp import MailServer
from voting_site.site_settings import Mailbox, SiteSettings

MAX_ORGANISER_LENGTH: Final = 60
"""Longer names are cut short on phones."""
_ONE_LINE: Final = RegexValidator(
    r"[\x00-\x1f\x7f\x85\u2028\u2029]", _("Write it on one line."), inverse_match=True
)
_HOST_NAME: Final = RegexValidator(
    r"^[\w.-]+\Z", _("Enter only the server’s name, without a port or a slash.")
)
_NEEDS_OAUTH: Final = _(
    "Microsoft 365 needs OAuth instead of a password. Ask whoever runs the server to set it up, as described under "
    "“OAuth 2” in docs/providers.md."
)


def _host_field(**texts: Any) -> forms.CharField:
    return forms.CharField(required=False, max_length=253, validators=[_HOST_NAME], **texts)


def _user_field(**texts: Any) -> forms.CharField:
    widget = forms.TextInput({"autocomplete": "off"})
    return forms.CharField(required=False, max_length=320, validators=[_ONE_LINE], widget=widget, **texts)


def _password_field(**texts: Any) -> forms.CharField:
    widget = password_input("off")
    return forms.CharField(required=False, strip=False, max_length=1000, widget=widget, **texts)


class OrganiserForm(CredentialsForm):
    """The first organiser's account: email address, password, and proof that their authenticator app works."""

    email = forms.EmailField(
        label=_("Your email address"),
        help_text=_("It is your user name. The test email and alerts go there."),
        max_length=150,
        widget=forms.EmailInput({"autocomplete": "username"}),
    )
    field_order = ("email",)


class IdentityForm(forms.Form):
    """What every page shows of the organisation, its time zone, and who is alerted."""

    organiser = forms.CharField(
        label=_("Name of your organisation"),
        help_text=_("Voters see it at the top of every page, and in every message."),
        max_length=MAX_ORGANISER_LENGTH,
        validators=[_ONE_LINE],
    )
    support_phone = forms.CharField(
        label=_("Phone number for voters who need help (optional)"),
        required=False,
        max_length=30,
        validators=[RegexValidator(r"^[0-9+(][0-9 ().+\-\u00a0\u202f]+\Z", _("Enter a phone number."))],
        widget=forms.TextInput({"inputmode": "tel"}),
    )
    zone = forms.ChoiceField(
        label=_("Time zone"), help_text=_("New elections open and close in this time zone."), required=False
    )
    alerts_to = forms.CharField(
        label=_("Who is emailed when a check finds a problem"),
        help_text=_("Email addresses, separated by commas."),
        max_length=2000,
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["zone"] = zone = site_settings.current().default_zone
        cast("forms.ChoiceField", self.fields["zone"]).choices = time_zones.zones(zone)

    def clean_zone(self) -> str:
        """Return the chosen zone, or "" if it is the operator's, so that the site goes on following TIME_ZONE."""
        zone: str = self.cleaned_data["zone"] or self.initial["zone"]
        return "" if zone == settings.TIME_ZONE else zone

    def clean_alerts_to(self) -> tuple[str, ...]:
        """Return the typed email addresses."""
        addresses = tuple(filter(None, re.split(r"[\s,;]+", self.cleaned_data["alerts_to"])))
        for address in addresses or ("",):
            validate_email(address)
        return addresses


class BackupsForm(forms.Form):
    """Whether a site without backups may hold real elections."""

    without_backups = forms.BooleanField(
        label=_("Allow real elections without backups. I accept that a lost disk loses the vote."),
        required=False,
    )


class MailForm(forms.Form):
    """The mail server. It is tried with a test email before it is saved."""

    mail_host = _host_field(
        label=_("Outgoing mail server (SMTP)"),
        help_text=_("Your email provider’s help pages give it. For example: smtp.example.org"),
    )
    mail_port = forms.IntegerField(
        label=_("Port"),
        help_text=_("Usually 587, sometimes 465."),
        min_value=1,
        max_value=65535,
        widget=forms.TextInput({"inputmode": "numeric", "class": "short"}),
    )
    mail_user = _user_field(
        label=_("User name on the mail server"),
        help_text=_("Often the mailbox’s address. Leave it empty if the server asks for none."),
    )
    mail_password = _password_field(label=_("Password on the mail server"), help_text=_NEEDS_OAUTH)
    mail_sender = forms.EmailField(
        label=_("Address that the emails come from"),
        help_text=_("If you leave it empty: the user name above, or else your own address."),
        required=False,
    )

    def __init__(self, data: Any, saved: MailServer | None) -> None:
        initial: dict[str, object] = {"mail_port": 587}
        if saved:
            initial = {f"mail_{name}": getattr(saved, name) for name in ("host", "port", "user", "sender")}
        super().__init__(data, initial=initial)
        self._saved = saved
        if settings.EMAIL_OAUTH_URL:
            self.fields["mail_password"].help_text = gettext(
                "Leave it empty for the user %(user)s on %(server)s, who signs in with OAuth."
            ) % {"user": settings.EMAIL_HOST_USER, "server": settings.EMAIL_HOST}
        elif saved and saved.password:
            self.fields["mail_password"].help_text = _("Leave it empty to keep the one that is saved.")

    def server(self, own_address: str) -> MailServer:
        """Return the mail server that the valid form describes."""
        host, port, user, password, sender = (self.cleaned_data[name] for name in self.fields)
        # The saved password goes only where it went before; else an organiser could read it at a server of theirs.
        saved = self._saved
        if not password and saved and (host, port, user) == (saved.host, saved.port, saved.user):
            password = saved.password
        return MailServer(host, port, user, password, sender or (user if "@" in user else own_address))

    def send_test(self, server: MailServer, recipient: str) -> bool:
        """Send a test email through `server`. If it is not accepted, add the reason to the form and return False."""
        if not server.host:
            self.add_error(
                "mail_host", _("Voters and trustees are invited by email. Enter your mail server.")
            )
            return False
        text = gettext("This is a test from your voting site at %(address)s. Its emails reach you.")
        message = EmailMessage(
            gettext("Test from your voting site"), text % {"address": settings.SITE_ADDRESS}, to=[recipient]
        )
        try:
            site_settings.EmailBackend(server=server).send_messages([message])
        except (OSError, ValueError, DeliveryError) as error:
            self.add_error(*_explain(error, server))
            return False
        return True


def _explain(error: Exception, server: MailServer) -> tuple[str, str]:
    """Return the form field to correct after a failed test email, and a sentence that says why."""
    match error:
        case smtplib.SMTPAuthenticationError() if uses_oauth(server.host, server.user):
            return "mail_user", gettext(
                "The mail server refused the OAuth token for this user. Ask whoever runs the server to check the "
                "application’s permissions."
            )
        case smtplib.SMTPAuthenticationError() if mail_preset(server).needs_oauth:
            return "mail_password", str(_NEEDS_OAUTH)
        case smtplib.SMTPAuthenticationError():
            return "mail_password", gettext(
                "The mail server refused this user name and password. Some providers require a password made for "
                "applications."
            )
        case smtplib.SMTPSenderRefused():
            return "mail_sender", gettext(
                "The mail server refuses to send from this address, or needs a user name."
            )
        case smtplib.SMTPRecipientsRefused():
            return "mail_user", gettext(
                "The mail server refuses to send to your address. It may need a user name."
            )
        case smtplib.SMTPNotSupportedError():
            return "mail_port", gettext("On this port, the mail server offers no encryption.")
        case smtplib.SMTPResponseException():
            return "mail_host", gettext("The mail server refused the email, with the status %(status)s.") % {
                "status": error.smtp_code
            }
        case ssl.SSLCertVerificationError():
            return "mail_host", gettext("The mail server’s certificate is not valid for this name.")
        case DeliveryError():
            return "mail_user", gettext("The email provider granted no access token (%(status)s).") % {
                "status": error
            }
        case socket.gaierror() | ValueError():
            return "mail_host", gettext("No server of this name was found.")
    return "mail_port", gettext(
        "No mail server answered on this port. Check the port, and that your hosting provider does not block it."
    )


class ConfirmationForm(forms.Form):
    """The organiser's password, without which the mail server is not changed while a vote is sealed."""

    own_password = forms.CharField(
        label=_("Your password, if you change the mail server, its user name or the sender’s address"),
        help_text=_(
            "A vote is sealed, and whoever reads its emails can sign in as a voter. "
            "Such a change is therefore published in its log of operations and in its minutes."
        ),
        required=False,
        strip=False,
        max_length=1000,
        widget=forms.PasswordInput({"autocomplete": "off"}),
    )

    def confirms(self, organiser: User) -> bool:
        """Tell whether the valid form has this organiser's password; if not, add the reason to it."""
        if typed := self.cleaned_data["own_password"]:
            refusal = password_refusal(organiser, typed)
        else:
            refusal = gettext("Type your password to confirm this change.")
        if refusal:
            self.add_error("own_password", refusal)
        return not refusal


class DeliveryForm(forms.Form):
    """The optional settings of email: the rate, and the mailbox in which bounces are read."""

    mail_per_minute = forms.IntegerField(
        label=_("Emails per minute, at most"),
        help_text=_(
            "If you leave it empty: the limit of your provider, if the site knows it. 0 means no limit."
        ),
        required=False,
        min_value=0,
        max_value=1_000_000,
        widget=forms.TextInput({"inputmode": "numeric", "class": "short"}),
    )
    bounce_host = _host_field(
        label=_("Incoming mail server (IMAP)"),
        help_text=_(
            "With it, the site reads the undelivered emails in the sender’s mailbox and shows you the wrong addresses."
        ),
    )
    bounce_user = _user_field(label=_("User name of the mailbox"))
    bounce_password = _password_field(label=_("Password of the mailbox"))

    def __init__(self, data: Any, saved: SiteSettings) -> None:
        self._saved = saved.bounces
        initial = {"bounce_host": self._saved.host, "bounce_user": self._saved.user}
        super().__init__(data, initial=initial | {"mail_per_minute": saved.mail_per_minute})
        if settings.BOUNCE_HOST:  # the administrator has chosen the mailbox
            self.fields = {"mail_per_minute": self.fields["mail_per_minute"]}
        elif self._saved.password:
            self.fields["bounce_password"].help_text = _("Leave it empty to keep the one that is saved.")

    def clean(self) -> None:
        """Require a user name and a password with a server."""
        mailbox = self.mailbox()
        for name in ("user", "password"):
            if mailbox.host and not getattr(mailbox, name) and f"bounce_{name}" not in self.errors:
                self.add_error(f"bounce_{name}", forms.Field.default_error_messages["required"])

    def mailbox(self) -> Mailbox:
        """Return the mailbox that the form describes. The saved password goes only where it went before."""
        host, user, password = (
            self.cleaned_data.get(f"bounce_{name}", "") for name in ("host", "user", "password")
        )
        if not password and (host, user) == (self._saved.host, self._saved.user):
            return self._saved
        return Mailbox(host, user, password) if host else Mailbox()

    def try_mailbox(self) -> bool:
        """Open the mailbox, if there is one. If that fails, add the reason to the form and return False."""
        if not (mailbox := self.mailbox()).host:
            return True
        try:
            with open_inbox(mailbox):
                return True
        except DeliveryError as error:
            text = gettext(
                "The mailbox could not be opened (%(status)s). Check its server, user name and password."
            )
            self.add_error("bounce_host", text % {"status": error})
            if PRESETS[recognise(mailbox.host, mailbox.user)].needs_oauth:
                self.add_error("bounce_host", _NEEDS_OAUTH)
            return False


class LegalPagesForm(forms.Form):
    """The organiser's own pages, such as the legal notice, as Markdown in the language of the visit."""

    def __init__(self, data: Any) -> None:
        super().__init__(data)
        self.texts = {page: page_text(page, language()) for page in TITLES}
        for page, text in self.texts.items():
            self.fields[page] = forms.CharField(
                label=TITLES[page],
                initial=text.source,
                required=False,
                max_length=50_000,
                widget=forms.Textarea({"rows": 14}),
            )

    def pages(self) -> list[tuple[forms.BoundField, bool]]:
        """Return each page's field, and whether its saved text still has parts to fill in."""
        return [(self[page], text.has_placeholders) for page, text in self.texts.items()]

    def save(self) -> None:
        """Write the pages that were changed. One that was emptied gets the model text again."""
        for page, text in self.texts.items():
            typed = self.cleaned_data[page].replace("\r\n", "\n")
            if typed != text.source.strip():
                # If only the other language was filled in, that text was shown, and is the one to change.
                write_durably(settings.PAGES / text.file.name, f"{typed}\n".encode(), mode=0o644)

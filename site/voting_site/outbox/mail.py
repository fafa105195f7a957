# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends email through the backend in force, and says what the mail server allows."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import astuple, replace
from typing import Final

from django.conf import settings
from django.core.mail import EmailMessage, get_connection
from django.core.mail.backends.base import BaseEmailBackend
from django.utils.crypto import salted_hmac

from voting_site import site_settings
from voting_site.providers.mail_headers import add_headers, envelope_recipients
from voting_site.providers.outcomes import Limits, NotAuthorised, OutcomeUnknown, Rejected, Unavailable
from voting_site.providers.presets import PRESETS, Preset, recognise
from voting_site.providers.settings import SITE_BACKEND
from voting_site.providers.smtp import MailServer
from voting_site.providers.smtp_errors import classify

_DJANGO_BACKEND: Final = "django.core.mail.backends.smtp.EmailBackend"


class MailConnection:
    """A connection for many emails from one thread. It opens with the first, and follows changed settings."""

    def __init__(self) -> None:
        self._backend: BaseEmailBackend | None = None
        self._fingerprint = ""

    def send(
        self,
        message: EmailMessage,
        reference: str,
        *,
        wants_report: bool,
        before_handover: Callable[[], None] = lambda: None,
    ) -> None:
        """Hand an email to the provider, or raise the DeliveryError that says why not.

        Args:
            reference: 32 random hexadecimal digits, by which a bounce names this message.
            wants_report: False asks for no bounce, and has one deleted if it comes all the same.
            before_handover: Called as late as possible while nothing has left. It may raise a DeliveryError.
        """
        message.connection = self._open()
        _prepare(message, reference, wants_report=wants_report)
        if isinstance(message.connection, site_settings.EmailBackend):
            message.connection.session.before_data = before_handover
        else:
            before_handover()
        try:
            sent = message.send()
        except Exception as error:  # noqa: BLE001 - of any backend; its text may hold the address
            if not uses_smtp():  # the state of another backend's connection is unknown
                self.close()
            raise classify(error) from None
        if sent == 0:
            raise Unavailable("not accepted by EMAIL_BACKEND")

    def close(self) -> None:
        """Close the connection, if there is one. Never raises."""
        backend, self._backend = self._backend, None
        if backend:
            with suppress(Exception):
                backend.close()

    def _open(self) -> BaseEmailBackend:
        try:
            fingerprint = mail_fingerprint()
            if not self._backend or fingerprint != self._fingerprint:
                self.close()
                self._fingerprint = fingerprint
                self._backend = (
                    site_settings.EmailBackend(server=mail_server()) if uses_smtp() else get_connection()
                )
                self._backend.open()
        except ImportError:
            raise NotAuthorised("EMAIL_BACKEND cannot be imported") from None
        except Exception as error:  # noqa: BLE001 - of any backend
            self.close()
            failure = classify(error)
            raise (Unavailable("no connection") if isinstance(failure, OutcomeUnknown) else failure) from None
        return self._backend


def _prepare(message: EmailMessage, reference: str, *, wants_report: bool) -> None:
    """Add the headers, and refuse an address that SMTP cannot carry: sending it again would not help."""
    try:
        organiser = site_settings.current().organiser
        add_headers(message, mail_server().sender, organiser, reference, wants_report=wants_report)
    except ValueError:
        raise NotAuthorised("invalid sender") from None
    except OSError as error:
        raise Unavailable(type(error).__name__) from None
    message.subject = " ".join(str(message.subject).splitlines())
    with suppress(ValueError):
        if envelope_recipients(message):
            return
    raise Rejected("invalid address")


def prints_mail() -> bool:
    """Return whether emails are only written to the terminal, as in a trial."""
    return bool(settings.EMAIL_BACKEND == "django.core.mail.backends.console.EmailBackend")


def uses_smtp() -> bool:
    """Return whether the site's SMTP client is used. It stands in for Django's, which cannot tell what was sent."""
    return settings.EMAIL_BACKEND in (SITE_BACKEND, _DJANGO_BACKEND)


def mail_server() -> MailServer:
    """Return the mail server in force. Django's own backend does not know of the settings page."""
    return (
        site_settings.configured() if settings.EMAIL_BACKEND == _DJANGO_BACKEND else site_settings.current()
    ).mail


def mail_preset(server: MailServer | None = None) -> Preset:
    """Return what is known of the provider that EMAIL_PROVIDER names, or else of `server` or the one in force."""
    server = server or mail_server()
    return PRESETS[settings.EMAIL_PROVIDER or recognise(server.host, server.user)]


def mail_limits() -> Limits:
    """Return the limits of the provider's preset, except where a setting gives another."""
    on_page = site_settings.current().mail_per_minute
    chosen = {
        "connections": settings.EMAIL_CONNECTIONS,
        "per_minute": settings.EMAIL_PER_MINUTE if on_page is None else on_page,
        "per_day": settings.EMAIL_PER_DAY,
    }
    if prints_mail():
        chosen["connections"] = 1  # each has a lock of its own, so several would mix their messages
    return replace(
        mail_preset().limits, **{name: value for name, value in chosen.items() if value is not None}
    )


def mail_fingerprint() -> str:
    """Return a keyed hash that changes with the server, the sender or the credentials."""
    oauth = settings.EMAIL_OAUTH_URL, settings.EMAIL_OAUTH_SECRETS
    values = settings.EMAIL_BACKEND, settings.EMAIL_TLS, astuple(mail_server()), oauth
    return salted_hmac("mail fingerprint", ascii(values), algorithm="sha256").hexdigest()

# SPDX-License-Identifier: GPL-3.0-or-later
"""What `evote-site check` says of the providers' settings. It makes no connection."""

from __future__ import annotations

from collections.abc import Iterator

from django.conf import settings
from django.utils.module_loading import import_string

from evote.cli.terminal.i18n import translated
from voting_site.outbox.mail import mail_preset, mail_server, prints_mail, uses_smtp
from voting_site.providers.oauth import uses_oauth
from voting_site.providers.settings import is_loopback
from voting_site.providers.texts import GATEWAYS


def provider_problems() -> Iterator[str]:
    """Yield a sentence for each thing to correct before a real election."""
    if uses_smtp():
        yield from _mail_problems()
    if prints_mail():
        yield translated(
            "Emails are printed, with their sign-in codes and links, and not sent. Remove EMAIL_BACKEND."
        )
    if settings.SEND_TEXT == "twilio" and settings.TEXT_PER_MINUTE is None:
        yield translated(
            "Set TEXT_PER_MINUTE to your Twilio sender's rate, or sign-in codes wait behind invitations "
            "at Twilio."
        )
    if settings.SEND_TEXT and settings.SEND_TEXT not in GATEWAYS:
        try:
            import_string(settings.SEND_TEXT)
        except Exception as error:  # noqa: BLE001 - the organiser's own code
            yield translated("Text messages cannot be sent: {error}", error=error)


def _mail_problems() -> Iterator[str]:
    server = mail_server()
    if not server.host:
        yield translated("No mail server is set. Enter one at /office/settings/.")
    elif not server.requires_tls and not is_loopback(server.host):
        yield translated(
            'Email to {host} may cross the network unencrypted. Set EMAIL_TLS = "required".', host=server.host
        )
    if settings.EMAIL_OAUTH_URL and not uses_oauth(server.host, server.user):
        yield translated(
            "EMAIL_OAUTH is not used: /office/settings/ names another server or user than settings.toml."
        )


def provider_advice() -> Iterator[str]:
    """Yield the risks of supported choices, which do not fail the check."""
    if not settings.SEND_TEXT:
        yield translated(
            "SEND_TEXT is none, so a voter's mailbox receives both the sign-in code and a lost voter ID."
        )
    if not uses_smtp():
        return
    server, preset = mail_server(), mail_preset()
    if preset.keeps_copies:
        yield (
            translated(
                "{host} keeps sent emails, so whoever opens the sender's mailbox sees sign-in codes and who "
                "was reminded. Restrict access to it, or use a relay.",
                host=server.host,
            )
        )
    if preset.needs_oauth and server.password and not settings.EMAIL_OAUTH_URL:
        yield translated(
            "Microsoft 365 is withdrawing passwords for SMTP. Set EMAIL_OAUTH: docs/providers.md "
            "describes it."
        )

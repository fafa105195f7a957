# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings that an organiser can change on a page while the site runs: name, help desk, alerts and mail server.

They are kept in `site.json`, which only a site that `evote-site serve` created has. Any other site takes them from
`settings.toml`, where only its administrator can change them.
"""

from __future__ import annotations

import base64
import json
from dataclasses import asdict, dataclass, field, replace
from functools import lru_cache
from pathlib import Path
from typing import Any

from cryptography.fernet import Fernet, InvalidToken
from django.conf import settings
from django.core.mail import EmailMessage
from django.core.mail.backends import smtp
from django.utils.crypto import salted_hmac

from evote.storage import write_durably


@dataclass(frozen=True)
class MailServer:
    """The SMTP server through which the site sends email, and the address that it sends from."""

    host: str
    port: int
    user: str
    password: str = field(repr=False)
    sender: str


@dataclass(frozen=True)
class SiteSettings:
    """The values of the settings that a page can change; `mail_works` is whether the last test email was accepted."""

    organiser: str
    support_phone: str
    alerts_to: tuple[str, ...]
    mail: MailServer
    mail_works: bool = False


def current() -> SiteSettings:
    """Return the settings in force. Every worker process sees a change at once, because the file is read each time."""
    saved = _parse(settings.SITE_SETTINGS_FILE.read_bytes()) if settings.SITE_SETTINGS_FILE else None
    return saved or SiteSettings(
        settings.ORGANISER,
        settings.SUPPORT_PHONE,
        tuple(settings.ALERTS_TO),
        MailServer(
            settings.EMAIL_HOST,
            settings.EMAIL_PORT,
            settings.EMAIL_HOST_USER,
            settings.EMAIL_HOST_PASSWORD,
            settings.DEFAULT_FROM_EMAIL,
        ),
    )


def save(changed: SiteSettings) -> None:
    """Store the settings atomically, with the mail password encrypted under the site's secret key."""
    encrypted = _password_cipher().encrypt(changed.mail.password.encode()).decode()
    values = asdict(replace(changed, mail=replace(changed.mail, password=encrypted)))
    file: Path = settings.SITE_SETTINGS_FILE
    write_durably(file, json.dumps(values, indent=2).encode(), mode=0o600)


@lru_cache(maxsize=1)
def _parse(data: bytes) -> SiteSettings | None:
    """Parse the stored settings; return None if none were saved yet."""
    if not (values := json.loads(data)):
        return None
    try:
        password = _password_cipher().decrypt(values["mail"]["password"]).decode()
    except (
        InvalidToken
    ):  # the site's secret was replaced; the page must stay reachable, to type the password again
        password, values["mail_works"] = "", False
    mail = MailServer(**values["mail"] | {"password": password})
    return SiteSettings(**values | {"mail": mail, "alerts_to": tuple(values["alerts_to"])})


def _password_cipher() -> Fernet:
    return Fernet(base64.urlsafe_b64encode(salted_hmac("mail password", "", algorithm="sha256").digest()))


class EmailBackend(smtp.EmailBackend):
    """Django's SMTP backend, for the mail server in force or for `server`, which a test email tries first."""

    def __init__(self, *, server: MailServer | None = None, fail_silently: bool = False, **_: Any) -> None:
        server = server or current().mail
        self._sender = server.sender
        use_ssl = server.port == 465
        super().__init__(
            host=server.host,
            port=server.port,
            username=server.user,
            password=server.password,
            use_ssl=use_ssl,
            use_tls=not use_ssl and (server.port == 587 or bool(server.user)),  # no password in clear
            fail_silently=fail_silently,
        )

    def _send(self, email_message: EmailMessage) -> bool:
        email_message.from_email = self._sender
        sent: bool = super()._send(email_message)  # type: ignore[misc]
        return sent

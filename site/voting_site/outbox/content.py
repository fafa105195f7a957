# SPDX-License-Identifier: GPL-3.0-or-later
"""What a queued message says and to whom, encrypted under the site's secret, which is not in the database."""

from __future__ import annotations

import base64
import json
from dataclasses import asdict, dataclass, field
from email.utils import formataddr

from django.core.mail import EmailMessage

from voting_site.outbox.models import EMAIL
from voting_site.setting_dependent_phrases import organiser_name
from voting_site.site_settings import cipher_for


@dataclass(frozen=True, repr=False)
class Route:
    """A message as it goes through one channel. An attachment is a name, its bytes in base64, and a media type."""

    channel: str
    to: list[str]
    body: str
    subject: str = ""
    sender_name: str = ""
    attachments: list[list[str]] = field(default_factory=list)
    reply_to: list[str] = field(default_factory=list)

    @classmethod
    def from_mail(cls, mail: EmailMessage) -> Route:
        """Return the route of an email from the current vote's organiser."""
        attachments = [
            [name, base64.b64encode(data.encode() if isinstance(data, str) else data).decode(), media_type]
            for name, data, media_type in mail.attachments
        ]
        subject, sender = one_line(str(mail.subject)), one_line(organiser_name())
        return cls(EMAIL, list(mail.to), str(mail.body), subject, sender, attachments, list(mail.reply_to))

    def to_mail(self) -> EmailMessage:
        """Return the email. The connection puts in the sender's address."""
        sender = formataddr((self.sender_name, "sender@example.invalid"))
        mail = EmailMessage(self.subject, self.body, sender, self.to, reply_to=self.reply_to)
        for name, data, media_type in self.attachments:
            mail.attach(name, base64.b64decode(data), media_type)
        return mail


@dataclass(frozen=True, repr=False)
class Content:
    """The secret part of a queued message.

    Attributes:
        routes: The one to try, then its fallback. A mailing's message has none: it is written when its turn comes.
        account: For a mailing, the primary key of the voter's account.
        limit_key: The rate-limit key to refund if the message is not sent.
        is_fallback: Whether the preferred route was given up.
    """

    routes: list[Route] = field(default_factory=list)
    account: int = 0
    limit_key: str = ""
    is_fallback: bool = False

    def encrypt(self) -> str:
        """Return the text to store."""
        return cipher_for("outbox").encrypt_at_time(json.dumps(asdict(self)).encode(), 0).decode()

    @classmethod
    def decrypt(cls, stored: str) -> Content:
        """Read a stored text; raise `InvalidToken` if the site's secret has changed."""
        values = json.loads(cipher_for("outbox").decrypt(stored))
        return cls(**values | {"routes": [Route(**route) for route in values["routes"]]})


def one_line(text: str) -> str:
    """Return a text for a header: on one line, and without anything that a reader would decode (RFC 2047)."""
    return " ".join(text.splitlines()).replace("=?", "= ?")

# SPDX-License-Identifier: GPL-3.0-or-later
"""The emails about organisers' accounts: notices, and links that expire and work once."""

from __future__ import annotations

import hashlib
import secrets
from collections.abc import Iterable
from datetime import timedelta
from typing import Final

from django.conf import settings
from django.contrib.auth.models import User
from django.core.mail import EmailMessage
from django.db import transaction
from django.db.models import QuerySet
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from voting_site import site_settings
from voting_site.models import OrganiserLink
from voting_site.outbox import queue
from voting_site.outbox.content import Route
from voting_site.outbox.models import Priority

Kind = OrganiserLink.Kind
_LINKS: Final = {
    Kind.RESET: (
        timedelta(hours=1),
        gettext_lazy("Get back into your account"),
        gettext_lazy("To replace your password or your authenticator app, open this link within an hour."),
    ),
    Kind.INVITATION: (
        timedelta(days=3),
        gettext_lazy("Become an organiser"),
        gettext_lazy(
            "You are invited to organise elections. To create your account, open this link within three days."
        ),
    ),
    Kind.ADDRESS: (
        timedelta(hours=1),
        gettext_lazy("Confirm your email address"),
        gettext_lazy("To use this address for your organiser’s account, open this link within an hour."),
    ),
}


@transaction.atomic
def send(kind: Kind, address: str, *, organiser: User | None = None, approver: User | None = None) -> None:
    """Queue an email with a new link. Without an address nothing leaves, but it takes as long."""
    lifetime, subject, text = _LINKS[kind]
    token, expires = secrets.token_hex(16), timezone.now() + lifetime
    link = settings.SITE_ADDRESS + reverse(f"organiser-{kind}", args=(token,))
    warning = _("It works once. Do not forward it. If you did not expect this message, ignore it.")
    route = _route(address, str(subject), f"{text}\n\n{link}\n\n{warning}")
    is_tracked = kind == Kind.INVITATION
    reference = queue.enqueue(
        [route] if address else [], Priority.BUREAU, expires=expires, is_tracked=is_tracked
    )
    OrganiserLink.objects.create(
        kind=kind,
        digest=_digest(token),
        address=address,
        organiser=organiser,
        approver=approver,
        expires=expires,
        reference=reference,
    )


def valid(kind: Kind) -> QuerySet[OrganiserLink]:
    """Return the links of one kind that still work."""
    return OrganiserLink.objects.filter(kind=kind, expires__gt=timezone.now()).exclude(address="")


def find(kind: Kind, token: str) -> OrganiserLink | None:
    """Return the link with this token, if it still works. Mail scanners open links, so this uses nothing up."""
    return valid(kind).filter(digest=_digest(token)).first()


def use_up(link: OrganiserLink) -> bool:
    """Delete a link; return False if another request was quicker."""
    return bool(OrganiserLink.objects.filter(pk=link.pk).delete()[0])


def notify(organisers: Iterable[User], text: str) -> None:
    """Tell those of these organisers who have an address of a change to an account."""
    advice = _(
        "If this should not have happened, tell the other organisers and the site’s administrator at once."
    )
    for address in {organiser.email for organiser in organisers} - {""}:
        route = _route(address, _("An organiser’s account has changed"), f"{text}\n\n{advice}")
        queue.enqueue([route], Priority.BUREAU)


def _route(address: str, subject: str, text: str) -> Route:
    body = f"{text}\n\n-- \n{site_settings.current().organiser}\n{settings.SITE_ADDRESS}/office/"
    return Route.from_mail(EmailMessage(subject, body, to=[address]))


def _digest(token: str) -> str:
    return hashlib.sha256(token.encode()).hexdigest()

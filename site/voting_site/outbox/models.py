# SPDX-License-Identifier: GPL-3.0-or-later
"""Django models of the outbox. Of messages, only an invitation names its voter: none shows who signed in or voted."""

from __future__ import annotations

import secrets
from datetime import datetime

from django.db import models
from django.utils import timezone

from voting_site.accounts.models import Account

EMAIL, TEXT = "email", "text"
"""The channels."""
NOT_WRITTEN = "not written"
"""The status of a mailing's message whose vote could not be read."""
UNREACHABLE = "unreachable"
"""The status of a reminder or an announcement for a voter who is blocked, or has no working address."""


class Priority(models.IntegerChoices):
    """The order in which messages leave."""

    BUREAU = 0  # few, and they may be what extends a vote whose codes are late
    CODE = 1
    REQUESTED = 2
    NOTICE = 3
    BULK = 4


class State(models.TextChoices):
    """What is known of a message.

    SENT means that the provider accepted it; BOUNCED, that the address was
    refused; FAILED, that it did not arrive for another reason.
    """

    QUEUED = "queued"
    SENDING = "sending"
    SENT = "sent"
    DELIVERED = "delivered"
    BOUNCED = "bounced"
    FAILED = "failed"
    UNKNOWN = "unknown"


PENDING = (State.QUEUED, State.SENDING)


def new_reference() -> str:
    """Return a random name for a message. Knowing it is what authenticates a delivery report."""
    return secrets.token_hex(16)


class Mailing(models.Model):
    """One text for the voters of a vote. A vote has one invitation, which also reaches voters who are added later.

    Attributes:
        subject: The organiser's, as is `text`; empty for the site's own wording.
        includes_givers: Whether a reminder also goes to givers of a proxy, as those of earlier releases were to.
        hours: The opening and closing that invitations gave. If they change, everybody is invited again.
        is_update: Whether that has happened.
        gives_number: Whether the desk assigned the voters' numbers, which nobody is then asked for.
        letters_need_number: Whether a letter's password needs that number all the same, as in earlier releases.
        amendment: After a restore, the digest of the amendment or the loss that it announces; likewise
            for an extension.
        cursor: How far a reminder or an announcement has been put into the outbox.
        addressed: How many voters a reminder or an announcement has concerned so far, reachable or not.
        unconfirmed: For how many of them the provider did not say that it accepted the message.
        sent: For how many it did; None for a mailing of a release that did not count them.
    """

    class Kind(models.TextChoices):
        """What a mailing is for."""

        INVITATION = "invitation"
        REMINDER = "reminder"
        RESULTS = "results"
        RESUMPTION = "resumption"
        NO_RESULT = "no-result"
        CLOSING = "closing"
        RESTORE = "restore"
        EXTENSION = "extension"

    class Stage(models.TextChoices):
        """A STARTED mailing has all its messages in the outbox, or had them."""

        STOPPED = "stopped"
        SCHEDULED = "scheduled"
        STARTED = "started"

    vote = models.CharField(max_length=12, blank=True)  # its key
    kind = models.CharField(max_length=10, choices=Kind.choices)
    stage = models.CharField(max_length=10, choices=Stage.choices, default=Stage.STOPPED)
    start = models.DateTimeField(default=timezone.now)
    language = models.CharField(max_length=2, blank=True)
    subject = models.TextField(blank=True)
    text = models.TextField(blank=True)
    to_everybody = models.BooleanField(default=False)
    includes_givers = models.BooleanField(default=False)
    hours = models.CharField(max_length=40, blank=True)
    is_update = models.BooleanField(default=False)
    gives_number = models.BooleanField(default=False)
    letters_need_number = models.BooleanField(default=False)
    amendment = models.CharField(max_length=64, blank=True)
    cursor = models.CharField(max_length=64, blank=True)
    addressed = models.PositiveIntegerField(default=0)
    unconfirmed = models.PositiveIntegerField(default=0)
    sent = models.PositiveIntegerField(null=True, default=0)
    messages: models.Manager[Message]

    class Meta:
        default_permissions = ()
        constraints = [
            models.UniqueConstraint(
                fields=["vote"], condition=models.Q(kind="invitation"), name="one_invitation"
            )
        ]

    def __str__(self) -> str:
        return f"Mailing {self.pk}"

    @property
    def is_confidential(self) -> bool:
        """Whether its recipients are those who have not voted."""
        return self.kind == self.Kind.REMINDER and not self.to_everybody


class Message(models.Model):
    """A message until it has left; if `is_tracked`, its outcome afterwards.

    A reminder or an announcement that did not leave stays too, with its content, so that it can be tried again.

    Attributes:
        was_repeated: Whether it was queued again although it may have left.
        content: An encrypted `Content`, erased with the outcome.
        account: The voter whose invitation it is.
        provider: For an invitation, the domain of the address or the country code of the phone.
        status: The provider's last refusal, without any address.
    """

    reference = models.CharField(max_length=32, unique=True, default=new_reference)
    vote = models.CharField(max_length=12, blank=True)  # its key
    channel = models.CharField(max_length=5)
    has_fallback = models.BooleanField(default=False)
    priority = models.PositiveSmallIntegerField(choices=Priority.choices)
    state = models.CharField(max_length=9, choices=State.choices, default=State.QUEUED)
    due = models.DateTimeField(default=timezone.now)
    expires = models.DateTimeField(null=True, db_index=True)
    attempts = models.PositiveIntegerField(default=0)
    was_repeated = models.BooleanField(default=False)
    content = models.TextField(blank=True)
    is_tracked = models.BooleanField(default=False)
    mailing = models.ForeignKey(Mailing, models.CASCADE, null=True, related_name="messages")
    account = models.OneToOneField(Account, models.CASCADE, null=True, related_name="invitation")
    mailing_id: int | None
    account_id: int | None
    provider = models.CharField(max_length=254, blank=True)
    status = models.CharField(max_length=100, blank=True)

    class Meta:
        default_permissions = ()
        indexes = [models.Index(fields=["state", "channel", "priority", "due", "id"], name="outbox_next")]

    def __str__(self) -> str:
        return f"Message {self.pk}"


class AnnouncedProxy(models.Model):
    """A proxy of which a notice was queued for `account`, its giver's or its holder's, and none of its revocation.

    Attributes:
        origin: Names the election, even across a resealing.
        giver: An id on the roll, as is `holder`.
    """

    account = models.ForeignKey(Account, models.CASCADE, related_name="+")
    origin = models.TextField()
    giver = models.TextField()
    holder = models.TextField()

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"Announced proxy {self.pk}"


class Channel(models.Model):
    """The health of the mail server or of the text message gateway, for all processes and across restarts.

    Attributes:
        failures: How many attempts in a row have failed; `status` is the last one's reason.
        stopped_for: The fingerprint of the settings that the provider refused.
        usage: Messages by hour since the epoch, kept for a day if there is a daily limit.
        unmatched: For the bounce mailbox, how many bounces in it name none of the site's messages.
    """

    name = models.CharField(max_length=5, primary_key=True)
    paused_until = models.DateTimeField(null=True)
    failures = models.PositiveIntegerField(default=0)
    status = models.CharField(max_length=100, blank=True)
    stopped_for = models.CharField(max_length=64, blank=True)
    usage = models.JSONField(default=dict)
    unmatched = models.PositiveIntegerField(default=0)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return str(self.name)

    def is_paused_at(self, moment: datetime) -> bool:
        """Tell whether nothing may be sent at that time."""
        return bool(self.paused_until and moment < self.paused_until)


class CodeReports(models.Model):
    """How many texted sign-in codes the gateway reported as delivered or not, in one vote and country."""

    vote = models.CharField(max_length=12, blank=True)  # its key
    country = models.CharField(max_length=5)
    delivered = models.PositiveIntegerField(default=0)
    undelivered = models.PositiveIntegerField(default=0)

    class Meta:
        default_permissions = ()
        constraints = [models.UniqueConstraint(fields=["vote", "country"], name="one_total_a_country")]

    def __str__(self) -> str:
        return str(self.country)

# SPDX-License-Identifier: GPL-3.0-or-later
"""What the election office may do, what it did, and what its checks found. Nothing here is about a ballot."""

from __future__ import annotations

from django.conf import settings
from django.db import models
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from voting_site.accounts.models import Account
from voting_site.office.integrity_worker import UNCHECKED


class Help(models.Model):
    """What the help desk did with a voter's account: who, when, and whose; never what the identifier is."""

    class Deed(models.TextChoices):
        """What it can do."""

        SENT = "sent", _("voter ID sent again")
        STOPPED = "stopped", _("account blocked")
        OPENED = "opened", _("account unblocked")

    officer = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, related_name="+")
    account = models.ForeignKey(Account, models.PROTECT, related_name="+")
    deed = models.CharField(max_length=10, choices=Deed.choices, default=Deed.SENT)
    time = models.DateTimeField(auto_now_add=True)

    class Meta:
        default_permissions = ()
        permissions = (  # of officers; `make_officer` gives them
            ("see_turnout", "Bureau: sees turnout, and checks the integrity of the service"),
            ("help_voters", "Help desk: sends identifiers again, and looks codes up"),
            ("prepare_elections", "Organiser: prepares elections on the desk, and puts them online"),
        )
        ordering = ("-time",)

    def __str__(self) -> str:
        return f"{self.time:%Y-%m-%d %H:%M %Z} {self.officer}"


class Look(models.Model):
    """That an officer looked up whether a voter has voted; never the answer."""

    officer = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, related_name="+")
    voter = models.TextField()
    time = models.DateTimeField(auto_now_add=True, db_index=True)

    class Meta:
        default_permissions = ()
        ordering = ("-time",)

    def __str__(self) -> str:
        return f"Look {self.pk}"


class Report(models.Model):
    """What an integrity check found; or, without an actor, an alert raised while a ballot was cast."""

    election = models.CharField(max_length=12)
    actor = models.CharField(max_length=150, blank=True)
    time = models.DateTimeField(default=timezone.now)
    seconds = models.PositiveIntegerField(default=0)
    findings = models.JSONField(default=list)
    mail_due = models.DateTimeField(null=True, blank=True)  # until a mail server has accepted it

    class Meta:
        default_permissions = ()
        ordering = ("-time",)

    def __str__(self) -> str:
        return f"Report {self.pk}"

    @property
    def unchecked(self) -> bool:
        """Whether the check could not be made."""
        return any(one["kind"] == UNCHECKED for one in self.findings)

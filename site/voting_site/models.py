# SPDX-License-Identifier: GPL-3.0-or-later
"""Django models for the election office: permissions, audit logs and integrity reports. None refers to a ballot."""

from __future__ import annotations

from django.conf import settings
from django.db import models
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from evote.web._hosting.integrity.findings import UNCHECKED
from voting_site.accounts.models import Account


class HelpDeskAction(models.Model):
    """An audit log entry: which help desk officer did what to a voter's account, and when.

    It never holds the voter's secret sign-in identifier. A command has no `officer`, and a batch of letters no
    `account`. `evidence` is what the officer says of `identity_check`.
    """

    class Kind(models.TextChoices):
        """The actions that the help desk can take on an account."""

        SENT = "sent", _("voter ID sent again")
        STOPPED = "stopped", _("account blocked")
        OPENED = "opened", _("account unblocked")
        REQUESTED = "requested", _("voter ID requested again")
        CORRECTED = "corrected", _("contact details or voter ID replaced")
        LETTERS = "letters", _("letters made")
        EXPORTED = "exported", _("voter IDs exported")

    class IdentityCheck(models.TextChoices):
        """How an officer made sure that new contact details are the voter's."""

        DOCUMENT = "document", _("I saw the voter with an identity document")
        CALL_BACK = "call-back", _("I called back a number that was already on file")
        RECORDS = "records", _("I took the details from the organisation’s own records")
        OTHER = "other", _("Another check, described below")

    vote = models.CharField(max_length=12, blank=True, default="")  # its key
    officer = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, null=True, related_name="+")
    account = models.ForeignKey(Account, models.PROTECT, null=True, related_name="+")
    detail = models.TextField(blank=True, default="")
    identity_check = models.CharField(max_length=10, choices=IdentityCheck.choices, blank=True, default="")
    evidence = models.TextField(blank=True, default="")
    deed = models.CharField(max_length=10, choices=Kind.choices, default=Kind.SENT)
    time = models.DateTimeField(auto_now_add=True)

    class Meta:
        default_permissions = ()
        permissions = (  # of officers; `make_officer` gives them
            ("see_turnout", "Bureau: sees turnout, and checks the integrity of the service"),
            ("help_voters", "Help desk: sends identifiers again, and looks codes up"),
            ("prepare_elections", "Organiser: prepares elections on the desk, and puts them online"),
        )
        ordering = ("-time",)
        db_table = "voting_site_help"

    def __str__(self) -> str:
        return f"{self.time:%Y-%m-%d %H:%M %Z} {self.officer}"


class UnfinishedWork(models.Model):
    """Marks a vote whose accounts are being loaded or erased in batches.

    It is written in the batches' transactions, so that backups and the standby have it whenever they have half a roll.

    Attributes:
        voters: For an import, the SHA-256 of the ids in its table.
        revision: Random, and new with each batch of an import.
        done: How many of the `total` accounts have been written or erased.
    """

    class Kind(models.TextChoices):
        """The site resumes a DESK_IMPORT, and the REMOVAL of a vote that is no longer served, by itself."""

        IMPORT = "import"
        DESK_IMPORT = "desk-import"
        ERASURE = "erasure"
        REMOVAL = "removal"

    vote = models.CharField(max_length=12, blank=True, primary_key=True)  # its key
    kind = models.CharField(max_length=11, choices=Kind.choices)
    voters = models.CharField(max_length=64, blank=True)
    revision = models.CharField(max_length=16, blank=True)
    done = models.PositiveIntegerField(default=0)
    total = models.PositiveIntegerField(default=0)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"Unfinished {self.kind}"


class OfficerVote(models.Model):
    """Limits an officer to the vote with this key. An officer without such a row serves every vote of the site."""

    officer = models.OneToOneField(
        settings.AUTH_USER_MODEL, models.CASCADE, primary_key=True, related_name="+"
    )
    vote = models.CharField(max_length=12)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"Vote of officer {self.pk}"


class RecoveryCode(models.Model):
    """The SHA-256 of one of an organiser's unused recovery codes."""

    organiser = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, related_name="+")
    digest = models.CharField(max_length=64)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"Recovery code {self.pk}"


class OrganiserLink(models.Model):
    """The SHA-256 of the token in an unused link that was emailed to `address`.

    Attributes:
        organiser: Whose account it concerns; none for an invitation.
        approver: The other organiser who made the invitation, or confirmed the reset.
        reference: The email's, in the outbox.
    """

    class Kind(models.TextChoices):
        """The one thing that a link allows."""

        INVITATION = "invitation"
        RESET = "reset"
        ADDRESS = "address"

    kind = models.CharField(max_length=10, choices=Kind.choices)
    digest = models.CharField(max_length=64, unique=True)
    address = models.EmailField()
    organiser = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, null=True, related_name="+")
    approver = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE, null=True, related_name="+")
    expires = models.DateTimeField()
    reference = models.CharField(max_length=32)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return f"Organiser's link {self.pk}"


class AttendanceLookup(models.Model):
    """An audit log entry: an officer looked up whether a voter has voted. The answer is not stored."""

    officer = models.ForeignKey(settings.AUTH_USER_MODEL, models.PROTECT, related_name="+")
    vote = models.CharField(max_length=12, blank=True, default="")  # its key
    voter = models.TextField()
    time = models.DateTimeField(auto_now_add=True, db_index=True)

    class Meta:
        default_permissions = ()
        ordering = ("-time",)
        db_table = "voting_site_look"

    def __str__(self) -> str:
        return f"Attendance lookup {self.pk}"


class IntegrityReport(models.Model):
    """The stored findings of an election's integrity check, or an alert that the ballot box raised during voting.

    `actor` names who ran the check, and is empty for an alert.
    """

    vote = models.CharField(max_length=12, blank=True, default="")  # its key
    election = models.CharField(max_length=12)
    actor = models.CharField(max_length=150, blank=True)
    time = models.DateTimeField(default=timezone.now)
    seconds = models.PositiveIntegerField(default=0)
    findings = models.JSONField(default=list)
    mail_due = models.DateTimeField(null=True, blank=True)  # until a mail server has accepted it

    class Meta:
        default_permissions = ()
        ordering = ("-time",)
        db_table = "voting_site_report"

    def __str__(self) -> str:
        return f"Report {self.pk}"

    @property
    def unchecked(self) -> bool:
        """Whether the integrity check could not be completed, so that it says nothing about the election."""
        return any(finding["kind"] == UNCHECKED for finding in self.findings)

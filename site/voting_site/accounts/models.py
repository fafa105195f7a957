# SPDX-License-Identifier: GPL-3.0-or-later
"""What the site knows of a voter beside the roll. Nothing here is about a ballot, and no time stays for long."""

from __future__ import annotations

import hashlib

from django.conf import settings
from django.contrib.auth.models import AbstractBaseUser
from django.db import models
from django.db.models import QuerySet
from django.utils import timezone

from voting_site.accounts.identifiers import kind_of, normal_number, plain_number


class Account(models.Model):
    """A voter's ways to sign in. `user.username` is the voter's id on the roll.

    Who is no longer in the table of accounts has no identifier. Whom the help desk stopped is a user who is not active.
    """

    user = models.OneToOneField(settings.AUTH_USER_MODEL, models.CASCADE)
    identifier = models.CharField(max_length=20, unique=True, null=True, blank=True)
    professional_number = models.CharField(max_length=11, blank=True, db_index=True)
    rpps = models.CharField(max_length=11, blank=True, db_index=True)
    phone = models.CharField(max_length=20, blank=True)
    openid_subject = models.CharField(max_length=200, blank=True, db_index=True)
    passkeys: models.Manager[Passkey]

    def __str__(self) -> str:
        return f"Account {self.pk}"


def accounts_with(number: str) -> QuerySet[Account]:
    """Return who has a professional number, of either kind."""
    return Account.objects.filter(**{kind_of(number): number}).select_related("user")


def read_number(typed: str) -> str:
    """Return a voter's number in its one form: the organiser's own kind if it has a name, else a doctor's."""
    return plain_number(typed) if settings.NUMBER_NAME else normal_number(typed)


def known_kinds() -> list[str]:
    """Return which kinds of professional number the site knows of voters."""
    kinds = ["rpps", "professional_number"]
    return [kind for kind in kinds if Account.objects.filter(**{f"{kind}__gt": ""}).exists()] or kinds


def sign_out_everywhere(user: AbstractBaseUser) -> None:
    """End all sessions of a voter, and whatever an intruder could come back with: codes on their way, and passkeys."""
    user.set_unusable_password()  # a new one each time; sessions hold a digest of it
    user.save(update_fields=["password"])
    Code.objects.filter(account__user=user).delete()
    Passkey.objects.filter(account__user=user).delete()


class Passkey(models.Model):
    """The public half of a passkey. When it was made or used is not kept."""

    account = models.ForeignKey(Account, models.CASCADE, related_name="passkeys")
    name = models.CharField(max_length=64, unique=True)
    data = models.BinaryField()
    uses = models.PositiveBigIntegerField(default=0)  # as the device counts them; most always say 0

    def __str__(self) -> str:
        return f"Passkey {self.pk}"

    @staticmethod
    def name_of(credential_id: bytes) -> str:
        """Return the name under which a passkey is found."""
        return hashlib.sha256(credential_id).hexdigest()


class Code(models.Model):
    """A one-time code, known to the browser that asked for it alone: who else asks voids nothing and uses up nothing.

    It is nobody's if whoever was named does not exist, so that everything takes as long.
    """

    class News(models.TextChoices):
        """What became of it if it did not go as the page says by itself."""

        MAILED = "mailed"
        NOT_SENT = "not sent"

    account = models.ForeignKey(Account, models.CASCADE, null=True)
    browser = models.CharField(max_length=64, db_index=True, default="")
    digest = models.CharField(max_length=64)
    made = models.DateTimeField(default=timezone.now, db_index=True)
    trials = models.PositiveSmallIntegerField(default=0)
    long = models.BooleanField(default=False)
    news = models.CharField(max_length=8, choices=News.choices, blank=True)

    def __str__(self) -> str:
        return f"Code {self.pk}"


class Trial(models.Model):
    """How often something was tried within an hour."""

    what = models.CharField(max_length=64)
    hour = models.PositiveIntegerField(db_index=True)
    count = models.PositiveIntegerField(default=0)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["what", "hour"], name="once_an_hour")]

    def __str__(self) -> str:
        return f"{self.count} in hour {self.hour}"

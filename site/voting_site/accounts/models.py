# SPDX-License-Identifier: GPL-3.0-or-later
"""Django models for voter accounts and sign-in. None refers to a ballot, and timestamps are soon deleted."""

from __future__ import annotations

import hashlib
from typing import LiteralString

from django.conf import settings
from django.contrib.auth.models import AbstractBaseUser
from django.db import models
from django.db.models import QuerySet
from django.db.models.functions import Reverse, Right, StrIndex
from django.utils import timezone

from voting_site import sql
from voting_site.accounts.identifier_normalisation import (
    LONGEST_NUMBER,
    normal_number,
    number_field,
    plain_number,
)
from voting_site.accounts.voter_usernames import voter_id
from voting_site.providers.texts import GATEWAYS
from voting_site.votes import current_vote


class Account(models.Model):
    """A voter's sign-in data and phone number in one vote. `voter_id(user)` is their id on its roll.

    A voter who was removed from the table of accounts has no identifier. One whom the help desk blocked has an
    inactive user.

    Attributes:
        needs_ordre_number: Whether `rpps`, which is public, is refused at sign-in. Accounts of earlier releases take
            either number, as their voters were told.
        is_landline: Whether `phone` cannot receive text messages.
        letter_made: When a letter with the present identifier was first made.
        imported: After a correction, the email, phone and identifier that the imported table has. After a
            removal, also the corrections.
        link_digest: The SHA-256 of the secret in the link that signs them in; empty until one is issued.
        link_version: Grows with every revocation, so that a former link never comes back.
        person: Their key in the roll's `person_keys`; empty if that is their id.
    """

    user = models.OneToOneField(settings.AUTH_USER_MODEL, models.CASCADE)
    vote = models.CharField(max_length=12, blank=True, default="")  # its key
    identifier = models.CharField(max_length=20, null=True, blank=True)  # noqa: DJ001 - unique unless null
    professional_number = models.CharField(max_length=LONGEST_NUMBER, blank=True)
    rpps = models.CharField(max_length=11, blank=True)
    needs_ordre_number = models.BooleanField(default=False)
    phone = models.CharField(max_length=20, blank=True)
    openid_subject = models.CharField(max_length=200, blank=True)
    is_landline = models.BooleanField(default=False)
    postal_address = models.TextField(blank=True, default="")
    language = models.CharField(max_length=2, blank=True, default="")  # from the roll
    letter_made = models.DateTimeField(null=True, blank=True)
    imported = models.JSONField(default=dict, blank=True)
    link_digest = models.CharField(max_length=64, blank=True, default="")
    link_version = models.PositiveIntegerField(default=0)
    person = models.TextField(blank=True, default="", db_default="")
    user_id: int
    passkeys: models.Manager[Passkey]

    class Meta:
        constraints = [models.UniqueConstraint(fields=["vote", "identifier"], name="identifier_once_a_vote")]
        indexes = [
            models.Index(  # every sign-in page asks whether there is such an account
                fields=["vote", "rpps"], condition=models.Q(needs_ordre_number=False), name="rpps_signs_in"
            ),
            # Each begins with the vote, or SQLite would prefer the last one and go through the whole roll.
            models.Index(fields=["vote", "professional_number"], name="account_by_number"),
            models.Index(fields=["vote", "rpps"], name="account_by_rpps"),
            models.Index(fields=["vote", "openid_subject"], name="account_by_subject"),
            models.Index(fields=["vote", "link_digest"], name="account_by_link"),
            # Without it, SQLite visits a vote's accounts in the order of their random identifiers.
            models.Index(fields=["vote"], name="accounts_of_a_vote"),
        ]

    def __str__(self) -> str:
        return f"Account {self.pk}"

    @property
    def gets_texts(self) -> bool:
        """Whether this site can send the voter text messages."""
        return bool(self.phone) and sends_texts() and not (self.is_landline and _skips_landlines())

    @property
    def is_reached_by_letter(self) -> bool:
        """Whether no message can reach the voter, who signs in with the password in their letter."""
        return not self.user.email and not self.gets_texts


def sends_texts() -> bool:
    """Tell whether the current vote has text messages. A rehearsal shows them on the desk."""
    return bool(settings.SEND_TEXT) or current_vote().rehearsal


def getting_texts() -> models.Q:
    """Return the condition of `Account.gets_texts` for a query."""
    mobile = models.Q(is_landline=False) if _skips_landlines() else models.Q()
    return mobile & models.Q(phone__gt="") if sends_texts() else models.Q(pk=0)


def _skips_landlines() -> bool:
    """An integrator's own function gets every number: it may know another country's, or make calls."""
    return settings.SEND_TEXT in GATEWAYS


def vote_accounts() -> QuerySet[Account]:
    """Return the accounts of the current vote."""
    return Account.objects.filter(vote=current_vote().key)


def active_accounts() -> QuerySet[Account]:
    """Return the current vote's accounts but those of voters who were removed, with their users."""
    return vote_accounts().exclude(identifier=None).select_related("user")


def name_of_addressee(account: Account) -> str:
    """Return the name that tells who a message is for, since two voters may share a mailbox; "" if there is none."""
    name = account.user.get_full_name()
    return "" if name.lower() == account.user.email.lower() else name


def by_last_name(accounts: QuerySet[Account]) -> QuerySet[Account]:
    """Sort accounts. A whole name goes by its last word, unless it begins with one in capitals, as «ROY Ada» does."""
    name = "user__last_name"
    last_word = Right(name, StrIndex(Reverse(name), models.Value(" ")) - 1)
    is_whole = models.Q(user__first_name="", user__last_name__regex="^[^ ]*[a-z].* [^ ]")
    key = models.Case(models.When(is_whole, then=last_word), default=name, output_field=models.CharField())
    return accounts.order_by(key, "user__first_name", name, "pk")


def voters_with_accounts() -> set[str]:
    """Return the ids of the current vote's voters whose account has an identifier."""
    vote = current_vote()
    return {voter_id(account.user, vote) for account in active_accounts()}


def accounts_with(number: str) -> QuerySet[Account]:
    """Return the current vote's accounts with this normalised professional, staff or RPPS (health register) number."""
    return vote_accounts().filter(**{field_of(number): number}).select_related("user")


def signing_in_with(number: str) -> QuerySet[Account]:
    """Return those of `accounts_with` whose voters may sign in with this number."""
    accounts = accounts_with(number) if number else Account.objects.none()
    return accounts.filter(needs_ordre_number=False) if field_of(number) == "rpps" else accounts


def read_number(typed: str) -> str:
    """Normalise the number that a voter signs in with: a staff or membership number, or a doctor's number.

    It is read as a doctor's professional number unless the current vote has a name for it.
    """
    return plain_number(typed) if current_vote().number_name else normal_number(typed)


def field_of(number: str) -> str:
    """Return the account field that stores a result of `read_number`."""
    return number_field(number, is_plain=bool(current_vote().number_name))


def known_kinds() -> list[str]:
    """Return which of the fields "rpps" and "professional_number" any voter signs in with; both if neither is used."""
    kinds: dict[str, LiteralString] = {
        "rpps": "SELECT 1 FROM accounts_account WHERE vote = %s AND rpps > '' AND NOT needs_ordre_number",
        "professional_number": "SELECT 1 FROM accounts_account WHERE vote = %s AND professional_number > ''",
    }
    return [kind for kind, query in kinds.items() if sql.exists(query, current_vote().key)] or list(kinds)


def has_both_kinds() -> bool:
    """Tell whether the current vote's voters are doctors, with RPPS numbers and Ordre numbers on file."""
    if current_vote().number_name:
        return False
    accounts = vote_accounts()
    return accounts.filter(rpps__gt="").exists() and accounts.filter(professional_number__gt="").exists()


def sign_out_everywhere(user: AbstractBaseUser) -> None:
    """End all sessions of a voter, and delete their sign-in codes and passkeys so that an intruder cannot return."""
    user.set_unusable_password()  # a new one each time; sessions hold a digest of it
    user.save(update_fields=["password"])
    SignInCode.objects.filter(account__user=user).delete()
    Passkey.objects.filter(account__user=user).delete()


def revoke_link(account: Account) -> None:
    """Make the link that signs a voter in useless for good. Their next invitation has another."""
    Account.objects.filter(pk=account.pk).update(link_digest="", link_version=models.F("link_version") + 1)
    account.refresh_from_db(fields=["link_digest", "link_version"])


class Passkey(models.Model):
    """The public key of a voter's passkey. When it was created or used is not stored."""

    account = models.ForeignKey(Account, models.CASCADE, related_name="passkeys")
    name = models.CharField(max_length=64, unique=True)
    data = models.BinaryField()
    uses = models.PositiveBigIntegerField(default=0)  # as the device counts them; most always say 0

    def __str__(self) -> str:
        return f"Passkey {self.pk}"

    @staticmethod
    def name_of(credential_id: bytes) -> str:
        """Return the lookup key of a passkey: the SHA-256 of its credential id."""
        return hashlib.sha256(credential_id).hexdigest()


class SignInCode(models.Model):
    """A one-time sign-in code, valid only in the browser that requested it, so that others cannot use it up.

    A request for an unknown voter stores a code without an account, so that it takes the same time. `trials` counts
    the attempts to enter it, `reference` is its message's in the outbox, and `news` is its delivery status.
    A code that was not sent is void: its `digest` is empty.
    """

    class DeliveryStatus(models.TextChoices):
        """What went wrong in sending a sign-in code. MAILED: instead of by SMS. LOST: so the gateway reports."""

        MAILED = "mailed"
        NOT_SENT = "not sent"
        DELAYED = "delayed"
        UNKNOWN = "unknown"
        LOST = "lost"

    account = models.ForeignKey(Account, models.CASCADE, null=True)
    browser = models.CharField(max_length=64, db_index=True, default="")
    digest = models.CharField(max_length=64)
    made = models.DateTimeField(default=timezone.now, db_index=True)
    trials = models.PositiveSmallIntegerField(default=0)
    long = models.BooleanField(default=False)
    news = models.CharField(max_length=8, choices=DeliveryStatus.choices, blank=True)
    reference = models.CharField(max_length=32, db_index=True, default="")
    is_reported = models.BooleanField(default=False)
    account_id: int | None

    class Meta:
        db_table = "accounts_code"

    def __str__(self) -> str:
        return f"Code {self.pk}"


class RateLimitCounter(models.Model):
    """The number of attempts under one rate-limit key in one clock hour. `what` is an HMAC of the key."""

    what = models.CharField(max_length=64)
    hour = models.PositiveIntegerField(db_index=True)
    count = models.PositiveIntegerField(default=0)

    class Meta:
        db_table = "accounts_trial"
        constraints = [models.UniqueConstraint(fields=["what", "hour"], name="once_an_hour")]

    def __str__(self) -> str:
        return f"{self.count} in hour {self.hour}"

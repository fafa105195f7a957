# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of the current vote's voters have been reached. Only invitations count: anything later shows who takes part."""

from __future__ import annotations

from collections import Counter, defaultdict
from dataclasses import dataclass
from typing import Any, Final

from django.db.models import Case, CharField, Count, F, Q, QuerySet, Value, When
from django.utils.translation import gettext_lazy as _

from voting_site.accounts.models import Account, active_accounts, getting_texts, sends_texts
from voting_site.outbox.models import EMAIL, TEXT, Mailing, State
from voting_site.providers.texts import phone_country
from voting_site.votes import current_vote

LABELS: Final = {
    "bounced": _("Bounced"),
    "failed": _("Could not be sent"),
    "unknown": _("Unknown whether sent"),
    "deferred": _("Refused so far, still being tried"),
    "needs-letter": _("Needs a letter"),
    "uninvited": _("Not invited from this site"),
    "blocked": _("Blocked, and not invited"),
    "queued": _("Waiting to be sent"),
    "sent": _("Sent"),
    "delivered": _("Delivered"),
    "letter": _("Letter made"),
}
"""A voter's possible statuses."""
TO_FIX: Final = ("bounced", "failed", "unknown", "deferred", "needs-letter")
PROVIDERS_SHOWN: Final = 10


def channel_of(account: Account) -> str:
    """Return the channel of a voter's mailings. Sign-in codes prefer the other one (R211-555)."""
    return TEXT if account.gets_texts and not account.user.email else EMAIL


def provider_of(account: Account) -> str:
    """Return the domain of a voter's email address, or else the country code of their phone."""
    return account.user.email.rpartition("@")[2].lower() or phone_country(account.phone)


def needing_letter() -> Q:
    """Return the condition of `Account.is_reached_by_letter` for a query."""
    return Q(user__email="") & ~getting_texts()


def with_status() -> QuerySet[Any]:
    """Return the accounts, each with a key of `LABELS` as `status`."""
    status = Case(
        When(needing_letter() & Q(letter_made=None), then=Value("needs-letter")),
        When((needing_letter() | Q(invitation=None)) & Q(letter_made__isnull=False), then=Value("letter")),
        When(invitation=None, user__is_active=False, then=Value("blocked")),
        When(invitation=None, then=Value("uninvited")),
        When(invitation__state=State.QUEUED, invitation__attempts__gte=5, then=Value("deferred")),
        When(invitation__state=State.SENDING, then=Value("queued")),
        default=F("invitation__state"),
        output_field=CharField(),
    )
    return active_accounts().annotate(status=status)


class Totals(Counter[str]):
    """Numbers of voters by status."""

    def __missing__(self, key: str) -> int:
        if key not in LABELS:  # so that a template goes on to look for a property
            raise KeyError(key)
        return 0

    @property
    def reached(self) -> int:
        """Those whose invitation the provider accepted, and did not return."""
        return self["sent"] + self["delivered"]

    @property
    def by_message(self) -> int:
        """Those who are not reached by letter."""
        return self.total() - self["letter"] - self["needs-letter"]

    @property
    def unconfirmed(self) -> int:
        """Those whose invitation is worth sending again as it is."""
        return self["failed"] + self["unknown"]

    @property
    def to_fix(self) -> int:
        """Those for whom the office must do something."""
        return sum(self[status] for status in TO_FIX)

    @property
    def rows(self) -> list[tuple[str, str, int]]:
        """Each status that occurs, with its label and number."""
        return [(status, str(label), self[status]) for status, label in LABELS.items() if self[status]]


def totals() -> Totals:
    """Count the voters by status."""
    return Totals(dict(with_status().values_list("status").annotate(Count("pk"))))


def totals_and_providers() -> tuple[Totals, list[tuple[str, Totals]]]:
    """Return `totals`, and those of the invitations by provider, in one pass over the roll.

    The providers with most failures come first, then the largest; the others are summed under "".
    """
    whole, found = Totals(), defaultdict[str, Totals](Totals)
    for provider, status, count in (
        with_status().values_list("invitation__provider", "status").annotate(Count("pk"))
    ):
        whole[status] += count
        if provider is not None:
            found[provider][status] += count
    ranked = sorted(found.items(), key=lambda pair: (-pair[1].to_fix, -pair[1].total(), pair[0]))
    others = Totals()
    for _provider, counts in ranked[PROVIDERS_SHOWN:]:
        others.update(counts)
    return whole, ranked[:PROVIDERS_SHOWN] + [("", others)] * bool(others)


@dataclass(frozen=True)
class ChannelCounts:
    """How many voters have which means of contact.

    Attributes:
        unusable_phones: Landlines; or on a site without text messages the phones of those who have no email.
        single: Those who get their identifier and their sign-in code the same way.
        gives_number: Whether the desk assigned the voters' numbers, which nobody is then asked for.
    """

    both: int
    email_only: int
    text_only: int
    letter_only: int
    unusable_phones: int
    single: int
    gives_number: bool


def channel_counts() -> ChannelCounts:
    """Count the voters by their means of contact."""
    email, text = Q(user__email__gt=""), getting_texts()
    letter_alone = Q(letter_made__isnull=False, invitation=None) & (email | text)
    conditions = {
        "both": email & text,
        "email_only": email & ~text,
        "text_only": ~email & text,
        "letter_only": ~email & ~text,
        "unusable_phones": Q(is_landline=True) if sends_texts() else Q(phone__gt="") & ~email,
        "single": ~(email & text) & ~letter_alone,
    }
    invitation = Mailing.objects.filter(vote=current_vote().key, kind=Mailing.Kind.INVITATION)
    return ChannelCounts(
        gives_number=invitation.filter(gives_number=True).exists(),
        **active_accounts().aggregate(**{name: Count("pk", filter=one) for name, one in conditions.items()}),
    )

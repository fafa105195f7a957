# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the account, in the current vote, of the person whom the OpenID provider has identified."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable

from django.conf import settings

from voting_site.accounts.models import active_accounts, vote_accounts


class NoMatchingAccount(Exception):
    """The identity is not that of exactly one account. The message names nobody."""


def identifying_claim() -> str:
    """Return the name of the claim by which the current vote's accounts are matched."""
    return "email" if _matches_by_contact_address() else str(settings.OPENID_CLAIM)


def account_lookup(claim: str, value: str) -> tuple[str, str]:
    """Return the account field that matches the value of the identifying claim, and its stored value.

    Raises:
        NoMatchingAccount: No account has it, or it is an address that several voters share.
    """
    if claim == "email":
        return _address_lookup("user__email" if _matches_by_contact_address() else "openid_subject", value)
    lookups = [("openid_subject", value)]
    if settings.PRO_SANTE_CONNECT and (rpps := re.fullmatch("8([0-9]{11})", value)):
        lookups.append(("rpps", rpps[1]))
    for field, stored in lookups:
        if vote_accounts().filter(**{field: stored}).exists():
            return field, stored
    raise NoMatchingAccount(f"no account matches the claim {claim}")


def unmatched_accounts() -> int:
    """Return how many of the current vote's accounts the provider cannot match; 0 if the site has none."""
    if not settings.OPENID:
        return 0
    return count_unmatched(active_accounts().values_list("rpps", "user__email", "openid_subject").iterator())


def count_unmatched(accounts: Iterable[tuple[str, str, str]]) -> int:
    """Count the accounts that `account_lookup` never finds, given the RPPS number, email and subject of each."""
    if settings.PRO_SANTE_CONNECT:
        return sum(not rpps and not subject for rpps, _email, subject in accounts)
    addresses, subjects = Counter[bytes](), 0
    for _rpps, email, subject in accounts:
        addresses[email.encode().lower()] += 1
        subjects += bool(subject)
    if subjects:
        return addresses.total() - subjects
    return sum(count for address, count in addresses.items() if count > 1 or not address)


def _matches_by_contact_address() -> bool:
    """An organiser who fills in the column `openid` has chosen who may use the provider, and as whom."""
    return not settings.PRO_SANTE_CONNECT and not vote_accounts().filter(openid_subject__gt="").exists()


def _address_lookup(field: str, address: str) -> tuple[str, str]:
    similar = vote_accounts().exclude(identifier=None).filter(**{f"{field}__iexact": address})
    # Only ASCII letters may differ in case: PostgreSQL also takes a dotless i for an i, which is another mailbox.
    wanted = address.encode().lower()
    found = [stored for stored in similar.values_list(field, flat=True) if stored.encode().lower() == wanted]
    if len(found) != 1:
        raise NoMatchingAccount(f"{len(found)} accounts have the email address")
    return field, found[0]

# SPDX-License-Identifier: GPL-3.0-or-later
"""Personal links. What is personal comes after `#`, where no server or proxy logs it.

The ordinary link only fills in the voter ID. The other kind signs in by a secret, of which the database has a digest.
That secret is derived under the site's own, so that a reminder can repeat it without a write, which would show who
has not voted.
"""

from __future__ import annotations

import hashlib
import json
import re
from typing import Final
from urllib.parse import quote

from django.utils.crypto import constant_time_compare, salted_hmac

from voting_site.accounts.models import Account, active_accounts
from voting_site.elections.registry import served_elections
from voting_site.languages import if_offered
from voting_site.sign_in.requirements import signs_in_by_link
from voting_site.votes import current_vote

_HEX_DIGITS: Final = 32


def issue_link(account: Account) -> str:
    """Return the link for a voter's invitation. It stays the same until it is revoked."""
    if account.pk and signs_in_by_link() and (digest := _digest(_secret(account))) != account.link_digest:
        # Not if it was revoked since this account was read.
        Account.objects.filter(pk=account.pk, link_version=account.link_version).update(link_digest=digest)
        account.link_digest = digest
    return issued_link(account)


def issued_link(account: Account) -> str:
    """Return a voter's link without writing anything; the vote's address if a secret has yet to be issued."""
    if not account.pk:
        return example_link(account, signs_in=signs_in_by_link())
    if not signs_in_by_link():
        return _identifier_link(account)
    secret = _secret(account)
    return _secret_link(account, secret) if _digest(secret) == account.link_digest else current_vote().url


def example_link(account: Account, *, signs_in: bool) -> str:
    """Return a link of either kind for a preview's made-up account."""
    return _secret_link(account, "X" * _HEX_DIGITS) if signs_in else _identifier_link(account)


def account_with_secret(secret: str) -> Account | None:
    """Return the current vote's account that this untrusted secret signs in, if any."""
    if not (signs_in_by_link() and re.fullmatch(f"[0-9a-f]{{{_HEX_DIGITS}}}", secret)):
        return None
    account = active_accounts().filter(link_digest=_digest(secret)).first()
    # The accounts at the site's root may outlive the election for which the digest was stored.
    return account if account and constant_time_compare(secret, _secret(account)) else None


def _identifier_link(account: Account) -> str:
    return f"{current_vote().url}sign-in/{_language_query(account)}#id={quote(account.identifier or '', safe='')}"


def _secret_link(account: Account, secret: str) -> str:
    return f"{current_vote().url}sign-in/link/{_language_query(account)}#key={secret}"


def _language_query(account: Account) -> str:
    return f"?lang={account.language}" if if_offered(account.language) else ""


def _secret(account: Account) -> str:
    origins = sorted(
        served.manifest.origin for served in served_elections()
    )  # unlike ids, they outlast a resealing
    owner = json.dumps([origins, account.vote, account.pk, account.identifier, account.link_version])
    return salted_hmac("sign-in link", owner, algorithm="sha256").hexdigest()[:_HEX_DIGITS]


def _digest(secret: str) -> str:
    return hashlib.sha256(secret.encode()).hexdigest()

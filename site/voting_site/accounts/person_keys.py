# SPDX-License-Identifier: GPL-3.0-or-later
"""Ties the accounts of a vote on the desk to people, whose ids a new roll may change."""

from __future__ import annotations

from collections.abc import Iterable

from evote.office.setup.voter_numbers import person_keys
from voting_site.accounts.models import Account
from voting_site.accounts.voter_usernames import voter_id
from voting_site.votes import current_vote


def roll_keys() -> dict[str, str]:
    """Return `person_keys` of the current vote if it is the desk's. Other accounts may serve several rolls."""
    vote = current_vote()
    return person_keys(vote.folders[0]) if vote.desk_id else {}


def key_of(account: Account) -> str:
    """Return the key of the person who has an account of the current vote."""
    return account.person or voter_id(account.user)


def roll_ids(accounts: Iterable[Account]) -> dict[str, Account]:
    """Return accounts by the id that their people have on the present roll. They get it at the next sealing."""
    if not (by_key := {key_of(account): account for account in accounts}):
        return {}
    ids = {key: voter for voter, key in roll_keys().items()}
    return {ids.get(key, key): account for key, account in by_key.items()}

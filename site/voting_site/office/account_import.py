# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a vote's accounts match a table. Voters whose account changes or is removed are signed out at once."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.contrib.auth.models import User
from django.db import transaction

from voting_site.accounts.models import Account, revoke_link, sign_out_everywhere
from voting_site.accounts.voter_usernames import username_of, voter_id, voter_users
from voting_site.backup_state import request_backup
from voting_site.mailings.control import invite_newcomers
from voting_site.models import HelpDeskAction
from voting_site.office.corrections import (
    CORRECTABLE_FIELDS,
    as_imported,
    describe_changes,
    is_landline,
    with_corrections,
)
from voting_site.outbox.models import Message
from voting_site.votes import current_vote

USER_FIELDS = ("first_name", "last_name", "email")
ACCOUNT_FIELDS = (
    "identifier",
    "professional_number",
    "rpps",
    "phone",
    "openid_subject",
    "postal_address",
    "language",
)
CLEARED_FIELDS = {"identifier": None, **dict.fromkeys(ACCOUNT_FIELDS[1:], "")}
"""The field values of an account that can no longer sign in."""
Fields = Mapping[str, str | None]


class ImportRefused(Exception):
    """An imported spreadsheet of voter accounts was refused as a whole; the message says why."""


def sync_accounts(table: Mapping[str, Fields], *, partial: bool, complete: bool) -> tuple[int, int]:
    """Create, update and clear the current vote's accounts to match an imported spreadsheet, atomically.

    Return how many accounts were changed and how many were removed.

    Args:
        table: The result of `read_table`.
        partial: Keep the accounts of voters who are not in the table. Its rows then count as corrections, which a
            later sealing on the desk keeps. Otherwise earlier corrections stay, unless the table has changed there.
        complete: Accept the table even if it removes more than half of the existing accounts.

    Raises:
        ImportRefused: The table names an officer, would remove most accounts, or reuses another account's identifier
            or OpenID subject.
    """
    vote = current_vote()
    known = {voter_id(user, vote): user for user in voter_users().select_related("account")}
    staff = set(User.objects.filter(is_staff=True).values_list("username", flat=True))
    if officers := [voter for voter in table if username_of(voter, vote) in staff]:
        raise ImportRefused(f"{officers[0]} is an officer, and needs another name there.")
    old = {voter: user for voter, user in known.items() if stored_fields(user)["identifier"]}
    if partial:
        _refuse_taken(
            table, {voter: stored_fields(user) for voter, user in old.items() if voter not in table}
        )
    removed = [] if partial else [old[voter] for voter in old.keys() - table.keys()]
    if len(removed) > len(old) / 2 and not complete:
        raise ImportRefused(
            f"The table lacks {len(removed)} of {len(old)} voters who have accounts. "
            "Say --add if they keep them, or --all if they shall not vote."
        )
    table = {voter: _with_kept_name(fields, known.get(voter)) for voter, fields in table.items()}
    wanted, imported = dict(table), {}
    for voter in table.keys() & known.keys():
        account, row = account_of(known[voter]), table[voter]
        if account.imported:
            wanted[voter] = with_corrections(row, account, overrides=partial or voter not in old)
        if account.imported and not partial:
            imported[account.pk] = {name: row[name] for name in (*CORRECTABLE_FIELDS, "identifier")}
        elif partial and vote.desk_id and voter in old and wanted[voter] != stored_fields(known[voter]):
            imported[account.pk] = as_imported(account)
    changed = {
        known[voter]: wanted[voter]
        for voter in table
        if voter in known and wanted[voter] != stored_fields(known[voter])
    }
    with transaction.atomic():
        invite_newcomers()
        if changed or removed:
            request_backup()
        for user in (*changed, *removed):
            sign_out_everywhere(user)
            Account.objects.filter(user=user).update(**CLEARED_FIELDS)  # two may exchange their identifiers
        for user, fields in changed.items():
            _update_account(user, fields, is_logged=partial)
        for key, values in imported.items():
            Account.objects.filter(pk=key).update(imported=values)
        _create_accounts({voter: fields for voter, fields in table.items() if voter not in known})
    return len(changed), len(removed)


def _with_kept_name(fields: Fields, user: User | None) -> Fields:
    """Earlier releases split a whole name at its last space. That is no change for which to sign a voter out."""
    if user and not fields["first_name"] and fields["last_name"] == user.get_full_name():
        return {**fields, "first_name": user.first_name, "last_name": user.last_name}
    return fields


def _update_account(user: User, fields: Fields, *, is_logged: bool) -> None:
    vote, before = current_vote().key, stored_fields(user)
    User.objects.filter(pk=user.pk).update(**{name: fields[name] for name in USER_FIELDS})
    values = {"vote": vote} | _account_values(fields)
    if all(fields[name] == before[name] for name in ("identifier", "professional_number")):
        del values["needs_ordre_number"]  # what the voter's invitation says stays true
    account, _ = Account.objects.update_or_create(user=user, defaults=values)
    if any(fields[name] != before[name] for name in ("identifier", "email", "phone")):
        revoke_link(account)
        Message.objects.filter(account=account).delete()
        Account.objects.filter(pk=account.pk).update(letter_made=None)
        if is_logged:
            HelpDeskAction.objects.create(
                vote=vote,
                account=account,
                deed=HelpDeskAction.Kind.CORRECTED,
                detail=describe_changes(before, fields),
            )


def _refuse_taken(table: Mapping[str, Fields], others: dict[str, Fields]) -> None:
    """Raise ImportRefused if an imported account has the sign-in identifier or OpenID subject of one in `others`."""
    for column, name in (("identifier", "identifier"), ("openid", "openid_subject")):
        owners = {fields[name]: voter for voter, fields in others.items() if fields[name]}
        for voter, fields in table.items():
            if owner := owners.get(fields[name]):
                raise ImportRefused(f"Voter {voter} has the same {column} as the account of voter {owner}.")


def account_of(user: User) -> Account:
    """Return a voter's account, or an empty one."""
    return getattr(user, "account", None) or Account(user=user, **CLEARED_FIELDS)


def _account_values(fields: Fields) -> dict[str, Any]:
    return {name: fields[name] for name in ACCOUNT_FIELDS} | {
        "is_landline": is_landline(fields["phone"] or ""),
        "needs_ordre_number": bool(fields["professional_number"]),
    }


def stored_fields(user: User) -> Fields:
    """Return a voter's account as a row of a table."""
    account = account_of(user)
    return {name: getattr(user, name) for name in USER_FIELDS} | {
        name: getattr(account, name) for name in ACCOUNT_FIELDS
    }


def _create_accounts(table: dict[str, Fields]) -> None:
    """Create new users and accounts in bulk; tens of thousands take a few seconds."""
    vote = current_vote()
    users = [
        User(username=username_of(voter, vote), **{name: fields[name] for name in USER_FIELDS})
        for voter, fields in table.items()
    ]
    created = User.objects.bulk_create(users)
    Account.objects.bulk_create(
        Account(user=user, vote=vote.key, **_account_values(fields))
        for user, fields in zip(created, table.values(), strict=True)
    )

# SPDX-License-Identifier: GPL-3.0-or-later
"""Corrects a voter's contact details or Ordre number, so that importing the same table again does not undo it."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from typing import Any, Final

from django.db import transaction

from voting_site.accounts.models import Account, revoke_link, sign_out_everywhere
from voting_site.backup_state import request_backup
from voting_site.outbox.models import Message
from voting_site.providers.texts import can_receive_texts
from voting_site.votes import current_vote

CONTACT_FIELDS: Final = ("email", "phone", "postal_address")
CORRECTABLE_FIELDS: Final = (*CONTACT_FIELDS, "professional_number")
_AT_REMOVAL: Final = "at_removal"
_IDENTIFIER_LETTERS: Final = "ABCDEFGHJKLMNPQRSTUVWXYZ"  # without those that look like digits


def new_identifier() -> str:
    """Return a random sign-in identifier of 50 bits."""
    return "".join(secrets.choice(_IDENTIFIER_LETTERS) for _ in range(11))


def contacts_of(account: Account) -> dict[str, str]:
    """Return the values of `CONTACT_FIELDS`."""
    return {"email": account.user.email, "phone": account.phone, "postal_address": account.postal_address}


def details_of(account: Account) -> dict[str, str]:
    """Return the values of `CORRECTABLE_FIELDS`."""
    return contacts_of(account) | {"professional_number": account.professional_number}


def as_imported(account: Account) -> dict[str, Any]:
    """Return the details and identifier that the last imported table gave an account.

    Earlier releases did not note the number, which they could not correct.
    """
    return {**details_of(account), "identifier": account.identifier, **account.imported}


def is_landline(phone: str) -> bool:
    """Tell whether there is a phone number, and it cannot receive text messages."""
    return bool(phone) and not can_receive_texts(phone)


@transaction.atomic
def correct(account: Account, details: Mapping[str, str]) -> None:
    """Change a voter's details. Their identifier and link change too: somebody else may have them."""
    account.imported = as_imported(account)
    values = details_of(account) | dict(details)
    if values["professional_number"] != account.professional_number:
        account.professional_number = values["professional_number"]
        account.needs_ordre_number = bool(account.professional_number)
    account.user.email, account.phone, account.postal_address = (values[name] for name in CONTACT_FIELDS)
    account.identifier, account.letter_made = new_identifier(), None
    account.is_landline = is_landline(account.phone)
    account.save()
    account.user.save(update_fields=["email"])
    revoke_link(account)
    sign_out_everywhere(account.user)
    request_backup()
    Message.objects.filter(account=account).delete()


def with_corrections(row: Mapping[str, Any], account: Account, *, overrides: bool = False) -> dict[str, Any]:
    """Return an imported row's fields for an account that was corrected. A replaced identifier never comes back.

    Each corrected detail stays where the table has nothing new, unless the row `overrides` them all.
    """
    before, present = as_imported(account), details_of(account)
    merged = {
        name: row[name] if overrides or row[name] != before[name] else present[name]
        for name in CORRECTABLE_FIELDS
    }
    is_derived = current_vote().desk_id and not overrides  # from the addresses, so it may be an earlier one
    if row["identifier"] != before["identifier"] and not is_derived:
        return {**row, **merged}
    has_moved = any(merged[name] != present[name] for name in ("email", "phone"))
    identifier = new_identifier() if has_moved or not account.identifier else account.identifier
    return {**row, **merged, "identifier": identifier}


def remember_corrections(account: Account) -> None:
    """Keep the corrected details of an account that is about to be cleared, in case its voter comes back."""
    if account.imported:
        before = as_imported(account)
        corrected = {name: value for name, value in details_of(account).items() if value != before[name]}
        Account.objects.filter(pk=account.pk).update(imported=before | {_AT_REMOVAL: corrected})


def corrections_at_removal(row: Mapping[str, Any], account: Account) -> dict[str, str]:
    """Return what `remember_corrections` has kept, wherever an imported row has nothing new."""
    kept = account.imported.get(_AT_REMOVAL, {"email": account.user.email})  # all that earlier releases left
    return {name: value for name, value in kept.items() if row[name] == account.imported[name]}


def describe_changes(before: Mapping[str, Any], after: Mapping[str, Any]) -> str:
    """Return the details that differ, one to a line, for the bureau's log."""
    pairs = ((before[name], after[name]) for name in CORRECTABLE_FIELDS if before[name] != after[name])
    return "\n".join(f"{old or '–'} → {new or '–'}".replace("\n", ", ") for old, new in pairs)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of accounts. What it says holds at once: who is changed or gone is signed out."""

from __future__ import annotations

import csv
from pathlib import Path

from django.contrib.auth.models import User
from django.db import transaction

from voting_site.accounts.models import Account, sign_out_everywhere
from voting_site.accounts.numbers import kind_of, normal_identifier, normal_number

COLUMNS = ("voter", "identifier", "number", "name", "phone", "email", "openid")
UNIQUE = ("voter", "identifier", "openid")
PERSON = ("first_name", "last_name", "email")
WAYS = ("identifier", "professional_number", "rpps", "phone", "openid_subject")
GONE = {"identifier": None, **dict.fromkeys(WAYS[1:], "")}
Fields = dict[str, str | None]


class Refused(Exception):
    """One sentence that says why nothing was loaded."""


def read_table(file: Path) -> dict[str, Fields]:
    """Return the fields of each voter's account, by voter id.

    Raises:
        Refused: The table lacks something, or two lines are of one voter.
    """
    found: dict[str, Fields] = {}
    places: dict[tuple[str, str], int] = {}
    try:
        with file.open(encoding="utf-8", newline="") as lines:
            rows = csv.DictReader(lines, restval="")
            if missing := set(COLUMNS) - set(rows.fieldnames or ()):
                raise Refused(f"{file} has no column {', '.join(sorted(missing))}.")
            for row in rows:
                row["identifier"] = normal_identifier(row["identifier"])
                for column in UNIQUE:
                    first = places.setdefault((column, row[column]), rows.line_num)
                    if row[column] and first != rows.line_num:
                        raise Refused(f"{file}, lines {first} and {rows.line_num} have the same {column}.")
                found[row["voter"]] = fields_of(row)
    except OSError as error:
        raise Refused(f"{file} cannot be read.") from error
    except ValueError as error:
        raise Refused(f"{file}, line {rows.line_num}: {error} is missing or wrong.") from None
    return found


def fields_of(row: dict[str, str]) -> Fields:
    """Return what a line says of an account.

    Raises:
        ValueError: Something is missing or wrong; the text says what.
    """
    for column in ("voter", "identifier"):
        if not row[column]:
            raise ValueError(column)
    first, _, last = row["name"].rpartition(" ")
    typed = {normal_number(one) for one in (row["number"], row.get("rpps")) if one}
    numbers = {kind_of(number): number for number in typed}
    if not numbers or len(numbers) < len(typed):
        raise ValueError("number")
    return {
        "first_name": first,
        "last_name": last,
        "email": row["email"],
        **GONE,
        **numbers,
        "identifier": row["identifier"],
        "phone": row["phone"],
        "openid_subject": row["openid"],
    }


def hold(table: dict[str, Fields], *, partial: bool, complete: bool) -> tuple[int, int]:
    """Make accounts what a table says, all or none; return how many were changed, and how many are gone.

    Args:
        table: What `read_table` returns.
        partial: Who is not in it keeps their account.
        complete: It has everybody, even if it lacks more than half of those who have accounts.

    Raises:
        Refused: An officer is in it, it looks like another table, or it gives away what another account holds.
    """
    known = {user.username: user for user in User.objects.select_related("account")}
    if officers := [voter for voter in table if voter in known and known[voter].is_staff]:
        raise Refused(f"{officers[0]} is an officer, and needs another name there.")
    old = {voter: user for voter, user in known.items() if _stored(user)["identifier"]}
    if partial:
        _refuse_taken(table, {voter: _stored(user) for voter, user in old.items() if voter not in table})
    gone = [] if partial else [old[voter] for voter in old.keys() - table.keys()]
    if len(gone) > len(old) / 2 and not complete:
        raise Refused(
            f"The table lacks {len(gone)} of {len(old)} voters who have accounts. "
            "Say --add if they keep them, or --all if they shall not vote."
        )
    changed = [known[voter] for voter in table if voter in known and table[voter] != _stored(known[voter])]
    with transaction.atomic():
        for user in (*changed, *gone):
            sign_out_everywhere(user)
            Account.objects.filter(user=user).update(**GONE)  # two may exchange their identifiers
        for user in changed:
            fields = table[user.username]
            User.objects.filter(pk=user.pk).update(**{name: fields[name] for name in PERSON})
            Account.objects.update_or_create(user=user, defaults={name: fields[name] for name in WAYS})
        _make({voter: fields for voter, fields in table.items() if voter not in known})
    return len(changed), len(gone)


def _refuse_taken(table: dict[str, Fields], others: dict[str, Fields]) -> None:
    for column, name in (("identifier", "identifier"), ("openid", "openid_subject")):
        holders = {fields[name]: voter for voter, fields in others.items() if fields[name]}
        for voter, fields in table.items():
            if holder := holders.get(fields[name]):
                raise Refused(f"Voter {voter} has the same {column} as the account of voter {holder}.")


def _stored(user: User) -> Fields:
    account = getattr(user, "account", None) or Account(**GONE)
    return {name: getattr(user, name) for name in PERSON} | {name: getattr(account, name) for name in WAYS}


def _make(table: dict[str, Fields]) -> None:
    """Make accounts that are new; tens of thousands take some seconds."""
    users = [User(username=voter, **{name: of[name] for name in PERSON}) for voter, of in table.items()]
    made = User.objects.bulk_create(users)
    Account.objects.bulk_create(
        Account(user=user, **{name: table[user.username][name] for name in WAYS}) for user in made
    )

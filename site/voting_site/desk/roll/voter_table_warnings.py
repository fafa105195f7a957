# SPDX-License-Identifier: GPL-3.0-or-later
"""Warnings about a `VoterTable` whose rows are valid: missing or shared addresses, phones, languages and numbers."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator

from django.utils.translation import gettext as _

from evote.storage.tables.people.personal_columns import PersonalColumns
from voting_site.accounts.countries import country_in
from voting_site.accounts.national_phones import describe_phones
from voting_site.desk.roll.voter_table import Row, VoterTable, full_name
from voting_site.form_validation import as_sentence
from voting_site.languages import read_language


def phone_warnings(rows: Iterable[Row]) -> Iterator[str]:
    """Name the electors whose phone number is not stored as it is written, or should have a country code."""
    return describe_phones(
        (full_name(row), row["phone"], country_in(row)) for row in rows if row.get("phone")
    )


def table_warnings(table: VoterTable) -> Iterator[str]:
    """Yield warnings about repeats, missing or shared email addresses, repaired phone numbers and unknown languages."""
    kept = set(table.kept)
    repeats = PersonalColumns.describe_repeats(
        table.repeats, lambda line: str(line) in table.rows and line not in kept
    )
    yield from map(as_sentence, repeats)
    yield from phone_warnings(table.rows.values())
    languages = {row.get("voter_language", "") for row in table.rows.values()}
    if unknown := sorted(cell for cell in languages if cell and not read_language(cell)):
        words = _("These languages are not available, so the invitation’s language is used instead: %s.")
        yield words % abbreviated(unknown)
    by_address: dict[str, list[str]] = defaultdict(list)
    by_letter: list[str] = []
    for row in table.rows.values():
        has_contact = row.get("email") or row.get("phone")
        (by_address[row.get("email", "").lower()] if has_contact else by_letter).append(full_name(row))
    if by_letter:
        words = _("On the roll, and reached by letter, since they have neither email nor phone: %s.")
        yield words % abbreviated(by_letter)
    if without := by_address.pop("", None):
        words = _("No email address, so they need their voter ID by letter: %s.")
        yield words % abbreviated(without)
    if sharing := [name for names in by_address.values() if len(names) > 1 for name in names]:
        words = _("These people share an email address, so one could vote for another: %s.")
        yield words % abbreviated(sharing)


def doctor_warnings(table: VoterTable) -> Iterator[str]:
    """Yield a warning if, in an election for doctors, the electors lack either of their two numbers."""
    if not table.are_doctors:
        yield _(
            "These electors have no RPPS numbers, so they can sign in neither with an Ordre registration number "
            "nor with Pro Santé Connect. Read the column of RPPS numbers as “Number”."
        )
    elif without := [full_name(row) for row in table.rows.values() if not row.get("ordre_number")]:
        words = _("No Ordre registration number, so they sign in with their RPPS number: %s.")
        yield words % abbreviated(without)


def abbreviated(names: list[str]) -> str:
    """Join the first ten names, and count the others."""
    return ", ".join(names[:10]) + f" (+{len(names) - 10})" * (len(names) > 10)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the cells of the desk's spreadsheet with which an elector signs in."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

from evote.storage.tables.cell_text_cleaning import clean_cell
from evote.storage.tables.people.email_addresses import mail_address
from evote.storage.tables.row_errors import BadLine
from voting_site.accounts.account_numbers import RPPS
from voting_site.accounts.countries import country_in
from voting_site.accounts.identifier_normalisation import normal_number, plain_number, verify_id_fits
from voting_site.accounts.national_phones import verify_phone
from voting_site.form_validation import FormError

CONTACTS: Final = ("email", "phone")


def validate_account(row: Mapping[str, str], *, doctors: bool) -> str:
    """Validate what an elector needs to sign in, and return their normalised number."""
    column = "voter_id"
    try:
        verify_id_fits(row["voter_id"])
        number = sign_in_number(row["voter_id"], doctors=doctors)
        if row[column := "ordre_number"]:
            normal_number(row[column])
        if row[column := "email"]:
            mail_address(clean_cell(row[column]))
        if row[column := "phone"]:
            verify_phone(clean_cell(row[column]), country_in(row))
    except BadLine as fault:
        raise fault.at(column) from None
    except (ValueError, ValidationError):
        words = {
            "voter_id": _("The number is missing."),
            "ordre_number": _("An Ordre registration number has 4 to 6 digits."),
            "email": _email_fault(row["email"]),
            "phone": _("This is not a phone number."),
        }
        raise FormError(words[column], column) from None
    return number


def _email_fault(cell: str) -> str:
    """Return why a cell is no address. A remark after one is never dropped: it may say that the person has left."""
    if found := re.search(r"@[\w-]+(?:\.[\w-]+)+>?(?:\s+|(?=\())([^@\s][^@]*)$", cell):
        words = _(
            "Only the email address belongs here. Remove “%(text)s”, or the whole line if this person does not vote."
        )
        return words % {"text": found[1]}
    return _("This is not an email address.")


def sign_in_number(cell: str, *, doctors: bool) -> str:
    """Return a voter's staff, membership or professional number, normalised as it is used for signing in."""
    if doctors and not RPPS.fullmatch(cell):
        raise FormError(_("The other numbers have eleven digits."), "voter_id")
    return cell if doctors else plain_number(cell)

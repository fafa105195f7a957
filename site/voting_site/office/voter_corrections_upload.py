# SPDX-License-Identifier: GPL-3.0-or-later
"""Corrects many voters at once, from the list of those not reached as the personnel office returns it."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from typing import Final

from django.db import transaction
from django.http import HttpRequest
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from evote.errors import EvoteError
from evote.notices import collect_notices
from evote.storage.tables.common_columns import EMAIL, FIRST_NAME, LAST_NAME, PHONE, VOTER_ID
from evote.storage.tables.line_report import format_lines
from evote.storage.tables.people.reader import PeopleReader
from evote.storage.tables.postal_columns import POSTAL_COLUMNS
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults
from voting_site.accounts.countries import country_in_address
from voting_site.accounts.models import Account, accounts_with, read_number, sends_texts, voters_with_accounts
from voting_site.accounts.national_phones import read_phone
from voting_site.accounts.voter_usernames import voter_id
from voting_site.batches import paced
from voting_site.form_validation import FormError, as_form_error, as_sentence, verify_no_codes
from voting_site.mailings import control, reach
from voting_site.models import HelpDeskAction
from voting_site.office.corrections import as_imported, contacts_of
from voting_site.office.voter_correction_form import CorrectionForm
from voting_site.office.voter_page import apply_correction

MAX_BYTES: Final = 1 << 20
BATCH_SIZE: Final = 500
"""Corrections for one request. Reading the same file again goes on with the next."""
_COLUMNS: Final = (
    replace(VOTER_ID, also=("number", "numéro", *VOTER_ID.also)),
    # Names change nothing, but help to find where the table starts and ends.
    replace(LAST_NAME, optional=True, substitutes=(), tidy=str.strip),
    replace(FIRST_NAME, tidy=str.strip),
    EMAIL,
    PHONE,
    *(column for column in POSTAL_COLUMNS if column.name == "postal_country"),
)
_Change = tuple[Account, dict[str, str], str]
"""An account, its new details, and the country on its line."""


def correct_from_upload(request: HttpRequest) -> list[str]:
    """Apply the new addresses of voters who were not reached, and return sentences on what was done and left.

    Raises:
        FormError: The form is incomplete or the file cannot be read; nothing was changed.
    """
    upload, source = request.FILES.get("table"), request.POST.get("source", "").strip()
    if not (upload and source):
        raise FormError(_("Choose a file of at most 1 MB, and say who supplied the addresses."))
    verify_no_codes(data := upload.read())
    try:
        changes, remarks = _read_changes(data)
    except EvoteError as error:
        raise FormError(capfirst(str(as_form_error(error)))) from None
    done, left = 0, list[str]()
    for account, contacts, country in paced(changes):
        if done == BATCH_SIZE:
            left.insert(0, _("Read the same file again for the rest."))
            break
        if problem := _correct(request, account, contacts, source, country):
            left.append(f"{account.user.get_full_name()} ({voter_id(account.user)}) – {problem}")
        done += not problem
    return [_("Accounts corrected: %(count)s.") % {"count": done}, *left, *remarks]


@transaction.atomic
def _correct(
    request: HttpRequest, account: Account, contacts: dict[str, str], source: str, country: str
) -> str:
    """Make one correction as on the voter's page, or return why not."""
    control.lock_mailings()
    if not Account.objects.filter(pk=account.pk, identifier=account.identifier).exists():
        return _("This account has just been corrected.")
    check = {"identity_check": HelpDeskAction.IdentityCheck.RECORDS, "evidence": source}
    form = CorrectionForm(contacts | check, account, country)
    if not form.is_valid():
        return str(next(iter(form.errors.values()))[0])
    if others := form.sharing_address():
        return _("%(name)s has this address too.") % {"name": others[0]}
    apply_correction(request, account, form)
    return ""


def _read_changes(data: bytes) -> tuple[list[_Change], list[str]]:
    """Return the corrections, and sentences that account for the other lines."""
    faults = Faults("{reason}.", "", "accounts")
    reader, voters = TableReader(data), voters_with_accounts()
    unreached = {voter_id(one.user): one for one in reach.with_status().filter(status__in=reach.TO_FIX)}
    # The numbers say who is meant, so nothing else makes a double.
    people = PeopleReader(reader, _COLUMNS, faults, MAX_BYTES, doubles=False, is_elector=voters.__contains__)
    reader.verify_encoding(faults, has_option=False)
    reader.header.missing += ["email"] * {"email", "phone"}.isdisjoint(reader.header.positions)
    changes, unchanged, reached = list[_Change](), list[int](), list[int]()
    for line, row in people.clean_rows(least=1):
        voter = row["voter_id"] if row["voter_id"] in voters else _voter_with_number(row["voter_id"], line)
        if not (account := unreached.pop(voter, None)):
            reached.append(line)
        elif contacts := _new_contacts(row, account):
            changes.append((account, contacts, row["postal_country"]))
        else:
            unchanged.append(line)
    with collect_notices(alone=True) as noticed:
        people.finish(strict=False)
    faults.refuse_if_any()
    remarks = [as_sentence(phrase) for phrase in noticed.sentences.values()]
    for lines, words in (
        (unchanged, _("Lines without a new address: %(lines)s.")),
        (
            reached,
            _(
                "Lines left out, since the voter is not among those to correct, or is on an earlier line: %(lines)s."
            ),
        ),
    ):
        if lines:
            remarks.append(words % {"lines": format_lines(lines)})
    return changes, remarks


def _voter_with_number(cell: str, line: int) -> str:
    """Return the only voter who signs in with this number, whose leading zeros a spreadsheet may have dropped."""
    try:
        (account,) = accounts_with(read_number(cell))
        if voter_id(account.user).lstrip("0") == cell:
            return voter_id(account.user)
    except ValueError:
        pass
    raise FormError(_("No voter has the number on line %(line)s. Nothing was changed.") % {"line": line})


def _new_contacts(row: dict[str, str], account: Account) -> dict[str, str]:
    """Return the details in a row that the account neither has nor had. Spreadsheets drop a phone's first 0."""
    known, found = (contacts_of(account), as_imported(account)), {}
    for name in ("email", "phone") if sends_texts() else ("email",):
        cell, dropped = row[name].removeprefix("'"), "0+" if name == "phone" else ""
        forms = {cell}
        if name == "phone" and cell:  # the import may have added its country code
            with suppress(ValueError, BadLine), collect_notices(alone=True):
                country = row["postal_country"] or country_in_address(account.postal_address)
                forms.add(read_phone(cell, country).number or cell)
        is_new = all(form.lstrip(dropped) != one[name].lstrip(dropped) for one in known for form in forms)
        if cell and "•" not in cell and is_new:
            found[name] = cell
    return found

# SPDX-License-Identifier: GPL-3.0-or-later
"""Imports the spreadsheet of voters as an election's roll, and derives the voters' accounts from it."""

from __future__ import annotations

import base64
import hashlib
import hmac
from collections import defaultdict
from collections.abc import Container, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import islice
from typing import Final

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from evote import Office
from evote._core.record.attendance import MAX_VOTER_ID_LENGTH
from evote._core.record.roll import RegisteredVoter
from evote.errors import ParameterError
from evote.frontend.files import remove_file
from evote.notices import collect_notices
from evote.office.readers.doubts import collect_doubts
from evote.office.readers.roll.builder import RollBuilder
from evote.office.readers.roll.numbering import UnclearPerson
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.who_is_who import Reload
from evote.office.setup.voter_numbers import person_keys
from evote.storage.files import is_file
from evote.storage.tables.cell_text_cleaning import read_id
from evote.storage.tables.people.email_addresses import mail_address
from evote.storage.tables.people.names import name_parts
from evote.storage.tables.postal_columns import postal_address
from evote.storage.tables.row_errors import BadLine
from voting_site.accounts.account_numbers import doctor_numbers
from voting_site.accounts.countries import country_in
from voting_site.accounts.identifier_normalisation import plain_number
from voting_site.accounts.national_phones import read_phone
from voting_site.desk.election_folders import DeskElection, read_json, write_json
from voting_site.desk.roll import changed_rights, issued_numbers, pasted_voters, voter_numbers, voter_upload
from voting_site.desk.roll.account_validation import sign_in_number
from voting_site.desk.roll.vote_weight_privacy_check import weights_of, withdraw_consent
from voting_site.desk.roll.voter_row_checks import check_rows
from voting_site.desk.roll.voter_table import (
    VoterTable,
    roll_cells,
)
from voting_site.languages import read_language

_LETTERS: Final = str.maketrans("IO", "89")  # these look like digits
_PENDING_FILE, IMPORTED_FILE = "electors-to-mend.json", "electors.json"


def pending_table(desk_election: DeskElection) -> VoterTable | None:
    """Return the uploaded voter table that awaits corrections or confirmation, or None."""
    return (found := read_json(desk_election.desk_path(_PENDING_FILE))) and VoterTable.from_json(found)


def imported_table(desk_election: DeskElection) -> VoterTable | None:
    """Return the voters' spreadsheet from which the electoral roll was made; None if the admin app imported none."""
    return (found := read_json(desk_election.desk_path(IMPORTED_FILE))) and VoterTable.from_json(found)


def as_pasted(desk_election: DeskElection) -> str | None:
    """Return the text for the box of voters: what was pasted and awaits correction, or else the present roll.

    It is "" while there are no electors, and None if the box cannot show them without loss.
    """
    pending = pending_table(desk_election)
    return box_text(desk_election, pending or imported_table(desk_election), is_pending=pending is not None)


def box_text(desk_election: DeskElection, table: VoterTable | None, *, is_pending: bool) -> str | None:
    """Return `as_pasted` for the pending or the imported table, which a page has loaded already."""
    if table and is_pending:
        return table.pasted or None
    if table:
        return pasted_voters.as_text(table, desk_election.election)
    return None if Office(desk_election.folder).voters() else ""


def rules_differ(desk_election: DeskElection) -> bool:
    """Tell whether the eligibility rules have changed since the roll was made."""
    table = imported_table(desk_election)
    return table is not None and table.rules != voter_upload.rules(desk_election)


def import_table(desk_election: DeskElection, table: VoterTable, *, agreed: bool = False) -> bool:
    """Import a spreadsheet of voters as the electoral roll, and return whether that succeeded.

    If it has errors or unconfirmed weights, dates or people, or removes voters and `agreed` is false, store it as
    pending.
    """
    desk_election.mark_step("electors", done=False)
    table, unclear = with_earlier_numbers(desk_election, table)
    write_json(desk_election.desk_path(_PENDING_FILE), table.to_json())
    try:
        with collect_doubts() as doubts:
            prepared, errors = check_rows(table, desk_election.election)
    except ParameterError:  # the page of electors says which rule no longer fits the ballots
        return False
    if errors or unclear or table.asks_weights or prepared.date_doubts or not prepared.roll.entries:
        return False
    # The date that proves the order may be on a row that is dropped now.
    table = replace(without_excluded(table, prepared), month_first=bool(table.month_first))
    reload = voter_numbers.reload_of(desk_election, table, imported_table(desk_election))
    if voter_numbers.questions(desk_election, reload) or (not agreed and _leaving(desk_election, reload)):
        return False
    # The text may have columns that the election does not need.
    table = replace(table, pasted="", box_lines={}, who_is_who={})
    before = weights_of(Office(desk_election.folder).voters())
    with changed_rights.comparing(desk_election):
        prepared = replace(prepared, doubts=(*table.doubts, *doubts))
        voter_numbers.import_roll(desk_election, table, prepared, reload)
    withdraw_consent(desk_election, before, weights_of(prepared.roll.entries))
    write_json(desk_election.desk_path(IMPORTED_FILE), table.to_json())
    remove_file(desk_election.desk_path(_PENDING_FILE))
    desk_election.mark_step("electors", done=not changed_rights.await_acceptance(desk_election))
    return True


def with_earlier_numbers(
    desk_election: DeskElection, table: VoterTable
) -> tuple[VoterTable, list[UnclearPerson]]:
    """Return a table in which those whom the desk numbers keep their numbers, and the lines that may be such people."""
    if not (table.numbered and table.rows):
        return table, []
    known = voter_numbers.given(desk_election, imported_table(desk_election), table.rows.values())
    excluded = set[int]()
    if table.rules and known.people:  # a former contract must not take the number of the present one
        with suppress(ParameterError), collect_notices(alone=True):
            excluded = {person.line for person in check_rows(table, desk_election.election)[0].excluded}
    return voter_numbers.renumbered(table, known, excluded)


def without_excluded(table: VoterTable, prepared: PreparedRoll) -> VoterTable:
    """Return a table in which those whom the rules exclude have no row, and so get no account."""
    lines = {str(person.line) for person in prepared.excluded}
    rows = {line: row for line, row in table.rows.items() if line not in lines}
    return replace(table, rows=rows, excluded=[*table.excluded, *map(list, prepared.excluded)])


def stored_digest(desk_election: DeskElection) -> list[bytes]:
    """Return what identifies the pending and the imported table and any changed rights, without parsing them."""
    files = [
        *map(desk_election.desk_path, (_PENDING_FILE, IMPORTED_FILE)),
        changed_rights.path_of(desk_election),
    ]
    return [hashlib.sha256(file.read_bytes()).digest() for file in files if is_file(file)]


def unclear_and_leaving(
    desk_election: DeskElection, table: VoterTable, prepared: PreparedRoll
) -> tuple[list[UnclearPerson], list[str]]:
    """Return the lines of a valid table about which to ask who is who, and the names of the electors whom it lacks."""
    table, unclear = with_earlier_numbers(desk_election, table)
    electors = without_excluded(table, prepared)
    reload = voter_numbers.reload_of(desk_election, electors, imported_table(desk_election))
    return unclear or voter_numbers.questions(desk_election, reload), _leaving(desk_election, reload)


def _leaving(desk_election: DeskElection, reload: Reload) -> list[str]:
    if not is_file(desk_election.desk_path(IMPORTED_FILE)):
        return []
    return [reload.given.people[voter].name for voter in reload.leaving]


def discard_pending(desk_election: DeskElection) -> None:
    """Delete the uploaded voter table that awaits correction or confirmation, and restore the last imported one."""
    remove_file(desk_election.desk_path(_PENDING_FILE))
    if table := imported_table(desk_election):
        import_table(desk_election, table)


def carry_over(first: DeskElection, second: DeskElection) -> None:
    """Copy voters' contact details from an election's first round to its second, for those on the second's roll."""
    table = imported_table(first)
    if table is None or imported_table(second):
        return
    issued_numbers.remember(second, issued_numbers.issued(first).values())
    slots = {voter.id: set(voter.slots) for voter in Office(second.folder).voters()}
    rows = {line: row for line, row in table.rows.items() if row["voter_id"] in slots}
    builder = RollBuilder(second.election)
    for line, row in rows.items():
        # The first round's rules or cells may name ballots that are not held again.
        with suppress(BadLine):
            if (voter := builder.add(int(line), roll_cells(row))) and set(voter.slots) == slots[voter.id]:
                continue
        row["contests"] = ";".join(
            sorted(f"{slot.contest}:{slot.section}:{slot.weight}" for slot in slots[row["voter_id"]])
        )
    table = replace(table, rows=rows, rules="", excluded=[], doubts=[])
    write_json(second.desk_path(IMPORTED_FILE), table.to_json())


def sign_in_warning(desk_election: DeskElection, roll: Sequence[RegisteredVoter] = ()) -> str:
    """Return a warning if some voters on the roll cannot sign in because no email or phone is known; otherwise "".

    This happens after the roll was imported on the command line. `roll` spares reading it again.
    """
    return describe_without_account(*read_without_account(desk_election, roll))


def read_without_account(desk_election: DeskElection, roll: Sequence[RegisteredVoter] = ()) -> list[int]:
    """Return `count_without_account` for an election's table and roll."""
    table = imported_table(desk_election) or VoterTable("")
    return count_without_account(table, roll or Office(desk_election.folder).voters())


def count_without_account(table: VoterTable, roll: Sequence[RegisteredVoter]) -> list[int]:
    """Return how many voters of a roll have no row in a table, and how many voters it has."""
    known = {row["voter_id"] for row in table.rows.values()}
    return [sum(voter.id not in known for voter in roll), len(roll)]


def describe_without_account(without: int, voters: int) -> str:
    """Return the warning that so many of the voters cannot sign in; "" if all can."""
    if not without:
        return ""
    advice = _(
        "Read the electors’ spreadsheet on the page of electors, unless the site’s administrator loads the accounts."
    )
    if without == voters:
        words = _("Nobody can sign in to this election: the desk has no address for its electors.")
        return f"{words} {advice}"
    words = ngettext(
        "%(count)s elector cannot sign in: the desk has no address for them.",
        "%(count)s electors cannot sign in: the desk has no address for them.",
        without,
    )
    return words % {"count": without} + f" {advice}"


def accounts_of(desk_election: DeskElection, first: int | None = None) -> dict[str, dict[str, str]]:
    """Return the fields of each voter's sign-in account, by voter id, from the imported spreadsheet of voters.

    The sign-in identifier is derived from a secret of the election and the voter's first number, email and phone.
    A page that shows only the `first` few should say so, since 100,000 accounts take seconds.
    """
    table = imported_table(desk_election)
    return (
        accounts_in(table, desk_election.secret("identifiers"), first, person_keys(desk_election.folder))
        if table
        else {}
    )


def accounts_in(
    table: VoterTable,
    key: bytes,
    first: int | None = None,
    people: Mapping[str, str] | None = None,
    *,
    among: Container[str] | None = None,
) -> dict[str, dict[str, str]]:
    """Return the accounts of a valid table, or the `first`, or those `among` some ids.

    Their identifiers are derived from `key` and from `person_keys`, so they outlast a change of ids.
    """
    doctors, found = table.are_doctors, {}
    rows = (row for row in table.rows.values() if among is None or row["voter_id"] in among)
    for cells_by_column in islice(rows, first):
        row = defaultdict(str, cells_by_column)
        number = sign_in_number(row["voter_id"], doctors=doctors)
        numbers = {"rpps": "", "professional_number": number}
        if doctors:
            numbers = doctor_numbers(number, row["ordre_number"], number)
        first_name, last_name = name_parts(row["first_name"], row["name"])
        person = plain_number(people[row["voter_id"]]) if people and row["voter_id"] in people else number
        derived = hmac.digest(key, f"{person} {row['email']} {row['phone']}".encode(), "sha256")
        found[read_id(row["voter_id"], "voter_id", MAX_VOTER_ID_LENGTH)] = {
            "first_name": first_name,
            "last_name": last_name,
            "email": row["email"] and mail_address(row["email"]),
            "phone": row["phone"] and read_phone(row["phone"], country_in(row)).number,
            "postal_address": postal_address(row),
            "language": read_language(row["voter_language"]),
            "identifier": base64.b32encode(derived).decode()[:10].translate(_LETTERS),
            "openid_subject": "",
            **numbers,
        }
    return found


def number_name(desk_election: DeskElection) -> str:
    """Return the sign-in page's label for the number that identifies voters, such as "Staff number".

    It is empty for doctors' professional numbers, which have a built-in label.
    """
    table = imported_table(desk_election)
    if table and table.are_doctors:
        return ""
    return (table and table.number_name) or desk_election.notes.number_name

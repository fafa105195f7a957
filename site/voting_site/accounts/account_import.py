# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of accounts. What it says holds at once: who is changed or gone is signed out."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path

from django.conf import settings
from django.contrib.auth.models import User
from django.db import transaction

from evote.record.attendance import MAX_VOTER
from evote.storage.files import read_bounded
from evote.tables import FIRST_NAME, BadLine, Column, Faults, read_id, read_rows
from evote.tables.cells import clean_cell
from voting_site.accounts.contacts import mail_address, phone_number, read_cell
from voting_site.accounts.identifiers import kind_of, normal_identifier
from voting_site.accounts.models import Account, read_number, sign_out_everywhere

COLUMNS = (
    Column(
        "voter", ("voter_id", "électeur", "matricule"), tidy=str.strip
    ),  # first as it is: the roll decides
    Column("identifier", ("identifiant",)),
    Column("name", ("full name", "nom complet", "nom")),
    FIRST_NAME,
    Column("number", ("numéro", "numéro ordinal"), optional=True),
    Column("rpps", ("numéro RPPS",), optional=True),
    Column("phone", ("mobile", "téléphone", "tél", "portable"), optional=True),
    Column("email", ("mail", "courriel"), optional=True),
    Column("openid", optional=True),
)
MAX_BYTES = 256 << 20
PERSON = ("first_name", "last_name", "email")
WAYS = ("identifier", "professional_number", "rpps", "phone", "openid_subject")
GONE = {"identifier": None, **dict.fromkeys(WAYS[1:], "")}
Fields = Mapping[str, str | None]


class Refused(Exception):
    """One sentence that says why nothing was loaded."""


class Roll:
    """The ids of those who vote in one of the site's elections."""

    def __init__(self, voters: Iterable[str]) -> None:
        self.voters = set(voters)
        self._alike = {self._bare(voter): voter for voter in self.voters}

    def find(self, cell: str) -> str:
        """Return the voter whom a cell names.

        Raises:
            BadLine: Nobody.
        """
        for reading in (str, clean_cell):
            if reading(cell) in self.voters:
                return str(reading(cell))
        voter = read_id(clean_cell(cell), "voter", MAX_VOTER)
        if like := self._alike.get(self._bare(voter)):
            raise BadLine(
                "voter {voter} is on no roll, but {like} is: leading zeros and letter case count",
                voter=voter,
                like=like,
            )
        raise BadLine("voter {voter} is not on any roll", voter=voter)

    @staticmethod
    def _bare(voter: str) -> str:
        return voter.casefold().lstrip("0")


def read_table(file: Path, roll: Roll) -> dict[str, Fields]:
    """Return the fields of each voter's account, by voter id.

    Raises:
        EvoteError: The file cannot be read, or has bad lines, which are named.
    """
    faults = Faults("The table of accounts is refused: {reason}.", "", "accounts")
    found: dict[str, Fields] = {}
    lines: dict[tuple[str, str | None], int] = {}
    for line, row in read_rows(read_bounded(file, MAX_BYTES), COLUMNS, faults, MAX_BYTES):
        try:
            voter, fields = roll.find(row["voter"]), fields_of(row)
            for column, value in (
                ("voter", voter),
                ("identifier", fields["identifier"]),
                ("openid", row["openid"]),
            ):
                if value and (first := lines.setdefault((column, value), line)) != line:
                    raise BadLine("it has the same {column} as line {first}", column=column, first=first)
            found[voter] = fields
        except BadLine as fault:
            faults.add(line, fault)
    faults.refuse_if_any()
    return found


def fields_of(row: dict[str, str]) -> Fields:
    """Return what a line says of an account.

    Raises:
        BadLine: Something is missing or wrong.
    """
    if not row["phone"] and not row["email"]:
        raise BadLine("it has neither phone nor email, so no code can reach this voter")
    if len(row["first_name"] + row["name"]) > 150:
        raise BadLine("name has more than 150 characters")
    try:
        identifier = read_id(normal_identifier(row["identifier"]), "identifier", 20)
    except BadLine:  # it is secret, and not repeated
        raise BadLine("identifier is empty, longer than 20 characters, or formatted as a number") from None
    columns = ("number",) if settings.NUMBER_NAME else ("number", "rpps")
    typed = {read_cell(row, column, read_number) for column in columns} - {""}
    numbers = {kind_of(number): number for number in typed}
    if not numbers or len(numbers) < len(typed):
        raise BadLine("it needs a professional number, an RPPS number, or one of each")
    first, _, last = (
        (row["first_name"], "", row["name"]) if row["first_name"] else row["name"].rpartition(" ")
    )
    return {
        "first_name": first,
        "last_name": last,
        "email": read_cell(row, "email", mail_address),
        **GONE,
        **numbers,
        "identifier": identifier,
        "phone": read_cell(row, "phone", phone_number),
        "openid_subject": row["openid"] and read_id(row["openid"], "openid", 200),
    }


def hold(table: Mapping[str, Fields], *, partial: bool, complete: bool) -> tuple[int, int]:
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


def _refuse_taken(table: Mapping[str, Fields], others: dict[str, Fields]) -> None:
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

# SPDX-License-Identifier: GPL-3.0-or-later
"""The electors: one spreadsheet gives the roll and the voters' accounts. Wrong lines wait here to be mended."""

from __future__ import annotations

import base64
import hmac
import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Any, Final

from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from evote.encoding.text import plain_words
from evote.manifest import Election
from evote.manifest.candidate_checks import person
from evote.office.setup import roll_import
from evote.office.setup.folder import voter_ids
from evote.record.attendance import MAX_VOTER
from evote.storage.files import remove_file
from evote.tables import BadLine, Column, read_id, write_table
from evote.tables.cells import clean_cell
from evote.tables.reading import read_cells
from voting_site.accounts.contacts import mail_address, phone_number
from voting_site.accounts.identifiers import kind_of, plain_number
from voting_site.desk.election_templates import LICENCES, MEMBERS, STAFF, titles_of
from voting_site.desk.elections import Dossier, read_json, write_json
from voting_site.desk.form_errors import Wrong, sentence
from voting_site.desk.spreadsheet_headings import OF_ELECTORS, ModelFaults, with_headings
from voting_site.desk.weight_warnings import weights_of, withdraw_consent

MOST_BYTES: Final = 64 << 20
_NUMBER, _NAME, *_OTHERS = roll_import.COLUMNS
COLUMNS: Final = (
    replace(
        _NUMBER,
        also=(
            *("number", "numéro", "n°", "rpps", "staff number", "membership number", "member number"),
            *(
                f"{number}{of}"
                for number in ("", "n° ", "n° de ", "numéro de ")
                for of in ("licence", "membre")
            ),
            *("licence number", "n° adhérent", "n° d’adhérent", "numéro d’adhérent"),
            *_NUMBER.also,
        ),
        optional=True,
    ),
    replace(_NAME, also=("surname", *_NAME.also)),
    *(replace(one, filled=False) for one in _OTHERS),
    Column("contests", ("contest", "ballot", "scrutin", "scrutins", "college", "collège"), optional=True),
    Column(
        "email",
        ("mail", "adresse mail", "adresse email", "email address", "adresse électronique", "courriel"),
        optional=True,
    ),
    Column("phone", ("mobile", "téléphone", "tél", "portable"), optional=True),
)
_NUMBER_NAMES: Final = {"licence": LICENCES, "matricule": STAFF, "staff": STAFF, "adherent": MEMBERS}
_RPPS: Final = re.compile("[0-9]{11}")
_LETTERS: Final = str.maketrans("IO", "89")  # these look like digits
_WAITING, IMPORTED = "electors-to-mend.json", "electors.json"
Row = dict[str, str]


@dataclass
class Electors:
    """A table of electors.

    Attributes:
        rows: By their line in the file. `doubt` marks a line whose cells did not fit the columns.
        numbered: Whether the desk gave the numbers, because the file has none.
        number_name: What the heading calls the number, if that tells voters which one it is.
    """

    file: str
    rows: dict[str, Row] = field(default_factory=dict)
    numbered: bool = False
    number_name: str = ""

    @property
    def are_doctors(self) -> bool:
        """Whether the numbers are those of the national register of health professionals."""
        return 2 * sum(bool(_RPPS.fullmatch(one["voter_id"])) for one in self.rows.values()) > len(self.rows)


@dataclass(frozen=True)
class Fault:
    """A wrong line, and the column to correct."""

    line: str
    row: Row
    column: str
    text: str

    @property
    def is_total(self) -> bool:
        """Whether it is the line of totals under the table."""
        return any(_words(one) in ({"total"}, {"totaux"}) for one in self.row.values())


def read_table(name: str, data: bytes) -> Electors:
    """Read a spreadsheet, keeping every line, right or wrong."""
    faults = ModelFaults("The roll was not imported: {reason}.", "", "", headings=OF_ELECTORS)
    header, lines = read_cells(data, COLUMNS, faults, MOST_BYTES)
    if not {"email", "phone"} & set(header.places):
        raise Wrong(
            _(
                "This table has no column called Email or Phone. Voters need one to receive their sign-in code."
            ),
            "table",
        )
    found = Electors(name, numbered="voter_id" not in header.places)
    heading = _words(header.heading("voter_id"))
    found.number_name = next((_NUMBER_NAMES[word] for word in _NUMBER_NAMES if word in heading), "")
    for number, (line, cells) in enumerate(lines, 1001):
        row = {column: _tidied(cells[at]) if at < len(cells) else "" for column, at in header.places.items()}
        try:
            header.read(["x" if _damage(one) else one for one in cells], 1)
        except BadLine:
            row["doubt"] = " ; ".join(cells)[:300]
        found.rows[str(line)] = {"voter_id": str(number)} | row
    faults.refuse_if_any()
    if not found.rows:
        raise Wrong(_("This table names nobody."), "table")
    return found


def _damage(cell: str) -> BadLine | None:
    """Return what makes a cell unusable, such as a spreadsheet's error or garbled accents."""
    try:
        clean_cell(cell)
    except BadLine as fault:
        return fault
    return None


def _tidied(cell: str) -> str:
    """Return a cell's text; a damaged one stays as it is, to be corrected on the page."""
    return cell.strip() if _damage(cell) else clean_cell(cell)


def waiting(dossier: Dossier) -> Electors | None:
    """Return the table that still has wrong lines, if there is one."""
    return (found := read_json(dossier.own(_WAITING))) and Electors(**found)


def imported(dossier: Dossier) -> Electors | None:
    """Return the table behind the roll, unless the roll came from a terminal."""
    return (found := read_json(dossier.own(IMPORTED))) and Electors(**found)


def mend(table: Electors, form: Mapping[str, Any]) -> None:
    """Take over the corrections of a page."""
    for line in [one for one in table.rows if f"{one}-name" in form]:
        row = table.rows[line]
        row.pop("doubt", None)
        row |= {one.name: _tidied(form[key]) for one in COLUMNS if (key := f"{line}-{one.name}") in form}
        if f"{line}-remove" in form:
            del table.rows[line]


def take(dossier: Dossier, table: Electors, *, agreed: bool = False) -> bool:
    """Make a table the roll, or keep it until it is mended and those `leaving` are `agreed`; tell which."""
    election = dossier.election
    dossier.mark("electors", done=False)
    write_json(dossier.own(_WAITING), vars(table))
    faults = faults_of(table, election, second_round=dossier.is_second_round)
    if not table.rows or any(faults) or (not agreed and leaving(dossier, table)):
        return False
    weights = weights_of(dossier)
    dossier.office.import_roll([_on_the_roll(one, election) for one in table.rows.values()])
    withdraw_consent(dossier, weights)
    write_json(dossier.own(IMPORTED), vars(table))
    remove_file(dossier.own(_WAITING))
    dossier.mark("electors", done=True)
    return True


def _full_name(row: Row) -> str:
    return f"{row.get('first_name', '')} {row['name']}".strip()


def leaving(dossier: Dossier, table: Electors) -> list[str]:
    """Return the electors whom a table no longer has, under their name or their number."""
    before = imported(dossier) or Electors("")
    has_numbers = not (table.numbered or before.numbered)
    numbers = {one["voter_id"] for one in table.rows.values()} if has_numbers else set()
    known = {one["voter_id"] for one in before.rows.values()} if has_numbers else set()
    names = Counter(person(_full_name(one)) for one in table.rows.values() if one["voter_id"] not in known)
    gone = []
    for row in (one for one in before.rows.values() if one["voter_id"] not in numbers):
        names[key := person(_full_name(row))] -= 1
        gone += [_full_name(row)] * (names[key] < 0)
    return gone


def abandon(dossier: Dossier) -> None:
    """Forget the table that waits, and return to the one before it."""
    remove_file(dossier.own(_WAITING))
    if table := imported(dossier):
        take(dossier, table)


def carry_over(first: Dossier, second: Dossier) -> None:
    """Give a second round the addresses of those electors of the first who are on its roll."""
    table = imported(first)
    if table is None or imported(second):
        return
    before, after, voters = first.election, second.election, set(voter_ids(second.folder))
    table.rows = {line: row for line, row in table.rows.items() if row["voter_id"] in voters}
    ids = {one.id for one in after.contests}
    for row in (one for one in table.rows.values() if one.get("contests")):
        items = _contests(row["contests"], before).split(";")
        kept = [one for one in items if roll_import.id_from(one.partition(":")[0]) in ids]
        if _named(row["contests"], after) != kept:
            row["contests"] = ";".join(kept)
    write_json(second.own(IMPORTED), vars(table))


def sign_in_warning(dossier: Dossier) -> str:
    """Return a warning if the desk has no address for some electors on the roll, as after a terminal's import."""
    table, voters = imported(dossier) or Electors(""), set(voter_ids(dossier.folder))
    without = len(voters - {one["voter_id"] for one in table.rows.values()})
    if not without:
        return ""
    advice = _(
        "Read the electors’ spreadsheet on the page of electors, unless the site’s administrator loads the accounts."
    )
    if without == len(voters):
        return (
            _("Nobody can sign in to this election: the desk has no address for its electors.") + f" {advice}"
        )
    words = ngettext(
        "%(count)s elector cannot sign in: the desk has no address for them.",
        "%(count)s electors cannot sign in: the desk has no address for them.",
        without,
    )
    return words % {"count": without} + f" {advice}"


def faults_of(table: Electors, election: Election, *, second_round: bool = False) -> Iterator[Fault]:
    """Yield the first fault of every wrong line."""
    doctors, lines = table.are_doctors, dict[object, str]()
    several = len({_words(one.get("contests", "")) for one in table.rows.values()} - {frozenset()}) > 1
    needs_college = len(election.contests) > 1 or second_round  # which may be for one college
    for line, row in table.rows.items():
        try:
            for column in (one for one in OF_ELECTORS if one in row):
                if damage := _damage(row[column]):
                    raise Wrong(sentence(damage.phrase), column)
            if "doubt" in row:
                words = _("This line has more cells than there are columns: “%(cells)s”. Check each field.")
                raise Wrong(words % {"cells": row["doubt"]}, "name")
            number = _check(defaultdict(str, row), election, doctors=doctors)
            if several and needs_college and not _named(row.get("contests", ""), election):
                words = _(
                    "This college has no ballots of its own. Name it on the page of ballots, or remove this column "
                    "if everybody has the same ballots."
                )
                raise Wrong(words, "contests")
            same = (
                _words(f"{row['name']} {row.get('first_name', '')}"),
                row.get("email", "").lower(),
                row.get("phone"),
            )
            if table.numbered and (first := lines.setdefault(same, line)) != line:
                raise Wrong(_("This person is already on line %(line)s.") % {"line": first}, "name")
            if (first := lines.setdefault(number, line)) != line:
                raise Wrong(_("This number is already on line %(line)s.") % {"line": first}, "voter_id")
        except Wrong as wrong:
            yield Fault(line, row, wrong.place, str(wrong))


def _check(row: Row, election: Election, *, doctors: bool) -> str:
    """Return a line's number as voters sign in with it."""
    if not row["name"] or len(row["first_name"] + row["name"]) > 150:
        raise Wrong(_("The name is missing, or far too long."), "name")
    column = "voter_id"
    try:
        number = _number(row["voter_id"], doctors=doctors)
        column = "email" if "email" in row else "phone"
        if not row["email"] and not row["phone"]:
            raise Wrong(_("Without an email address or a phone number, this person cannot sign in."), column)
        for column, read in (("email", mail_address), ("phone", phone_number)):
            if row[column]:
                read(row[column])
        column = "contests"
        roll_import.read_voter(_on_the_roll(row, election), election)
    except BadLine as fault:
        raise Wrong(sentence(with_headings(fault, OF_ELECTORS).phrase), column) from None
    except (ValueError, ValidationError):
        raise Wrong(_not_valid(column), column) from None
    return number


def _not_valid(column: str) -> str:
    return {
        "email": _("This is not an email address."),
        "phone": _("This is not a phone number."),
    }.get(column, _("The number is missing, or is not one: up to ten letters and digits."))


def _number(cell: str, *, doctors: bool) -> str:
    if doctors and not _RPPS.fullmatch(cell):
        raise Wrong(_("The other numbers have eleven digits."), "voter_id")
    return cell if doctors else plain_number(cell)


def _on_the_roll(row: Row, election: Election) -> Row:
    """Return a line as the library reads it."""
    given = {name: row.get(name, "") for name in ("voter_id", "name", "first_name", "section")}
    return given | {
        "weight": row.get("weight") or "1",
        "contests": _contests(row.get("contests", ""), election),
    }


def _contests(cell: str, election: Election) -> str:
    """Return the contests of a line, as the library reads them. With one college, everybody has every ballot."""
    colleges = list(dict.fromkeys(one.college for one in election.contests))
    if (named := _named(cell, election)) or len(colleges) == 1:
        return ";".join(named or (one.id for one in election.contests))
    words = _("Say which college this person belongs to: %(colleges)s.")
    raise Wrong(words % {"colleges": ", ".join(colleges)}, "contests")


def _named(cell: str, election: Election) -> list[str]:
    """Return what a cell names: colleges, or else contests by title or id. Nothing is guessed from part of a name."""
    found = []
    for item in filter(str.strip, cell.split(";")):
        words, name = _words(item), roll_import.id_from(item.partition(":")[0])
        colleges = [one for one in election.contests if _words(one.college) == words]
        titled = [one.id for one in election.contests if _words(one.title) == words]
        if len({one.college for one in colleges}) == 1:
            found += [one.id for one in colleges]
        elif any(one.id == name for one in election.contests):
            found.append(item.strip())
        elif len(titled) == 1:
            found += titled
        else:
            return []
    return list(dict.fromkeys(found))


@lru_cache(maxsize=1024)
def _words(text: str) -> frozenset[str]:
    """Return a name's words without plurals, and without the word «college»."""
    return frozenset(one.removesuffix("s") for one in plain_words(text)) - {"college"}


def remarks_on(table: Electors) -> Iterator[str]:
    """Yield what is allowed, but should be known."""
    by_address: dict[str, list[str]] = defaultdict(list)
    for row in table.rows.values():
        by_address[row.get("email", "").lower()].append(_full_name(row))
    if without := by_address.pop("", None):
        words = _(
            "No email address, so they need their voter ID by letter, and a site that sends text messages: %s."
        )
        yield words % _some(without)
    if sharing := [name for names in by_address.values() if len(names) > 1 for name in names]:
        yield _("These people share an email address, so one could vote for another: %s.") % _some(sharing)


def _some(names: list[str]) -> str:
    return ", ".join(names[:10]) + f" (+{len(names) - 10})" * (len(names) > 10)


def by_ballot(table: Electors, election: Election) -> list[tuple[str, int]]:
    """Return each contest's title, and how many may vote in it."""
    items = (
        item
        for row in table.rows.values()
        for item in _contests(row.get("contests", ""), election).split(";")
    )
    voters = Counter(roll_import.id_from(one.partition(":")[0]) for one in items)
    return [(title, voters[name]) for name, title in titles_of(election).items()]


def accounts_of(dossier: Dossier) -> dict[str, dict[str, str]]:
    """Return the voters' accounts by voter id. An identifier is derived from the election's key and the person."""
    table = imported(dossier)
    if table is None:
        return {}
    key, doctors, found = dossier.secret("identifiers"), table.are_doctors, {}
    for given in table.rows.values():
        row = defaultdict(str, given)
        number = _number(row["voter_id"], doctors=doctors)
        derived = hmac.digest(key, f"{number} {row['email']} {row['phone']}".encode(), "sha256")
        found[read_id(row["voter_id"], "voter_id", MAX_VOTER)] = {
            "first_name": row["first_name"],
            "last_name": row["name"],
            "email": row["email"] and mail_address(row["email"]),
            "phone": row["phone"] and phone_number(row["phone"]),
            "identifier": base64.b32encode(derived).decode()[:10].translate(_LETTERS),
            **dict.fromkeys(("professional_number", "rpps", "openid_subject"), ""),
            kind_of(number): number,
        }
    return found


def number_name(dossier: Dossier) -> str:
    """Return what the site calls the voters' number; doctors' numbers need no name."""
    table = imported(dossier)
    if table and table.are_doctors:
        return ""
    return (table and table.number_name) or dossier.notes.number_name


def model_table(election: Election) -> bytes:
    """Return a spreadsheet to fill in."""
    colleges = list(dict.fromkeys(one.college for one in election.contests))
    rows = [
        [_("Number"), _("Last name"), _("First name"), _("Email"), _("College")],
        *([str(1001 + at), _("Example"), "A.", "a@example.org", one] for at, one in enumerate(colleges)),
    ]
    return write_table([row[: 4 + (len(colleges) > 1)] for row in rows], separator=";", mark=True)

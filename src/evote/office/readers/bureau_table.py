# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the bureau's members from a table of names and roles.

Spec: MAN-7
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import islice, pairwise
from typing import Final, NamedTuple

from evote._core.encoding.text_decoding import name_key, plain_words
from evote._core.manifest.trustee_threshold_policy import Role
from evote._core.params import MAX_GROUP_SIZE
from evote._core.record.quorum_text import role_name
from evote.notices import notice
from evote.office.readers.table_input import Table, table_reader
from evote.phrases import Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.common_columns import EMAIL, FIRST_NAME, LAST_NAME
from evote.storage.tables.header import Column, heading_words
from evote.storage.tables.people.names import whole_name
from evote.storage.tables.people.reader import PeopleReader
from evote.storage.tables.people.unread_columns import CHANGES_NO_RIGHT, UnreadColumns
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults

MAX_BUREAU_BYTES: Final = 4 << 20
"""The size limit of the bureau's table."""
_MAX_MEMBERS: Final = 3 * MAX_GROUP_SIZE
_MAX_NAME_LENGTH: Final = 200
_COLUMNS: Final = (
    replace(LAST_NAME, filled=True, substitutes=()),
    FIRST_NAME,
    Column(
        "role",
        ("rôle", "qualité", "fonction"),
        filled=True,
        similar=("(fonction|role|qualite) (au sein du|dans le|au) bureau( de vote)?|function|position",),
    ),
)
_ROLES: Final[Mapping[Role, frozenset[str]]] = {
    # First, since it qualifies another role.
    "substitute": frozenset(
        {"suppleant", "suppleante", "suppl", "remplacant", "remplacante", "substitute", "alternate"}
    ),
    "president": frozenset({"president", "presidente", "chair"}),
    "secretary": frozenset({"secretaire", "secretary"}),
    "delegate": frozenset({"delegue", "deleguee", "delegate"}),
}
_DEPUTY: Final = frozenset({"vice", "adjoint", "adjointe", "deputy"})
_STEMS: Final[Mapping[Role, tuple[str, ...]]] = {
    "president": ("presiden", "chair", "vorsitz"),
    "secretary": ("secretar", "secretair", "schriftfuhr", "sekretar"),
    "delegate": ("deleg",),
}
"""How a substitute's line may name the role that they stand in for."""
_LIST_HEADING: Final = re.compile(r"\b(liste?s?|syndica\w+|union|organi[sz]ation)\b")
_REPLACED_HEADING: Final = re.compile(
    r"\b(remplace\w*|supplee|replac\w+|stands in|(suppleante?( e)?|substitute) (de|du|for|of)"
    r"|titulaire (supplee|remplace))\b|^titulaire$"
)
_UNION_OFFICE: Final = re.compile(r"secretaire (de (la )?section|generale?|du syndicat)")
_NO: Final = frozenset({"non", "no"})
_FILLERS: Final = frozenset({
    "de", "du", "des", "d", "la", "le", "les", "l", "e", "pour", "of", "for", "the", "to", "liste", "list", "bureau",
    "vote", "committee", "membre", "member", "titulaire", "m", "mme", "mr", "mrs", "ms", "oui", "yes", *_NO,
})  # fmt: skip


class BureauLine(NamedTuple):
    """A member of the bureau. The address is untrusted, and empty if it was not read."""

    name: str
    role: Role
    address: str


@dataclass(frozen=True, slots=True)
class _Entry:
    """A person's line. `replaced` holds its cells that name somebody to replace, and `union` those that name a list."""

    line: int
    name: str
    role: Role
    role_cell: str
    replaced: str
    union: str
    address: str

    @property
    def stated(self) -> str:
        """All that the line says of its role."""
        return " ".join(filter(None, (self.role_cell, self.replaced, self.union)))[:100]

    @property
    def stated_roles(self) -> set[Role]:
        """The roles that a substitute's line names, as «Président suppléant» does."""
        words = _UNION_OFFICE.sub("", " ".join(plain_words(f"{self.role_cell} {self.replaced}"))).split()
        return {role for role, stems in _STEMS.items() if any(word.startswith(stems) for word in words)}

    @property
    def details(self) -> set[str]:
        """The words that say more than the role, such as a list's name."""
        return _details(self.role_cell) | _details(self.replaced) | _details(f"liste {self.union}")

    def names(self, other: _Entry) -> int:
        """Count the words of another person's name that this line gives."""
        return len((_details(self.role_cell) | _details(self.replaced)) & set(plain_words(other.name)))

    def shares_list(self, other: _Entry) -> int:
        """Count the details that this line has in common with a delegate's; the others stand for no list."""
        return len(self.details & other.details) if other.role == "delegate" else 0


def _details(cell: str) -> set[str]:
    words = list(plain_words(cell))
    details = set(words).difference(_FILLERS, *_ROLES.values())
    if len(words) > 1 and words[-2] in ("liste", "list") and len(words[-1]) == 1:  # «liste D» is no article
        details.add(words[-1])
    return details


def read_bureau(table: Table) -> list[tuple[str, Role]]:
    """Return the name and role of each line of a table with the columns `name` and `role`, in its order.

    A substitute stands in for the person on the line above, which nothing on their own line may contradict.

    Raises:
        ParameterError: There are bad lines, which the message names (MAN-7).
    """
    return [(line.name, line.role) for line in read_bureau_lines(table, bureau_faults(), addresses=False)]


def bureau_faults() -> Faults:
    """Return an empty collector for the bad lines of the bureau's table."""
    return Faults("The committee's table was not read: {reason}.", "MAN-7", "bureau")


def read_bureau_lines(table: Table, faults: Faults, *, addresses: bool) -> list[BureauLine]:
    """Like `read_bureau`, for a front end that shows the `faults` itself, and may need the email addresses."""
    columns = (*_COLUMNS, EMAIL) if addresses else _COLUMNS
    entries = _read_entries(table_reader(table, MAX_BUREAU_BYTES), columns, faults)
    faults.refuse_if_any()  # beside a bad line, nobody's place is known
    for above, entry in pairwise(entries):
        if entry.role == "substitute":
            with faults.on_line(entry.line):
                _verify_place(entry, above, entries)
    faults.refuse_if_any()
    for entry in entries:
        _doubt_own_share(entry, entries)
    return [BureauLine(entry.name, entry.role, entry.address) for entry in entries]


def _read_entries(reader: TableReader, columns: Sequence[Column], faults: Faults) -> list[_Entry]:
    people = PeopleReader(reader, columns, faults, MAX_BUREAU_BYTES, doubles=False)
    reader.verify_encoding(faults, has_option=True)  # the committee is read before a folder exists
    headings = list(enumerate(map(heading_words, people.header.headings)))
    of_replaced = [place for place, heading in headings if _REPLACED_HEADING.search(heading)]
    of_unions = [place for place, heading in headings if _LIST_HEADING.search(heading)]
    cells = dict(UnreadColumns(reader, of_replaced + of_unions).noting(people.rows(), CHANGES_NO_RIGHT))
    entries: list[_Entry] = []
    lines: dict[tuple[str, ...], int] = {}
    rows = list(islice(reader.clean_rows(iter(cells.items()), faults), _MAX_MEMBERS + 1))
    _verify_is_committee([row["role"] for _line, row in rows], faults)
    for line, row in rows:
        name = whole_name(row.get("first_name", ""), row["name"])
        with faults.on_line(line):
            if len(name) > _MAX_NAME_LENGTH:
                raise BadLine("the name is too long")
            if (first := lines.setdefault(name_key(name), line)) != line:
                raise BadLine("{name} is already on line {first}", name=name, first=first)
            replaced = " ".join(cell_at(cells[line], place) for place in of_replaced).strip()
            union = " ".join(cell_at(cells[line], place) for place in of_unions).strip()
            role, address = _role_in(row["role"]), row.get("email", "")
            entries.append(_Entry(line, name, role, row["role"], replaced, union, address))
    people.finish(strict=False)
    return entries


def _verify_is_committee(role_cells: Sequence[str], faults: Faults) -> None:
    """Refuse another table, such as the roll, in one sentence: the faults of its lines would only hide the mistake."""
    words = {word for cell in role_cells for word in plain_words(cell)}
    if role_cells and all(map(words.isdisjoint, _ROLES.values())):
        reason = Phrase(
            "no line names a chair (president), a secretary or a delegate, so it may be the wrong file"
        )
    elif len(role_cells) > _MAX_MEMBERS:
        reason = Phrase("it names more than {most} people", most=_MAX_MEMBERS)
    else:
        return
    faults.forget(faults.bad_lines)
    raise faults.error(reason)


def _verify_place(substitute: _Entry, above: _Entry, entries: Sequence[_Entry]) -> None:
    """Refuse a substitute who may be meant for somebody else than the person above, whose key share they get."""
    if above.role == "substitute":
        raise BadLine(
            "{name} follows another substitute; put each substitute directly below the person whom they replace",
            name=substitute.name,
        )
    if substitute.stated_roles - {above.role} or _fits_another_better(substitute, above, entries):
        raise BadLine(
            "{name} is given as {stated!r}, but would get the key share of {other} ({role}), on the line above; put "
            "each substitute directly below the person whom they replace",
            name=substitute.name,
            stated=substitute.stated,
            other=above.name,
            role=role_name(above.role),
        )
    if _rests_on_order(substitute, above):
        notice(
            "{name} gets the key share of {other} ({role}), only because line {line} follows theirs. If that is not "
            "meant, move the line below the person whom they replace.",
            name=substitute.name,
            other=above.name,
            role=role_name(above.role),
            line=substitute.line,
        )


def _fits_another_better(substitute: _Entry, above: _Entry, entries: Sequence[_Entry]) -> bool:
    """Tell whether a substitute's line names another person, or failing that another delegate's list."""

    def likeness(other: _Entry) -> tuple[int, bool, int]:
        shared = substitute.shares_list(other)
        names_whole_list = 0 < shared == len(other.details)
        return substitute.names(other), names_whole_list, shared

    roles = substitute.stated_roles or _STEMS.keys()
    return any(likeness(other) > likeness(above) for other in entries if other.role in roles)


def _rests_on_order(substitute: _Entry, above: _Entry) -> bool:
    """Tell whether only the order gives a substitute an officer's share, or that of a delegate of another list."""
    if substitute.names(above) or substitute.shares_list(above):
        return False
    if above.role == "delegate":
        return bool(_details(substitute.replaced) or (substitute.details and above.details))
    return not substitute.stated_roles


def _doubt_own_share(entry: _Entry, entries: Sequence[_Entry]) -> None:
    """Doubt somebody whose role gives them a share of their own, while another cell makes them a substitute."""
    if entry.role == "substitute" or not entry.replaced:
        return
    holders = [other for other in entries if other is not entry and other.role != "substitute"]
    if entry.replaced.casefold() in _NO or any(entry.names(other) for other in holders):
        notice(
            "{name} gets a key share of their own, although line {line} says {stated!r}. If they are a substitute, "
            "give that as their role.",
            name=entry.name,
            line=entry.line,
            stated=entry.stated,
        )


def _role_in(cell: str) -> Role:
    words = set(plain_words(cell))
    found = [role for role, names in _ROLES.items() if words & names]
    if found and words.isdisjoint(_DEPUTY) and (found[0] == "substitute" or len(found) == 1):
        return found[0]
    raise BadLine(
        "{cell!r} is no role on the committee; write chair (president), secretary, delegate or substitute",
        cell=cell[:100],
    )

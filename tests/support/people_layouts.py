# SPDX-License-Identifier: GPL-3.0-or-later
"""Known people, written in random layouts, and the check that an import gets exactly them or names the lines."""

from __future__ import annotations

import random
import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from evote._core.encoding.csv_writing import write_table
from evote._core.encoding.text_decoding import name_key, plain_words
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.storage.tables.flag_hints import flag_hints
from evote.storage.tables.header import column_letter
from evote.storage.tables.line_report import format_lines
from evote.storage.tables.reading import TableReader

FIRST_NAMES = ("Maëlle", "Yanis", "Odile", "Félix", "Jean-Luc", "Sanne", "Íñigo", "Anne Marie", "Tilo", "Zoé", "Ali", "Éva")  # fmt: skip
LAST_NAMES = ("Aubert", "Benali", "Le Goff", "de Vries", "Muñoz", "D’Arcy", "Weiß", "Roy", "N’Diaye", "Petit-Jean", "Li")  # fmt: skip
HEADINGS = {
    "number": ("Matricule", "N° adhérent", "Member number", "voter_id"),
    "whole": ("Nom", "Nom complet", "Name", "Full name"),
    "last": ("Nom", "Nom d’usage", "Surname", "Last name"),
    "first": ("Prénom", "First name", "Vorname"),
    "email": ("Courriel", "E-mail", "Adresse de messagerie", "Contact"),
    "note": ("Remarque", "Notes"),
}
TITLES = ("Liste des membres", "Assemblée générale du 12 juin 2027", "Export", "Members, by name")
TOTALS = (("Total", "{}"), ("Total : {}",), ("Femmes", "2"), ("{} membres",), ("Nombre de personnes", "{}"))
FOOTERS = (
    ("Liste arrêtée au 31/12/2026", "Le secrétaire"),
    ("Fait à Brest",),
    ("Page 1 sur 1",),
    ("Signature",),
)


class Person(NamedTuple):
    number: str
    first: str
    last: str
    email: str

    @property
    def name(self) -> str:
        return f"{self.first} {self.last}"


@dataclass
class Layout:
    """A file, and the truth about it.

    Attributes:
        columns: What each column holds: keys of `HEADINGS`, or the headings in `extra`.
        nobody: The lines below the first person's that are no further person.
        titles: The lines above the table.
    """

    data: bytes
    people: list[Person]
    columns: list[str]
    has_headings: bool
    titles: list[int]
    nobody: list[int] = field(default_factory=list)

    @property
    def is_clean(self) -> bool:
        """Whether it leaves nothing to ask: it has headings, or addresses beside whole names, and only people."""
        is_plain = self.has_headings or {"whole", "email"} <= set(self.columns)
        return is_plain and not self.nobody


def random_people(dice: random.Random) -> list[Person]:
    firsts = dice.sample(FIRST_NAMES, dice.randint(3, 9))
    return [
        Person(f"{2041 + at}", first, dice.choice(LAST_NAMES), f"{plain_words(first)[0]}{at}@example.org")
        for at, first in enumerate(firsts)
    ]


def random_layout(
    dice: random.Random,
    people: Sequence[Person] = (),
    *,
    always: Iterable[str] = (),
    never: Iterable[str] = (),
    notes: tuple[str, str] = ("à jour", "trésorier"),
    extra: dict[str, Callable[[Person], str]] | None = None,
) -> Layout:
    """Write people with the columns `always` and without the columns `never`. A table with `extra` ones has headings."""
    people, extra = list(people or random_people(dice)), extra or {}
    columns = ["whole"] if dice.random() < 0.5 else ["last", "first"]
    columns += [name for name in ("number", "email", "note") if name in always or (name not in never and dice.random() < 0.6)]  # fmt: skip
    columns += extra
    dice.shuffle(columns)
    has_headings, in_capitals = bool(extra) or dice.random() < 0.65, dice.random() < 0.3

    def row(person: Person) -> list[str]:
        last = person.last.upper() if in_capitals else person.last
        cells = person._asdict() | {"last": last, "whole": f"{person.first} {last}"}
        cells["note"] = dice.choice(("", "", *notes))
        return [extra[name](person) if name in extra else cells[name] for name in columns]

    rows = [[dice.choice(TITLES)], []] if dice.random() < 0.3 else []
    layout = Layout(b"", people, columns, has_headings, [1] * bool(rows))
    if has_headings:
        rows.append([dice.choice(HEADINGS.get(name, [name])) for name in columns])
    rows += map(row, people)

    def add_nobody(cells: Sequence[str]) -> None:
        rows.append(list(cells))
        layout.nobody.append(len(rows))

    # With ids and no addresses, two lines of one name are two people.
    if dice.random() < 0.25 and ("email" in columns or "number" not in columns):
        add_nobody(row(dice.choice(people)._replace(number="2099")))
    if dice.random() < 0.25:
        add_nobody([cell.format(len(people)) for cell in dice.choice(TOTALS)][: len(columns)])
    if dice.random() < 0.25:
        rows.append([])
        for text in dice.choice(FOOTERS):
            add_nobody([text])
    padded = [[*cells, *[""] * (len(columns) - len(cells))] for cells in rows]
    layout.data = write_table(padded, separator=dice.choice(";,\t"))
    return layout


def random_typed_list(dice: random.Random) -> Layout:
    """Write people one to a line, without columns."""
    people = random_people(dice)
    forms = dice.sample(("{0} {1}", "{1} {0}", "{0} <{1}>", "- {0} ({1})", "{0}, {1}", '"{0}" <{1}>;'), 2)
    lines = [dice.choice(forms).format(person.name, person.email) for person in people]
    return Layout("\n".join(lines).encode(), people, ["whole", "email"], has_headings=False, titles=[])


def assert_exactly_or_named(
    layout: Layout,
    read: Callable[[TableReader], Iterable[str]],
    *,
    name: str = "name",
    number: str = "voter_id",
) -> None:
    """Check an import, given as a function from a reader to names; `name` and `number` are its columns for those."""
    expected, shown = sorted(name_key(person.name) for person in layout.people), layout.data.decode()
    reader = TableReader(layout.data)
    with collect_notices() as noticed:
        try:
            found, said = sorted(map(name_key, read(reader))), ""
        except ParameterError as error:
            found, said = None, str(error)
    said += " ".join([*noticed.sentences, *map(str, flag_hints(reader))])
    if layout.is_clean:
        assert (found, reader.is_unclear, reader.lines.doubts) == (expected, False, []), (shown, said)
    elif found is None and not reader.is_unclear:
        assert any(re.search(rf"lines? {line}[:,-]", said) for line in layout.nobody), (shown, said)
    elif found is not None and not reader.header.is_start_unclear:
        assert all(f"line {line}:" in said for line in (*layout.titles, *layout.nobody)), (shown, said)
        assert {noted.line for noted in reader.lines.doubts} <= set(layout.nobody), (shown, said)
        is_told = f"--skip-line {format_lines(layout.nobody)}" in said or _shows_last_names(
            layout, reader, said
        )
        assert found == expected or is_told, (shown, said)
    answered = TableReader(layout.data, skip_lines=layout.nobody, no_header=not layout.has_headings)
    if not layout.has_headings:
        meanings = {"whole": name, "last": name, "first": "first_name", "number": number}
        answered.choices = {
            meanings[held]: at for at, held in enumerate(layout.columns) if meanings.get(held)
        }
    with collect_notices():
        assert sorted(map(name_key, read(answered))) == expected, shown
    assert (answered.is_unclear, answered.lines.doubts) == (False, []), shown


def _shows_last_names(layout: Layout, reader: TableReader, said: str) -> bool:
    """Without headings, last names that half the people repeat could be departments: that column must be asked about."""
    last_names = {person.last for person in layout.people}
    if layout.has_headings or "last" not in layout.columns or 2 * len(last_names) > len(layout.people):
        return False
    place = layout.columns.index("last")
    is_noted = f"[{column_letter(place)}]" in said  # the letters' table meets no question
    return is_noted or any(asked == place for asked, *_ in reader.lines.unread_values)

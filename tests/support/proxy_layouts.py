# SPDX-License-Identifier: GPL-3.0-or-later
"""Known proxies, written in random layouts."""

from __future__ import annotations

import random
from dataclasses import dataclass, field

from evote._core.encoding.csv_writing import write_table
from support.people_layouts import FOOTERS, HEADINGS, TITLES, TOTALS, Person, random_people

_FORMS = (["number"], ["whole"], ["last", "first"], ["number", "whole"], ["number", "last", "first"])
_DETAILS = {"number": "N°", "whole": "Nom", "last": "Nom", "first": "Prénom"}


@dataclass
class ProxyLayout:
    """A file, and the truth about it. `others` are the lines that give no new proxy, apart from the `totals`."""

    people: list[Person]
    proxies: dict[str, str]
    has_headings: bool
    giver_place: int
    data: bytes = b""
    others: list[int] = field(default_factory=list)
    totals: list[int] = field(default_factory=list)


def random_proxy_layout(dice: random.Random) -> ProxyLayout:
    """Write a table of mandates, or a list of all members with the holder of each."""
    people = random_people(dice)
    givers = dice.randint(1, len(people) - 1)
    holders = {giver: dice.choice(people[givers:]) for giver in people[:givers]}
    is_list, has_headings, polite = (
        dice.random() < 0.5,
        dice.random() < 0.75,
        dice.choice(("", "", "Mme ", "M. ")),
    )
    forms = {who: dice.choice(_FORMS) for who in ("giver", "holder")}
    groups = [[(who, held) for held in dice.sample(form, len(form))] for who, form in forms.items()]
    groups += [[("", "note")]] * (dice.random() < 0.4)
    dice.shuffle(groups)
    columns = [column for group in groups for column in group]
    proxies = {giver.number: holder.number for giver, holder in holders.items()}
    layout = ProxyLayout(people, proxies, has_headings, [who for who, _ in columns].index("giver"))

    def cell(person: Person | None, held: str) -> str:
        if held == "note":
            return dice.choice(("", "à jour"))
        return (person._asdict() | {"whole": polite + person.name})[held] if person else ""

    def add(cells: list[str], lines: list[int] | None = None) -> None:
        rows.append(cells)
        if lines is not None:
            lines.append(len(rows))

    def row(giver: Person) -> list[str]:
        return [cell(giver if who == "giver" else holders.get(giver), held) for who, held in columns]

    rows: list[list[str]] = []
    if dice.random() < 0.3:
        add([dice.choice(TITLES)], layout.others)
        add([])
    if has_headings:
        rows += _headings(dice, columns, is_list=is_list)
    for person in dice.sample(people, len(people)):
        if person in holders or is_list:
            add(row(person), None if person in holders else layout.others)
    if dice.random() < 0.25:
        add(row(people[0]), layout.others)
    if dice.random() < 0.25:
        add([text.format(givers) for text in dice.choice(TOTALS)], layout.totals)
    if dice.random() < 0.25:
        add([])
        for text in dice.choice(FOOTERS):
            add([text], layout.totals)
    padded = [[*cells, *[""] * (len(columns) - len(cells))] for cells in rows]
    layout.data = write_table(padded, separator=dice.choice(";,\t"))
    return layout


def _headings(dice: random.Random, columns: list[tuple[str, str]], *, is_list: bool) -> list[list[str]]:
    titles = {"giver": "Adhérent" if is_list else "Mandant", "holder": "Mandataire", "": "Remarque"}
    whos = [who for who, _ in columns]
    if dice.random() < 0.3 and not is_list:
        upper = [titles[who] if whos.index(who) == place else "" for place, who in enumerate(whos)]
        return [upper, [_DETAILS.get(held, "") for _, held in columns]]

    def heading(who: str, held: str) -> str:
        if not who or (is_list and who == "giver"):
            return dice.choice(HEADINGS[held])
        if whos.count(who) > 1:
            return f"{_DETAILS[held]} du {titles[who].lower()}"
        return dice.choice(("Pouvoir", "Pouvoir donné à")) if is_list else titles[who]

    return [[heading(who, held) for who, held in columns]]

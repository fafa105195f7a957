# SPDX-License-Identifier: GPL-3.0-or-later
"""The spreadsheet of candidates: its model, and how it fills in the page of ballots."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace

from django.utils.translation import gettext as _
from django.utils.translation import override

from evote.encoding.text import plain_words
from evote.manifest.candidate_checks import person
from evote.office.setup.list_import import COLUMNS, MAX_LISTS_BYTES
from evote.phrases import Phrase
from evote.tables import BadLine, UnknownName, read_rows, whole_number, write_table
from voting_site.desk.ballot_form import Asked, Ballot, Entry, candidates_in
from voting_site.desk.form_errors import Wrong
from voting_site.desk.spreadsheet_headings import OF_CANDIDATES, ModelFaults


@dataclass
class Filled:
    """What a spreadsheet did to the page.

    Attributes:
        names: The candidates that it has.
        kept: Lists and people that it does not name, and that stay.
        dropped: People who were on a list that it replaced.
    """

    names: list[str] = field(default_factory=list)
    kept: list[str] = field(default_factory=list)
    dropped: list[str] = field(default_factory=list)


def fill_from_table(ballots: list[Ballot], table: bytes, invented: Collection[str] = ()) -> Filled:
    """Add a spreadsheet's candidates to the page. It replaces the lists that it names, and `invented` people."""
    targets = [(one, asked) for one in ballots for asked in one.parts if asked.has_people]
    if not targets:
        raise Wrong(_("No question here has candidates."))
    optional = {"contest": len(targets) == 1, "list": any(one.kind == "names" for _one, one in targets)}
    columns = [
        replace(one, optional=True, filled=False) if optional.get(one.name) else one for one in COLUMNS
    ]
    faults = ModelFaults("The lists were not imported: {reason}.", "", "", headings=OF_CANDIDATES)
    found: dict[int, dict[str, list[tuple[int, str]]]] = {}
    for line, row in read_rows(table, columns, faults, MAX_LISTS_BYTES, least=1):
        typed = " ; ".join(
            filter(None, (f"{row['first_name']} {row['candidate']}".strip(), row["born"] or row["age"]))
        )
        try:
            at = _target_of(targets, row["contest"])
        except BadLine as fault:
            faults.add(line, fault)
            continue
        name = row["name"] or row["list"] or (typed if targets[at][1].kind == "names" else "")
        lists = found.setdefault(at, {})
        name = next((one for one in lists if one.casefold() == name.casefold()), name)
        lists.setdefault(name, []).append((whole_number(row["position"]) or line, typed))
    faults.refuse_if_any()
    filled = Filled()
    for at, lists in found.items():
        ordered = {name: [one for _place, one in sorted(people)] for name, people in lists.items()}
        asked = targets[at][1]
        asked.nobody = ""
        filled.names += _names(line for people in ordered.values() for line in people)
        (_fill_lists if asked.kind == "lists" else _fill_names)(asked, ordered, invented, filled)
    return filled


def _target_of(targets: list[tuple[Ballot, Asked]], cell: str) -> int:
    """Find the one question whose titles have all the words of a cell."""
    if len(targets) == 1:
        return 0
    words = set(plain_words(cell))
    names = [" ".join((one.title, one.college, asked.title, one.was or one.like)) for one, asked in targets]
    exact = [
        at
        for at, (one, _asked) in enumerate(targets)
        if words in (set(plain_words(one.title)), set(plain_words(f"{one.title} {one.college}")))
    ]
    found = (
        exact if len(exact) == 1 else [at for at, one in enumerate(names) if words <= set(plain_words(one))]
    )
    if len(found) != 1:
        raise UnknownName(Phrase("contest"), cell, [one.title for one, _asked in targets])
    return found[0]


def _names(lines: Iterable[str]) -> list[str]:
    return [name for line in lines for name, _age in candidates_in(line)]


def _fill_names(
    asked: Asked, groups: Mapping[str, list[str]], invented: Collection[str], filled: Filled
) -> None:
    lines = [" + ".join(people) for people in groups.values()]
    read = set(map(person, _names(lines)))
    kept = []
    for line in asked.lines.splitlines():
        names = [one for one in _names([line]) if one not in invented]
        absent = [one for one in names if person(one) not in read]
        if names and absent == names:
            kept.append(line)
            filled.kept += names
        else:
            filled.dropped += absent
    asked.lines = "\n".join([*kept, *lines])


def _fill_lists(
    asked: Asked, lists: Mapping[str, list[str]], invented: Collection[str], filled: Filled
) -> None:
    read = {person(one) for people in lists.values() for one in _names(people)}
    given = {tuple(plain_words(name)) or (name,): name for name in lists}
    entries = []
    for entry in asked.parts:
        people = [one for one in _names(entry.people.splitlines()) if one not in invented]
        if (name := given.pop(tuple(plain_words(entry.name)) or (entry.name,), None)) is not None:
            filled.dropped += [one for one in people if person(one) not in read]
            entries.append(replace(entry, name=name, people="\n".join(lists[name])))
        elif people:
            filled.kept.append(entry.name)
            entries.append(entry)
    known = {one.name for one in entries}
    new = [Entry(name=name, people="\n".join(people)) for name, people in lists.items() if name not in known]
    asked.parts = [*entries, *new]


def _example(number: int) -> tuple[str, str]:
    return _("Example"), f"{chr(ord('A') + number)}."


def model_names() -> set[str]:
    """Return the made-up names of the model, in both languages."""
    found = set()
    for language in ("en", "fr"):
        with override(language):
            found |= {f"{first} {last}" for last, first in map(_example, range(3))}
    return found


def model_table(ballots: list[Ballot]) -> bytes:
    """Return a spreadsheet to fill in."""
    rows = [list(map(str, OF_CANDIDATES.values()))]
    for ballot in ballots:
        kinds = {one.kind for one in ballot.parts}
        lists = (_("List A"), _("List A"), _("List B")) if "lists" in kinds else ("", "") * ("names" in kinds)
        is_shared = sum(one.title == ballot.title for one in ballots) > 1
        title = f"{ballot.title} – {ballot.college}" if is_shared else ballot.title
        rows += [[title, one, *_example(at), f"31/05/{1970 + at}"] for at, one in enumerate(lists)]
    return write_table(rows, separator=";", mark=True)

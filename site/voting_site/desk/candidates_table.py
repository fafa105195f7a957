# SPDX-License-Identifier: GPL-3.0-or-later
"""Imports a spreadsheet of candidates into the ballot form, and generates its blank template."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace

from django.utils.translation import gettext as _
from django.utils.translation import override

from evote.encoding import name_key, plain_words
from evote.office import LIST_COLUMNS, MAX_LISTS_BYTES
from evote.phrases import Phrase
from evote.tables import BadLine, UnknownName, read_rows, whole_number, write_table
from voting_site.desk.ballot_form import BallotForm, OptionForm, QuestionForm, candidates_in
from voting_site.desk.form_validation import FormError
from voting_site.desk.spreadsheet_headings import CANDIDATE_HEADINGS, FaultsWithHeadings


@dataclass
class ImportSummary:
    """What importing a spreadsheet of candidates changed in the form for editing ballots.

    Attributes:
        names: The candidates in the spreadsheet.
        kept: Lists and people that the spreadsheet does not name, and that stay.
        dropped: People who were on a list that the spreadsheet replaced.
    """

    names: list[str] = field(default_factory=list)
    kept: list[str] = field(default_factory=list)
    dropped: list[str] = field(default_factory=list)


def fill_from_table(ballots: list[BallotForm], table: bytes, invented: Collection[str] = ()) -> ImportSummary:
    """Add a spreadsheet's candidates to the ballot-editing form, and return a summary of the changes.

    They replace the candidate lists of the same name, and the sample candidates named in `invented`.
    """
    targets = [
        (ballot, question_form)
        for ballot in ballots
        for question_form in ballot.parts
        if question_form.has_people
    ]
    if not targets:
        raise FormError(_("No question here has candidates."))
    optional = {
        "contest": len(targets) == 1,
        "list": any(question_form.kind == "names" for _ballot, question_form in targets),
    }
    columns = [
        replace(column, optional=True, filled=False) if optional.get(column.name) else column
        for column in LIST_COLUMNS
    ]
    faults = FaultsWithHeadings("The lists were not imported: {reason}.", "", "", headings=CANDIDATE_HEADINGS)
    found: dict[int, dict[str, list[tuple[int, str]]]] = {}
    for line, row in read_rows(table, columns, faults, MAX_LISTS_BYTES, least=1):
        typed = " ; ".join(
            filter(None, (f"{row['first_name']} {row['candidate']}".strip(), row["born"] or row["age"]))
        )
        try:
            index = _target_of(targets, row["contest"])
        except BadLine as fault:
            faults.add(line, fault)
            continue
        name = row["name"] or row["list"] or (typed if targets[index][1].kind == "names" else "")
        lists = found.setdefault(index, {})
        name = next((known_name for known_name in lists if known_name.casefold() == name.casefold()), name)
        lists.setdefault(name, []).append((whole_number(row["position"]) or line, typed))
    faults.refuse_if_any()
    summary = ImportSummary()
    for index, lists in found.items():
        ordered = {
            name: [candidate for _position, candidate in sorted(people)] for name, people in lists.items()
        }
        question_form = targets[index][1]
        question_form.nobody = ""
        summary.names += _names(line for people in ordered.values() for line in people)
        (_fill_lists if question_form.kind == "lists" else _fill_names)(
            question_form, ordered, invented, summary
        )
    return summary


def _target_of(targets: list[tuple[BallotForm, QuestionForm]], cell: str) -> int:
    """Return the index of the ballot question that a cell of the candidates' spreadsheet refers to.

    That is the only question whose titles contain all words of the cell. Raise UnknownName if none or several do.
    """
    if len(targets) == 1:
        return 0
    words = set(plain_words(cell))
    names = [
        " ".join((ballot.title, ballot.college, question_form.title, ballot.was or ballot.like))
        for ballot, question_form in targets
    ]
    exact = [
        index
        for index, (ballot, _asked) in enumerate(targets)
        if words in (set(plain_words(ballot.title)), set(plain_words(f"{ballot.title} {ballot.college}")))
    ]
    found = (
        exact
        if len(exact) == 1
        else [index for index, title in enumerate(names) if words <= set(plain_words(title))]
    )
    if len(found) != 1:
        raise UnknownName(Phrase("contest"), cell, [ballot.title for ballot, _asked in targets])
    return found[0]


def _names(lines: Iterable[str]) -> list[str]:
    return [name for line in lines for name, _age in candidates_in(line)]


def _fill_names(
    question_form: QuestionForm,
    groups: Mapping[str, list[str]],
    invented: Collection[str],
    summary: ImportSummary,
) -> None:
    lines = [" + ".join(people) for people in groups.values()]
    read = set(map(name_key, _names(lines)))
    kept = []
    for line in question_form.lines.splitlines():
        names = [name for name in _names([line]) if name not in invented]
        absent = [name for name in names if name_key(name) not in read]
        if names and absent == names:
            kept.append(line)
            summary.kept += names
        else:
            summary.dropped += absent
    question_form.lines = "\n".join([*kept, *lines])


def _fill_lists(
    question_form: QuestionForm,
    lists: Mapping[str, list[str]],
    invented: Collection[str],
    summary: ImportSummary,
) -> None:
    read = {name_key(person_name) for people in lists.values() for person_name in _names(people)}
    given = {tuple(plain_words(name)) or (name,): name for name in lists}
    entries = []
    for entry in question_form.parts:
        people = [
            person_name for person_name in _names(entry.people.splitlines()) if person_name not in invented
        ]
        if (name := given.pop(tuple(plain_words(entry.name)) or (entry.name,), None)) is not None:
            summary.dropped += [person_name for person_name in people if name_key(person_name) not in read]
            entries.append(replace(entry, name=name, people="\n".join(lists[name])))
        elif people:
            summary.kept.append(entry.name)
            entries.append(entry)
    known = {known_entry.name for known_entry in entries}
    new = [
        OptionForm(name=name, people="\n".join(people)) for name, people in lists.items() if name not in known
    ]
    question_form.parts = [*entries, *new]


def _sample_name(number: int) -> tuple[str, str]:
    return _("Example"), f"{chr(ord('A') + number)}."


def sample_names() -> set[str]:
    """Return the sample candidate names of the spreadsheet template, in both languages."""
    found = set()
    for language in ("en", "fr"):
        with override(language):
            found |= {f"{first} {last}" for last, first in map(_sample_name, range(3))}
    return found


def template_csv(ballots: list[BallotForm]) -> bytes:
    """Return a CSV template of candidates for the organiser to fill in."""
    rows = [list(map(str, CANDIDATE_HEADINGS.values()))]
    for ballot in ballots:
        kinds = {question_form.kind for question_form in ballot.parts}
        lists = (_("List A"), _("List A"), _("List B")) if "lists" in kinds else ("", "") * ("names" in kinds)
        is_shared = sum(other.title == ballot.title for other in ballots) > 1
        title = f"{ballot.title} – {ballot.college}" if is_shared else ballot.title
        rows += [
            [title, list_name, *_sample_name(index), f"31/05/{1970 + index}"]
            for index, list_name in enumerate(lists)
        ]
    return write_table(rows, separator=";", mark=True)

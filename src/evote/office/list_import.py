# SPDX-License-Identifier: GPL-3.0-or-later
"""Importing candidate lists from a spreadsheet. Bad lines are reported and prevent the whole import.

Spec: MAN-16
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Final

from evote.clock import Clock, system_clock
from evote.errors import EncodingError, ParameterError
from evote.manifest import (
    Candidate,
    CandidateList,
    Draft,
    Option,
    Partner,
    Question,
    SeatsRule,
    verify_election,
)
from evote.manifest.candidates import namesakes
from evote.manifest.draft import read_draft, write_draft
from evote.manifest.lists import MAX_PARTS
from evote.office.ages import Ages
from evote.office.lists import in_drawn_order, verify_lists_open
from evote.office.roll_import import id_from
from evote.phrases import Joined, Phrase
from evote.tables import FIRST_NAME, BadLine, Column, Faults, UnknownName, read_rows, whole_number
from evote.tables.dates import date_of_birth, holds_a_date

MAX_LISTS_BYTES: Final = 16 << 20
COLUMNS: Final = (
    Column("contest", ("scrutin",), filled=True),
    Column("list", ("liste",), filled=True),
    Column("name", ("list name", "nom de la liste"), optional=True),
    Column("affiliation", ("appartenance",), optional=True),
    Column("unions", ("syndicats",), optional=True),
    Column("candidate", ("last name", "nom", "candidat"), filled=True),
    FIRST_NAME,
    Column("position", ("rank", "order", "ordre", "rang"), optional=True, filled=True),
    Column("age", ("age rank", "rang d'âge"), optional=True),
    Column(
        "born", ("date of birth", "birth date", "naissance", "né(e) le", "date de naissance"), optional=True
    ),
)
_OF_A_LIST: Final = ("list", "name", "affiliation", "unions")
_MOST_NAMED: Final = 10


@dataclass(slots=True)
class _Entered:
    """A list as entered: its first line number, its fields, and its candidates by line number."""

    line: int
    texts: dict[str, str]
    people: dict[int, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class ImportedLists:
    """The result of importing lists.

    Attributes:
        contests: Contest id, or name of a question -> its lists, in their current order.
        to_draw: Contests whose list order must be drawn or redrawn.
    """

    contests: Mapping[str, tuple[Option, ...]]
    to_draw: tuple[str, ...]


def import_lists(
    directory: Path | str,
    data: bytes,
    *,
    two_people: Callable[[Phrase], bool] = lambda _: False,
    clock: Clock = system_clock,
) -> ImportedLists:
    """Replace the lists of the contests that a file names.

    Lists keep their professions de foi and, if the list ids are unchanged, their drawn order.

    Args:
        data: CSV or `.xlsx` with the columns of `COLUMNS`, at most 16 MiB; untrusted.
        two_people: Called for a name that appears twice in a contest; returns whether these are different people.
        clock: Dates of birth lie before its time.

    Raises:
        ParameterError: There are bad lines, of which up to ten are named (MAN-16), or the resulting draft is invalid
            (MAN); nothing is imported.
        StateError: The vote was opened (BOX-3).

    Spec: MAN-16
    """
    directory = Path(directory)
    verify_lists_open(directory)
    draft = read_draft(directory)
    faults = Faults("The lists were not imported: {reason}.", "MAN-16", "lists")
    entered, ages = _read(data, draft, faults, clock)
    contests = {}
    for name, lists in entered.items():
        question = draft.questions[name]
        ranks = ages.ranks(name, question, [line for one in lists.values() for line in one.people])
        built = tuple(_built(question, lists, ranks, faults))
        faults.refuse_if_any()
        contests[name] = _replaced(question, built)
    for name, question in contests.items():
        draft = draft.with_question(name, question)
    verify_election(draft)
    if twice := [one for one in namesakes(contests) if not two_people(one)]:
        named = Joined("; ", twice[:_MOST_NAMED])
        raise faults.error(Phrase("{named}; if these are different people, add --namesakes", named=named))
    write_draft(directory, draft)
    undrawn = tuple(name for name, one in contests.items() if one.needs_drawing and not one.drawing)
    return ImportedLists({name: one.options for name, one in contests.items()}, undrawn)


def _read(
    data: bytes, draft: Draft, faults: Faults, clock: Clock
) -> tuple[dict[str, dict[str, _Entered]], Ages]:
    """Return the lists by contest id and list id, in file order, and the candidates' ages."""
    found: dict[str, dict[str, _Entered]] = {}
    cells = {}
    alone = {name for name, one in draft.questions.items() if not isinstance(one.result, SeatsRule)}
    columns = [
        replace(one, optional=True, filled=False) if alone and one is COLUMNS[1] else one for one in COLUMNS
    ]
    for line, row in read_rows(data, columns, faults, MAX_LISTS_BYTES):
        try:
            name = _find_question(draft, row["contest"])
            if name in alone and not row["list"]:  # a candidate who stands alone
                row["list"] = f"{row['first_name']} {row['candidate']}".strip()
            _enter(found.setdefault(name, {}), line, row, clock)
            cells[line] = row["born"] or row["age"]
        except BadLine as fault:
            faults.add(line, fault)
    ages = Ages(cells, faults, clock)
    faults.refuse_if_any()
    if not found:
        raise faults.error(Phrase("it names no candidate"))
    return found, ages


def _find_question(draft: Draft, cell: str) -> str:
    """Return the name of the question that a cell means: `contest.question`, or a contest that has only one."""
    contest, dot, question = cell.rpartition(".")
    if dot and (name := f"{id_from(contest)}.{id_from(question)}") in draft.questions:
        return name
    with suppress(ParameterError):
        return draft.question(id_from(cell))[0]
    for one in draft.contests:
        if one.id == id_from(contest or cell) and len(one.questions) > 1:
            raise BadLine(
                "{cell!r} names no single question; write one of {names}",
                cell=cell.strip(),
                names=", ".join(one.by_name),
            )
    raise UnknownName(Phrase("contest"), cell.strip(), list(draft.questions))


def _enter(lists: dict[str, _Entered], line: int, row: dict[str, str], clock: Clock) -> None:
    row.setdefault("name", row["list"])
    list_id, name = id_from(row["list"]), f"{row['first_name']} {row['candidate']}".strip()
    one = lists.setdefault(list_id, _Entered(line, {column: row[column] for column in _OF_A_LIST}))
    for column, before in one.texts.items():
        if row[column].casefold() not in ("", before.casefold()):
            raise BadLine(
                "the {column} of list {list} differs from line {line}",
                column=column,
                list=list_id,
                line=one.line,
            )
    if holds_a_date(name, clock) or any(
        date_of_birth(row[column], clock=clock) for column in ("candidate", "affiliation", "unions")
    ):
        raise BadLine("a name contains a date, which would be published; dates belong in the age column")
    one.people[line] = name
    if row["position"] and whole_number(row["position"]) != len(one.people):
        raise BadLine(
            "this is candidate {place} of list {list}, but its position says {position!r}; sort the lines by position",
            place=len(one.people),
            list=list_id,
            position=row["position"],
        )


def _built(
    question: Question, lists: Mapping[str, _Entered], ranks: Mapping[int, int], faults: Faults
) -> Iterator[CandidateList]:
    professions = {one.id: one.professions for one in question.options}
    for list_id, one in lists.items():
        _, name, affiliation, unions = one.texts.values()
        try:
            yield CandidateList.make(
                id=list_id,
                name=name,
                affiliation=affiliation or name,
                unions=_unions(unions),
                candidates=tuple(
                    Candidate.make(name=person, age_rank=ranks[line]) for line, person in one.people.items()
                ),
                professions=professions.get(list_id, ()),
            )
        except EncodingError as error:
            faults.add(one.line, BadLine("list {list}: {problem}", list=list_id, problem=error))
        except BadLine as fault:
            faults.add(one.line, fault)


def _unions(text: str) -> tuple[Partner, ...]:
    """Read `name[:parts]` items separated by semicolons; without parts they share equally."""
    if not text:
        return ()
    found = []
    for item in filter(str.strip, text.split(";")):
        name, colon, parts = item.strip().rpartition(":")
        digits = parts.strip()
        if not colon:
            name, digits = digits, "1"
        if not (digits.isascii() and digits.isdigit() and 1 <= int(digits[:9]) <= MAX_PARTS):
            raise BadLine("{item!r} is not in the form union:parts", item=item.strip())
        found.append(Partner.make(name=name.strip(), parts=int(digits)))
    return tuple(found)


def _replaced(question: Question, lists: Sequence[CandidateList]) -> Question:
    """Return the question with these lists, keeping the drawn order if their ids are unchanged."""
    changed = question.replace(options=tuple(lists), drawing=())
    for drawing in question.drawing:
        if sorted(one.id for one in lists) == list(drawing.subject.items):
            return in_drawn_order(changed, drawing)
    return changed

# SPDX-License-Identifier: GPL-3.0-or-later
"""The reader of tables of candidates, for the library, the command line and the desk. It stores nothing.

Spec: MAN-16
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field
from functools import cache
from hashlib import sha256
from itertools import islice
from typing import Final

from evote._core.manifest.option_names import means_blank_vote, means_none_of_the_above
from evote._core.params import MAX_CONTESTS, MAX_OPTIONS
from evote._internal.clock import Clock, system_clock
from evote.notices import notice
from evote.office.readers.body_names import name_words
from evote.office.readers.candidates.bodies import BodyFinder, fill_down
from evote.office.readers.candidates.cells import (
    Row,
    candidate_name,
    list_label,
    parse_bonus,
    parse_rank,
    parse_reserved_seats,
    parse_seats,
    parse_unions,
)
from evote.office.readers.candidates.columns import (
    MAX_CANDIDATES,
    MAX_LISTS_BYTES,
    choose_columns,
    is_headed_as_options,
    proposal_targets,
)
from evote.office.readers.candidates.independents import separate_independents
from evote.office.readers.candidates.roles import verify_no_ignored_roles
from evote.office.readers.candidates.size import TOO_MANY, verify_can_be_sealed
from evote.office.readers.candidates.targets import PROPOSALS, CandidateTarget, TargetFinder, TooManyContests
from evote.office.readers.candidates.typed_files import agenda_rows
from evote.office.readers.candidates.unread_columns import ask_about_candidates
from evote.office.readers.contest_names import id_from_cell
from evote.office.readers.swapped_tables import note_swap
from evote.phrases import Phrase
from evote.storage.tables.birth_date_parsing import contains_date, parse_birth_date
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.cell_text_cleaning import verify_name_is_whole
from evote.storage.tables.common_columns import read_sex
from evote.storage.tables.header import Header
from evote.storage.tables.people.names import whole_name
from evote.storage.tables.people.reader import PeopleReader
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults

_ONE_UNION: Final = re.compile("(?!.* (et|and|-) )[^;:,%/+&]+")
_OF_A_LIST: Final = ("list", "name", "affiliation", "unions")


@dataclass(frozen=True, slots=True)
class TableCandidate:
    """A candidate in a table. `age` is the cell with their date of birth or age rank; `sex` is "F", "M" or "".

    `age_rank` is the rank beside a date of birth, which orders people who were born on the same day.
    """

    line: int
    name: str
    age: str = field(repr=False)
    sex: str
    category: str
    age_rank: str = ""


@dataclass(slots=True)
class TableList:
    """A list in a table, or somebody who stands without one.

    Attributes:
        line: Its first line.
        texts: Its cells `list`, `name`, `affiliation` and `unions`.
        unions: A joint list's unions, each with its parts.
        candidates: By position, in order.
        is_proposal: Whether its only candidate is a text to be ranked or graded, and no person.
        professions: Its cells that name a profession de foi, by line.
    """

    line: int
    texts: dict[str, str]
    unions: list[tuple[str, int]] = field(default_factory=list)
    candidates: dict[int, TableCandidate] = field(default_factory=dict)
    is_proposal: bool = False
    professions: dict[int, str] = field(default_factory=dict)

    @property
    def people(self) -> dict[int, str]:
        """The candidates' names by line, in the order of the list."""
        return {person.line: person.name for person in self.candidates.values()}


@dataclass(slots=True)
class TableContest:
    """What a table says of one question: its lists by id, its seats or 0, and its reserved seats by category.

    Proposals have no id yet, and are listed by line. `independents` names the candidates who may as well stand
    alone as together, and `are_together` says how they were read.
    """

    lists: dict[str, TableList] = field(default_factory=dict)
    seats: int = 0
    bonus_seats: int | None = None  # None if the table does not say
    reserved: dict[str, int] = field(default_factory=dict)
    independents: list[str] = field(default_factory=list)
    are_together: bool = False

    @property
    def candidates(self) -> list[TableCandidate]:
        """The candidates of all its lists."""
        return [person for entry in self.lists.values() for person in entry.candidates.values()]


def read_candidates(
    reader: TableReader,
    targets: Sequence[CandidateTarget],
    faults: Faults,
    *,
    may_add: bool = True,
    ignored: Collection[str] = (),
    clock: Clock = system_clock,
    independents: str = "",
) -> dict[CandidateTarget, TableContest]:
    """Read a table of candidates, and return what it says of each target that it names or adds.

    Args:
        faults: Collects the bad lines; call its `refuse_if_any` before using the result.
        may_add: Whether a college or kind of seat that no target has gives a new one. Such a target may have no lists.
        ignored: The optional columns that are not read unless they are chosen.
        independents: As in `Office.import_lists`.

    Raises:
        ParameterError: The file is unreadable, lacks a column, or names nobody (MAN-16).
    """
    verify_can_be_sealed(reader, faults)
    return read_all_lines(
        reader, targets, faults, may_add=may_add, ignored=ignored, clock=clock, independents=independents
    )[0]


def read_all_lines(
    reader: TableReader,
    targets: Sequence[CandidateTarget],
    faults: Faults,
    *,
    may_add: bool,
    ignored: Collection[str],
    clock: Clock,
    independents: str,
) -> tuple[dict[CandidateTarget, TableContest], list[TableContest]]:
    """Return the result of `read_candidates`, and the lists of unknown contests, which may have other faults too."""
    choices = reader.choices
    reader.choices = {**dict.fromkeys(ignored, ""), **choices}
    try:
        columns = choose_columns(reader, targets, faults)
        if not choices and (typed := agenda_rows(reader, targets, faults)):
            reader.verify_encoding(faults, has_option=True)  # without a header, no front end could ask later
            reader.header, reader.preview = (
                Header(0, (), ()),
                [],
            )  # there are no columns to report or to ask about
            return _read_agenda(typed, targets, faults, clock), []
        people = PeopleReader(reader, columns, faults, MAX_LISTS_BYTES, doubles=False)
        note_swap(reader)
        of_proposals = proposal_targets(people.header, targets)
        cells = list(
            islice(people.rows(_option_test(people.header, targets, of_proposals)), MAX_CANDIDATES + 1)
        )
        if len(cells) > MAX_CANDIDATES:
            raise faults.error(TOO_MANY)
        rows = list(reader.clean_rows(iter(cells), faults, least=1 + all(target.kind for target in targets)))
    finally:
        reader.choices = choices
    finder: BodyFinder | TargetFinder = TargetFinder(targets, may_add=may_add)
    if "body" in people.header.positions:
        finder = BodyFinder(targets, may_add=may_add)
        fill_down(rows, people.header)
    found = defaultdict[CandidateTarget, TableContest](TableContest)
    try:
        known, unknown = _rows_by_target(rows, finder, faults)
    except TooManyContests:
        raise faults.error(
            Phrase(
                "the file exceeds the limit of {most:,} contests; check the columns of the body, college and section, "
                "or hold separate elections by body or region",
                most=MAX_CONTESTS,
            )
        ) from None
    by_line = dict(cells)
    verify_no_ignored_roles(people.header, by_line, known, faults)
    ask_about_candidates(reader, by_line, known)
    for target, own in known.items():
        contest = found[target]
        if target not in of_proposals:
            people.find_doubles_among((line, candidate_name(row)) for line, row in own)
            contest.independents, contest.are_together = separate_independents(own, target, independents)
        _enter_rows(contest, target, own, faults, clock, are_proposals=target in of_proposals)
    unplaced = []
    for own in unknown if all(target.kind for target in targets) else ():
        unplaced.append(contest := TableContest())
        separate_independents(own, targets[0], independents)
        _enter_rows(contest, targets[0], own, faults, clock, are_proposals=False)
    people.finish()
    if not found and not faults.found:
        raise faults.error(Phrase("it names no candidate"))
    for target, contest in found.items():
        _sort(contest, has_lists=bool(target.kind), is_complete=not faults.found)
    # A college has as many substitutes as full members, unless the table says otherwise.
    seats = {target.college: each.seats for target, each in found.items() if each.seats and target.kind}
    for target in finder.targets[len(targets) :]:
        if not target.body:
            found[target].seats = found[target].seats or seats.get(target.college, 0)
    return {target: found[target] for target in finder.targets if target in found}, unplaced


def _read_agenda(
    rows: list[Row], targets: Sequence[CandidateTarget], faults: Faults, clock: Clock
) -> dict[CandidateTarget, TableContest]:
    found = {}
    for target, own in _rows_by_target(rows, TargetFinder(targets, may_add=False), faults)[0].items():
        found[target] = contest = TableContest()
        _enter_rows(contest, target, own, faults, clock, are_proposals=target.options == PROPOSALS)
    return found


def _option_test(
    header: Header, targets: Sequence[CandidateTarget], of_proposals: Collection[CandidateTarget]
) -> Callable[[list[str]], bool]:
    """Return a test for the rows that are options but not people: proposals, and "None of the above"."""
    finder, positions = TargetFinder(targets, may_add=False), header.positions
    are_all = len(of_proposals) == len(targets) or is_headed_as_options(header)

    @cache
    def has_proposals(contest: str, college: str) -> bool:
        try:
            return finder.find(contest, college, is_only_college=True) in of_proposals
        except BadLine:
            return False

    def is_option(cells: list[str]) -> bool:
        first_name, name, contest, college = (
            cell_at(cells, positions.get(column))
            for column in ("first_name", "candidate", "contest", "college")
        )
        if name and (are_all or (of_proposals and has_proposals(contest, college))):
            return True
        name = whole_name(first_name, name)
        return means_none_of_the_above(name) or means_blank_vote(name)

    return is_option


def _rows_by_target(
    rows: list[Row], finder: BodyFinder | TargetFinder, faults: Faults
) -> tuple[dict[CandidateTarget, list[Row]], list[list[Row]]]:
    """Return the rows of each target, and those of each name that fits none."""
    found, unknown, colleges = defaultdict(list), defaultdict(list), defaultdict(set)
    for _, row in rows:
        colleges[id_from_cell(row["contest"])].add(name_words(row["college"]))

    @cache
    def find(contest: str, body: str, college: str, section: str, seat: str) -> CandidateTarget:
        if isinstance(finder, BodyFinder):
            return finder.find(body, college, section)
        return finder.find(contest, college, seat, is_only_college=len(colleges[id_from_cell(contest)]) == 1)

    for line, row in rows:
        cells = tuple(row[column] for column in ("contest", "body", "college", "section", "seat"))
        try:
            found[find(*cells)].append((line, row))
        except BadLine as fault:
            faults.add(line, fault)
            unknown[cells].append((line, row))
    if isinstance(finder, BodyFinder):
        finder.note_similar_names()
    return found, list(unknown.values())


def _enter_rows(
    contest: TableContest,
    target: CandidateTarget,
    rows: list[Row],
    faults: Faults,
    clock: Clock,
    *,
    are_proposals: bool,
) -> None:
    for line, row in rows:
        with faults.on_line(line):
            _read_seats(contest, row)
        if are_proposals:
            with faults.on_line(line):
                _add_proposal(contest.lists, line, row)
            continue
        with faults.on_line(line):
            _verify_person(row, clock)
        with faults.on_line(line):
            _add_candidate(contest.lists, line, row, faults, has_lists=bool(target.kind))


def _verify_person(row: dict[str, str], clock: Clock) -> None:
    verify_name_is_whole(candidate_name(row))
    if contains_date(candidate_name(row), clock) or any(
        parse_birth_date(row[column], clock=clock) for column in ("candidate", "affiliation", "unions")
    ):
        raise BadLine("a name contains a date, which would be published; dates belong in the age column")
    if row["sex"] and not read_sex(row["sex"]):
        notice("{cell!r} was not understood as a sex; write F or M.", cell=row["sex"][:50])


def _read_seats(contest: TableContest, row: dict[str, str]) -> None:
    seats = parse_seats(row["seats"]) if row["seats"] else contest.seats
    reserved = parse_reserved_seats(row["reserved"]) or contest.reserved
    bonus = parse_bonus(row["bonus_seats"]) if row["bonus_seats"] else contest.bonus_seats
    if contest.bonus_seats not in (None, bonus):
        raise BadLine("its bonus differs from that on an earlier line of the same contest")
    contest.bonus_seats = bonus
    if contest.seats not in (0, seats) or contest.reserved not in ({}, reserved):
        raise BadLine("its seats differ from those on an earlier line of the same contest")
    contest.seats, contest.reserved = seats, reserved


def _add_proposal(lists: dict[str, TableList], line: int, row: dict[str, str]) -> None:
    """Add a proposal. Unlike a name, it may be long, hold a date, or differ from another by a sign alone."""
    name = candidate_name(row)
    if len(lists) >= MAX_OPTIONS:
        raise BadLine("there are too many options")
    for earlier in lists.values():
        if earlier.texts["name"].casefold() == name.casefold():
            raise BadLine("{name} is also on line {line}", name=name, line=earlier.line)
    texts = dict.fromkeys(_OF_A_LIST, "") | {"list": row["list"] or name, "name": name}
    position = parse_rank(row["position"]) if row["position"] else 1
    lists[str(line)] = TableList(
        line, texts, candidates={position: TableCandidate(line, name, "", "", "")}, is_proposal=True
    )


def _id_of(name: str) -> str:
    """Derive a valid id from a name of any length and script."""
    words = id_from_cell(name) or name
    # «Blank» may be a surname; `blank` is meant as the blank vote's id, and is refused as such later.
    if re.fullmatch("(?!-)[a-z0-9-]{1,64}(?<!-)", words) and (words != "blank" or name == words):
        return words
    latin = "-".join(re.findall("[a-z0-9]+", words))[:40].rstrip("-")
    return f"{latin or 'option'}-{sha256(words.encode()).hexdigest()[:6]}"


def _add_candidate(
    lists: dict[str, TableList], line: int, row: dict[str, str], faults: Faults, *, has_lists: bool
) -> None:
    name, label = candidate_name(row), list_label(row, has_lists=has_lists)
    list_id = _id_of(label)
    if not label:
        if has_lists:
            raise BadLine("{column} is empty; fill it in on every line, without merged cells", column="list")
        label, row["name"] = name, row["name"] or name
        list_id = _id_of(name)
        if earlier := lists.get(list_id):
            raise BadLine(
                "{name} is also on line {line}; if these are two people, add something that tells them apart",
                name=name,
                line=earlier.line,
            )
    row["list"] = label
    row.setdefault("name", label)
    is_joint = list_id in lists and lists[list_id].unions
    if not (is_joint or row["affiliation"]) and _ONE_UNION.fullmatch(row["unions"]):
        row["affiliation"], row["unions"] = row["unions"], ""  # one union makes no joint list
    entered = lists.setdefault(list_id, TableList(line, {column: row[column] for column in _OF_A_LIST}))
    differences = {}  # a list's cell may also be its name, and is then reported once
    for column, before in entered.texts.items():
        if before and row[column].casefold() not in ("", before.casefold()):
            differences[row[column]] = before
        entered.texts[column] = before or row[column]
    for text, before in differences.items():
        fault = BadLine(
            "{text!r} differs from line {line}, where the same list has {before!r}",
            text=text,
            before=before,
            line=entered.line,
        )
        faults.add(line, fault)
    with faults.on_line(line):
        entered.unions = entered.unions or parse_unions(row["unions"])
    if row["profession_de_foi"]:
        entered.professions[line] = row["profession_de_foi"]
    position = -line  # a candidate without a valid position is still checked for age and doubles
    with faults.on_line(line):
        position = _free_position(entered, row["position"])
    entered.candidates[position] = TableCandidate(
        line,
        name,
        row["born"] or row["age"],
        read_sex(row["sex"]),
        row["category"],
        row["age"] if row["born"] else "",
    )


def _free_position(entered: TableList, cell: str) -> int:
    position = parse_rank(cell) if cell else len(entered.candidates) + 1
    if other := entered.candidates.get(position):
        raise BadLine(
            "list {list} already has a candidate in position {position}, on line {line}",
            list=entered.texts["list"],
            position=position,
            line=other.line,
        )
    return position


def _sort(contest: TableContest, *, has_lists: bool, is_complete: bool) -> None:
    for entered in contest.lists.values():
        entered.candidates = dict(sorted(entered.candidates.items()))
        if has_lists and is_complete and max(entered.candidates, default=0) > len(entered.candidates):
            notice(
                "The positions on list {list} have gaps; check that nobody is missing.",
                list=entered.texts["list"],
            )
    if not has_lists:
        contest.lists = dict(
            sorted(contest.lists.items(), key=lambda item: min(item[1].candidates, default=0))
        )

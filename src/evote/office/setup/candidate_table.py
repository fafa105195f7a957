# SPDX-License-Identifier: GPL-3.0-or-later
"""The reader of tables of candidates, for the library, the command line and the desk. It stores nothing.

Spec: MAN-16
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from hashlib import sha256
from itertools import islice
from typing import Final

from evote._internal.clock import Clock, system_clock
from evote.encoding.text_decoding import plain_words
from evote.notices import notice
from evote.office.setup.candidate_cells import parse_rank, parse_reserved_seats, parse_seats, parse_unions
from evote.office.setup.candidate_targets import PROPOSALS, CandidateTarget, TargetFinder
from evote.office.setup.contest_names import id_from_cell, name_words
from evote.params import MAX_OPTIONS
from evote.phrases import Phrase
from evote.tables import (
    FIRST_NAME,
    LAST_NAME,
    SEX,
    BadLine,
    Column,
    Faults,
    TableReader,
    contains_date,
    parse_birth_date,
    read_sex,
)
from evote.tables.header import heading_words
from evote.tables.people.stray_rows import is_total_row

MAX_LISTS_BYTES: Final = 16 << 20
"""The size limit of a table of candidates."""
MAX_CANDIDATES: Final = 20_000
_UNION: Final = "syndicat|organisation( syndicale)?|etiquette( syndicale)?|(trade )?union"
LIST_COLUMNS: Final = (
    Column("contest", ("scrutin",), filled=True, similar=("ballot",)),
    Column("list", ("liste",), filled=True, similar=("liste (de candidats|syndicale|presentee)", _UNION)),
    Column("name", ("list name", "nom de la liste"), optional=True),
    Column(
        "affiliation",
        ("appartenance",),
        optional=True,
        similar=("(affiliation|appartenance) syndicale", _UNION),
        possible="affili",
    ),
    Column(
        "unions",
        ("syndicats",),
        optional=True,
        similar=("repartition( des (suffrages|voix))?",),
        possible="liste commune|repartition",
    ),
    Column(
        "candidate",
        ("last name", "nom", "candidat"),
        filled=True,
        similar=(*LAST_NAME.similar, "nom complet|(full|candidate) name|candidate?s|candidat e"),
    ),
    FIRST_NAME,
    Column(
        "position",
        ("rank", "order", "ordre", "rang"),
        optional=True,
        filled=True,
        similar=(
            "(rang|ordre|position|place) (sur la liste|dans la liste|de presentation)|(n|no|numero) d ordre",
        ),
        possible=r"\b(rang|ordre|place)\b",
    ),
    Column("age", ("age rank", "rang d'âge"), optional=True),
    Column(
        "born",
        ("date of birth", "birth date", "naissance", "né(e) le", "date de naissance"),
        optional=True,
        similar=("date (de )?naiss(ance)?|nee? le|ddn|dob",),
    ),
    Column(
        "college",
        ("collège",),
        optional=True,
        filled=True,
        similar=("college electoral|((n|no|numero|nom|libelle) )(d[eu] )?college",),
        possible="college",
    ),
    Column(
        "seat",
        ("kind of seat", "T/S", "type de siège"),
        optional=True,
        filled=True,
        similar=("titulaires? (ou )?suppleant(s| e)?|tit supp?",),
        possible="titulaire|suppleant|^(siege|mandat|type|qualite)$",
    ),
    Column(
        "seats",
        ("nombre de sièges", "sièges", "sièges à pourvoir"),
        optional=True,
        similar=("nb (de )?sieges",),
    ),
    Column("reserved", ("reserved seats", "sièges réservés"), optional=True),
    Column("category", ("catégorie",), optional=True, similar=("categorie professionnelle|csp",)),
    SEX,
)
"""The columns of a table of candidates, for `evote.tables.read_rows`."""
_ONE_UNION: Final = re.compile("(?!.* (et|and|-) )[^;:,%/+&]+")
_PROPOSAL_HEADING: Final = (
    "((nom|titre|intitule|libelle) (du|de la|de l) )?"
    "(proposal|proposition|projec?t|idee|idea|resolution|motion|suggestion)s?"
)
_OF_A_LIST: Final = ("list", "name", "affiliation", "unions")
_Row = tuple[int, dict[str, str]]  # its line, and its cells by column


@dataclass(frozen=True, slots=True)
class TableCandidate:
    """A candidate in a table. `age` is the cell with their date of birth or age rank; `sex` is "F", "M" or ""."""

    line: int
    name: str
    age: str = field(repr=False)
    sex: str
    category: str


@dataclass(slots=True)
class TableList:
    """A list in a table, or somebody who stands without one.

    Attributes:
        line: Its first line.
        texts: Its cells `list`, `name`, `affiliation` and `unions`.
        unions: A joint list's unions, each with its parts.
        candidates: By position, in order.
        is_proposal: Whether its only candidate is a text to be ranked or graded, and no person.
    """

    line: int
    texts: dict[str, str]
    unions: list[tuple[str, int]] = field(default_factory=list)
    candidates: dict[int, TableCandidate] = field(default_factory=dict)
    is_proposal: bool = False

    @property
    def people(self) -> dict[int, str]:
        """The candidates' names by line, in the order of the list."""
        return {person.line: person.name for person in self.candidates.values()}


@dataclass(slots=True)
class TableContest:
    """What a table says of one question: its lists by id, its seats or 0, and its reserved seats by category.

    Proposals have no id yet, and are listed by line.
    """

    lists: dict[str, TableList] = field(default_factory=dict)
    seats: int = 0
    reserved: dict[str, int] = field(default_factory=dict)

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
) -> dict[CandidateTarget, TableContest]:
    """Read a table of candidates, and return what it says of each target that it names or adds.

    Args:
        faults: Collects the bad lines; call its `refuse_if_any` before using the result.
        may_add: Whether a college or kind of seat that no target has gives a new one. Such a target may have no lists.
        ignored: The optional columns that are not read unless they are chosen.

    Raises:
        ParameterError: The file is unreadable, lacks a column, or names nobody (MAN-16).
    """
    choices, finder = reader.choices, TargetFinder(targets, may_add=may_add)
    reader.choices = {**dict.fromkeys(ignored, ""), **choices}
    try:
        rows = list(_rows(reader, targets, faults))
    finally:
        reader.choices = choices
    found = _read_contests(rows, finder, _proposal_targets(reader, targets) if rows else set(), faults, clock)
    if not found and not faults.found:
        raise faults.error(Phrase("it names no candidate"))
    for target, contest in found.items():
        _sort(contest, has_lists=bool(target.kind))
    # A college has as many substitutes as full members, unless the table says otherwise.
    seats = {target.college: each.seats for target, each in found.items() if each.seats and target.kind}
    for target in finder.targets[len(targets) :]:
        found[target].seats = found[target].seats or seats.get(target.college, 0)
    return {target: found[target] for target in finder.targets if target in found}


def _proposal_targets(reader: TableReader, targets: Sequence[CandidateTarget]) -> set[CandidateTarget]:
    """Return the targets whose options are proposals and not people, by the draft or by the column's heading."""
    says_so = re.fullmatch(_PROPOSAL_HEADING, " ".join(plain_words(reader.header.heading_of("candidate"))))
    return {target for target in targets if target.options == PROPOSALS or (target.options and says_so)}


def _read_contests(
    rows: list[_Row], finder: TargetFinder, of_proposals: set[CandidateTarget], faults: Faults, clock: Clock
) -> defaultdict[CandidateTarget, TableContest]:
    """Enter each row under its target, and collect the bad lines in `faults`."""
    found = defaultdict[CandidateTarget, TableContest](TableContest)
    colleges, find = defaultdict(set), cache(finder.find)
    for _, row in rows:
        colleges[id_from_cell(row["contest"])].add(name_words(row["college"]))
    for line, row in rows:
        try:
            if not of_proposals:  # a total is refused as such, before its contest is looked for
                _verify_person(row, clock)
            is_only = len(colleges[id_from_cell(row["contest"])]) == 1
            target = find(row["contest"], row["college"], row["seat"], is_only_college=is_only)
            _read_seats(found[target], row)
            if target in of_proposals:
                _add_proposal(found[target].lists, line, row)
                continue
            if of_proposals:
                _verify_person(row, clock)
            _add_candidate(found[target].lists, line, row, has_lists=bool(target.kind))
        except BadLine as fault:
            faults.add(line, fault)
    return found


def _rows(reader: TableReader, targets: Sequence[CandidateTarget], faults: Faults) -> Iterator[_Row]:
    """Return the rows. Whether `contest` and `list` are required depends on the election and on the other columns."""

    def columns(*, contest: bool, lists: bool) -> list[Column]:
        of_contest, of_list, *others = LIST_COLUMNS
        return [
            replace(of_contest, optional=not contest, filled=len(targets) > 1),
            # People who stand alone must not be grouped by their union.
            replace(of_list, optional=not lists, filled=only_lists, similar=of_list.similar * lists),
            *(
                replace(column, similar=column.similar + more * (column.name == "candidate"))
                for column in others
            ),
        ]

    more = (_PROPOSAL_HEADING, "options?") * any(target.options for target in targets)
    only_lists = all(target.kind for target in targets)
    reader.open(columns(contest=False, lists=False), replace(faults, found=[]), MAX_LISTS_BYTES)
    if more and not any(target.kind for target in targets):
        _choose_proposals_or_names(reader, targets)
    present = reader.header.positions.keys()
    needed = columns(
        contest=len(targets) > 1 and present.isdisjoint({"college", "seat"}),
        lists=only_lists and "name" not in present,
    )
    rows = list(islice(reader.open(needed, faults, MAX_LISTS_BYTES), MAX_CANDIDATES + 1))
    if len(rows) > MAX_CANDIDATES:
        raise faults.error(Phrase("the file exceeds the limit of {most:,} candidates", most=MAX_CANDIDATES))
    return reader.clean_rows(_without_totals(iter(rows), reader, faults), faults, least=1 + only_lists)


def _choose_proposals_or_names(reader: TableReader, targets: Sequence[CandidateTarget]) -> None:
    """If a table has proposals and names, choose the proposals, unless the names are headed as candidates."""
    header, chosen = reader.header, set(map(heading_words, reader.choices))
    places = [
        place
        for place, heading in enumerate(header.headings)
        if re.fullmatch(f"{_PROPOSAL_HEADING}|options?", heading_words(heading))
        # A column of 1, 2, 3 or A, B, C only numbers them.
        and not all(re.fullmatch("[0-9]*|[A-Z]", "".join(row[place : place + 1])) for row in reader.preview)
    ]
    if not places or (read := header.positions.get("candidate")) is None:
        return
    if read not in places and chosen.isdisjoint({"candidate", "candidat", "nom", "last name"}):
        other = places[0]
        if "candidat" not in heading_words(header.headings[read]) or all(
            target.options == PROPOSALS for target in targets
        ):
            read, other = other, read
            reader.choices = {**reader.choices, "candidate": header.headings[read]}
        notice(
            "The options were read from {heading!r}; if the vote is on {other!r}, choose that column instead.",
            heading=header.headings[read],
            other=header.headings[other],
        )
    if read in places:
        reader.choices = {**reader.choices, "first_name": ""}


def _without_totals(
    rows: Iterator[tuple[int, list[str]]], reader: TableReader, faults: Faults
) -> Iterator[tuple[int, list[str]]]:
    """Refuse a total that names nobody as what it is, rather than for its empty cells."""
    place = reader.header.positions["candidate"]
    for line, cells in rows:
        is_nobody = not any(map(str.isalpha, "".join(cells[place : place + 1])))
        if is_nobody and any(is_total_row({"voter_id": cell}) for cell in cells):
            faults.add(line, BadLine("it looks like a total, not a person; leave it out"))
        else:
            yield line, cells


def _verify_person(row: dict[str, str], clock: Clock) -> None:
    cells = {column: row[column] for column in ("contest", "college", "list", "first_name")}
    has_first_name = any(map(str.isalpha, row["first_name"])) and any(map(str.isalpha, row["candidate"]))
    if not has_first_name and is_total_row(cells | {"name": row["candidate"]}):
        raise BadLine("it looks like a total, not a person; leave it out")
    if contains_date(f"{row['first_name']} {row['candidate']}", clock) or any(
        parse_birth_date(row[column], clock=clock) for column in ("candidate", "affiliation", "unions")
    ):
        raise BadLine("a name contains a date, which would be published; dates belong in the age column")
    if row["sex"] and not read_sex(row["sex"]):
        notice("{cell!r} was not understood as a sex; write F or M.", cell=row["sex"][:50])


def _read_seats(contest: TableContest, row: dict[str, str]) -> None:
    seats = parse_seats(row["seats"]) if row["seats"] else contest.seats
    reserved = parse_reserved_seats(row["reserved"]) or contest.reserved
    if contest.seats not in (0, seats) or contest.reserved not in ({}, reserved):
        raise BadLine("its seats differ from those on an earlier line of the same contest")
    contest.seats, contest.reserved = seats, reserved


def _add_proposal(lists: dict[str, TableList], line: int, row: dict[str, str]) -> None:
    """Add a proposal. Unlike a name, it may be long, hold a date, or differ from another by a sign alone."""
    name = f"{row['first_name']} {row['candidate']}".strip()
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


def _add_candidate(lists: dict[str, TableList], line: int, row: dict[str, str], *, has_lists: bool) -> None:
    name, label = (
        f"{row['first_name']} {row['candidate']}".strip(),
        row["list"] or row.get("name", "") * has_lists,
    )
    list_id = _id_of(label)
    if not label:
        if has_lists:
            raise BadLine("{column} is empty; fill it in on every line, without merged cells", column="list")
        label, row["name"] = name, row["name"] or name
        list_id = _id_of(name)
        if earlier := lists.get(list_id):
            raise BadLine("{name} is also on line {line}", name=name, line=earlier.line)
    row["list"] = label
    row.setdefault("name", label)
    is_joint = list_id in lists and lists[list_id].unions
    if not (is_joint or row["affiliation"]) and _ONE_UNION.fullmatch(row["unions"]):
        row["affiliation"], row["unions"] = row["unions"], ""  # one union makes no joint list
    entered = lists.setdefault(list_id, TableList(line, {column: row[column] for column in _OF_A_LIST}))
    for column, before in entered.texts.items():
        if before and row[column].casefold() not in ("", before.casefold()):
            raise BadLine(
                "the {column} of list {list} differs from line {line}",
                column=column,
                list=list_id,
                line=entered.line,
            )
        entered.texts[column] = before or row[column]
    entered.unions = entered.unions or parse_unions(row["unions"])
    position = parse_rank(row["position"]) if row["position"] else len(entered.candidates) + 1
    if other := entered.candidates.get(position):
        raise BadLine(
            "list {list} already has a candidate in position {position}, on line {line}",
            list=label,
            position=position,
            line=other.line,
        )
    entered.candidates[position] = TableCandidate(
        line, name, row["born"] or row["age"], read_sex(row["sex"]), row["category"]
    )


def _sort(contest: TableContest, *, has_lists: bool) -> None:
    for entered in contest.lists.values():
        entered.candidates = dict(sorted(entered.candidates.items()))
        if has_lists and max(entered.candidates, default=0) > len(entered.candidates):
            notice(
                "The positions on list {list} have gaps; check that nobody is missing.",
                list=entered.texts["list"],
            )
    if not has_lists:
        contest.lists = dict(
            sorted(contest.lists.items(), key=lambda item: min(item[1].candidates, default=0))
        )

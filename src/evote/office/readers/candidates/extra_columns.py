# SPDX-License-Identifier: GPL-3.0-or-later
"""Which columns to ignore in a table of candidates that names its contests by id, and so is complete without them.

Spec: MAN-16
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from itertools import islice
from typing import Final

from evote._core.manifest.draft import Draft
from evote._core.manifest.hospital_election_drafts import has_known_body
from evote._core.manifest.regime import council_contests
from evote._internal.clock import Clock
from evote.errors import ParameterError
from evote.notices import collect_notices, notice
from evote.office.readers.body_names import name_words
from evote.office.readers.candidates.ages import AgeColumn
from evote.office.readers.candidates.columns import LIST_COLUMNS, MAX_CANDIDATES, MAX_LISTS_BYTES
from evote.office.readers.candidates.new_contests import targets_of, with_contests
from evote.office.readers.candidates.table import TableContest, read_candidates
from evote.office.readers.candidates.targets import CandidateTarget, college_in, seat_kind
from evote.office.readers.contest_names import find_college, id_from_cell
from evote.phrases import Phrase
from evote.storage.tables.header import heading_key
from evote.storage.tables.people.reader import PeopleReader
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import Faults

_BY_BODY: Final = ("body", "section", "profession_de_foi")  # the import itself decides on these
_OF_A_COUNCIL: Final = ("college", "seat", "seats", "bonus_seats", "reserved", "category", "sex")


def columns_to_ignore(
    reader: TableReader, draft: Draft, *, second_round: bool, clock: Clock, independents: str
) -> set[str]:
    """Return the extra columns that do not concern this election, or for which the table would be refused."""
    probe, targets = replace(reader, progress=None), targets_of(draft)
    columns = [
        replace(column, optional=column.name != "candidate", similar=column.similar * (column.name != "list"))
        for column in LIST_COLUMNS
    ]
    nobody = Faults("{reason}", "", "")
    try:
        with collect_notices(alone=True):
            people = PeopleReader(probe, columns, nobody, MAX_LISTS_BYTES, doubles=False)
            rows = [
                {name: cells[place] for name, place in probe.header.positions.items() if place < len(cells)}
                for _, cells in islice(people.rows(), MAX_CANDIDATES)
            ]
            people.finish()
    except ParameterError:
        return set()  # the import itself says why
    by_id = {name: target for target in targets for name in (target.name, target.name.partition(".")[0])}
    lines = defaultdict(list)
    for row in rows:
        cell = row.get("contest", "")
        target = by_id.get(".".join(map(id_from_cell, cell.rsplit(".", 1)))) or by_id.get(id_from_cell(cell))
        if target is None:
            return set()
        lines[target].append(row)
    extra = _extra_columns(probe)
    ignored = extra & {"born"} if all(row.get("age", "").strip() for row in rows) else set()
    if council_contests(draft):
        extra -= {name for target in lines for name in _telling_apart(target, lines[target], targets)}
    else:
        ignored |= extra & {*_OF_A_COUNCIL, "affiliation", "unions"}
        if has_known_body(draft):
            ignored.discard("sex")

    if nobody.found:  # a total or a head count is no fault of a column
        return ignored

    def fault_without(names: Collection[str]) -> Phrase | None:
        return _fault(probe, draft, names, may_add=not second_round, clock=clock, independents=independents)

    if extra == ignored or fault_without(ignored) is None or fault_without(extra) is not None:
        return ignored
    for name in sorted(extra - ignored, reverse=True):  # seats before the college, which may need them
        if (fault := fault_without(extra - {name})) is None:
            extra.remove(name)
        else:
            heading = probe.header.heading_of(name) or name
            notice("The column {heading!r} could not be used: {fault}.", heading=heading, fault=fault)
    return extra


def _extra_columns(reader: TableReader) -> set[str]:
    """Return the columns that nobody chose, and that are a works council's or were found by a similar heading."""
    header, chosen, extra = reader.header, set(map(heading_key, reader.choices)), set()
    for column in LIST_COLUMNS:
        name, keys = column.name, set(map(heading_key, (column.name, *column.also)))
        is_similar = name in header.positions and heading_key(header.heading_of(name)) not in keys
        is_of_council = name in _OF_A_COUNCIL and name in (*header.positions, *header.twice)
        if name in _BY_BODY:
            continue
        if column.optional and keys.isdisjoint(chosen) and (is_similar or is_of_council):
            extra.add(name)
    return extra


def _telling_apart(
    target: CandidateTarget, rows: Sequence[dict[str, str]], targets: Sequence[CandidateTarget]
) -> list[str]:
    """Return the columns which say that some of a target's lines are for another college or kind of seat."""
    cells = {row.get("college", "").strip() for row in rows} - {""}
    known = {find_college(cell, (each.college for each in targets)) for cell in cells}
    is_mixed = len(set(map(name_words, cells))) > 1 and not college_in(target.name.partition(".")[0])
    differs = {
        "college": is_mixed or known - {None, target.college},
        "seat": target.kind and {seat_kind(row.get("seat", "")) for row in rows} - {"", target.kind},
    }
    return [name for name in differs if differs[name]]


def ages_of(contests: Iterable[TableContest], faults: Faults, clock: Clock) -> AgeColumn:
    """Read the ages of the candidates of these contests."""
    people = [person for contest in contests for person in contest.candidates]
    cells = {person.line: person.age for person in people}
    return AgeColumn(cells, faults, clock, {person.line: person.age_rank for person in people})


def _fault(
    reader: TableReader,
    draft: Draft,
    ignored: Collection[str],
    *,
    may_add: bool,
    clock: Clock,
    independents: str,
) -> Phrase | None:
    """Return why the table is refused without these columns, if it is."""
    faults = Faults("{reason}", "", "")
    try:
        with collect_notices(alone=True):
            table = read_candidates(
                replace(reader),
                targets_of(draft),
                faults,
                ignored={*ignored, "profession_de_foi"},
                clock=clock,
                may_add=may_add,
                independents=independents,
            )
            ages_of(table.values(), faults, clock)
            with_contests(draft, table, faults)
            faults.refuse_if_any()
    except ParameterError as error:
        return Phrase("{fault}", fault=error)
    return None

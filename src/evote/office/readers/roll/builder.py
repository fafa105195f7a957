# SPDX-License-Identifier: GPL-3.0-or-later
"""Turning rows of people into voters with their rights, one row at a time.

Spec: BOX-1
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import lru_cache, partial
from typing import Final

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.hospital_election_drafts import has_known_body
from evote._core.manifest.model import Election
from evote._core.manifest.regime import is_second_round, regime_of
from evote._core.record.attendance import MAX_VOTER_ID_LENGTH
from evote._core.record.ballot import Slot
from evote._core.record.roll import RegisteredVoter, Roll
from evote.notices import notice
from evote.office.readers.body_names import ContestName
from evote.office.readers.contest_names import (
    contest_family,
    contests_of_person,
    find_contests,
    find_section,
    id_from_cell,
    of_own_section,
    split_names,
    unknown_contest,
)
from evote.office.readers.roll.columns import ROLL_COLUMNS
from evote.office.readers.roll.date_order import DateOrder
from evote.office.readers.roll.eligibility_rules import EligibilityRule, EligibilityRules, Uncovered
from evote.office.readers.roll.prepared_roll import Exclusion, PreparedRoll
from evote.office.readers.roll.unknown_labels import LabelCollector, UnknownLabel, says_retired
from evote.storage.tables.cell_text_cleaning import read_id, whole_number
from evote.storage.tables.common_columns import read_sex
from evote.storage.tables.header import Column
from evote.storage.tables.line_report import format_lines
from evote.storage.tables.people.names import whole_name
from evote.storage.tables.people.rpps import RppsNumbers, preferring_rpps
from evote.storage.tables.people.stray_rows import is_total_row
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, NoneOf, RepeatedId

MAX_WEIGHT: Final = 10**6
MAX_NAME: Final = 200
_MIN_ROWS_TO_TELL_IDS: Final = 8


def person_name(row: Mapping[str, str]) -> str:
    """Return the whole name in a row of cleaned cells."""
    return whole_name(row.get("first_name", ""), row.get("name", ""))


def person_id(row: Mapping[str, str], name: str) -> str:
    """Return the id in a row, or raise `BadLine` unless it and the name can be a voter's."""
    try:
        voter_id = read_id(row["voter_id"], "voter_id", MAX_VOTER_ID_LENGTH)
    except BadLine as fault:
        raise fault.at("voter_id") from None
    if len(name) > MAX_NAME:
        raise BadLine("the name has more than {most} characters", most=MAX_NAME).at("name")
    return voter_id


def is_for_doctors(election: Election) -> bool:
    """Tell whether an election has one of the hospital doctors' bodies."""
    return any(ContestName.of(contest).is_hospital for contest in election.contests)


class RollBuilder:
    """Turns rows into an electoral roll, one at a time, so that a front end can offer each bad row for correction.

    Raises `ParameterError` if the rules name a contest that the election lacks. `month_first` is that of `read_roll`.
    With `prefers_rpps`, RPPS numbers are the voters' ids even in a table that has staff numbers.

    Attributes:
        columns: The columns to read from the table. A row may also have "rpps", the cell at `rpps_place`.
        headings: Column name -> the file's heading, for the `unknown_labels`. Set it before adding rows.
    """

    def __init__(
        self,
        election: Election,
        rules: EligibilityRules | None = None,
        *,
        month_first: bool | None = None,
        prefers_rpps: bool = False,
    ) -> None:
        if rules:
            rules.verify_contests(election)
        self._election, self._rules = election, rules
        self._dates = rules and DateOrder(rules, month_first)
        self._colleges = list(dict.fromkeys(contest.college for contest in election.contests))
        unused = {"college"} if len(election.contests) == 1 and not is_second_round(election) else set()
        has_sections = (len(each.sections) > 1 or ContestName.of(each).section for each in election.contests)
        if not rules and not any(has_sections):
            unused.add("section")
        if not (regime_of(election).has_council_forms or has_known_body(election)):
            unused.add("sex")  # no other election checks the women and men on its lists
        columns = [column for column in ROLL_COLUMNS if column.name not in unused]
        if not (regime_of(election).has_council_forms or (rules and "sex" in rules.headings)):
            # The doctors' sexes serve only for a warning.
            columns = [replace(each, dispensable=True) if each.name == "sex" else each for each in columns]
        self.columns: list[Column] = rules.with_columns(columns) if rules else columns
        if prefers_rpps:
            self.columns = [preferring_rpps(each) if each.holds == "id" else each for each in self.columns]
        self._for_doctors, self._rpps = is_for_doctors(election), RppsNumbers()
        self._labels = rules and LabelCollector(rules, election)
        self.headings: Mapping[str, str] = {}
        self._retired: list[int] = []
        self._sections = Counter[str]()
        self._reads_college = any(column.name == "college" for column in self.columns)
        self._voters: list[RegisteredVoter] = []
        self._excluded: list[Exclusion] = []
        self._lines: dict[str, int] = {}
        self._tested = {column: Counter[str]() for column in (rules.headings if rules else ())}
        self._sexes = Counter[tuple[str, str]]()
        self._read_sex = lru_cache(maxsize=64)(read_sex)  # the column has few values
        self._says_retired = lru_cache(maxsize=64)(says_retired)
        self._last_names: dict[str, str] = {}
        self._slots = lru_cache(1 << 14)(self._slots_by_label)  # most voters have the same as many others
        # With hundreds of contests few voters have, so each name is looked up once, and equal slots share their memory.
        self._contests_of_person = lru_cache(1 << 14)(partial(contests_of_person, election=election))
        self._split_names = lru_cache(1 << 14)(partial(split_names, election=election))
        self._slot = lru_cache(1 << 14)(self._read_slot)

    def lacks_colleges(self, reader: TableReader) -> bool:
        """Tell whether neither the rules nor a column of an opened table say who votes where, although it matters."""
        is_left_open = not self._rules or any(rule.keeps_ballots for rule in self._rules.rules)
        return (
            len(self._colleges) > 1
            and is_left_open
            and not {"contests", "college"} & set(reader.header.positions)
        )

    def add(
        self, line: int, row: Mapping[str, str], *, exact_id: bool = False, is_person: bool = False
    ) -> RegisteredVoter | None:
        """Add a row of cleaned cells by column name; return its voter, or None if a rule excludes the person.

        Ids that differ in letter case are one voter entered twice, unless `exact_id`. A total is refused, unless
        `is_person` says that the reader of people has judged the row. Raises `BadLine`.
        """
        try:
            return self._add(line, row, exact_id=exact_id, is_person=is_person)
        except BadLine as fault:
            if self._rules and self._labels:
                self._labels.add(line, fault, self.headings)
                for other in (
                    self._rules.other_unknown_values(row, but=fault.column)
                    if isinstance(fault, Uncovered)
                    else ()
                ):
                    self._labels.add(line, other, self.headings)
            raise

    def unknown_labels(self) -> list[UnknownLabel]:
        """Return one question for each label that kept rows from being added."""
        return self._labels.result({"section": self._sections, **self._tested}) if self._labels else []

    def is_unknown_label(self, fault: BadLine) -> bool:
        """Tell whether an answer to one of the `unknown_labels` settles a fault."""
        return bool(self._labels and self._labels.cells_of(fault))

    def _add(
        self, line: int, row: Mapping[str, str], *, exact_id: bool, is_person: bool
    ) -> RegisteredVoter | None:
        if not is_person and is_total_row(row):
            raise BadLine("it looks like a total, not a person; leave it out").at("name")
        name = person_name(row)
        tested = self._rules.tested_cells(row) if self._rules else row
        for column, cells in self._tested.items():
            cells[tested.get(column, "")] += 1
        if "section" in row:
            self._sections[row["section"]] += 1
        rule = self._dates.rule_for(name, tested) if self._dates else None
        if self._rules and rule and rule.excludes:
            values = self._rules.describe_values(tested, list(rule.conditions))
            self._excluded.append(
                Exclusion(line, row["voter_id"], name, rule.reason or str(values), rule.line)
            )
            return None
        if "rpps" in row:
            self._rpps.add(line, row["rpps"])
        elif self._for_doctors and not exact_id:
            self._rpps.add(line, row["voter_id"], "voter_id")
        if (
            rule
            and "position" in row
            and "position" not in rule.conditions
            and self._says_retired(row["position"])
        ):
            self._retired.append(line)
        voter_id = self._new_id(line, row, name, exact_id=exact_id)
        self._voters.append(voter := RegisteredVoter(voter_id, name, self._slots_of(row, rule)))
        if first_name := row.get("first_name"):
            self._last_names[voter_id] = name.removeprefix(first_name).strip()
        if "sex" in row:
            sex = self._read_sex(row["sex"])
            for slot in voter.slots:
                self._sexes[slot.contest, sex] += 1
        return voter

    def _new_id(self, line: int, row: Mapping[str, str], name: str, *, exact_id: bool) -> str:
        voter_id = person_id(row, name)
        if (first := self._lines.setdefault(voter_id if exact_id else voter_id.casefold(), line)) != line:
            raise RepeatedId(voter_id, first)
        return voter_id

    def further_faults(
        self, line: int, row: Mapping[str, str], first: BadLine, *, exact_id: bool
    ) -> Iterator[BadLine]:
        """Yield the faults of a refused row that `add` would only raise once the `first` is corrected."""
        rule = None
        if self._rules:
            try:
                rule = self._rules.rule_for(row)
            except BadLine:
                yield from self._rules.other_unknown_values(row, but=first.column)
                if row["voter_id"]:  # somebody who proves to be no elector needs none
                    try:
                        self._new_id(line, row, person_name(row), exact_id=exact_id)
                    except BadLine as fault:
                        yield fault
                return
        if first.column in ("voter_id", "name", "rpps"):
            try:
                self._slots_of(row, rule)
            except BadLine as fault:
                yield fault

    def result(self) -> PreparedRoll:
        """Return the roll of the rows that were added."""
        rules, people = self._rules, max(len(self._voters) + len(self._excluded), _MIN_ROWS_TO_TELL_IDS)
        if self._retired:
            notice(
                "These lines say that the person is retired, but a rule that ignores the position "
                "gives them a vote: {lines}.",
                lines=format_lines(self._retired),
            )
        tested = {column: cells.keys() for column, cells in self._tested.items()}
        if rules and self._voters and (nobody := ", ".join(rules.unmatched_people(tested))):
            notice("The rules name people who are not in the table: {names}.", names=nobody)
        if rules and (near := ", ".join(rules.near_misses(tested))):
            notice(
                "No rule lists these values, although they resemble one that is listed: {values}.",
                values=near,
            )
        # Whatever its heading, a column in which nearly everybody differs identifies them.
        identifying = {column for column, cells in self._tested.items() if len(cells) > 0.9 * people}
        return PreparedRoll(
            Roll(tuple(self._voters)),
            tuple(self._excluded),
            rules and rules.publishable(identifying),
            dict(self._sexes),
            self._dates.doubts if self._dates else (),
            self._last_names,
            unknown_labels=tuple(self.unknown_labels()),
        )

    def _slots_of(self, row: Mapping[str, str], rule: EligibilityRule | None) -> tuple[Slot, ...]:
        granted = rule.ballots if rule and not rule.keeps_ballots else ""
        section = (rule and rule.section) or row.get("section", "")
        college = row.get("college") if self._reads_college else None
        return self._slots(granted, row.get("contests"), college, section, row.get("weight"))

    def _slots_by_label(
        self, granted: str, contests: str | None, college: str | None, section: str, weight: str | None
    ) -> tuple[Slot, ...]:
        """Return `_read_slots`, with the rules' meaning of a section that the voter's contests do not have."""
        try:
            return self._read_slots(granted, contests, college, section, weight)
        except NoneOf as fault:
            if not (meant := self._rules and self._rules.section_for(section)):
                raise
            try:
                return self._read_slots(granted, contests, college, meant, weight)
            except NoneOf:
                raise fault from None

    def _read_slots(
        self, granted: str, contests: str | None, college: str | None, section: str, weight: str | None
    ) -> tuple[Slot, ...]:
        """Return a voter's rights from their rule's ballots or else their own cells; None stands for no such column."""
        if granted:
            items = list(self._granted(granted, section, contests))
        elif contests is not None:
            items = list(self._named(contests, "contests", section))
        elif college is not None:
            items = list(self._named(college, "college", section))
        elif len(self._colleges) == 1:
            items = [(contest, "") for contest in of_own_section(self._election.contests, section)]
        else:
            raise self._unknown_college("")
        slots: dict[str, Slot] = {}
        for contest, item in items:
            if contest.id in slots:
                raise BadLine("contest {contest} appears twice", contest=contest.id).at("contests")
            slots[contest.id] = self._slot(contest.id, item, section, weight)
        return tuple(slots.values())

    def _granted(self, ballots: str, section: str, own: str | None) -> Iterator[tuple[AnyContest, str]]:
        """Yield a rule's contests. The voter's own cell can only add sections and weights to them."""
        election = self._election
        items = {contest.id: item for contest, item in self._named(own, "contests", section)} if own else {}
        for name in split_names(ballots, election):
            family = contest_family(name, election) if items and not section else ()
            contests = [contest for contest in family if contest.id in items]
            if len(contests) != 1 or find_contests(name, election):
                contests = self._contests_of_person(name, section, colleges_first=name != id_from_cell(name))
            yield from ((contest, items.get(contest.id, "")) for contest in contests)

    def _named(self, cell: str, column: str, section: str) -> Iterator[tuple[AnyContest, str]]:
        """Yield each contest that a cell names, with the item `contest[:section[:weight]]` that names it."""
        election, is_college = self._election, column == "college"
        # A college's name may have a colon.
        if is_college and (whole := find_contests(cell, election, colleges_first=True)):
            yield from ((contest, "") for contest in of_own_section(whole, section))
            return
        for item in [item for part in cell.split(";") for item in self._split_names(part)] or [""]:
            name = item.partition(":")[0]
            if not (contests := self._contests_of_person(name, section, colleges_first=is_college)):
                raise (
                    self._unknown_college(cell) if is_college else unknown_contest(name, election).at(column)
                )
            yield from ((contest, item) for contest in contests)

    def _unknown_college(self, cell: str) -> BadLine:
        known = ", ".join(self._colleges)
        return BadLine("{cell!r} is none of the colleges ({known})", cell=cell[:100], known=known).at(
            "college", unknown=cell
        )

    def _read_slot(self, contest_id: str, item: str, section: str, weight: str | None) -> Slot:
        contest = self._election.contest(contest_id)
        if item.count(":") > 2:
            raise BadLine("{item!r} is not contest[:section[:weight]]", item=item).at("contests")
        own_section, own_weight = (part.strip() for part in [*item.split(":"), "", ""][1:3])
        if own_weight and weight and whole_number(own_weight) != whole_number(weight):
            raise BadLine("{item!r} disagrees with the weight column", item=item).at("weight")
        text = own_weight or ("1" if weight is None else weight)
        if not 1 <= (votes := whole_number(text) or 0) <= MAX_WEIGHT:
            raise BadLine(
                "the weight {weight!r} is not a number from 1 to {most}", weight=text, most=MAX_WEIGHT
            ).at("weight")
        if votes > 1 and any(question.ranked for question in contest.questions):  # QST-5
            raise BadLine(
                "“{title}” has a ranking, so every voter must have exactly one vote", title=contest.title
            ).at("weight", unknown=contest.id)
        if votes > 1 and self._election.paper:  # PAP-1
            raise BadLine("with paper voting, every voter must have exactly one vote").at(
                "weight", unknown=contest.id
            )
        section = find_section(own_section or (section if len(contest.sections) > 1 else ""), contest)
        return Slot(contest.id, section, self._election.unit_of(contest.id, section).id, votes)

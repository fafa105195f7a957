# SPDX-License-Identifier: GPL-3.0-or-later
"""Eligibility rules: a table that says, from a person's category and position, which ballots they have.

Spec: BOX-1
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, replace
from functools import lru_cache
from importlib.resources import files
from typing import Final, Self

from evote._core.encoding.csv_writing import write_table
from evote._core.manifest.contests import title_with_college
from evote._core.manifest.model import Election
from evote.office.readers.body_names import ContestName
from evote.office.readers.contest_names import (
    contest_family,
    find_contests,
    id_from_cell,
    split_names,
    unknown_contest,
)
from evote.office.readers.roll.columns import ROLL_COLUMNS
from evote.office.readers.roll.rule_conditions import ANY, Condition, value_key
from evote.office.readers.table_input import Table, table_reader
from evote.phrases import Joined, Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.cell_text_cleaning import clean_cell
from evote.storage.tables.common_columns import EMAIL, PHONE
from evote.storage.tables.header import Column, Header, heading_key, heading_words
from evote.storage.tables.row_errors import BadLine, Faults

MAX_RULES_BYTES: Final = 4 << 20
"""The size limit of a table of eligibility rules."""
RULES_FILE: Final = "eligibility.csv"
_MEANS: Final = " = "
_MAX_RULES: Final = 2000
_OUTCOME: Final = (
    Column("ballots", ("contests", "contest", "scrutin", "collège", "collèges", "scrutins")),
    Column("section", optional=True),
    Column("reason", ("raison", "motif"), optional=True),
)
_OF_A_PERSON: Final = {column.name: column for column in (*ROLL_COLUMNS, EMAIL, PHONE)}
_STEM: Final = 4  # letters that «stage» and «stagiaire» share
_NOT_CONDITIONS: Final = Phrase(
    "the columns Section and Reason are no conditions, so test yours under another heading"
)
_COMMENT: Final = re.compile("(comment|commentaire|note|remark|remarque|observation)s?")
_NONE: Final = frozenset({"aucun", "non", "non electeur", "none", "no", "not an elector"})
_ALL: Final = frozenset({"tous", "oui", "all", "yes"})
_SYNONYMS: Final = (
    "category|status|categorie( professionnelle| socio ?professionnelle)?|statut|csp",
    "position( administrative| statutaire)?|situation( administrative)?",
    "(quotite|taux)( de)? (mise a disposition|mad)",
    "(organisme|employeur|structure)( d)? accueil",
)
_PERSONAL: Final = re.compile(
    "voter_id|(first_)?name|email|phone|nom-(marital|de-jeune-fille)"
    "|(salarie|agent|adherent|collaborateur)e?|matr.*|n|nir|login"
)


class Uncovered(BadLine):
    """An error for a person whom no rule covers. `labels` has their values, by column, if a rule could list them."""

    labels: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class EligibilityRule:
    """One line of a table of eligibility rules.

    Attributes:
        conditions: Column name -> what the person's cell must be, as written.
        ballots: Contests or colleges as written, or a word for none or for all.
        section: The section in which these electors vote, if the rule sets it.
        reason: The organiser's explanation.
    """

    line: int
    conditions: Mapping[str, str]
    ballots: str
    section: str = ""
    reason: str = ""

    @property
    def excludes(self) -> bool:
        """Whether those to whom it applies are not electors."""
        return heading_words(self.ballots) in _NONE

    @property
    def keeps_ballots(self) -> bool:
        """Whether it only admits people, and leaves their ballots to their own row."""
        return heading_words(self.ballots) in _ALL

    @property
    def is_personal(self) -> bool:
        """Whether it names individuals, and so must not be published."""
        return any(_PERSONAL.fullmatch(name) and cell != ANY for name, cell in self.conditions.items())

    def ballot_titles(self, election: Election) -> list[str]:
        """Return the titles of the contests that it gives; for one contest per section, what their titles share."""
        titles = []
        for name in split_names(self.ballots, election):
            if contests := find_contests(name, election, colleges_first=name != id_from_cell(name)):
                titles += [title_with_college(contest.title, contest.college, " – ") for contest in contests]
            elif family := contest_family(name, election):
                shared = (
                    word
                    for word in family[0].body.split()
                    if all(word in other.body.split() for other in family)
                )
                titles.append(" ".join(shared).strip(" ,–-") or name)
        return titles


class EligibilityRules:
    """A table of eligibility rules. The first rule whose conditions all hold decides.

    Attributes:
        headings: Column name -> the heading under which the rules test it.
        rules: In the table's order.
        section_labels: An export's label, such as a speciality -> the section that it means.
        main_columns: The names of the columns that are tested by every rule that gives a ballot.
        date_columns: The names of the columns that are compared with a date.
        own_columns: Column name -> the name of a further column, which is tested instead if the roll has both, as it
            may have «Nom de naissance» beside the «Nom d'usage» under which people are shown.
    """

    def __init__(
        self,
        headings: Mapping[str, str],
        rules: Sequence[EligibilityRule],
        section_labels: Mapping[str, str] | None = None,
    ) -> None:
        self.headings, self.rules, self.section_labels = headings, rules, section_labels or {}
        self._sections = {value_key(label): section for label, section in self.section_labels.items()}
        self.main_columns = [
            name for name in headings if all(name in rule.conditions or rule.excludes for rule in rules)
        ]
        self._conditions = [
            {
                name: Condition.parse(cell, is_name=bool(_PERSONAL.fullmatch(name)))
                for name, cell in rule.conditions.items()
            }
            for rule in rules
        ]
        self._by_column = {
            name: {rule[name] for rule in self._conditions if name in rule} for name in headings
        }
        self._known = {
            name: {key for condition in self._by_column[name] for key in condition.values}
            for name in headings
        }
        self._has_catch_all = any(not rule.conditions for rule in rules[-1:])
        for name in headings:  # an exception for one person need not list all the others
            if self._has_catch_all or _PERSONAL.fullmatch(name):
                self._known[name].add(ANY)
        self.date_columns = [
            name for name in headings if any(each.has_dates for each in self._by_column[name])
        ]
        self.own_columns = {
            name: f"rule_{name}"
            for name, heading in headings.items()
            if name in _OF_A_PERSON.keys() - {"college", "sex"}
            and heading_key(heading) not in map(heading_key, (name, *_OF_A_PERSON[name].also[-1:]))
        }
        self._holds = lru_cache(1 << 16)(self._test)  # a roll has few distinct values
        self._decide = lru_cache(1 << 12)(self._first_rule)

    @classmethod
    def read(cls, table: Table, election: Election | None = None) -> Self:
        """Read a table of rules, or raise a `ParameterError` that names its bad lines (BOX-1).

        With the `election`, the same refusal also names the lines that `verify_contests` would.
        """
        faults = _faults()
        reader = table_reader(table, MAX_RULES_BYTES)
        rows, header = reader.open(_OUTCOME, faults, MAX_RULES_BYTES), reader.header
        reader.verify_encoding(faults, has_option=False)
        if reader.is_unclear:
            reader.verify_header(faults)
        places, rules = _condition_places(header, faults), []
        sections: dict[str, str] = {}
        for line, cells in rows:
            with faults.on_line(line):
                if meaning := _read_section_label(cells, header, places):
                    sections |= meaning
                else:
                    rules.append(_read_rule(line, cells, header, places, faults))
            if len(rules) + len(sections) > _MAX_RULES:
                raise faults.error(Phrase("it has more than {most} rules", most=_MAX_RULES))
        _find_contradictions(rules, faults)
        if election:
            _find_unknown_contests(rules, election, faults)
        faults.refuse_if_any()
        if not rules:
            raise faults.error(Phrase("it has no rule"))
        used = {name for rule in rules for name in rule.conditions}
        return cls(
            {name: header.headings[place] for name, place in places.items() if name in used}, rules, sections
        )

    @classmethod
    def of_cspm_2024(cls) -> Self:
        """Return the rules of the template `cspm-2024`: the annex of that election's voter guide."""
        return cls.read(files("evote.office.readers.roll").joinpath("cspm-2024-eligibility.csv").read_bytes())

    def to_csv(self) -> bytes:
        """Return the rules as a table for a French spreadsheet, each on its own line number, for `read`."""
        by_line = {
            rule.line: [
                *(rule.conditions.get(name, "") for name in self.headings),
                rule.ballots,
                rule.section,
                rule.reason,
            ]
            for rule in self.rules
        }
        rows = [by_line.get(line, []) for line in range(2, max(by_line) + 1)]
        rows += (
            [*[""] * len(self.headings), "", _MEANS.join(pair), ""] for pair in self.section_labels.items()
        )
        return write_table(
            [[*self.headings.values(), "Scrutins", "Section", "Motif"], *rows], separator=";", mark=True
        )

    def verify_contests(self, election: Election) -> None:
        """Raise `ParameterError` if a rule names a contest or a college that the election lacks (BOX-1)."""
        faults = _faults()
        _find_unknown_contests(self.rules, election, faults)
        faults.refuse_if_any()

    def with_columns(self, columns: Sequence[Column]) -> list[Column]:
        """Return a roll's columns, with those that the rules test.

        One that only refines some rules, such as a share of time, is not required until such a rule applies.
        """
        found = {column.name: column for column in columns}
        if not any(rule.keeps_ballots for rule in self.rules):
            found.pop("college", None)
        for name, heading in self.headings.items():
            synonyms = tuple(
                pattern for pattern in _SYNONYMS if re.fullmatch(pattern, heading_words(heading))
            )
            column = found.get(name) or Column(name, similar=synonyms)
            is_required = all(name in rule for rule in self._conditions) or [name] in map(
                list, self._conditions
            )
            is_optional = not is_required and name != "name"
            if own := self.own_columns.get(name):
                # Matched last and by pattern, the rule's heading takes no column from the roll.
                found[name] = found.get(name, _OF_A_PERSON[name])
                found[own] = Column(own, optional=True, similar=(" ?".join(heading_key(heading)),))
                if name not in ("email", "phone"):  # several addresses may be in doubt
                    found[name] = replace(found[name], optional=is_optional)
            else:
                found[name] = replace(column, also=(*column.also, heading), optional=is_optional)
        return list(found.values())

    def tested_cells(self, row: Mapping[str, str]) -> Mapping[str, str]:
        """Return a row with the cells of `own_columns` in place of those that they stand beside."""
        own = {name: row[column] for name, column in self.own_columns.items() if column in row}
        return {**row, **own} if own else row

    def rule_for(self, row: Mapping[str, str]) -> EligibilityRule:
        """Return the rule that decides on a person, given their cells by column name; raise `BadLine` if none does."""
        return self._decide(*map(self.tested_cells(row).get, self.headings))

    def section_for(self, label: str) -> str:
        """Return the section that a label means under `section_labels`, or ""."""
        return self._sections.get(value_key(label), "")

    def _first_rule(self, *cells: str | None) -> EligibilityRule:
        row = {name: cell for name, cell in zip(self.headings, cells, strict=True) if cell is not None}
        for rule, conditions in zip(self.rules, self._conditions, strict=True):
            unknown = []
            for name, condition in conditions.items():
                if (holds := self._holds(name, condition, row[name]) if name in row else None) is False:
                    break
                unknown += [name] * (holds is None)
            else:
                if unknown:
                    raise self._uncovered(row, unknown[:1])
                return rule
        raise self._uncovered(row, [name for name in self.headings if name in row] or list(self.headings))

    def unmatched_people(self, cells: Mapping[str, AbstractSet[str]]) -> Iterator[str]:
        """Yield the ids and names in the rules that nobody has, given the roll's distinct cells by column."""
        for name in filter(_PERSONAL.fullmatch, self.headings):
            yield from sorted(
                self._known[name] - {ANY, "", *(value_key(cell, is_name=True) for cell in cells[name])}
            )

    def near_misses(self, cells: Mapping[str, AbstractSet[str]]) -> list[str]:
        """Return some values that are left to a last rule without conditions, but begin like a listed one."""
        found = []
        for name, known in self._known.items() if self._has_catch_all else ():
            stems = {key[:_STEM] for key in known if key[:_STEM].isalpha()}
            if stems and not _PERSONAL.fullmatch(name):
                keys = ((cell, value_key(cell)) for cell in cells[name])
                found += [cell[:100] for cell, key in keys if key not in known and key[:_STEM] in stems]
        return sorted(found)[:30]

    def publishable(self, identifying: AbstractSet[str]) -> Self | None:
        """Return the rules that name no individual, if any. `identifying` has further columns whose values do."""
        rules = [
            rule
            for rule, conditions in zip(self.rules, self._conditions, strict=True)
            if not rule.is_personal
            and not any(conditions[name].values - {ANY, ""} for name in conditions.keys() & identifying)
        ]
        return type(self)(self.headings, rules, self.section_labels) if rules else None

    def other_unknown_values(self, row: Mapping[str, str], but: str) -> Iterator[BadLine]:
        """Yield a fault for each other column that most rules test, and whose value none of them knows."""
        row = self.tested_cells(row)
        for name in self.headings:
            is_usual = 2 * sum(name in rule for rule in self._conditions) > len(self.rules)
            if name == but or name not in row or not is_usual:
                continue
            if all(self._holds(name, each, row[name]) is None for each in self._by_column[name]):
                yield self._uncovered(row, [name])

    def _test(self, name: str, condition: Condition, cell: str) -> bool | None:
        holds = condition.holds(cell, self._known[name])
        if (
            holds is None
            and not condition.ranges
            and any(other.compares(cell) for other in self._by_column[name])
        ):
            return False
        return holds

    def _uncovered(self, row: Mapping[str, str], names: Sequence[str]) -> BadLine:
        if names[0] not in row:
            return BadLine("the rules need the column {heading!r}", heading=self.headings[names[0]]).at(
                names[0], unknown=""
            )
        values = self.describe_values(row, names)
        uncovered = Uncovered("no rule covers {values}", values=values)
        uncovered.labels = self._labels(row, names)
        fault: BadLine = uncovered
        conditions, cell = self._by_column[names[0]], row[names[0]]
        if (
            cell
            and any(other.ranges for other in conditions)
            and not any(other.compares(cell) for other in conditions)
        ):
            fault = BadLine(
                "no rule covers {values}, which is not written like 12, 60% or 31/12/2026", values=values
            )
        elif not cell and len(names) == 1:
            fault = BadLine(
                "no rule covers {values}; write (empty) in the rules for these people", values=values
            )
        return fault.at(names[0], unknown=value_key(str(values)))

    def _labels(self, row: Mapping[str, str], names: Sequence[str]) -> dict[str, str]:
        """Return a person's unknown value, or else their main values if no rule combines those."""
        if len(names) > 1:
            names = [name for name in self.main_columns if name in row]
            if len(names) < 2 or any(
                all(name in rule and self._holds(name, rule[name], row[name]) for name in names)
                for rule in self._conditions
            ):
                return {}
        elif value_key(row[names[0]]) in self._known[names[0]]:
            return {}
        if any(_PERSONAL.fullmatch(name) or each.ranges for name in names for each in self._by_column[name]):
            return {}
        return {name: row[name] for name in names}

    def describe_values(self, row: Mapping[str, str], names: Sequence[str]) -> Phrase:
        """Name a person's values in these columns."""
        return Joined(
            ", ",
            (
                Phrase("{heading} = {value!r}", heading=self.headings[name], value=row[name][:100])
                for name in names
            ),
        )


def _faults() -> Faults:
    return Faults("The eligibility rules are refused: {reason}.", "BOX-1", "rules")


def _find_unknown_contests(rules: Sequence[EligibilityRule], election: Election, faults: Faults) -> None:
    sections = {
        id_from_cell(name)
        for contest in election.contests
        for section in contest.sections
        for name in (section.id, section.name, ContestName.of(contest).section)
    }
    for rule in rules:
        picks_contest = any(contest_family(name, election) for name in split_names(rule.ballots, election))
        if rule.section and not picks_contest and id_from_cell(rule.section) not in sections:
            fault = BadLine(
                "no ballot has the section {section!r}; {advice}",
                section=rule.section,
                advice=_NOT_CONDITIONS,
            )
            faults.add(rule.line, fault)
        for name in () if rule.excludes or rule.keeps_ballots else split_names(rule.ballots, election):
            if not find_contests(name, election) and not contest_family(name, election):
                faults.add(rule.line, unknown_contest(name, election))


def _find_contradictions(rules: Sequence[EligibilityRule], faults: Faults) -> None:
    earlier: dict[object, EligibilityRule] = {}
    for rule in rules:
        first = earlier.setdefault(tuple(rule.conditions.items()), rule)
        if (first.ballots, first.section) != (rule.ballots, rule.section):
            faults.add(
                rule.line,
                BadLine(
                    "it has the conditions of line {first}; {advice}",
                    first=first.line,
                    advice=_NOT_CONDITIONS,
                ),
            )


def _condition_places(header: Header, faults: Faults) -> dict[str, int]:
    """Return the index of each column of conditions, under the name that it has in the roll's rows."""
    places: dict[str, int] = {}
    for place, heading in enumerate(header.headings):
        if (
            place in header.positions.values()
            or not heading_key(heading)
            or _COMMENT.fullmatch(heading_key(heading))
        ):
            continue
        name = next(
            iter(Header(0, [heading], (*ROLL_COLUMNS, EMAIL, PHONE)).positions), id_from_cell(heading)
        )
        if places.setdefault(name, place) != place:
            faults.add(header.line, BadLine("the header has the column {columns} twice", columns=heading))
    return places


def _read_section_label(cells: Sequence[str], header: Header, places: Mapping[str, int]) -> dict[str, str]:
    """Read a line that has only «Cardiologie = Médecine», under Section; return nothing for any other."""
    outcome = header.read(cells, least=0)
    label, _, section = outcome["section"].rpartition(_MEANS)
    is_rule = outcome["ballots"] or any(cell_at(cells, place) for place in places.values())
    return {label: section} if label and not is_rule else {}


def _read_rule(
    line: int, cells: Sequence[str], header: Header, places: Mapping[str, int], faults: Faults
) -> EligibilityRule:
    """Return a line's rule, to be used only if nothing was added to `faults`."""
    outcome = header.read(cells, least=0)
    if not outcome["ballots"].strip(";, "):
        faults.add(line, BadLine("it names no ballot; write 'none' for people who are not electors"))
    if any(cell.strip() and not heading for cell, heading in zip(cells, header.headings, strict=False)):
        faults.add(line, BadLine("it has a value in a column without a heading"))
    written = {name: clean_cell(cells[place]) for name, place in places.items() if place < len(cells)}
    conditions = {name: cell for name, cell in written.items() if cell}
    for cell in conditions.values():
        with faults.on_line(line):
            Condition.parse(cell)
    return EligibilityRule(line, conditions, outcome["ballots"], outcome["section"], outcome["reason"])

# SPDX-License-Identifier: GPL-3.0-or-later
"""The labels of a personnel export that the eligibility rules do not know, and how an answer changes the rules.

Spec: BOX-1
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from evote._core.manifest.model import Election
from evote.errors import ParameterError
from evote.office.readers.roll.eligibility_rules import EligibilityRule, EligibilityRules, Uncovered
from evote.office.readers.roll.rule_conditions import as_listed, listed_values, value_key
from evote.phrases import Joined, Phrase
from evote.storage.tables.row_errors import BadLine, NoneOf

_NO_BALLOT: Final = "aucun"
_NO_ELECTOR: Final = ""
_SECTION: Final = "section"
_RETIRED: Final = re.compile(r"\b(retraitee?|retired)\b")
_STILL_WORKING: Final = re.compile(r"\b(cumul|progressive|non|not)\b")


def says_retired(label: str) -> bool:
    """Tell whether a label says that a person has retired, and no longer works."""
    key = value_key(label)
    return bool(_RETIRED.search(key)) and not _STILL_WORKING.search(key)


@dataclass(frozen=True, slots=True)
class UnknownLabel:
    """A value of the export that no rule knows, or known values that no rule combines: one question.

    Attributes:
        key: Identifies the question, as in a form.
        cells: Column name -> the value, as a rule would list it.
        shown: The values with their headings.
        people: How many people have it.
        line: The first line that it keeps from being read.
        answers: Each possible answer, with its wording. Their order is that of the rules: none is proposed.
        is_section: Whether it stands for a section, and not for a value in a rule's condition.
        synonyms: The groups of answers that every rule treats alike.
    """

    key: str
    cells: Mapping[str, str]
    shown: Phrase
    people: int
    line: int
    answers: Mapping[str, Phrase]
    is_section: bool
    synonyms: Sequence[Sequence[str]] = ()

    @property
    def choices(self) -> dict[str, Phrase]:
        """The answers for a menu, in which synonyms share one entry."""
        choices = dict(self.answers)
        for first, *others in self.synonyms:
            choices = {answer: text for answer, text in choices.items() if answer not in others}
            choices[first] = Phrase("{name}", name=", ".join([first, *others]))
        return choices

    @property
    def summary(self) -> Phrase:
        """The label and its number of people, in one line."""
        return Phrase(
            "{label} ({number:,} person, line {line})",
            "{label} ({number:,} people, such as line {line})",
            self.people,
            label=self.shown,
            line=str(self.line),
        )

    @property
    def question(self) -> Phrase:
        """What to ask the organiser."""
        if len(self.cells) > 1:
            return Phrase(
                "{label}: no rule covers this case. Which ballots does it give?", label=self.summary
            )
        return Phrase("{label}: which known value does it mean?", label=self.summary)

    def answered(self, rules: EligibilityRules, answer: str) -> EligibilityRules:
        """Return the rules with one of the `answers` written into them."""
        (column, label), *others = self.cells.items()
        lines, sections = list(rules.rules), dict(rules.section_labels)
        if self.is_section:
            sections[label] = answer
        elif others or (answer == _NO_ELECTOR and column in rules.main_columns):
            lines.append(EligibilityRule(lines[-1].line + 1, self.cells, answer or _NO_BALLOT))
        elif answer == _NO_ELECTOR:
            lines = list(_with_exclusion(lines, column, label))
        else:  # in every rule, so that the exclusions of the known value apply too
            lines = [_with_synonym(rule, column, label, answer) for rule in lines]
        return EligibilityRules(rules.headings, lines, sections)


def _with_synonym(rule: EligibilityRule, column: str, label: str, known: str) -> EligibilityRule:
    cell = rule.conditions.get(column, "")
    if value_key(known) not in listed_values(cell):
        return rule
    return replace(rule, conditions={**rule.conditions, column: f"{cell}; {label}"})


def _with_exclusion(rules: Sequence[EligibilityRule], column: str, label: str) -> Iterator[EligibilityRule]:
    """Exclude a label wherever its column is tested. A last rule would come after those that ignore the column."""
    added: list[dict[str, str]] = []
    for rule in rules:
        conditions = {**rule.conditions, column: label}
        if column in rule.conditions and conditions not in added:
            yield EligibilityRule(rule.line + len(added), conditions, _NO_BALLOT)
            added.append(conditions)
        yield replace(rule, line=rule.line + len(added))


class UnknownLabelsError(ParameterError):
    """The refusal of a roll that has unknown labels.

    Attributes:
        brief: The same refusal without the labels' lines, for a front end that lists the `labels` itself.
    """

    labels: Sequence[UnknownLabel]
    brief: ParameterError


class LabelCollector:
    """Gathers, from the faults of a table's rows, those that one answer settles for all their lines."""

    def __init__(self, rules: EligibilityRules, election: Election) -> None:
        self._rules, self._election = rules, election
        self._labels: dict[str, UnknownLabel] = {}
        self._lines = Counter[str]()

    def cells_of(self, fault: BadLine) -> dict[str, str]:
        """Return the values to ask about; none if the fault must be corrected in the table or in the rules."""
        cells: Mapping[str, str] = {}
        if isinstance(fault, Uncovered):
            cells = fault.labels
        elif isinstance(fault, NoneOf) and fault.unknown and not self._rules.section_for(fault.unknown):
            cells = {_SECTION: fault.unknown}
        listed = {column: as_listed(cell) for column, cell in cells.items()}
        return listed if all(listed.values()) else {}

    def add(self, line: int, fault: BadLine, headings: Mapping[str, str]) -> None:
        """Note one fault of a line, given the file's headings by column name."""
        if not (cells := self.cells_of(fault)):
            return
        key = ";".join(f"{column}={value_key(cell)}" for column, cell in cells.items())
        self._lines[key] += 1
        if key in self._labels:
            return
        if isinstance(fault, NoneOf):
            answers, synonyms = {name: Phrase("{name}", name=name) for name in fault.choices}, []
        else:
            answers = self._answers(cells)
            synonyms = self._synonyms(cells, answers)
        shown = Joined(
            ", ",
            [
                Phrase("{heading} = {value!r}", heading=self._heading(column, headings), value=cell[:100])
                for column, cell in cells.items()
            ],
        )
        self._labels[key] = UnknownLabel(
            key, cells, shown, 0, line, answers, isinstance(fault, NoneOf), synonyms
        )

    def _synonyms(self, cells: Mapping[str, str], answers: Mapping[str, Phrase]) -> list[list[str]]:
        """Group the known values by the rules that list them: answers of one group change the rules in the same way."""
        column, *others = cells
        listed = [listed_values(rule.conditions.get(column, "")) for rule in self._rules.rules]
        groups: dict[tuple[bool, ...], list[str]] = {}
        for answer in () if others else answers:
            rules = tuple(value_key(answer) in values for values in listed)
            if any(rules):
                groups.setdefault(rules, []).append(answer)
        return list(groups.values())

    def _heading(self, column: str, headings: Mapping[str, str]) -> str | Phrase:
        own = headings.get(self._rules.own_columns.get(column, column)) or headings.get(column)
        return own or self._rules.headings.get(column) or Phrase("Section")

    def _answers(self, cells: Mapping[str, str]) -> dict[str, Phrase]:
        (column, label), *others = cells.items()
        values: dict[str, str] = {}
        answers: dict[str, Phrase] = {}
        for rule in self._rules.rules:
            listed = listed_values(rule.conditions.get(column, ""))
            if not others:
                values |= {key: value for key, value in listed.items() if key not in values}
            elif value_key(label) in listed and not (rule.excludes or rule.section):
                answers[rule.ballots] = Joined("; ", rule.ballot_titles(self._election) or [rule.ballots])
        answers |= {value: Phrase("{name}", name=value) for value in values.values()}
        if any(map(says_retired, cells.values())):  # no slip in a menu may enrol them
            answers = {answer: words for answer, words in answers.items() if says_retired(answer)}
        return answers | {_NO_ELECTOR: Phrase("Not an elector")}

    def result(self, people: Mapping[str, Mapping[str, int]]) -> list[UnknownLabel]:
        """Return the questions, column by column, given the number of people by column and cell."""
        if not self._labels:
            return []
        # A label's people include those whose line stops at another fault.
        totals = Counter[str]()
        for column, cells in people.items():
            for cell, number in cells.items():
                totals[f"{column}={value_key(cell)}"] += number
        labels = [replace(each, people=totals[key] or self._lines[key]) for key, each in self._labels.items()]
        return sorted(labels, key=lambda label: (len(label.cells), list(label.cells), -label.people))

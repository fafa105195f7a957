# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the dates that eligibility rules compare have the day or the month first, and for whom that matters."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from evote.office.readers.roll.eligibility_rules import EligibilityRule, EligibilityRules
from evote.storage.tables.row_errors import BadLine

_NUMERIC: Final = re.compile(r"([0-9]{1,2})[-/. ]+([0-9]{1,2})[-/. ]+([0-9]{2,4}\b.*)")
_MONTHS: Final = 12


class DateOrder:
    """Applies rules to rows. If `month_first` is None, dates are read day first and the other reading is compared."""

    def __init__(self, rules: EligibilityRules, month_first: bool | None) -> None:
        self._rules, self._month_first = rules, month_first
        self._unproven = set() if month_first is False else set(rules.date_columns)
        self._doubts: list[tuple[str, Mapping[str, str]]] = []

    def rule_for(self, name: str, row: Mapping[str, str]) -> EligibilityRule:
        """Return the rule that decides on a person, or raise `BadLine`."""
        swapped = {}
        for column in sorted(self._unproven):
            if found := _NUMERIC.fullmatch(row.get(column, "")):
                if int(found[1]) <= _MONTHS:
                    swapped[column] = f"{found[2]}/{found[1]}/{found[3]}"
                elif self._month_first:
                    raise BadLine("the date {cell!r} cannot have the month first", cell=found[0][:60]).at(
                        column
                    )
                else:
                    self._unproven.remove(column)
        if self._month_first:
            return self._rules.rule_for({**row, **swapped})
        if swapped and self._outcome(row) != self._outcome({**row, **swapped}):
            self._doubts.append((f"{name} ({', '.join(row[column] for column in swapped)})", swapped))
        return self._rules.rule_for(row)

    def _outcome(self, row: Mapping[str, str]) -> tuple[str, ...] | None:
        try:
            rule = self._rules.rule_for(row)
        except BadLine:
            return None
        return () if rule.excludes else (rule.ballots, rule.section)

    @property
    def doubts(self) -> tuple[str, ...]:
        """Those whose ballots depend on an order that no date of the column proves, each with their dates."""
        return tuple(person for person, columns in self._doubts if not self._unproven.isdisjoint(columns))

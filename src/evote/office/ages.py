# SPDX-License-Identifier: GPL-3.0-or-later
"""Converting candidates' ages to age ranks; dates of birth never leave this module.

Spec: MAN-16
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date

from evote.clock import Clock, system_clock
from evote.manifest import Question
from evote.notices import notice
from evote.phrases import Phrase
from evote.tables import BadLine, Faults, whole_number
from evote.tables.dates import date_of_birth

Age = int | date | None


class Ages:
    """The age column of one file, by line number. All its dates are read in the same format."""

    def __init__(self, cells: Mapping[int, str], faults: Faults, clock: Clock = system_clock) -> None:
        self._faults = faults
        french = {line: date_of_birth(cell, clock=clock) for line, cell in cells.items()}
        american = {line: date_of_birth(cell, month_first=True, clock=clock) for line, cell in cells.items()}
        day_first = [line for line in cells if french[line] and not american[line]]
        month_first = [line for line in cells if american[line] and not french[line]]
        if day_first and month_first:
            faults.add(
                month_first[0],
                BadLine(
                    "this date has the month first, but line {line} has the day first; use one format",
                    line=day_first[0],
                ),
            )
        elif not day_first and _ranked(french) != _ranked(american):
            notice(
                "Dates were read as {form}. If that is wrong, write them like 1964-05-31 and import them again.",
                form=Phrase("month/day/year") if month_first else Phrase("day/month/year"),
            )
        dates = american if month_first else french
        self._ages: dict[int, Age] = {
            line: dates[line] or french[line] or whole_number(cell) for line, cell in cells.items()
        }
        for line, cell in cells.items():
            if cell and not self._ages[line]:
                faults.add(
                    line,
                    BadLine(
                        "{age!r} is neither an age rank (1 is the oldest) nor a date of birth like "
                        "1964-05-31 or 31/05/1964",
                        age=cell,
                    ),
                )

    def ranks(self, name: str, question: Question, lines: Sequence[int]) -> dict[int, int]:
        """Return the age rank of each candidate of a question, by line.

        Raises:
            ParameterError: Ranks and dates are mixed, a rank is invalid, or the ages cannot break a tie as required.
        """
        ages, matters = (
            {line: self._ages[line] for line in sorted(lines)},
            "oldest-candidate" in question.tie_rule,
        )
        first, seen = min(lines), dict[Age, int]()
        if matters and not any(ages.values()):
            self._faults.add(
                first, BadLine("the tie rule of {contest} needs ages, but none are given", contest=name)
            )
        for line, age in ages.items():
            if isinstance(age, int) and age > len(ages):
                fault = BadLine(
                    "{age} is not an age rank among {number} candidates; give ranks (1 is the oldest) or "
                    "full dates of birth",
                    age=str(age),
                    number=len(ages),
                )
            elif type(age) is not type(ages[first]):
                fault = BadLine(
                    "give all candidates of {contest} an age rank, or all a date of birth, as on line {line}",
                    contest=name,
                    line=first,
                )
            elif age and seen.setdefault(age, line) != line and (matters or isinstance(age, int)):
                fault = BadLine("the same age as on line {line}; give distinct age ranks", line=seen[age])
            else:
                continue
            self._faults.add(line, fault)
        self._faults.refuse_if_any()
        return _ranked(ages)


def _ranked(ages: Mapping[int, Age]) -> dict[int, int]:
    """Rank lines from oldest to youngest; equal ages keep their order in the file."""
    days = {line: age.toordinal() if isinstance(age, date) else age or 0 for line, age in ages.items()}
    return {line: rank for rank, line in enumerate(sorted(days, key=days.__getitem__), 1)}

# SPDX-License-Identifier: GPL-3.0-or-later
"""Converting candidates' ages to age ranks; dates of birth never leave this module.

Spec: MAN-16
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from itertools import count

from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.ballot_options import Option
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import uses_ages
from evote._internal.clock import Clock, system_clock
from evote.notices import notice
from evote.phrases import Phrase
from evote.storage.tables.birth_date_parsing import parse_birth_date
from evote.storage.tables.cell_text_cleaning import whole_number
from evote.storage.tables.row_errors import BadLine, Faults

Age = int | date | None


class AgeColumn:
    """The candidates' ages in an imported file, as dates of birth or age ranks, by line number.

    All the dates are read in the same format. `tie_ranks` has the ranks that stand beside dates, by line number;
    they order the people who were born on the same day.
    """

    def __init__(
        self,
        cells: Mapping[int, str],
        faults: Faults,
        clock: Clock = system_clock,
        tie_ranks: Mapping[int, str] | None = None,
    ) -> None:
        self._faults = faults
        self._tie_ranks = {line: whole_number(cell) or 0 for line, cell in (tie_ranks or {}).items()}
        self._unreadable: set[int] = set()
        french = {line: parse_birth_date(cell, clock=clock) for line, cell in cells.items()}
        american = {
            line: parse_birth_date(cell, month_first=True, clock=clock) for line, cell in cells.items()
        }
        day_first = [line for line in cells if french[line] and not american[line]]
        month_first = [line for line in cells if american[line] and not french[line]]
        if day_first and month_first:
            fault = BadLine(
                "this date has the month first, but line {line} has the day first; use one format",
                line=day_first[0],
            )
            faults.add(month_first[0], fault)
        elif not day_first and _rank_by_age(french) != _rank_by_age(american):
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
                fault = BadLine(
                    "{age!r} is neither an age rank (1 is the oldest) nor a date of birth like "
                    "1964-05-31 or 31/05/1964",
                    age=cell,
                )
                self._unreadable.add(line)
                faults.add(line, fault)

    def given_ranks(self, lines: Iterable[int]) -> dict[int, int]:
        """Return the candidates' age ranks (1 is the oldest) written on these lines, skipping dates of birth."""
        return {line: age for line in lines if isinstance(age := self._ages[line], int)}

    def _known(self, ranks: Mapping[int, int]) -> dict[int, int]:
        """Leave out the lines without an age, and those whose equal dates only the file's order tells apart."""
        equals = defaultdict[Age, list[int]](list)
        for line in ranks:
            equals[self._ages[line]].append(line)
        return {
            line: ranks[line]
            for age, same in equals.items()
            if age and (len(same) == 1 or self._have_tie_ranks(same))
            for line in same
        }

    def _have_tie_ranks(self, lines: Sequence[int]) -> bool:
        return len({self._tie_ranks.get(line, 0) for line in lines} - {0}) == len(lines)

    def ranks(self, name: str, question: Question, lines: Sequence[int], others: int = 0) -> dict[int, int]:
        """Rank one question's imported candidates by age, 1 being the oldest, and return the ranks by line number.

        `others` is the number of its candidates who are not in the file. A line whose rank is not known is left out.

        Raises:
            ParameterError: Ranks and dates are mixed, a rank is invalid, or the ages cannot break a tie as required.
        """
        ranks = self.check(name, question, lines, others)
        self._faults.refuse_if_any()
        return ranks

    def check(self, name: str, question: Question, lines: Sequence[int], others: int = 0) -> dict[int, int]:
        """Like `ranks`, but only add to the faults, so that one refusal can name those of every question."""
        ages = {line: self._ages[line] for line in sorted(lines) if line not in self._unreadable}
        matters = uses_ages(question.tie_rule)
        # The lines at fault are those that differ from most.
        kinds = Counter[type](type(age) for age in ages.values() if age)
        usual = next(
            (line for line, age in ages.items() if kinds[type(age)] == max(kinds.values(), default=0)), 0
        )
        equals = defaultdict[Age, list[int]](list)
        for line, age in ages.items():
            if isinstance(age, int) and age > len(lines) + others:
                fault = BadLine(
                    "{age} is not an age rank among {number} candidates; give ranks (1 is the oldest) or "
                    "full dates of birth",
                    age=str(age),
                    number=len(lines) + others,
                )
            elif type(age) is not type(ages[usual]):
                fault = BadLine(
                    "give all candidates of {contest} an age rank, or all a date of birth, as on line {line}",
                    contest=name,
                    line=usual,
                )
            else:
                equals[age].append(line)
                continue
            self._faults.add(line, fault)
        for age, same in equals.items():
            if isinstance(age, int) or (age and matters):
                self._check_equals(same, are_dates=isinstance(age, date))
        return self._known(_rank_by_age({line: self._ages[line] for line in sorted(lines)}, self._tie_ranks))

    def _check_equals(self, lines: Sequence[int], *, are_dates: bool) -> None:
        """Add a fault for people of the same age, unless each has a date and a different rank beside it."""
        if are_dates and self._have_tie_ranks(lines):
            return
        for line in lines[1:]:
            fault = BadLine(
                "the same date of birth as on line {line}; beside each of them, give a rank in a column 'Age rank' "
                "(1 is the oldest)"
                if are_dates
                else "the same age as on line {line}; give distinct age ranks",
                line=lines[0],
            )
            self._faults.add(line, fault)


def rank_together(
    name: str,
    question: Question,
    kept: Sequence[Option],
    people: Mapping[int, str],
    ranks: Mapping[int, int],
    given: Mapping[int, int],
) -> tuple[dict[int, int], list[Option]]:
    """Merge newly imported candidates into the age ranking of the candidates who stay on the ballot.

    For those who stay, only ranks are known: their dates of birth were not kept.

    Args:
        people: The file's candidates, by line.
        ranks: Their ranks among themselves.
        given: Their ranks among all candidates, if the file gives these.

    Returns:
        Their ranks among all candidates, where these are known, and the kept lists with their new ranks.
    """
    everybody = [candidate for option in question.options for candidate in option.candidates]
    before = {name_key(candidate.name): candidate.age_rank for candidate in everybody if candidate.age_rank}
    others = [candidate for option in kept for candidate in option.candidates]
    staying = sorted(candidate.age_rank for candidate in others if candidate.age_rank)
    if staying and len(staying) < len(others):
        found = {}  # a rank among all cannot be placed among some
    elif given:
        found = dict(given)
    elif len(staying) < len(others):
        found = {}
    else:
        earlier = {line: before[key] for line in ranks if (key := name_key(people[line])) in before}
        found = _placed_by_date(ranks, earlier, staying)
    unplaced = [who for line, who in people.items() if line in ranks and line not in found]
    if unplaced and uses_ages(question.tie_rule):
        notice(
            "In {contest} a tie goes by age, but the dates of birth of the lists that stay were not kept. Before "
            "sealing, import these candidates again with their age ranks among all {number} (1 is the oldest), or "
            "all lists with dates of birth: {names}.",
            contest=name,
            number=len(others) + len(people),
            names=", ".join(unplaced),
        )
    taken = set(found.values())
    free = dict(zip(staying, (rank for rank in count(1) if rank not in taken), strict=False))
    return found, [
        option.replace(
            candidates=[
                candidate.replace(age_rank=free.get(candidate.age_order)) for candidate in option.candidates
            ]
        )
        for option in kept
    ]


def _placed_by_date(
    ranks: Mapping[int, int], earlier: Mapping[int, int], staying: Sequence[int]
) -> dict[int, int]:
    """Rank the file's candidates among those who stay, by the `earlier` ranks of those who were on the ballot.

    A newcomer is left out if somebody who stays may be either older or younger.
    """
    by_age = sorted(ranks, key=ranks.__getitem__)
    older = {line: sum(rank < own for rank in staying) for line, own in earlier.items()}
    found: dict[int, int] = {}
    for place, line in enumerate(by_age):
        least = max((older[each] for each in by_age[: place + 1] if each in older), default=0)
        most = min((older[each] for each in by_age[place:] if each in older), default=len(staying))
        if least == most:
            found[line] = len(found) + 1 + least
    return found


def _rank_by_age(ages: Mapping[int, Age], tie_ranks: Mapping[int, int] | None = None) -> dict[int, int]:
    """Map each candidate's line to their age rank, 1 being the oldest; equal ages go by `tie_ranks`, or file order."""
    days = {
        line: (age.toordinal() if isinstance(age, date) else age or 0, (tie_ranks or {}).get(line, 0))
        for line, age in ages.items()
    }
    return {line: rank for rank, line in enumerate(sorted(days, key=days.__getitem__), 1)}

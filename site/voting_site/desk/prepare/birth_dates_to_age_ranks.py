# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts candidates' dates of birth into age ranks for tie-breaking. Only the ranks are published."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import NamedTuple

from django.utils.translation import gettext as _

from evote._core.manifest.result_rules import uses_ages
from evote.errors import ParameterError
from evote.manifest import Question
from evote.office.readers.candidates.ages import AgeColumn
from evote.storage.tables.birth_date_parsing import parse_birth_date
from evote.storage.tables.cell_text_cleaning import whole_number
from voting_site.desk.prepare.ballot_form import OLDEST, QuestionForm
from voting_site.form_validation import FaultsByLine, FormError, translated


class CandidateAge(NamedTuple):
    """A candidate's name and age as typed into the form field `field_id`, for breaking ties by age.

    `age` is a date of birth, or a rank from 1 for the oldest.
    """

    field_id: str
    name: str
    age: str


def is_age(text: str) -> bool:
    """Tell whether a text can give a candidate's age: a rank in order of age, or a possible date of birth."""
    return bool(whole_number(text) or parse_birth_date(text) or parse_birth_date(text, month_first=True))


def typed_dates(questions: Sequence[QuestionForm]) -> dict[str, str]:
    """Return the dates of birth that break ties in a valid form, in ISO format by name; "" for namesakes."""
    found: dict[str, str] = {}
    for question in (question for question in questions if question.uses_ages and question.has_people):
        people = question.people_in("\n".join([question.lines, *(entry.people for entry in question.parts)]))
        month_first = any(
            parse_birth_date(age, month_first=True) and not parse_birth_date(age) for _name, age in people
        )
        for name, age in people:
            if day := parse_birth_date(age, month_first=month_first):
                found[name] = str(day) if found.get(name, str(day)) == str(day) else ""
    return found


def age_ranks(old: Question, everybody: Sequence[CandidateAge], born: Mapping[str, str]) -> list[int]:
    """Return the candidates' ranks by age, from 1 for the oldest, for breaking ties.

    Candidates without a valid age are left out; the caller reports them. `born` has the dates that were kept.
    """
    people = dict(enumerate((candidate for candidate in everybody if is_age(candidate.age)), 1))
    saved = {
        each.name: each.age_rank for option in old.options for each in option.candidates if each.age_rank
    }
    ranks = {line: whole_number(candidate.age) or 0 for line, candidate in people.items()}
    staying = {
        line
        for line, candidate in people.items()
        if uses_ages(old.tie_rule) and saved.get(candidate.name) == ranks[line]
    }
    dated = [candidate for candidate in people.values() if not whole_number(candidate.age)]
    if staying and dated:
        by_rank = sorted((line for line in ranks if ranks[line]), key=ranks.__getitem__)
        dates = [born.get(people[line].name, "") for line in by_rank]
        if not all(dates) or dates != sorted(dates):  # the ranks may have been corrected since
            raise _date_among_ranks(dated[0], saved)
        people |= {line: people[line]._replace(age=day) for line, day in zip(by_rank, dates, strict=True)}
        return _ranked_afresh(old, people, len(everybody) - len(people))
    # Somebody may have withdrawn, or be new and have the number of the next younger.
    keys = [(ranks[line], not staying or candidate.name in saved) for line, candidate in people.items()]
    last = max(saved.values(), default=0) + (len(people) - len(staying) if staying else 0)
    if len(set(keys)) == len(keys) and all(1 <= rank <= last for rank in ranks.values()):
        order = {key: rank for rank, key in enumerate(sorted(keys), 1)}
        return [order[key] for key in keys]
    return _ranked_afresh(old, people, len(everybody) - len(people))


def _date_among_ranks(new: CandidateAge, saved: Mapping[str, int]) -> FormError:
    """Return the form error for a candidate given a date of birth when the others have only saved ranks by age.

    A date cannot be compared with a rank.
    """
    words = _(
        "The other dates of birth were not kept, only the order of age: 1 is the oldest. Replace the date of "
        "%(name)s by the number of the next younger candidate, or by %(last)s if nobody is younger; the others are "
        "renumbered for you. Or enter everybody’s date again."
    )
    return FormError(words % {"name": new.name, "last": max(saved.values()) + 1}, new.field_id)


def _ranked_afresh(old: Question, people: Mapping[int, CandidateAge], others: int) -> list[int]:
    """Rank candidates by age from the typed values, ignoring saved ranks; raise a FormError for unrankable ages."""
    faults = FaultsByLine("{reason}", "", "")
    by_age = old.replace(result=old.result.replace(tie_rule=[OLDEST]))
    with suppress(ParameterError):  # they are named below
        ages = AgeColumn({line: candidate.age for line, candidate in people.items()}, faults)
        ranks = ages.ranks(old.title, by_age, list(people), others)
        return [ranks[line] for line in people]
    form_errors = []
    for line, fault in sorted(faults.lines.items()):
        field_id, name, _age = people[line]
        if isinstance(other := fault.phrase.values.get("line"), int):  # the page has no line numbers
            words = _(
                "%(name)s: this age cannot be ranked beside that of %(other)s. Write all dates like 31/05/1964; if two "
                "are the same, give everybody a rank instead, from 1 for the oldest."
            ) % {"name": name, "other": people[other].name}
        else:
            words = _("%(name)s: %(fault)s.") % {"name": name, "fault": translated(fault.phrase)}
        form_errors.append(FormError(words, field_id))
    raise FormError.combine(form_errors)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts candidates' dates of birth into age ranks for tie-breaking. The dates themselves are not stored."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import NamedTuple

from django.utils.translation import gettext as _

from evote.errors import ParameterError
from evote.frontend.tables import AgeColumn, parse_birth_date, whole_number
from evote.manifest import Question
from voting_site.desk.prepare.ballot_form import OLDEST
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


def age_ranks(old: Question, everybody: Sequence[CandidateAge]) -> list[int]:
    """Return the candidates' ranks by age, from 1 for the oldest, for breaking ties.

    Candidates without a valid age are left out; the caller reports them.
    """
    people = dict(enumerate((candidate for candidate in everybody if is_age(candidate.age)), 1))
    saved = {candidate.name: candidate.age_rank for option in old.options for candidate in option.candidates}
    ranks = {line: whole_number(candidate.age) or 0 for line, candidate in people.items()}
    staying = {
        line
        for line, candidate in people.items()
        if OLDEST in old.tie_rule and saved.get(candidate.name) == ranks[line]
    }
    if staying and not all(ranks.values()):
        raise _date_among_ranks(next(people[line] for line in ranks if not ranks[line]), saved)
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

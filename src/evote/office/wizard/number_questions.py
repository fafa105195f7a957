# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking who is who when a roll without ids is imported again."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from evote.office.organiser_api import Office
from evote.office.readers.roll.numbering import NEW, UnclearPerson, same_people
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.setup.voter_numbers import UnclearPeopleError, given_numbers, keep_numbers
from evote.office.wizard.prompts import choose
from evote.phrases import Phrase, printable


def with_earlier_numbers(
    office: Office, prepared: PreparedRoll, answers: Mapping[int, str], *, asks: bool, are_same: bool = False
) -> PreparedRoll:
    """Do as `keep_numbers`. What `answers` leave open is settled by `same_people` if `are_same`, or else asked."""
    if not prepared.numbered:
        return prepared
    given, answers = given_numbers(office.folder, office.voters()), dict(answers)
    while True:
        try:
            return keep_numbers(prepared, given, answers)
        except UnclearPeopleError as error:
            if are_same:
                answers, are_same = same_people(error.unclear) | answers, False
            elif asks:
                answers |= _ask(error.unclear)
            else:
                raise


def _ask(unclear: Sequence[UnclearPerson]) -> dict[int, str]:
    answers = {}
    for line, person, earlier in unclear:
        options = [
            Phrase(
                "The earlier elector {number}: {person}",
                number=printable(number),
                person=printable(old.describe()),
            )
            for number, old in earlier.items()
        ]
        question = Phrase("Who is on line {line}: {person}?", line=line, person=printable(person.describe()))
        answers[line] = [*earlier, NEW][choose(question, [*options, Phrase("A new elector")])]
    return answers

# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the boxes of motions, answers and candidates, in which one line is one item."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace
from functools import partial
from typing import Final

from django.utils.translation import gettext as _

from evote.manifest import Draft
from evote.office.readers.agenda.items import HeadingAmongCandidates, note_unused_ages, read_items
from evote.storage.tables.row_errors import BadLine
from voting_site.desk.prepare.ballot_form import BallotForm, QuestionForm, from_question
from voting_site.form_validation import FaultsByLine, FormError, collect_errors, translated

MAX_QUESTIONS: Final = 50
"""How many questions a ballot of the manifest holds."""
_MAX_LINES: Final = 255  # the options of one question
_MAX_FAULTS: Final = 10


def read_box(text: str, field_id: str, *, known: Collection[str] = (), are_people: bool = False) -> list[str]:
    """Return the items in a box, or raise a FormError. The `known` lines are those that the draft already has."""
    if sum(bool(line.strip()) for line in text.splitlines()) > _MAX_LINES:
        raise FormError(_("This box takes at most %(most)s lines.") % {"most": _MAX_LINES}, field_id)
    faults = FaultsByLine("{reason}", "", "")
    items = read_items(text, faults, known=known, are_people=are_people)
    if lines := sorted(faults.lines.items())[:_MAX_FAULTS]:
        raise FormError.combine([FormError(_describe(fault), field_id, str(line)) for line, fault in lines])
    return [item.text for item in items]


def _describe(fault: BadLine) -> str:
    words = translated(fault.phrase)
    if isinstance(fault, HeadingAmongCandidates):
        words += " " + _("Write the office in its own field, and press “Add an office” for each further one.")
    return words


def verify_number_of_motions(motions: int, others: int, field_id: str) -> None:
    """Raise a FormError if a ballot cannot hold so many motions beside its other questions."""
    if motions > (most := max(0, MAX_QUESTIONS - others)):
        words = _("There are %(motions)s motions, and this ballot holds at most %(most)s.")
        raise FormError(words % {"motions": motions, "most": most}, field_id)


def known_lines(saved: Iterable[QuestionForm], *, are_people: bool) -> set[str]:
    """Return the candidates' lines of these questions, or else their answers."""
    return {line for each in saved if each.has_people == are_people for line in each.lines.splitlines()}


def with_read_lines(ballots: list[BallotForm], draft: Draft) -> list[BallotForm]:
    """Return copies of the ballots in which each question's box of candidates or answers has been read."""
    saved = [from_question(question) for question in draft.questions.values()]

    def read(part: QuestionForm) -> QuestionForm:
        known = known_lines(saved, are_people=part.has_people)
        lines = read_box(part.lines, f"{part.key}-lines", known=known, are_people=part.has_people)
        if part.has_people and not part.uses_ages:
            note_unused_ages(lines, known)
        return replace(part, lines="\n".join(lines))

    found = iter(collect_errors(*(partial(read, part) for ballot in ballots for part in ballot.parts)))
    return [replace(ballot, parts=[next(found) for _part in ballot.parts]) for ballot in ballots]

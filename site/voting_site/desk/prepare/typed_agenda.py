# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes the boxes of motions and of candidates to the library's readers, and fills the ballot form from them."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from typing import Final

from django.utils.translation import gettext as _

from evote.frontend.tables import TypedMotion, read_typed_candidates, read_typed_motions, whole_number
from evote.manifest import Draft
from voting_site.desk.prepare.ballot_form import BallotForm, QuestionForm, from_question
from voting_site.form_validation import FaultsByLine, FormError, collect_errors, translated

MAX_QUESTIONS: Final = 50
"""How many questions a ballot of the manifest holds."""


@contextmanager
def _faults_at(field_id: str) -> Iterator[FaultsByLine]:
    faults = FaultsByLine("{reason}", "", "")
    yield faults
    if lines := sorted(faults.lines.items()):
        raise FormError.combine(
            [FormError(translated(fault.phrase), field_id, str(at)) for at, fault in lines]
        )


def read_motions(
    text: str, field_id: str, *, known: Collection[str] = (), others: int = 0
) -> list[TypedMotion]:
    """Return the motions in a box, or raise a FormError. `others` is the number of the ballot's other questions."""
    with _faults_at(field_id) as faults:
        motions = read_typed_motions(text, faults, known=known)
        if len(motions) > (most := max(0, MAX_QUESTIONS - others)):
            words = _("There are %(motions)s motions, and this ballot holds at most %(most)s.")
            raise FormError(words % {"motions": len(motions), "most": most}, field_id)
    return motions


def offers_abstention(motion: TypedMotion) -> bool:
    """Tell whether a motion's typed answers already let a voter abstain."""
    return any(answer.casefold() in ("abstain", "abstention") for answer in motion.answers)


def read_offices(typed: QuestionForm, field_id: str, draft: Draft) -> list[QuestionForm]:
    """Return a question for each office in a box of candidates, with one candidate to a line; or raise a FormError."""
    questions = (question for question in draft.questions.values() if question.seats)
    known = {line for question in questions for line in from_question(question).lines.splitlines()}
    with _faults_at(field_id) as faults:
        seats = whole_number(typed.seats.strip()) or 0
        offices = read_typed_candidates(typed.lines, faults, seats=seats, known=known)
    found = [
        replace(
            typed,
            title=office.title or typed.title,
            seats=str(office.seats or typed.seats),
            lines="\n".join(name for _line, name in office.candidates),
            most=typed.most if len(offices) == 1 else "",
        )
        for office in offices
    ]
    return (found[:1] or [replace(typed, lines="")]) + [replace(each, was="", parts=[]) for each in found[1:]]


def with_offices(ballots: list[BallotForm], draft: Draft) -> list[BallotForm]:
    """Return copies of the ballots with a question for each office. It has its box's key, so errors point there."""

    def read(part: QuestionForm) -> list[QuestionForm]:
        has_box = part.has_people and part.kind != "lists"
        return read_offices(part, f"{part.key}-lines", draft) if has_box else [part]

    found = iter(collect_errors(*(partial(read, part) for ballot in ballots for part in ballot.parts)))
    return [
        replace(ballot, parts=[office for _part in ballot.parts for office in next(found)])
        for ballot in ballots
    ]

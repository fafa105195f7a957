# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballot of a simple vote: its motions, offices and quorum, between the page's fields and the draft."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any, Final, NamedTuple

from django.utils.translation import gettext as _

from evote.manifest import Draft
from evote.notices import collect_notices
from evote.office.readers.agenda.answers import is_abstention
from evote.office.readers.agenda.items import note_unused_ages
from evote.office.readers.agenda.lines import MAX_TITLE_LENGTH
from voting_site.desk.hosted import simple_blocks
from voting_site.desk.hosted.simple_blocks import MOTION, OFFICE, Block
from voting_site.desk.prepare import ballot_form, motion_box
from voting_site.desk.prepare.ballot_form import BallotForm, QuestionForm
from voting_site.desk.prepare.ballot_form_to_draft import with_ballots
from voting_site.desk.prepare.typed_lines import (
    MAX_QUESTIONS,
    known_lines,
    read_box,
    verify_number_of_motions,
)
from voting_site.form_validation import FormError, clean_line, collect_errors

_NO_QUORUM: Final = "0/1"
_Form = Mapping[str, Any]


class _Entered(NamedTuple):
    """A question, and the page's field for each of its `title`, `seats` and `lines`."""

    question: QuestionForm
    fields: Mapping[str, str]


def is_begun(form: _Form) -> bool:
    """Tell whether anything of the ballot was typed or chosen."""
    if simple_blocks.filled(form, MOTION) or simple_blocks.filled(form, OFFICE):
        return True
    has_text = any(form.get(name, "").strip() for name in ("motions", "other_quorum"))
    return has_text or form.get("quorum", _NO_QUORUM) != _NO_QUORUM


def saved_fields(draft: Draft) -> dict[str, str]:
    """Return the page's values for a draft. To keep their order, motions are blocks from the first with answers."""
    (ballot,) = ballot_form.from_draft(draft)
    motions = [question for question in ballot.parts if not question.has_seats]
    offices = [question for question in ballot.parts if question.has_seats]
    plain = next((place for place, motion in enumerate(motions) if _own_answers(motion)), len(motions))
    fields = {
        "motions": "\n".join(motion.title for motion in motions[:plain]),
        "quorum": ballot.quorum,
        "other_quorum": ballot.other_quorum,
    }
    for number, motion in enumerate(motions[plain:], 1):
        names = simple_blocks.field_names(MOTION, number)
        fields |= {names["question"]: motion.title, names["answers"]: _own_answers(motion)}
    for number, office in enumerate(offices, 1):
        names = simple_blocks.field_names(OFFICE, number)
        is_untitled = len(offices) == 1 and office.title in (draft.event, _("Election of the candidates"))
        fields |= {names["seats"]: office.seats, names["candidates"]: office.lines}
        fields[names["office"]] = "" if is_untitled else office.title
    return fields


def _own_answers(motion: QuestionForm) -> str:
    return "" if motion.lines == _("Yes\nNo") else motion.lines


def with_ballot(folder: Path, draft: Draft, form: _Form, *, is_saved: bool) -> Draft:
    """Return the draft with the page's ballot, or raise a FormError with the mistakes of all its fields.

    `is_saved` says that the draft's present ballot comes from this page, and not from the template.
    """
    saved = ballot_form.questions_of(ballot_form.from_draft(draft)) if is_saved else []
    blocks, offices = simple_blocks.filled(form, MOTION), simple_blocks.filled(form, OFFICE)
    if len(offices) > MAX_QUESTIONS:
        words = _("A ballot holds at most %(most)s questions.") % {"most": MAX_QUESTIONS}
        raise FormError(words, offices[MAX_QUESTIONS].names["office"])

    is_lone_office = len(offices) == 1

    def read_titles() -> list[_Entered]:
        known = {question.title for question in saved if question.is_motion}
        titles = read_box(form.get("motions", ""), "motions", known=known)
        verify_number_of_motions(len(titles) + len(blocks), len(offices), "motions")
        return [_Entered(_motion_form(title, []), {"title": "motions"}) for title in titles]

    def read_motion(block: Block) -> list[_Entered]:
        if len(_one_line(block.values["question"])) > MAX_TITLE_LENGTH:
            words = _(
                "This motion has more than 1,000 characters. Keep only its question here. Under “More options”, you "
                "can then add its whole text."
            )
            raise FormError(words, block.names["question"])
        known = known_lines(saved, are_people=False)
        return checked(_motion(block, read_box(block.values["answers"], block.names["answers"], known=known)))

    def read_office(block: Block) -> list[_Entered]:
        known = known_lines(saved, are_people=True)
        people = read_box(block.values["candidates"], block.names["candidates"], known=known, are_people=True)
        note_unused_ages(people, known)
        return checked(_office(block, people))

    def checked(entered: _Entered) -> list[_Entered]:
        """Try a block alone first, so that its mistakes are shown beside those of the others."""
        _with_questions(folder, draft, [entered], form)
        return [entered]

    questions, names = _titles(blocks, "question"), _titles(offices, "office")
    try:
        *parts, _none, _none = collect_errors(
            read_titles,
            *(partial(read_motion, block) for block in blocks),
            *(partial(read_office, block) for block in offices),
            partial(_verify_present, [] if is_lone_office else names, _("Say what is elected.")),
            partial(_verify_distinct, [*questions, *names], _lines(form.get("motions", ""))),
        )
    except FormError as form_error:
        _label_errors(form_error, blocks, _("Further motion %(number)s"))
        _label_errors(form_error, offices, _("Office %(number)s"))
        raise
    entered = [each for part in parts for each in part]
    if not entered:
        raise FormError(_("Enter a motion, or some candidates."), "motions")
    if is_lone_office and len(entered) > 1:  # alone on the ballot, it would take the ballot's title
        entered[-1].question.title = entered[-1].question.title or _("Election of the candidates")
    changed = _with_questions(folder, draft, entered, form)
    return _with_saved_motions(changed, draft) if is_saved else changed


def _label_errors(form_error: FormError, blocks: Sequence[Block], label: str) -> None:
    """If there are several blocks of one kind, say in which of them each mistake is."""
    numbers = {field_id: block.number for block in blocks for field_id in block.names.values()}
    for error in form_error.all:
        if len(blocks) > 1 and error.field_id in numbers:
            error.block = label % {"number": numbers[error.field_id]}


def _verify_present(titles: Sequence[tuple[str, str]], missing: str) -> None:
    """Raise a FormError for each title that is empty, given pairs of title and field id."""
    if errors := [FormError(missing, field_id) for title, field_id in titles if not title]:
        raise FormError.combine(errors)


def _verify_distinct(titles: Sequence[tuple[str, str]], taken: Sequence[str]) -> None:
    """Raise a FormError for each title that repeats an earlier one, or one of `taken`."""
    seen, errors = set(map(str.casefold, taken)), []
    for title, field_id in titles:
        if title and title.casefold() in seen:
            words = _("“%(title)s” appears twice. Word one of them differently.")
            errors.append(FormError(words % {"title": title}, field_id))
        seen.add(title.casefold())
    if errors:
        raise FormError.combine(errors)


def _titles(blocks: Sequence[Block], name: str) -> list[tuple[str, str]]:
    return [(_one_line(block.values[name]), block.names[name]) for block in blocks]


def _one_line(text: str) -> str:
    return clean_line(" ".join(text.splitlines()))


def _motion(block: Block, answers: Sequence[str]) -> _Entered:
    fields = {"title": block.names["question"], "lines": block.names["answers"]}
    return _Entered(_motion_form(_one_line(block.values["question"]), answers), fields)


def _motion_form(title: str, answers: Sequence[str]) -> QuestionForm:
    """Return a motion with the rules of a simple vote. Among more than two answers, the most votes win."""
    competing = [answer for answer in answers if not is_abstention(answer)]
    return QuestionForm(
        kind="answers",
        title=title,
        lines="\n".join(answers) or _("Yes\nNo"),
        abstention="on" if len(competing) == len(answers) else "",
        majority="0/1" if len(competing) > 2 else "1/2",
    )


def _office(block: Block, people: Sequence[str]) -> _Entered:
    title = _one_line(block.values["office"])
    office = QuestionForm(kind="names", title=title, lines="\n".join(people), seats=block.values["seats"])
    names = block.names
    return _Entered(office, {"title": names["office"], "seats": names["seats"], "lines": names["candidates"]})


def _with_saved_motions(changed: Draft, draft: Draft) -> Draft:
    """Keep each motion whose text and answers are unchanged, even if an earlier release gave it other rules."""

    def as_shown(form: QuestionForm) -> tuple[str, str]:
        return form.title, form.lines

    saved = {
        as_shown(ballot_form.from_question(each)): each for each in draft.questions.values() if not each.seats
    }
    for name, question in changed.questions.items():
        if not question.seats and (earlier := saved.get(as_shown(ballot_form.from_question(question)))):
            changed = changed.with_question(name, earlier.replace(id=question.id))
    return changed


def full_page_fields(draft: Draft, form: _Form) -> dict[str, str]:
    """Return the form of the full page of ballots, with whatever was typed on the simple page.

    That page knows a motion by its text, so answers without one raise a FormError.
    """
    blocks, offices = simple_blocks.filled(form, MOTION), simple_blocks.filled(form, OFFICE)
    _verify_present(_titles(blocks, "question"), _("Write the question."))
    motions = []
    for block in blocks:
        motions.append(motion := _motion(block, _lines(block.values["answers"])).question)
        motion.lines = block.values["answers"].strip() or motion.lines  # the full page reads them again
    elections = [_office(block, [block.values["candidates"]]).question for block in offices]
    if len(elections) == 1:
        elections[0].title = elections[0].title or _("Election of the candidates")
    ballot = _ballot(draft, [*(motions or [_motion_form("", [])]), *elections], form)
    motion_box.add_boxes([ballot], _motion_form("", []))
    ballot.motions = form.get("motions", "")
    if motions:  # they have no marker, so the others' must go now
        lines = _lines(ballot.motions, unless_doubted=True)
        ballot.motions = "\n".join([*lines, *(motion.title for motion in motions)])
    return ballot_form.to_form([ballot])


def _lines(text: str, *, unless_doubted: bool = False) -> list[str]:
    """Return the items of a box, or its lines as they are if it has a mistake. Neither that nor a doubt is reported."""
    with suppress(FormError), collect_notices(alone=True) as noticed:
        items = read_box(text, "")
        if not (unless_doubted and noticed.sentences):
            return items
    return text.splitlines()


def _ballot(draft: Draft, questions: list[QuestionForm], form: _Form) -> BallotForm:
    ballot = BallotForm(
        like=draft.contests[0].id,
        title=draft.event,
        college=_("All voters"),
        quorum=form.get("quorum", _NO_QUORUM),
        other_quorum=form.get("other_quorum", ""),
        quorum_of="people",  # the page speaks of electors, and a spreadsheet may give them weights
        parts=questions,
    )
    return ballot_form.assign_keys([ballot])[0]


def _with_questions(folder: Path, draft: Draft, entered: Sequence[_Entered], form: _Form) -> Draft:
    """Save the questions as the full page of ballots would, and move its errors to this page's fields."""
    ballot = _ballot(draft, [each.question for each in entered], form)
    fields = {f"{each.question.key}-{name}": field for each in entered for name, field in each.fields.items()}
    fields[f"{ballot.key}-other_quorum"] = "other_quorum"
    try:
        return with_ballots(folder, draft, [ballot])
    except FormError as form_error:
        for error in form_error.all:
            error.field_id = fields.get(error.field_id, "motions")
        raise

# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies the submitted ballot form to an election draft. Settings that the form does not show are kept."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any, Final

from django.utils.translation import gettext as _

from evote._core.encoding.allowed_characters import is_visible_title
from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.candidate_checks import without_candidates
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.list_rule_validation import seats_rule_errors
from evote._core.manifest.motion_answer_recognition import abstention_options
from evote._core.manifest.questions import in_drawn_order
from evote._core.manifest.reserved_seats import with_reserved_seats
from evote._core.manifest.result_rules import AnswerRule
from evote.manifest import (
    Contest,
    CountsRule,
    Draft,
    JudgmentRule,
    MostVotesRule,
    Option,
    Question,
    SeatsRule,
    Section,
)
from evote.office.readers.agenda.answers import is_abstention
from evote.office.readers.agenda.lines import MAX_TITLE_LENGTH
from evote.office.readers.candidates.cells import parse_reserved_seats
from evote.storage.tables.row_errors import BadLine
from voting_site.desk.election_folders import claim_unique_name
from voting_site.desk.prepare import list_rule_fields, majority_quorum_fields, preference_form
from voting_site.desk.prepare.ballot_form import (
    FULL,
    OLDEST,
    SUBSTITUTES,
    BallotForm,
    QuestionForm,
    from_question,
    question_kind,
)
from voting_site.desk.prepare.ballot_option_parsing import SpecialNames, make_options
from voting_site.desk.prepare.draft_pdf_attachments import attachment_entry
from voting_site.desk_names import slug
from voting_site.form_validation import (
    FormError,
    as_sentence,
    clean_line,
    collect_errors,
    parse_number,
    parse_text,
    parse_title,
)

_MAX_SEATS: Final = 1000
_MAX_PARAGRAPHS, _MAX_PARAGRAPH_LENGTH = 100, 1000


def with_ballots(
    folder: Path, draft: Draft, ballots: Sequence[BallotForm], names: SpecialNames | None = None
) -> Draft:
    """Return the election draft with its contests replaced by those of the submitted ballot-editing form.

    Raise a FormError that lists every invalid field.
    """
    known = {contest.id: contest for contest in draft.contests}
    if any(ballot.like not in known or not ballot.parts for ballot in ballots):
        raise _changed_elsewhere()
    preference_form.verify_single_unit(draft, ballots)
    reader = _ContestParser(folder, draft, names or SpecialNames())
    read = collect_errors(*(partial(reader.contest, known[ballot.like], ballot) for ballot in ballots))
    taken = {ballot.was for ballot in ballots} | {
        unit.id for unit in draft.counting.units if unit.id != unit.contest
    }
    contests, units = [], list[object]()
    for ballot, contest in zip(ballots, read, strict=True):
        if ballot.was == contest.id:
            contests.append(contest)
            units += draft.units_of(contest.id)
        else:
            name = claim_unique_name(slug(contest.title).removeprefix("sign-") or "ballot", taken)
            contests.append(_as_new_contest(contest, name))
            units += Draft.usual({"contests": contests[-1:]})["counting"]["units"]
    paired = _link_substitutes(draft, ballots, contests)
    return draft.replace(contests=paired, counting=draft.counting.replace(units=units))


def with_one_ballot(folder: Path, draft: Draft, ballots: Sequence[BallotForm], names: SpecialNames) -> Draft:
    """Like `with_ballots`, for a form that holds only one of the draft's contests: the others stay as they are."""
    edited = {contest.id: contest for contest in with_ballots(folder, draft, ballots, names).contests}
    return draft.replace(contests=[edited.get(contest.id, contest) for contest in draft.contests])


def _changed_elsewhere() -> FormError:
    return FormError(_("The draft was changed elsewhere. Open this page again."))


def _as_new_contest(contest: AnyContest, name: str) -> AnyContest:
    """Return a copy of a contest under a new id, for adding to the election draft.

    The copy loses the order of options drawn by lot, the voter sections and the link to a full members' contest.
    """
    for question in contest.questions:
        contest = contest.with_question(question.replace(drawing=()))
    sections = [Section.make(id="all", name=contest.college)]
    return contest.replace(id=name, sections=sections, substitutes_of=None)


def _link_substitutes(
    old: Draft, ballots: Sequence[BallotForm], contests: Sequence[AnyContest]
) -> list[AnyContest]:
    """Return the contests, linking each that elects substitutes to the one electing their college's full members."""
    rows, ids = list(zip(ballots, contests, strict=True)), {contest.id for contest in contests}
    free = {contest.id: plain_words(contest.college) for ballot, contest in rows if ballot.role == FULL}
    found = []
    for ballot, contest in rows:
        full = contest.substitutes_of if not ballot.role and contest.substitutes_of in ids else None
        if ballot.role == SUBSTITUTES and free:
            before = old.pairs.get(ballot.was)
            same = [
                contest_id for contest_id, college in free.items() if college == plain_words(contest.college)
            ]
            same = [before] if before in free and (before in same or not same) else same
            if len(same) > 1:
                words = _(
                    "Several ballots elect full members for this college. Give each college its own name."
                )
                raise FormError(words, f"{ballot.key}-college")
            full = next(iter(same), None)
            free.pop(full or "", None)
        found.append(contest.replace(substitutes_of=full))
    return found


def _default_question(question_form: QuestionForm) -> Question:
    """Return a placeholder question with the default rules, for a question that was added in the form."""
    rule: Any = {"names": MostVotesRule.make(seats=1), "grades": CountsRule.make(grades=True)}.get(
        question_form.kind
    )
    if question_form.is_preferential:
        rule = preference_form.provisional_rule(question_form)
    options = [Option.make(id="new", name="?")]
    return Question.make(id="new", title="?", options=options, result=rule or AnswerRule.make())


@dataclass(frozen=True)
class _ContestParser:
    """Builds validated contests from the form in which the organiser edits the ballots."""

    folder: Path
    draft: Draft
    names: SpecialNames

    def contest(self, old: AnyContest, ballot: BallotForm) -> AnyContest:
        """Return the contest `old` updated with the values submitted for it in the ballot-editing form."""
        before = {question.id: question for question in old.questions}
        olds = [before.get(part.was) or _default_question(part) for part in ballot.parts]
        pairs, key = zip(olds, ballot.parts, strict=True), ballot.key
        title, college, quorum, *read = collect_errors(
            partial(parse_title, ballot.title, f"{key}-title", missing=_("Give this ballot a title.")),
            partial(
                parse_title, ballot.college, f"{key}-college", missing=_("Say who votes on this ballot.")
            ),
            partial(
                majority_quorum_fields.parse_quorum, ballot.quorum, ballot.other_quorum, f"{key}-other_quorum"
            ),
            *(partial(self._title_and_question, old, ballot, was, part) for was, part in pairs),
        )
        named = {"title": title, "college": college, "body": title if old.body == old.title else old.body}
        taken = {question_form.was for question_form in ballot.parts if ballot.was}
        questions = []
        for (heading, question), question_form in zip(read, ballot.parts, strict=True):
            name = question.id
            if not (ballot.was and question_form.was):
                name = claim_unique_name(slug(heading or title, 30) or "question", taken)
            questions.append(question.replace(id=name, title=heading or title))
        if not isinstance(old, Contest):
            changed = old.replace(
                **named,
                questions=questions,
                quorum=None if quorum.is_zero else quorum,
                quorum_of="people" if not quorum.is_zero and ballot.quorum_of == "people" else None,
            )
            preference_form.verify_capacity(self.draft, changed, ballot)
            return changed
        rules = {name: value for name, value in questions[0].result if name in Contest.model_fields}
        contest = old.replace(**named, **rules)
        return contest.with_question(questions[0]) if questions[0].options else without_candidates(contest)

    def _title_and_question(
        self, contest: AnyContest, ballot: BallotForm, old: Question, question_form: QuestionForm
    ) -> list[object]:
        """Parse one question of the ballot-editing form; return its title and the validated question.

        The title is empty if the question takes the title of its contest.
        """
        if question_form.nobody and len(ballot.parts) > 1:
            words = _(
                "Seats without candidates need a ballot of their own. Remove the other questions from this one."
            )
            raise FormError(words, f"{question_form.key}-nobody")
        has_own_title = question_form.title.strip() and (
            question_form.is_preferential or not ballot.was or old.title != contest.title
        )
        missing = _("Say what is elected.") if question_form.has_people else _("Write the question.")
        heading = partial(
            parse_title,
            question_form.title,
            f"{question_form.key}-title",
            missing=missing,
            most=MAX_TITLE_LENGTH,
        )
        is_alone = len(ballot.parts) == 1 and question_form.has_seats
        return collect_errors(
            str if is_alone and not has_own_title else heading, partial(self._question, old, question_form)
        )

    def _question(self, old: Question, question_form: QuestionForm) -> Question:
        if question_form.kind != question_kind(old):
            raise _changed_elsewhere()
        _limits, details, seats, options, most, rules = collect_errors(
            partial(preference_form.verify_limits, question_form, self.draft.sizes),
            partial(_paragraphs, question_form),
            partial(_seat_rules, old, question_form),
            partial(make_options, self.folder, old, question_form, self.names),
            partial(_max_ticks, question_form),
            partial(_counting_rules, old, question_form),
        )
        question = old.replace(options=options, drawing=(), result=old.result.replace(**seats, **rules))
        _verify_list_rules(question, question_form.key)
        if old.adopting and set(options) != set(old.options):
            # The meaning was declared for other answers. The review says what the new ones mean.
            question = question.replace(result=question.result.replace(adopting=None))
        question = with_reserved_seats(question, _reserved_seats(question, question_form))
        if question.reserved:
            question = question.replace(result=question.result.replace(reserved_to=question_form.reserved_to))
        ids = {option.name: option.id for option in options}
        question = question.with_none_of_the_above(ids.get(question_form.none_of_the_above))
        if question_form.is_preferential or not question_form.has_people:
            attachment = attachment_entry(self.folder, question_form.statement, [old.attachment])
            question = _with_abstention(
                question.replace(details=details, attachment=attachment), question_form
            )
        if bool(question.abstentions) != bool(abstention_options(old)):
            # Either lets a voter take no side. A stored motion that offers both keeps them.
            question = question.replace(blank=not question.abstentions)
        if question_form.kind == "names":
            most = most or min(question.seats, len(options) or 1)
            question = question.replace(most=most, least=min(old.least, most))
        if question.empty_ballots_raise_majority or question.least >= len(options):
            question = question.replace(least=question.least or 1, blank=True)
        for drawing in old.drawing:
            if sorted(question.ids) == list(drawing.subject.items):
                return in_drawn_order(question, drawing)
        return question


def _paragraphs(question_form: QuestionForm) -> list[str] | None:
    found = list(filter(None, map(clean_line, question_form.details.splitlines())))
    if len(found) > _MAX_PARAGRAPHS or any(
        len(paragraph) > _MAX_PARAGRAPH_LENGTH or not is_visible_title(paragraph) for paragraph in found
    ):
        words = _(
            "At most 100 paragraphs of 1,000 characters, none invisible. Attach a longer text as a PDF."
        )
        raise FormError(words, f"{question_form.key}-details")
    return found or None


def _seat_rules(old: Question, question_form: QuestionForm) -> dict[str, object]:
    if not old.seats:
        return {}
    seats = parse_number(question_form.seats, f"{question_form.key}-seats", _MAX_SEATS, _("Seats to fill"))
    found: dict[str, object] = {"seats": seats}
    saved = from_question(old)
    is_choice = question_form.kind == "lists" and question_form.tie_first in list_rule_fields.TIE_STEPS
    first = question_form.tie_first if is_choice else saved.tie_first
    if (first, question_form.tie) != (saved.tie_first, saved.tie):
        found["tie_rule"] = (*first.split(), question_form.tie)
    return found


def _reserved_seats(question: Question, question_form: QuestionForm) -> dict[str, int]:
    field_id = f"{question_form.key}-reserved"
    try:
        reserved = parse_reserved_seats(clean_line(question_form.reserved))
    except BadLine as fault:
        raise FormError(as_sentence(fault.phrase), field_id) from None
    if sum(reserved.values()) > question.seats:
        raise FormError(_("More seats are reserved than there are to fill."), field_id)
    if reserved and not (question.strike and OLDEST in question.tie_rule):
        raise FormError(
            _("Seats can be reserved only in a works council, with ties going to the oldest."), field_id
        )
    return {parse_text(category, field_id, missing=""): seats for category, seats in reserved.items()}


def _max_ticks(question_form: QuestionForm) -> int:
    """Return how many candidates a voter may tick according to the form, or 0 for as many as there are seats."""
    names = len(list(filter(str.strip, question_form.lines.splitlines())))
    if not (question_form.most.strip() and names):
        return 0
    return parse_number(question_form.most, f"{question_form.key}-most", names)


def _counting_rules(old: Question, question_form: QuestionForm) -> dict[str, object]:
    if isinstance(old.result, JudgmentRule):
        return {"grades": preference_form.parse_grades(question_form)}
    typed, parse = vars(question_form), dict.fromkeys(("majority", "quorum"), majority_quorum_fields.parse)
    if isinstance(old.result, AnswerRule):
        parse["quorum"] = majority_quorum_fields.parse_quorum
    names = [name for name in ("majority", "quorum") if hasattr(old.result, name)]
    fractions = collect_errors(
        *(
            partial(parse[name], typed[name], typed[f"other_{name}"], f"{typed['key']}-other_{name}")
            for name in names
        )
    )
    chosen = {name: typed[name] for name in ("method", "struck", "of") if hasattr(old.result, name)}
    if isinstance(old.result, AnswerRule):
        chosen["quorum_of"] = "people" if question_form.quorum_of == "people" else None
    if isinstance(old.result, SeatsRule):
        chosen |= _threshold_and_bonus(old.result, question_form)
    return chosen | dict(zip(names, fractions, strict=True))


def _threshold_and_bonus(old: SeatsRule, question_form: QuestionForm) -> dict[str, object]:
    key = question_form.key
    threshold, bonus = collect_errors(
        partial(
            list_rule_fields.parse_threshold,
            question_form.threshold,
            f"{key}-threshold",
            is_strict=bool(question_form.threshold_strict),
            old=old.threshold,
        ),
        partial(list_rule_fields.parse_bonus, question_form.bonus_seats, f"{key}-bonus_seats"),
    )
    return {"threshold": threshold, "bonus_seats": bonus}


def _verify_list_rules(question: Question, key: str) -> None:
    """Show the library's refusal of a rule beside its field."""
    if isinstance(question.result, SeatsRule):
        for field, _check, reason in seats_rule_errors(question.result, len(question.options)):
            raise FormError(as_sentence(reason), f"{key}-{'tie' if field == 'tie_rule' else field}")


def _with_abstention(question: Question, question_form: QuestionForm) -> Question:
    """Return the question with its counting rule listing which answers count as abstentions.

    These are the answer that the form's abstention checkbox adds, and any that are recognised by their name.
    """
    rule = question.result
    if not isinstance(rule, AnswerRule):
        return question
    found = {*abstention_options(question), *(question.ids[-1:] if question_form.abstention else ())}
    if not question_form.was:  # the sealing would declare them too, but leave the blank vote beside them
        found.update(option.id for option in question.options if is_abstention(option.name))
    abstentions = [option_id for option_id in question.ids if option_id in found]
    return question.replace(result=rule.replace(abstentions=abstentions or None))

# SPDX-License-Identifier: GPL-3.0-or-later
"""The review's checks of candidates, lists and answers.

Spec: BOX-17
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import Final

from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.ballot_options import PLACEHOLDER_OPTION_ID, Option
from evote._core.manifest.candidate_checks import (
    candidate_errors,
    describe_overlong_list,
    is_stand_in,
    overlong_lists,
)
from evote._core.manifest.contest_sections import body_and_section
from evote._core.manifest.motion_answer_recognition import abstention_options, motion_answers
from evote._core.manifest.option_names import PROPOSED, options_named
from evote._core.manifest.questions import with_declared_meaning
from evote._core.manifest.regime import is_second_round
from evote._core.manifest.result_rules import AnswerRule, MostVotesRule, SeatsRule
from evote._core.manifest.substitute_contest_pairing import is_proportional, spelling_variants
from evote.office.documents.question_text import with_contest_names
from evote.office.review.set_up import SetUp
from evote.office.setup.first_round_winners import (
    reelection_errors,
    reelection_warnings,
)
from evote.phrases import Joined, Phrase

_MIN_PERCENTAGE: Final = 10
"""A joint list whose parts are all smaller was meant as a ratio, such as 2 to 1."""


def unusable_candidates(set_up: SetUp) -> Iterator[Phrase]:
    """Find candidates who are awaited, invented or wrongly entered."""
    draft = set_up.draft
    for title, question in set_up.questions.items():
        if PLACEHOLDER_OPTION_ID in question.ids:  # the sealing's own sentence names commands
            yield Phrase(
                "“{title}” has no candidates yet. Enter them, or say that nobody stands", title=title
            )
        else:
            yield from candidate_errors({title: question}, draft.mode, second_round=is_second_round(draft))


def elected_members(set_up: SetUp) -> Iterator[Phrase]:
    """Find winners of the first round who stand for a seat that they cannot take."""
    for error in reelection_errors(set_up.directory, set_up.draft):
        yield with_contest_names(set_up.draft, error)


def elected_substitutes(set_up: SetUp) -> Iterator[Phrase]:
    """Find elected substitutes who stand for a full seat."""
    errors = set(map(str, reelection_errors(set_up.directory, set_up.draft)))
    for warning in reelection_warnings(set_up.directory, set_up.draft):
        if str(warning) not in errors:
            yield with_contest_names(set_up.draft, warning)


def two_spellings(set_up: SetUp) -> Iterator[Phrase]:
    """Find names that are spelt in two ways on a pair of ballots."""
    draft = set_up.draft
    for substitutes, full in draft.pairs.items():
        for one, other in spelling_variants(draft.contest(full), draft.contest(substitutes)):
            yield Phrase(
                "“{one}” stands as full member, and “{other}” as substitute. If this is one person, write the name "
                "in the same way; if not, add a second first name",
                one=one,
                other=other,
            )


def few_candidates(set_up: SetUp) -> Iterator[Phrase]:
    """Find questions with more seats than candidates."""
    for title, question in set_up.questions.items():
        if isinstance(question.result, SeatsRule):
            people = sum(len(option.candidates) for option in question.contenders)
        else:
            people = len(question.contenders)
        if 0 < people < question.seats and PLACEHOLDER_OPTION_ID not in question.ids:
            yield Phrase(
                "“{title}” has {seats} seats and only {number} candidate, so some seats will stay vacant",
                "“{title}” has {seats} seats and only {number} candidates, so some seats will stay vacant",
                people,
                title=title,
                seats=question.seats,
            )


def unopposed_candidates(set_up: SetUp) -> Iterator[Phrase]:
    """Find elections of people in which a single vote elects everybody, since voters cannot vote against."""
    for title, question in set_up.questions.items():
        rule, standing = question.result, question.contenders
        if not isinstance(rule, MostVotesRule) or question.none_of_the_above or not rule.majority.is_zero:
            continue
        if 0 < len(standing) <= rule.seats and not any(map(_is_stand_in, standing)):
            yield Phrase(
                "“{title}” has no more candidates than seats, so a single vote elects each of them. To let voters "
                "reject them, add “None of the above” as one more line",
                title=title,
            )


def several_offices(set_up: SetUp) -> Iterator[Phrase]:
    """Find people who could win two seats that exclude each other, or may: two offices, or two contests of a body.

    Full members and their substitutes are left out, since the count settles that (SEA-19).
    """
    draft, titles, pairs = set_up.draft, iter(set_up.questions), set_up.draft.pairs
    standing = defaultdict[tuple[str, tuple[str, ...]], dict[str, str]](dict)
    names: dict[tuple[str, tuple[str, ...]], str] = {}
    for contest in draft.contests:
        for question, title in zip(contest.questions, titles, strict=False):
            # One person may well be on the lists of two bodies.
            body = body_and_section(contest)[0] if isinstance(question.result, SeatsRule) else ""
            seat = pairs.get(contest.id, contest.id) if is_proportional(contest) else title
            options = (option for option in question.contenders if not _is_stand_in(option))
            for person in (person for option in options for person in option.candidates):
                key = body, name_key(person.name)
                standing[key].setdefault(seat, title)
                names.setdefault(key, person.name)
    by_titles = defaultdict(list)
    for key, seats in standing.items():
        if len(seats) > 1:
            by_titles[tuple(seats.values())].append(names[key])
    for where, people in by_titles.items():
        yield Phrase(
            "{names} stands for several seats, and could win them all: {titles}. The count does not prevent that, so "
            "check that your rules allow it",
            "{names} stand for several seats, and could win them all: {titles}. The count does not prevent that, so "
            "check that your rules allow it",
            len(people),
            names=", ".join(people),
            titles=Joined(", ", (Phrase("“{text}”", text=title) for title in where)),
        )


def _is_stand_in(option: Option) -> bool:
    return is_stand_in(option, second_round=False)


def no_candidates(set_up: SetUp) -> Iterator[Phrase]:
    """Find contests in which nobody stands."""
    for contest in set_up.draft.contests:
        if not contest.has_candidates:
            yield Phrase(
                "{contest} has no candidates: nobody votes in it, and its seats stay vacant",
                contest=set_up.title(contest),
            )


def long_lists(set_up: SetUp) -> Iterator[Phrase]:
    """Find maintained lists with more names than seats. In a first round, `unusable_candidates` finds them."""
    if is_second_round(set_up.draft):
        for title, question in set_up.questions.items():
            for option in overlong_lists(question):
                yield describe_overlong_list(title, question, option)


def some_professions(set_up: SetUp) -> Iterator[Phrase]:
    """Find lists without a profession de foi, beside others that have one."""
    for title, question in set_up.questions.items():
        without = [option.name for option in question.contenders if not option.professions]
        if without and any(option.professions for option in question.contenders):
            yield Phrase(
                "In “{title}”, some lists have a profession de foi, but not: {lists}. Attach theirs, if they gave one",
                title=title,
                lists=", ".join(without),
            )


def joint_list_shares(set_up: SetUp) -> Iterator[Phrase]:
    """Find joint lists whose shares look like percentages, and do not add up to 100."""
    for title, question in set_up.questions.items():
        for option in question.options:
            parts = [union.parts for union in option.unions]
            if max(parts, default=0) >= _MIN_PERCENTAGE and sum(parts) != 100:
                yield Phrase(
                    "In “{title}”, the shares of the joint list “{list}” add up to {total}, not 100. They will be "
                    "read as parts of {total}. If you meant percentages, correct them",
                    title=title,
                    list=option.name,
                    total=sum(parts),
                )


def unrecognised_answers(set_up: SetUp) -> Iterator[Phrase]:
    """Find motions whose answers are not known to adopt, reject or abstain."""
    for title, question in set_up.questions.items():
        if not isinstance(question.result, AnswerRule):
            continue
        declared = with_declared_meaning(question)
        if motion_answers(declared):
            continue
        abstentions = abstention_options(declared)
        has_sides = all(options_named(question.options, names) for names in (PROPOSED.yes, PROPOSED.no))
        answers = [option.name for option in question.options if option.id not in abstentions]
        # Three answers may be yes, no and abstention in an unknown language, even beside the desk's own abstention.
        has_figures = any(map(str.isdigit, "".join(answers)))
        may_be_motion = len(answers) == 3 and not (abstentions and has_figures)
        if len(answers) == 2:
            yield Phrase(
                "In “{title}”, “{one}” and “{other}” are not recognised as for and against, so the result will not "
                "say “Adopted” or “Rejected”. If this is a motion, write “Yes” and “No”, or “For” and “Against”",
                title=title,
                one=answers[0],
                other=answers[1],
            )
        elif has_sides or may_be_motion:
            yield Phrase(
                "In “{title}”, these answers all compete, and none of them adopts or abstains: {answers}. If this is "
                "a motion, write “Yes”, “No” and “Abstention”, or declare what the answers mean",
                title=title,
                answers=", ".join(answers),
            )

# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of review: what prevents the sealing, what may be a mistake, and whether a small count is opened."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from typing import Any, Final

from django.http import HttpRequest
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from evote.documents.fonts import missing_fonts, printed_texts
from evote.manifest import AnswerRule, Draft, Question
from evote.manifest.candidate_checks import (
    PLACEHOLDER,
    candidate_faults,
    is_second_round,
    namesakes,
    say_too_long,
    too_long,
)
from evote.manifest.motions import abstentions, motion_answers
from evote.manifest.substitute_pairs import double_candidates, spelled_differently
from evote.office.setup.first_round_winners import already_elected, barred
from evote.office.setup.folder import count_roll
from evote.record.quorum import role_name
from evote.wizard.bureau_summary import describe_quorum
from voting_site.desk import voter_import
from voting_site.desk.ballot_form import kind_of
from voting_site.desk.election_templates import titles_of
from voting_site.desk.elections import Dossier
from voting_site.desk.form_errors import Wrong, sentence
from voting_site.desk.optimistic_locking import verify_current
from voting_site.desk.setup_steps import step
from voting_site.desk.status import Standing
from voting_site.desk.weight_warnings import rare_weights, weights_of

_LEAST_PERCENTAGE: Final = 10
"""A joint list whose parts are all smaller was meant as a ratio, such as 2 to 1."""


@step
def review_page(request: HttpRequest, standing: Standing, shown: dict[str, Any]) -> bool:
    """Everything at once, before the bureau meets."""
    dossier, draft = standing.dossier, standing.dossier.office.draft
    left = [one for one in standing.notes.to_do if one != "review"]
    weights = {} if left else weights_of(dossier)
    rare = sorted({one for each in weights.values() for one in rare_weights(each, draft.counting.minimum)})
    small = {frozenset({True}): "publish", frozenset({False}): "withhold"}.get(
        frozenset(one.accept_small for one in draft.contests), ""
    )
    # Until the organiser has answered, «publish» is only the example's value.
    must_choose = small == "publish" and "review" in standing.notes.to_do and not standing.is_trial
    shown |= {
        "left": left,
        "voters": count_roll(dossier.folder),
        "people": [(one.name, role_name(one.role)) for _group, one in draft.policy.members],
        "quorum": describe_quorum(draft.policy),
        "small": request.POST.get("small", "" if must_choose else small),
        "minimum": draft.counting.minimum,
        "weighted": any(len(one) > 1 for one in weights.values()),
        "rare": ", ".join(map(str, rare)),
        "no_account": voter_import.sign_in_warning(dossier),
    }
    if "ballots" not in left:
        long_lists_stay = dossier.is_second_round and is_second_round(
            draft
        )  # the sealing asks for the latter
        shown |= {
            "faults": list(_faults(dossier, draft, long_lists_stay=long_lists_stay)),
            "doubts": list(_doubts(dossier, draft, long_lists_stay=long_lists_stay)),
            "both": _on_both(draft),
        }
    if not request.POST:
        return False
    if left:
        raise Wrong(_("Some steps are not finished yet."))
    if shown["faults"]:
        raise Wrong(_("Correct the candidates first."))
    verify_current(request, dossier, "review")
    if must_choose and shown["small"] not in ("publish", "withhold"):
        raise Wrong(_("Choose what happens if very few people vote."), "small")
    _settle_small(dossier, draft, shown["small"], weights)
    return True


def _settle_small(dossier: Dossier, draft: Draft, answer: str, weights: dict[str, Counter[int]]) -> None:
    """Save whether a count of few ballots is opened; refuse a promise that the roll cannot keep."""
    contests = [
        one.replace(accept_small=answer == "publish") if answer in ("publish", "withhold") else one
        for one in draft.contests
    ]
    minimum, titles = draft.counting.minimum, titles_of(draft)
    for one in (one for one in contests if one.has_candidates and not one.accept_small):
        voters = weights.get(one.id)
        if voters and rare_weights(voters, minimum):
            words = _(
                "In “%(ballot)s”, fewer than %(minimum)s electors share some weights, so their votes cannot be kept "
                "secret. Change the weights, or choose to publish the result anyway and tell the voters."
            )
        elif voters and voters.total() < minimum:
            words = _(
                "“%(ballot)s” has fewer than %(minimum)s electors, so it could never have a result. Choose to publish "
                "the result anyway."
            )
        else:
            continue
        raise Wrong(words % {"ballot": titles[one.id], "minimum": minimum}, "small")
    if (changed := draft.replace(contests=contests)) != draft:
        dossier.office.revise(changed)


def _by_title(draft: Draft) -> dict[str, Question]:
    """Return the questions by what people call them, since the library's sentences print the key."""
    titles, found = titles_of(draft), dict[str, Question]()
    for contest in draft.contests:
        for question in contest.questions:
            title = titles[contest.id] + f" – {question.title}" * (len(contest.questions) > 1)
            while title in found:
                title += "′"
            found[title] = question
    return found


def _faults(dossier: Dossier, draft: Draft, *, long_lists_stay: bool) -> Iterator[str]:
    yield from map(sentence, barred(dossier.folder, draft))
    for title, question in _by_title(draft).items():
        if PLACEHOLDER in question.ids:
            yield _("“%(ballot)s” has no candidates yet. Enter them, or say that nobody stands.") % {
                "ballot": title
            }
        else:
            yield from map(
                sentence, candidate_faults({title: question}, draft.mode, second_round=long_lists_stay)
            )
    for substitutes, full in draft.pairs.items():
        for one, other in spelled_differently(draft.contest(full), draft.contest(substitutes)):
            yield _(
                "“%(one)s” stands as full member, and “%(other)s” as substitute. If this is one person, write the name "
                "in the same way; if not, add a second first name."
            ) % {"one": one, "other": other}


def _doubts(dossier: Dossier, draft: Draft, *, long_lists_stay: bool) -> Iterator[str]:
    questions = _by_title(draft)
    for title, question in questions.items():
        people = sum(len(one.candidates) if kind_of(question) == "lists" else 1 for one in question.options)
        if 0 < people < question.seats and PLACEHOLDER not in question.ids:
            yield ngettext(
                "“%(ballot)s” has %(seats)s seats and only %(people)s candidate, so some seats will stay vacant.",
                "“%(ballot)s” has %(seats)s seats and only %(people)s candidates, so some seats will stay vacant.",
                people,
            ) % {"ballot": title, "seats": question.seats, "people": people}
        if long_lists_stay:
            yield from (sentence(say_too_long(title, question, one)) for one in too_long(question))
        yield from _odd_splits(title, question)
        yield from _not_a_motion(title, question)
    yield from map(sentence, namesakes(questions))
    faults = set(map(sentence, barred(dossier.folder, draft)))
    yield from (one for one in map(sentence, already_elected(dossier.folder, draft)) if one not in faults)
    yield from map(sentence, missing_fonts(printed_texts(draft)))


def _odd_splits(title: str, question: Question) -> Iterator[str]:
    for option in question.options:
        parts = [one.parts for one in option.unions]
        if max(parts, default=0) >= _LEAST_PERCENTAGE and sum(parts) != 100:
            yield _(
                "In “%(ballot)s”, the shares of the joint list “%(list)s” add up to %(total)s, not 100. They will be "
                "read as parts of %(total)s. If you meant percentages, correct them."
            ) % {"ballot": title, "list": option.name, "total": sum(parts)}


def _not_a_motion(title: str, question: Question) -> Iterator[str]:
    answers = [one.name for one in question.options if one.id not in abstentions(question)]
    if isinstance(question.result, AnswerRule) and len(answers) == 2 and motion_answers(question) is None:
        yield _(
            "In “%(ballot)s”, “%(one)s” and “%(other)s” are not recognised as for and against, so the result will "
            "not say “Adopted” or “Rejected”. If this is a motion, write “Yes” and “No”, or “For” and “Against”."
        ) % {"ballot": title, "one": answers[0], "other": answers[1]}


def _on_both(draft: Draft) -> dict[str, str]:
    """Return who stands for both kinds of seat, by the id of the substitutes' contest."""
    return {
        substitutes: ", ".join(double_candidates(draft.contest(full), draft.contest(substitutes)))
        for substitutes, full in draft.pairs.items()
    }

# SPDX-License-Identifier: GPL-3.0-or-later
"""The last setup step: lists errors that block sealing and likely mistakes, and asks about very small counts."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Iterator
from typing import Any, Final

from django.http import HttpRequest
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from evote import Office
from evote.frontend.drafts import (
    PLACEHOLDER_OPTION_ID,
    WorksCouncil,
    abstention_options,
    candidate_errors,
    candidates_in_both,
    describe_overlong_list,
    ineligibility_warnings,
    is_second_round,
    large_box_warnings,
    motion_answers,
    namesake_warnings,
    none_of_the_above_warnings,
    overlong_lists,
    reelection_errors,
    reelection_warnings,
    reserved_seat_warnings,
    short_station_warnings,
    small_publication_warnings,
    small_ranking_warnings,
    spelling_variants,
    weighted_contests,
)
from evote.frontend.text import missing_fonts
from evote.manifest import AnswerRule, Draft, Question
from evote.web._hosting.screens.question_text import question_texts
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.election_templates import titles_of
from voting_site.desk.prepare import issuer_files, paper_fields, voter_options
from voting_site.desk.prepare.ballot_form import question_kind
from voting_site.desk.prepare.key_policy_form import quorum_in_words, role_label
from voting_site.desk.prepare.optimistic_locking import verify_current
from voting_site.desk.prepare.setup_step_decorator import TITLES, setup_step
from voting_site.desk.roll import voter_import, voter_upload
from voting_site.desk.roll.vote_weight_privacy_check import rare_weights, weights_of
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, as_sentence

_MIN_PERCENTAGE: Final = 10
"""A joint list whose parts are all smaller was meant as a ratio, such as 2 to 1."""


def review(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Fill the review's context; for a submitted form, validate the draft, save the answers and return True."""
    desk_election, draft = status.desk_election, status.desk_election.office.draft
    left = [step_name for step_name in status.to_do if step_name != "review"]
    voters = Office(desk_election.folder).voters()
    weights = {} if left else weights_of(voters)
    rare = sorted(
        {weight for counts in weights.values() for weight in rare_weights(counts, draft.counting.minimum)}
    )
    small = {frozenset({True}): "publish", frozenset({False}): "withhold"}.get(
        frozenset(contest.accept_small for contest in draft.contests), ""
    )
    # Until the organiser has answered, «publish» is only the example's value.
    must_choose = small == "publish" and "review" in status.notes.to_do and not status.is_test
    weighted = weighted_contests(voters)
    context |= {
        "left": left,
        "is_over": "hours" not in left and draft.timetable.closes <= time.time(),
        "voter_options": voter_options.chosen(draft, request.POST),
        "permits_link": draft.permits("sign_in"),
        "texts": {contest.id: question_texts(contest, contest.id in weighted) for contest in draft.contests},
        "voters": len(voters),
        "people": [
            (member.name, role_label(member.role), status.notes.trustee_emails.get(member.id, ""))
            for _group, member in draft.policy.members
        ],
        "quorum": quorum_in_words(draft.policy),
        "small": "publish" if draft.paper else request.POST.get("small", "" if must_choose else small),
        "minimum": draft.counting.minimum,
        "weighted": any(len(counts) > 1 for counts in weights.values()),
        "rare": ", ".join(map(str, rare)),
        "weights_refused": _weighted_ranking(draft, weights),
        "paper_refusals": _paper_refusals(draft, weights),
        "short_station": list(map(as_sentence, short_station_warnings(draft))),
        "missing_keys": issuer_files.missing_keys(desk_election),
        "changed_names": issuer_files.changed_names(desk_election),
        "no_account": voter_import.sign_in_warning(desk_election, voters),
    }
    if "ballots" not in left:
        # The sealing asks for the latter.
        long_lists_stay = desk_election.is_second_round and is_second_round(draft)
        context |= {
            "faults": list(_blocking_errors(desk_election, draft, long_lists_stay=long_lists_stay)),
            "doubts": [
                *_warnings(desk_election, draft, long_lists_stay=long_lists_stay),
                *map(as_sentence, ineligibility_warnings(draft, lambda: voters)),
                *map(as_sentence, small_ranking_warnings(draft, lambda: voters)),
                *map(as_sentence, large_box_warnings(draft, lambda: voters)),
                *map(as_sentence, small_publication_warnings(draft, lambda: voters)),
            ],
            "balance": WorksCouncil(desk_election.folder).balance(draft),
            "both": _double_candidates(draft),
        }
    voter_options.verify_permitted(draft, request.POST)
    if "preview" in request.POST:
        voter_options.save_for_preview(request, desk_election)
    if not request.POST or "preview" in request.POST:
        return False
    if left:
        raise FormError(_("Some steps are not finished yet."))
    if context["is_over"]:  # the library allows it for a test
        raise FormError(_("Change the hours first."))
    if context["faults"]:
        raise FormError(_("Correct the candidates first."))
    if context["weights_refused"]:
        raise FormError(_("Correct the electors first."))
    if context["paper_refusals"]:
        raise FormError(_("First correct what prevents voting on paper."))
    if context["missing_keys"]:
        raise FormError(_("Every elector needs a voting code first."))
    verify_current(request, desk_election, "review")
    if must_choose and context["small"] not in ("publish", "withhold"):
        raise FormError(_("Choose what happens if very few people vote."), "small")
    if (changed := _with_small_count_choice(context["voter_options"], context["small"], weights)) != draft:
        desk_election.office.revise(changed)
    voter_upload.discard(desk_election)
    return True


review_page = setup_step(review)  # on the laptop; a server adds the submission


def _paper_refusals(draft: Draft, weights: dict[str, Counter[int]]) -> list[tuple[str, str, object]]:
    """Return what rules out paper voting, each with the name and title of the step that mends it."""
    if draft.paper is None:
        return []
    refusals = {
        "ballots": paper_fields.ballots_refusal(draft),
        "hours": paper_fields.hours_refusal(draft.paper, draft.timetable.grace_ends),
        "electors": paper_fields.weights_refusal(draft, weights),
    }
    return [(refusal, step, TITLES[step]) for step, refusal in refusals.items() if refusal]


def _weighted_ranking(draft: Draft, weights: dict[str, Counter[int]]) -> str:
    """Return the refusal of a ranking that was added after a terminal imported a weighted roll (QST-5), or ""."""
    for contest in draft.contests:
        if any(question.ranked for question in contest.questions) and set(weights.get(contest.id, ())) - {1}:
            return _("“%(ballot)s” has a ranking, so every voter must have exactly one vote.") % {
                "ballot": contest.title
            }
    return ""


def _with_small_count_choice(draft: Draft, answer: str, weights: dict[str, Counter[int]]) -> Draft:
    """Apply the organiser's choice to publish or withhold results that have too few ballots to keep votes secret.

    Withholding is refused if a contest has too few electors, or too few who share a voting weight.
    """
    contests = [
        contest.replace(accept_small=answer == "publish") if answer in ("publish", "withhold") else contest
        for contest in draft.contests
    ]
    minimum, titles = draft.counting.minimum, titles_of(draft)
    for contest in (limited for limited in contests if limited.has_candidates and not limited.accept_small):
        voters = weights.get(contest.id)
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
        raise FormError(words % {"ballot": titles[contest.id], "minimum": minimum}, "small")
    return draft.replace(contests=contests)


def _by_title(draft: Draft) -> dict[str, Question]:
    """Return an election draft's questions keyed by a unique display title, so that error messages show that title."""
    titles, found = titles_of(draft), dict[str, Question]()
    for contest in draft.contests:
        for question in contest.questions:
            title = titles[contest.id] + f" – {question.title}" * (len(contest.questions) > 1)
            while title in found:
                title += "′"
            found[title] = question
    return found


def _blocking_errors(desk_election: DeskElection, draft: Draft, *, long_lists_stay: bool) -> Iterator[str]:
    yield from map(as_sentence, reelection_errors(desk_election.folder, draft))
    for title, question in _by_title(draft).items():
        if PLACEHOLDER_OPTION_ID in question.ids:
            yield _("“%(ballot)s” has no candidates yet. Enter them, or say that nobody stands.") % {
                "ballot": title
            }
        else:
            yield from map(
                as_sentence, candidate_errors({title: question}, draft.mode, second_round=long_lists_stay)
            )
    for substitutes, full in draft.pairs.items():
        for spelling, other in spelling_variants(draft.contest(full), draft.contest(substitutes)):
            yield _(
                "“%(one)s” stands as full member, and “%(other)s” as substitute. If this is one person, write the name "
                "in the same way; if not, add a second first name."
            ) % {"one": spelling, "other": other}


def _warnings(desk_election: DeskElection, draft: Draft, *, long_lists_stay: bool) -> Iterator[str]:
    questions = _by_title(draft)
    for title, question in questions.items():
        people = sum(
            len(option.candidates) if question_kind(question) == "lists" else 1
            for option in question.contenders
        )
        if 0 < people < question.seats and PLACEHOLDER_OPTION_ID not in question.ids:
            yield ngettext(
                "“%(ballot)s” has %(seats)s seats and only %(people)s candidate, so some seats will stay vacant.",
                "“%(ballot)s” has %(seats)s seats and only %(people)s candidates, so some seats will stay vacant.",
                people,
            ) % {"ballot": title, "seats": question.seats, "people": people}
        if long_lists_stay:
            yield from (
                as_sentence(describe_overlong_list(title, question, option))
                for option in overlong_lists(question)
            )
        yield from _joint_list_warnings(title, question)
        yield from _motion_warnings(title, question)
    yield from map(as_sentence, namesake_warnings(questions))
    yield from map(as_sentence, reserved_seat_warnings(questions))
    yield from map(as_sentence, none_of_the_above_warnings(questions))
    faults = set(map(as_sentence, reelection_errors(desk_election.folder, draft)))
    warnings = map(as_sentence, reelection_warnings(desk_election.folder, draft))
    yield from (warning for warning in warnings if warning not in faults)
    yield from map(as_sentence, missing_fonts(draft))


def _joint_list_warnings(title: str, question: Question) -> Iterator[str]:
    for option in question.options:
        parts = [union.parts for union in option.unions]
        if max(parts, default=0) >= _MIN_PERCENTAGE and sum(parts) != 100:
            yield _(
                "In “%(ballot)s”, the shares of the joint list “%(list)s” add up to %(total)s, not 100. They will be "
                "read as parts of %(total)s. If you meant percentages, correct them."
            ) % {"ballot": title, "list": option.name, "total": sum(parts)}


def _motion_warnings(title: str, question: Question) -> Iterator[str]:
    answers = [option.name for option in question.options if option.id not in abstention_options(question)]
    if isinstance(question.result, AnswerRule) and len(answers) == 2 and motion_answers(question) is None:
        yield _(
            "In “%(ballot)s”, “%(one)s” and “%(other)s” are not recognised as for and against, so the result will "
            "not say “Adopted” or “Rejected”. If this is a motion, write “Yes” and “No”, or “For” and “Against”."
        ) % {"ballot": title, "one": answers[0], "other": answers[1]}


def _double_candidates(draft: Draft) -> dict[str, str]:
    """Map each contest for substitutes to the names of its candidates who also stand for a seat as full member."""
    return {
        substitutes: ", ".join(candidates_in_both(draft.contest(full), draft.contest(substitutes)))
        for substitutes, full in draft.pairs.items()
    }

# SPDX-License-Identifier: GPL-3.0-or-later
"""Making a draft's implied rules explicit before sealing, and choosing the manifest's format version.

Spec: MAN-18
"""

from __future__ import annotations

from collections.abc import Mapping

from evote._core.manifest.candidate_ages import with_numbered_candidates
from evote._core.manifest.contests import AnyContest, QuestionContest, refuse_contest
from evote._core.manifest.draft import Draft
from evote._core.manifest.model import Election, with_accept_small_stated
from evote._core.manifest.motion_answer_recognition import abstention_options
from evote._core.manifest.questions import Question, with_declared_meaning
from evote._core.manifest.regime import round_of
from evote._core.manifest.substitute_contest_pairing import (
    candidates_in_both,
    could_pass_on,
    spelling_variants,
)


def complete_draft(draft: Draft, *, sealed: Election | None = None) -> Draft:
    """Return the draft election with its implied counting rules made explicit, as it will be sealed.

    Empty ballots become blank votes where they would raise a majority. An answer called abstention is declared as
    one. Contests of full members and of substitutes are paired if somebody stands in both, and a seat that a full
    member leaves then passes on to another list. A reserved seat goes to the oldest candidate, unless the draft says
    otherwise. A first round without a regime is stated only if it would be taken for a second, so that the manifest
    keeps a version that earlier readers accept. Candidates without an age are numbered, unless a tie goes by age.
    A contest without `accept_small` has it in a test, and not in a real election.

    Args:
        sealed: The manifest with which this draft was sealed before. Its reserved and substitutes' seats keep their
            rules.

    Raises:
        ParameterError: A name is spelled in two ways in a pair (MAN-18).

    Spec: MAN-18
    """
    earlier = sealed.questions if sealed else {}
    contests = {
        contest.id: _complete_contest(contest, earlier).replace(passes_on=None) for contest in draft.contests
    }
    for substitutes_id, full_id in draft.pairs.items():
        full = draft.contest(full_id)
        substitutes = contests[substitutes_id]
        for spelling, other in spelling_variants(full, substitutes):
            raise refuse_contest(
                "MAN-18",
                substitutes_id,
                "{one} stands in {full}, and {other} in {contest}. If this is one person, write the name in the same "
                "way; if not, tell them apart, for example by a second first name.",
                one=spelling,
                full=full_id,
                other=other,
            )
        if candidates_in_both(full, substitutes):
            contests[substitutes_id] = substitutes.replace(substitutes_of=full_id)
        if could_pass_on(full, substitutes) and not (sealed and _leaves_seats_vacant(sealed, substitutes_id)):
            contests[substitutes_id] = contests[substitutes_id].replace(passes_on=True)
    stated = with_accept_small_stated(contests.values(), draft.mode)
    completed = draft.replace(contests=with_numbered_candidates(stated))
    if draft.round == 1 and not draft.regime and round_of(unstated := completed.replace(round=None)) == 1:
        return unstated
    return completed


def _leaves_seats_vacant(sealed: Election, contest_id: str) -> bool:
    """Tell whether a contest of substitutes was sealed by the rule before `passes_on`, where the two differ."""
    for contest in sealed.contests:
        if contest.id == contest_id and contest.substitutes_of and not contest.passes_on:
            return could_pass_on(sealed.contest(contest.substitutes_of), contest)
    return False


def _complete_contest(contest: AnyContest, earlier: Mapping[str, Question]) -> AnyContest:
    """Make the implied counting rules of a contest's questions explicit; return a list contest unchanged."""
    if not isinstance(contest, QuestionContest):
        return contest
    return contest.replace(
        questions=[
            _complete_question(question, earlier.get(name)) for name, question in contest.by_name.items()
        ]
    )


def _complete_question(question: Question, sealed: Question | None) -> Question:
    """Make a question's implied counting rules explicit before the election is sealed.

    Ballots without a mark become blank votes where they would otherwise raise the majority needed, and the meaning of a
    motion's answers is declared.
    """
    keeps_earlier_rule = sealed is not None and sealed.reserved and not sealed.reserved_to
    if question.reserved and not (question.reserved_to or keeps_earlier_rule):
        return question.replace(result=question.result.replace(reserved_to="oldest-candidate"))
    if question.empty_ballots_raise_majority:
        return question.replace(least=1, blank=True)
    found = abstention_options(question)
    if 0 < len(found) < len(question.ids):
        question = question.replace(result=question.result.replace(abstentions=found))
    # A motion that was sealed when fewer names were known keeps its meaning.
    return question if question == sealed else with_declared_meaning(question)


def format_version(election: Election) -> int:
    """Return the lowest manifest format version under which this election is counted by the current rules.

    A lower version is accepted by more readers.

    Spec: MAN-18
    """
    if election.needs_version_8:
        return 8
    if election.needs_version_7:
        return 7
    if election.needs_version_6:
        return 6
    if election.needs_version_5:
        return 5
    if election.needs_version_4:
        return 4
    questions = election.questions.values()
    newer = any(question.shared_affiliations or question.minority_wins for question in questions)
    return 3 if newer or election.needs_version_3 else 2

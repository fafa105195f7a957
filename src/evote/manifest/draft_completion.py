# SPDX-License-Identifier: GPL-3.0-or-later
"""Writing into a draft the rules that it implies, and choosing the format version in which it is sealed.

Spec: MAN-18
"""

from __future__ import annotations

from evote.manifest.contests import AnyContest, QuestionContest
from evote.manifest.key_policy import refuse
from evote.manifest.model import Draft, Election
from evote.manifest.motions import abstention_options
from evote.manifest.questions import Question
from evote.manifest.substitute_pairs import candidates_in_both, spelling_variants


def complete_draft(draft: Draft) -> Draft:
    """Return the draft as it will be sealed, so that a rule that nobody wrote down cannot give a wrong result.

    Empty ballots become blank votes where they would raise a majority. An answer called abstention is declared as
    one. Contests of full members and of substitutes are paired if somebody stands in both.

    Raises:
        ParameterError: A name is spelled in two ways in a pair (MAN-18).

    Spec: MAN-18
    """
    contests = {one.id: _with_questions_completed(one) for one in draft.contests}
    for substitutes_id, full_id in draft.pairs.items():
        full, substitutes = draft.contest(full_id), contests[substitutes_id]
        for one, other in spelling_variants(full, substitutes):
            raise refuse(
                "MAN-18",
                substitutes_id,
                "{one} stands in {full}, and {other} in {contest}. If this is one person, write the name in the same "
                "way; if not, tell them apart, for example by a second first name.",
                one=one,
                full=full_id,
                other=other,
                contest=substitutes_id,
            )
        if candidates_in_both(full, substitutes):
            contests[substitutes_id] = substitutes.replace(substitutes_of=full_id)
    return draft.replace(contests=list(contests.values()))


def _with_questions_completed(contest: AnyContest) -> AnyContest:
    if not isinstance(contest, QuestionContest):
        return contest
    return contest.replace(questions=list(map(_completed, contest.questions)))


def _completed(question: Question) -> Question:
    if question.empty_ballots_raise_majority:
        return question.replace(least=1, blank=True)
    found = abstention_options(question)
    if not 0 < len(found) < len(question.ids):
        return question
    return question.replace(result=question.result.replace(abstentions=found))


def format_version(election: Election) -> int:
    """Return the lowest version in which an election is counted by today's rules, so that most readers accept it.

    Spec: MAN-18
    """
    questions = election.questions.values()
    newer = election.needs_version_3 or any(one.shared_affiliations or one.minority_wins for one in questions)
    return 3 if newer else 2

# SPDX-License-Identifier: GPL-3.0-or-later
"""Making a draft's implied rules explicit before sealing, and choosing the manifest's format version.

Spec: MAN-18
"""

from __future__ import annotations

from evote.manifest.contests import AnyContest, QuestionContest, refuse_contest
from evote.manifest.model import Draft, Election
from evote.manifest.motion_answer_recognition import abstention_options
from evote.manifest.questions import Question
from evote.manifest.substitute_contest_pairing import candidates_in_both, spelling_variants


def complete_draft(draft: Draft) -> Draft:
    """Return the draft election with its implied counting rules made explicit, as it will be sealed.

    Empty ballots become blank votes where they would raise a majority. An answer called abstention is declared as
    one. Contests of full members and of substitutes are paired if somebody stands in both.

    Raises:
        ParameterError: A name is spelled in two ways in a pair (MAN-18).

    Spec: MAN-18
    """
    contests = {contest.id: _complete_contest(contest) for contest in draft.contests}
    for substitutes_id, full_id in draft.pairs.items():
        full, substitutes = draft.contest(full_id), contests[substitutes_id]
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
    return draft.replace(contests=list(contests.values()))


def _complete_contest(contest: AnyContest) -> AnyContest:
    """Make the implied counting rules of a contest's questions explicit; return a list contest unchanged."""
    if not isinstance(contest, QuestionContest):
        return contest
    return contest.replace(questions=list(map(_complete_question, contest.questions)))


def _complete_question(question: Question) -> Question:
    """Make a question's implied counting rules explicit before the election is sealed.

    Ballots without a mark become blank votes where they would otherwise raise the majority needed, and options named as
    abstentions are declared as such.
    """
    if question.empty_ballots_raise_majority:
        return question.replace(least=1, blank=True)
    found = abstention_options(question)
    if not 0 < len(found) < len(question.ids):
        return question
    return question.replace(result=question.result.replace(abstentions=found))


def format_version(election: Election) -> int:
    """Return the lowest manifest format version under which this election is counted by the current rules.

    A lower version is accepted by more readers.

    Spec: MAN-18
    """
    questions = election.questions.values()
    newer = any(question.shared_affiliations or question.minority_wins for question in questions)
    return 3 if newer or election.needs_version_3 else 2

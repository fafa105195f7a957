# SPDX-License-Identifier: GPL-3.0-or-later
"""A club's general meeting on a server, for tests of its minutes and ties."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from evote import Choice
from evote.manifest import Question, QuestionContest
from support.hosted import HostedElection, hosted_draft

ACCOUNTS = Question.of_motion("Comptes", ("Oui", "Non"))
SEATS = Question.of_candidates("Comité", ["Ada Roy", "Bo Duc", "Cléo Fay", "Dan Gil"], seats=2)
RUN_OFF = SEATS.replace(result=SEATS.result.replace(tie_rule=["run-off"]))
TIED_VOTES = (
    "comptes=oui comite=ada-roy,bo-duc",
    "comptes=oui comite=ada-roy,cleo-fay",
    "comptes=non comite=ada-roy",
)


def meeting(
    stage: str, questions: Sequence[Question], votes: Sequence[str] = TIED_VOTES, **fields: Any
) -> HostedElection:
    """Hold it, in memory, as far as a stage."""
    contest = QuestionContest.of_questions("Assemblée générale", questions)
    hosted = HostedElection.create(draft=hosted_draft(title="Club de voile", contests=[contest], **fields))
    return hosted.run_until(stage, votes=[Choice.from_text(text, contest) for text in votes])

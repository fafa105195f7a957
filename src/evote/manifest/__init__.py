# SPDX-License-Identifier: GPL-3.0-or-later
"""The definition that the seal fixes: contests, lists, timetable, key policy and counting plan.

Spec: MAN
"""

from __future__ import annotations

from evote.manifest.contests import AnyContest, Contest, QuestionContest, Section
from evote.manifest.counting_plan import merge_small_units
from evote.manifest.draft_completion import complete_draft
from evote.manifest.key_policy import Group, KeyPolicy, Member
from evote.manifest.lists import Candidate, CandidateList, Option, Partner, Profession
from evote.manifest.lots import (
    Attempt,
    Drawing,
    DrawingSubject,
    Participant,
    drawn_by_hand,
    verify_drawing,
)
from evote.manifest.model import (
    MAX_GRACE,
    CountingPlan,
    Draft,
    Election,
    Manifest,
    Mode,
    Publication,
    Software,
    Timetable,
    Unit,
    Witness,
)
from evote.manifest.questions import (
    Answer,
    AnswerRule,
    Base,
    CountsRule,
    Method,
    MostVotesRule,
    Question,
    SeatsRule,
    Threshold,
)
from evote.manifest.roll_commitment import (
    RollCommitment,
    UnitCommitment,
    WeightCount,
    count_weights,
    roll_digest,
)
from evote.manifest.templates import toy_draft
from evote.manifest.validation import check_capacity, verify_drawn, verify_election, verify_manifest
from evote.params import ParameterSet

__all__ = [
    "MAX_GRACE",
    "Answer",
    "AnswerRule",
    "AnyContest",
    "Attempt",
    "Base",
    "Candidate",
    "CandidateList",
    "Contest",
    "CountingPlan",
    "CountsRule",
    "Draft",
    "Drawing",
    "DrawingSubject",
    "Election",
    "Group",
    "KeyPolicy",
    "Manifest",
    "Member",
    "Method",
    "Mode",
    "MostVotesRule",
    "Option",
    "ParameterSet",
    "Participant",
    "Partner",
    "Profession",
    "Publication",
    "Question",
    "QuestionContest",
    "RollCommitment",
    "SeatsRule",
    "Section",
    "Software",
    "Threshold",
    "Timetable",
    "Unit",
    "UnitCommitment",
    "WeightCount",
    "Witness",
    "check_capacity",
    "complete_draft",
    "count_weights",
    "drawn_by_hand",
    "merge_small_units",
    "roll_digest",
    "toy_draft",
    "verify_drawing",
    "verify_drawn",
    "verify_election",
    "verify_manifest",
]

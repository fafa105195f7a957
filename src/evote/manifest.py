# SPDX-License-Identifier: GPL-3.0-or-later
"""The definition that the seal fixes: contests, lists, timetable, key policy and counting plan.

Spec: MAN
"""

from typing import TYPE_CHECKING

from evote._internal.lazy_imports import lazy_exports

if TYPE_CHECKING:
    from evote._core.manifest.ballot_options import Candidate, CandidateList, Option, Profession
    from evote._core.manifest.contests import Contest, QuestionContest, Section
    from evote._core.manifest.counting_plan import Unit
    from evote._core.manifest.draft import Draft
    from evote._core.manifest.lot_drawing_model import drawn_by_hand
    from evote._core.manifest.model import Witness
    from evote._core.manifest.preference_rules import JudgmentRule, RankingRule
    from evote._core.manifest.questions import Question
    from evote._core.manifest.real_election_draft import real_draft
    from evote._core.manifest.result_rules import CountsRule, MostVotesRule, ReservedSeats, SeatsRule
    from evote._core.manifest.sealed_manifest import Manifest
    from evote._core.manifest.templates import toy_draft
    from evote._core.manifest.threshold import Threshold
    from evote._core.manifest.timetable import PaperVoting, Timetable
    from evote._core.manifest.trustee_threshold_policy import Group, KeyPolicy, Member

__all__ = [
    "Candidate",
    "CandidateList",
    "Contest",
    "CountsRule",
    "Draft",
    "Group",
    "JudgmentRule",
    "KeyPolicy",
    "Manifest",
    "Member",
    "MostVotesRule",
    "Option",
    "PaperVoting",
    "Profession",
    "Question",
    "QuestionContest",
    "RankingRule",
    "ReservedSeats",
    "SeatsRule",
    "Section",
    "Threshold",
    "Timetable",
    "Unit",
    "Witness",
    "drawn_by_hand",
    "real_draft",
    "toy_draft",
]
_HOMES = {
    "evote._core.manifest.ballot_options": ["Candidate", "CandidateList", "Option", "Profession"],
    "evote._core.manifest.contests": ["Contest", "QuestionContest", "Section"],
    "evote._core.manifest.result_rules": ["CountsRule", "MostVotesRule", "ReservedSeats", "SeatsRule"],
    "evote._core.manifest.draft": ["Draft"],
    "evote._core.manifest.trustee_threshold_policy": ["Group", "KeyPolicy", "Member"],
    "evote._core.manifest.preference_rules": ["JudgmentRule", "RankingRule"],
    "evote._core.manifest.sealed_manifest": ["Manifest"],
    "evote._core.manifest.timetable": ["PaperVoting", "Timetable"],
    "evote._core.manifest.questions": ["Question"],
    "evote._core.manifest.threshold": ["Threshold"],
    "evote._core.manifest.counting_plan": ["Unit"],
    "evote._core.manifest.model": ["Witness"],
    "evote._core.manifest.lot_drawing_model": ["drawn_by_hand"],
    "evote._core.manifest.real_election_draft": ["real_draft"],
    "evote._core.manifest.templates": ["toy_draft"],
}
__getattr__ = lazy_exports(__name__, _HOMES)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting options with which an election can be sealed (MAN-20, MAN-21, PAP-1)."""

from __future__ import annotations

import pytest

from evote._core.manifest.templates import QUESTION_TEMPLATES, sample_key_policy
from evote._core.manifest.voting_options import verify_voting_options
from evote._core.protocol.manifest_and_seal_building import make_manifest
from evote.errors import ParameterError
from evote.manifest import KeyPolicy, PaperVoting, Threshold
from evote.software import software
from support.forgery import refused

BOARD, COUNCIL = QUESTION_TEMPLATES["board"](0), QUESTION_TEMPLATES["works-council"](0)
SERVER = KeyPolicy.server_held("Server")


def with_contests(draft, **fields):
    return draft.replace(contests=[contest.replace(**fields) for contest in draft.contests])


@pytest.mark.parametrize(
    ("template", "policy", "option", "value"),
    [
        ("works-council", None, "early_closing", True),
        ("works-council", None, "sign_in", "link"),
        ("board", sample_key_policy(), "early_closing", True),
        ("board", sample_key_policy(), "sign_in", "link"),
        ("board", SERVER, "checking_minutes", 15),
    ],
)
def test_sealing_refuses_an_option_that_is_not_permitted(template, policy, option, value):
    verify_voting_options(BOARD.replace(**{option: value}))
    draft = QUESTION_TEMPLATES[template](0)
    draft = draft.replace(policy=policy or draft.policy)
    verify_voting_options(draft)
    with refused(ParameterError, "MAN-20", option):
        make_manifest(draft.replace(**{option: value}), (), software())


def test_works_council_has_only_its_legal_quorum() -> None:
    quarter = Threshold(numerator=1, denominator=4)
    verify_voting_options(with_contests(BOARD, quorum=quarter))
    with pytest.raises(ParameterError, match="only the quorum that the law sets") as refusal:
        verify_voting_options(with_contests(COUNCIL, quorum=quarter))
    assert refusal.value.check == "MAN-21"


def test_server_may_not_hold_the_key_of_a_declared_works_council() -> None:
    with refused(ParameterError, "RMT-21"):
        verify_voting_options(COUNCIL.replace(regime="fr-works-council", policy=SERVER))


def test_draft_may_have_paper_voting_only_after_the_grace_period() -> None:
    draft, end = with_contests(BOARD, accept_small=True), BOARD.timetable.grace_ends
    paper = PaperVoting.make(channels=("station",), opens=end, ends=end + 3600)
    verify_voting_options(draft.replace(paper=paper))
    with refused(ParameterError, "PAP-1"):
        verify_voting_options(draft.replace(paper=paper.replace(opens=end - 60)))

# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-21, MAN-22: what is guessed for an election that declares nothing, and what a declaration puts in its documents."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from evote import Office, ParameterError
from evote._core.manifest.regime import (
    REGIMES,
    council_contests,
    guessed_regimes,
    looks_like_works_council,
    offered_regime,
    regime_of,
    round_of,
)
from evote._core.manifest.templates import QUESTION_TEMPLATES, sample_key_policy, small_list_election
from evote.manifest import Question
from evote.office.documents.seal_text import describe_minimum
from evote.office.documents.works_council_details import CouncilDetails
from evote.office.documents.works_council_sheets import CouncilSheets
from evote.office.setup.first_round_winners import FIRST_ROUND_FILE, FirstRound, with_regime
from evote.office.setup.second_round import second_draft
from evote.seats import union_audience
from support.document_text import cerfa, minutes, words
from support.sample_question_results import college, meeting, read, votes

ROOT, FAR = Path(__file__).parents[4], 4_000_000_000
COUNCIL, MOTION = QUESTION_TEMPLATES["works-council"](FAR), Question.of_motion("Canteen")
BOARD = Question.of_candidates("Board", ["Ada", "Bo"], seats=2), votes(5, 0)


def with_motion(contest):
    return contest.replace(questions=[MOTION, *contest.questions])


def test_guesses_stay_apart_and_a_declaration_gives_one_answer() -> None:
    mixed = COUNCIL.replace(contests=[with_motion(COUNCIL.contests[0])], mode="REAL")
    guessed = regime_of(mixed)
    assert (guessed.allows_link_sign_in, guessed.allows_server_key, guessed.keeps_shares) == (
        True,
        False,
        True,
    )
    assert (council_contests(mixed), guessed.name) == ([], None)
    declared = mixed.replace(regime="fr-works-council")
    assert (declared.permits("sign_in"), len(council_contests(declared))) == (False, 1)

    both = COUNCIL.replace(policy=sample_key_policy())
    assert (regime_of(both).keeps_shares, regime_of(both).keeps_voter_data) == (True, True)
    assert guessed_regimes(both) == ["fr-works-council", "fr-civil-service"]
    own = both.replace(regime="own-rules")
    assert (regime_of(own), guessed_regimes(own), council_contests(own)) == (REGIMES["own-rules"], [], [])
    assert looks_like_works_council(own)


@pytest.mark.parametrize(
    ("draft", "template", "offered"),
    [
        (COUNCIL, "lists", False),
        (small_list_election(FAR), "works-council", False),
        (small_list_election(FAR), "lists", True),
        (small_list_election(FAR), "", False),
    ],
)
def test_server_key_is_offered_as_before_where_nothing_is_declared(draft, template, offered) -> None:
    assert offered_regime(draft, template).allows_server_key is offered


def test_declared_works_council_keeps_its_forms_and_audience_beside_a_motion() -> None:
    held = college("titulaires", "Cadres", 30, {COUNCIL.options[0]: 20})
    held = held._replace(contest=with_motion(held.contest), counts=[votes(12, 8), *held.counts])
    reading = read(held, version=5, regime="fr-works-council")
    assert "Quotient électoral" in words(CouncilSheets(reading, CouncilDetails(), {}, False).printout(), "fr")
    assert union_audience(reading.election.manifest, reading.outcomes).valid == 20
    assert "Canteen" not in "".join(cerfa(reading))


@pytest.mark.parametrize("regime", REGIMES)
def test_seal_and_minutes_name_the_regime(regime: str) -> None:
    reading, name = read(meeting(20, BOARD), version=5, regime=regime), str(REGIMES[regime].name)
    assert name in minutes(reading)
    assert any(name in str(line) for line in describe_minimum(reading.election.manifest))


@pytest.mark.parametrize(
    ("declared", "this", "following"),
    [({}, 2, None), ({"round": 1}, 1, 2), ({"regime": "own-rules"}, 1, 2), ({"round": 3}, 3, 4)],
)
def test_origin_gives_the_round_only_where_nothing_is_declared(declared, this, following) -> None:
    reading = read(meeting(20, BOARD), version=5, origin="vote.example.org/elections/2", **declared)
    manifest, text = reading.election.manifest, minutes(reading)
    assert round_of(manifest) == this
    assert ("This is a second round" in text, "This is round 3" in text) == (this == 2, this == 3)
    second = second_draft(manifest, reading.outcomes)
    assert (second.regime, second.round) == (manifest.regime, following)


def test_second_round_stays_one_when_it_gets_a_regime(tmp_path: Path) -> None:
    office = Office.create(
        tmp_path / "second", QUESTION_TEMPLATES["referendum"](FAR).replace(regime="own-rules")
    )
    (office.folder / FIRST_ROUND_FILE).write_bytes(FirstRound.make(seated=()).to_bytes())
    office.import_roll([{"voter_id": 1, "name": "Ada"}])
    with pytest.raises(ParameterError, match="made as a second round"):
        office.seal()
    assert with_regime(office.folder, office.draft, "own-rules").round == 2


def test_trustees_page_has_the_same_table() -> None:
    source = (ROOT / "clients/js/trustee/page/regime.js").read_text()
    found = re.findall(r'"([a-z-]+)": \{ name: .*keepsShares: (true|false)', source)
    assert found == [(name, str(regime.keeps_shares).lower()) for name, regime in REGIMES.items()]

# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-28, MAN-29: what the set-up says of a threshold, a bonus, Sainte-Laguë and a tie for the youngest."""

from __future__ import annotations

from fractions import Fraction
from pathlib import Path

import pytest

from evote import Contest, Office, toy_draft
from evote._core.manifest.explicit_rule_defaults import format_version
from evote._core.protocol.manifest_and_seal_building import make_manifest
from evote.errors import ParameterError
from evote.languages import translate
from evote.manifest import Threshold
from evote.office.review.consequences import describe_consequences

COUNCIL = Contest.of_lists("Council", {"Blue": ["Ada", "Bo"], "Green": ["Cy", "Di"]}, seats=2)


def findings(folder: Path, draft) -> dict[str, str]:
    return {one.kind: translate("en", one.text) for one in Office.create(folder, draft).review()}


@pytest.mark.parametrize(
    "given", [Fraction(5, 100), 0.05, "1/20", Threshold.make(numerator=1, denominator=20)]
)
def test_threshold_is_exact_however_it_is_given(given: object) -> None:
    assert COUNCIL.replace(threshold=given).threshold.fraction == Fraction(1, 20)


def test_threshold_of_five_is_not_taken_for_five_percent() -> None:
    with pytest.raises(ParameterError, match="fraction from 0 to 1"):
        COUNCIL.replace(threshold=5)


def test_election_without_these_rules_keeps_its_version_and_bytes() -> None:
    assert format_version(toy_draft(COUNCIL)) == 2
    assert b"threshold" not in COUNCIL.to_bytes()
    assert COUNCIL.replace(threshold=0, bonus_seats=None) == COUNCIL


@pytest.mark.parametrize("regime", ["fr-works-council", "fr-civil-service"])
def test_french_regime_refuses_these_rules_in_the_review_and_at_the_sealing(
    tmp_path: Path, regime: str
) -> None:
    draft = toy_draft(COUNCIL.replace(method="sainte-lague")).replace(regime=regime)
    found = findings(tmp_path / "election", draft)
    assert "Sainte-Laguë method is not allowed" in found["list-rules"]
    assert "voting-options" not in found
    with pytest.raises(ParameterError) as refusal:
        make_manifest(draft, (), None)
    assert refusal.value.check == "MAN-29"


def test_review_refuses_these_rules_in_a_pair_that_only_the_sealing_would_declare(tmp_path: Path) -> None:
    full = COUNCIL.replace(id="full", title="Full members", bonus_seats=1)
    draft = toy_draft(full, COUNCIL.replace(id="substitutes", title="Substitutes"))
    assert "substitutes have a ballot of their own" in findings(tmp_path / "election", draft)["list-rules"]


def test_review_states_the_rules_their_base_and_what_happens_if_two_lists_lead() -> None:
    draft = toy_draft(COUNCIL.replace(threshold=Threshold.more_than(Fraction(1, 40)), bonus_seats=1))
    text = " ".join(translate("en", line) for line in describe_consequences(draft, []))
    assert "more than 2.5% of the valid votes" in text
    assert "Only the votes of the lists that reach it count" in text
    assert "If several lists tie for the most votes, nobody is elected." in text

# SPDX-License-Identifier: GPL-3.0-or-later
"""The works council that the manual's pictures show is prepared without a mistake."""

from __future__ import annotations

from pathlib import Path

from evote import Office
from evote._core.manifest.templates import invented_trustees, sample_key_policy, small_policy, works_council
from evote.office import read_roll
from support.desk_data import candidates_table
from support.hosted_preparation import TRUSTEES, electors_table


def test_pictured_candidates_are_on_the_roll(tmp_path: Path) -> None:
    office = Office.create(tmp_path / "election", works_council(1_900_000_000))
    office.import_lists(candidates_table("works-council")[1])
    office.import_roll(read_roll(electors_table()[1], office.draft))
    assert "not-an-elector" not in [finding.kind for finding in office.review()]


def test_pictured_trustees_are_not_those_of_a_template() -> None:
    assert not TRUSTEES.keys() & {*invented_trustees(sample_key_policy()), *invented_trustees(small_policy())}

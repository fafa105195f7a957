# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote lists rules`, and what the import says about "None of the above"."""

from __future__ import annotations

from pathlib import Path

from evote._core.manifest.threshold import HALF
from evote.manifest import Threshold
from support.questions import contest, named, ranking
from vectors.cases.format_version_3 import _lists, _reserving

from .conftest import run, succeed
from .test_ranking_setup import election, importing


def said(*arguments: object) -> str:
    return " ".join(run(*arguments).output.split())


def test_none_of_the_above_is_imported_without_an_age_and_can_be_made_a_candidate(tmp_path: Path) -> None:
    office = election(tmp_path, contest(ranking(2)))
    table = "candidate,born\nAucun,\nAda Roy,1970-05-31\nBo Duc,1960-05-31\n"
    assert "'Aucun' was read as a rejection" in said(*importing(office, table), "--yes")
    assert office.draft.questions["one.q"].none_of_the_above == "aucun"
    assert "write one of aucun" in said("lists", "rules", office.folder, "one", "--none-of-the-above", "x")
    succeed("lists", "rules", office.folder, "--none-of-the-above", "")  # the only question needs no name
    assert office.draft.questions["one.q"].none_of_the_above is None
    assert [option.candidates[0].age_rank for option in office.draft.options] == [3, 2, 1]


def test_none_of_the_above_can_be_added_alone(tmp_path: Path) -> None:
    office = election(tmp_path, contest(ranking(2)))
    succeed(*importing(office, "candidate\nNone of the above\n"), "--add")
    asked = office.draft.questions["one.q"]
    assert (asked.contenders, asked.none_of_the_above) == (ranking(2).options, "none-of-the-above")


def test_reserved_seat_and_quorum_rules_are_set_only_where_they_apply(tmp_path: Path) -> None:
    office = election(
        tmp_path, _reserving(_lists("full", "PQ"), "Q"), contest(named("Yes", "No", quorum=HALF))
    )
    rules = ("lists", "rules", office.folder)
    assert "the oldest of their candidates" in said(*rules, "full")
    assert "not a motion" in said(*rules, "full", "--quorum-of", "people")
    assert "reserves no seat" in said(*rules, "one", "--reserved-to", "most-votes")
    assert "with the most votes" in said(*rules, "full", "--reserved-to", "most-votes")
    succeed(*rules, "one", "--quorum-of", "people")
    council, motion = office.draft.questions.values()
    assert council.reserved_to == "most-votes"
    assert motion.quorum_counts_people


def test_fixed_quorum_can_count_people_and_sealing_states_what_adopts(tmp_path: Path) -> None:
    office = election(tmp_path, contest(named("Yes", "No", quorum=Threshold.of_number(7))))
    succeed("lists", "rules", office.folder, "--quorum-of", "people")
    assert office.draft.questions["one.q"].quorum_counts_people
    assert "“Yes” is a vote to adopt." in said("seal", office.folder)

# SPDX-License-Identifier: GPL-3.0-or-later
"""RNK-9, QST-5: whole records of rankings and judgments, honest and with a forged outcome, before all three verifiers."""

from __future__ import annotations

from collections import Counter
from pathlib import Path

import pytest

from clients.test_trustee_verification import assert_records_are_accepted, verdicts_of, visit
from evote.ballot import Choice
from evote.manifest import Section
from evote.verify import audit_record
from records.honest import sealed
from records.hostile import outcome_with
from records.selftest_archive import unpacked
from support.questions import contest, judgment, question, ranking
from support.second_verifier import second_report
from support.simulator import load_json

TWO_UNITS = [Section.make(id=name, name=name) for name in "xy"]
HEAVY = 2**52 - 2


def first_findings(record: Path, until: str = "end") -> list[str]:
    """Return the first rule that the library finds broken, if any, and that of the second verifier."""
    first, second = audit_record(record, until=until), second_report(record, until)
    assert first.verified == (not first.failures)
    return [one.check for one in first.failures[:1]] + [one[0] for one in second.findings[:1]]


@pytest.mark.e2e
def test_second_verifier_states_order_and_table_instead_of_votes() -> None:
    report = second_report(unpacked()[0] / "preferences")
    assert report.findings == []
    assert (
        "judgment.q: blank 1; won by o2; order o2 > o1 > o3; o1 [1, 1, 1]; o2 [1, 2, 0]; o3 [1, 0, 2]"
        in report.notes
    )


@pytest.mark.e2e
def test_all_verifiers_accept_ties_weights_units_blank_and_withheld_contests(tmp_path: Path) -> None:
    both = (ranking(2, "a", tie_rule=["lot"]), judgment(2, "b", seats=2))
    youngest_first = ranking(3, method="borda", seats=2).replace(options=ranking(3).options[::-1])
    contests = (
        contest(ranking(3, seats=2, tie_rule=["lot"]), id="lot"),
        contest(youngest_first, id="age"),
        contest(judgment(3, seats=2, tie_rule=["lot"]), id="weights").replace(sections=TWO_UNITS),
        contest(*both, id="blank"),
        contest(*both, id="nobody"),
        contest(*both, id="withheld").replace(accept_small=False),
    )
    rolls = {f"{one.id}-all": Counter({1: 5}) for one in contests}
    rolls |= {"weights-x": Counter({HEAVY: 2}), "weights-y": Counter({1: 3})}
    world = sealed(tmp_path / "world", rolls, contests, minimum=2)
    world.tied = {"lot.q": ("o1", "o2", "o3"), "weights.q": ("o1", "o2")}
    world.open()
    world.answer(
        {
            "lot-all": ("o1>o2>o3", "o2>o3>o1", "o3>o1>o2"),
            "age-all": ("o2>o3", "o2>o1"),
            "weights-y": ("o1:Fair,o2:Fair,o3:Good", "blank"),
            "blank-all": ("blank", "blank"),
            "withheld-all": ("a=o2 b=o2:Good",),
        }
    )
    fair = Choice.grades(dict.fromkeys(("o1", "o2", "o3"), "Fair"))
    world.publish([world.encrypt("weights-x", fair, HEAVY) for _ in range(2)])
    world.finish()
    record = world.record.path
    assert first_findings(record) == []
    seats = {one.id: load_json(record / "seats" / f"{one.id}.json") for one in contests}
    lot, age, weights = (seats[name]["questions"][0] for name in ("lot", "age", "weights"))
    assert lot["winners"] == lot["lots"][:2] != []
    assert (age["winners"], age["tied"]) == (["o2", "o1"], ["o3", "o1"])
    assert (weights["winners"], weights["table"][2]) == (["o3", weights["lots"][0]], [1, 2 * HEAVY, 0])
    assert load_json(record / "sums" / "weights-y.json")["units"] == ["weights-y"]
    assert seats["withheld"]["withheld"]
    for name in ("blank", "nobody", "withheld"):
        found = [(one["winners"], one["tied"], one["vacant"]) for one in seats[name]["questions"]]
        assert found == [([], [], 1), ([], [], 2)]
    assert_records_are_accepted([record])


FORGED = {
    # question, its false fields, whether they are votes: the trustee's page refuses those, and disagrees with others (RMT-9)
    "a pairwise table with the same row sums": (0, {"table": ((0, 1, 1), (1, 0, 0), (0, 0, 0))}, True),
    "another merit profile": (1, {"table": ((0, 1, 0), (0, 0, 1))}, True),
    "a further row": (1, {"table": ((1, 0, 0), (0, 0, 1), (0, 0, 0))}, True),
    "no table": (0, {"table": None}, True),
    "a table on another kind of question": (2, {"table": ((0, 1), (0, 0))}, True),
    "the losers of a ranking exchanged": (0, {"order": (("o1",), ("o3",), ("o2",))}, False),
    "a false tie in a judgment": (1, {"order": (("o1", "o2"),)}, False),
    "no order": (1, {"order": None}, False),
    "an order on another kind of question": (2, {"order": (("o1",), ("o2",))}, False),
    "another winner of a ranking": (0, {"winners": ("o2",)}, False),
    "another winner of a judgment": (1, {"winners": ("o2",)}, False),
}


@pytest.mark.e2e
def test_forged_table_order_or_winners_are_refused(tmp_path: Path) -> None:
    asked = contest(ranking(3, "a"), judgment(2, "b"), question([0, 0], "c"))
    start = sealed(tmp_path / "start", {"one-all": Counter({1: 5})}, (asked,))
    start.open()
    start.answer({"one-all": ["a=o1>o2>o3 b=o1:Good c=o1"]})
    visits = {}
    for name, (number, fields, _) in {"honest": (0, {}, True), **FORGED}.items():
        world = start.copy(tmp_path / name)
        world.finish(outcome_with("one", number, **fields)(world))
        assert first_findings(world.record.path) == (["SEA-9"] * 2 if fields else []), name
        visits[name] = visit(world.record.path, "adoption")
    found = dict(zip(visits, verdicts_of(*visits.values()), strict=True))
    expected = {
        name: "Wrong RES-4 invalid" if are_votes else "disagrees SEA-9"
        for name, (*_, are_votes) in FORGED.items()
    }
    assert found == expected | {"honest": "right"}


@pytest.mark.e2e
def test_all_verifiers_refuse_a_ranking_with_two_units(tmp_path: Path) -> None:
    rolls = {unit: Counter({1: 5}) for unit in ("one-x", "one-y")}
    record = sealed(tmp_path / "world", rolls, (contest(ranking(2)).replace(sections=TWO_UNITS),)).record.path
    assert first_findings(record, "sealed") == ["QST-5"] * 2
    assert verdicts_of(visit(record, "election")) == ["Wrong QST-5 invalid"]

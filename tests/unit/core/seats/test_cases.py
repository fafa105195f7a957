# SPDX-License-Identifier: GPL-3.0-or-later
"""The cases of `cases.md`: ties, caps, vacancies, no votes, averages and remainders."""

from __future__ import annotations

from itertools import count
from pathlib import Path
from typing import get_args

import pytest

from evote._core.manifest.result_rules import Method
from evote._core.seats.allocation import HIGHEST_AVERAGE, LARGEST_REMAINDER
from evote.seats import ListTally, allocate_seats

METHODS = {"A": HIGHEST_AVERAGE, "R": LARGEST_REMAINDER, "S": "sainte-lague"}
RULES = {
    "V": "most-votes",
    "C": "most-candidates",
    "O": "oldest-candidate",
    "Y": "youngest-candidate",
    "L": "lot",
}
FIELDS = (
    "number", "method", "seats", "votes", "candidates", "rule", "ranks", "incomplete", "lots", "quotient", "then",
    "filled", "vacant", "words",
)  # fmt: skip


def read_cases() -> list[dict[str, str]]:
    """Return the rows of the table."""
    text = Path(__file__).with_name("cases.md").read_text(encoding="utf-8")
    rows = [line.strip("|").split("|") for line in text.splitlines() if line.startswith("| ")][1:]
    return [dict(zip(FIELDS, (cell.strip() for cell in row), strict=True)) for row in rows]


CASES = read_cases()


def numbers(text: str) -> tuple[int, ...]:
    return tuple(map(int, text.split()))


def lists_of(case: dict[str, str]) -> list[ListTally]:
    votes = numbers(case["votes"])
    candidates = numbers(case["candidates"]) or (int(case["seats"]),) * len(votes)
    rank = count(1)
    ranks = [tuple(next(rank) for _ in range(number)) for number in candidates]
    if case["ranks"]:
        ranks = [tuple(map(int, one.split(","))) for one in case["ranks"].split("/")]
    return [
        ListTally(name, *entry) for name, *entry in zip("abcdefgh", votes, candidates, ranks, strict=False)
    ]


@pytest.mark.parametrize("case", CASES, ids=[case["number"] for case in CASES])
def test_seat_allocation_matches_hand_worked_case(case: dict[str, str]) -> None:
    found = allocate_seats(
        int(case["seats"]),
        lists_of(case),
        [RULES[letter] for letter in case["rule"] or "VCL"],
        method=METHODS[case["method"]],
        incomplete=case["incomplete"] or "vacant",
        lots=[name for name in case["lots"].split(",") if name],
    )
    assert found.by_quotient == numbers(case["quotient"])
    assert [f"{step.winner}:{step.how}" for step in found.steps] == case["then"].split()
    assert found.seats == numbers(case["filled"])
    assert found.vacant == int(case["vacant"])
    assert found.lots_used == bool(case["lots"])


def test_hand_worked_seat_cases_cover_every_method_and_rule() -> None:
    assert len(CASES) >= 40
    assert [case["number"] for case in CASES] == [str(number) for number in range(1, len(CASES) + 1)]
    assert all(case["words"] for case in CASES)
    for wanted in ("average", "remainder", "no-effect", *RULES.values()):
        assert any(f":{wanted}" in case["then"] for case in CASES), wanted
    for method in METHODS:
        kinds = [case for case in CASES if case["method"] == method]
        assert {case["incomplete"] for case in kinds} >= {"vacant", "second"}
        assert any(not any(numbers(case["votes"])) for case in kinds)
        assert any(case["lots"] for case in kinds)


@pytest.mark.parametrize("file", ["clients/js/src/kinds.js", "tools/verify_record.py"])
def test_js_client_and_second_verifier_name_every_allocation_method(file: str) -> None:
    text = (Path(__file__).parents[4] / file).read_text(encoding="utf-8")
    assert all(method in text for method in get_args(Method))

# SPDX-License-Identifier: GPL-3.0-or-later
"""RNK-1, RNK-3 to RNK-9: library and second verifier agree on the manifests, plans and results of rankings and judgments."""

from __future__ import annotations

import json
import random
import re
from collections import Counter
from itertools import combinations, combinations_with_replacement, pairwise, product

import pytest

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.protocol.outcome_derivation import _ties_of
from evote._core.protocol.sum_verification import ContestCount
from evote.manifest import QuestionContest
from records.edits import LARGEST
from records.outcomes import ELECTION, random_drawing
from support.questions import contest, judgment, ranking
from support.second_verifier import SECOND, answer, asked
from support.simulator import draft, sealed_manifest
from vectors.library_outputs import ballot_plans, plain

from .test_question_outcomes import (
    EMPTY,
    Json,
    first_rule,
    first_seats,
    random_options,
    random_question,
    second_rules,
    second_seats,
    spoil,
)

METHODS = ("schulze", "borda", "judgment")
SHAPE = re.compile(SECOND.shape("evote/seats").encode())  # required of large files before they are parsed


def random_preference(source: random.Random, method: str, size: int, name: str = "q") -> Json:
    rule = {"seats": source.randint(1, size), "tie_rule": [source.choice(("lot", "oldest-candidate"))]}
    if method == "judgment":
        rule |= {"rule": "judgment", "grades": list("ABCDEFGHIJ"[: source.choice((2, 3, 3, 4, 10))])}
    else:
        rule |= {"rule": "ranking", "method": method}
    return EMPTY["questions"][0] | {"id": name, "options": random_options(source, size, 1, 2), "result": rule}


def random_table(source: random.Random, question: Json, valid: int) -> list[list[int]]:
    """Return a table that keeps RNK-5. Large profiles differ by single votes, far from the median too."""
    size, grades = len(question["options"]), question["result"].get("grades")
    if grades:
        common = [source.randint(0, valid) for _ in grades[1:]]
        common[-1] = source.choice((common[-1], valid - common[0]))
        ends = [
            sorted(min(valid, max(0, end + source.randint(-1, 1))) for end in common) for _ in range(size)
        ]
        return [[high - low for low, high in pairwise((0, *row, valid))] for row in ends]
    table = [[0] * size for _ in range(size)]
    for pair in combinations(range(size), 2):
        i, j = source.sample(pair, 2)
        table[i][j] = source.randint(0, valid)
        table[j][i] = source.randint(0, valid - table[i][j])
    return table


def count_of(table: list[list[int]], valid: int) -> QuestionCount:
    return QuestionCount(1, valid, tuple(map(sum, table)), table=tuple(map(tuple, table)))


@pytest.mark.parametrize("number", [80, pytest.param(4000, marks=pytest.mark.exhaustive)])
@pytest.mark.parametrize("method", METHODS)
def test_both_verifiers_derive_identical_outcomes_from_random_tables(method: str, number: int) -> None:
    source, seen = random.Random(number), set()
    totals = (0, 1, 1, 2, 2, 3, 6, 9, *[LARGEST - 1, LARGEST - 2] * (method == "judgment"))
    for _ in range(number):
        question, valid = random_preference(source, method, source.randint(2, 7)), source.choice(totals)
        written = EMPTY | {"questions": [question]}
        made = QuestionContest.from_edited_text(canonical_json(written))
        counted = ContestCount(
            made, (count_of(random_table(source, question, valid), valid),), valid + 1, False
        )
        tie = _ties_of(ELECTION, counted).get("one.q")
        drawing = random_drawing(source, "one.q", list(made.questions[0].ids), tie.items if tie else ())
        lots = {"one.q": drawing} if drawing else {}
        first = first_seats(counted, lots)
        assert second_seats(written, counted, lots) == first, (written, counted, lots)
        if isinstance(first, bytes):
            assert SHAPE.fullmatch(first)
            seen.update(question["result"]["tie_rule"] if json.loads(first)["questions"][0]["tied"] else ())
    assert seen == {"lot", "oldest-candidate"}


@pytest.mark.parametrize("valid", range(6))
def test_second_verifiers_majority_judgment_equals_removing_votes_one_by_one(valid: int) -> None:
    def removed(votes: list[int]) -> tuple[int, ...]:
        return tuple(votes.pop(len(votes) // 2) for _ in range(valid))

    for pair in combinations_with_replacement(combinations_with_replacement(range(4), valid), 2):
        fast = SECOND.majority_values([list(map(votes.count, range(4))) for votes in pair], valid)
        slow = [removed(list(votes)) for votes in pair]
        assert (fast[0] < fast[1], fast[0] > fast[1]) == (slow[0] < slow[1], slow[0] > slow[1]), pair


def test_both_verifiers_accept_only_tables_that_the_valid_votes_can_fill() -> None:
    for a, b in product(range(4), repeat=2):
        for question, table, possible in (
            (ranking(3), [[0, 1, 1], [1, 0, a], [1, b, 0]], a + b <= 3),
            (judgment(2), [[1, 1, 1], [a, 0, b]], a + b == 3),
        ):
            assert count_of(table, 3).adds_up(question) == possible
            assert SECOND.table_adds_up(asked(plain(contest(question))).questions[0], table, 3) == possible


@pytest.mark.parametrize("number", [40, pytest.param(1500, marks=pytest.mark.exhaustive)])
def test_both_verifiers_agree_on_validity_and_plans_of_random_manifests(number: int) -> None:
    source, seen, frame = random.Random(number), set(), draft((contest(ranking(2)),))
    for _ in range(number):
        roll = Counter({source.choice((1, 1, 1, 1, 2)): 2 ** source.choice((0, 2, 5, 11, 12, 13, 30, 51))})
        manifest = plain(sealed_manifest(frame, {"one-all": roll}))
        manifest["parameters"] = source.choice(list(SECOND.SETS))
        sizes = (source.randint(2, 19), source.randint(2, 4), 2)
        questions = [
            random_preference(source, source.choice(METHODS), size, f"q{k}") for k, size in enumerate(sizes)
        ]
        questions.append(random_question(source, "other", "counts", 3))
        manifest["contests"][0]["questions"] = source.sample(questions, source.randint(1, 3))
        if source.random() < 0.3:
            spoil(source, manifest)
        seen.add(rule := first_rule(manifest))
        assert rule in second_rules(manifest), manifest
        if not rule:
            given = {
                "contest": manifest["contests"][0],
                "digit_bits": manifest["roll"][0]["weight"].bit_length(),
                "room": SECOND.SETS[manifest["parameters"]] // 2 - 2,
            }
            assert answer("ballot-plans", given) == ballot_plans(given), given
    assert seen >= {"", "RNK-1", "QST-5", "QST-6"}


@pytest.mark.parametrize("question", [ranking(0, seats=2), judgment(0, seats=2)])
def test_both_verifiers_leave_the_seats_vacant_where_nobody_stands(question) -> None:
    made = contest(question)
    manifest = plain(sealed_manifest(draft((made,)), {"one-all": Counter({2: 9})}))
    assert first_rule(manifest) == ""
    assert "" in second_rules(manifest)
    given = {"contest": plain(made), "digit_bits": 5, "room": 254}
    assert answer("ballot-plans", given) == ballot_plans(given)
    counted = ContestCount(made, (QuestionCount(0, 0, ()),), 18, False)
    assert second_seats(plain(made), counted, {}) == (seats := first_seats(counted, {}))
    assert (b'"vacant":2' in seats, b"table" in seats) == (True, False)

# SPDX-License-Identifier: GPL-3.0-or-later
"""The count checker gives the verdicts of the vectors, for the rules that it has: SEL, SUM-1 and OPN."""

from __future__ import annotations

import json
import random
from pathlib import Path

import pytest

from proofs.count_checker import Ballot, Checker, Contest, Document, Key, Opening, lists, number
from vectors.test_vectors import changed

pytestmark = pytest.mark.proofs


def vectors(name: str) -> Document:
    return json.loads((Path(__file__).parents[1] / "vectors" / f"{name}.json").read_bytes())


def accepted(name: str) -> dict[str, Document]:
    return {case["name"]: case["given"] for case in vectors(name)["accepted"]}


def verdicts(name: str, rules: str) -> list:
    good = accepted(name)
    bad = [case for case in vectors(name)["rejected"] if case["check"].startswith(rules)]
    assert good
    assert bad
    return [
        *(pytest.param(given, True, id=title) for title, given in good.items()),
        *(pytest.param(changed(case, good[case["from"]]), False, id=case["change"]) for case in bad),
    ]


def key_of(election: str) -> Key:
    return Key.of(number(accepted("elections")[election]["keys"]["modulus"]))


def contest_of(election: str, contest: str) -> Contest:
    return Contest.sealed(accepted("elections")[election]["manifest"], contest)


def alone_and_by_batch(
    checker: Checker, key: Key, contest: Contest, document: Document, room: int = 0
) -> set[bool]:
    ballot, source = Ballot.of(document, key, contest.b), random.Random(0)
    return {
        checker.batch(key, [(contest, ballot)], rho, room)
        for rho in (None, [[source.getrandbits(128) for _ in ballot.a]])
    }


@pytest.mark.parametrize(("given", "valid"), verdicts("selections", "SEL"))
def test_selections(checker: Checker, given: Document, valid: bool) -> None:
    key, contest = (
        Key.of(number(given["modulus"])),
        Contest(given["digit_bits"], [lists(given["options"] - 1)]),
    )
    assert checker.accepts(key, contest, [Ballot.of(given, key, contest.b)]) == valid


@pytest.mark.parametrize(("given", "valid"), verdicts("ballots", "SEL"))
def test_ballots(checker: Checker, given: Document, valid: bool) -> None:
    contest = contest_of(given["election"], given["ballot"]["contest"])
    assert alone_and_by_batch(checker, key_of(given["election"]), contest, given["ballot"]) == {valid}


@pytest.mark.parametrize("case", vectors("question-ballots")["accepted"], ids=lambda case: case["name"])
def test_question_ballots(checker: Checker, case: Document) -> None:
    given = case["given"]
    contest = Contest.of(given["contest"], given["digit_bits"])
    key = key_of(given["election"])
    assert alone_and_by_batch(checker, key, contest, case["gives"]["ballot"], given["room"]) == {True}


@pytest.mark.parametrize("case", vectors("ballot-plans")["accepted"], ids=lambda case: case["name"])
def test_ballot_plans(checker: Checker, case: Document) -> None:
    def written(form: dict[int, int]) -> dict[str, str]:
        return {str(k): str(multiple) for k, multiple in form.items()}

    given = case["given"]
    plan = checker.plan(Contest.of(given["contest"], given["digit_bits"]), given["room"])
    assert plan.ok
    assert case["gives"] == {
        "clauses": [list(map(written, clause)) for clause in plan.clauses],
        "sums": [{"form": written(form), "labels": list(map(list, labels))} for form, labels in plan.sums],
    }


@pytest.mark.parametrize(("given", "valid"), verdicts("results", "OPN"))
def test_results(checker: Checker, given: Document, valid: bool) -> None:
    election, result = given["election"], given["result"]
    key, contest = key_of(election), contest_of(election, result["contest"])
    cast = [one for one in accepted("sums")[election]["ballots"] if one["unit"] in given["sum"]["units"]]
    figures = checker.count(
        key, contest, [Ballot.of(one, key, contest.b) for one in cast], [Opening.of(result)]
    )
    assert figures == (
        {(0, option): votes for option, votes in enumerate(result["counts"])} if valid else None
    )

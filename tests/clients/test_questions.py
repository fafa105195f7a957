# SPDX-License-Identifier: GPL-3.0-or-later
"""Every kind of ballot between the library, the browser client and the second verifier."""

from __future__ import annotations

import json
import random
from collections import Counter
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import gmpy2
import pytest
from benchmarks.browser import election_files

from evote._core.crypto.fixed_base_exponentiation import base_table
from evote._core.encoding.base64url import encode_base64url
from evote._core.manifest.ballot_encoding_plan import Label, plan_ballot
from evote._core.manifest.contests import AnyContest
from evote._core.proofs.ballot_statement import Form
from evote._core.proofs.ballot_validity import SelectionStatement, find_invalid_selections
from evote._core.record.ballot import Ballot, Slot
from evote.ballot import encrypt_ballot
from evote.encoding import decode_base64url
from evote.errors import ParameterError
from evote.manifest import Question, QuestionContest
from support import simulator
from support.forgery import deal_by_hand
from support.node import run
from support.questions import KINDS, choice_of, contest, judgment, question, random_answers, ranking
from support.second_verifier import SECOND, of_record
from support.toy_keys import factored_key

pytestmark = pytest.mark.e2e
CONTESTS = {"lists": simulator.contest("one", 10), **KINDS}
UNIT = "one-all"
FEW = 3
VOTERS = 1000  # counters of 10 bits: at toy-512, strike-outs take four sums, and 150 options seven pages


@pytest.fixture(scope="module")
def keyed() -> tuple[Any, ...]:
    """A toy key whose factors are known."""
    keys, shares = deal_by_hand(*factored_key()[1:])
    return keys, shares, simulator.drilled(keys, shares)


def cells(asked: Question, answer: Any) -> list[tuple[int, int]]:
    """Return the cells of the table that a ranking or judgment should set, with rows from 1."""
    if answer == "blank":
        return []
    if asked.scale:
        grades = [answer["grades"].get(name, asked.scale[-1]) for name in asked.ids]
        return list(enumerate(map(asked.scale.index, grades), 1))
    ranks = [answer["ranks"].get(name, float("inf")) for name in asked.ids]
    return [(i, j) for i, rank in enumerate(ranks, 1) for j, other in enumerate(ranks) if rank < other]


def meant(asked: AnyContest, answers: Mapping[str, Any]) -> Counter[Label]:
    """Return the counters that answers should set."""
    counters = Counter[Label]()
    for number, one in enumerate(asked.questions):
        answer = answers[one.id]
        if one.preferential:
            counters.update([(number, *cell) for cell in cells(one, answer)] or [(number, 0)])
            continue
        marked = [answer["list"]] if one.strike and answer != "blank" else answer
        options = [0] if answer == "blank" else [one.ids.index(name) + 1 for name in marked]
        counters.update((number, option) for option in options)
        if isinstance(answer, dict):
            counters.update((number, options[0], place - 1) for place in answer["struck"])
    return counters


def held(world: simulator.World, statement: SelectionStatement) -> Counter[Label]:
    """Decrypt the sums of one ballot by the factors of the key, and return their counters."""
    key, p, q = factored_key()
    order, base = (p - 1) * (q - 1), 1 << statement.digit_bits
    counters = Counter[Label]()
    for form, labels in world.election.plan("one").sums:
        message = pow(statement.encrypted(form), order, key.square) // key.n * pow(order, -1, key.n) % key.n
        for label in labels:
            message, count = divmod(message, base)
            counters[label] += count
        assert message == 0
    return +counters


@pytest.mark.sample("strike-outs-3", "names-3", "grades-3")
@pytest.mark.parametrize("count", [FEW, pytest.param(500, marks=pytest.mark.exhaustive)])
@pytest.mark.parametrize("kind", CONTESTS)
def test_python_and_js_verify_each_others_ballots_of_every_question_kind(
    kind: str, count: int, keyed: tuple[Any, ...], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    if count > FEW:  # Python's own powers would take most of the time
        monkeypatch.setattr(SECOND, "pow", lambda *given: int(gmpy2.powmod(*given)), raising=False)
    asked, source = CONTESTS[kind], random.Random(kind)
    manifest = simulator.sealed_manifest(simulator.draft([asked]), {UNIT: Counter({1: VOTERS})})
    world = simulator.World(tmp_path, manifest, keyed=keyed)
    election, powers = world.election, base_table(world.election.key)
    choices = [choice_of(random_answers(asked, source)) for _ in range(count)]
    ours = [
        encrypt_ballot(election, Slot("one", "all", UNIT, 1), one, powers=powers).to_bytes()
        for one in choices
    ]
    answers = [random_answers(asked, source) for _ in range(count)]
    given = {
        **election_files(election),
        "ballots": list(map(encode_base64url, ours)),
        "votes": [{"slot": {"contest": "one", "unit": UNIT, "weight": 1}, "choice": one} for one in answers],
    }
    (texts,) = json.loads(run("node", "test/exchange.js", given=json.dumps([given])))
    theirs = list(map(decode_base64url, texts))

    items = [election.selection_item(Ballot.from_bytes(one)) for one in theirs]
    assert not find_invalid_selections(items)
    assert [held(world, statement) for statement, _ in items] == [meant(asked, one) for one in answers]
    assert set(map(of_record(world.record.path).refusal, [*ours, *theirs])) == {""}


def random_question(source: random.Random, name: str) -> Question:
    blank = source.random() < 0.5
    match source.choice(["one mark", "strike", "marks", "ranking", "judgment"]):
        case "ranking":
            return ranking(source.randint(2, source.choice([5, 8, 12])), name)
        case "judgment":
            return judgment(source.randint(2, 20), name, grades=list("ABCDEFGHIJ"[: source.randint(2, 10)]))
        case "one mark":
            return question([0] * source.choice([2, 15, 16, 17, source.randint(2, 255)]), name, blank=blank)
        case "strike":
            return question([source.randint(1, 20) for _ in range(source.randint(1, 20))], name, strike=True)
    size = source.randint(2, source.choice([4, 12, 150]))
    least = source.randint(1, size) if blank else source.randrange(size)
    most = source.choice([size, source.randint(max(least, 1), size)])
    return question([0] * size, name, least=least, most=most, blank=blank)


def derived(asked: QuestionContest, digit_bits: int, room: int, choices: list[Any]) -> object:
    """Return the plan and the picks as the client's helper writes them, or the rule that refuses the contest."""

    def written(form: Form) -> dict[str, str]:
        return {str(k): str(multiple) for k, multiple in form.items()}

    try:
        plan = plan_ballot(asked, digit_bits, room)
    except ParameterError as refusal:
        return refusal.check
    return {
        "clauses": [list(map(written, clause)) for clause in plan.clauses.clauses],
        "sums": [{"form": written(form), "labels": list(map(list, labels))} for form, labels in plan.sums],
        "picks": [list(plan.picks(choice_of(one).answers_to(asked))) for one in choices],
    }


def test_python_and_js_derive_same_ballot_plans_and_proof_branches() -> None:
    source, cases = random.Random(0), []
    while len(cases) < 300:
        asked = contest(*(random_question(source, f"q{number}") for number in range(source.randint(1, 4))))
        digit_bits, room = source.randint(1, 24), source.choice([254, 1022, 1534])
        if all(digit_bits * (len(one.options) + 1) <= room for one in asked.questions if one.strike):  # QST-4
            cases.append((asked, digit_bits, room, [random_answers(asked, source) for _ in range(2)]))
    given = [
        {"contest": json.loads(asked.model_dump_json()), "digit_bits": bits, "room": room, "choices": choices}
        for asked, bits, room, choices in cases
    ]
    theirs = json.loads(run("node", "test/exchange-plans.js", given=json.dumps(given)))
    for case, found in zip(cases, theirs, strict=True):
        assert found == derived(*case)
    assert 0 < theirs.count("QST-6") < 100

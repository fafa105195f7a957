# SPDX-License-Identifier: GPL-3.0-or-later
"""QST-1 to QST-7, SEA-13 to SEA-18: library and second verifier agree on random contests of questions and their results.

Numbers are small, so that ties and edges are frequent.
"""

from __future__ import annotations

import json
import random
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import asdict
from fractions import Fraction
from typing import Any
from unittest.mock import patch

import pytest

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.manifest.validation import verify_manifest
from evote._core.protocol.outcome_derivation import _ties_of, derive_outcome
from evote._core.protocol.sum_verification import ContestCount
from evote.errors import EvoteError
from evote.manifest import Manifest, QuestionContest
from records.outcomes import ELECTION, RULES, UNIONS, random_drawing
from support.questions import contest, question
from support.second_verifier import SECOND, Judge, answer, asked, question_counts, seats_file
from support.simulator import ORIGIN, draft, sealed_manifest
from vectors.library_outputs import ballot_plans

Json = dict[str, Any]
EMPTY: Json = json.loads(contest(question([0, 0])).to_bytes())
SHARES = ((0, 1), (1, 4), (1, 2), (2, 4), (2, 3))


def share(source: random.Random, shares: tuple[tuple[int, int], ...] = SHARES) -> Json:
    return dict(zip(("numerator", "denominator"), source.choice(shares), strict=True))


def random_options(source: random.Random, number: int, fewest: int, most: int) -> list[Json]:
    """Return options with fewest to most names, some of them common to several unions."""
    ranks = source.sample(range(1, 1 + number * most), number * most)
    return [
        {
            "id": f"o{place}",
            "name": f"Option {place}",
            "affiliation": source.choice(UNIONS),
            "unions": [
                {"name": name, "parts": source.randint(1, 7)}
                for name in source.sample(UNIONS, source.choice((0, 0, 0, 2, 3)))
            ],
            "candidates": [
                {"name": f"Name {place}.{i}", "age_rank": ranks.pop()}
                for i in range(source.randint(fewest, most))
            ],
            "professions": [],
        }
        for place in source.sample(range(number), number)
    ]


def random_question(source: random.Random, name: str, kind: str, size: int) -> Json:
    """Return a valid question with this many options, two or more. `council` is `seats` with strike-outs."""
    least, most, names, of = 1, 1, (0, 1), source.choice(("valid", "registered"))
    if kind in ("council", "seats"):
        before, names = source.sample(RULES, source.choice((0, 0, 1, 2, 3))), (1, source.randint(1, 6))
        result = {
            "rule": "seats",
            "seats": source.choice((1, 2, 2, 3, 4, 5, 7)),
            "method": "highest-average"
            if kind == "council" or source.random() < 0.5
            else "largest-remainder",
            "tie_rule": before if before[-1:] == ["oldest-candidate"] else [*before, "lot"],
            "incomplete": source.choice(("vacant", "second")),
            "quorum": share(source),
            "struck": source.choice(("behind", "by-votes")) if kind == "council" else "",
        }
    elif kind == "most-votes":
        tie, seats = source.choice(("lot", "oldest-candidate")), source.randint(1, 4)
        names = (0 if tie == "lot" else 1, 2)
        result = {"rule": kind, "seats": seats, "majority": share(source), "of": of, "tie_rule": [tie]}
    elif kind == "answer":
        result = {"rule": kind, "majority": share(source, SHARES[2:]), "of": of, "quorum": share(source)}
    else:
        result = {"rule": "counts", "grades": kind == "grades"}
    if kind in ("most-votes", "counts"):
        most = source.choice((1, size, source.randint(1, size)))
        least = source.choice((0, 1, source.randint(0, min(most, size - 1))))
    return {
        "id": name,
        "title": "Question",
        "options": random_options(source, size, *names),
        "drawing": [],
        "least": least,
        "most": most,
        "blank": kind == "council" or (least > 0 and source.random() < 0.7),
        "strike": kind == "council",
        "result": result,
    }


def random_count(source: random.Random, one: Json, weight: int) -> QuestionCount:
    """Return the count of lawful ballots of this weight, which often come in equal batches."""
    options, batch = one["options"], source.choice((1, 2, 5, 10, 10))
    blank, votes = 0, [0] * len(options)
    for start in range(0, weight, batch):
        number = min(batch, weight - start)
        if one["blank"] and source.random() < 0.1:
            blank += number
            continue
        for place in source.sample(range(len(options)), source.randint(one["least"], one["most"])):
            votes[place] += number
    level = one["most"] == 1 and one["blank"] and source.random() < 0.3
    if level:
        blank, votes = weight % len(options), [weight // len(options)] * len(options)
    struck = []
    for option, ballots in zip(options, votes, strict=True):
        tenth = -(-ballots // 10)
        times = (0,) if level else source.choice(((0,), (0, 0, max(tenth - 1, 0), tenth), range(ballots + 1)))
        struck.append(tuple(source.choices(times, k=len(option["candidates"]))))
    return QuestionCount(blank, weight - blank, tuple(votes), tuple(struck) if one["strike"] else ())


def random_results(
    seed: int, kinds: tuple[str, ...]
) -> Iterator[tuple[Json, ContestCount, dict[str, Drawing]]]:
    """Yield contests with their counts, and drawings that are mostly those that the ties need."""
    source = random.Random(seed)
    while True:
        names = "ab"[: source.choice((1, 1, 1, 2))]
        questions = [
            random_question(source, name, source.choice(kinds), source.randint(2, 5)) for name in names
        ]
        plain, withheld = {**EMPTY, "questions": questions}, source.random() < 0.03
        weight = 0 if withheld else source.choice((source.randint(0, 12), 10 * source.randint(1, 9)))
        counts = tuple(random_count(source, one, weight) for one in questions)
        edge = (
            source.choice((weight, counts[0].valid)) * source.choice((2, 2, 4, 3)) // source.choice((1, 1, 2))
        )
        registered = max(weight, source.choice((0, edge, edge, edge + 1)))
        made = QuestionContest.from_edited_text(canonical_json(plain))
        counted = ContestCount(made, counts, registered, withheld)
        ties, lots = _ties_of(ELECTION, counted), {}
        for one in questions:
            name, options = f"one.{one['id']}", [option["id"] for option in one["options"]]
            if drawing := random_drawing(source, name, options, ties[name].items if name in ties else ()):
                lots[name] = drawing
        yield plain, counted, lots


def first_seats(counted: ContestCount, lots: Mapping[str, Drawing]) -> bytes | str:
    """Return the published seats, or the rule by which the library refuses a drawing of lots."""
    try:
        return derive_outcome(ELECTION, counted, lots).to_bytes()
    except EvoteError as error:
        return error.check


def second_seats(plain: Json, counted: ContestCount, lots: Mapping[str, Drawing]) -> bytes | str:
    judge, made = Judge(), asked(plain)
    judge.election, judge.manifest = (
        ELECTION.id,
        SECOND.Object(origin=ORIGIN, parameters="toy-512", version=2),
    )
    made.update(weight=counted.registered, withheld=counted.withheld)
    counts = question_counts(made, [asdict(one) for one in counted.questions])
    try:
        return seats_file(judge, made, counts, {name: one.to_bytes() for name, one in lots.items()})
    except SECOND.Refused as refusal:
        return str(refusal).split()[0]


def cases(one: Json, found: Json, counted: ContestCount) -> Iterator[str]:
    """Yield what is of interest in the result of a question."""
    rule, valid, holds = one["result"], found["votes_cast"], {"withheld": counted.withheld}
    if "quorum" in rule and rule["quorum"]["numerator"] and valid:
        present = valid + found["blank"] * (rule["rule"] == "answer")
        missing = Fraction(*rule["quorum"].values()) * counted.registered - present
        holds |= {"quorum exactly": missing == 0, "quorum just missed": 0 < missing < 1}
        holds["quorum by blank votes"] = missing <= 0 < missing + present - valid
    if "majority" in rule and valid:
        majority = Fraction(*rule["majority"].values())
        exactly = majority * (valid if rule["of"] == "valid" else counted.registered) in found["votes"]
        holds[f"exactly {majority} of {rule['of']}"] = majority and exactly
        holds[f"{rule['rule']}, {'won' if found['winners'] else 'nobody'}"] = True
    if found["tied"]:
        holds[f"tie of names, {rule['tie_rule'][0]}"] = True
    if rule.get("grades") and valid:
        holds["half at a grade"] = any(
            2 * sum(found["votes"][:i]) == valid for i in range(len(one["options"]))
        )
    for option, won, struck in zip(one["options"], found["lists"], found["struck"], strict=False):
        names = [candidate["name"] for candidate in option["candidates"]]
        yield from [f"order changed, {rule['struck']}"] * (won["elected"] != names[: won["seats"]])
        yield from ["exactly a tenth"] * any(0 < 10 * times == won["votes"] for times in struck)
        yield from ["mean is a fraction"] * (won["seats"] > 0 < sum(struck) % len(names))
        yield from [f"list exhausted, {rule['incomplete']}"] * (won["seats"] == len(names) < rule["seats"])
    holds |= {"joint list": any(x["denominator"] > 1 for x in found["unions"]), "vacant": found["vacant"]}
    yield from (step["decided_by"] for step in found["steps"])
    yield from (name for name, true in holds.items() if true)


EVERYWHERE = {
    "withheld", "quorum exactly", "quorum just missed", "joint list", "vacant", "average", "lot", "SEA-6", "SEA-8", "LOT-1",
}  # fmt: skip
COUNCILS = {
    "order changed, behind", "order changed, by-votes", "exactly a tenth", "mean is a fraction", "list exhausted, vacant",
    "list exhausted, second", "no-effect", *RULES,
}  # fmt: skip
OTHERS = {
    "remainder", "quorum by blank votes", "answer, won", "answer, nobody", "most-votes, won", "most-votes, nobody",
    "tie of names, lot", "tie of names, oldest-candidate", "half at a grade",
    *(f"exactly {majority} of {of}" for majority in ("1/4", "1/2", "2/3") for of in ("valid", "registered")),
}  # fmt: skip


@pytest.mark.parametrize("number", [500, pytest.param(10_000, marks=pytest.mark.exhaustive)])
@pytest.mark.parametrize(
    ("kinds", "expected"),
    [
        pytest.param(("council",), COUNCILS, id="works councils"),
        pytest.param(("seats", "answer", "grades", "counts", *["most-votes"] * 3), OTHERS, id="other rules"),
    ],
)
def test_both_verifiers_derive_identical_question_outcomes_from_random_counts(
    kinds, expected, number
) -> None:
    """Refused drawings come on top of the number. Of two wrong drawings, either may be named."""
    seen = Counter()
    for plain, counted, lots in random_results(number, kinds):
        first, second = first_seats(counted, lots), second_seats(plain, counted, lots)
        if isinstance(first, str):
            assert second == first or (isinstance(second, str) and len(counted.questions) > 1), (
                plain,
                counted,
            )
            seen[first] += 1
            continue
        assert second == first, (plain, counted, lots)
        for one, found in zip(plain["questions"], json.loads(first)["questions"], strict=True):
            seen.update(set(cases(one, found, counted)))
        seen["results"] += 1
        if seen["results"] == number:
            break
    print(dict(seen))
    assert {name for name in EVERYWHERE | expected if seen[name] <= number // 2000} == set()


def spoil(source: random.Random, manifest: Json) -> None:
    """Change one value, which mostly breaks a rule."""
    questions = manifest["contests"][0]["questions"]
    one = source.choice(questions)
    size, option = len(one["options"]), source.choice(one["options"])
    changes = [
        (one, "id", questions[0]["id"]),
        (one, "least", source.choice((0, 1, 2, size))),
        (one, "most", source.choice((1, 2, size, min(size + 1, 255)))),
        (one, "blank", not one["blank"]),
        (one, "strike", not one["strike"]),
        (one, "options", one["options"][:1]),
        (option, "candidates", []),
        (option, "id", source.choice(("blank", "o0"))),
        (manifest, "mode", "REAL"),
        (one["result"], "struck", source.choice(("", "behind"))),
        (one["result"], "method", "largest-remainder"),
        (one["result"], "grades", True),
        (one["result"], "tie_rule", source.choice((["oldest-candidate"], ["most-votes"], ["lot", "lot"]))),
        (one["result"], "majority", share(source, ((499, 1000), (1, 1), (3, 2)))),
        (one["result"], "quorum", share(source, ((1, 1), (1000, 999)))),
    ]
    where, name, value = source.choice([change for change in changes if change[1] in change[0]])
    where[name] = value


def random_manifests(seed: int, number: int) -> Iterator[Json]:
    """Yield manifests of one contest of questions, with small and large rolls, keys and ballots."""
    source, single = random.Random(seed), contest(question([0, 0]))
    double = single.replace(sections=(*single.sections, single.sections[0].replace(id="more")))
    rolls = [{1: 9}, {1: 300}, {1: 2**20}, {1: 2**40}, {1: 5, 3: 5}]
    frames = []
    for one in (single, single, single, double):
        for parameters in ("toy-512", "evote-3072", "evote-4096"):
            plan = draft((one,), parameters=parameters)
            people = [{unit.id: Counter(roll) for unit in plan.counting.units} for roll in rolls]
            frames += [sealed_manifest(plan, roll).to_bytes() for roll in people]
    for _ in range(number):
        manifest = json.loads(source.choice(frames))
        many = source.choice((1, 1, 1, 1, 1, 2, 2, 3, 3, 12))
        sizes = (2, 3, 5, 15, 16) if many > 3 else (2, 2, 2, 3, 3, 5, 5, 15, 16, 17, source.randint(18, 255))
        kinds = ("seats", "most-votes", "answer", "grades", "counts", *["council"] * (many <= 3))
        manifest["contests"][0]["questions"] = [
            random_question(source, f"q{place}", source.choice(kinds), source.choice(sizes))
            for place in range(many)
        ]
        if source.random() < 0.5:
            spoil(source, manifest)
        yield manifest


def first_rule(manifest: Json) -> str:
    try:
        verify_manifest(Manifest.from_bytes(canonical_json(manifest)))
    except EvoteError as error:
        return error.check
    return ""


def second_rules(manifest: Json) -> set[str]:
    """Return every rule that the second verifier finds broken, or the empty name if there is none."""
    broken = set()

    def check(holds: object, finding: str) -> None:
        if not holds:
            broken.add(finding.split(maxsplit=1)[0])
            if "ENC-5" in broken:
                raise SECOND.Refused(finding)

    with patch.object(SECOND, "check", check):
        answer("manifests", {"manifest": manifest})
    return broken or {""}


@pytest.mark.parametrize(
    "number", [pytest.param(150, marks=pytest.mark.e2e), pytest.param(3000, marks=pytest.mark.exhaustive)]
)
def test_both_verifiers_agree_on_validity_and_ballot_encoding_of_random_contests(number) -> None:
    """Of several broken rules, the library may name any."""
    alone = Counter()
    for manifest in random_manifests(number, number):
        rule, rules = first_rule(manifest), second_rules(manifest)
        assert rule in rules, manifest
        alone[rule] += len(rules) == 1
        if not rule:
            given = {
                "contest": manifest["contests"][0],
                "digit_bits": sum(unit["weight"] for unit in manifest["roll"]).bit_length(),
                "room": SECOND.SETS[manifest["parameters"]] // 2 - 2,
            }
            plan = ballot_plans(given)
            assert answer("ballot-plans", given) == plan, given
            alone["several sums"] += len(plan["sums"]) > 1
    print(dict(alone))
    assert all(alone[name] for name in ("", "several sums", *(f"QST-{rule}" for rule in range(1, 8))))


@pytest.mark.parametrize(
    ("parameters", "largest", "too_large"),
    [
        pytest.param(
            "evote-2048", [(16, 1, 1)] * 46 + [(14, 1, 1)], [(16, 1, 1)] * 46 + [(15, 1, 1)], id="forms"
        ),
        pytest.param("evote-2048", [(200, 0, 200)], [(201, 0, 201)], id="ciphertexts"),
        pytest.param("toy-512", [(63, 1, 1)] * 8, [(63, 1, 1)] * 8 + [(2, 1, 1)], id="sums"),
        pytest.param("evote-4096", [(200, 0, 200)], [(200, 2, 2)], id="bytes"),
    ],
)
def test_both_verifiers_enforce_same_size_limits_on_ballot_encoding(parameters, largest, too_large) -> None:
    """A question is given by its number of options, `least` and `most`."""
    plan = draft((contest(question([0, 0])),), parameters=parameters)
    manifest = json.loads(sealed_manifest(plan, {"one-all": Counter({1: 9})}).to_bytes())
    for sizes, rule in ((largest, ""), (too_large, "QST-6")):
        manifest["contests"][0]["questions"] = [
            EMPTY["questions"][0]
            | {"id": f"q{place}", "least": least, "most": most, "blank": False}
            | {"options": random_options(random.Random(0), size, 0, 0)}
            for place, (size, least, most) in enumerate(sizes)
        ]
        assert (first_rule(manifest), second_rules(manifest)) == (rule, {rule})

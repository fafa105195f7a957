# SPDX-License-Identifier: GPL-3.0-or-later
"""RMT-9, RMT-25, SEA-9: the trustee's page derives the same outcomes as the library, and objects to any other."""

from __future__ import annotations

import json
import random
from collections import Counter
from dataclasses import asdict
from pathlib import Path
from types import SimpleNamespace

import pytest

from clients.test_trustee_verification import outcomes_of, visit
from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.protocol.outcome_derivation import _apply_rule, _outcome_context, _valid_votes
from evote._core.protocol.sum_verification import ContestCount
from evote._core.record.tally import ListOutcome, QuestionOutcome
from evote.errors import StateError
from evote.manifest import QuestionContest, SeatsRule
from records.honest import sealed
from records.hostile import outcome_with
from records.test_question_outcomes import EMPTY, SHARES, Json, random_count, random_question, share
from support.list_rules import with_random_list_rules
from support.node import run
from support.offline_check import answers_to
from support.questions import contest, named, question

PREFERENTIAL = ("schulze", "borda", "judgment")
KINDS = ("council", "council", "council", "seats", "seats", "most-votes", "answer", "grades", *PREFERENTIAL)


class Source(random.Random):
    def sometimes(self) -> bool:
        return self.random() < 0.35

    def maybe(self, **fields: object) -> Json:
        return fields if self.sometimes() else {}

    def quorum(self) -> Json:
        fixed = {"numerator": 0, "denominator": 1, "minimum": self.randint(1, 12)}
        quorum = fixed if self.sometimes() else share(self, SHARES[1:]) | self.maybe(strict=True)
        return {"quorum": quorum} | self.maybe(quorum_of="people")


def random_preferences(source: Source, kind: str, size: int, weight: int) -> tuple[Json, QuestionCount]:
    asked = random_question(source, "q", "most-votes", size)
    rule = {"seats": min(asked["result"]["seats"], size), "tie_rule": asked["result"]["tie_rule"]}
    ballots = [source.choices(range(4), k=size) for _ in range(weight)]
    if kind == "judgment":
        rule |= {"rule": kind, "grades": list("ABCD")}
        table = [[sum(marks[i] == grade for marks in ballots) for grade in range(4)] for i in range(size)]
    else:
        rule |= {"rule": "ranking", "method": kind}
        table = [[sum(marks[i] < marks[j] for marks in ballots) for j in range(size)] for i in range(size)]
    count = QuestionCount(0, weight, tuple(map(sum, table)), (), table=tuple(map(tuple, table)))
    return asked | {"result": rule, "least": 1, "most": 1, "blank": True}, count


def add_optional_rules(source: Source, asked: Json, kind: str) -> None:
    rule, options = asked["result"], asked["options"]
    if kind in (*PREFERENTIAL, "most-votes"):
        rule |= source.maybe(tie_rule=["run-off"])
        if source.sometimes():
            rule["none_of_the_above"], options[-1]["candidates"] = options[-1]["id"], []
    elif kind == "answer":
        rule |= source.quorum() | source.maybe(of="voters") | source.maybe(majority=share(source))
        if len(options) > 2 and source.sometimes():
            rule |= {"abstentions": [option["id"] for option in options[2:]], "adopting": options[1]["id"]}
    elif kind == "seats":
        rule |= source.maybe(substitutes_per_seat=source.randint(1, 2))
        rule |= with_random_list_rules(source, rule)
    elif kind == "council" and source.sometimes():
        reserved = Counter(source.choices("XY", k=source.randint(1, rule["seats"])))
        rule["reserved"] = [{"category": name, "seats": seats} for name, seats in reserved.items()]
        rule |= {"tie_rule": ["oldest-candidate"]} | source.maybe(reserved_to="oldest-candidate")
        for option in options:
            for candidate in option["candidates"]:
                candidate.update(source.maybe(category=source.choice(list(reserved))))


def random_case(source: Source) -> Json:
    """Return a counted contest with the library's outcome. Numbers are small, so that ties are frequent."""
    kind, size, version = source.choice(KINDS), source.randint(2, 5), source.choice((2, 6, 6))
    weight = source.choice((source.randint(0, 12), 10 * source.randint(1, 6)))
    if kind in PREFERENTIAL:
        asked, count = random_preferences(source, kind, size, weight)
    else:
        asked = random_question(source, "q", kind, size)
        count = random_count(source, asked, weight)
    add_optional_rules(source, asked, kind)
    plain = {**EMPTY, "questions": [asked]} | source.maybe(**source.quorum())
    made = QuestionContest.from_edited_text(canonical_json(plain))
    full = []
    if kind == "council" and source.sometimes():
        full = [
            one["name"] for option in asked["options"] for one in option["candidates"] if source.sometimes()
        ]
        if asked["result"]["incomplete"] == "second" and not source.sometimes():
            plain["passes_on"] = True
    registered = weight * source.choice((1, 1, 2, 4)) + source.randint(0, 1)
    ballots, electors = weight // 2, max(weight // 2, registered // 3)
    manifest = SimpleNamespace(version=version, paper=None, voters_of=lambda _: electors)
    counted = ContestCount(made, (count,), registered, False, ballots)
    context = _outcome_context(SimpleNamespace(manifest=manifest), counted)._replace(
        full_members=frozenset(full), passes_on="passes_on" in plain
    )
    try:
        decided = _apply_rule(made.questions[0], count, context, ())
    except StateError as tie:
        lots = tie.subject.split(",")
        source.shuffle(lots)
        decided = _apply_rule(made.questions[0], count, context, lots) | {
            "lots": lots,
            "drawing": (bytes(32),),
        }
    votes = {"blank": count.blank, "votes": count.votes, "struck": count.struck}
    decided = {"lots": (), "drawing": ()} | votes | decided
    outcome = QuestionOutcome.make(question="q", votes_cast=_valid_votes(made.questions[0], count), **decided)
    return {
        "contest": plain,
        "version": version,
        "full": full,
        "counts": [asdict(count) if count.table else votes],
        "turnout": {"ballots": ballots, "electors": electors, "weight": weight, "registered": registered},
        "withheld": False,
        "stated": {"questions": [json.loads(outcome.to_bytes())]},
    }


@pytest.mark.parametrize(
    "number", [pytest.param(300, marks=pytest.mark.e2e), pytest.param(10_000, marks=pytest.mark.exhaustive)]
)
def test_page_and_library_agree_on_seeded_questions(number: int) -> None:
    source = Source(6)
    cases = [random_case(source) for _ in range(number)]
    assert any(case["stated"]["questions"][0]["lots"] for case in cases)
    assert any("passes_on" in case["contest"] and case["full"] for case in cases)
    found = json.loads(run("node", "test/verify/seats.js", given=json.dumps(cases)))
    assert found["compared"] == number
    assert not found["disagreements"], json.dumps(found["disagreements"][0])


@pytest.mark.e2e
def test_false_winner_substitute_or_quorum_gives_a_reservation_and_is_wrong_offline(tmp_path: Path) -> None:
    rule = SeatsRule.make(
        seats=1, method="highest-average", tie_rule=["lot"], incomplete="vacant", substitutes_per_seat=1
    )
    lists = question([3], "a", result=rule)
    start = sealed(tmp_path / "start", {"one-all": Counter({1: 5})}, (contest(lists, named("Yes", "No")),))
    start.open()
    start.answer({"one-all": ["a=o1 q=o1"]})
    first, second, third = (candidate.name for candidate in lists.options[0].candidates)
    honest = ListOutcome.make(
        list="o1", votes=1, by_quotient=1, won=1, seats=1, elected=[first], substitutes=[second]
    )
    twists = (
        outcome_with("one", 0, lists=[honest]),
        outcome_with("one", 0, lists=[honest.replace(elected=[third])]),
        outcome_with("one", 0, lists=[honest.replace(substitutes=[third])]),
        outcome_with("one", 1, quorum=False, winners=()),
    )
    records = []
    for number, twist in enumerate(twists):
        world = start.copy(tmp_path / str(number))
        world.finish(twist(world))
        records.append(world.record.path)
    assert [found.get("check", found["answer"]) for found in answers_to(*records)] == [
        "adopted",
        *["SEA-9"] * 3,
    ]
    announced = outcomes_of(*(visit(record, "announcement") for record in records))
    checked, *disputed = (found["result"]["text"].split("\n")[1:] for found in announced)
    assert checked == ["Les sièges et les élus ont été vérifiés à partir des voix."]
    for (line,) in disputed:
        assert line.startswith("Réserve")
        assert "evote verify" in line

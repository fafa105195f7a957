# SPDX-License-Identifier: GPL-3.0-or-later
"""PAP-4, PAP-6: however ballots are split between the channels, the result is that of the same ballots cast online.

Online ballots go through the ballot plan and its packed counters, without encryption. Paper ones are counted one by one.
A void ballot is compared with a blank one; a question that offers no blank vote has neither.
"""

from __future__ import annotations

import json
import random
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from types import SimpleNamespace

import pytest

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.ballot_encoding_plan import plan_ballot
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.questions import Answer
from evote._core.manifest.validation import verify_manifest
from evote._core.proofs.ballot_statement import evaluate
from evote._core.proofs.ballot_validity import SelectionWitness
from evote._core.protocol.outcome_derivation import _ties_of, counting_order, derive_outcome
from evote._core.protocol.paper_count import add_paper, paper_problems
from evote._core.protocol.sum_verification import ContestCount
from evote._core.record.paper import PaperAct
from evote._core.record.signed_acts import Closing, UnitMarks
from evote.manifest import Manifest, Question, QuestionContest, drawn_by_hand
from evote.record import PaperContest, PaperQuestion
from records.paper import STATION_AND_POST, figures, sheet
from records.test_question_outcomes import EMPTY, Json, random_question
from support.second_verifier import SECOND, judged, question_counts, seats_file
from support.simulator import contest as list_contest
from support.simulator import draft, sealed_manifest

Ballots = Sequence[Sequence[Answer]]
KINDS = ("council", "seats", "most-votes", "answer", "grades", "counts")
ROOM = 254  # the bits of a sum under toy-512


def any_question(source: random.Random, name: str, kind: str) -> Json:
    """Return a random question, with the rules of versions 3 and 4 too."""
    asked = random_question(source, name, kind, source.randint(2, 4))
    rule, last = asked["result"], asked["options"][-1]
    if "of" in rule:
        rule["of"] = source.choice(("valid", "voters", "registered"))
    if kind == "answer":
        rule |= source.choice(({}, {"quorum_of": "people"})) | source.choice(
            ({}, {"abstentions": [last["id"]]})
        )
    if kind == "most-votes" and source.random() < 0.3:
        rule["tie_rule"] = ["run-off"]
    if kind == "most-votes" and source.random() < 0.3:
        rule["none_of_the_above"], last["candidates"] = last["id"], []
    if kind == "council" and source.random() < 0.4:
        rule |= {"reserved": [{"category": "Managers", "seats": 1}], "tie_rule": ["oldest-candidate"]}
        rule["reserved_to"] = source.choice(("oldest-candidate", "most-votes"))
        for option in source.sample(asked["options"], 2):
            option["candidates"][-1]["category"] = "Managers"
    return asked


def random_manifest(source: random.Random, electors: int) -> Manifest:
    def asking(name: str, *kinds: str, **fields: str) -> QuestionContest:
        questions = [any_question(source, f"q{number}", kind) for number, kind in enumerate(kinds)]
        return QuestionContest.from_edited_text(
            canonical_json(EMPTY | {"id": name, "questions": questions} | fields)
        )

    contests = (
        asking("substitutes", "council", substitutes_of="full"),  # many of its names stand in both
        asking("full", "council"),
        asking("meeting", *source.sample(KINDS[1:], 3)),
        list_contest("lists", seats=source.randint(1, 4)).replace(tie_rule=("most-votes", "lot")),
    )
    manifest = sealed_manifest(
        draft(contests, paper=STATION_AND_POST), {f"{one.id}-all": Counter({1: electors}) for one in contests}
    )
    verify_manifest(manifest)
    return manifest


def random_answer(source: random.Random, asked: Question) -> Answer:
    if asked.blank and source.random() < 0.15:
        return Answer()
    marked = source.sample(asked.options, source.randint(asked.least, asked.most))
    places = range(1, len(marked[0].candidates) + 1) if asked.strike else ()
    return Answer(tuple(one.id for one in marked), tuple(one for one in places if source.random() < 0.15))


def count_online(manifest: Manifest, contest: AnyContest, ballots: Ballots) -> ContestCount:
    bits, counters = manifest.digit_bits(contest.id), Counter()
    plan = plan_ballot(contest, bits, ROOM)
    nonces = (0,) * plan.clauses.ciphertexts
    plaintexts = [SelectionWitness(plan.picks(one), nonces).openings(plan.clauses)[0] for one in ballots]
    for planned in plan.sums:
        total = int(sum(evaluate(planned.form, one) for one in plaintexts))
        for label in planned.labels:
            total, digit = divmod(total, 1 << bits)
            counters[label] += digit
    counts = plan.count(counters, len(ballots))
    return ContestCount(contest, counts, manifest.weight_of(contest.id), False, len(ballots))


def count_question_by_hand(
    source: random.Random, asked: Question, answers: Sequence[Answer]
) -> PaperQuestion:
    votes, unmarked = Counter(), Counter()
    struck = {option.id: [0] * len(option.candidates) for option in asked.options if asked.strike}
    for answer in answers:
        all_struck = answer.struck and len(answer.struck) == len(struck[answer.marked[0]])
        if all_struck or (asked.blank and not answer.marked):
            unmarked[source.choice(("blank", "void"))] += 1
            continue
        votes.update(answer.marked)
        for place in answer.struck:
            struck[answer.marked[0]][place - 1] += 1
    return figures(*(votes[option] for option in asked.ids), struck=[*struck.values()], **unmarked)


def count_by_hand(source: random.Random, contest: AnyContest, ballots: Ballots) -> PaperContest:
    questions = [
        count_question_by_hand(source, asked, [ballot[number] for ballot in ballots])
        for number, asked in enumerate(contest.questions)
    ]
    signatures = len(ballots) + source.choice((0, 0, 1))  # somebody signed, and left without voting
    post, note = source.randint(0, signatures), "An envelope is missing." * (signatures > len(ballots))
    fields = {"envelopes": len(ballots), "set_aside": source.randint(0, 2), "note": note}
    return sheet(contest.id, signatures - post, post, *questions, **fields)


def decide(manifest: Manifest, counts: Sequence[ContestCount]) -> tuple[dict[str, bytes], dict[str, bytes]]:
    """Return the files of seats and of lots; the same tie always draws the same order."""
    election, outcomes, lots = SimpleNamespace(id=bytes(32), manifest=manifest), {}, {}
    for counted in counting_order(counts, outcomes):
        for name, tie in _ties_of(election, counted, outcomes).items():
            lots[name] = drawn_by_hand(tie, tie.items[::-1], ("Ada",), "")
        outcomes[counted.contest.id] = derive_outcome(election, counted, lots, outcomes)
    return tuple({name: one.to_bytes() for name, one in files.items()} for files in (outcomes, lots))


def second_seats(
    manifest: Manifest, online: Sequence[ContestCount], act: PaperAct, lots: dict
) -> dict[str, bytes]:
    judge, seats = judged(manifest.to_bytes()), {}
    judge.election = bytes(32)
    sheets = {one.contest: one for one in SECOND.parse(act.to_bytes(), "paper", 0, "paper").contests}
    for counted in counting_order(online, seats):
        contest, paper = judge.contests[counted.contest.id], sheets[counted.contest.id]
        for asked, found in zip(contest.questions, paper.questions, strict=True):
            assert SECOND.figures_add_up(asked, found, paper.envelopes)
        contest.withheld = False
        counts = question_counts(contest, [*map(asdict, counted.questions)]) + Counter(
            ballots=counted.ballots
        )
        seats[contest.id] = seats_file(judge, contest, counts + SECOND.paper_counts(contest, paper), lots)
    return seats


def changed_by_paper(contest: AnyContest, without: bytes, total: bytes) -> Iterator[str]:
    """Yield the parts of the result that the electronic ballots alone would have given otherwise."""
    before, after = (json.loads(one).get("questions", [json.loads(one)]) for one in (without, total))
    for asked, old, new in zip(contest.questions, before, after, strict=True):
        changed = [
            name for name in ("quorum", "winners", "tied", "lots", "median") if old.get(name) != new.get(name)
        ]
        yield from (f"{asked.result.rule}: {name}" for name in changed)
        if "quorum" in changed and getattr(asked.result, "quorum_of", None):
            yield "quorum of people"
        for first, second in zip(old["lists"], new["lists"], strict=True):
            if first["elected"] != second["elected"]:
                yield "seats" if first["seats"] != second["seats"] else "names"
                yield from ["substitutes"] * bool(contest.substitutes_of)
                yield from ["reserved"] * bool(asked.result.reserved)


def check_split(seed: int) -> set[str]:
    """Hold one election both ways; return what it has covered."""
    source = random.Random(seed)
    voters = source.choice((source.randint(1, 8), source.randint(9, 30)))
    manifest = random_manifest(source, source.choice((voters, voters + 2, 2 * voters, 2 * voters + 1)))
    everybody, online, sheets, seen = [], [], [], set()
    for contest in manifest.contests:
        ballots = [[random_answer(source, asked) for asked in contest.questions] for _ in range(voters)]
        cut = source.randint(0, voters)
        everybody.append(count_online(manifest, contest, ballots))
        online.append(count_online(manifest, contest, ballots[:cut]))
        sheets.append(count_by_hand(source, contest, ballots[cut:]))
        seen |= {{0: "only paper", voters: "no paper"}.get(cut, "both")}
        seen |= {"void" for one in sheets[-1].questions if one.void}
    marks = [
        UnitMarks.of(f"{one.contest.id}-all", Counter([1] * one.ballots), bytes(32), sealed=True)
        for one in online
    ]
    closing = Closing.model_construct(marks=tuple(marks))
    assert not [problem for one in sheets for problem in paper_problems(manifest, closing, one)], seed
    times = dict.fromkeys(("time", "opened", "closed"), STATION_AND_POST.ends)
    act = PaperAct.make(
        election=bytes(32), closing=bytes(32), number=1, reason="", contests=sheets, signatures=(), **times
    )

    online_only = manifest.replace(paper=None)
    seats, lots = decide(online_only, everybody)
    assert decide(manifest, add_paper(online, act)) == (seats, lots), seed
    assert second_seats(manifest, online, act, lots) == seats, seed
    without, _ = decide(online_only, online)
    return seen.union(*(changed_by_paper(one, without[one.id], seats[one.id]) for one in manifest.contests))


@pytest.mark.parametrize("number", [25, pytest.param(10_000, marks=pytest.mark.exhaustive)])
def test_result_does_not_depend_on_the_split_between_channels(number: int) -> None:
    seen = set().union(*map(check_split, range(number)))
    assert seen >= {
        "only paper", "no paper", "both", "void", "seats", "names", "substitutes", "reserved", "quorum of people",
        "seats: quorum", "seats: lots", "answer: quorum", "answer: winners", "most-votes: winners", "most-votes: tied",
        "counts: median",
    }  # fmt: skip

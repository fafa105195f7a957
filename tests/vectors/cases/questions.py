# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of contests of questions: plans, whole ballots, and outcomes."""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.ballot_encoding_plan import plan_ballot
from evote._core.manifest.result_rules import AnswerRule
from evote._core.manifest.threshold import HALF
from evote.ballot import Choice
from evote.manifest import CountsRule, MostVotesRule, QuestionContest, SeatsRule, Threshold
from support.questions import contest, question
from vectors.cases.file import VectorFile
from vectors.cases.seeded_random import SOURCE
from vectors.library_outputs import ELECTIONS, plain, text_of

SMALL = {
    "yes, no or blank": (contest(question([0, 0])), 4, 1534),
    "lists of two names and one, with strike-outs": (contest(question([2, 1], strike=True)), 4, 1534),
    "one or two of three names, or blank": (contest(question([0] * 3, most=2)), 4, 1534),
    "approval, then grades": (
        contest(question([0] * 2, "a", least=0, most=2), question([0] * 3, "b")),
        9,
        36,
    ),
    "one of 34, by rows, on two pages": (contest(question([0] * 34, blank=False)), 1, 20),
}
ANSWERS = ("o1", "o1:2", "o1,o3", "a=o2 b=o3", "o30")


def files() -> Iterator[VectorFile]:
    yield from (_plans(), _ballots(), _outcomes())


def _plans() -> VectorFile:
    file = VectorFile(
        "ballot-plans",
        "A contest, b and room give clauses and sums. A form maps the number of a ciphertext to its multiple, in decimal. "
        "A label is question (from 0), option (0 is blank) and struck name (from 0); an empty one counts nothing.",
        ("QST-6",),
    )
    for name, (asked, bits, room) in SMALL.items():
        file.accept(name, contest=plain(asked), digit_bits=bits, room=room)
    file.reject("QST-6", "nine sums", ("room",), 4)
    return file


def random_draws(asked: QuestionContest, bits: int, room: int) -> list[str]:
    sizes = ELECTIONS["toy-512"].key.parameters
    clauses = plan_ballot(asked, bits, room).clauses
    lengths = [sizes.nonce_bits] * clauses.ciphertexts
    lengths += [sizes.challenge_bits] * (len(clauses.forms) - len(clauses.clauses))
    lengths += [sizes.response_bits] * len(clauses.forms)
    return [text_of(SOURCE.randbits(length).to_bytes(length // 8, "big")) for length in lengths]


def _ballots() -> VectorFile:
    SOURCE.begin("question-ballots")  # or its draws would depend on how many the library has made before
    file = VectorFile(
        "question-ballots",
        "The ballot of weight 1 in the unit `one` for these answers, under the key of the named election, with its id. "
        "`draws` are all random values, in the order of SEL-P2 and SEL-P3.",
        ("QST-8", "SEL-3"),
    )
    for (name, (asked, bits, room)), answer in zip(SMALL.items(), ANSWERS, strict=True):
        answers = [
            {"marked": one.marked, "struck": one.struck}
            for one in Choice.from_text(answer, asked).answers_to(asked)
        ]
        file.accept(
            name,
            election="toy-512",
            contest=plain(asked),
            digit_bits=bits,
            room=room,
            answers=answers,
            draws=random_draws(asked, bits, room),
        )
    file.reject("QST-8", "two marks", ("answers", 0, "marked", 1), "o1")
    file.reject("QST-8", "an unknown option", ("answers", 0, "marked", 0), "o35")
    file.reject("QST-8", "a strike-out", ("answers", 0, "struck", 0), 1)
    file.reject("QST-8", "no mark", ("answers", 0, "marked", 0))
    return file


def _outcomes() -> VectorFile:
    file = VectorFile(
        "question-outcomes",
        "A question, its votes and the registered weight give its outcome.",
        ("SEA-6", "SEA-13", "SEA-14", "SEA-15", "SEA-16", "SEA-17", "SEA-18"),
    )

    def add(name: str, asked: object, votes: list[int], registered: int, **count: object) -> None:
        given = {"blank": 5, "valid": sum(votes), "votes": votes, "struck": [], **count}
        file.accept(
            name, election="toy-512", contest=plain(contest(asked)), count=given, registered=registered
        )

    struck = [[9, 12, 0, 8, 1, 0], [2, 2, 2, 2], [0] * 5]
    for tenth in ("behind", "by-votes"):
        rules = {"method": "highest-average", "tie_rule": ["oldest-candidate"], "incomplete": "second"}
        council = question(
            [6, 4, 5], strike=True, result=SeatsRule.make(seats=6, quorum=HALF, struck=tenth, **rules)
        )
        add(f"works council, {tenth}, the quorum just reached", council, [100, 60, 40], 400, struck=struck)
    add("works council without the quorum", council, [100, 60, 40], 401, struck=struck)
    motion = question([0, 0], result=AnswerRule.make(quorum=HALF))
    add("exactly one half is no majority", motion, [10, 10], 50)
    add("a motion without the quorum", motion, [20, 0], 51)
    two_thirds = AnswerRule.make(majority=Threshold(numerator=2, denominator=3))
    add("exactly two thirds are a majority of two thirds", question([0, 0], result=two_thirds), [20, 10], 50)
    add(
        "the median of an even split",
        question([0] * 4, result=CountsRule.make(grades=True)),
        [3, 2, 0, 5],
        50,
    )
    absolute = MostVotesRule.make(seats=3, majority=HALF)
    add("a seat stays vacant", question([1] * 4, most=3, result=absolute), [6, 9, 5, 1], 50, valid=10)
    by_age = MostVotesRule.make(seats=2, tie_rule=["oldest-candidate"])
    add(
        "a tie for the last seat, by age",
        question([2] * 4, most=2, result=by_age),
        [1, 5, 9, 5],
        50,
        valid=10,
    )
    file.reject(
        "SEA-6", "by lot, and none is drawn", ("contest", "questions", 0, "result", "tie_rule", 0), "lot"
    )
    return file

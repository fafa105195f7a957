# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of seats and of drawings of lots."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import count
from typing import Any

from evote._core.manifest.lot_drawing_model import (
    Attempt,
    Drawing,
    DrawingSecret,
    DrawingSubject,
    Participant,
)
from evote.manifest import drawn_by_hand
from vectors.cases.elections import ORIGIN, TOY
from vectors.cases.file import VectorFile
from vectors.library_outputs import plain, text_of


def files() -> Iterator[VectorFile]:
    """Yield the files."""
    yield seats()
    yield unions()
    yield seats_records()
    yield drawings()


def _lists(votes: Sequence[int], candidates: Sequence[int], ranks: Sequence[Sequence[int]] = ()) -> list[Any]:
    number = count(1)
    ages = ranks or [[next(number) for _ in range(size)] for size in candidates]
    fields = zip("abcdefgh", votes, candidates, ages, strict=False)
    return [dict(zip(("id", "votes", "candidates", "ranks"), one, strict=True)) for one in fields]


def seats() -> VectorFile:
    """Allocation of seats."""
    file = VectorFile(
        "seats",
        "Lists with votes, number of candidates and their age ranks, and the rules of the body; the allocation with "
        "every step. `claims` are averages or remainders as fractions that are not reduced.",
        tuple(f"SEA-{number}" for number in (1, 2, 3, 4, 5, 6, 7, 8, 10)),
    )

    def accept(name: str, seats: int, lists: list[Any], **rules: Any) -> None:
        usual = {
            "tie_rule": ["most-votes", "most-candidates", "lot"], "method": "highest-average", "incomplete": "vacant",
            "lots": [],
        }  # fmt: skip
        file.accept(name, seats=seats, lists=lists, **{**usual, **rules})

    remainder = {"method": "largest-remainder"}
    oldest = {"tie_rule": ["most-votes", "oldest-candidate"]}
    five = [5] * 5
    accept("averages", 10, _lists((5214, 4106, 1903, 777), [10] * 4))
    accept("floating point would give 6", 7, _lists((9,), [7]))
    accept("June 2024, college 2", 5, _lists((3608, 2290, 800, 300, 291), five))
    accept("remainders", 5, _lists((47, 16, 15, 22), five), **remainder)
    accept(
        "numbers that floating point cannot tell apart",
        3,
        _lists((10**15, 10**15 + 1, 10**15 - 1), [3] * 3),
        **remainder,
    )
    accept("a tie that votes decide", 2, _lists((40, 20), (2, 2)))
    accept("a tie without effect", 2, _lists((10, 10, 1), (2, 2, 2)))
    accept("a tie that ages decide", 3, _lists((10, 10), (2, 2), ([1, 4], [2, 3])), **oldest)
    accept("no candidate left for a tie of ages", 3, _lists((10, 10), (1, 2), ([1], [2, 3])), **oldest)
    accept("an incomplete list, vacant", 5, _lists((60, 30, 10), (2, 5, 5)))
    accept("an incomplete list, second", 5, _lists((60, 30, 10), (2, 5, 5)), incomplete="second")
    accept(
        "a second round of remainders", 6, _lists((60, 30, 10), (2, 6, 6)), incomplete="second", **remainder
    )
    accept("no votes", 2, _lists((0, 0), (2, 2)))
    accept("three lists for two seats by lot", 2, _lists((10, 10, 10), (2, 2, 2)), lots=["c", "a", "b"])
    file.reject("SEA-1", "no seat", ["seats"], 0)
    file.reject("SEA-1", "two lists of one id", ["lists", 0, "id"], "b")
    file.reject("SEA-1", "an age rank twice", ["lists", 0, "ranks", 0], 3)
    file.reject("SEA-5", "a rule that there is not", ["tie_rule", 0], "most-seats")
    file.reject("SEA-5", "a rule that leaves the tie open", ["tie_rule", 2])
    file.reject("SEA-6", "no lots were drawn", ["lots"], [])
    file.reject("SEA-6", "a list is missing in the lots", ["lots", 0])
    file.reject("SEA-6", "a list twice in the lots", ["lots", 0], "a")
    file.reject("SEA-7", "another rule for incomplete lists", ["incomplete"], "third")
    file.reject("SEA-10", "another method", ["method"], "lowest-average")
    return file


def unions() -> VectorFile:
    """Votes of unions."""
    file = VectorFile(
        "unions",
        "Votes of lists, with their unions and parts; the votes of each union as a fraction in lowest terms, in the "
        "order in which the lists name them.",
        ("SEA-11",),
    )
    common = {"votes": 100, "unions": [["A", 2], ["C", 1]]}
    file.accept("a common list", lists=[common, {"votes": 50, "unions": [["B", 1]]}])
    file.accept("a union on two lists", lists=[common, {"votes": 50, "unions": [["B", 1], ["C", 5]]}])
    return file


def seats_records() -> VectorFile:
    """The published object."""
    file = VectorFile(
        "seats-records",
        "A contest of an election, its counts (blank first; none: withheld) and the drawing that a tie needed; the "
        "published object.",
        ("SEA-6", "SEA-8", "SEA-9", "SEA-11", "SEA-12", "RES-4", "LOT-1"),
    )
    fields = {"election": "toy-512", "contest": "council"}
    file.accept("a common list", **fields, counts=[1, 2, 4], drawing=[])
    file.accept("withheld", **fields, counts=[], drawing=[])
    subject = DrawingSubject.make(
        purpose="tie", origin=ORIGIN, election=TOY.election.id, contest="committee", items=("blue", "green")
    )
    drawing = plain(drawn_by_hand(subject, ("green", "blue"), ("Paul Garnier",), ""))
    file.accept("a tie", election="toy-512", contest="committee", counts=[0, 4, 2, 2], drawing=[drawing])
    file.reject("SEA-6", "without a drawing", ["drawing"], [])
    file.reject("SEA-8", "a drawing that no tie needed", ["counts", 3], 1)
    file.reject(
        "LOT-1", "a drawing of another election", ["drawing", 0, "subject", "election"], text_of(bytes(32))
    )
    return file


def _participant(
    subject: DrawingSubject, attempt: int, name: str, salt: int, phrase: str, *, shown: bool = True
) -> Participant:
    secret = DrawingSecret.make(salt=bytes([salt]) * 32, phrase=phrase)
    commitment = subject.commitment(attempt, name, secret)
    return Participant.make(name=name, commitment=commitment, revealed=(secret,) if shown else ())


def drawings() -> VectorFile:
    """Drawings of lots."""
    file = VectorFile(
        "drawings",
        "What had to be drawn, and a drawing; the announcement of each attempt.",
        ("LOT-1", "LOT-2", "LOT-3", "LOT-4", "LOT-5"),
    )
    subject = DrawingSubject.make(
        purpose="lists", origin="vote.example.org/test", election=b"", contest="one", items=("a", "b", "c")
    )
    asked = plain(subject)

    def drawing(*attempts: Sequence[Participant]) -> Any:
        return plain(
            Drawing.make(
                subject=subject,
                method="commit-reveal",
                attempts=tuple(Attempt.make(participants=tuple(one)) for one in attempts),
                witnesses=(),
                remark="",
                order=subject.drawn_order(len(attempts), attempts[-1]),
            )
        )

    by_hand = drawn_by_hand(subject, ("b", "c", "a"), ("Paul Garnier",), "Papers from a hat.")
    file.accept("by hand", subject=asked, drawing=plain(by_hand))
    file.reject("LOT-5", "nobody saw it", ["drawing", "witnesses"], [])
    file.reject("LOT-1", "a list twice", ["drawing", "order", 0], "a")
    void = [_participant(subject, 1, "Ada", 1, "north"), _participant(subject, 1, "Bea", 2, "", shown=False)]
    again = [_participant(subject, 2, name, salt, "") for name, salt in (("Ada", 3), ("Cléo", 4))]
    file.accept("after a void attempt", subject=asked, drawing=drawing(void, again))
    example = [_participant(subject, 1, "Ada", 1, "north"), _participant(subject, 1, "Bea", 2, "")]
    file.accept("the example of the specification", subject=asked, drawing=drawing(example))
    people = ["drawing", "attempts", 0, "participants"]
    file.reject("LOT-1", "another contest had to be drawn", ["subject", "contest"], "two")
    file.reject(
        "LOT-2",
        "participants in another order",
        people,
        drawing(example)["attempts"][0]["participants"][::-1],
    )
    file.reject("LOT-3", "another secret", [*people, 0, "revealed", 0, "phrase"], "south")
    file.reject("LOT-3", "another name", [*people, 0, "name"], "Abe")
    file.reject("LOT-3", "somebody did not reveal", [*people, 1, "revealed"], [])
    file.reject("LOT-4", "another order", ["drawing", "order"], ["a", "b", "c"])
    file.reject("LOT-5", "called a drawing by hand", ["drawing", "method"], "by-hand")
    return file

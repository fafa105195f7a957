# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts with a threshold, a bonus, Sainte-Laguë or a tie for the youngest: published results, and our own examples.

spec/seats.md links the sources of Hautefort, Montpellier and wahlrecht.de. The others are
https://orgueil.wixsite.com/orgueil-election2016/exemplescrutin and, for Hamburg's student parliament, whose method is
inferred from its result, https://paragraphenreiter.wordpress.com/2014/01/27/wahlergebnisse-stupa-und-as/.
"""

from __future__ import annotations

import random
from collections.abc import Sequence
from dataclasses import dataclass, field
from fractions import Fraction
from itertools import count
from string import ascii_lowercase

from evote.manifest import CandidateList, Contest, Threshold
from support.simulator import contest

REMAINDER = {"method": "largest-remainder"}
SAINTE_LAGUE = {"method": "sainte-lague"}
FIVE_PERCENT = Threshold.make(numerator=1, denominator=20)
TEN_PERCENT = Threshold.make(numerator=1, denominator=10)
AGES = ((1, 2, 6), (3, 4, 5))


@dataclass(frozen=True)
class Example:
    """`filled` are the seats that each list fills. Without `ranks`, each list has a name for every seat."""

    seats: int
    votes: Sequence[int]
    filled: Sequence[int]
    rules: dict = field(default_factory=dict)
    ranks: Sequence[Sequence[int]] = ()

    def contest(self, name: str = "one") -> Contest:
        numbers = count(1)
        ranks = self.ranks or [[next(numbers) for _ in range(self.seats)] for _ in self.votes]
        lists = [
            CandidateList.make(
                id=letter,
                name=f"List {letter.upper()}",
                candidates=[
                    {"name": f"{letter.upper()}{place}", "age_rank": rank}
                    for place, rank in enumerate(of_list, 1)
                ],
            )
            for letter, of_list in zip(ascii_lowercase, ranks, strict=False)
        ]
        usual = {"method": "highest-average", "tie_rule": ("most-votes", "lot"), "incomplete": "vacant"}
        return contest(name).replace(lists=lists, seats=self.seats, **usual | self.rules)


EXAMPLES = {
    "hautefort": Example(15, (362, 188), (13, 2), {"bonus_seats": 8, "threshold": FIVE_PERCENT}),
    "montpellier": Example(7, (77, 74), (6, 1), {"bonus_seats": 4, **REMAINDER}),
    "orgueil": Example(19, (503, 180, 32), (17, 2, 0), {"bonus_seats": 10, "threshold": FIVE_PERCENT}),
    "hamburg": Example(
        47,
        (10, 514, 626, 520, 257, 824, 228, 450, 458, 351, 468, 11, 126, 175, 463, 195, 97, 71, 1530, 369),
        (0, 3, 4, 3, 2, 5, 2, 3, 3, 2, 3, 0, 0, 0, 3, 1, 0, 0, 10, 3),
        {"threshold": Fraction(1, 40), **REMAINDER},
        [range(10 * number + 1, 10 * number + 11) for number in range(20)],
    ),
    "wahlrecht": Example(10, (4160, 3380, 2460), (4, 3, 3), SAINTE_LAGUE),
    "small-lists": Example(7, (75, 35, 18, 11), (3, 2, 1, 1), SAINTE_LAGUE),
    "at-threshold": Example(20, (95, 5), (19, 1), {"threshold": FIVE_PERCENT}),
    "strict-threshold": Example(20, (95, 5), (20, 0), {"threshold": FIVE_PERCENT.replace(strict=True)}),
    "admitted-votes": Example(
        6, (57, 34, 9), (5, 1, 0), {"bonus_seats": 2, "threshold": TEN_PERCENT, **REMAINDER}
    ),
    "none-admitted": Example(2, (4, 3, 3), (0, 0, 0), {"threshold": Fraction(1, 2)}),
    "passed-to-admitted": Example(
        4, (70, 21, 9), (1, 2, 0), {"threshold": TEN_PERCENT, "incomplete": "second"}, ((1,), (2, 3), (4, 5))
    ),
    "two-lead": Example(5, (40, 40, 20), (0, 0, 0), {"bonus_seats": 2, **REMAINDER}),
    "all-by-bonus": Example(3, (51, 49), (3, 0), {"bonus_seats": 3, **REMAINDER}),
    "no-votes": Example(3, (0, 0), (0, 0), {"bonus_seats": 2, "threshold": TEN_PERCENT}),
    "short-leader": Example(6, (60, 40), (2, 1), {"bonus_seats": 3, **REMAINDER}, ((1, 2), range(3, 9))),
    "oldest": Example(3, (40, 20), (2, 1), {"bonus_seats": 1, "tie_rule": ("oldest-candidate",)}, AGES),
    "youngest": Example(3, (40, 20), (3, 0), {"bonus_seats": 1, "tie_rule": ("youngest-candidate",)}, AGES),
}


def with_random_list_rules(source: random.Random, rules: dict) -> dict:
    """Return the JSON of a rule for seats, now and then with rules of version 8 that can be sealed with it."""
    rules = dict(rules)
    if source.random() < 0.2:
        rules["method"] = "sainte-lague"
    if source.random() < 0.4:
        rules["tie_rule"] = [step.replace("oldest", "youngest") for step in rules["tie_rule"]]
    if source.random() < 0.4:
        rules["threshold"] = {"numerator": 1, "denominator": source.choice((2, 3, 4, 5, 6, 10, 20))}
        rules["threshold"] |= source.choice(({}, {"strict": True}))
    if source.random() < 0.7 and rules["method"] != "sainte-lague" and rules["incomplete"] == "vacant":
        rules["bonus_seats"] = source.randint(1, rules["seats"])
    return rules

# SPDX-License-Identifier: GPL-3.0-or-later
"""The balance and alternation of women and men on a works council list (code du travail, L2314-30).

MAN-19: A list must reflect the share of women and men among the electors, and alternate the sexes until one runs out.
The check answers right, wrong or could not be checked, and no answer prevents the sealing.

Spec: MAN-19
"""

from __future__ import annotations

from dataclasses import dataclass
from fractions import Fraction
from itertools import pairwise
from math import floor
from typing import Literal

from evote.phrases import Joined, Phrase

_Answer = Literal["right", "wrong", "unknown"]


@dataclass(frozen=True, slots=True)
class ListBalance:
    """Whether a list has women and men as the law requires; truthy only if it does.

    Attributes:
        contest: The name of its contest, as people read it.
        name: The list's name.
    """

    contest: str
    name: str
    answer: Literal["right", "wrong", "unknown"]
    reason: Phrase

    def __bool__(self) -> bool:
        return self.answer == "right"

    def describe(self) -> Phrase:
        """Return the answer and its reason, without a full stop."""
        sentence = {
            "right": Phrase("List {list} ({contest}) meets the rule on women and men: {reason}"),
            "wrong": Phrase(
                "List {list} ({contest}) breaks the rule on women and men (L2314-30), so a judge may annul the "
                "election of its candidates: {reason}"
            ),
            "unknown": Phrase("List {list} ({contest}) could not be checked for women and men: {reason}"),
        }
        return sentence[self.answer].filled(list=self.name, contest=self.contest, reason=self.reason)


def _rounded(number: Fraction) -> int:
    return floor(number + Fraction(1, 2))


def _alternates(sexes: str) -> bool:
    """Tell whether the sexes alternate until one of them runs out."""
    return all(one != other for one, other in pairwise(sexes.rstrip(sexes[-1])))


def judge_list(sexes: str, seats: int, share: Fraction | None) -> tuple[_Answer, Phrase]:
    """Judge a union's list, given as one of "F", "M" and "?" for each candidate, by its college's share of women."""
    if seats == 1:
        return "right", Phrase("it does not apply to a single seat")
    if "?" in sexes:
        return "unknown", Phrase("the sex of some candidates is not given")
    if share is None:
        return "unknown", Phrase("the share of women in the college is not known")
    for sex, part in (("F", share), ("M", 1 - share)):
        if _rounded(part * seats) == 0:
            return _judge_with_excluded_sex(sexes, sex)
    return _judge_mixed(sexes, share)


def _judge_with_excluded_sex(sexes: str, excluded: str) -> tuple[_Answer, Phrase]:
    if sexes.count(excluded) > 1 or sexes[0] == excluded:
        return "wrong", Phrase(
            "the sex whose share gives it no seat may have only one candidate, and not the first"
        )
    if not _alternates(sexes):
        return "unknown", Phrase(
            "the law does not say whether the only candidate of one sex may stand below second place"
        )
    return "right", _composition(sexes.count("F"), len(sexes))


def _judge_mixed(sexes: str, share: Fraction) -> tuple[_Answer, Phrase]:
    size, women = len(sexes), sexes.count("F")
    if size == 1:
        return "wrong", Phrase("it needs at least one woman and one man")
    # Both numbers are rounded, and they disagree where both end in a half. A short list may not drop either sex.
    rounded = (_rounded(share * size), size - _rounded((1 - share) * size))
    allowed = sorted({min(max(number, 1), size - 1) for number in rounded})
    if women not in allowed:
        due = Joined(" / ", (_composition(number, size) for number in allowed))
        return "wrong", Phrase("it has {found}, instead of {due}", found=_composition(women, size), due=due)
    if not _alternates(sexes):
        return "wrong", Phrase("women and men must alternate until one sex runs out")
    if len(allowed) > 1 and share != Fraction(1, 2):
        return "unknown", Phrase("both numbers end in a half, and the law does not say which is rounded down")
    return "right", _composition(women, size)


def _composition(women: int, size: int) -> Phrase:
    return Phrase(
        "{women} and {men}",
        women=Phrase("{number} woman", "{number} women", women),
        men=Phrase("{number} man", "{number} men", size - women),
    )

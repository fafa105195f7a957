# SPDX-License-Identifier: GPL-3.0-or-later
"""The hospital doctors' elections of June 2024 in published figures, with the gaps filled by made-up ones.

Published: 94,379 electors, of whom about one in ten voted; five lists. Second college of the CSPM: 7,289 votes
cast, of which 3,608, 2,290 and 800 for three lists and 591 for the two others together; 3 and 2 seats. First
college: 60.51 % and 33.58 % of the votes for the first and the second list; 3 and 2 seats.

Made up, in proportion: how many electors and voters each college and each discipline has; every blank vote; the
two parts of the 591; all other votes of the first college, 947 in number since that gives both percentages; the
whole third college; all of CSN and CD, where voters are taken to vote as their college did for the CSPM.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import starmap
from typing import Final

from evote.errors import ParameterError

ELECTORS: Final = 94_379
LISTS: Final = ("aph-amuf-cfdt", "cmh-inph-snam", "jeunes-medecins", "snmh-fo", "ufmict-cgt")
DISCIPLINES: Final[Mapping[str, int]] = {  # percent of a college
    "medecine": 36, "psychiatrie": 12, "chirurgie": 14, "radiologie": 6,
    "biologie": 5, "anesthesie": 14, "pharmacie": 13,
}  # fmt: skip


@dataclass(frozen=True, slots=True)
class College:
    """The figures of one electoral college in the June 2024 election to the CSPM, used to replay that election.

    Attributes:
        votes: In the order of `LISTS`.
        elsewhere: Id prefixes of its electors' other contests; the discipline is appended.
        proclaimed: Published seats in the order of `LISTS`; empty if unknown.
    """

    contest: str
    electors: int
    blank: int
    votes: tuple[int, ...]
    elsewhere: tuple[str, ...] = ()
    proclaimed: tuple[int, ...] = ()

    @property
    def ballots(self) -> tuple[int, ...]:
        """The college's number of ballots for each option: blank first, then each candidate list."""
        return self.blank, *self.votes


COLLEGES: Final = (
    College("cspm-1", 9_379, 33, (573, 318, 28, 17, 11), ("csn-hu",), (3, 2, 0, 0, 0)),
    College("cspm-2", 55_000, 211, (3_608, 2_290, 800, 330, 261), ("csn-ph", "cd"), (3, 2, 0, 0, 0)),
    College("cspm-3", 30_000, 32, (360, 260, 200, 70, 36)),
)
VOTERS: Final = sum(sum(college.ballots) for college in COLLEGES)
FEWEST_VOTERS: Final = 60
_FEWEST_IN_A_COLLEGE: Final = 21  # with fewer, rounding would move a proclaimed seat


@dataclass(frozen=True, slots=True)
class Cohort:
    """A group of electors who are registered for the same contests; `voters` of them vote in each contest."""

    contests: tuple[str, ...]
    electors: int
    voters: int


@dataclass(frozen=True, slots=True)
class Turnout:
    """The turnout of the replayed June 2024 election: its groups of electors, and each contest's ballots by option.

    Blank ballots come first.
    """

    groups: tuple[Cohort, ...]
    counts: Mapping[str, tuple[int, ...]]


def apportion(total: int, weights: Sequence[int]) -> tuple[int, ...]:
    """Divide a total in proportion to weights by largest remainder; ties go to the first."""
    whole = sum(weights)
    shares = [total * weight // whole for weight in weights]
    places = sorted(range(len(weights)), key=lambda place: -(total * weights[place] % whole))
    for place in places[: total - sum(shares)]:
        shares[place] += 1
    return tuple(shares)


def turnout_2024(voters: int = VOTERS) -> Turnout:
    """Return the June 2024 election's turnout scaled to `voters`, so that the CSPM seats come out the same.

    `voters` ranges from `FEWEST_VOTERS` to `VOTERS`.
    """
    if not FEWEST_VOTERS <= voters <= VOTERS:
        raise ParameterError(
            "The election of 2024 is replayed with {least} to {most} voters.",
            least=FEWEST_VOTERS,
            most=VOTERS,
        )
    sizes = _college_sizes(voters)
    electors = apportion(ELECTORS * voters // VOTERS, [college.electors for college in COLLEGES])
    groups: list[Cohort] = []
    counts: dict[str, tuple[int, ...]] = {}
    for college, most, size in zip(COLLEGES, electors, sizes, strict=True):
        counts[college.contest] = apportion(size, college.ballots)
        own = _cohorts(college, most, size)
        groups += own
        for group in own:
            counts |= {contest: apportion(group.voters, college.ballots) for contest in group.contests[1:]}
    return Turnout(tuple(groups), counts)


def _college_sizes(voters: int) -> tuple[int, int, int]:
    """Divide the voters among the three colleges of June 2024, with enough in each to reproduce the published seats."""
    sizes = apportion(voters, [sum(college.ballots) for college in COLLEGES])
    first, _, third = (max(size, _FEWEST_IN_A_COLLEGE) for size in sizes)
    return first, voters - first - third, third


def _cohorts(college: College, electors: int, voters: int) -> tuple[Cohort, ...]:
    """Split a college's electors and voters by discipline, if the college also votes in per-discipline contests."""
    if not college.elsewhere:
        return (Cohort((college.contest,), electors, voters),)
    percents = tuple(DISCIPLINES.values())
    contests = [
        (college.contest, *(f"{body}-{discipline}" for body in college.elsewhere))
        for discipline in DISCIPLINES
    ]
    sizes = zip(contests, apportion(electors, percents), apportion(voters, percents), strict=True)
    return tuple(starmap(Cohort, sizes))

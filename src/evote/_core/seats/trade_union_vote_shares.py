# SPDX-License-Identifier: GPL-3.0-or-later
"""Votes per trade union: splitting joint lists' votes, and each union's share (audience) in a works council election.

Spec: SEA-11, SEA-21
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fractions import Fraction

from evote._core.manifest.model import Election
from evote._core.manifest.questions import Question
from evote._core.manifest.regime import audience_contests, council_place
from evote._core.record.tally import AnyOutcome


def union_parts(question: Question, *, add_up: bool = False) -> list[dict[str, int]]:
    """Return, for each candidate list, the trade unions that its votes count for, with each union's proportion.

    Args:
        add_up: Count separate lists of one affiliation together, as versions 1 and 2 do, and not each under its name.

    Spec: SEA-11
    """
    apart = () if add_up else question.shared_affiliations
    return [
        {union.name: union.parts for union in option.unions}
        or {option.name if option.affiliation in apart else option.affiliation: 1}
        for option in question.options
    ]


def votes_of_unions(lists: Sequence[tuple[int, Mapping[str, int]]]) -> dict[str, Fraction]:
    """Divide each candidate list's votes among its trade unions, and total them by union.

    Args:
        lists: Each list's votes and its unions' parts (at least 1 each), even if it has only one union.

    Returns:
        Union -> votes, in order of first appearance; they add up to the votes of all lists.

    Spec: SEA-11
    """
    found: dict[str, Fraction] = {}
    for votes, split in lists:
        total = sum(split.values())
        for union, parts in split.items():
            found[union] = found.get(union, Fraction(0)) + Fraction(votes * parts, total)
    return found


@dataclass(frozen=True, slots=True)
class UnionAudience:
    """One trade union's votes and share in a works council election.

    Attributes:
        share: Of all valid votes.
        weight: Of the votes for the unions that reach 10 %, which is what counts for signing an agreement; 0 for a
            union that does not reach it.
    """

    union: str
    votes: Fraction
    share: Fraction
    weight: Fraction

    @property
    def reaches_10(self) -> bool:
        """Whether the trade union has at least 10 % of the valid votes, one condition for being representative."""
        return self.share >= Fraction(1, 10)

    @property
    def exceeds_30(self) -> bool:
        """Whether the trade union has more than 30 % of the votes cast for the unions that reach 10 %."""
        return self.weight > Fraction(3, 10)

    @property
    def exceeds_50(self) -> bool:
        """Whether the trade union has more than 50 % of the votes cast for the unions that reach 10 %."""
        return self.weight > Fraction(1, 2)


@dataclass(frozen=True, slots=True)
class Audience:
    """The trade unions' shares of the vote (audience) in a works council election, by descending votes.

    Attributes:
        contests: The ids of the full members' contests.
        withheld: Those of them that have candidates but were not opened. The audience is then unknown, and `unions` is
            empty.
        valid: The valid votes in all of them.
    """

    contests: tuple[str, ...]
    withheld: tuple[str, ...]
    valid: int
    unions: tuple[UnionAudience, ...]


def union_audience(election: Election, outcomes: Mapping[str, AnyOutcome]) -> Audience | None:
    """Return the trade unions' shares of the vote in a works council's first round; None for any other election.

    They are computed whether or not the turnout quorum was met.

    Args:
        outcomes: Of all contests, by id.

    Spec: SEA-21
    """
    contests = audience_contests(election)
    if not contests:
        return None
    ids = tuple(contest.id for contest in contests)
    if withheld := tuple(
        contest.id for contest in contests if contest.has_candidates and outcomes[contest.id].withheld
    ):
        return Audience(ids, withheld, 0, ())
    lists: list[tuple[int, Mapping[str, int]]] = []
    for contest in contests:
        place = council_place(contest)
        counted = outcomes[contest.id].questions[place]
        lists += zip(counted.votes, union_parts(contest.questions[place]), strict=True)
    votes = votes_of_unions(lists)
    valid = sum(ballots for ballots, _ in lists)
    reaching = {union: number for union, number in votes.items() if 10 * number >= valid}
    among = sum(reaching.values()) or 1
    unions = (
        UnionAudience(union, number, Fraction(number, valid or 1), Fraction(reaching.get(union, 0), among))
        for union, number in sorted(votes.items(), key=lambda item: -item[1])
    )
    return Audience(ids, (), valid, tuple(unions))

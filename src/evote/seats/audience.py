# SPDX-License-Identifier: GPL-3.0-or-later
"""The unions' audience in a works council election: their votes for full members in the first round, over all colleges.

Spec: SEA-21
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from fractions import Fraction

from evote.manifest import Election, SeatsRule
from evote.manifest.contests import AnyContest
from evote.manifest.substitute_pairs import is_named_substitutes, shares_seats
from evote.record.tally import AnyOutcome
from evote.seats.unions import union_parts, votes_of_unions


@dataclass(frozen=True, slots=True)
class UnionAudience:
    """One union's votes.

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
        """Whether its share is at least 10 %, one of the conditions for being representative."""
        return self.share >= Fraction(1, 10)

    @property
    def exceeds_30(self) -> bool:
        """Whether its weight is above 30 %."""
        return self.weight > Fraction(3, 10)

    @property
    def exceeds_50(self) -> bool:
        """Whether its weight is above 50 %."""
        return self.weight > Fraction(1, 2)


@dataclass(frozen=True, slots=True)
class Audience:
    """The audience of all unions, by descending votes.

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


def audience_contests(election: Election) -> list[AnyContest]:
    """Return the full members' contests of a works council's first round; none in any other election."""
    pairs = election.pairs
    with_substitutes = set(pairs.values())

    def counts(contest: AnyContest) -> bool:
        question = contest.questions[0]
        first_round = isinstance(question.result, SeatsRule) and question.result.quorum.numerator > 0
        alone = question.strike and contest.id not in pairs and not is_named_substitutes(contest)
        return shares_seats(contest) and first_round and (contest.id in with_substitutes or alone)

    return list(filter(counts, election.contests))


def union_audience(election: Election, outcomes: Mapping[str, AnyOutcome]) -> Audience | None:
    """Return the unions' audience, with or without the quorum; None unless this is a works council's first round.

    Args:
        outcomes: Of all contests, by id.

    Spec: SEA-21
    """
    contests = audience_contests(election)
    if not contests:
        return None
    ids = tuple(one.id for one in contests)
    if withheld := tuple(one.id for one in contests if one.has_candidates and outcomes[one.id].withheld):
        return Audience(ids, withheld, 0, ())
    lists = [
        each
        for one in contests
        for each in zip(outcomes[one.id].questions[0].votes, union_parts(one.questions[0]), strict=True)
    ]
    votes, valid = votes_of_unions(lists), sum(ballots for ballots, _ in lists)
    reaching = {union: number for union, number in votes.items() if 10 * number >= valid}
    among = sum(reaching.values()) or 1
    unions = (
        UnionAudience(union, number, Fraction(number, valid or 1), Fraction(reaching.get(union, 0), among))
        for union, number in sorted(votes.items(), key=lambda one: -one[1])
    )
    return Audience(ids, (), valid, tuple(unions))

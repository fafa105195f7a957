# SPDX-License-Identifier: GPL-3.0-or-later
"""Allocation of seats among lists, by quotient or by Sainte-Laguë; integers and fractions only.

Spec: SEA
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction
from typing import Final

from evote._core.manifest.result_rules import AGE_RULES, uses_ages
from evote._core.manifest.threshold import HALF, Threshold, threshold_from
from evote.errors import ParameterError, StateError

HIGHEST_AVERAGE: Final = "highest-average"
LARGEST_REMAINDER: Final = "largest-remainder"
SAINTE_LAGUE: Final = "sainte-lague"
METHODS: Final = (HIGHEST_AVERAGE, LARGEST_REMAINDER, SAINTE_LAGUE)
TIE_RULES: Final = ("most-votes", "most-candidates", "oldest-candidate", "youngest-candidate", "lot")
INCOMPLETE_RULES: Final = ("vacant", "second")


@dataclass(frozen=True, slots=True)
class ListTally:
    """One candidate list's input to the seat allocation; `ranks` holds each candidate's age rank, in list order.

    Rank 1 is the contest's oldest; `ranks` may be empty when the tie rule does not look at ages. `votes` are
    ballots, and `struck` is the number of strike-outs on all of them. The last `ineligible` candidates count in
    the list's mean and length, but cannot take a seat (SEA-29).
    """

    id: str
    votes: int
    candidates: int
    ranks: tuple[int, ...] = ()
    struck: int = 0
    ineligible: int = 0

    @property
    def eligible(self) -> int:
        """How many seats the list can fill."""
        return self.candidates - self.ineligible

    @property
    def mean(self) -> Fraction:
        """The list's average votes per candidate after names were struck out, by which seats are allocated (SEA-13)."""
        return self.votes - Fraction(self.struck, self.candidates or 1)


@dataclass(frozen=True, slots=True)
class Claim:
    """The average or remainder with which a list claims a seat: numerator / denominator, exact, not reduced."""

    id: str
    numerator: int
    denominator: int


@dataclass(frozen=True, slots=True)
class Step:
    """The award of one seat left over after the electoral quotient, with the competing lists' `claims` in order.

    `how` is "average", "remainder", the deciding tie rule or "no-effect"; `tied` names the lists tied for the lead.
    """

    seat: int
    claims: tuple[Claim, ...]
    winner: str
    how: str
    tied: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Allocation:
    """The allocation of one contest's seats among candidate lists; per-list numbers follow the lists' given order.

    Attributes:
        quotient: The votes of the admitted lists over the seats beyond the bonus, never divided.
        won: Seats each list wins: by the bonus, by quotient and then by the steps.
        seats: Seats each list fills: its first candidates are elected.
        vacant: Seats that nobody fills.
        lots_used: Whether a drawing of lots decided a seat.
        by_bonus: Seats each list wins as the bonus; empty if there is none.
    """

    quotient: tuple[int, int]
    by_quotient: tuple[int, ...]
    steps: tuple[Step, ...]
    won: tuple[int, ...]
    seats: tuple[int, ...]
    vacant: int
    lots_used: bool
    by_bonus: tuple[int, ...] = ()


def allocate_seats(
    seats: int,
    lists: Sequence[ListTally],
    tie_rule: Sequence[str],
    *,
    method: str = HIGHEST_AVERAGE,
    incomplete: str = "vacant",
    lots: Sequence[str] = (),
    threshold: Threshold | Fraction | None = None,
    bonus_seats: int | None = None,
) -> Allocation:
    """Allocate one contest's seats among candidate lists, in proportion to their votes.

    Args:
        seats: How many seats the contest has, at least 1.
        lists: The lists with their public results, identifiers unique.
        tie_rule: What decides between equal claims, in order: "most-votes", "most-candidates", "oldest-candidate" or
            "youngest-candidate", and at the end "lot".
        method: "highest-average" or "largest-remainder", for the seats that the electoral quotient leaves, or
            "sainte-lague".
        incomplete: Seats won beyond a list's candidates: "vacant", or "second" for the next list.
        lots: Recorded order of the lists drawn by lot, empty before a drawing.
        threshold: The share of all lists' votes below which a list wins nothing; at most one half.
        bonus_seats: Seats that the list with the most votes wins first. If several have the most, no seat is won.

    Returns:
        The allocation with every step; `lots_used` tells whether `lots` were needed.

    Raises:
        ParameterError: A value is out of range (SEA-1, SEA-5, SEA-6, SEA-7, SEA-10, SEA-30, SEA-31), or the
            rule leaves a tie open (SEA-5).
        StateError: The committee must draw lots between the lists named in `subject` (SEA-6).

    Spec: SEA-1 to SEA-8, SEA-10, SEA-13, SEA-29 to SEA-32
    """
    _check_lists(seats, lists, tie_rule)
    _check_rules(lists, tie_rule, method, incomplete, lots)
    threshold = _checked_threshold(threshold, lists)
    _check_bonus(bonus_seats, seats, lists, method, incomplete)
    second = incomplete == "second"
    votes = admitted_votes([entry.votes for entry in lists], threshold)
    total = sum(votes)
    shared = seats - (bonus_seats or 0)
    leading = leading_lists(votes) if bonus_seats else []
    if len(leading) > 1:  # nobody can be given the bonus, and so nobody wins anything
        votes = [0] * len(lists)
    lists = [replace(entry, votes=number) for entry, number in zip(lists, votes, strict=True)]
    bonus = {entry.id: seats - shared if leading == [index] else 0 for index, entry in enumerate(lists)}
    by_quotient = tuple(
        0 if method == SAINTE_LAGUE else _by_quotient(entry, shared, total, second) for entry in lists
    )
    won = {entry.id: bonus[entry.id] + number for entry, number in zip(lists, by_quotient, strict=True)}
    steps: list[Step] = []
    served: set[str] = set()  # lists that won a remainder seat in this round
    # Each seat that the quotient leaves goes to the greatest claim (SEA-3, SEA-10, SEA-32).
    for seat in range(sum(won.values()) + 1, seats + 1):
        rivals = [rival for rival in lists if rival.mean and (not second or won[rival.id] < rival.eligible)]
        if not rivals:
            break
        if method == LARGEST_REMAINDER:
            how = "remainder"
            claims = _remainders(rivals, served, shared, total)
        else:
            how = "average"
            claims = tuple(_average(entry, won[entry.id] - bonus[entry.id], method) for entry in rivals)
        leaders = _leaders(rivals, claims)
        winner = leaders[0].id
        tied = tuple(entry.id for entry in leaders) if len(leaders) > 1 else ()
        if tied:
            winner, how = _break_tie(leaders, seats - seat + 1, won, tie_rule, lots)
        steps.append(Step(seat, claims, winner, how, tied))
        won[winner] += 1
        served.add(winner)
    filled = tuple(min(won[entry.id], entry.eligible) for entry in lists)
    return Allocation(
        quotient=(total, shared),
        by_quotient=by_quotient,
        steps=tuple(steps),
        won=tuple(won.values()),
        seats=filled,
        vacant=seats - sum(filled),
        lots_used=any(step.how == "lot" for step in steps),
        by_bonus=tuple(bonus.values()) if bonus_seats else (),
    )


def admitted_votes(votes: Sequence[int], threshold: Threshold | None) -> list[int]:
    """Return each list's votes, and 0 for a list that does not reach the threshold.

    Spec: SEA-30
    """
    needed = threshold.quorum_needed(sum(votes)) if threshold else 0
    return [number if number >= needed else 0 for number in votes]


def leading_lists(votes: Sequence[int]) -> list[int]:
    """Return the indexes of the lists that have the most votes; none if no list has a vote."""
    most = max(votes, default=0)
    return [index for index, number in enumerate(votes) if most and number == most]


def _by_quotient(entry: ListTally, seats: int, total: int, second: bool) -> int:
    """Return the seats that a candidate list wins by whole electoral quotients.

    If `second` is true, the result is capped at the list's number of eligible candidates.
    """
    whole = entry.mean * seats // total if total else 0
    return min(whole, entry.eligible) if second else whole


def _average(entry: ListTally, won: int, method: str) -> Claim:
    """Return a list's claim to the next seat: its votes over the next divisor, which Sainte-Laguë takes odd."""
    mean = entry.mean
    divisor = 2 * won + 1 if method == SAINTE_LAGUE else won + 1
    return Claim(entry.id, mean.numerator, mean.denominator * divisor)


def _remainders(rivals: Sequence[ListTally], served: set[str], seats: int, total: int) -> tuple[Claim, ...]:
    """Return the lists' leftover votes for the largest-remainder method (SEA-10).

    Lists that have already won a remainder seat in this round are left out.
    """
    if served >= {entry.id for entry in rivals}:
        served.clear()
    waiting = (entry for entry in rivals if entry.id not in served)
    return tuple(Claim(entry.id, entry.votes * seats % total, seats) for entry in waiting)


def _leaders(rivals: Sequence[ListTally], claims: Sequence[Claim]) -> list[ListTally]:
    """Return the candidate lists that have the greatest claim (average or remainder) to the next seat."""
    values = {claim.id: Fraction(claim.numerator, claim.denominator) for claim in claims}
    greatest = max(values.values())
    return [entry for entry in rivals if values.get(entry.id) == greatest]


def _break_tie(
    leaders: Sequence[ListTally],
    remaining: int,
    won: Mapping[str, int],
    tie_rule: Sequence[str],
    lots: Sequence[str],
) -> tuple[str, str]:
    """Break a tie between candidate lists for a seat; return the winner and the deciding rule (SEA-4 to SEA-6)."""
    for rule in tie_rule:
        if rule == "lot":
            break
        best = max(_precedence(rule, entry, won[entry.id]) for entry in leaders)
        leaders = [entry for entry in leaders if _precedence(rule, entry, won[entry.id]) == best]
        if len(leaders) == 1:
            return leaders[0].id, rule
    if len(leaders) <= remaining or all(won[entry.id] >= entry.eligible for entry in leaders):
        return leaders[0].id, "no-effect"  # each of them gets a seat now, or none can fill one
    tied = ",".join(entry.id for entry in leaders)
    if "lot" not in tie_rule:
        raise ParameterError(
            "The tie rule cannot separate {tied}; end it with a decisive one.",
            tied=tied,
            check="SEA-5",
            subject=tied,
        )
    if any(entry.id not in lots for entry in leaders):
        raise lots_required(tied)
    return min(leaders, key=lambda entry: lots.index(entry.id)).id, "lot"


def lots_required(tied: str) -> StateError:
    """Return the error that asks the bureau to draw lots between `tied`, ids separated by commas (SEA-6)."""
    return StateError(
        "Lists {tied} are tied: draw lots and record the order.", tied=tied, check="SEA-6", subject=tied
    )


def _precedence(rule: str, entry: ListTally, won: int) -> tuple[int | Fraction, ...]:
    """Return a candidate list's sort key under one tie-breaking rule; the greatest key wins the seat (SEA-5)."""
    if rule == "most-votes":
        return (entry.mean,)
    if rule == "most-candidates":
        return (entry.candidates,)
    # The candidate who would take this seat; a list that has none left comes last.
    if won >= entry.eligible:
        return (0,)
    return (1, entry.ranks[won] if rule == "youngest-candidate" else -entry.ranks[won])


def _check_lists(seats: int, lists: Sequence[ListTally], tie_rule: Sequence[str]) -> None:
    """Validate the input of a seat allocation: refuse numbers, list ids and age ranks that are out of range (SEA-1)."""
    if not _are_counts(seats) or seats == 0 or len({entry.id for entry in lists}) < len(lists):
        raise ParameterError("Give at least one seat, and every list its own identifier.", check="SEA-1")
    seen: set[int] = set()
    for entry in lists:
        ranks = set(entry.ranks)
        unranked = not ranks and not uses_ages(tie_rule)
        if (
            not _are_counts(entry.votes, entry.candidates, entry.struck, entry.ineligible, *entry.ranks)
            or entry.ineligible > entry.candidates
            or entry.struck > entry.votes * entry.candidates
            or not (unranked or len(ranks) == len(entry.ranks) == entry.candidates)
            or ranks & (seen | {0})
        ):
            raise ParameterError(
                "List {list}: give whole numbers, and each candidate a distinct age rank from 1 up.",
                list=entry.id,
                check="SEA-1",
                subject=entry.id,
            )
        seen |= ranks


def _check_rules(
    lists: Sequence[ListTally], tie_rule: Sequence[str], method: str, incomplete: str, lots: Sequence[str]
) -> None:
    """Validate a seat allocation's rules: refuse unknown or repeated rule names, and lots drawn for unknown lists.

    The specification's rules are SEA-5 to SEA-7.
    """
    if not _are_distinct(tie_rule, TIE_RULES) or "lot" in tie_rule[:-1]:
        raise ParameterError(
            "A tie rule may list {names} at most once each, with the lot last.",
            names=", ".join(TIE_RULES),
            check="SEA-5",
        )
    if AGE_RULES.issubset(tie_rule):
        raise ParameterError("A tie can go to the oldest or to the youngest, but not to both.", check="SEA-5")
    if not _are_distinct(lots, [entry.id for entry in lists]):
        raise ParameterError("The lots must name lists of this contest, once each.", check="SEA-6")
    if incomplete not in INCOMPLETE_RULES:
        raise ParameterError(
            "Incomplete lists follow {names}.", names=", ".join(INCOMPLETE_RULES), check="SEA-7"
        )
    if method not in METHODS:
        raise ParameterError("Seats are allocated by {names}.", names=", ".join(METHODS), check="SEA-10")
    if method != HIGHEST_AVERAGE and any(entry.struck for entry in lists):
        raise ParameterError("With strike-outs, seats go by the highest average.", check="SEA-10")


def _checked_threshold(
    threshold: Threshold | Fraction | None, lists: Sequence[ListTally]
) -> Threshold | None:
    if threshold is None:
        return None
    if not isinstance(threshold, Threshold):
        threshold = threshold_from("threshold", threshold)
    if (
        threshold.minimum
        or not 0 < threshold.fraction <= HALF.fraction
        or any(entry.struck for entry in lists)
    ):
        raise ParameterError(
            "A threshold is a share above 0 and at most one half, for lists without strike-outs.",
            check="SEA-30",
        )
    return threshold


def _check_bonus(
    bonus: int | None, seats: int, lists: Sequence[ListTally], method: str, incomplete: str
) -> None:
    if bonus is not None and not (_are_counts(bonus) and bonus <= seats):
        raise ParameterError("A bonus is a whole number, and cannot exceed the seats.", check="SEA-31")
    if bonus and (method == SAINTE_LAGUE or incomplete == "second" or any(entry.struck for entry in lists)):
        raise ParameterError(
            "A bonus cannot be combined with strike-outs, the Sainte-Laguë method or the rule 'second'.",
            check="SEA-31",
        )


def _are_counts(*values: object) -> bool:
    """Tell whether all values are non-negative integers; booleans are not."""
    return all(type(value) is int and value >= 0 for value in values)


def _are_distinct(names: Sequence[str], known: Sequence[str]) -> bool:
    """Tell whether `names` has no duplicates and only entries of `known`."""
    return len(set(names)) == len(names) and set(names) <= set(known)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Each list's and each union's votes and seats, totalled over the contests that elect one body.

Spec: DOC-4
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from fractions import Fraction

from evote._core.manifest.contest_sections import body_and_section
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.independent_names import means_independent
from evote._core.manifest.model import Election
from evote._core.manifest.regime import regime_of
from evote._core.manifest.substitute_contest_pairing import is_proportional
from evote._core.record.tally import AnyOutcome
from evote._core.seats.trade_union_vote_shares import union_parts, votes_of_unions
from evote.office.documents.question_text import contest_name
from evote.phrases import Joined, Phrase


@dataclass(frozen=True, slots=True)
class Total:
    """What one list or union won in a body. No rule divides a joint list's seats, so `joint_seats` are kept apart."""

    name: str
    votes: Fraction
    seats: int
    joint_seats: int = 0

    @property
    def seats_text(self) -> Phrase:
        """The seats, for a table's cell."""
        own, shared = Phrase("{text}", text=self.seats), Phrase("{joint} shared", joint=self.joint_seats)
        if not self.joint_seats:
            return own
        return Joined(" + ", [own, shared]) if self.seats else shared


@dataclass(frozen=True, slots=True)
class TotalsTable:
    """A body's totals by list or by union, in descending order of votes. `heading` is that of the names' column."""

    caption: Phrase
    heading: Phrase
    valid: int
    rows: Sequence[Total]
    notes: Sequence[Phrase]


def totals_title() -> Phrase:
    """Return the heading of all the totals."""
    return Phrase("Votes and seats by body")


def contests_by_body(election: Election) -> dict[str, list[AnyContest]]:
    """Return the votes for lists of each body; nothing if there is nothing to add up.

    A works council has the unions' audience instead. Two contests of one college would count its voters twice.
    """
    if regime_of(election).has_council_forms:
        return {}
    bodies = defaultdict(list)
    for contest in election.contests:
        if is_proportional(contest) and contest.has_candidates and contest.id not in election.pairs:
            bodies[body_and_section(contest)[0]].append(contest)
    distinct = {
        body: contests
        for body, contests in bodies.items()
        if len({(contest.body, contest.college) for contest in contests}) == len(contests)
    }
    return distinct if any(len(contests) > 1 for contests in distinct.values()) else {}


def totals_tables(election: Election, outcomes: Mapping[str, AnyOutcome]) -> Iterator[TotalsTable]:
    """Yield each body's totals by list, and by union where that says more. `outcomes` are by contest id."""
    for body, contests in contests_by_body(election).items():
        opened = [contest for contest in contests if not outcomes[contest.id].withheld]
        if not opened:
            continue
        notes = []
        if withheld := [contest_name(election, each.id) for each in contests if outcomes[each.id].withheld]:
            notes.append(
                Phrase("Not opened, and so not included: {contests}.", contests=" / ".join(withheld))
            )
        valid = sum(outcomes[contest.id].questions[0].votes_cast for contest in opened)
        lists, unions = _add_up(election, opened, outcomes)
        yield TotalsTable(Phrase("{body}, by list", body=body), Phrase("List"), valid, lists, notes)
        if not set(unions) <= set(lists):
            if any(option.unions for contest in opened for option in contest.questions[0].options):
                joint = Phrase(
                    "A joint list's votes are divided among its unions. Its seats are shown as shared."
                )
                notes = [*notes, joint]
            yield TotalsTable(Phrase("{body}, by union", body=body), Phrase("Union"), valid, unions, notes)


_ListResult = tuple[int, int, Mapping[str, int]]
"""A list's votes, its seats, and the parts of those for whom they count."""


def _add_up(
    election: Election, contests: Sequence[AnyContest], outcomes: Mapping[str, AnyOutcome]
) -> tuple[list[Total], list[Total]]:
    by_list, by_union = list[_ListResult](), list[_ListResult]()
    for contest in contests:
        question, outcome = contest.questions[0], outcomes[contest.id].questions[0]
        for option, won, parts in zip(question.options, outcome.lists, union_parts(question), strict=True):
            name = option.name
            if means_independent(name):  # such lists have only their name in common
                name = f"{name} ({contest_name(election, contest.id)})"
            by_list.append((won.votes, won.seats, {name: 1}))
            if option.unions or not means_independent(option.affiliation):
                by_union.append((won.votes, won.seats, parts))
    return _totals(by_list), _totals(by_union)


def _totals(results: Sequence[_ListResult]) -> list[Total]:
    own, joint = Counter[str](), Counter[str]()
    for _, seats, parts in results:
        (joint if len(parts) > 1 else own).update(dict.fromkeys(parts, seats))
    found = votes_of_unions([(votes, parts) for votes, _, parts in results])
    totals = (Total(name, votes, own[name], joint[name]) for name, votes in found.items())
    return sorted(totals, key=lambda total: -total.votes)

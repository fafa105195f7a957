# SPDX-License-Identifier: GPL-3.0-or-later
"""What a plan's seed decides: the ballots, the electors' roles and weights, and votes that give the wanted tie."""

from __future__ import annotations

from dataclasses import dataclass, replace
from random import Random

from desk.combinations.plain_count import GRADES, Ballot, Count, Question, Vote, count, random_vote
from desk.combinations.plans import Plan

ROLES = (
    "first",
    "second",
    "returning",  # votes after the backup, and again if that ballot is lost
    "unlucky",  # votes after the backup, and never comes back
    "middle",  # votes after the last incident
    "last",  # votes after the first closing time, if the vote was extended
    "holder",  # is signed in at the closing, with ballots left to cast
    "giver",  # gives the holder a proxy, or else votes in person
    "late",  # signs in after the closing, and then votes on paper if possible
    "offline",  # votes on paper, or not at all
)
ON_PAPER = ("late", "offline")
_PEOPLE = (
    ("Ada Roy", "Bo Duc", "Cy Lys", "Di Val", "Eva Nez", "Flo Gay"),
    ("Gus Mas", "Hal Pic", "Ida Sol", "Jo Tan", "Kim Vey", "Lou Zin"),
)
_LISTS = (("Avenir", "Ensemble", "Union"), ("Demain", "Entraide", "Relance"))
_DRAWS = 100_000


@dataclass(frozen=True)
class Elector:
    id: str
    weight: int

    @property
    def name(self) -> str:
        return f"Elector{self.id}"

    @property
    def address(self) -> str:
        return f"m{self.id}@example.org"


class Scenario:
    """The facts of one election, which the site must reproduce.

    Attributes:
        electors: By role.
        oldest_first: All candidates.
    """

    def __init__(self, plan: Plan) -> None:
        self.plan, self.random = plan, Random(plan.seed)
        ids = self.random.sample(range(101, 101 + len(ROLES)), len(ROLES))
        self.electors = {
            role: Elector(str(number), self.random.randint(1, 4) if plan.weights else 1)
            for role, number in zip(ROLES, ids, strict=True)
        }
        self.oldest_first = self.random.sample(_PEOPLE[0] + _PEOPLE[1], 12)
        has_two = plan.regime == "works-council" or plan.second_round or self.random.random() < 0.5
        self.ballots = [self._ballot(place) for place in range(1 + has_two)]

    def _ballot(self, place: int) -> Ballot:
        """The first ballot has the tie, if any. The second is what leads to a second round."""
        kind, people, quorum = self.plan.ballot, _PEOPLE[place], ""
        title = ("North", "South")[place]
        alone = {person: (person,) for person in people[:3]}
        motion = Question("Accounts approved?", "motion", {"Yes": (), "No": ()})
        if kind in ("lists", "strike-outs"):
            lists = {name: people[2 * at : 2 * at + 2] for at, name in enumerate(_LISTS[place])}
            questions = (Question(title, kind, lists, seats=2),)
        elif kind == "meeting":
            grades = Question("Canteen", "grades", dict.fromkeys(GRADES, ()))
            questions = (motion, Question("Board", "people", alone, seats=2), grades)
        elif kind == "motion":
            questions = (motion,)
        else:
            questions = (Question(title, kind, alone, seats=2 if kind == "people" else 1),)
        if kind == "strike-outs":
            quorum = "half-valid"
        elif place == 1 and self.plan.second_round and kind != "lists":
            quorum = "everybody"
        return Ballot(title, questions, quorum)

    @property
    def counted_roles(self) -> list[str]:
        absent = [] if self.plan.paper else [*ON_PAPER]
        if self.plan.restore == "while-open":
            absent.append("unlucky")
        return [role for role in ROLES if role not in absent]

    def count(self, ballot: Ballot, votes: dict[str, list[Vote]]) -> list[Count]:
        """Count one contest from the votes of each role."""
        cast = [(self.electors[role].weight, answers) for role, answers in votes.items()]
        return count(ballot, cast, sum(elector.weight for elector in self.electors.values()))

    def draw_answers(self, ballot: Ballot, blank_share: float = 0.15) -> list[Vote]:
        return [random_vote(question, self.random, blank_share) for question in ballot.questions]

    def draw_votes(self, ballot: Ballot, *, has_tie: bool, is_undecided: bool) -> dict[str, list[Vote]]:
        """Draw the votes of all roles, until those that will be counted give the wanted kind of result."""
        blank_share = 0.15
        if is_undecided and ballot.quorum != "everybody":
            blank_share = 0.6 if ballot.quorum else 1
        for _ in range(_DRAWS):
            votes = {role: self.draw_answers(ballot, blank_share) for role in ROLES}
            counted = {role: votes[role] for role in self.counted_roles}
            if is_undecided and ballot.quorum == "everybody":
                del votes["second"], counted["second"]
            counts = self.count(ballot, counted)
            if is_undecided:
                if not any(result.elected or result.tied for result in counts):
                    return votes
            elif all(_is_as_wanted(*both, has_tie) for both in zip(ballot.questions, counts, strict=True)):
                return votes
        raise AssertionError(f"no votes give the result that {self.plan} asks for")


def _is_as_wanted(question: Question, result: Count, has_tie: bool) -> bool:
    """A tie is between two options, for one seat."""
    if not question.seats:
        return bool(result.elected) or question.kind == "motion"
    if has_tie:
        return len(result.tied) == 2 and len(result.elected) == question.seats - 1
    return len(result.elected) == question.seats


def run_off(ballot: Ballot, counts: list[Count]) -> Ballot:
    """Return the ballot of the second round for a tie: the tied alone, for the seat that is left."""
    questions = tuple(
        replace(question, seats=1, options={name: (name,) for name in result.tied})
        for question, result in zip(ballot.questions, counts, strict=True)
        if result.tied
    )
    return replace(ballot, questions=questions)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Random counts of random contests: ties are the rule, and lots were drawn where they were needed, elsewhere, or wrongly."""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from types import SimpleNamespace

from evote._core.manifest.ballot_options import Partner
from evote._core.manifest.lot_drawing_model import (
    Attempt,
    Drawing,
    DrawingSecret,
    DrawingSubject,
    Participant,
)
from evote._core.protocol.outcome_derivation import tie_subject
from evote._core.seats.allocation import INCOMPLETE_RULES, METHODS
from evote.manifest import Contest
from support.list_rules import with_random_list_rules
from support.list_seats import tied_lists
from support.simulator import ORIGIN, contest

ELECTION = SimpleNamespace(id=b"\x11" * 32, manifest=SimpleNamespace(origin=ORIGIN, version=2, paper=None))
"""All of an election that seats depend on, beside the contest."""
RULES = ("most-votes", "most-candidates", "oldest-candidate")
UNIONS = [f"Union {name}" for name in "abcdxyz"]  # some are affiliations of other lists


@dataclass(frozen=True)
class Outcome:
    """A contest, its counts (None: withheld), and the drawing of lots in its record, if there is one."""

    contest: Contest
    counts: tuple[int, ...] | None
    drawing: Drawing | None


def random_outcomes(seed: int, number: int) -> Iterator[Outcome]:
    """Yield outcomes; the same for the same seed."""
    source = random.Random(seed)
    for _ in range(number):
        made = random_contest(source)
        most = source.choice((1, 2, 3, 10, 1000, 2**40))
        votes = [source.randint(0, most) for _ in made.lists]
        if source.random() < 0.7:  # few numbers, which many lists share
            votes = [max(votes[0], 1) * source.choice((1, 1, 1, 1, 2, 3)) for _ in votes]
        counts = (source.randint(0, 3), *votes) if source.random() < 0.95 else None
        lists = [each.id for each in made.lists]
        yield Outcome(
            made, counts, random_drawing(source, made.id, lists, tied_lists(ELECTION, made, counts))
        )


def random_contest(source: random.Random) -> Contest:
    """Return a contest with up to six lists of different lengths, some of them common to several unions."""
    longest = source.randint(1, 6)
    made = contest("one", lists=source.randint(1, 6), seats=longest)
    ranks = source.sample(range(1, 100), len(made.lists) * longest)
    lists = []
    for one in made.lists:
        candidates = [person.replace(age_rank=ranks.pop()) for person in one.candidates]
        unions = source.sample(UNIONS, source.choice((0, 0, 2, 3)))
        parts = tuple(Partner.make(name=name, parts=source.randint(1, 7)) for name in unions)
        kept = candidates[: source.randint(1, longest)]
        lists.append(one.replace(candidates=tuple(kept), unions=parts))
    before = source.sample(RULES, source.choice((0, 0, 0, 1, 2, 3)))
    rules = {
        "seats": source.choice((1, 2, 2, 3, 4, 5, 7, 9)),
        "method": source.choice(METHODS),
        "incomplete": source.choice(INCOMPLETE_RULES),
        "tie_rule": before if before[-1:] == ["oldest-candidate"] else [*before, "lot"],
    }
    return made.replace(lists=tuple(lists), **with_random_list_rules(source, rules))


def random_drawing(source: random.Random, name: str, lists: list[str], tied: Sequence[str]) -> Drawing | None:
    """Return the drawing that a tie needs, and now and then none, one of something else, or one without need."""
    if source.random() < 0.1:
        tied = source.sample(lists, source.randint(0, len(lists)))
    if len(tied) < 2 or source.random() < 0.05:
        return None
    subject = tie_subject(ELECTION, name, sorted(tied))
    if source.random() < 0.1:
        other = source.choice(({"purpose": "lists"}, {"election": b""}, {"contest": "two"}, {"origin": "x"}))
        subject = subject.replace(**other)
    drawing = drawn_by_secrets(source, subject) if source.random() < 0.5 else drawn_by_hand(source, subject)
    if source.random() < 0.1:
        order = source.choices(subject.items, k=len(tied))
        drawing = drawing.replace(order=tuple(order))
    return drawing


def drawn_by_hand(source: random.Random, subject: DrawingSubject) -> Drawing:
    """Return a drawing from a hat, once after an attempt by secrets."""
    order = source.sample(subject.items, len(subject.items))
    void = source.choice(((), (), (attempt(source, subject, 1, silent=source.randint(0, 1)),)))
    names = source.choice((("Ada",), ("Ada", "Bea"), ("Ada", "Bea"), ("Ada", "Ada"), ()))
    return made_of(subject, "by-hand", void, names, order)


def drawn_by_secrets(source: random.Random, subject: DrawingSubject) -> Drawing:
    """Return a drawing by commitments, some after attempts in which somebody did not reveal."""
    void = [attempt(source, subject, number, silent=1) for number in range(1, source.choice((1, 1, 2, 3)))]
    last = attempt(source, subject, len(void) + 1, silent=source.random() < 0.05)
    order = subject.drawn_order(len(void) + 1, last.participants)
    return made_of(subject, "commit-reveal", (*void, last), (), order)


def made_of(
    subject: DrawingSubject,
    method: str,
    attempts: Sequence[Attempt],
    names: Sequence[str],
    order: Sequence[str],
) -> Drawing:
    """Return a drawing as it is given, right or wrong."""
    return Drawing.make(
        version=2 if "." in subject.contest else 1,
        subject=subject,
        method=method,
        attempts=tuple(attempts),
        witnesses=tuple(names),
        remark="",
        order=tuple(order),
    )


def attempt(source: random.Random, subject: DrawingSubject, number: int, *, silent: int) -> Attempt:
    """Return an attempt of two or three people, of whom so many do not reveal."""
    people = []
    for place, name in enumerate(("Ada", "Bea", "Cleo")[: source.randint(2, 3)]):
        secret = DrawingSecret.make(salt=source.randbytes(32), phrase=source.choice(("", "nord")))
        made = subject.commitment(number if source.random() < 0.98 else number + 1, name, secret)
        people.append(
            Participant.make(name=name, commitment=made, revealed=() if place < silent else (secret,))
        )
    return Attempt.make(participants=tuple(people))

# SPDX-License-Identifier: GPL-3.0-or-later
"""Each guard of Definitions.v has an input that the count checker refuses, and accepts once that guard is removed."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from itertools import product

import pytest

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.params import parameter_set
from evote._core.proofs.ballot_statement import Clauses, evaluate
from proofs.count_checker import (
    Ballot,
    Checker,
    Contest,
    Key,
    Label,
    Opening,
    Plan,
    judgment,
    lists,
    marks,
    one_mark,
    ranking,
)
from proofs.guards import GUARDS, SWITCH, with_switches
from support.forged_counts import (
    BLANK,
    CONTESTS,
    DIGIT_BITS,
    FORGERIES,
    Count,
    M,
    Vote,
    honest,
    misranked,
    ranked,
    stuffed,
)
from support.shared import built_once
from vectors.cases.seeded_random import PRIMES
from vectors.library_outputs import plain

pytestmark = pytest.mark.proofs
PUBLIC = PublicKey(
    parameter_set("evote-2048"), mpz(math.prod(int(prime, 16) for prime in PRIMES["evote-2048"]))
)
KEY = Key.of(PUBLIC.n)
RHO = [[pow(3, 100 * (j + 1) + i, 2**127 - 1) for i in range(50)] for j in range(2)]
Without = Callable[..., Checker]


@dataclass(frozen=True)
class Control:
    """The guards to remove, joined by " and ", and a count, or its name in `FORGERIES`; `rho` asks for a batch."""

    guards: str
    forgery: Count | str
    rho: Sequence[Sequence[int]] | None = None
    other_contest: Contest | None = None
    key: Key = KEY

    def __str__(self) -> str:
        return self.guards

    @property
    def count(self) -> Count:
        return FORGERIES[self.forgery] if isinstance(self.forgery, str) else self.forgery

    @property
    def contest(self) -> Contest:
        asked, _ = CONTESTS[self.count.contest]
        return self.other_contest or Contest.of(plain(asked), self.count.digit_bits(KEY.room_bits))

    def plan(self, checker: Checker) -> Plan:
        return checker.plan(self.contest, self.key.room_bits)

    def run(self, checker: Checker, plan: Plan | None = None) -> dict[Label, int] | None:
        """Forge the count for a plan, by default the checker's own, and return the figures that it accepts."""
        plan = plan or self.plan(checker)
        clauses = Clauses(self.contest.b, plan.ciphertexts, plan.clauses)
        ballots, openings = self.count.make(PUBLIC, clauses, [form for form, _ in plan.sums])
        return checker.count(
            self.key,
            self.contest,
            [Ballot(*one) for one in ballots],
            [Opening(*one) for one in openings],
            self.rho,
        )


FALSE_COUNTS = [
    Control("SEL-1 moves", "a move beyond the forms takes up the challenge"),
    Control("SEL-2 challenges", "a challenge that is a multiple of n"),
    Control("SEL-2 challenges", stuffed("negative challenge")),
    Control("SEL-3", "every form simulated"),
    Control("SEL-1 to SEL-3", "every form simulated"),
    Control("SEL-4", "a ballot that moves three votes"),
    Control("SEL-5 ballots", "every form simulated", RHO),
    Control("SEL-5 exponents", "a ballot that moves three votes", [RHO[0], [0, 1, 1]]),
    Control("SEL-5 exponents", "a ballot that moves three votes", [RHO[0], [KEY.n, 1, 1]]),
    Control("SEL-5 equation", "a ballot that moves three votes", RHO),
    Control("SEL range of weights", Count("lists", [BLANK, Vote([M], -1), Vote([M * M])])),
    Control("OPN-2", "opened as votes for a list"),
    Control("OPN-3", "a multiple of n added to the value"),
    Control("OPN-3", "n added to the value"),
    Control("OPN-3", Count("lists", [BLANK], cheat="value minus n")),
    Control("OPN-4 weight", "a counter carries"),
    Control("OPN-4 weight", "a counter carries, and the marks are within bounds"),
    Control("RES-1", replace(honest("pages"), cheat="last sum left out")),
    Control("OPN of each sum", "opened as votes for a list"),
    # Counters that reach beyond n. The capacity of a contest of lists is checked twice.
    Control("PAR-4", "n added to the value", other_contest=Contest(2049, [marks(1, 0, 1, False)])),
    Control("room for each sum and QST questions", "n added to the value", other_contest=Contest(700, [lists(2)])),
    Control("MOD-1 length", "n added to the value", other_contest=Contest(700, [lists(2)]), key=KEY._replace(bits=8192)),
    Control("one list", "a ballot that moves three votes"),
    Control("one place", "two votes for a list"),
    Control("one row", "two votes in a row"),
    Control("one column", "two votes in a column"),
    Control("page", "a vote twice on a page, and taken from the last"),
    Control("what earlier pages leave", "a vote on two pages, and taken from the last"),
    Control("strike-out", "a name struck out twice"),
    Control("mark", "an option marked twice"),
    Control("total of marks", "a mark too many"),
    Control("blank counts as most marks", "a mark on a blank vote"),
    Control("RNK-3 step 1", "places that hold no option"),
    Control("RNK-3 step 3", "an option twice below another"),
    Control("RNK-3 step 4", "one row takes the preferences of all"),
    Control("RNK-3 step 5", "a row in another's place"),
    Control("RNK-3 step 6", "two blank votes"),
    Control("RNK-3 step 7", "a ranking that is also blank"),
    Control("RNK-3 factor i + 1", "two rows in each other's place, without the factor i + 1"),
    # With D = 2 the digits carry, and the table is not transitive.
    Control("RNK-3 stride", misranked(Vote([1, 2, 4, 8, 8, 12, 14, 20, 6, 8, 0, 0])), other_contest=Contest(1, [ranking(4)])),
    Control("RNK-4 blank", "every grade twice, minus a blank vote"),
    Control("RNK-4 grade", "two grades for one option"),
    Control("RNK-4 no grade if blank", "grades on a blank vote"),
]  # fmt: skip

RIGHT_COUNTS = [
    Control("SEL-1 ciphertexts", "right count, a ciphertext too many"),
    Control("SEL-2 ciphertexts", "right count, n² added to a ciphertext"),
    Control("SEL-2 commitments", "right count, n² added to a commitment"),
    Control("SEL-2 responses", "right count, a long response"),
    Control("SEL-2 responses", Count("lists", [Vote([1], cheat="negative response")])),
    Control("OPN-1", "right count, n added to the nonce"),
    Control("OPN-1", Count("lists", [BLANK], cheat="negative nonce")),
    Control(
        "SEL range of weights", Count("lists", [Vote([1], 2**53)]), other_contest=Contest(54, [lists(2)])
    ),
    Control("room for a counter", Count("lists", []), other_contest=Contest(2049, [])),
    Control("KEY-1 root", honest("lists"), key=KEY._replace(h=KEY.h + KEY.n**2)),
    # Lawful rankings, proved for the weaker plan.
    Control("RNK-3 step 2", honest("ranking")),
    Control("RNK-3 factor m", misranked(ranked(factors=(1, 2, 3)))),
]
"""We know no false count that only one of these guards or bounds prevents. Each input breaks its guard alone, and is counted rightly."""


@pytest.fixture
def without(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> Without:
    """Return a function that gives the checker without the named guards, until it is called again."""
    folder = built_once(
        tmp_path_factory, "checker-with-switches", lambda path: Checker.build(path, with_switches())
    )

    def remove(*guards: str) -> Checker:
        monkeypatch.setenv(SWITCH, ",".join(str(list(GUARDS).index(name)) for name in guards))
        return Checker(folder)

    return remove


def solutions(plan: Plan) -> set[tuple[int, ...]]:
    """Return the plaintexts of all lawful ballots, after the 1 that g holds."""
    found = {(1,)}
    for clause in plan.clauses:
        if len(next(iter(found))) in clause[0]:  # it makes the next ciphertext
            found = {(*held, -int(evaluate(form, (*held, 0)))) for held in found for form in clause}
        else:
            found = {held for held in found if any(evaluate(form, held) == 0 for form in clause)}
    return found


def is_right(figures: dict[Label, int], control: Control, plan: Plan) -> bool:
    """Tell whether the votes give these figures, even if each unlawful one may stand for any lawful one."""
    lawful, b, votes = solutions(plan), control.contest.b, control.count.votes
    for held in product(*({(1, *vote.plaintexts)} & lawful or lawful for vote in votes)):
        counters = Counter[Label]()
        for (vote, numbers), (form, labels) in product(zip(votes, held, strict=True), plan.sums):
            for i, label in enumerate(labels):
                counters[label] += vote.weight * ((evaluate(form, numbers) >> b * i) % 2**b)
        if all(counters[label] == figure for label, figure in figures.items()):
            return True
    return False


def test_every_guard_has_a_control() -> None:
    named = {name for control in FALSE_COUNTS + RIGHT_COUNTS for name in control.guards.split(" and ")}
    assert named | {"SUM-1 hints", "right hints"} == GUARDS.keys()  # those two have a test of their own


@pytest.mark.parametrize("name", CONTESTS)
def test_count_without_cheating_is_accepted(checker: Checker, name: str) -> None:
    control = Control("", honest(name), RHO)
    assert is_right(control.run(checker), control, control.plan(checker))


@pytest.mark.sample("SEL-4", "SEL-3", "SEL-5 equation", "OPN-2", "RES-1", "mark", "RNK-3 step 1")
@pytest.mark.parametrize("control", FALSE_COUNTS + RIGHT_COUNTS, ids=str)
def test_input_is_accepted_only_without_its_guard(
    checker: Checker, without: Without, control: Control
) -> None:
    weaker = without(*control.guards.split(" and "))
    plan, weaker_plan = control.plan(checker), control.plan(weaker)
    figures = control.run(weaker)
    assert figures is not None
    assert is_right(figures, control, plan) == (control in RIGHT_COUNTS)
    assert control.run(checker, weaker_plan) is None
    if weaker_plan != plan and control in FALSE_COUNTS:  # nor does it help to prove for the true plan
        assert control.run(checker) is None


def test_batch_needs_exponents_that_the_forger_cannot_know(checker: Checker) -> None:
    """No definition can require that. It is the case that the theorems call a lucky batch."""
    control = Control("", "errors that cancel in a batch with equal exponents", [[1] * 3] * 2)
    assert control.run(checker) == {(0, 0): 0, (0, 1): 4, (0, 2): 0}
    assert replace(control, rho=RHO).run(checker) is None


def test_inverses_of_the_products_guard_only_against_a_wrong_hint(without: Without) -> None:
    """A product of units is a unit, so no ballot can break this guard alone."""
    control = Control("", honest("lists"))
    assert control.run(without("right hints")) is None
    assert control.run(without("right hints", "SUM-1 hints")) == {(0, 0): 3, (0, 1): 0, (0, 2): 0}


def test_strike_out_counts_against_another_list_if_questions_are_not_checked(
    checker: Checker, without: Without
) -> None:
    no_blank = Contest(DIGIT_BITS, [one_mark(2, False, [1, 1])])
    control = Control("", Count("strike-outs", [Vote([M, M])]), other_contest=no_blank)
    assert control.run(checker) is None
    assert +Counter(control.run(without("QST questions"))) == {(0, 2): 1, (0, 1, 0): 1}


@pytest.mark.parametrize(
    ("room", "allowed", "refused"),
    [
        (3, lists(2), lists(3)),
        (3, one_mark(0, True), one_mark(0, False)),
        (3, one_mark(2, True, [1, 1]), one_mark(2, False, [1, 1])),
        (3, one_mark(2, True, [1, 1]), one_mark(2, True, [1])),
        (3, one_mark(2, True, [1, 1]), one_mark(3, True, [1, 1, 1])),
        (3, marks(2, 0, 1, True), marks(2, 0, 0, True)),
        (3, marks(2, 0, 2, True), marks(2, 0, 3, True)),
        (3, marks(255, 0, 1, True), marks(256, 0, 1, True)),
        (3, ranking(2), ranking(1)),
        (3, ranking(3), ranking(4)),
        (21, ranking(20), ranking(21)),
        (3, judgment(2, 3), judgment(2, 4)),
    ],
    ids=str,
)
def test_each_condition_on_questions_refuses_by_itself(
    checker: Checker, room: int, allowed: tuple, refused: tuple
) -> None:
    """These are the bounds within which the plans are proved; a question just beyond one need not admit a forgery."""
    assert [checker.plan(Contest(13, [asked]), 13 * room).ok for asked in (allowed, refused)] == [True, False]

# SPDX-License-Identifier: GPL-3.0-or-later
"""GAP-1: the real board in a seeded world of restores, copies, failovers and leaps. Each clause is shown to be needed.

The invariants: a ballot that has a receipt is counted, or the minutes admit a later loss; at most one box is counted;
a leap closes no vote before an answer; and every vote ends once its gaps are answered.
"""

from __future__ import annotations

import pytest

from evote._core.protocol import gaps
from support.board_world import LENGTH, World, plan_of
from support.gaps import as_if_real  # noqa: F401 - a fixture

pytestmark = pytest.mark.usefixtures("as_if_real")
RULE = "evote._core.protocol.gaps"


@pytest.mark.parametrize(
    "seeds",
    [range(4), *(pytest.param(range(n, n + 20), marks=pytest.mark.exhaustive) for n in range(4, 204, 20))],
    ids=lambda seeds: str(seeds.start),
)
@pytest.mark.parametrize("is_postgresql", [True, False], ids=["postgresql", "other"])
@pytest.mark.parametrize("is_server_held", [True, False], ids=["server", "trustees"])
def test_no_faults_break_an_invariant(is_server_held, is_postgresql, seeds) -> None:
    broken = {seed: World(seed, is_server_held, is_postgresql).run(plan_of(seed)).broken for seed in seeds}
    assert not {seed: names for seed, names in broken.items() if names}


@pytest.mark.parametrize(
    "seeds",
    [range(2), *(pytest.param(range(n, n + 20), marks=pytest.mark.exhaustive) for n in range(2, 102, 20))],
    ids=lambda seeds: str(seeds.start),
)
@pytest.mark.parametrize("is_postgresql", [True, False], ids=["postgresql", "other"])
@pytest.mark.parametrize("is_server_held", [True, False], ids=["server", "trustees"])
def test_nor_do_they_around_an_early_closing(is_server_held, is_postgresql, seeds) -> None:
    def broken(seed: int) -> set[str]:
        plan = plan_of(seed)
        plan.setdefault(330 + seed % 8 * 150, []).append("close early")
        return World(seed, is_server_held, is_postgresql, may_close_early=True).run(plan).broken

    assert not {seed: names for seed in seeds if (names := broken(seed))}


@pytest.mark.parametrize(
    ("without", "restored_at"),
    [
        (
            (
                "evote.board.gaps.Look",
                lambda *given, **named: gaps.Look(*given, **named)._replace(may_close_early=False),
            ),
            1620,
        ),
        (("evote.board.steps.end_of_key_wait", lambda election, _: election.timetable.grace_ends + 120), 780),
    ],
    ids=["final gap", "wait"],
)
def test_early_closing_is_counted_twice_without_a_clause(without, restored_at, monkeypatch) -> None:
    def broken(seed: int) -> set[str]:
        plan = {600: ["close early"], restored_at: ["late restore"]}
        return World(seed, is_postgresql=False, may_close_early=True).run(plan).broken

    with monkeypatch.context() as patch:
        patch.setattr(*without)
        seed = next(seed for seed in range(1, 80, 2) if "two counts" in broken(seed))
    assert "two counts" not in broken(seed)


def only_counters(note, recalled) -> bool:
    return note.ballots < recalled.memory.ballots


AFTER_THE_COUNT = {LENGTH + 180: ["late restore"]}
# By clause: how it is left out, the faults that need it, whether the database is PostgreSQL, and what then breaks.
CLAUSES = {
    "loss": ((f"{RULE}._lacks", lambda *_: False), {420: ["short restore"]}, False, "silent loss"),
    "step and mark": ((f"{RULE}._lacks", only_counters), {420: ["short restore"]}, False, "silent loss"),
    "step": (
        (f"{RULE}._lacks", gaps._lacks_ballots),
        {1200: ["cancel"], 1230: ["short restore"]},
        False,
        "silently uncancelled",
    ),
    "identity": ((f"{RULE}._is_moved", lambda *_: False), {420: ["failover", "deploy"]}, True, "silent loss"),
    "silence": ((f"{RULE}._is_silence", lambda *_: False), {420: ["leap"]}, False, "closed early"),
    "url": (("evote.board.state.State.is_foreign_to", lambda *_: False), {60: ["copy"]}, False, "two counts"),
    "two minutes": ((f"{RULE}.may_have_counted", lambda *_: False), AFTER_THE_COUNT, False, "two counts"),
    "wait": (
        ("evote.board.steps.end_of_key_wait", lambda *_: 0),
        {LENGTH + 60: ["late restore"]},
        False,
        "two counts",
    ),
    "cancel only": (
        ("evote.board.state.has_final_loss", lambda _: False),
        AFTER_THE_COUNT,
        False,
        "two counts",
    ),
}


@pytest.mark.parametrize("clause", CLAUSES)
def test_invariant_breaks_without_a_clause(clause, monkeypatch) -> None:
    without, plan, is_postgresql, invariant = CLAUSES[clause]

    def broken(seed: int) -> set[str]:
        return World(seed, is_postgresql=is_postgresql).run(plan).broken

    with monkeypatch.context() as patch:
        patch.setattr(*without)
        seed = next(seed for seed in range(1, 80, 2) if invariant in broken(seed))
    assert invariant not in broken(seed)


def test_restore_in_mid_vote_that_is_answered_after_the_closing_is_counted() -> None:
    assert World(1).run({600: ["unread restore"]}).state.stage == "ended"


def test_idle_worker_does_not_ask_again_about_a_recorded_loss(monkeypatch) -> None:
    def losses(seed: int) -> int:
        return len(World(seed, is_postgresql=False).run({420: ["short restore"]}).state.gaps)

    with monkeypatch.context() as patch:
        patch.setattr(f"{RULE}._is_recorded", lambda *_: False)
        seed = next(seed for seed in range(2, 80, 4) if losses(seed) > 1)
    assert losses(seed) == 1


def test_synchronous_failover_holds_nothing() -> None:
    assert World(0).run({600: ["failover"]}).state.gaps == ()

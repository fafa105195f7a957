# SPDX-License-Identifier: GPL-3.0-or-later
"""The service is killed at every durable step of casting, publishing, opening and closing; see crashes.py.

After every kill another process takes over, and: nothing that was acknowledged is lost, nothing is there twice, there are as
many ballots as marks, the record verifies, and no slot key of the past is left in any file.
"""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from sqlalchemy.engine import make_url

from services.crashes import crashes, simulate_death_in
from support.concurrent_voting import polling_place

PROGRAM = Path(__file__).parent / "crashes.py"
VOTERS, FEW_VOTERS = 600, 80
FEWEST = {  # kills with every durable step
    ("sqlite", "cast"): 6,
    ("sqlite", "copy"): 6,
    ("sqlite", "after-cast"): 6,
    ("sqlite", "after-publish"): 12,
    ("sqlite", "close"): 30,
    ("sqlite", "publish"): 70,
    ("postgresql", "cast"): 9,
    ("postgresql", "copy"): 9,
    ("postgresql", "after-cast"): 15,
    ("postgresql", "after-publish"): 20,
    ("postgresql", "close"): 36,
    ("postgresql", "publish"): 76,
}
SAMPLED = {  # of these every n-th step in `resilience`, all of them in `exhaustive`
    ("sqlite", "after-cast"): 5,
    ("sqlite", "after-publish"): 5,
    ("sqlite", "publish"): 11,
    ("postgresql", "copy"): 4,
    ("postgresql", "after-cast"): 7,
    ("postgresql", "after-publish"): 9,
    ("postgresql", "publish"): 19,
}
SIMULATED = {
    "cast": 3,
    "copy": 3,
    "after-cast": 7,
    "after-publish": 9,
    "close": 7,
    "publish": 35,
}  # in the default tier


def crash(folder: Path, *arguments: object) -> list[str]:
    """Run the program and return the steps at which it was killed."""
    command = [sys.executable, str(PROGRAM), str(arguments[0]), str(folder), *map(str, arguments[1:])]
    environment = {**os.environ, "PYTHONPATH": ":".join(filter(None, sys.path))}
    run = subprocess.run(command, capture_output=True, text=True, check=False, env=environment)
    assert run.returncode == 0, run.stdout[-500:] + run.stderr[-3000:]
    return run.stdout.splitlines()


def kills(every: int, kind: str, where: str) -> int:
    """Return how many kills a run with every n-th step has at least."""
    return FEWEST[kind, where] // every


def test_crash_test_sampling_covers_more_than_100_kills() -> None:
    assert sum(kills(SAMPLED.get(key, 1), *key) for key in FEWEST) > 100


@pytest.mark.parametrize(
    ("where", "every"),
    [
        pytest.param(*one, marks=() if one[0] in ("cast", "publish") else pytest.mark.resilience)
        for one in SIMULATED.items()
    ],
)
def test_box_recovers_from_simulated_kill(tmp_path, where, every) -> None:
    folder = polling_place(tmp_path / "e", 20)
    steps = list(crashes(where, folder, every, die=simulate_death_in))
    assert len(steps) >= kills(every, "sqlite", where)
    assert len(set(steps)) >= 2


@pytest.mark.parametrize("step", ["before create slot.key", "after commit"])
def test_vote_can_close_after_simulated_kill_during_publication(tmp_path, step) -> None:
    folder = polling_place(tmp_path / "e", 2)
    assert list(crashes("before-close", folder, only=step, die=simulate_death_in)) == [step]


@pytest.mark.sample("postgresql-cast", "sqlite-publish")
@pytest.mark.resilience
@pytest.mark.parametrize("where", ["cast", "copy", "after-cast", "after-publish", "close", "publish"])
@pytest.mark.merge
def test_box_recovers_from_process_kill_at_sampled_steps(request, tmp_path, stores, where) -> None:
    kind = "postgresql" if any(stores) else "sqlite"
    every = SAMPLED.get((kind, where), 1)
    folder = polling_place(tmp_path / "e", FEW_VOTERS, stores)
    steps = crash(folder, where, every)
    assert len(steps) >= kills(every, kind, where)
    assert len(set(steps)) >= min(len(steps), 2)


def test_mark_and_signature_stay_together_after_simulated_kill(tmp_path) -> None:
    folder = polling_place(tmp_path / "e", 20, credentials=True)
    every = SIMULATED["cast"]
    assert len(list(crashes("cast", folder, every, die=simulate_death_in))) >= kills(every, "sqlite", "cast")


@pytest.mark.exhaustive
@pytest.mark.parametrize("where", ["cast", "copy", "after-cast", "close"])
def test_mark_and_signature_stay_together_after_process_kill_at_every_step(tmp_path, stores, where) -> None:
    folder = polling_place(tmp_path / "e", FEW_VOTERS, stores, credentials=True)
    assert len(crash(folder, where)) >= FEWEST["postgresql" if any(stores) else "sqlite", where]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("kind", "where"), SAMPLED)
def test_box_recovers_from_process_kill_at_every_step(request, tmp_path, kind, where) -> None:
    stores = ("", "") if kind == "sqlite" else request.getfixturevalue("postgres").fresh_urls()
    steps = crash(polling_place(tmp_path / "e", VOTERS, stores), where)
    assert len(steps) >= FEWEST[kind, where]
    assert len(set(steps)) >= 2


@pytest.mark.exhaustive
@pytest.mark.parametrize("step", ["before create slot.key", "after commit", "after create slot.key.next"])
def test_vote_can_close_after_process_kill_during_publication(tmp_path, stores, step) -> None:
    folder = polling_place(tmp_path / "e", FEW_VOTERS, stores)
    assert crash(folder, "before-close", 1, 1, step) == [step]


SLOW_COMMITS = """
    CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.7); RETURN NULL; END';
    CREATE CONSTRAINT TRIGGER slow AFTER INSERT OR UPDATE ON {} DEFERRABLE INITIALLY DEFERRED
        FOR EACH ROW EXECUTE FUNCTION slow()"""


@pytest.mark.parametrize(
    ("where", "table", "fewest"),
    [("cast", "sealed", 3), ("publish", "state", 4)],
)
@pytest.mark.sample("cast-sealed-3")
@pytest.mark.resilience
def test_recovery_waits_for_in_flight_commit_of_killed_process(
    tmp_path, postgres, where, table, fewest
) -> None:
    """The server goes on with it, and may wait for its standby, while the next process takes over."""
    register, box = stores = postgres.fresh_urls()
    folder = polling_place(tmp_path / "e", FEW_VOTERS, stores)
    place = make_url(register if table == "entitlements" else box).database
    postgres.store_sql(SLOW_COMMITS.format(table), database=place)
    steps = crash(folder, where, 1, 1, "commit sent")
    assert set(steps) == {"commit sent"}
    assert len(steps) >= fewest

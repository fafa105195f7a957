# SPDX-License-Identifier: GPL-3.0-or-later
"""A process is killed while it creates a vote, makes its key, hands it over to its board, or seals it."""

from __future__ import annotations

import os
import subprocess
import sys
from itertools import count
from pathlib import Path

import pytest

from database_elections import killed_creation
from support.hosted import OPENS
from support.two_servers import Site
from support.waiting import wait_until

pytestmark = pytest.mark.resilience


@pytest.mark.parametrize("every", [37, pytest.param(1, marks=pytest.mark.exhaustive)])
@pytest.mark.merge
def test_a_kill_leaves_a_whole_vote_or_a_free_name(site: Site, every: int):
    outcomes = set()
    busy = "SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND backend_xid IS NOT NULL"
    with subprocess.Popen(
        [sys.executable, killed_creation.__file__, site.address],
        env=os.environ | {"PYTHONPATH": str(Path(__file__).parents[1])},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as program:
        for place in count(1, every):
            site.sql("DROP TABLE IF EXISTS evote_board, evote_keys")
            site.votes._votes.close()
            site.set_time(OPENS - 600)
            print(place, file=program.stdin, flush=True)
            step = program.stdout.readline()
            assert step, "the program has failed"
            wait_until(lambda: not site.sql(busy))  # a commit may have been sent

            outcomes.add(exists := "agm" in site.votes)
            print(place, step.strip(), exists)
            if not exists:
                assert "created" not in step
                has_table = site.sql("SELECT to_regclass('evote_board') IS NOT NULL")[0][0]
                assert not has_table or site.sql("SELECT name FROM evote_board") == []
                killed_creation.create(site.votes)
            site.set_time(OPENS)  # any lease has expired
            site.votes.tick()
            vote = site.votes["agm"]
            assert (vote.status().stage, vote.status().alerts, vote.yet_to_vote()) == (
                "voting",
                (),
                ["1", "2"],
            )
            if step == "created, \n":
                break
    assert outcomes == {False, True}

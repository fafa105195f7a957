# SPDX-License-Identifier: GPL-3.0-or-later
"""RCV-1: a scheduler's script needs no `__main__` guard, even for a vote that worker processes verify."""

from __future__ import annotations

import subprocess
import sys

import pytest

from evote.box import BallotBox
from support.embedded import GRACE_ENDS, URL, hosting
from support.received import plant_modules
from support.small_election import encrypt
from support.waiting import wait_until

SCHEDULER = """import sys
from evote.verify import local_workers
from evote.web import Elections

local_workers.free_cores, local_workers._MIN_ENTRIES_FOR_WORKERS = lambda: 2, {ballots}
print("started", flush=True)
Elections(sys.argv[1], url={url!r}, sign_in="/login", clock=lambda: {now}).run()
"""


@pytest.mark.parametrize(
    "ballots", [pytest.param(3, marks=pytest.mark.e2e), pytest.param(1000, marks=pytest.mark.exhaustive)]
)
def test_unguarded_scheduler_publishes_the_results(ballots: int, tmp_path) -> None:
    members = {f"m{number}": f"Member {number}" for number in range(ballots)}
    with hosting(tmp_path / "votes") as host:
        folder = host.open(members=members).office.folder
        with BallotBox.open(folder, clock=host.clock) as box:
            for member in members:
                box.cast(member, encrypt(box, member, "council").to_bytes())
    (program := tmp_path / "scheduler.py").write_text(
        SCHEDULER.format(ballots=ballots, url=URL, now=GRACE_ENDS + 1)
    )
    (received := tmp_path / "received").mkdir()
    ran = plant_modules(received)
    with subprocess.Popen(
        [sys.executable, program, host.folder], cwd=received, stdout=subprocess.PIPE
    ) as scheduler:
        try:
            wait_until(lambda: (folder / "published" / "record.tar").exists() or scheduler.poll() is not None)
        finally:
            scheduler.kill()
        assert scheduler.stdout.read() == b"started\n"
    assert (folder / "published" / "record.tar").exists()
    assert not ran.exists()

# SPDX-License-Identifier: GPL-3.0-or-later
"""A small example record with amendments, merged units, drawings of lots and signed acts.

    PYTHONPATH=tests python scripts/make/eventful_record.py        replace examples/record-eventful

The tests' simulator plays the service, with a fresh toy key, so every run gives a different record.
"""

from __future__ import annotations

import shutil
import tempfile
from collections import Counter
from pathlib import Path

from evote._core.manifest.sealed_manifest import Software
from evote._core.record.amendments import HoursChange, ResumeChange, SoftwareChange, SuspendChange
from evote.verify import verify_record
from records.honest import sealed, small_bureau
from support.simulator import CLOSES, OPENS, contest, drawn

RECORD = Path(__file__).parents[2] / "examples" / "record-eventful"
QUORUM = ("garnier", "noel")  # the secretary and a substitute
HOUR = 3600
VOTES = {"council-north": "aab-", "council-south": "abc", "council-islands": "b"}
"""A letter for each ballot. The islands stay below the minimum, and lists a and b tie for the third seat."""
CHANGES = {
    "The service is being repaired.": SuspendChange.make(contests=("council",)),
    "A new release fixes the fault.": SoftwareChange.make(
        software=Software.make(name="evote", release="next", digest=b"t" * 32)
    ),
    "The service works again.": ResumeChange.make(contests=()),
    "Voters get the lost time back.": HoursChange.make(closes=CLOSES + HOUR, grace_ends=CLOSES + HOUR + 1200),
}


def hold(folder: Path) -> Path:
    """Hold the election in a folder and return the path of its record."""
    council = contest("council", seats=3, sections=("north", "south", "islands"), accept_small=False)
    council = drawn(council.replace(tie_rule=("most-votes", "lot")))
    rolls = {unit: Counter({1: 6}) for unit in VOTES}
    world = sealed(folder, rolls, (council,), QUORUM, minimum=3, policy=small_bureau())
    world.trustees, world.tied = QUORUM, {"council": ("a", "b")}
    world.open()
    world.note("opened")
    world.amend(world.amendment("lost", QUORUM, reason="The reference key was lost."))
    for number, (reason, change) in enumerate(CHANGES.items(), 1):
        world.amend(world.act(change, QUORUM, reason=reason, time=OPENS + number * HOUR // 2))
    world.vote(VOTES)
    world.close(time=CLOSES + HOUR, hours=world.election.timetable)
    world.finish()
    return world.record.path


def main() -> None:
    """Replace the example with a new record, once that is verified."""
    with tempfile.TemporaryDirectory() as folder:
        record = hold(Path(folder))
        verify_record(record)
        shutil.rmtree(RECORD, ignore_errors=True)
        shutil.copytree(record, RECORD)


if __name__ == "__main__":
    main()

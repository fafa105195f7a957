# SPDX-License-Identifier: GPL-3.0-or-later
"""The example record: a whole election of three contests at 3072 bits, with synthetic voters.

    python scripts/make/example_record.py        hold it anew, into examples/record

Keys and nonces are fresh, so every run gives another election id: docs/tutorial/verify.md names it.
"""

from __future__ import annotations

import random
import shutil
import tempfile
import time
from pathlib import Path

from evote import Office, verify_record
from evote.demo.scripted_bureau import hold_ceremony, hold_tally, plan_voters
from evote.demo.synthetic_voters import cast_all
from evote.manifest.hospital_election_drafts import demonstration_draft
from evote.verify.local_workers import local_engine

RECORD = Path(__file__).parents[2] / "examples" / "record"
CONTESTS = ("cspm-2", "csn", "cd")
VOTERS = 50


def main() -> None:
    """Hold the election and keep its record."""
    draft = demonstration_draft(int(time.time()) - 60, "evote-3072", 3)
    chosen = tuple(contest for contest in draft.contests if contest.id in CONTESTS)
    units = tuple(unit for contest in chosen for unit in draft.units_of(contest.id))
    draft = draft.replace(contests=chosen, counting=draft.counting.replace(units=units))
    with tempfile.TemporaryDirectory() as folder, local_engine(None) as engine:
        election = Path(folder) / "election"
        office = Office.create(election, draft)
        plan = plan_voters(draft, VOTERS, random.Random(2024))  # noqa: S311 - choices of synthetic voters
        hold_ceremony(election)
        office.import_roll(plan.roll())
        office.seal()
        office.open_vote()
        cast_all(election, plan, engine, lambda *_: None)
        office.close_vote()
        hold_tally(election)
        verify_record(office.record)
        shutil.rmtree(RECORD, ignore_errors=True)
        shutil.copytree(election / "record", RECORD)


if __name__ == "__main__":
    main()

# SPDX-License-Identifier: GPL-3.0-or-later
"""The example record: a small election under the doctors' rules, with signed acts, a 3072-bit key and synthetic voters.

    python scripts/make/example_record.py        hold it anew, into examples/record

Keys and nonces are fresh, so every run gives another election id and another digest of the minutes.
docs/verify.md names both, and tests/examples/test_tally_page.py the counts. Needs the extra `dev`.
"""

from __future__ import annotations

import random
import shutil
import tempfile
import time
from collections.abc import Callable, Collection
from pathlib import Path

import time_machine

from evote import Office, verify_record
from evote._core.manifest.hospital_election_drafts import demonstration_with_hospital_rules
from evote.testing.demo.scripted_bureau import (
    adopt_minutes,
    hold_ceremony,
    hold_tally,
    plan_answers,
    run_signed,
)
from evote.testing.demo.synthetic_voters import cast_all
from evote.verify import Engine

RECORD = Path(__file__).parents[2] / "examples" / "record"
CONTESTS = ("cspm-2", "csn", "cd")
HOUR = 3600
LISTS = 3
VOTERS = 12  # enough for the minimum of ten ballots; each further ballot slows the second verifier
SEED = 1  # gives no tie, so the record needs no lots


def hold_election(record: Path, contests: Collection[str], ceremony: Callable[[Path], None]) -> None:
    """Hold these contests and keep their record. The clock is moved, so that the vote keeps its sealed hours.

    `ceremony` gets the election's folder, makes the key there, and runs the test decryption.
    """
    opens = (int(time.time()) // HOUR - 2) * HOUR
    draft = demonstration_with_hospital_rules(opens, "evote-3072", LISTS)
    chosen = tuple(
        contest.replace(lists=contest.lists[:LISTS]) for contest in draft.contests if contest.id in contests
    )
    units = tuple(unit for contest in chosen for unit in draft.units_of(contest.id))
    draft = draft.replace(contests=chosen, counting=draft.counting.replace(units=units))
    with tempfile.TemporaryDirectory() as folder, time_machine.travel(opens - HOUR) as clock:
        election = Path(folder) / "election"
        office = Office.create(election, draft, signed=True)
        plan = plan_answers(draft, VOTERS, random.Random(SEED))  # noqa: S311 - choices of synthetic voters
        ceremony(election)
        office.import_roll(plan.roll())
        run_signed(office, office.seal)
        clock.move_to(opens)
        run_signed(office, office.open_vote)
        cast_all(election, plan, Engine(), lambda *_: None)
        clock.move_to(draft.timetable.grace_ends)
        run_signed(office, office.close_vote)
        hold_tally(election)
        adopt_minutes(office)
        verify_record(office.record)
        shutil.rmtree(record, ignore_errors=True)
        shutil.copytree(election / "record", record)


if __name__ == "__main__":
    hold_election(RECORD, CONTESTS, hold_ceremony)

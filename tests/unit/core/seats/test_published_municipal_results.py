# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-30 and SEA-31 against 101 published results of the French municipal elections of 2026.

The votes and seats are the French Ministry of the Interior's, from its file of 16 March 2026 for the first round, as
converted in `AzukiGPT/elections-municipales-2026` at ae92712.
"""

from __future__ import annotations

import csv
from fractions import Fraction
from pathlib import Path

from evote._core.seats.allocation import ListTally, allocate_seats


def test_seats_are_those_that_the_ministry_published() -> None:
    lines = Path(__file__).with_name("municipal-2026.csv").read_text(encoding="utf-8").splitlines()
    communes = list(csv.DictReader(line for line in lines if not line.startswith("#")))
    assert len(communes) == 101
    for commune in communes:
        seats = int(commune["seats"])
        votes = map(int, commune["votes"].split())
        lists = [ListTally(f"list-{place}", number, seats, ()) for place, number in enumerate(votes)]
        allocation = allocate_seats(
            seats, lists, ["most-votes"], threshold=Fraction(5, 100), bonus_seats=int(commune["bonus_seats"])
        )
        assert list(allocation.won) == list(map(int, commune["published_seats"].split())), commune["name"]

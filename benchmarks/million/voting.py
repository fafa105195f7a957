# SPDX-License-Identifier: GPL-3.0-or-later
"""Filling the box with the planned ballots, from wherever it stands."""

from __future__ import annotations

import time
from pathlib import Path

from benchmarks.million.run import option_of, voter_id
from benchmarks.synthetic import BallotFactory, generate_chosen
from rich.console import Console
from rich.progress import track

from evote.box import BallotBox
from support.filled_box import BulkLoader

_CHUNK = 5000
_TERMINAL = Console(stderr=True)
_BAR = {"console": _TERMINAL, "transient": True, "disable": not _TERMINAL.is_terminal}


def cast_until(election: Path, end: int) -> str:
    """Cast ballots one by one until the box holds `end`; say what `BallotBox.cast` alone took."""
    with BallotBox.open(election) as box:
        (unit,) = box.public.manifest.counting.units
        factory, numbers = BallotFactory(box.public), range(sum(box.turnout().values()), end)
        wall = processor = 0.0
        for number in track(numbers, "Casting", **_BAR):
            ballot = factory.ballot(unit.id, option_of(number))
            began, used = time.perf_counter(), time.process_time()
            box.cast(voter_id(number), ballot)
            wall += time.perf_counter() - began
            processor += time.process_time() - used
    if not numbers:
        return ""
    scale = 1000 / len(numbers)
    return f"a cast took {wall * scale:.1f} ms, and {processor * scale:.1f} ms of processor time"


def load_until(election: Path, end: int) -> None:
    """Write ballots and marks straight into the stores until the box holds `end`."""
    with BulkLoader(election, voter_id) as loader:
        (unit,) = loader.election.manifest.counting.units
        starts = range(loader.stored, end, _CHUNK)
        chunks = [list(map(option_of, range(start, min(start + _CHUNK, end)))) for start in starts]
        made = generate_chosen(loader.election, unit.id, chunks, workers=2)
        for ballots in track(made, "Loading", total=len(chunks), **_BAR):
            loader.add(loader.seal(ballots))

# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of a run and its measurements so far, which its folder keeps."""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import asdict, dataclass, field
from pathlib import Path

FILE = "run.json"
_OPTIONS = (0, 1, 2, 1, 2, 1, 2, 1, 2, 1)  # 0 is blank


def voter_id(number: int) -> str:
    return f"v{number:07}"


def option_of(number: int) -> int:
    return _OPTIONS[number % len(_OPTIONS)]


@dataclass(frozen=True)
class Plan:
    """Every elector votes, in the order of their numbers, so the size of the box tells who is next."""

    ballots: int
    parameters: str
    cast_all: bool

    @property
    def sample(self) -> int:
        """How many ballots are cast one by one at each end of the vote."""
        return self.ballots // 100

    @property
    def counts(self) -> list[int]:
        """Blank votes, then those of each list."""
        return [count for _, count in sorted(Counter(map(option_of, range(self.ballots))).items())]


@dataclass(frozen=True)
class Measurement:
    """What a step took, in seconds and bytes.

    Attributes:
        processor: Of all its processes together.
        memory: The peak of its largest process.
        disk: The run's files afterwards.
        peak_disk: Those before, plus the most that the file system grew: SQLite's temporary files have no name.
        resumed: Whether an earlier attempt did some of the work, which these figures then leave out.
        note: What the step found.
    """

    wall: float
    processor: float
    memory: int
    disk: int
    peak_disk: int
    resumed: bool
    note: str


@dataclass
class Run:
    plan: Plan
    started: str = ""
    steps: dict[str, Measurement] = field(default_factory=dict)

    @classmethod
    def read(cls, folder: Path) -> Run:
        saved = json.loads((folder / FILE).read_text())
        steps = {name: Measurement(**step) for name, step in saved["steps"].items()}
        return cls(Plan(**saved["plan"]), saved["started"], steps)

    def save(self, folder: Path) -> None:
        new = folder / f"{FILE}.new"
        new.write_text(json.dumps(asdict(self), indent=1))
        new.replace(folder / FILE)

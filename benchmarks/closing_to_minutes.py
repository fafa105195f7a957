# SPDX-License-Identifier: GPL-3.0-or-later
"""From the closing of the vote to the verified minutes, by the commands, at the size of June 2024.

python -m benchmarks.closing_to_minutes cast FOLDER     # up to the last ballot: about ten minutes on two cores
python -m benchmarks.closing_to_minutes count FOLDER    # the evening, on a copy of it; can be run again
"""

from __future__ import annotations

import argparse
import json
import os
import random
import resource
import secrets
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from evote import Office, Trustee
from evote._core.manifest.hospital_election_drafts import replay_2024
from evote._core.params import DEFAULT_PARAMETERS, PARAMETER_NAMES
from evote.box import BallotBox
from evote.office.setup.election_folder_creation import import_roll
from evote.office.setup.sealing import seal_election
from evote.testing.demo.scripted_bureau import QUORUM
from evote.testing.demo.synthetic_voters import cast_all, plan_2024
from evote.verify import local_engine

_COUNTS = "counts.json"


@dataclass
class TallyTimings:
    """The duration of each step from closing the vote to verified minutes.

    Attributes:
        parts: What -> seconds, of whoever did it.
        trustees: Seconds of each trustee's own machine.
        cpu: Seconds of processor time that all of it took, whatever else the machine did meanwhile.
    """

    parts: dict[str, float] = field(default_factory=dict)
    trustees: dict[str, list[float]] = field(default_factory=dict)
    cpu: float = 0.0

    @contextmanager
    def part(self, what: str) -> Iterator[None]:
        """Measure something that the bureau does."""
        start = time.perf_counter()
        yield
        self.parts[what] = time.perf_counter() - start

    @contextmanager
    def trustee(self, what: str) -> Iterator[None]:
        """Measure something that a trustee does on a machine of their own."""
        start = time.perf_counter()
        yield
        self.trustees.setdefault(what, []).append(time.perf_counter() - start)

    @property
    def in_turn(self) -> float:
        """Seconds if one machine does everything, one thing after the other."""
        return sum(self.parts.values()) + sum(map(sum, self.trustees.values()))

    @property
    def side_by_side(self) -> float:
        """Seconds if the trustees work at the same time, each on their own machine."""
        return sum(self.parts.values()) + sum(map(max, self.trustees.values()))

    def __str__(self) -> str:
        rows = [f"{seconds:8.1f} s  {what}" for what, seconds in self.parts.items()]
        rows += [
            f"{sum(found):8.1f} s  {what}: " + ", ".join(f"{one:.1f}" for one in found)
            for what, found in self.trustees.items()
        ]
        rows += [
            f"{self.in_turn:8.1f} s  all of it on one machine, one after the other",
            f"{self.side_by_side:8.1f} s  the trustees side by side, on machines of their own",
            f"{self.cpu:8.1f} s  of processor time",
        ]
        return "\n".join(rows)


def cast(folder: Path, parameters: str, voters: int | None) -> None:
    """Hold an election up to its last ballot, and note what must come out."""
    draft = replay_2024(int(time.time()) - 60, parameters)
    plan = plan_2024(draft, voters, random.Random(2024).shuffle)
    office, shares = Office.create(folder, draft), folder / "shares"
    # Not the demonstration's codes, whose key derivation is cheaper than a real trustee's.
    codes = {member.id: secrets.token_urlsafe(32) for _, member in draft.policy.members}
    office.deal_keys(codes, shares)
    (shares / "codes.tsv").write_text("".join(f"{trustee}\t{code}\n" for trustee, code in codes.items()))
    office.drill([Trustee.open(folder, shares / f"{trustee}.share", code) for trustee, code in codes.items()])
    import_roll(folder, plan.roll())
    seal_election(folder)
    with BallotBox.open(folder) as box:
        box.open_vote()
    with local_engine(None) as engine:
        cast_all(folder, plan, engine, lambda *_: None)
    counts = {contest.id: plan.counts(contest) for contest in draft.contests}
    (folder / _COUNTS).write_text(json.dumps(counts))
    sys.stdout.write(f"{plan.electors} electors, {len(plan.choices)} voters, {plan.ballots} ballots cast.\n")


def _evote(machine: Path, *arguments: object, refused: bool = False) -> None:
    """Run a command as a user of a machine; the certificates of one user serve no other."""
    environment = {**os.environ, "EVOTE_STATE_HOME": str(machine / "state")}
    command = [sys.executable, "-m", "evote", *map(str, arguments)]
    done = subprocess.run(command, capture_output=True, text=True, check=False, env=environment)
    if done.returncode != refused:
        raise SystemExit(f"{command}: {done.stdout}{done.stderr}")


def _processor_time() -> float:
    """Return what the commands took so far."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def count(source: Path, work: Path) -> TallyTimings:
    """Close, let three trustees decrypt and sign, and make the minutes of every contest.

    Every trustee verifies the record on a machine of their own, from its beginning, and so does whoever verifies
    at the end.

    Args:
        source: From `cast`; it stays as it is.
        work: An empty folder.
    """
    folder, evening, before = work / "office" / "election", TallyTimings(), _processor_time()
    shutil.copytree(source, folder)
    codes = dict(line.split("\t") for line in (folder / "shares" / "codes.tsv").read_text().splitlines())
    sticks = {}
    for trustee in QUORUM:
        machine = work / trustee
        machine.mkdir()
        shutil.copy(folder / "shares" / f"{trustee}.share", machine)
        (machine / "code").write_text(codes[trustee])
        sticks[trustee] = machine / "election"

    def work_at(trustee: str, *command: str) -> None:
        machine = work / trustee
        share, code = machine / f"{trustee}.share", machine / "code"
        _evote(machine, *command, sticks[trustee], "--share", share, "--code-file", code)

    def carry(command: str, what: str) -> None:
        with evening.part(what):
            for stick in sticks.values():
                _evote(work / "office", command, folder, stick)

    with evening.part("closing: last publication, attendance, erasure of the slot keys"):
        _evote(work / "office", "close", folder)
    with evening.part("the office verifies the record and makes the sums"):
        _evote(work / "office", "tally", "start", folder)
    carry("export", "record onto three sticks")
    for trustee in QUORUM:
        with evening.trustee("a trustee verifies the record and decrypts"):
            work_at(trustee, "tally", "decrypt")
    carry("collect", "decryption shares from three sticks")
    with evening.part("opening: shares verified, sums opened, seats, minutes proposed"):
        _evote(
            work / "office", "tally", "finish", folder, "--signed", refused=True
        )  # it waits for signatures
    carry("export", "results and minutes onto three sticks")
    for trustee in QUORUM:
        with evening.trustee("a trustee verifies the minutes and signs them"):
            work_at(trustee, "sign")
    carry("collect", "signatures from three sticks")
    with evening.part("the minutes adopted, the log ended and verified"):
        _evote(work / "office", "tally", "finish", folder, "--signed")
    with evening.part("minutes of every contest in French and English, HTML and PDF"):
        _evote(work / "office", "minutes", folder, "--out", work / "minutes")
    with evening.part("verification of the finished record by somebody else"):
        _evote(work / "anybody", "verify", folder / "record")
    _verify_counts(folder)
    evening.cpu = _processor_time() - before
    return evening


def _verify_counts(folder: Path) -> None:
    """Check that what was opened is what the synthetic voters chose."""
    for contest, wanted in json.loads((folder / _COUNTS).read_text()).items():
        results = [json.loads(path.read_bytes()) for path in (folder / "record" / "results").glob("*.json")]
        found = [one["counts"] for one in results if one["contest"] == contest]
        if [sum(column) for column in zip(*found, strict=True)] != wanted:
            raise SystemExit(f"{contest} is opened as {found}, and {wanted} was voted")


def main() -> None:
    """Run what was asked for."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("step", choices=("cast", "count"))
    parser.add_argument("folder", type=Path)
    parser.add_argument("--parameters", choices=PARAMETER_NAMES, default=DEFAULT_PARAMETERS)
    parser.add_argument("--voters", type=int)
    parser.add_argument("--work", type=Path, help="where the evening is held; removed before")
    chosen = parser.parse_args()
    if chosen.step == "cast":
        cast(chosen.folder, chosen.parameters, chosen.voters)
        return
    work = chosen.work or chosen.folder.with_name(chosen.folder.name + "-evening")
    shutil.rmtree(work, ignore_errors=True)
    sys.stdout.write(f"{count(chosen.folder, work)}\n")


if __name__ == "__main__":
    main()

# SPDX-License-Identifier: GPL-3.0-or-later
"""The fault sweep: in every step of an election, each use of a file, database or document in turn fails once (ANS-1).

    PYTHONPATH=tests python -m fault_injection.sweep [--list] [--jobs N] [--part I/N] [STEP ...]

A step must then end as it does without a fault, or report "could not be checked". Run again, it must leave what it
leaves without a fault: the same files, operations, attendance marks and ballots, and a record that verifies. File
operations take the five errors in turn. An operation that is journalled twice is not detected, and the files of Python
and of the package do not fail.

Each step runs once and forks at its fault points, so that a trial need not repeat the work before its fault. That needs
Linux; `--replay` runs every trial from the step's beginning instead, and is several times slower.
"""

from __future__ import annotations

import argparse
import functools
import gc
import json
import logging
import os
import pickle
import re
import sqlite3
import sys
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from io import FileIO
from multiprocessing import get_context
from pathlib import Path

import pytest

from evote import audit_record
from evote._core.encoding import recent_documents
from evote.cli import main as commands
from evote.office.trustee import memory
from evote.verify.parallel.engine import read_election
from fault_injection.faults import DOCUMENT_ERRORS, ERRORS, Faults, Point
from fault_injection.scenario import STEPS, Step, StepResult, run_scenario, working_in
from fault_injection.working_folder import Files, OpenFiles, WorkingFolder
from support.folders import copy_folder

PASSED = ("normal", "could not check")
"""The outcomes of a trial that are right; any other says what went wrong."""
_FORK_SECONDS = 0.012  # a fork's cost; a point that is reached sooner is cheaper to replay
ACCUSING = re.compile(
    r"(?i)not verified|failed|altered|invalid|damaged|wrong|missing|history|backup|retire|remove |destroy "
)
_INSTALLED_FILE = re.compile(r"/(src/evote|clients/js/src)/\S+")
_RANDOM = re.compile(r"[\w+/=-]{24,}|\b\w{4}-\w{4}-\w{4}\b|\b[0-9a-f]{4,}\b|\d+\.\d+")
# Work that goes on without a cache, a reminder or the state folder says so.
_HARMLESS_NOTES = re.compile(
    r'(Note: |")(It could not be checked against|Keys, drill and the first|Could not note where the share files are, so they)'
    r'[^\n"]*(\n|", )|(Note: )?Your state folder cannot be written.*\n'
)
_SHARES_UNCHECKED = re.compile(r"Note: Could not check whether the share files[^\n]*\n")
_NOT_COMPARED = re.compile(
    r"^state/|/$|lock$|/(tile|ballots|events|trees)/|\.(served|earlier)$|ballots\.most$"
)
_PURE_FUNCTIONS = {  # slow, and without fault points in the election's files
    "evote.office.documents.pdf": "render_pdf",
}


@contextmanager
def memoising() -> Iterator[None]:
    """Memoise the slow functions in `_PURE_FUNCTIONS` for the block."""
    for name in commands.list_commands(None):
        commands.get_command(None, name)
    with pytest.MonkeyPatch.context() as patch:
        for home, name in _PURE_FUNCTIONS.items():
            real = getattr(sys.modules[home], name)
            once = _memoised(real)
            for module in [loaded for key, loaded in sys.modules.items() if key.startswith("evote.")]:
                if vars(module).get(name) is real:
                    patch.setattr(module, name, once)
        yield


def _memoised(real):
    known = {}

    def once(*given, **options):
        key = _RANDOM.sub("", repr(given)) if real.__name__ == "render_pdf" else given
        if key not in known:
            known[key] = real(*given, **options)
        return known[key]

    return once


def _fingerprint(files: dict[str, bytes]) -> int:
    """Return a hash of a folder's contents, apart from lock files."""
    return hash(frozenset(item for item in files.items() if not item[0].endswith(".lock")))


def normalised_output(result: StepResult) -> tuple[int, list[str]]:
    """Return a step's exit status and the words that it printed, with random values masked."""
    return result.status, _RANDOM.sub("#", _HARMLESS_NOTES.sub("", result.out + result.err)).split()


_verdicts: dict[int, frozenset] = {}


def election_state(files: Files) -> frozenset:
    """Return a summary of the election in the working folder that does not depend on random values."""
    found = {_RANDOM.sub("#", name) for name in files if not _NOT_COMPARED.search(name)}
    for name, data in files.items():
        if re.fullmatch(r"(e|mixed)/\w+/events/\d+\.json", name):
            event = json.loads(data)
            if event["operation"] != "settled":  # this event rightly records an interrupted cast
                found.add((name.split("/")[1], event["operation"], _RANDOM.sub("#", event["detail"])))
    for name, query in (
        ("e/private/register.db", "SELECT voter, state, length(ticket) FROM entitlements"),
        ("e/private/box.db", "SELECT (SELECT count(*) FROM sealed), (SELECT count(*) FROM ballots)"),
    ):
        if files.get(name):
            with closing(sqlite3.connect(name)) as database:
                found.update(database.execute(query))
    for record in ("e/record/", "mixed/record/"):
        if f"{record}checkpoint" not in files:
            continue
        key = hash(frozenset(item for item in files.items() if item[0].startswith(record)))
        if key not in _verdicts:
            report = audit_record(record, until="end" if f"{record}end.json" in files else "sealed")
            _verdicts[key] = frozenset({report.stage, *map(repr, report.failures)})
        found |= _verdicts[key]
    return frozenset(found)


Trial = tuple[int, str]
"""The number of a fault point, and the error to inject there."""


class Trials:
    """Runs one step with faults, in the working folder, starting each time from a copy of the folder `before`.

    Attributes:
        points: The step's fault points, in order.
        seconds: The processor time of a run.
    """

    def __init__(self, step: Step, before: Path) -> None:
        self._step = step
        copy_folder(before, ".")
        self._folder = WorkingFolder()
        self._start = self._folder.snapshot()
        self._expected = self._run()
        self._right = [(self._expected.status, election_state(self._folder.read()))]
        self._right.append(
            (step.run().status, election_state(self._folder.read()))
        )  # the fault may come after all was done
        self._start.restore(self._folder.read())
        start = time.process_time()
        with Faults().armed() as faults:
            self._run()
        self.points, self.seconds = faults.points, time.process_time() - start
        self._recoverable = {_fingerprint(self._start.files)}  # folders from which a second run has succeeded
        self._start.restore(self._folder.read())

    def _run(self) -> StepResult:
        read_election.cache_clear()
        recent_documents._recent.clear()
        memory._unsaved.clear()  # each run stands for a new process
        return self._step.run()

    def replay(self, number: int, error: str) -> str:
        """Run the step from its beginning with an error at one point; return the outcome."""
        outcome, files = self._outcome(Faults(bool, error, number))
        self._start.restore(files)
        return outcome

    def fork(self, trials: Sequence[Trial], stash: Path) -> dict[Trial, str]:
        """Run the step once, making each trial in a child forked at its point; return the outcomes.

        A trial is left out if its point was reached while other threads ran, which a child would lack. All are left
        out unless the parent took the same path, to the same end, as a run without children.
        """
        faults = _ForkingFaults(trials, self._folder, stash, self._learn)
        try:
            outcome, files = self._outcome(faults)
            if faults.injected:
                faults.finish_child(files, (outcome, self._recoverable, _verdicts))
        finally:
            if faults.injected:
                os._exit(0)
        same_path = [point.stack[:1] for point in faults.points] == [point.stack[:1] for point in self.points]
        undisturbed = same_path and election_state(self._folder.read()) == self._right[0][1]
        self._start.restore(self._folder.read())
        return faults.outcomes if undisturbed else {}

    def _learn(self, report: tuple[str, set[int], dict[int, frozenset]]) -> str:
        """Keep what a child has found out, so that the next need not repeat it; return the child's outcome."""
        outcome, self._recoverable, verdicts = report
        _verdicts.update(verdicts)
        return outcome

    def _outcome(self, faults: Faults) -> tuple[str, Files]:
        """Run the step with these faults; return the outcome and what the folder holds afterwards."""
        try:
            with faults.armed():
                result = self._run()
            files = self._folder.read()
            fingerprint = _fingerprint(files)
            if not faults.injected:
                return "not reached", files
            if result.status != (2 if self._step.name.startswith("board monitor") else 3):
                outcome = self._judge_normal_result(result)
            elif self._accuses(result):
                return f"accused: {result}", files
            elif fingerprint in self._recoverable:
                return "could not check", files
            else:
                outcome = self._judge_second_run(fingerprint)
        except (Exception, KeyboardInterrupt) as escaped:  # noqa: BLE001 - an escaping exception is a finding
            outcome = f"raised {escaped!r}"
        return outcome, self._folder.read()

    def _judge_normal_result(self, result: StepResult) -> str:
        output, expected = normalised_output(result), normalised_output(self._expected)
        if note := _SHARES_UNCHECKED.search(result.out + result.err):
            # `status` goes on without its warning about share files, and says that it could not look for them.
            rest = _RANDOM.sub("#", _HARMLESS_NOTES.sub("", note.string.replace(note[0], ""))).split()
            if result.status == expected[0] and set(rest) <= set(expected[1]):
                output = expected
        if output != expected:
            return f"said {result.status}: {[word for word in output[1] if word not in expected[1]]}"
        return (
            f"left {left}" if (left := election_state(self._folder.read()) ^ self._right[0][1]) else "normal"
        )

    def _accuses(self, result: StepResult) -> bool:
        """Tell whether a step that could not finish blames somebody, or says more than its one sentence."""
        accusing = set(ACCUSING.findall(result.out)) - set(ACCUSING.findall(self._expected.out))
        said = result.err.replace(": backup", "").replace(" backup.key", "")  # the scenario's own paths
        said = _INSTALLED_FILE.sub("", said)  # such as web/_hosting/backup/publication.py
        return bool(accusing or ACCUSING.search(said) or result.err.count("evote: ") != 1)

    def _judge_second_run(self, fingerprint: int) -> str:
        again = self._run()
        if (again.status, state := election_state(self._folder.read())) not in self._right:
            return f"again {again.status} {again.err!r}, left {set(state ^ self._right[0][1])}"
        self._recoverable.add(fingerprint)
        return "could not check"


class _ForkingFaults(Faults):
    """Forks for each trial: the child gets the error, while the parent waits and then goes on without it."""

    def __init__(
        self, trials: Sequence[Trial], folder: WorkingFolder, stash: Path, learn: Callable[[tuple], str]
    ) -> None:
        super().__init__(self._fork_children)
        self._errors: dict[int, list[str]] = {}
        for number, error in trials:
            self._errors.setdefault(number, []).append(error)
        self._folder, self._stash, self._learn = folder, stash, learn
        self.outcomes: dict[Trial, str] = {}

    def _fork_children(self, point: Point) -> bool:
        """Make this point's trials; return True in a child, and False in the parent."""
        number = len(self.points) - 1
        if number not in self._errors or threading.active_count() > 1:
            return False
        self.injected = point  # for now, so that the file operations below are no fault points
        self._snapshot, self._open_files = self._folder.snapshot(), OpenFiles(self._stash)
        for error in self._errors[number]:
            reading, self._pipe = os.pipe()
            if not (child := os.fork()):
                self.error = error
                return True
            os.close(self._pipe)
            with FileIO(reading) as pipe:
                report = pipe.readall()
            os.waitpid(child, 0)
            if not report:  # the folder is in an unknown state, so every trial of this step is replayed
                self._errors, self.outcomes = {}, {}
                break
            self.outcomes[number, error] = self._learn(pickle.loads(report))
            self._open_files.restore_descriptors()
        self._open_files.close()
        return False

    def finish_child(self, files: Files, report: tuple) -> None:
        """Put the folder back as it was at the fork, and send the parent a report."""
        self._open_files.restore_names(files)
        self._snapshot.restore(files)
        with open(self._pipe, "wb") as pipe:  # noqa: PTH123
            pickle.dump(report, pipe)


def errors_at(number: int, point: Point, *, every: bool = False) -> tuple[str, ...]:
    """Return the errors to inject at a point: both for a document, and for a file one of five in turn, or `every` one."""
    if point.call == "document":
        return DOCUMENT_ERRORS
    return ERRORS if every and point.call != "database" else (ERRORS[number % len(ERRORS)],)


def trials_of(points: Sequence[Point], *, every: bool = False, depth: int = 0) -> list[Trial]:
    """Return a step's trials; with `depth`, only for the first of the points that share so many outermost calls."""
    chosen: dict[object, int] = {}
    for number, point in enumerate(points):
        chosen.setdefault((point.call == "document", point.stack[-depth:]) if depth else number, number)
    return [
        (number, error)
        for number in chosen.values()
        for error in errors_at(number, points[number], every=every)
    ]


def _sweep_step(base: Path, options: argparse.Namespace, index: int) -> Counter[str]:
    """Make all trials of one step, print its failures and its totals, and return the totals."""
    totals, printed, start = Counter[str](), set(), sum(os.times()[:4])
    with (
        tempfile.TemporaryDirectory(dir=base) as folder,
        tempfile.TemporaryDirectory(dir=base) as stash,
        working_in(Path(folder)),
    ):
        step = Trials(STEPS[index], base / str(index))
        trials = trials_of(step.points, every=options.every_error, depth=options.ways)
        gc.freeze()  # a collection in a child would copy every page
        late = [trial for trial in trials if trial[0] * step.seconds > _FORK_SECONDS * len(step.points)]
        forked = step.fork(late, Path(stash)) if late and not options.replay else {}
        for number, error in trials:
            outcome = forked.get((number, error)) or step.replay(number, error)
            totals[outcome if outcome in (*PASSED, "not reached") else "FAILED"] += 1
            if outcome not in PASSED and outcome[:60] not in printed:
                printed.add(outcome[:60])
                point = step.points[number]
                print(
                    f"  {index}: {error} in {point.call} {point.what} {point.stack[:5]}: {outcome[:500]}",
                    flush=True,
                )
    print(
        f"{index} {STEPS[index].name[:40]}: {len(step.points)} points, {dict(totals)}, "
        f"{len(trials) - len(forked)} replayed, {sum(os.times()[:4]) - start:.0f} core-s",
        flush=True,
    )
    return totals


def _indices(step: str) -> Sequence[int]:
    """Return the steps that an argument names: a number, a range such as 73-92, or the beginning of their names."""
    if found := re.fullmatch(r"(\d+)(?:-(\d+))?", step):
        return range(int(found[1]), int(found[2] or found[1]) + 1)
    if not (named := [index for index, known in enumerate(STEPS) if known.name.startswith(step)]):
        raise ValueError(step)
    return named


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument(
        "steps", type=_indices, nargs="*", help="numbers, ranges or beginnings of names; by default all"
    )
    parser.add_argument("--list", action="store_true", help="print the steps with their numbers")
    parser.add_argument(
        "--part", default="1/1", metavar="I/N", help="take every N-th of the steps, from the I-th"
    )
    parser.add_argument("--jobs", type=int, help="steps at a time; by default one per core")
    parser.add_argument(
        "--replay", action="store_true", help="run each trial from the beginning, without forking"
    )
    parser.add_argument(
        "--ways", type=int, default=0, help="one point of those whose outermost N calls are the same"
    )
    parser.add_argument("--every-error", action="store_true", help="all five errors at each point")
    options = parser.parse_args()
    part, parts = map(int, options.part.split("/"))
    indices = ([index for named in options.steps for index in named] or range(len(STEPS)))[part - 1 :: parts]
    if options.list:
        print(*(f"{index} {STEPS[index].name}" for index in indices), sep="\n")
        return
    logging.disable()
    with tempfile.TemporaryDirectory() as base, memoising():
        run_scenario(Path(base))
        gc.freeze()
        with get_context("fork").Pool(options.jobs, maxtasksperchild=1) as pool:
            totals = sum(
                pool.imap_unordered(functools.partial(_sweep_step, Path(base), options), indices), Counter()
            )
    print(dict(totals))
    raise SystemExit(bool(totals["FAILED"]))


if __name__ == "__main__":
    main()

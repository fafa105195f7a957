# SPDX-License-Identifier: GPL-3.0-or-later
"""Every step of an election, again and again, while each use of a file and each document in turn fails once (ANS-1).

    PYTHONPATH=tests python -m fault_injection.sweep [--ways N] [--every-error] [STEP ...]

The step ends as it does without a fault, or with the third answer. Run again, it leaves what it leaves without a fault: the same
files, operations, marks and ballots, and a record that verifies. A file's points take the five errors in turn. An operation that is
noted twice is not seen, and the files of Python and of the package do not fail.
"""

from __future__ import annotations

import argparse
import functools
import gc
import json
import logging
import os
import re
import shutil
import sqlite3
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import closing, contextmanager
from multiprocessing import get_context
from pathlib import Path

import pytest

from evote import audit_record
from evote.cli import main as commands
from evote.verify.parallel.work_units import read_election
from fault_injection.faults import ERRORS, OF_DOCUMENTS, Faults, Point
from fault_injection.scenario import STEPS, Ending, Step, hold, working_in

ACCUSING = re.compile(
    r"(?i)not verified|failed|altered|invalid|damaged|wrong|missing|history|backup|retire|remove |destroy "
)
_RANDOM = re.compile(r"[\w+/=-]{24,}|\b[0-9a-f]{4,}\b|\b\w{4}-\w{4}-\w{4}\b|\d+\.\d+")
_OF_CERTIFICATES = re.compile(
    r'(Note: |")(It could not be checked against|Keys, drill and the first)[^\n"]*(\n|", )'
)
_NOT_COMPARED = re.compile(
    r"^state/|/$|lock$|/(tile|ballots|events|trees)/|\.(served|earlier)$|ballots\.most$"
)
_PURE = {  # they take long, and use no file of an election
    "evote.protocol.keys": "verify_key_record",
    "evote.protocol.drill": "verify_drill",
    "evote.software": "software_digest",
    "evote.documents.pdf": "render_pdf",
}


@contextmanager
def computing_once() -> Iterator[None]:
    """Let what depends on its arguments alone be computed once."""
    for name in commands.list_commands(None):
        commands.get_command(None, name)
    with pytest.MonkeyPatch.context() as patch:
        for home, name in _PURE.items():
            real = getattr(sys.modules[home], name)
            once = _once(real)
            for module in [one for key, one in sys.modules.items() if key.startswith("evote.")]:
                if vars(module).get(name) is real:
                    patch.setattr(module, name, once)
        yield


def _once(real):
    known = {}

    def once(*given, **options):
        key = _RANDOM.sub("", repr(given)) if real.__name__ == "render_pdf" else given
        if key not in known:
            known[key] = real(*given, **options)
        return known[key]

    return once


def files() -> dict[str, bytes]:
    """Return all that the working folder holds."""
    found = {}
    for folder, _, names in os.walk("."):
        found[f"{folder}/"[2:]] = b""
        for name in names:
            with open(f"{folder}/{name}", "rb", buffering=0) as file:  # noqa: PTH123 - millions of times
                found[f"{folder}/{name}"[2:]] = file.read()
    return found


def _mark(held: dict[str, bytes]) -> int:
    return hash(frozenset(one for one in held.items() if not one[0].endswith(".lock")))


def words(ending: Ending) -> tuple[int, list[str]]:
    """Return what was said, without what is drawn at random."""
    return ending.status, _RANDOM.sub("#", _OF_CERTIFICATES.sub("", ending.out + ending.err)).split()


_verdicts: dict[int, frozenset] = {}


def standing() -> frozenset:
    """Return what the election has come to, without what is drawn at random."""
    held = files()
    found = {_RANDOM.sub("#", name) for name in held if not _NOT_COMPARED.search(name)}
    for name, data in held.items():
        if re.fullmatch(r"e/\w+/events/\d+\.json", name):
            event = json.loads(data)
            if event["operation"] != "settled":  # it is true that a cast was interrupted
                found.add((name.split("/")[1], event["operation"], _RANDOM.sub("#", event["detail"])))
    for name, query in (
        ("e/private/register.db", "SELECT voter, state, length(ticket) FROM entitlements"),
        ("e/private/box.db", "SELECT (SELECT count(*) FROM sealed), (SELECT count(*) FROM ballots)"),
    ):
        if held.get(name):
            with closing(sqlite3.connect(name)) as database:
                found.update(database.execute(query))
    if "e/record/checkpoint" in held:
        key = hash(frozenset(one for one in held.items() if one[0].startswith("e/record/")))
        if key not in _verdicts:
            report = audit_record("e/record", until="end" if "e/record/end.json" in held else "sealed")
            _verdicts[key] = frozenset({report.stage, *report.failures})
        found |= _verdicts[key]
    return frozenset(found)


class Trials:
    """One step in the working folder, which begins as a copy of `before` each time."""

    def __init__(self, step: Step, before: Path) -> None:
        self._step = step
        shutil.copytree(before, ".", dirs_exist_ok=True)
        self._files = files()
        self._modes = {str(path): path.stat().st_mode for path in sorted(Path().rglob("*"))}
        self._untouched = _mark(self._files)
        self.once = step.run()
        self._right = [(self.once.status, standing())]
        self._right.append((step.run().status, standing()))  # the fault may come after all was done
        self._reset()
        with Faults().armed() as faults:
            self._run()
        self.points = faults.points
        self._passed = {self._untouched}
        self._reset()

    def _reset(self, held: dict[str, bytes] | None = None) -> None:
        held = held or files()
        for name in sorted(held.keys() - self._files.keys(), reverse=True):
            Path(name).rmdir() if name.endswith("/") else Path(name).unlink()
        for name, data in sorted(self._files.items() - held.items()):
            Path(name).mkdir() if name.endswith("/") else Path(name).write_bytes(data)
            Path(name).chmod(self._modes[name.rstrip("/")])

    def _run(self) -> Ending:
        read_election.cache_clear()
        return self._step.run()

    def make(self, number: int, error: str) -> str:
        """Fail at a point; return «true» or «third», or what is wrong."""
        held = None
        try:
            with Faults(bool, error, number).armed() as faults:
                ending = self._run()
            seen = _mark(now := files())
            held = now if seen in self._passed else None  # no second run will change it
            return self._judge(ending, seen) if faults.struck else "not reached"
        except (Exception, KeyboardInterrupt) as escaped:  # noqa: BLE001 - it is what is looked for
            return f"raised {escaped!r}"
        finally:
            self._reset(held)

    def _judge(self, ending: Ending, seen: int) -> str:
        if ending.status != (2 if self._step.name.startswith("board monitor") else 3):
            if words(ending) != words(self.once):
                return f"said {ending.status}: {[one for one in words(ending)[1] if one not in words(self.once)[1]]}"
            return f"left {left}" if (left := standing() ^ self._right[0][1]) else "true"
        accusing = set(ACCUSING.findall(ending.out)) - set(ACCUSING.findall(self.once.out))
        if accusing or ACCUSING.search(ending.err) or ending.err.count("evote: ") != 1:
            return f"accused: {ending}"
        if seen not in self._passed:  # else the second run was made from the very same bytes
            again = self._run()
            if (again.status, now := standing()) not in self._right:
                return f"again {again.status} {again.err!r}, left {set(now ^ self._right[0][1])}"
            self._passed.add(seen)
        return "third"


def errors_at(number: int, point: Point, *, every: bool = False) -> tuple[str, ...]:
    if point.call == "document":
        return OF_DOCUMENTS
    return ERRORS if every and point.call != "database" else (ERRORS[number % len(ERRORS)],)


def _sweep(base: Path, options: argparse.Namespace, place: int) -> Counter[str]:
    found, ways, told, start = Counter[str](), set(), set(), time.monotonic()
    with tempfile.TemporaryDirectory(dir=base) as folder, working_in(Path(folder)):
        trials = Trials(STEPS[place], base / str(place))
        for number, point in enumerate(trials.points):
            way = point.call == "document", point.way[-options.ways :]
            if options.ways and way in ways:
                continue
            ways.add(way)
            for error in errors_at(number, point, every=options.every_error):
                outcome = trials.make(number, error)
                found[outcome if outcome in ("true", "third", "not reached") else "FALSE"] += 1
                if outcome not in ("true", "third") and outcome[:60] not in told:
                    told.add(outcome[:60])
                    print(f"  {place}: {error} in {point.call} {point.what} {point.way[:5]}: {outcome[:500]}")
    print(
        f"{place} {STEPS[place].name[:40]}: {len(trials.points)} points, {dict(found)}, {time.monotonic() - start:.0f} s",
        flush=True,
    )
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("steps", type=int, nargs="*", default=range(len(STEPS)))
    parser.add_argument(
        "--ways", type=int, default=0, help="one point of those whose outermost N calls are the same"
    )
    parser.add_argument("--every-error", action="store_true", help="all five errors at each point")
    options = parser.parse_args()
    logging.disable()
    with tempfile.TemporaryDirectory() as base, computing_once():
        hold(Path(base))
        gc.freeze()
        with get_context("fork").Pool(maxtasksperchild=1) as pool:
            total = sum(
                pool.imap_unordered(functools.partial(_sweep, Path(base), options), options.steps), Counter()
            )
    print(dict(total))
    raise SystemExit(bool(total["FALSE"]))


if __name__ == "__main__":
    main()

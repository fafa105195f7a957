# SPDX-License-Identifier: GPL-3.0-or-later
"""Kills a step at each durable write, reruns it and reports: `python kills.py STEP FOLDER WORK [EVERY]`.

The process dies at every n-th write, rename or removal of a file: before it, half way (a temporary file with half of its
bytes) or right after it; by default at each of them. Tests call `deaths`.
Prints a JSON line for every death; stops after the first n that is never reached. A program of its own, because it
forks.
"""

from __future__ import annotations

import gc
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import pytest

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.manifest.lot_drawing_model import DrawingSubject
from evote._core.record import paths
from evote._core.record.ballot_reference import current_reference_key
from evote._core.record.signed_acts import Closing, MinutesAct, Opening, Seal
from evote.box import BallotBox
from evote.errors import StateError
from evote.office.amendments import apply_amendment
from evote.office.count.pipeline import finish_tally, start_tally
from evote.office.lots.commit_reveal import DrawingTable
from evote.office.setup.sealing import seal_election
from evote.storage import folder as folder_storage
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.operations_journal import Journal, publish_events
from evote.storage.election.record_folder import RecordFolder
from evote.storage.signing_key_files import load_key
from evote.verify import audit_record
from evote.verify.report import no_progress
from support import shortcuts
from support.folders import copy_folder

CRASHED = 77
SLOW = pytest.param(1, marks=pytest.mark.exhaustive)
"""Every write in turn: the one parameter beside a sample that runs always."""
NAMES = ("Ada", "Bea")
SUBJECT = DrawingSubject.make(
    purpose="lists", origin="vote.example.org/test", election=b"", contest="one", items=("a", "b", "c")
)
HOW = ("before", "half", "after")


def deaths(step: str, source: Path, work: Path, every: int = 1) -> list[dict[str, object]]:
    """Return what was left and repaired after every death of a step."""
    command = [sys.executable, __file__, step, str(source), str(work), str(every)]
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(filter(None, sys.path))}
    done = subprocess.run(command, capture_output=True, text=True, check=False, env=environment)
    assert done.returncode == 0, done.stderr
    return [json.loads(line) for line in done.stdout.splitlines()]


def record(folder: Path) -> None:
    """Record an event that was not recorded before."""
    Journal(folder / "private").record("opened", actor="bea", now=600, detail="here", once=True)


def publish(folder: Path) -> None:
    """Publish what is in the journal."""
    private = folder / "private"
    with LogWriter(folder / "record", private, load_key(private / "log.key", NoteSigner)) as log:
        publish_events(RecordFolder(folder / "record"), Journal(private), log)


def amend(folder: Path) -> None:
    """Put the waiting amendment into force."""
    if ActsFolder(folder).has("amend-1"):
        apply_amendment(folder, actor="bea", now=600)


def draw(folder: Path) -> None:
    """Draw lots, from wherever the drawing stands."""
    table = DrawingTable(folder, SUBJECT)
    state = table.state()
    for name in NAMES:
        if name not in state.committed:
            table.commit(name, name)
    if table.drawn() is None:
        table.announce()
    for name in NAMES:
        if name not in table.state().revealed:
            table.reveal(name, name)
    table.finish()


def say_drawn(folder: Path) -> dict[str, object]:
    """Return what a drawing has come to; the drawing itself was verified where it was read."""
    drawing = DrawingTable(folder, SUBJECT).drawn()
    names = [one.name for attempt in drawing.attempts for one in attempt.participants] if drawing else []
    return {"names": names, "order": sorted(drawing.order) if drawing else []}


def seal(folder: Path) -> None:
    """Put the waiting seal into force."""
    seal_election(folder)


def open_vote(folder: Path) -> None:
    """Put the waiting opening into force."""
    with suppress(StateError), BallotBox.open(folder) as box:  # it may be open already
        box.open_vote()


def close_vote(folder: Path) -> None:
    """Put the waiting closing into force."""
    with BallotBox.open(folder) as box:
        box.close_vote()


def start(folder: Path) -> None:
    """Make the sums."""
    start_tally(folder, no_progress)


def finish(folder: Path) -> None:
    """Adopt the waiting minutes and end the record."""
    finish_tally(folder, no_progress)


def signed(folder: Path) -> bool:
    """Tell whether every act of the record has a signature, and none waits."""
    found = RecordFolder(folder / "record")
    kinds = {
        paths.SEAL: Seal,
        paths.OPEN: Opening,
        paths.CLOSE: Closing,
        paths.MINUTES: MinutesAct,
    }
    acts = [found.read(name, kind) for name, kind in kinds.items() if found.has(name)]
    return any(act.signatures for act in acts) and not list((folder / "acts").glob("*.json"))


def say(folder: Path, until: str) -> dict[str, object]:
    """Return what a folder has come to."""
    private, report = folder / "private", audit_record(folder / "record", until=until)
    key = private / "reference.key"
    current = current_reference_key(RecordFolder(folder / "record").election())
    return {
        "failures": [one.check for one in report.failures],
        "operations": [one.operation for one in Journal(private).events()],
        "temporary": [
            path.name for place in (folder / "record", private / "events") for path in place.rglob(".*.tmp")
        ],
        "signs": key.is_file() and load_key(key, NoteSigner).note_key == current,
        "waits": (private / "reference.key.new").exists(),
        "signed": signed(folder),
    }


def killed(step: Callable[[Path], None], folder: Path, place: int, how: str) -> bool:
    """Run a step in a child that dies at its `place`-th write or rename; return whether it died."""
    child = os.fork()
    if child:
        status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
        if status not in (0, CRASHED):
            raise SystemExit(f"the child failed with {status}")
        return status == CRASHED
    create, rename, remove = folder_storage.create_file, Path.replace, Path.unlink
    count = iter(range(1, 1 << 30))

    def dying(do: Callable[[], object], halve: Callable[[], object]) -> object:
        dies = next(count) == place
        if dies and how == "half":
            halve()
        if dies and how != "after":
            os._exit(CRASHED)
        try:
            return do()
        finally:  # also after removing a file that is not there, or the sweep would end at that step
            if dies:
                os._exit(CRASHED)

    folder_storage.create_file = lambda path, data, *, mode: dying(
        lambda: create(path, data, mode=mode), lambda: create(path, data[: len(data) // 2], mode=mode)
    )
    Path.replace = lambda self, target: dying(lambda: rename(self, target), lambda: None)
    Path.unlink = lambda self, missing_ok=False: dying(lambda: remove(self, missing_ok), lambda: None)
    step(folder)
    os._exit(0)


def main(name: str, source: Path, work: Path, every: int = 1) -> None:
    """Kill everywhere."""
    step, until = STEPS[name]
    place, died = 0, True
    while died:
        place += every
        for how in HOW:
            folder = work / f"{place}-{how}"
            copy_folder(source, folder)
            died = killed(step, folder, place, how)
            step(folder)
            if died:
                found = say(folder, until) if until else say_drawn(folder)
                print(json.dumps({"place": place, "how": how, **found}))
            shutil.rmtree(folder)


STEPS = {
    "record": (record, "sealed"),
    "publish": (publish, "sealed"),
    "amend": (amend, "sealed"),
    "draw": (draw, ""),
    "seal": (seal, "sealed"),
    "open": (open_vote, "open"),
    "close": (close_vote, "closed"),
    "start": (start, "closed"),
    "finish": (finish, "end"),
}

if __name__ == "__main__":
    gc.freeze()
    with shortcuts.computing_once():
        main(sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3]), *map(int, sys.argv[4:]))

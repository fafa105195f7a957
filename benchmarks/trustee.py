# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the trustee's page in headless Chromium against Python: key candidates, and verifying ballots.

python -m benchmarks.trustee    # 1,024 candidates and 2,000 ballots of ten lists, at 3072 bits

Chromium is charged the processor time of all its processes. The ballots are made once, and kept in `build/benchmarks`.
The exit status is 1 if a limit is missed, such as 6 times the time of Python for candidates, or 10 times for ballots.
"""

from __future__ import annotations

import argparse
import json
import shutil
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import TYPE_CHECKING, Any

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests"))

from benchmarks.browser import CLIENT, open_browser
from benchmarks.key_candidates import candidate_batch
from benchmarks.synthetic import BallotFactory

from evote import RecordFolder
from evote.record import Drill
from evote.testing.demo.crypto_benchmarks import machine
from support.simulator import World, audit_ballots, contest, draft, sealed_manifest

if TYPE_CHECKING:
    from playwright.sync_api import CDPSession

ROOT = Path(__file__).resolve().parent.parent
CACHE = ROOT / "build" / "benchmarks"
MOST_TIMES = {"candidates": 6, "ballots": 10}
"""The greatest allowed ratio of Chromium's processor time to Python's."""
_EXAMPLES = {"evote-3072": "record", "toy-512": "record-eventful"}
_LISTS, _UNIT = 10, "one-all"


@dataclass(frozen=True, slots=True)
class Comparison:
    """One computation, done by both; seconds.

    Attributes:
        python: Processor time.
        chromium: Likewise, over all processes.
        seconds: Elapsed in Chromium.
        stall: The longest time that the page's thread did not answer.
        updates: How often the page was told of progress.
        estimate: The elapsed time that the page predicted.
    """

    python: float
    chromium: float
    seconds: float
    stall: float
    workers: int
    updates: int = 0
    estimate: float = 0

    @property
    def times(self) -> float:
        """How many times Python's processor time Chromium takes."""
        return self.chromium / self.python


def closed_record(cache: Path, parameters: str, ballots: int) -> Path:
    """Return the record of a closed vote, which is made on first use. An example's key saves the search for primes."""
    folder = cache / f"trustee-{parameters}-{ballots}"
    if not folder.exists():
        example = RecordFolder(ROOT / "examples" / _EXAMPLES[parameters])
        known, unfinished = example.election(), folder.with_suffix(".unfinished")
        plan = draft((contest("one", _LISTS),), parameters=parameters, policy=known.manifest.policy)
        manifest = sealed_manifest(plan, {_UNIT: (2 * ballots, 2 * ballots)})
        shutil.rmtree(unfinished, ignore_errors=True)
        world = World(unfinished, manifest, keyed=(known.keys, {}, example.read("drill.json", Drill)))
        world.open()
        factory = BallotFactory(world.election)
        world.publish([factory.ballot(_UNIT, number % (_LISTS + 1)) for number in range(ballots)])
        world.close()
        unfinished.rename(folder)
    return folder / "record"


def add_ballots(path: Path) -> str:
    """Verify the log and its ballots, but not the key, in this process; return their sum in hexadecimal."""
    record = RecordFolder(path)
    election = record.election()
    auditor, faults = audit_ballots(
        election, [item.ballot for item in record.log(election).items() if item.ballot]
    )
    if faults:
        raise SystemExit(f"The ballots do not verify; remove {path.parent}.")
    return f"{auditor.tallies[_UNIT].products[0]:x}"


class _Files(SimpleHTTPRequestHandler):
    """Serves the client's folder, and a record as the trustees' API does."""

    def __init__(self, record: Path, *given: Any) -> None:
        self._record = record
        super().__init__(*given, directory=str(CLIENT))

    def do_GET(self) -> None:
        if self.path == "/files":
            sizes = {
                name: (self._record / name).stat().st_size for name in RecordFolder(self._record).files()
            }
            listing = {f"record/{name}": {"size": size, "tag": ""} for name, size in sizes.items()}
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps(listing).encode())
            return
        if self.path.startswith("/files/record/"):
            self.directory, self.path = str(self._record), self.path.removeprefix("/files/record")
        super().do_GET()

    def log_message(self, *_: object) -> None:
        """Say nothing."""


@contextmanager
def served(record: Path) -> Iterator[str]:
    """Serve the client and a record on loopback, and yield the address of the benchmarks' page."""
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(_Files, record)) as server:
        Thread(target=server.serve_forever).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}/bench/trustee.html"
        finally:
            server.shutdown()


def processor_time(session: CDPSession) -> float:
    """Return the seconds that all the browser's processes have used."""
    return sum(one["cpuTime"] for one in session.send("SystemInfo.getProcessInfo")["processInfo"])


def measure(parameters: str, ballots: int, cache: Path = CACHE) -> dict[str, Comparison]:
    """Do each computation in Python and then in Chromium, and check that both give the same result."""
    record = closed_record(cache, parameters, ballots)
    computations: dict[str, Callable[[], str]] = {
        "candidates": partial(candidate_batch, parameters),
        "ballots": partial(add_ballots, record),
    }
    found = {}
    with served(record) as address, open_browser() as browser:
        page, session = browser.new_page(), browser.new_browser_cdp_session()
        page.goto(address)
        for name, compute in computations.items():
            began = time.process_time()
            expected = compute()
            python, began = time.process_time() - began, processor_time(session)
            figures = page.evaluate(f"async (set) => (await import('./trustee.js')).{name}(set)", parameters)
            if figures.pop("result") != expected:
                raise SystemExit(f"Chromium and Python disagree on the {name}.")
            found[name] = Comparison(python, processor_time(session) - began, **figures)
    return found


def row(name: str, found: Comparison) -> str:
    """Format a comparison as a row of a Markdown table."""
    missed = " MISSED" * (found.times > MOST_TIMES[name])
    return (
        f"| {name} | {found.python:.1f} | {found.chromium:.1f} | {found.times:.1f}{missed} | {MOST_TIMES[name]} "
        f"| {found.seconds:.1f} | {found.workers} | {found.stall * 1000:.0f} |"
    )


def main() -> None:
    """Print a table."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--ballots", type=int, default=2000)
    parser.add_argument("--parameters", choices=list(_EXAMPLES), default="evote-3072")
    options = parser.parse_args()
    found = measure(options.parameters, options.ballots)
    ballots = found["ballots"]
    lines = [
        f"{machine()}\n\n{options.parameters}: 1,024 key candidates, and {options.ballots:,} ballots.\n",
        "| | Python, s | Chromium, s | times | at most | elapsed, s | workers | longest stall, ms |",
        "|---" * 8 + "|",
        *(row(name, comparison) for name, comparison in found.items()),
        f"\nBallots: {ballots.estimate:.1f} s predicted, {ballots.updates} progress updates.\n",
    ]
    sys.stdout.write("\n".join(lines))
    sys.exit(any(comparison.times > MOST_TIMES[name] for name, comparison in found.items()))


if __name__ == "__main__":
    main()

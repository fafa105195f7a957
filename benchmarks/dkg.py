# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure a key made without a dealer: each participant's computing time, messages and megabytes.

python -m benchmarks.dkg    # ten runs each at 2048 and 3072 bits, for 3 and 6 people: forty minutes of one core

The participants of a run take turns in one process. Each does all their own work, and is charged its processor time.
The search is a lottery, so the time for the expected number of candidates is given beside the mean of the runs.
The product of the small primes is made once for all, which saves each of them under a second.
"""

from __future__ import annotations

import argparse
import sys
import time
from collections.abc import Sequence
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from statistics import fmean

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests"))

from evote.errors import ProtocolError
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.session_parameters import Invitation
from evote.testing.demo.crypto_benchmarks import machine
from support.dkg import bureau_of

MOST_SECONDS = {"evote-2048": 15, "evote-3072": 60}


@dataclass(frozen=True, slots=True)
class Run:
    """One key.

    Attributes:
        seconds: Of each participant.
        searching: The part of that which went into the search.
        posted: The most bytes that one participant posted.
    """

    seconds: list[float]
    searching: list[float]
    candidates: int
    rounds: int
    posted: int


def run(parameters: str, size: int) -> Run:
    """Time one distributed key generation. A search that reaches its limit is restarted, and its time counts."""
    seconds, searching, posted, rounds, batches = [0.0] * size, [0.0] * size, [0] * size, 0, 0
    while True:
        invitation = Invitation.of(bureau_of(size, parameters))
        participants = [
            DkgParticipant(invitation, index) for index in invitation.access_structure.participants
        ]
        try:
            while not participants[0].result:
                messages = [one.message or b"" for one in participants]
                is_search = messages[0][68:73] in (b"produ", b"tests")
                rounds, batches = rounds + 1, batches + (messages[0][68:73] == b"tests")
                for at, participant in enumerate(participants):
                    began = time.process_time()
                    participant.receive(messages)
                    if participant.message is None:
                        participant.sign_result()
                    seconds[at] += (spent := time.process_time() - began)
                    searching[at] += spent * is_search
                    posted[at] += len(messages[at])
        except ProtocolError as error:
            if error.check != "DKG-8":
                raise
        else:
            return Run(seconds, searching, batches * invitation.batch, rounds, max(posted))


def row(parameters: str, runs: Sequence[Run]) -> str:
    """Format the busiest participant's timings as a row of a Markdown table."""
    size = len(runs[0].seconds)
    busiest = max(range(size), key=lambda at: sum(one.seconds[at] for one in runs))
    seconds, search = [one.seconds[busiest] for one in runs], sum(one.searching[busiest] for one in runs)
    invitation, candidates = Invitation.of(bureau_of(size, parameters)), sum(one.candidates for one in runs)
    usual = (sum(seconds) - search) / len(runs) + search / candidates * (
        invitation.expected_candidates + invitation.batch / 2
    )
    missed = " MISSED" * (fmean(seconds) > MOST_SECONDS.get(parameters, fmean(seconds)))
    return (
        f"| {invitation.sizes.modulus_bits} | {size} | {fmean(seconds):.1f}{missed} "
        f"| {min(seconds):.0f} to {max(seconds):.0f} "
        f"| {candidates // len(runs)} | {usual:.1f} | {fmean(one.rounds for one in runs):.0f} "
        f"| {fmean(one.posted for one in runs) / 1e6:.1f} |"
    )


def _say(line: str) -> None:
    sys.stdout.write(f"{line}\n")
    sys.stdout.flush()


def main() -> None:
    """Print a table."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--runs", type=int, default=10)
    parser.add_argument("--workers", type=int, default=1, help="runs at once")
    parser.add_argument("--parameters", nargs="+", default=list(MOST_SECONDS))
    options = parser.parse_args()
    _say(f"{machine()}\n\nMeans of {options.runs} runs, for the busiest participant.\n")
    _say(
        "| bits | people | seconds | range | candidates | seconds, if as many as expected | messages | MB posted |"
    )
    _say("|---" * 8 + "|")
    with ProcessPoolExecutor(options.workers) as pool:
        for parameters in options.parameters:
            for size in (3, 6):
                runs = pool.map(run, [parameters] * options.runs, [size] * options.runs)
                _say(row(parameters, list(runs)))


if __name__ == "__main__":
    main()

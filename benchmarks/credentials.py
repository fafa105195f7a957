# SPDX-License-Identifier: GPL-3.0-or-later
"""What voter credentials cost: a cast with and without them, a letter's key, and the bureau's check.

PYTHONPATH=tests python -m benchmarks.credentials            # 3072 bits and 94,379 voters; about three minutes
PYTHONPATH=tests python -m benchmarks.credentials --quick    # toy keys, few voters

The key derivation is sampled. The other keys skip it, which changes nothing for the service or the bureau.
"""

# ruff: noqa: T201

from __future__ import annotations

import argparse
import statistics
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from benchmarks.synthetic import BallotFactory

from evote import BallotBox
from evote._core.record.attendance_list import read_attendance_list
from evote.credentials import Credential
from evote.storage.credentials.credential import new_voting_code
from evote.storage.credentials.files import VoterKeys, read_notes, write_notes
from evote.verify.claims.credential_checks import verify_credentials
from support.credentials import Issuer
from support.full_attendance import everybody_voted
from support.honest_server import Clock, open_office
from support.simulator import contest, draft

LISTS, WARM_UP, SAMPLE = 10, 60, 20


def timed(call: Callable[[], object]) -> tuple[float, float]:
    """Return the processor time and the elapsed time of a call."""
    used, start = time.process_time(), time.perf_counter()
    call()
    return time.process_time() - used, time.perf_counter() - start


def measure_casts(root: Path, parameters: str, count: int) -> tuple[float, float]:
    """Cast into two elections in turn; return the median processor time without credentials, and the median ratio."""
    plan = draft([contest("one", LISTS)], parameters=parameters)
    issuer = Issuer(plan.origin, (f"v{number}" for number in range(WARM_UP + count)))
    roll = "voter_id,name,contests\n" + "".join(f"{voter},Voter,one\n" for voter in issuer.voters)
    with ExitStack() as stack:
        folders = (
            open_office(root / "plain", plan, roll),
            open_office(root / "signed", plan, roll, keys=issuer.keys),
        )
        boxes = [stack.enter_context(BallotBox.open(folder, clock=Clock())) for folder in folders]
        factories = [BallotFactory(box.public) for box in boxes]

        def cast(side: int, voter: str) -> float:
            box, ballot = boxes[side], factories[side].ballot("one-all", 1)
            slot = box.slot(voter, "one")
            signature = issuer.credential(voter).sign_mark(box.public, slot) if side else b""
            return timed(lambda: box.cast(voter, ballot, signature=signature))[0]

        # Each side goes first in every other pair.
        pairs = [
            {side: cast(side, voter) for side in (n % 2, 1 - n % 2)} for n, voter in enumerate(issuer.voters)
        ]
    pairs = pairs[WARM_UP:]
    return statistics.median(pair[0] for pair in pairs), statistics.median(
        pair[1] / pair[0] for pair in pairs
    )


def measure_check(voters: int) -> tuple[float, float]:
    """Time the bureau's check, from the bytes of its three files, when everybody has voted."""
    issuer, election, closing, listed = everybody_voted(voters)
    keys, notes = issuer.keys.to_csv(), write_notes(issuer.notes)

    def check() -> None:
        files = VoterKeys.from_csv(keys), read_notes(notes, issuer.text)
        if verify_credentials(election, closing, read_attendance_list(listed), *files).marks != voters:
            raise SystemExit("Not every mark was checked.")

    return timed(check)


def main(arguments: list[str] | None = None) -> None:
    """Print the figures."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--quick", action="store_true")
    parameters, casts, voters = (
        ("toy-512", 10, 200) if parser.parse_args(arguments).quick else ("evote-3072", 400, 94_379)
    )
    with tempfile.TemporaryDirectory() as root:
        plain, ratio = measure_casts(Path(root), parameters, casts)
    print(
        f"cast: {plain * 1000:.1f} ms of processor time; {ratio:.3f} times that with a credential", flush=True
    )
    issuer = Issuer("vote.example.org", []).text
    each = (
        timed(lambda: [Credential.derive(new_voting_code(), issuer, "1") for _ in range(SAMPLE)])[0] / SAMPLE
    )
    print(
        f"key: {each * 1000:.0f} ms, so {each * voters / 60:.0f} core-minutes for {voters:,} (extrapolated)"
    )
    used, elapsed = measure_check(voters)
    print(f"committee's check of {voters:,} signatures: {elapsed:.1f} s, {used:.1f} s of processor time")


if __name__ == "__main__":
    main()

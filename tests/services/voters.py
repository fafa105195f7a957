# SPDX-License-Identifier: GPL-3.0-or-later
"""A process of the voting service with several threads: `python voters.py FOLDER [retrying]`.

Opens the box, says `ready`, reads a line for each task ([voter, ballot in hexadecimal]), and prints a line for each as
soon as it is answered: [place, reference or error]. With `retrying`, a cast that fails for the databases' sake is
repeated with the same ballot.
"""

from __future__ import annotations

import json
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from evote.box import BallotBox
from evote.errors import EvoteError, StorageError
from support.simulator import OPENS
from support.waiting import wait_until

THREADS = 4


def cast(box: BallotBox, voter: str, ballot: bytes, *, retrying: bool) -> str:
    """Cast a ballot and return its reference, or the name of the error; "" if it is to be repeated."""
    try:
        return str(box.cast(voter, ballot).reference)
    except StorageError as error:
        return "" if retrying else f"StorageError: {error}"
    except EvoteError as error:
        return type(error).__name__


def main(folder: Path, *, retrying: bool) -> None:
    """Cast what is asked for."""
    with BallotBox.open(folder, clock=lambda: OPENS + 60) as box, ThreadPoolExecutor(THREADS) as threads:
        print("ready", flush=True)
        printing = threading.Lock()

        def run(place: int, voter: str, ballot: str) -> None:
            answer = wait_until(lambda: cast(box, voter, bytes.fromhex(ballot), retrying=retrying))
            with printing:
                print(json.dumps([place, answer]), flush=True)

        for done in [threads.submit(run, place, *json.loads(line)) for place, line in enumerate(sys.stdin)]:
            done.result()


if __name__ == "__main__":
    main(Path(sys.argv[1]), retrying="retrying" in sys.argv[2:])

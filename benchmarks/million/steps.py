# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps, in order. Each can be repeated after an interruption, and may return a note for the report.

They import what they need themselves: a process's peak memory starts at that of its parent.
"""

from __future__ import annotations

import fcntl
import json
import secrets
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from itertools import groupby
from pathlib import Path

from benchmarks.million.run import Plan, Run, contest_id

# Relative to the run's folder, in which the steps work.
ELECTION, SHARES, ROLL = Path("election"), Path("shares"), Path("roll.csv")
RECORD = ELECTION / "record"
TRUSTEES = ("chair", "clerk", "observer")
_VOTING_SECONDS = 14 * 86_400


def _evote(*arguments: object) -> str:
    """Run a command, whose progress shows on the terminal; return its output."""
    command = [sys.executable, "-m", "evote", *map(str, arguments)]
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        raise SystemExit(f"{done.stdout}evote {arguments[0]} ended with status {done.returncode}.")
    return done.stdout


def _as_quorum(*command: str) -> None:
    for name in TRUSTEES[:2]:
        _evote(*command, ELECTION, "--share", SHARES / f"{name}.share", "--code-file", SHARES / name)


def prepare(plan: Plan) -> None:
    from evote import Office, Trustee
    from evote.manifest import Contest, Timetable, toy_draft
    from support.known_primes import known_primes

    for unfinished in (ELECTION, SHARES):
        shutil.rmtree(unfinished, ignore_errors=True)
    now = int(time.time())
    lists = {f"List {letter}": [f"{letter} {name}" for name in ("One", "Two", "Three")] for letter in "AB"}
    contests = (Contest.of_lists(contest_id(index), lists, seats=3) for index in range(plan.contests))
    draft = toy_draft(*contests).replace(
        parameters=plan.parameters, timetable=Timetable.make(opens=now, closes=now + _VOTING_SECONDS)
    )
    office, codes = Office.create(ELECTION, draft), {name: secrets.token_urlsafe(32) for name in TRUSTEES}
    with known_primes(plan.parameters):  # the length of the search is a matter of luck
        files = office.deal_keys(codes, SHARES)
    office.drill([Trustee.open(ELECTION, files[name], code) for name, code in codes.items()])
    for name, code in codes.items():
        (SHARES / name).write_text(code)
    with ROLL.open("w") as roll:
        roll.write("voter_id,name,contests\n")
        for voter, numbers in groupby(range(plan.ballots), plan.voter_of):
            roll.write(f"{voter},Voter {voter[1:]},{';'.join(map(plan.contest_of, numbers))}\n")


def import_roll(_: Plan) -> None:
    _evote("roll", "import", ELECTION, ROLL)


def _is_in_phase(name: str, act: str) -> bool:
    """Tell whether an earlier attempt finished an act that cannot be repeated."""
    if not (RECORD / act).exists():
        return False
    from evote.box import BallotBox

    with BallotBox.open(ELECTION) as box:
        return box.phase.name == name


def seal(_: Plan) -> None:
    if not _is_in_phase("SEALED", "seal.json"):
        _evote("seal", ELECTION)


def open_vote(_: Plan) -> None:
    if not _is_in_phase("OPEN", "open.json"):
        _evote("open", ELECTION)


def _fill(plan: Plan, end: int, *, cast: bool) -> str | None:
    from benchmarks.million.voting import cast_until, load_until

    return (cast_until if cast else load_until)(ELECTION, plan, end)


def publish(_: Plan) -> None:
    _evote("publish", ELECTION, "--now")


def check(_: Plan) -> str:
    from evote import BallotBox

    with BallotBox.open(ELECTION) as box:
        began = time.process_time()
        if alerts := box.check_integrity().alerts:
            raise SystemExit(f"The integrity check has found: {alerts}")
        return f"without starting its process, it took {time.process_time() - began:.2f} s of processor time"


def back_up(_: Plan) -> str:
    """As the scheduler of `Elections` does."""
    from support.filled_box import write_backup

    pause = write_backup(ELECTION.resolve(), file := Path("election.evote-backup"))
    size = file.stat().st_size
    file.unlink()
    return f"the file had {size / 1e6:,.0f} MB, and casts stopped for {pause:.1f} s"


def close(_: Plan) -> None:
    _evote("close", ELECTION)


def add_up(_: Plan) -> None:
    _evote("tally", "start", ELECTION, "--workers", 2)


def count(plan: Plan) -> str:
    from evote import Office

    results = Office(ELECTION, signed=True).count().results.values()
    counts = {result.contest: list(result.counts) for result in results}
    if counts != plan.counts:
        raise SystemExit(f"The result is {counts}, but {plan.counts} was planned.")
    totals = [sum(column) for column in zip(*counts.values(), strict=True)]
    return f"the result equals the planned votes, blank first: {totals}"


def end_log(_: Plan) -> None:
    """Not by `evote tally finish`, which would verify from nothing, as the last step does."""
    from evote import Office

    outcome = Office(ELECTION, signed=True).count()
    if not outcome.ended:
        raise SystemExit(f"The log has not ended: {outcome.unsigned or outcome.unlogged}")


def pack(_: Plan) -> str:
    from evote import Office

    Office(ELECTION).pack_record(packed := Path("record.tar"))
    return f"the record has {packed.stat().st_size / 1e6:,.0f} MB"


def verify(_: Plan) -> str:
    import dask
    from distributed import LocalCluster

    # The usage of a fork server's children would not be added to this process's.
    settings = {
        "distributed.worker.multiprocessing-method": "spawn",
        "distributed.worker.profile.enabled": False,
    }
    with (
        dask.config.set(settings),
        LocalCluster(
            n_workers=2,
            threads_per_worker=1,
            memory_limit=0,
            host="127.0.0.1",
            dashboard_address="127.0.0.1:0",
            scheduler_kwargs={"dashboard": False},
        ) as cluster,
    ):
        report = _evote("verify", RECORD, "--dask", cluster.scheduler_address, "--json")
    Path("verification.json").write_text(report)
    if redone := [note for note in json.loads(report)["notes"] if "verified here" in note]:
        return f"verified from nothing, but NOT all on Dask: {redone[0]}"
    return "verified from nothing on two local Dask workers"


STEPS: dict[str, Callable[[Plan], str | None]] = {
    "key and drill": prepare,
    "import": import_roll,
    "seal": seal,
    "open": open_vote,
    "first casts": lambda plan: _fill(plan, plan.sample, cast=True),
    "first half": lambda plan: _fill(plan, plan.ballots // 2, cast=plan.cast_all),
    "publish": publish,
    "check": check,
    "check again": check,
    "second half": lambda plan: _fill(plan, plan.ballots - plan.sample, cast=plan.cast_all),
    "last casts": lambda plan: _fill(plan, plan.ballots, cast=True),
    "backup": back_up,
    "close": close,
    "verify and add": add_up,
    "decrypt": lambda _: _as_quorum("tally", "decrypt"),
    "count": count,
    "sign": lambda _: _as_quorum("sign"),
    "end the log": end_log,
    "pack": pack,
    "verify on Dask": verify,
}


def run_step(name: str) -> str:
    """Run a step, unless one has outlived a killed command: two loaders would store a voter's ballot twice."""
    with Path("step.lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise SystemExit("An earlier step is still running in this folder; wait for it to end.") from None
        return STEPS[name](Run.read(Path()).plan) or ""


if __name__ == "__main__":
    try:
        sys.stdout.write(run_step(sys.argv[1]))
    except KeyboardInterrupt:
        sys.exit(130)  # the parent says how to resume

# SPDX-License-Identifier: GPL-3.0-or-later
"""Processor time of two small elections, and of a hosted closing and count, against another checkout.

    python -m benchmarks.compare_counts OTHER [--voters 1050] [--pairs 5]

All keys are toys. Each checkout works in a process of its own, whose children count too, and the two start each step
together. The hosted election is the hospital doctors', with 24 contests; its server and trustees share that process.
"""

from __future__ import annotations

import argparse
import inspect
import json
import logging
import os
import random
import resource
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from secrets import token_urlsafe
from typing import TYPE_CHECKING

import psutil

from evote import BallotBox, Choice, KeyPolicy, Office, Trustee, encrypt_ballot, verify_record
from evote.ballot import base_table
from evote.manifest import Contest, Timetable, toy_draft
from evote.office import prepare_duty
from evote.office.remote.snapshot import RemoteDuty
from evote.web import Elections

try:
    from evote._core.manifest.hospital_election_drafts import replay_2024
    from evote.testing.demo.scripted_bureau import QUORUM
    from evote.testing.demo.synthetic_voters import plan_2024
except ImportError:  # the other checkout has no `_core`
    from evote.demo.scripted_bureau import QUORUM
    from evote.demo.synthetic_voters import plan_2024
    from evote.manifest.hospital_election_drafts import replay_2024

if TYPE_CHECKING:
    from benchmarks.trustees_on_disk import TrusteesOnDisk

ROOT = Path(__file__).resolve().parent.parent
UNTIMED, PRINTING = "", "printing the minutes in two languages"
_CONTEST = Contest.of_lists("Council", {"Blue": ["First"], "Green": ["Second"]}, seats=1)
_VOTES = {"1": "blue", "2": "blue", "3": "green"}
_ROLL = [{"voter_id": voter, "name": f"Voter {voter}"} for voter in _VOTES]
_OPENS, _HOUR = 1_800_000_000, 3600


def _cast_three(box: BallotBox) -> None:
    for voter, vote in _VOTES.items():
        box.cast(voter, encrypt_ballot(box.public, box.slot(voter, "council"), Choice.list(vote)).to_bytes())


def through_office(folder: Path) -> None:
    office = Office.create(folder / "election", toy_draft(_CONTEST))
    office.import_roll(_ROLL)
    codes = {name: token_urlsafe() for name in ("chair", "clerk", "observer")}
    files = office.deal_keys(codes, folder / "shares")
    trustees = [Trustee.open(office.folder, files[name], code) for name, code in codes.items()]
    office.drill(trustees)
    office.seal()
    office.open_vote()
    with BallotBox.open(office.folder) as box:
        _cast_three(box)
    office.close_vote()
    office.start_count()
    task = prepare_duty(office.folder, "decrypt", None)
    for trustee in trustees[:2]:
        trustee.perform(task)
    office.count()
    verify_record(office.record)


def through_elections(folder: Path) -> None:
    now = _OPENS
    votes = Elections(folder, url="http://localhost:8000/votes", sign_in="/login", clock=lambda: now)
    draft = toy_draft(_CONTEST).replace(
        policy=KeyPolicy.server_held("The club"), timetable=Timetable.make(opens=now, closes=now + _HOUR)
    )
    vote = votes.create("council", draft)
    vote.office.import_roll(_ROLL)
    vote.submit()
    votes.tick()
    _cast_three(votes.box("council"))
    now += 2 * _HOUR
    votes.tick()
    votes.results("council")


def hold_doctors_vote(folder: Path, voters: int) -> TrusteesOnDisk:
    """Hold the hosted election up to its last ballot."""
    from benchmarks.trustees_on_disk import TrusteesOnDisk  # needs the checkout's `tests`

    hosted, draft = TrusteesOnDisk(folder, _OPENS - _HOUR), replay_2024(_OPENS, "toy-512")
    plan = plan_2024(draft, voters, random.Random(2024).shuffle)
    sys.stderr.write(f"{plan.electors} electors, {plan.ballots} ballots\n")
    Office.create(hosted.folder, draft, clock=hosted.clock).import_roll(plan.roll())
    hosted.run_until("ready").run_until("voting", players=QUORUM)
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        powers = base_table(box.public.key)
        for voter, votes in plan.choices.items():
            for contest, vote in votes.items():
                choice = Choice.from_text(vote, box.public.manifest.contest(contest))
                ballot = encrypt_ballot(box.public, box.slot(voter, contest), choice, powers=powers)
                box.cast(voter, ballot.to_bytes())
    return hosted


def work_until(hosted: TrusteesOnDisk, stage: str, work: str) -> Iterator[str]:
    """Let the server and a quorum act, and yield `work` after each turn."""
    for _ in range(10):
        hosted.exchange.advance()
        yield work
        if (reached := hosted.stage) == stage:
            return
        for tie in hosted.office.open_ties() if reached == "tie" else ():
            hosted.office.draw_by_hand(tie.subject.contest, tie.subject.items, witnesses=["One", "Two"])
        for trustee in QUORUM:
            for duty in hosted.seat(trustee).state()["duties"]:
                hosted.do(trustee, RemoteDuty(**duty))
            yield work
        if reached == "minutes":
            hosted.seat(hosted.exchange.STATION).end_log()
    sys.exit(f"The election has stopped at the stage {hosted.stage}.")


def steps(folder: Path, voters: int, pairs: int) -> Iterator[str]:
    """Do one step at a time, and yield the work to which it belongs."""
    for name, hold in (("Office", through_office), ("Elections", through_elections)):
        for turn in range(1 + pairs if pairs else 0):
            hold(folder / f"{name}-{turn}")
            yield f"{pairs} elections of three voters through {name}" if turn else UNTIMED
    if not voters:
        return
    hosted = hold_doctors_vote(folder / "doctors", voters)
    hosted.clock.now = hosted.office.election.timetable.grace_ends
    yield UNTIMED
    yield from work_until(hosted, "decryption", "the closing")
    yield from work_until(hosted, "ended", "from the decryption to signed minutes")
    for language in ("fr", "en"):
        hosted.seat(QUORUM[0]).read_minutes(language)
        yield PRINTING


def _usage() -> tuple[float, float]:
    """Return the processor seconds so far, with those of ended children, and the resident megabytes."""
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return (
        time.process_time() + children.ru_utime + children.ru_stime,
        psutil.Process().memory_info().rss / 1e6,
    )


def serve(checkout: Path, voters: int, pairs: int) -> None:
    """Answer each line of the standard input with the cost of the next step."""
    if not Path(inspect.getfile(Office)).is_relative_to(checkout):
        sys.exit(f"{checkout} is no checkout of evote.")
    with tempfile.TemporaryDirectory() as folder:
        logging.disable(logging.WARNING)
        os.environ["EVOTE_STATE_HOME"] = f"{folder}/state"
        before = _usage()
        for _, work in zip(sys.stdin, steps(Path(folder), voters, pairs), strict=False):
            now = _usage()
            print(json.dumps([work, now[0] - before[0], now[1] - before[1]]), flush=True)  # noqa: T201
            before = now


def compare(other: Path, options: list[str]) -> None:
    """Print what each work costs in both checkouts."""
    with ExitStack() as stack:
        ours, theirs = running = [
            stack.enter_context(
                subprocess.Popen(
                    [sys.executable, "-m", __spec__.name, checkout, "--serve", *options],
                    cwd=ROOT,
                    env=os.environ | {"PYTHONPATH": f"{checkout}/src{os.pathsep}{checkout}/tests"},
                    stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE,
                    text=True,
                )
            )
            for checkout in (ROOT, other)
        ]
        seconds, megabytes = {ours: Counter(), theirs: Counter()}, Counter()
        while running:
            for process in running:
                print(file=process.stdin, flush=True)
            for process in tuple(running):
                if line := process.stdout.readline():
                    work, spent, grown = json.loads(line)
                    seconds[process][work] += spent
                    megabytes[process] += grown * (work == PRINTING)
                elif process.wait():
                    sys.exit("A checkout could not hold the elections.")
                else:
                    running.remove(process)
    for work in filter(None, seconds[ours]):
        here, there = seconds[ours][work], seconds[theirs][work]
        sys.stdout.write(f"{work}: {here:.2f} s against {there:.2f} s; ratio {here / there:.2f}\n")
        if work == PRINTING:
            sys.stdout.write(f"memory left: {megabytes[ours]:.0f} MB against {megabytes[theirs]:.0f} MB\n")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Compare the cost of elections with another checkout.")
    parser.add_argument("other", type=lambda text: Path(text).resolve())
    parser.add_argument("--voters", type=int, default=1050, help="of the hosted election; 0 leaves it out")
    parser.add_argument("--pairs", type=int, default=5, help="of each small election, after a warm-up")
    parser.add_argument("--serve", action="store_true", help=argparse.SUPPRESS)
    given = parser.parse_args()
    if given.serve:
        serve(given.other, given.voters, given.pairs)
    else:
        compare(given.other, [f"--voters={given.voters}", f"--pairs={given.pairs}"])

# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded samples of the fault and Ctrl-C sweeps, and source checks on error handling (ANS-1)."""

from __future__ import annotations

import ast
import os
import random
import re
import subprocess
import sys
from pathlib import Path

import click
import pytest

from evote.cli import main
from fault_injection.interruptions import SENTENCE, interrupt
from fault_injection.scenario import STEPS, step_index, working_in
from fault_injection.sweep import ACCUSING, PASSED, Trials, errors_at, memoising
from support.sources import SOURCES, nodes_where

EXISTENCE_CHECKS = {"exists", "lexists", "is_file", "isfile", "is_dir", "isdir", "is_symlink", "islink", "glob", "rglob", "iterdir", "listdir", "scandir"}  # fmt: skip
BROAD_EXCEPTION = re.compile(r"\b(OSError|StorageError|EvoteError|Exception|BaseException|MemoryError)\b")
PASSES_ON = re.compile(
    r"raise (CouldNotCheck|storage_error|unreadable|Unavailable|(self\.)?_(failed|system_error|write_error))\b|raise$"
)


SAMPLE = (
    "roll import",
    "seal e --signed",
    "open e",
    "vote",
    "publish",
    "close",
    "collect",
    "BallotBox.receipt",
)


def try_faults(snapshots: list[Path], folder: Path, place: int, faults: int) -> None:
    folder.mkdir(exist_ok=True)
    with working_in(folder):
        trials, source = Trials(STEPS[place], snapshots[place]), random.Random(place)
        for number, point in source.sample(list(enumerate(trials.points)), faults):
            outcome = trials.replay(number, source.choice(errors_at(number, point)))
            assert outcome in PASSED, (STEPS[place].name, point)


@pytest.mark.resilience
@pytest.mark.parametrize("step", SAMPLE)
def test_system_fault_in_main_election_steps_gives_normal_or_inconclusive_result(
    snapshots, tmp_path, step
) -> None:
    with memoising():
        try_faults(snapshots, tmp_path, step_index(step), 1)


@pytest.mark.exhaustive
@pytest.mark.parametrize("part", range(4))
@pytest.mark.parametrize("faults", [1, 3])
def test_system_fault_in_any_election_step_gives_normal_or_inconclusive_result(
    snapshots, tmp_path, part, faults
) -> None:
    with memoising():
        for place in range(part, len(STEPS), 4):
            try_faults(snapshots, tmp_path / str(place), place, faults)


def test_fetch_finishes_interrupted_destruction_of_expected_file(snapshots, tmp_path) -> None:
    place = step_index("ceremony fetch")
    with memoising(), working_in(tmp_path):
        trials = Trials(STEPS[place], snapshots[place])
        last_rename = max(number for number, point in enumerate(trials.points) if point.call == "replace")
        assert trials.replay(last_rename, "EIO") == "could not check"


def test_failed_read_of_a_trustees_memory_never_advises_its_removal(snapshots, tmp_path) -> None:
    place = step_index("tally decrypt stick")
    with memoising(), working_in(tmp_path):
        trials = Trials(STEPS[place], snapshots[place])
        of_memory = [
            number
            for number, point in enumerate(trials.points)
            if point.call == "read" and "evote.office.trustee.memory" in dict(point.stack)
        ]
        assert trials.replay(of_memory[-1], "EIO") == "could not check"


FORKING_AND_REPLAYING = """
import sys
from pathlib import Path
from fault_injection.scenario import STEPS, working_in
from fault_injection.sweep import Trials, memoising, trials_of

index, snapshot, folder = int(sys.argv[1]), Path(sys.argv[2]), Path(sys.argv[3])
with memoising(), working_in(folder / "work"):
    runner = Trials(STEPS[index], snapshot)
    trials = trials_of(runner.points)
    forked = runner.fork(trials, folder / "stash")
    assert forked and forked == {trial: runner.replay(*trial) for trial in trials}, forked
"""


@pytest.mark.exhaustive
@pytest.mark.parametrize("step", ["roll show", "board cosign", "share recode"])
def test_fault_injection_gives_same_outcomes_by_forking_as_by_rerunning(snapshots, tmp_path, step) -> None:
    """It runs in a process of its own: the sweep does not fork beside other threads, and pytest's workers have some."""
    for name in ("work", "stash"):
        (tmp_path / name).mkdir()
    arguments = (str(step_index(step)), snapshots[step_index(step)], tmp_path)
    environment = os.environ | {"PYTHONPATH": str(Path(__file__).parents[1])}
    subprocess.run([sys.executable, "-c", FORKING_AND_REPLAYING, *arguments], env=environment, check=True)


def test_fault_injection_scenario_covers_every_election_command() -> None:
    names = set()
    for name in main.list_commands(None):
        group = main.get_command(None, name)
        inner = group.commands.items() if isinstance(group, click.Group) else ()
        names |= {f"{name} {one}" for one, command in inner if not command.hidden} or {name}
    left = {name for name in names if not any(step.name.startswith(name) for step in STEPS)}
    # These wait for other machines.
    serving = {"witness serve", "ceremony relay", "ceremony join", "trustee", "host"}
    # These only string together steps that the scenario has, on test elections.
    playing = {"demo", "simulate"}
    assert left == {"bench", "selftest", "ceremony codes", *playing, *serving}


INTERRUPTING = """
import os, signal, sys
from evote.__main__ import main

files = [sys.argv.pop(1)]

def interrupt_once(event, arguments):
    if event == "open" and files and files[0] in str(arguments[0]):
        files.clear()
        os.kill(os.getpid(), signal.SIGINT)

sys.addaudithook(interrupt_once)
main()
"""


@pytest.mark.resilience
@pytest.mark.parametrize(
    ("step", "file"),
    [
        ("integrity", "sqlalchemy"),  # while modules are loaded
        ("publish", "record/.checkpoint"),
        ("close", "close.json."),
        ("tally start", "record/sums/."),
        ("tally decrypt", ".share"),
        ("verify e/record --until open", "record/ballots/"),
    ],
)
def test_ctrl_c_during_file_access_prints_one_message_and_rerun_succeeds(before, step, file) -> None:
    step = before(step)
    clock = f"import time; time.time = lambda: {step.at}.0"
    words = [sys.executable, "-c", clock + INTERRUPTING, file, *step.name.split()]
    run = subprocess.run(words, capture_output=True, text=True, check=False)
    assert (run.returncode, run.stderr) == (3, SENTENCE)
    assert not ACCUSING.search(run.stdout)
    assert step.run().status == step.status


INTERRUPTED_IN_EXEC = """
from evote.__main__ import main
from evote.cli import main as commands

commands.get_command = lambda *_: exec("import signal; signal.raise_signal(signal.SIGINT)")
main()
"""


@pytest.mark.resilience
def test_ctrl_c_while_a_dataclass_is_defined_keeps_the_exit_status(tmp_path) -> None:
    """Defining a dataclass calls `exec`, after which `python -m` would kill itself with SIGINT."""
    (tmp_path / "interrupted.py").write_text(INTERRUPTED_IN_EXEC)
    command = [sys.executable, "-m", "interrupted", "--lang", "en", "status", "."]
    run = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert (run.returncode, run.stderr) == (3, SENTENCE)


@pytest.mark.timing
def test_ctrl_c_at_random_moments_prints_one_message(tmp_path) -> None:
    assert set(interrupt(tmp_path, times=7, ballots=20)) <= {"one sentence", "done before"}


def test_sources_check_file_existence_only_through_one_module() -> None:
    """`pathlib` answers False when the machine fails."""
    exempt = (
        "storage/folder.py",
        "verify/rules_in_sources.py",  # reads only the installed sources
        "verify/specification_rule_lookup.py",  # reads only the package's own pages
        "web/_hosting/file_watch.py",  # decides only how soon a job runs again
    )
    found = [
        f"{path.name}:{node.lineno}"
        for path, node in nodes_where(rf"\b({'|'.join(EXISTENCE_CHECKS)}|ignore_errors)\s*[(=]")
        if isinstance(node, ast.Call)
        and (
            getattr(node.func, "attr", "") in EXISTENCE_CHECKS
            or "ignore_errors" in [keyword.arg for keyword in node.keywords]
        )
        and ast.unparse(node.func) != "sa.exists"  # SQL
        and path.relative_to(SOURCES).as_posix() not in exempt
    ]
    assert found == []


def test_broad_exception_handlers_propagate_inconclusive_errors_or_have_a_comment() -> None:
    found = []
    for path, node in nodes_where(rf"(?s)\b(except|suppress)\b.*{BROAD_EXCEPTION.pattern}"):
        if isinstance(node, ast.ExceptHandler):
            caught = (
                "" if any(map(PASSES_ON.search, ast.unparse(node).split("\n"))) else ast.unparse(node.type)
            )
        elif isinstance(node, ast.Call) and getattr(node.func, "id", "") == "suppress":
            caught = ast.unparse(node)
        else:
            continue
        if BROAD_EXCEPTION.search(caught) and "  # " not in path.read_text().split("\n")[node.lineno - 1]:
            found.append(f"{path.relative_to(SOURCES)}:{node.lineno}")
    assert not found, " ".join(found)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded samples of sweep.py and interruptions.py, and the rules that keep their kind of fault out."""

from __future__ import annotations

import ast
import random
import re
from pathlib import Path

import click
import pytest

from answers.course import STEPS, working_in
from answers.interruptions import interrupt
from answers.sweep import Trials, computing_once, errors_at
from evote.cli import main

SOURCES = Path(__file__).parents[2] / "src" / "evote"
LOOKS = {"exists", "lexists", "is_file", "isfile", "is_dir", "isdir", "is_symlink", "islink", "glob", "rglob", "iterdir", "listdir", "scandir"}  # fmt: skip
WIDE = re.compile(r"\b(OSError|StorageError|EvoteError|Exception|BaseException|MemoryError)\b")
THIRD = re.compile(
    r"raise (CouldNotCheck|storage_error|unreadable|Unavailable|(self\.)?_(failed|of_system|cannot_write|trouble))\b|raise$"
)


@pytest.mark.parametrize("part", range(4))
@pytest.mark.parametrize("faults", [1, pytest.param(3, marks=pytest.mark.exhaustive)])
def test_a_fault_gives_the_true_answer_or_the_third(course, tmp_path, part, faults) -> None:
    with computing_once():
        for place in range(part, len(STEPS), 4):
            (folder := tmp_path / str(place)).mkdir()
            with working_in(folder):
                trials, source = Trials(STEPS[place], course[place]), random.Random(place)
                for number, point in source.sample(list(enumerate(trials.points)), faults):
                    outcome = trials.make(number, source.choice(errors_at(number, point)))
                    assert outcome in ("true", "third"), (STEPS[place].name, point)


def test_the_course_holds_every_command_that_works_on_an_election() -> None:
    names = set()
    for name in main.list_commands(None):
        group = main.get_command(None, name)
        inner = group.commands.items() if isinstance(group, click.Group) else ()
        names |= {f"{name} {one}" for one, command in inner if not command.hidden} or {name}
    left = {name for name in names if not any(step.name.startswith(name) for step in STEPS)}
    serving = {"witness serve", "ceremony relay", "ceremony join"}  # they wait for other machines
    assert left == {"bench", "demo", "selftest", "ceremony codes", *serving}


def test_an_interrupt_is_one_sentence(tmp_path) -> None:
    assert set(interrupt(tmp_path, times=7, ballots=20)) <= {"one sentence", "done before"}


def test_there_is_one_way_to_ask_whether_a_file_exists() -> None:
    """`verify/rules.py` reads the package's own pages; an entry of a listing knows its kind."""
    found = [
        f"{path.name}:{node.lineno}"
        for path in SOURCES.rglob("*.py")
        if path not in (SOURCES / "disk.py", SOURCES / "verify" / "rules.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Call)
        and (getattr(node.func, "attr", "") in LOOKS or "ignore_errors" in [one.arg for one in node.keywords])
        and not re.fullmatch(
            r"(entry|found|one|trustee)\.is_(file|dir)\(follow_symlinks=False\)", ast.unparse(node)
        )
    ]
    assert found == []


def test_whoever_catches_the_third_answer_passes_it_on_or_says_why_not() -> None:
    found = []
    for path in SOURCES.rglob("*.py"):
        lines = path.read_text().split("\n")
        for node in ast.walk(ast.parse("\n".join(lines))):
            if isinstance(node, ast.ExceptHandler):
                caught = (
                    "" if any(map(THIRD.search, ast.unparse(node).split("\n"))) else ast.unparse(node.type)
                )
            elif isinstance(node, ast.Call) and getattr(node.func, "id", "") == "suppress":
                caught = ast.unparse(node)
            else:
                continue
            if WIDE.search(caught) and "  # " not in lines[node.lineno - 1]:
                found.append(f"{path.relative_to(SOURCES)}:{node.lineno}")
    assert not found, " ".join(found)

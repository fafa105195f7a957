# SPDX-License-Identifier: GPL-3.0-or-later
"""No test or refusal of the folder's engine is lost while a board takes its place. tests/README.md explains the list."""

from __future__ import annotations

import ast
from collections import Counter
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import NamedTuple

import pytest

ROOT = Path(__file__).parents[2]
FEWEST_LINES = 3393
"""A line is settled, and never removed."""
ENGINE = {
    "src/evote/office": """box/**/* remote/* act_withdrawal amendments archive/hold archive/purge archive/writer
        box_replay count/count_stage_publishing count/decryption_shares count/paper_acts count/pipeline data_loss
        election_snapshot endings file_replay log_replay move_between_machines restore* signature_repair spare*
        wizard/remote/*""",
    "src/evote/storage/election": """acts_awaiting_signatures file_repair log_writer* lost_ballots
        operations_journal replaced_folder restore_marker routine_events spare* time_note""",
    "src/evote/web": """served_interfaces background_* _board/box _board/exchange _board/organiser _board/seat
        _hosting/backup/* _hosting/integrity/* _hosting/jobs/* _hosting/served_election _hosting/vote_scheduler""",
    "src/evote/web/elections": """*_job backups database_urls databases deletion embedded_election file_closing folder_*
        host known_votes proxies recent_visits restoring/* settings setup/change setup/creation""",
    "src/evote/cli/hosted": "decisions status",
    "site/voting_site/desk/hosted": "scheduler steps",
}
"""The modules that will be deleted, or rewritten for a board."""


class Line(NamedTuple):
    guard: str
    state: str
    where: str = ""


def _definitions(node: ast.AST, name: str) -> Iterator[tuple[str, ast.AST]]:
    """Yield each function and each `raise`, with the dotted name of the definition that it is, or stands in."""
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.Raise):
            yield name, child
        elif isinstance(child, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
            inner = f"{name}.{child.name}".lstrip(".")
            yield inner, child
            yield from _definitions(child, inner)
        elif not isinstance(child, ast.expr):
            yield from _definitions(child, name)


def _summary(error: ast.expr) -> str:
    """Return the first words of an error's message, or else of the expression that makes it."""
    texts = (node.value for node in ast.walk(error) if isinstance(node, ast.Constant))
    message = next((text for text in texts if isinstance(text, str) and " " in text), ast.unparse(error))
    return " ".join(message.split()[:10])


def guards_in(file: str, source: str) -> list[str]:
    """Name the tests of a test file, or the refusals of any other. A bare `raise` only passes an error on."""
    found = _definitions(ast.parse(source), "")
    if file.startswith("tests/"):
        functions = (name for name, node in found if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef))
        return [f"{file}::{name}" for name in functions if name.rpartition(".")[2].startswith("test_")]
    raised = Counter(
        f"{file}::{name}: {_summary(node.exc)}"
        for name, node in found
        if isinstance(node, ast.Raise) and node.exc
    )
    return [guard if times == 1 else f"{guard} ({times} times)" for guard, times in raised.items()]


@cache
def guards_of(file: str) -> list[str]:
    path = ROOT / file
    return guards_in(file, path.read_text("utf-8")) if path.is_file() else []


def exists(guard: str) -> bool:
    return guard in guards_of(guard.partition("::")[0])


def engine_files() -> list[str]:
    patterns = (f"{folder}/{name}.py" for folder, names in ENGINE.items() for name in names.split())
    return sorted({path.relative_to(ROOT).as_posix() for pattern in patterns for path in ROOT.glob(pattern)})


def fault_of(line: Line) -> str:
    """Say what is wrong with a line, if anything is."""
    if line.state == "open":
        return "" if exists(line.where or line.guard) else "is gone: settle it, or give its new name"
    if line.state == "board":
        test = line.where or line.guard
        return "" if test.startswith("tests/") and exists(test) else "names no existing test"
    if line.state != "needless":
        return "has an unknown state"
    if exists(line.guard):
        return "is called needless, but is still there"
    return "" if line.where else "names no deleted mechanism"


def read_list() -> list[Line]:
    _heading, *rows = (ROOT / "tests/folder_guards.tsv").read_text("utf-8").splitlines()
    return [Line(*row.split("\t")) for row in rows]


def test_every_guard_is_still_there_or_settled() -> None:
    lines = read_list()
    assert len({line.guard for line in lines}) >= FEWEST_LINES
    assert [f"{line.guard} {fault}" for line in lines if (fault := fault_of(line))] == []


def test_every_refusal_of_the_engine_is_listed() -> None:
    listed = {name for line in read_list() for name in (line.guard, line.where)}
    assert [guard for file in engine_files() for guard in guards_of(file) if guard not in listed] == []


PRESENT = "tests/architecture/test_folder_guards.py::test_every_guard_is_still_there_or_settled"
GONE = "tests/architecture/test_folder_guards.py::test_deleted"


@pytest.mark.parametrize(
    ("line", "is_right"),
    [
        (Line(PRESENT, "open"), True),
        (Line(GONE, "open"), False),
        (Line("src/evote/deleted.py::cast: No ballot is taken.", "open"), False),
        (Line(GONE, "open", PRESENT), True),
        (Line(GONE, "board", PRESENT), True),
        (Line(PRESENT, "board", GONE), False),
        (Line(PRESENT, "board"), True),
        (Line(GONE, "board"), False),
        (Line(GONE, "needless", "tickets: a cast is one transaction"), True),
        (Line(GONE, "needless"), False),
        (Line(PRESENT, "needless", "tickets: a cast is one transaction"), False),
        (Line(PRESENT, "done"), False),
    ],
)
def test_line_is_right_only_with_an_existing_guard_or_a_deleted_mechanism(line: Line, is_right: bool) -> None:
    assert (fault_of(line) == "") is is_right


def test_refusal_is_named_by_its_function_and_its_message() -> None:
    source = """
class Box:
    def cast(self):
        try:
            raise NotOpen("The vote is closed.", check="BOX-7")
        except OSError as error:
            if error.errno:
                raise
            if error.filename:
                raise _failed(error)
            raise _failed(error) from None
"""
    assert guards_in("src/box.py", source) == [
        "src/box.py::Box.cast: The vote is closed.",
        "src/box.py::Box.cast: _failed(error) (2 times)",
    ]

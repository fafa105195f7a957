# SPDX-License-Identifier: GPL-3.0-or-later
"""The readers serve every front end, so they name no command and store nothing."""

from __future__ import annotations

import ast
import re
from pathlib import Path

READERS = sorted((Path(__file__).parents[2] / "src" / "evote" / "office" / "readers").rglob("*.py"))
WRITING = re.compile(r"write_durably|write_bytes|write_text|make_folder|remove_file|remove_tree|\bmove\(")


def texts_of(file: Path) -> list[str]:
    nodes = ast.walk(ast.parse(file.read_text(encoding="utf-8")))
    return [node.value for node in nodes if isinstance(node, ast.Constant) and isinstance(node.value, str)]


def test_no_reader_names_a_command_or_a_flag() -> None:
    texts = [text for file in READERS for text in texts_of(file)]
    assert texts
    assert [text for text in texts if re.search(r"\bevote [a-z]|(?<![\w-])--[a-z]", text)] == []


def test_no_reader_writes_a_file() -> None:
    assert [file.name for file in READERS if WRITING.search(file.read_text(encoding="utf-8"))] == []

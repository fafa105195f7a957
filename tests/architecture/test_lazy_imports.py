# SPDX-License-Identifier: GPL-3.0-or-later
"""Names that load on first use: their tables are right, and they need no source text."""

from __future__ import annotations

import ast
import os
import py_compile
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

from support.guide_blocks import block

ROOT = Path(__file__).parents[2]
SOURCE = ROOT / "src"
LAZY = {
    ".".join(path.relative_to(SOURCE).with_suffix("").parts).removesuffix(".__init__"): path
    for path in sorted(SOURCE.rglob("*.py"))
    if "lazy_exports(__name__" in path.read_text(encoding="utf-8")
}


def imported(statements: list[ast.stmt]) -> set[tuple[str, str]]:
    imports = [one for one in statements if isinstance(one, ast.ImportFrom) and one.module != "typing"]
    return {(one.module, name.asname or name.name) for one in imports for name in one.names}


@pytest.mark.parametrize("package", LAZY)
def test_table_of_lazy_names_agrees_with_type_checkers_and_with_all(package: str) -> None:
    module = import_module(package)
    statements = ast.parse(LAZY[package].read_text(encoding="utf-8")).body
    conditions = {ast.unparse(one.test): one.body for one in statements if isinstance(one, ast.If)}
    table = {(home, name) for home, names in module._HOMES.items() for name in names}
    assert table == imported(conditions["TYPE_CHECKING"])
    assigned = [ast.unparse(one.targets[0]) for one in statements if isinstance(one, ast.Assign)]
    eager = {*assigned, *(name for _, name in imported(statements))}
    assert {name for _, name in table} == set(module.__all__) - eager


@pytest.mark.e2e
def test_readme_program_runs_from_a_copy_without_source_files(tmp_path: Path) -> None:
    """A PyInstaller bundle holds only compiled modules."""
    for source in SOURCE.rglob("*.py"):
        py_compile.compile(source, tmp_path / source.relative_to(SOURCE).with_suffix(".pyc"), doraise=True)
    program = block(ROOT / "README.md", "play_trustees") + "import evote\nprint(evote.__file__)"
    environment = os.environ | {"PYTHONPATH": str(tmp_path)}
    printed = subprocess.check_output([sys.executable, "-P", "-c", program], env=environment, text=True)
    assert "{'council': {'blue': 2, 'green': 1}}" in printed
    assert printed.endswith("__init__.pyc\n")

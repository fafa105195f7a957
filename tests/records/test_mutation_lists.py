# SPDX-License-Identifier: GPL-3.0-or-later
"""The lists in scripts/mutation name modules, functions, tests and source lines that exist."""

from __future__ import annotations

import ast
import tomllib
from importlib import import_module
from importlib.util import find_spec
from inspect import getmodule, getsource
from pathlib import Path
from pkgutil import resolve_name
from types import ModuleType

import pytest

ROOT = Path(__file__).parents[2]
SCRIPTS = ROOT / "scripts" / "mutation"


@pytest.fixture
def mutants(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    monkeypatch.syspath_prepend(SCRIPTS)
    return import_module("mutants")


def test_mutation_script_names_existing_modules_and_tests(mutants) -> None:
    modules = (*mutants.PACKAGES, *mutants.UNTOUCHED)
    assert [module for module in modules if find_spec(f"evote.{module}") is None] == []
    for name in mutants.NO_TRANSCRIPTS:
        resolve_name(f"evote.{name}")  # raises if there is no such module or function
    paths = (*mutants.TESTS, *mutants.EXACT, *(f"tests/unit/{name}.py" for name in mutants.SERVICES))
    assert [path for path in paths if not (ROOT / path).exists()] == []


def test_every_explained_survivor_is_a_mutant_of_todays_source(mutants) -> None:
    explained, found = mutants.explained(), []
    for module in {getmodule(resolve_name(f"evote.{name.partition(':')[0]}")) for name in explained}:
        import_module("leaving_out").Schemata(module.__name__, found).visit(ast.parse(getsource(module)))
    assert explained.keys() - {mutant.name for mutant in found} == set()


def test_mutation_script_rewrites_only_its_table_of_the_measurements(mutants) -> None:
    old = mutants.PAGE.read_text(encoding="utf-8")
    new = mutants.with_counts(old, {mutants.Mutant("check", "_core.seats.example"): "test_example"})
    assert "| All | 1 | 1 | 0 |\n<!-- end -->" in new
    assert new.partition("| Package |")[0] == old.partition("| Package |")[0]
    assert new.rpartition("<!-- end -->")[2] == old.rpartition("<!-- end -->")[2]


def test_each_hand_written_mutation_matches_exactly_one_place_in_source() -> None:
    for fault in tomllib.loads((SCRIPTS / "planted.toml").read_text(encoding="utf-8"))["fault"]:
        assert (ROOT / fault["file"]).read_text(encoding="utf-8").count(fault["old"]) == 1, fault

# SPDX-License-Identifier: GPL-3.0-or-later
"""The site, the examples and the benchmarks use only the library's public names."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

import pytest

import evote
from support.public_api import PUBLIC_MODULES, public_names

ROOT = Path(__file__).parents[2]
SUBMODULES = {path.stem for path in Path(evote.__file__).parent.iterdir()}
DOTTED = re.compile(r"(?<![\w./@-])evote(?:\.\w+)+(?::\w+)?")


def is_public(dotted: str) -> bool:
    """Tell whether a dotted name is a public module, or passes only through exported names and public attributes."""
    parts = dotted.split(".")
    size = max(
        size
        for size in range(1, len(parts) + 1)
        if ".".join(parts[:size]) in (*PUBLIC_MODULES, "evote.opaque")
    )
    module, rest = ".".join(parts[:size]), parts[size:]
    if not rest or dotted == "evote.__version__":
        return True
    return rest[0] in public_names(module) and not any(re.match("_[^_]", part) for part in rest)


def library_names(source: str) -> Iterator[str]:
    """Yield the dotted name of everything in the library that a program imports, accesses or names in a string."""
    nodes, imported = list(ast.walk(ast.parse(source))), {}
    for node in nodes:
        if isinstance(node, ast.ImportFrom) and (node.module or "").partition(".")[0] == "evote":
            for alias in node.names:
                imported[alias.asname or alias.name] = f"{node.module}.{alias.name}"
                yield f"{node.module}.{alias.name}"
        elif isinstance(node, ast.Import):
            for alias in (alias for alias in node.names if alias.name.partition(".")[0] == "evote"):
                imported[alias.asname or "evote"] = alias.name if alias.asname else "evote"
                yield alias.name
    for node in nodes:
        if isinstance(node, ast.Attribute):
            path, base = [], node
            while isinstance(base, ast.Attribute):
                path, base = [base.attr, *path], base.value
            if isinstance(base, ast.Name) and base.id in imported:
                yield ".".join([imported[base.id], *path])
        elif isinstance(node, ast.Constant) and isinstance(node.value, str):
            found = (name.replace(":", ".") for name in DOTTED.findall(node.value))
            yield from (name for name in found if name.split(".")[1] in SUBMODULES)  # not a host or file name


def private_names(source: str) -> set[str]:
    return {name for name in library_names(source) if not is_public(name)}


@pytest.mark.parametrize("folder", ["site", "examples", "benchmarks"])
def test_front_ends_use_only_public_evote_api(folder: str) -> None:
    sources = {path: path.read_text(encoding="utf-8") for path in (ROOT / folder).rglob("*.py")}
    found = {path: private_names(source) for path, source in sources.items() if "evote" in source}
    assert found
    assert {str(path.relative_to(ROOT)): names for path, names in found.items() if names} == {}


@pytest.mark.parametrize(
    "source",
    [
        "from evote.office.organiser_api import Office",
        "from evote.office import agenda",
        "from evote.office import *",
        "import evote.office.status_and_next_step",
        "import evote\nevote.office.agenda.read_agenda",
        "import evote.office as office\noffice.agenda",
        "from evote import office\noffice.lazy_exports",
        "from evote import Office\nOffice._propose",
        "from evote.record import paths\npaths.README_TEXT",
        "import_module('evote.box.casting')",
        "run('evote.web.app:create_app')",
    ],
)
def test_public_api_check_flags_use_of_private_names(source: str) -> None:
    assert private_names(source)


def test_public_api_check_accepts_use_of_public_names() -> None:
    source = "import evote.web\nfrom evote import keys, Office\nkeys.deal_keys, Office.open, 'evote.local', evote.__version__"
    assert not private_names(source)


def test_lazy_package_raises_attribute_error_for_unknown_name() -> None:
    with pytest.raises(AttributeError, match=r"'evote\.wizard' has no attribute 'CeremonySession'"):
        _ = import_module("evote.wizard").CeremonySession

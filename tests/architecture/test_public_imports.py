# SPDX-License-Identifier: GPL-3.0-or-later
"""The guides and examples use only public names, and the names that a release documented can still be imported."""

from __future__ import annotations

import ast
import doctest
import pydoc
import re
import subprocess
import sys
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from pkgutil import resolve_name
from textwrap import dedent
from types import ModuleType

import pytest

import evote
from support.guide_blocks import ALL_PAGES
from support.public_api import public_names, reference_generator

ROOT = Path(__file__).parents[2]
SUBMODULES = {path.stem for path in Path(evote.__file__).parent.iterdir()}
DOTTED = re.compile(r"(?<![\w./@-])evote(?:\.\w+)+(?::\w+)?")


def is_public(dotted: str) -> bool:
    """Tell whether a dotted name is a public module, or passes only through exported names and public attributes."""
    parts = dotted.split(".")
    size = max(size for size in range(1, len(parts) + 1) if ".".join(parts[:size]) in public_names())
    module, rest = ".".join(parts[:size]), parts[size:]
    if not rest or dotted == "evote.__version__":
        return True
    return rest[0] in public_names()[module] and not any(re.match("_[^_]", part) for part in rest)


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
        "import_module('evote.office.box.casting')",
        "run('evote.web.app:create_app')",
    ],
)
def test_public_api_check_flags_use_of_private_names(source: str) -> None:
    assert private_names(source)


def test_public_api_check_accepts_use_of_public_names() -> None:
    source = "import evote.web\nfrom evote import keys, Office\nkeys.deal_keys, Office.open, 'evote.local', evote.__version__"
    assert not private_names(source)


def exports_used(source: str) -> Iterator[tuple[str, str, object]]:
    """Yield the module, name and value of each export that a program uses, other than modules."""
    for dotted in library_names(source):
        module = "evote"
        for name in dotted.split(".")[1:]:
            if not isinstance(value := resolve_name(f"{module}.{name}"), ModuleType):
                yield module, name, value
                break
            module = value.__name__


def outside_front_door(source: str) -> set[str]:
    door = {name: resolve_name(f"{module}:{name}") for module, name in reference_generator()["front_door"]()}
    used = {name for _, name, value in exports_used(source) if door.get(name) is not value}
    return private_names(source) | used - {"__version__"}


def test_tutorials_readme_and_examples_use_only_the_front_door() -> None:
    sources = {path: path.read_text(encoding="utf-8") for path in (ROOT / "examples").rglob("*.py")}
    for page in (ROOT / "README.md", ROOT / "docs" / "verify.md"):
        # That section shows the building blocks behind the front door.
        text = page.read_text(encoding="utf-8").partition("### Try the tally alone")[0]
        blocks = re.findall(r"(?s)```python\n(.*?)```", text)
        sources[page] = "\n".join(map(dedent, blocks))
    found = {path.name: outside_front_door(source) for path, source in sources.items()}
    assert {name: names for name, names in found.items() if names} == {}


def test_every_page_imports_only_public_names() -> None:
    pages = [ROOT / "CHANGELOG.md", ROOT / "SECURITY.md", *ALL_PAGES]
    imports = re.compile(r"(?m)^ *(from evote\S* import (?:\([^)]*\)|.*))")
    found = {page.name: private_names("\n".join(imports.findall(page.read_text("utf-8")))) for page in pages}
    assert {page: names for page, names in found.items() if names} == {}


def test_names_that_the_last_release_documented_are_public() -> None:
    lines = Path(__file__).with_name("documented_names.txt").read_text(encoding="utf-8").splitlines()
    listed = [line.split() for line in lines if not line.startswith("#")]
    assert listed
    for module, *names in listed:
        assert set(names) <= set(public_names()[module])
        assert all(getattr(import_module(module), name) is not None for name in names)


@pytest.mark.smoke
def test_importing_the_library_installs_no_import_hook() -> None:
    program = "import sys; hooks = lambda: [*sys.meta_path, *sys.path_hooks]; before = hooks()"
    subprocess.run([sys.executable, "-c", f"{program}; import evote; assert hooks() == before"], check=True)


def test_front_door_check_flags_other_public_names() -> None:
    source = "from evote import Office, keys\nfrom evote.office import Task\nkeys.deal_keys, keys.random_code"
    assert outside_front_door(source) == {"Task", "random_code"}


@pytest.mark.parametrize("package", ["keys", "ballot", "board", "tally", "verify"])
def test_example_in_package_help_runs(package: str) -> None:
    module = import_module(f"evote.{package}")
    text = module.__doc__
    shown = pydoc.plaintext.document(module)
    assert all(line in shown for line in text.splitlines() if line.startswith(">>>"))
    result = doctest.DocTestRunner().run(doctest.DocTestParser().get_doctest(text, {}, package, None, 0))
    assert result.attempted
    assert not result.failed


def test_help_shows_names_that_load_on_first_use() -> None:
    assert "sign_receipt(election" in pydoc.plaintext.document(import_module("evote.ballot"))

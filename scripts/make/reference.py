# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages docs/reference/python.md and commands.md, from docstrings and help."""

from __future__ import annotations

import ast
import inspect
import re
import textwrap
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from pkgutil import iter_modules

import click
from click.testing import CliRunner

import evote
from evote import opaque
from evote.cli import main

FOLDER = Path(__file__).parents[2] / "docs" / "reference"
FIRST = (
    "Office",
    "Trustee",
    "BallotBox",
    "encrypt_ballot",
    "Choice",
    "verify_record",
    "audit_record",
    "Draft",
)
INTRODUCTION = """# Python reference

Start with [an election in Python](../tutorial/python.md). Names that are not on this page may change in any release;
`evote.__version__` tells which one is installed.
Ids such as BOX-7 are rules of the [specification](../spec/README.md); an error carries its rule in `check`.

Published objects, such as a `Draft` or a `Contest`, are frozen: build one with `make(field=…)` and derive another with
`replace(field=…)`. Whole documents also have `to_bytes()`, `from_bytes()` and `digest()`.
A report or verdict is [true only on success](../spec/answers.md#ans-2-how-answers-are-reported)."""


def commands(command: click.Command = main, *path: str) -> Iterator[str]:
    """Yield the English help of a command and of those below it."""
    shown = CliRunner().invoke(main, ["--lang", "en", *path, "--help"], prog_name="evote", terminal_width=84)
    if shown.exit_code:
        raise RuntimeError(path) from shown.exception
    yield " ".join(["###" if path[1:] else "##", "evote", *path])
    yield f"```text\n{shown.output}```"
    if isinstance(command, click.Group):
        context = click.Context(command)
        for name in command.list_commands(context):
            yield from commands(command.get_command(context, name), *path, name)


def python() -> Iterator[str]:
    """Yield an index, then every public name once, package by package."""
    packages = [one.name for one in iter_modules(evote.__path__, "evote.") if one.ispkg]
    doors = {"evote": list(dict.fromkeys([*FIRST, *evote.__all__]))}
    for name in dict.fromkeys(["evote.office", "evote.manifest", *packages, "evote.box.stores"]):
        if own := [one for one in getattr(import_module(name), "__all__", ()) if one not in evote.__all__]:
            doors[name] = own
    rows = [
        f"| `{door}` | {', '.join(f'[{one}](#{one.lower()})' for one in names)} |"
        for door, names in doors.items()
    ]
    yield "\n".join(["| import from | names |", "|---|---|", *rows])
    for door, names in doors.items():
        yield f"## {door}"
        for name in names:
            yield f"### {name}"
            yield from _described(name, getattr(import_module(door), name))
    yield "## evote.opaque"
    yield inspect.getdoc(opaque).replace("\n\n", " ")
    summaries = {name: inspect.getdoc(getattr(opaque, name)).partition("\n")[0] for name in opaque.__all__}
    yield "\n".join(f"- `{name}`: {summary}" for name, summary in summaries.items())


def _described(name: str, value: object) -> Iterator[str]:
    value = inspect.unwrap(value)  # a cached function
    if inspect.isclass(value) and value.__module__.startswith("evote"):
        yield from _class(value)
    elif inspect.isfunction(value) and value.__module__.startswith("evote"):
        yield from _function(_source(value))
    else:
        yield "A constant." if name.isupper() else "For type annotations."


def _source(value: object) -> ast.AST:
    return ast.parse(textwrap.dedent(inspect.getsource(value))).body[0]


def _class(kind: type) -> Iterator[str]:
    """Yield a class with its fields and methods, and those that it inherits within its own module."""
    own = _source(kind)
    bases = (
        []
        if issubclass(kind, Exception)
        else [one for one in kind.__mro__[:0:-1] if one.__module__ == kind.__module__]
    )
    body = [part for node in (*map(_source, bases), own) for part in node.body]
    fields = [ast.unparse(one) for one in body if isinstance(one, ast.AnnAssign | ast.Assign)]
    shown = {
        re.match(r"\w+", one)[0]: one.partition(" = field(")[0]
        for one in fields
        if not one.startswith(("_", "model_"))
    }
    head = f"class {own.name}({', '.join(map(ast.unparse, own.bases))})".removesuffix("()")
    yield "```python\n" + "\n    ".join([head + ":", *(shown.values() or ["..."])]) + "\n```"
    yield from _prose(own)
    for one in {part.name: part for part in body if isinstance(part, ast.FunctionDef)}.values():
        if not one.name.startswith(("_", "test_")):
            yield f"#### {own.name}.{one.name}"
            yield from _function(one)


def _function(node: ast.FunctionDef) -> Iterator[str]:
    marks = [ast.unparse(one) for one in node.decorator_list]
    arguments = re.sub(r"^(self|cls)\b(, )?", "", ast.unparse(node.args)).replace("=", " = ")
    line = f"{node.name}({arguments}) -> {ast.unparse(node.returns)}"
    if any("property" in one for one in marks):
        line = f"{node.name}: {ast.unparse(node.returns)}"
    elif len(line) > 100:
        each = re.sub(r", (?=\*|\w+: )", ",\n    ", arguments)
        line = line.replace(arguments, f"\n    {each},\n")
    yield "```python\n" + "@classmethod\n" * ("classmethod" in marks) + line + "\n```"
    yield from _prose(node)


def _prose(node: ast.AST) -> Iterator[str]:
    """Yield a docstring as Markdown: its sections become lists."""
    for paragraph in filter(None, (ast.get_docstring(node) or "").split("\n\n")):
        title, _, rest = paragraph.partition(":\n")
        if title in ("Args", "Attributes", "Raises"):
            items = re.sub(r"(?m)^    ([\w*, ]+):", r"- `\1`:", re.sub(r"\n {8,}", " ", rest))
            yield "Raises:\n\n" * (title == "Raises") + items
        else:
            yield " ".join(paragraph.split()) if title in ("Returns", "Yields") else paragraph


def _words(text: str) -> set[str]:
    """Return what is compared: versions of Python and click lay the same words out differently."""
    return set(re.findall(r"\w+", text))


def pages() -> dict[str, str]:
    """Return the text of each page, by its file name."""
    parts = {
        "python.md": [INTRODUCTION, *python()],
        "commands.md": ["# Commands", "Add `--lang fr` to any command for French.", *commands()],
    }
    head = "<!-- generated by scripts/make/reference.py -->"
    return {page: "\n\n".join([head, *texts]) + "\n" for page, texts in parts.items()}


def stale_pages() -> list[str]:
    """Return the pages that differ from the code."""
    return [
        page
        for page, text in pages().items()
        if _words((FOLDER / page).read_text(encoding="utf-8")) != _words(text)
    ]


if __name__ == "__main__":
    for file, content in pages().items():
        (FOLDER / file).write_text(content, encoding="utf-8")

# SPDX-License-Identifier: GPL-3.0-or-later
"""The Python and command references, from docstrings and help.

They are not committed: `scripts/site/build.py` adds them to the manual.
"""

from __future__ import annotations

import ast
import inspect
import re
import textwrap
import tomllib
from collections import defaultdict
from collections.abc import Iterator
from functools import cache
from importlib import import_module
from itertools import groupby, pairwise
from operator import itemgetter
from pathlib import Path
from pkgutil import iter_modules

import click
from click.testing import CliRunner

import evote
from evote.cli import main

MAIN_API = tomllib.loads(Path(__file__).with_name("main_api.toml").read_text(encoding="utf-8"))
MODULES = ("evote.frontend.files", "evote.web.django_admin")
"""The public modules that do not stand at the top."""
FIVE_PACKAGES = ("evote.keys", "evote.ballot", "evote.board", "evote.tally", "evote.verify")
"""The packages to start from, in the order of an election."""
LONGEST_VALUE = 300
INTRODUCTION = """# Python reference

Start from [the five packages](#the-five-packages).
Most programs need only the {count} names of the [main API](#the-main-api).
Then come [the other public names](#other-names-by-module),
which guides such as [your own front end](../front-end.md) need.
A name that is not on this page may change in any release; `evote.__version__` tells which one is installed."""
TO_START_FROM = """## The five packages

Together they hold a whole election. Each opens with a short example, which `help()` shows too."""
CONVENTIONS = """### Conventions

Published objects, such as a `Draft` or a `Contest`, are frozen: build one with `make(field=…)` and derive another with
`replace(field=…)`. Whole documents also have `to_bytes()`, `from_bytes()` and `digest()`.
A report or verdict is true only on success (ANS-2).
Ids such as BOX-7 are rules of the [specification](../../spec/README.md); an error carries its rule in `check`."""
COMMANDS = """# Commands

`evote COMMAND --help` describes a command and its options. Add `--lang fr` to any command for French."""


def _command_tree(command: click.Command, *path: str) -> Iterator[tuple[tuple[str, ...], click.Command]]:
    """Yield a command and those below it, each with the words that follow `evote`."""
    yield path, command
    if isinstance(command, click.Group):
        context = click.Context(command)
        for name in command.list_commands(context):
            yield from _command_tree(command.get_command(context, name), *path, name)


def _help(*path: str, width: int) -> str:
    arguments = ["--lang", "en", *path, "--help"]
    shown = CliRunner().invoke(main, arguments, prog_name="evote", terminal_width=width)
    if shown.exit_code:
        raise RuntimeError(path) from shown.exception
    return shown.output


def _listed_commands(*path: str) -> Iterator[tuple[str, tuple[str, ...], str]]:
    """Yield the heading, the words and the summary of each command that a help lists, and of those below it."""
    after_options = _help(*path, width=1000).partition("\nOptions:\n")[2]
    for heading, lines in re.findall(r"(?m)^(\S.*):\n((?:  .+\n)+)", after_options):
        for line in lines.splitlines():
            name, summary = line.split(maxsplit=1)
            yield heading, (*path, name), summary
            for _, below, summary_below in _listed_commands(*path, name):
                yield heading, below, summary_below


def commands_index() -> Iterator[str]:
    """Yield one line for each command, under the headings of `evote --help`."""
    yield COMMANDS
    for heading, commands in groupby(_listed_commands(), key=itemgetter(0)):
        yield f"## {heading}"
        rows = ["| command | what it does |", "|---|---|"]
        for _, path, summary in commands:
            rows.append(f"| [`evote {' '.join(path)}`](#evote-{'-'.join(path)}) | {summary} |")
        yield "\n".join(rows)


def commands_help() -> Iterator[str]:
    """Yield the English help of every command."""
    for path, _ in _command_tree(main):
        yield " ".join(["###" if path[1:] else "##", "evote", *path])
        yield f"```text\n{_help(*path, width=84)}```"


def modules() -> dict[str, list[str]]:
    """Return the public modules, each with the names that are documented on its page."""
    packages = [module.name for module in iter_modules(evote.__path__, "evote.") if "._" not in module.name]
    found = {"evote": list(evote.__all__)}
    for module in sorted([*packages, *MODULES]):
        if names := getattr(import_module(module), "__all__", ()):
            found[module] = list(names)
    return found


def _pairs(listed: dict[str, str]) -> list[tuple[str, str]]:
    return [(module, name) for module, names in listed.items() for name in names.split()]


def _identity(module: str, name: str) -> tuple[str, int]:
    """Return what is the same for one name in every module that exports it."""
    return name, id(getattr(import_module(module), name))


def front_door() -> list[tuple[str, str]]:
    """Return the module and name of everything in the main API."""
    return [pair for listed in MAIN_API.values() for pair in _pairs(listed)]


def python_index() -> Iterator[str]:
    """Yield the five packages, the main API by task, and every other public name by module."""
    yield INTRODUCTION.format(count=len(front_door()))
    yield TO_START_FROM
    yield _five_packages()
    yield "## The main API"
    for task, listed in MAIN_API.items():
        yield f"### {task}"
        rows = (f"| {_link(*pair)} | `{pair[0]}` | {_summary(*pair)} |" for pair in _pairs(listed))
        yield "\n".join(["| name | import from | what it is for |", "|---|---|---|", *rows])
    yield CONVENTIONS
    yield "## Other names, by module"
    listed = {_identity(*pair) for pair in front_door()}
    for module, names in modules().items():
        others = [
            name
            for name in names
            if _page_of(module, name) == module and _identity(module, name) not in listed
        ]
        if others:
            yield from _listing(module, others)


def _five_packages() -> str:
    """Return the table of the five packages, each with the names of the main API that it exports."""
    rows = ["| package | what it does | start with |", "|---|---|---|"]
    for package in FIVE_PACKAGES:
        names = ", ".join(_link(*pair) for pair in front_door() if _page_of(*pair) == package)
        summary = _paragraphs(import_module(package).__doc__)[0]
        rows.append(f"| [`{package}`](python/{package}.md) | {summary} | {names} |")
    return "\n".join(rows)


def _listing(module: str, names: list[str]) -> Iterator[str]:
    yield f"### {module}"
    yield f"{_paragraphs(import_module(module).__doc__)[0]} [Full description](python/{module}.md)."
    rows = (f"| {_link(module, name)} | {_summary(module, name)} |" for name in names)
    yield "\n".join(["| name | what it is for |", "|---|---|", *rows])


def _link(module: str, name: str, folder: str = "python/") -> str:
    return f"[{name}]({folder}{_page_of(module, name)}.md#{name.lower()})"


def _summary(module: str, name: str) -> str:
    """Return the first line of a name's docstring, which follows its definition."""
    _, docstring, *_ = _described(module, name)
    return docstring.partition("\n")[0]


def _page_of(module: str, name: str) -> str:
    """Return the module on whose page a name is described: the first below that exports it, else its own."""
    for page in (*FIVE_PACKAGES, "evote"):
        if name in import_module(page).__all__ and _identity(page, name) == _identity(module, name):
            return page
    return module


def module_page(module: str, names: list[str]) -> Iterator[str]:
    """Yield a module's docstring and each of its public names."""
    yield f"# {module}"
    for paragraph in _paragraphs(import_module(module).__doc__):
        yield f"```pycon\n{paragraph}\n```" if paragraph.startswith(">>>") else paragraph
    if elsewhere := [name for name in names if _page_of(module, name) != module]:
        yield "Also exports " + ", ".join(_link(module, name, "") for name in elsewhere) + "."
    if elsewhere == names:
        return
    yield "## Names"
    for name in (name for name in names if name not in elsewhere):
        yield f"### {name}"
        yield from _described(module, name)


def _paragraphs(docstring: str) -> list[str]:
    return inspect.cleandoc(docstring).split("\n\n")


def _described(module: str, name: str) -> Iterator[str]:
    value = inspect.unwrap(getattr(import_module(module), name))  # a cached function
    is_ours = getattr(value, "__module__", "").startswith("evote")
    if inspect.isclass(value) and is_ours:
        yield from _class(value, name)
    elif inspect.isfunction(value) and is_ours:
        node = _source(value)
        node.name = name
        yield from _function(node, value.__module__)
    else:
        yield from _assignment(module, name, name)


@cache
def _statements(module: str) -> list[ast.stmt]:
    """Return a module's top-level statements, including those under `if TYPE_CHECKING:`."""
    body = ast.parse(inspect.getsource(import_module(module))).body
    return [inner for node in body for inner in (node.body if isinstance(node, ast.If) else [node])]


def _assignment(module: str, name: str, exported: str) -> Iterator[str]:
    """Yield the definition and docstring of a constant or type alias, following imports to where it is defined."""
    for node, following in pairwise([*_statements(module), None]):
        if isinstance(node, ast.ImportFrom):
            for alias in (alias for alias in node.names if (alias.asname or alias.name) == name):
                if node.module.startswith("evote"):
                    yield from _assignment(node.module, alias.name, exported)
                else:
                    yield f"The same as `{node.module}.{alias.name}`."
                return
        elif isinstance(node, ast.Assign | ast.AnnAssign) and re.match(rf"{name}\b", ast.unparse(node)):
            value = ast.unparse(node.value)
            yield _signature(f"{exported} = {value if len(value) <= LONGEST_VALUE else '...'}", module)
            if isinstance(following, ast.Expr) and isinstance(following.value, ast.Constant):
                yield inspect.cleandoc(following.value.value)
            return
    yield "A constant."


def _source(value: object) -> ast.AST:
    return ast.parse(textwrap.dedent(inspect.getsource(value))).body[0]


def _shown_bases(kind: type) -> list[type]:
    """Return the bases in a class's own module, and the abstract ones in its package that are not public."""
    if issubclass(kind, Exception):
        return []
    package = kind.__module__.rpartition(".")[0]
    return [
        base
        for base in kind.__mro__[:0:-1]
        if base.__module__ == kind.__module__
        or (
            base.__module__.rpartition(".")[0] == package
            and inspect.isabstract(base)
            and id(base) not in _exports()
        )
    ]


def _class(kind: type, name: str) -> Iterator[str]:
    """Yield a class with its fields and methods, and those that it inherits from its `_shown_bases`."""
    own = _source(kind)
    own.name = name
    sources = [*((_source(base), base.__module__) for base in _shown_bases(kind)), (own, kind.__module__)]
    body = {part: module for node, module in sources for part in node.body}
    fields = [ast.unparse(one) for one in body if isinstance(one, ast.AnnAssign | ast.Assign)]
    shown = {
        re.match(r"\w+", one)[0]: one.partition(" = field(")[0]
        for one in fields
        if not one.startswith(("_", "model_"))
    }
    head = f"class {own.name}({', '.join(map(ast.unparse, own.bases))})".removesuffix("()")
    yield _signature("\n    ".join([head + ":", *(shown.values() or ["..."])]), kind.__module__)
    yield from _prose(own)
    methods = {part.name: part for part in body if isinstance(part, ast.FunctionDef | ast.AsyncFunctionDef)}
    for one in sorted(methods.values(), key=lambda method: body[method] != kind.__module__):
        if one.name in ("__init__", "__call__") or not one.name.startswith(("_", "test_")):
            escaped = one.name.replace("__", r"\_\_")  # Markdown takes `__init__` for bold
            yield f"#### {own.name}.{escaped}"
            yield from _function(one, body[one])


def _function(node: ast.FunctionDef, module: str) -> Iterator[str]:
    marks = [ast.unparse(one) for one in node.decorator_list]
    arguments = re.sub(r"^(self|cls)\b(, )?", "", ast.unparse(node.args)).replace("=", " = ")
    line = f"{node.name}({arguments}) -> {ast.unparse(node.returns)}"
    if any("property" in one for one in marks):
        line = f"{node.name}: {ast.unparse(node.returns)}"
    elif len(line) > 100:
        each = re.sub(r", (?=\*|\w+: )", ",\n    ", arguments)
        line = line.replace(arguments, f"\n    {each},\n")
    prefix = "@classmethod\n" * ("classmethod" in marks) + "async " * isinstance(node, ast.AsyncFunctionDef)
    yield _signature(prefix + line, module)
    yield from _prose(node)


def _signature(code: str, module: str) -> str:
    """Return a module's code as a block, and links to its public types for `scripts/site/signatures.py`."""
    words = dict.fromkeys(re.findall(r"(?<![\w.])[A-Z]\w*[a-z]\w*", code))
    links = [link for word in words if (link := _type_link(module, word))]
    block = f"```python\n{code}\n```"
    return f"{block}\n\nTypes: {', '.join(links)}" if links else block


@cache
def _type_link(module: str, word: str) -> str:
    """Return a link to the public type that a word means in a module, or nothing."""
    value = _meaning(module, word)
    exports = _exports().get(id(value), [])
    # Two aliases can be one object, so only a class is followed to another name.
    found = [pair for pair in exports if pair[1] == word] or (exports if inspect.isclass(value) else [])
    if not found:
        return ""
    exporter, name = found[0]
    return f"[{word}]({_page_of(exporter, name)}.md#{name.lower()})"


def _meaning(module: str, word: str) -> object:
    """Return what a word names in a module, even if it is imported only for type checkers; else None."""
    if hasattr(import_module(module), word):
        return getattr(import_module(module), word)
    for node in _statements(module):
        if isinstance(node, ast.ImportFrom) and node.module.startswith("evote"):
            for alias in node.names:
                if (alias.asname or alias.name) == word:
                    return _meaning(node.module, alias.name)
    return None


@cache
def _exports() -> dict[int, list[tuple[str, str]]]:
    """Return the modules and names under which each public object is exported, by its `id`."""
    found = defaultdict(list)
    for module, names in modules().items():
        for name in names:
            found[id(getattr(import_module(module), name))].append((module, name))
    return found


def _prose(node: ast.AST) -> Iterator[str]:
    """Yield a docstring as Markdown: its sections become lists."""
    for paragraph in filter(None, (ast.get_docstring(node) or "").split("\n\n")):
        title, _, rest = paragraph.partition(":\n")
        if title in ("Args", "Attributes", "Raises"):
            items = re.sub(r"(?m)^    ([\w*, ]+):", r"- `\1`:", re.sub(r"\n {8,}", " ", rest))
            yield "Raises:\n\n" * (title == "Raises") + items
        else:
            yield " ".join(paragraph.split()) if title in ("Returns", "Yields") else paragraph


def _page(*parts: str) -> str:
    return "\n\n".join(parts) + "\n"


def full_pages() -> dict[str, str]:
    """Return the text of the built manual's pages, by file name."""
    return {
        "python.md": _page(*python_index()),
        **{f"python/{module}.md": _page(*module_page(module, names)) for module, names in modules().items()},
        "commands.md": _page(*commands_index(), *commands_help()),
    }

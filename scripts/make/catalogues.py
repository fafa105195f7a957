# SPDX-License-Identifier: GPL-3.0-or-later
"""The message catalogues: extract the texts of the sources, update `evote.po` of each language, compile `evote.mo`.

    python scripts/make/catalogues.py            update and compile
    python scripts/make/catalogues.py --missing  print what lacks a translation
    python scripts/make/catalogues.py --faults   print what is no literal, or lacks a value

A text is a literal that is given to a parameter annotated `LiteralString`, a `help`, `short_help` or `metavar` of a
command, or a command's docstring. Needs Babel.

Spec: LNG-4
"""

from __future__ import annotations

import ast
import inspect
import io
import re
import string
import sys
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from babel.messages.catalog import Catalog
from babel.messages.mofile import write_mo
from babel.messages.pofile import read_po, write_po

ROOT = Path(__file__).parents[2]
SOURCES = ROOT / "src" / "evote"
SITE = ROOT / "site" / "voting_site"
LOCALE = SOURCES / "_internal" / "locale"
TRANSLATED = {"fr": (2, "(n > 1)")}
"""Language -> how many forms a word has, and the rule that chooses one: ours, since Babel's differ by version."""
_HELP = ("help", "short_help", "metavar")
_COMMAND_LINES = ("src/evote/cli", "site/voting_site/command")
_SITE_TAKERS = ("translated", "notice", "Phrase", "BadLine", "Faults", "ParameterError")
_SITE_PHRASES = ("accounts/contact_validation.py", "office/account_import.py", "office/roll_index.py")
"""Modules of the site whose errors `evote-site` translates."""
_HEADERS = ("Language", "Plural-Forms", "MIME-Version", "Content-Type", "Content-Transfer-Encoding")
_KEYWORD_ONLY = 99
_SPOKEN = re.compile(r"[^\W\d_]|[:;!?'%]")
"""Letters, and the punctuation that has its spaces in French."""
_OF_CLICK = ("UsageError", "BadParameter", "ClickException", "prompt")

Message = str | tuple[str, str]
"""A text, or singular and plural."""


@dataclass(frozen=True)
class Taker:
    """A function that takes a text.

    Attributes:
        texts: Parameter that takes a text -> its place among the positional arguments.
        plural: Place of the plural; None for a function without one.
        forwards: Whether it fills some of the values itself.
    """

    texts: dict[str, int]
    plural: int | None
    forwards: bool


@dataclass
class Texts:
    """What the sources say.

    Attributes:
        places: Message -> where it stands.
        faults: What is no literal, or lacks a value.
    """

    places: dict[Message, list[tuple[str, int]]] = field(default_factory=dict)
    faults: list[str] = field(default_factory=list)

    def add(self, message: Message, path: str, line: int) -> None:
        """Note a text."""
        singular = message if isinstance(message, str) else message[0]
        if _SPOKEN.search(without_values(singular)) or isinstance(message, tuple):
            self.places.setdefault(message, []).append((path, line))


def values_of(template: str) -> set[str]:
    """Return the names of the values of a template."""
    return {name for _, name, _, _ in string.Formatter().parse(template) if name}


def without_values(template: str) -> str:
    """Return what a template says around its values."""
    try:
        return "".join(text for text, _, _, _ in string.Formatter().parse(template))
    except ValueError:
        return template  # a literal without values may hold braces


def takers_of(nodes: list[ast.AST]) -> dict[str, Taker]:
    """Return the functions and classes of a module that take a text: name -> how."""
    found: dict[str, Taker] = {}
    for node in nodes:
        if isinstance(node, ast.ClassDef):
            for part in node.body:
                if isinstance(part, ast.FunctionDef) and part.name == "__init__" and (taker := _taker(part)):
                    found[node.name] = taker
            fields = [part for part in node.body if isinstance(part, ast.AnnAssign)]
            names = {
                ast.unparse(one.target): place for place, one in enumerate(fields) if _is_text(one.annotation)
            }
            if names:  # a dataclass
                found[node.name] = Taker(names, None, forwards=True)
        elif isinstance(node, ast.FunctionDef) and node.name != "__init__" and (taker := _taker(node)):
            found[node.name] = taker
    return found


def _taker(function: ast.FunctionDef) -> Taker | None:
    positional = [*function.args.posonlyargs, *function.args.args]
    if positional and positional[0].arg == "self":
        del positional[0]
    texts = {one.arg: place for place, one in enumerate(positional) if _is_text(one.annotation)}
    texts |= {one.arg: _KEYWORD_ONLY for one in function.args.kwonlyargs if _is_text(one.annotation)}
    if not texts:
        return None
    plural = texts.pop("plural", None)
    return Taker(texts, plural, forwards=function.args.kwarg is None or _adds_values(function))


def _adds_values(function: ast.FunctionDef) -> bool:
    """Tell whether a function passes its `**values` on together with values of its own."""
    calls = (
        {keyword.arg for keyword in node.keywords}
        for node in ast.walk(function)
        if isinstance(node, ast.Call)
    )
    return any(None in names and names - {None, "check", "subject"} for names in calls)


def _is_text(annotation: ast.expr | None) -> bool:
    words = ast.unparse(annotation) if annotation is not None else ""
    return "LiteralString" in words


def _subclasses(modules: Mapping[str, list[ast.AST]], takers: dict[str, Taker]) -> None:
    """Let a class without a constructor of its own take what its base takes."""
    classes = [node for nodes in modules.values() for node in nodes if isinstance(node, ast.ClassDef)]
    for _ in classes:
        before = len(takers)
        for node in classes:
            if any(isinstance(part, ast.FunctionDef) and part.name == "__init__" for part in node.body):
                continue  # what it takes is its own
            for base in node.bases:
                if isinstance(base, ast.Name) and base.id in takers:
                    takers.setdefault(node.name, takers[base.id])
        if len(takers) == before:
            return


def extract() -> Texts:
    """Return every text of the sources."""
    modules = {
        path.relative_to(ROOT).as_posix(): list(ast.walk(ast.parse(path.read_text(encoding="utf-8"))))
        for path in sorted(SOURCES.rglob("*.py"))
        if path.parent != SOURCES / "testing"  # speaks to programmers
    }
    local = {path: takers_of(nodes) for path, nodes in modules.items()}
    public: dict[str, Taker] = {}
    for found in local.values():
        public |= {name: taker for name, taker in found.items() if not name.startswith("_")}
    _subclasses(modules, public)
    texts = Texts()
    for path, nodes in modules.items():
        own = {node.name for node in nodes if isinstance(node, ast.FunctionDef | ast.ClassDef)}
        takers = {name: taker for name, taker in public.items() if name not in own} | local[path]
        _subclasses({path: nodes}, takers)
        _read_module(texts, path, nodes, takers)
    _read_site_commands(texts, {name: public[name] for name in _SITE_TAKERS})
    for message in BUILT_IN:
        texts.places.setdefault(message, []).append(("scripts/make/catalogues.py", 0))
    return texts


def _read_site_commands(texts: Texts, takers: Mapping[str, Taker]) -> None:
    """Note what `evote-site` says. It speaks before Django is set up, so it cannot use the site's catalogue."""
    for path in sorted(SITE.rglob("*.py")):
        source = path.read_text(encoding="utf-8")
        if "terminal.i18n import" in source or path.relative_to(SITE).as_posix() in _SITE_PHRASES:
            _read_module(texts, path.relative_to(ROOT).as_posix(), list(ast.walk(ast.parse(source))), takers)


def _read_module(texts: Texts, path: str, nodes: list[ast.AST], takers: Mapping[str, Taker]) -> None:
    bare = _bare_texts(nodes)
    for node in nodes:
        if isinstance(node, ast.Call):
            _read_call(texts, path, node, takers, bare)
        elif isinstance(node, ast.FunctionDef) and _is_command(node):
            texts.add(inspect.cleandoc(ast.get_docstring(node, clean=False) or ""), path, node.lineno)


def _is_command(function: ast.FunctionDef) -> bool:
    return any(
        isinstance(one, ast.Call)
        and isinstance(one.func, ast.Attribute)
        and one.func.attr in ("command", "group")
        for one in function.decorator_list
    )


def _name(call: ast.Call) -> str:
    function = call.func
    return function.id if isinstance(function, ast.Name) else getattr(function, "attr", "")


def literals_of(node: ast.expr) -> list[str] | None:
    """Return the literals that an expression may be; None if it computes a text."""
    if isinstance(node, ast.Constant):
        return [node.value] if isinstance(node.value, str) else []
    if isinstance(node, ast.IfExp):
        first, second = literals_of(node.body), literals_of(node.orelse)
        return None if first is None or second is None else first + second
    if isinstance(node, ast.JoinedStr | ast.BinOp):
        return None
    if isinstance(node, ast.Call) and _name(node) in ("str", "format", "join"):
        return None
    return []  # a phrase, an error, or a parameter that is a literal itself


def _bare_texts(nodes: list[ast.AST]) -> set[str]:
    """Return the names to which a module assigns texts, or containers of texts, that are no phrases."""
    found = set()
    for node in nodes:
        if (
            isinstance(node, ast.Assign | ast.AnnAssign)
            and node.value is not None
            and _holds_text(node.value)
        ):
            targets = node.targets if isinstance(node, ast.Assign) else [node.target]
            found |= {target.id for target in targets if isinstance(target, ast.Name)}
    return found


def _holds_text(value: ast.expr) -> bool:
    parts: list[ast.expr | None] = [value]
    if isinstance(value, ast.Tuple | ast.List | ast.Set):
        parts = [*value.elts]
    elif isinstance(value, ast.Dict):
        parts = [*value.values]
    elif isinstance(value, ast.IfExp):
        parts = [value.body, value.orelse]
    return any(
        isinstance(one, ast.Constant) and isinstance(one.value, str) and " " in one.value for one in parts
    )


def _read_call(texts: Texts, path: str, call: ast.Call, takers: Mapping[str, Taker], bare: set[str]) -> None:
    for keyword in call.keywords:
        value = keyword.value.value if isinstance(keyword.value, ast.Constant) else None
        if keyword.arg in _HELP and isinstance(value, str) and path.startswith(_COMMAND_LINES):
            texts.add(inspect.cleandoc(value), path, call.lineno)
    name = _name(call)
    if name == "argument" and not any(keyword.arg == "metavar" for keyword in call.keywords):
        texts.add(str(ast.literal_eval(call.args[0])).upper(), path, call.lineno)
    if name in _OF_CLICK and isinstance(call.func, ast.Attribute) and literals_of(call.args[0]) != []:
        texts.faults.append(f"{path}:{call.lineno}: say it with translated")
    taker = takers.get(name)
    if taker is None:
        return
    for parameter, place in taker.texts.items():
        given = next((one.value for one in call.keywords if one.arg == parameter), None)
        if len(call.args) > place and not any(isinstance(one, ast.Starred) for one in call.args[:place]):
            given = call.args[place]
        if given is not None:
            source = given.value if isinstance(given, ast.Subscript) else given
            if isinstance(source, ast.Name) and source.id in bare:
                texts.faults.append(f"{path}:{call.lineno}: the text is not a literal where it is said")
            _read_text(texts, path, call, given, taker)


def _read_text(texts: Texts, path: str, call: ast.Call, given: ast.expr, taker: Taker) -> None:
    literals = literals_of(given)
    if literals is None:
        texts.faults.append(f"{path}:{call.lineno}: the text is not a literal")
        return
    plural = call.args[taker.plural] if taker.plural is not None and len(call.args) > taker.plural else None
    for literal in literals:
        if isinstance(plural, ast.Constant) and isinstance(plural.value, str) and plural.value:
            texts.add((literal, plural.value), path, call.lineno)
        else:
            texts.add(literal, path, call.lineno)
        _check_values(texts, path, call, literal, taker, counts=plural is not None)


def _check_values(
    texts: Texts, path: str, call: ast.Call, literal: str, taker: Taker, *, counts: bool
) -> None:
    given = {one.arg for one in call.keywords}
    if None in given or taker.forwards:
        return
    try:
        lacking = values_of(literal) - given - ({"number"} if counts else set())
    except ValueError:
        lacking = set() if given <= {"check", "subject"} else {literal}
    filled_later = _name(call) == "Phrase" and not given and not counts
    if lacking and not filled_later:
        texts.faults.append(f"{path}:{call.lineno}: no value for {sorted(lacking)}")


class Plain(Catalog):
    """A catalogue whose header says what its reader needs and nothing else, so that it is the same every time."""

    def __init__(self, language: str) -> None:
        note = "# SPDX-License-Identifier: GPL-3.0-or-later"
        super().__init__(locale=language, domain="evote", header_comment=note, fuzzy=False)

    @property
    def num_plurals(self) -> int:
        """How many forms a word has."""
        return TRANSLATED[self.locale_identifier][0]

    @property
    def plural_expr(self) -> str:
        """The rule that chooses a form."""
        return TRANSLATED[self.locale_identifier][1]

    @property
    def mime_headers(self) -> list[tuple[str, str]]:
        """The header's lines."""
        return [(name, value) for name, value in super().mime_headers if name in _HEADERS]


def catalogue_file(language: str) -> Path:
    """Return the file of a language's catalogue."""
    return LOCALE / language / "LC_MESSAGES" / "evote.po"


def read_catalogue(language: str) -> Catalog:
    """Return a language's catalogue; a new one if there is none."""
    return read_catalogue_file(catalogue_file(language), language)


def read_catalogue_file(path: Path, language: str) -> Catalog:
    """Return the catalogue in a file; a new one if there is none."""
    if not path.is_file():
        return Catalog(locale=language, domain="evote")
    with path.open("rb") as file:
        return read_po(file, locale=language, domain="evote")


def updated(old: Catalog, texts: Texts, language: str) -> Catalog:
    """Return a catalogue of all texts with the translations that there are."""
    new = Plain(language)
    for message in sorted(texts.places, key=lambda one: (texts.places[one][0][0], str(one))):
        identifier = message if isinstance(message, str) else message[0]
        known = old.get(identifier)
        translation = known.string if known is not None and known.id == message else None
        files = sorted({(path, 0) for path, _ in texts.places[message]})
        new.add(message, translation, locations=[(path, None) for path, _ in files])  # type: ignore[misc]
    return new


def po_bytes(catalogue: Catalog) -> bytes:
    """Return the text form of a catalogue."""
    buffer = io.BytesIO()
    write_po(buffer, catalogue, width=110, include_lineno=False, sort_output=False)
    return buffer.getvalue()


def mo_bytes(catalogue: Catalog) -> bytes:
    """Return the compiled form of a catalogue."""
    buffer = io.BytesIO()
    write_mo(buffer, catalogue)
    return buffer.getvalue()


def missing(catalogue: Catalog, texts: Texts) -> list[Message]:
    """Return the texts that lack a translation."""
    return [message for message in texts.places if not _is_whole(catalogue, message)]


def _is_whole(catalogue: Catalog, message: Message) -> bool:
    found = catalogue.get(message if isinstance(message, str) else message[0])
    if found is None or found.id != message or not found.string:
        return False
    return isinstance(found.string, str) or all(found.string)


def main(arguments: list[str]) -> int:
    """Update and compile every catalogue, or print what is missing."""
    texts = extract()
    for fault in texts.faults:
        print(fault, file=sys.stderr)
    if "--faults" in arguments:
        return 1 if texts.faults else 0
    lacking = 0
    for language in TRANSLATED:
        catalogue = updated(read_catalogue(language), texts, language)
        lacking += len(missing(catalogue, texts))
        if "--missing" in arguments:
            for message in missing(catalogue, texts):
                print(message)
            continue
        path = catalogue_file(language)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(po_bytes(catalogue))
        path.with_suffix(".mo").write_bytes(mo_bytes(catalogue))
        print(f"{language}: {len(catalogue)} texts, {len(missing(catalogue, texts))} without a translation")
    return 1 if lacking or texts.faults else 0


BUILT_IN: tuple[Message, ...] = (
    "1,234.5",  # how a language writes a number
    "{day} {month} {year} {hour}:{minute} {zone}",
    # Placeholders that click derives from a type.
    "TEXT",
    "FILE",
    "DIRECTORY",
    "PATH",
    "INTEGER",
    "INTEGER RANGE",
    # Click's texts that people can meet.
    "[OPTIONS]",
    "COMMAND [ARGS]...",
    "Usage:",
    "Options",
    "Commands",
    "Positional arguments",
    "Aborted!",
    "Error: {message}",
    "Try '{command} {option}' for help.",
    "Show this message and exit.",
    "Show the version and exit.",
    "Missing command.",
    "Missing argument",
    "Missing option",
    "Missing parameter",
    "Missing parameter: {param_name}",
    "Missing {param_type}",
    "No such command {name!r}.",
    "No such option {name!r}.",
    ("Did you mean {possibility}?", "(Did you mean one of: {possibilities}?)"),
    "Invalid value: {message}",
    "Invalid value for {param_hint}: {message}",
    ("Got unexpected extra argument ({args})", "Got unexpected extra arguments ({args})"),
    ("Takes {nargs} values but 1 was given.", "Takes {nargs} values but {len} were given."),
    ("Option {name!r} requires an argument.", "Option {name!r} requires {nargs} arguments."),
    "Option {name!r} does not take a value.",
    "Argument {name!r} takes {nargs} values.",
    "default: {default}",
    "env var: {var}",
    "required",
    "(dynamic)",
    "Choose from:\n\t{choices}",
    ("{value!r} is not {choice}.", "{value!r} is not one of {choices}."),
    "{value!r} is not a valid {number_type}.",
    "{value} is not in the range {range}.",
    "{name} {filename!r} does not exist.",
    "{name} {filename!r} is a directory.",
    "{name} {filename!r} is a file.",
    "{name} {filename!r} is not readable.",
    "{name} {filename!r} is not writable.",
    "Could not open file {filename!r}: {message}",
    "unknown error",
    "file",
    "directory",
    "path",
    "Repeat for confirmation",
    "Error: The two entered values do not match.",
    "Error: invalid input",
    "Do you want to continue?",
)
"""Texts that stand in no call of ours."""

if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))

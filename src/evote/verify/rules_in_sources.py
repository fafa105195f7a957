# SPDX-License-Identifier: GPL-3.0-or-later
"""What the installed sources say of a rule: the messages that carry its id, and the docstrings that cite it.

A docstring cites rules in its line `Spec:`. It states one in a paragraph that begins with the id and a colon.
The files are parsed and never imported, and only when somebody asks. The voting site's are read if it is installed.
"""

from __future__ import annotations

import ast
import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cache
from gettext import NullTranslations
from importlib.util import find_spec
from pathlib import Path
from typing import Final, NamedTuple, TypeAlias

RULE: Final = re.compile(r"[A-Z]{2,3}-\d{1,2}")
SITE: Final = "voting_site"
_CITATION: Final = re.compile(r"^Spec: (.*)", re.MULTILINE)
_STATEMENT: Final = re.compile(rf"^({RULE.pattern}): ((?:.+\n?)+)", re.MULTILINE)
_END_OF_PROSE: Final = re.compile(
    rf"^(?:(?:Args|Attributes|Returns|Yields|Raises|Spec|{RULE.pattern}):|>>>|    )", re.MULTILINE
)
_PLACEHOLDER: Final = re.compile(r"\{(\w+)[^{}]*\}")
_MOST_DOCSTRINGS: Final = 3

_Definition: TypeAlias = ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef


class Template(NamedTuple):
    """A message as the sources have it: in English, with placeholders."""

    singular: str
    plural: str = ""

    def render(self, translations: NullTranslations) -> str:
        """Translate the message, and show each placeholder as `<name>`."""
        if self.plural:
            text = translations.ngettext(self.singular, self.plural, 2)
        else:
            text = translations.gettext(self.singular)
        return _PLACEHOLDER.sub(r"<\1>", text).replace("{{", "{").replace("}}", "}")


@dataclass(frozen=True, slots=True)
class RuleInSources:
    """What the sources say of one rule.

    Attributes:
        statements: The paragraphs that state it, by the dotted name of what their docstring describes.
        citations: The prose of each docstring that cites it, likewise.
        messages: The templates that stand beside its id. One that is passed in a variable is not found.
        modules: The modules that have its id as a string.
    """

    statements: dict[str, str] = field(default_factory=dict)
    citations: dict[str, str] = field(default_factory=dict)
    messages: list[Template] = field(default_factory=list)
    modules: set[str] = field(default_factory=set)

    def descriptions(self) -> dict[str, str]:
        """Return the rule's statements, or else the fullest docstrings that cite it."""
        fullest = sorted(self.citations.items(), key=lambda cited: len(cited[1]), reverse=True)
        return self.statements or dict(fullest[:_MOST_DOCSTRINGS])


def rules_named(text: str) -> list[str]:
    """Return the ids in a text, with those that a range such as `MOD-2 to MOD-8` covers."""
    spans = re.findall(r"\b([A-Z]{2,3})-(\d{1,2})\b(?: to \1-(\d+))?", text)
    return [
        f"{family}-{n}" for family, first, last in spans for n in range(int(first), int(last or first) + 1)
    ]


@cache
def sources(package: str) -> dict[str, str]:
    """Return the text of each module by its dotted name; nothing if the package is frozen or not installed."""
    found = {}
    for folder in map(Path, getattr(find_spec(package), "submodule_search_locations", None) or ()):
        for path in sorted(folder.rglob("*.py")):
            module = ".".join((package, *path.relative_to(folder).with_suffix("").parts))
            found[module.removesuffix(".__init__")] = path.read_text("utf-8")
    return found


def rules_in_sources(prefix: str = "") -> dict[str, RuleInSources]:
    """Return what the sources say of each rule whose id begins with a prefix such as `SEL-`."""
    found: dict[str, RuleInSources] = defaultdict(RuleInSources)
    for module, text in (sources("evote") | sources(SITE)).items():
        if prefix not in text:
            continue
        messages, docstrings = _parse(module, text)
        for rule, templates in messages:
            found[rule].modules.add(module)
            found[rule].messages.extend(one for one in templates if one not in found[rule].messages)
        for name, docstring in docstrings:
            if prefix not in docstring:
                continue
            for rule in rules_named(" ".join(_CITATION.findall(docstring))):
                found[rule].citations[name] = _unwrapped(_END_OF_PROSE.split(docstring)[0])
            for rule, statement in _STATEMENT.findall(docstring):
                found[rule].statements[name] = _unwrapped(statement)
    return {rule: said for rule, said in found.items() if rule.startswith(prefix)}


def _unwrapped(prose: str) -> str:
    """Put each paragraph, and each item of a list, on one line."""
    return re.sub(r"(?<!\n)\n(?!\n|- ) *", " ", prose.strip())


@cache
def _parse(module: str, text: str) -> tuple[list[tuple[str, list[Template]]], list[tuple[str, str]]]:
    tree = ast.parse(text)
    return list(_messages(tree)), list(_docstrings(module, tree))


def _messages(tree: ast.Module) -> Iterator[tuple[str, list[Template]]]:
    """Yield each id that is a string, with the templates that stand in the same call or tuple."""
    for node in ast.walk(tree):
        if RULE.fullmatch(_string(node)):
            yield _string(node), []
        elif isinstance(node, ast.Call | ast.Tuple):
            parts = list(ast.iter_child_nodes(node))
            values = (part.value if isinstance(part, ast.keyword) else part for part in parts)
            for rule in filter(RULE.fullmatch, map(_string, values)):
                yield rule, [one for part in parts for one in _templates(part) if _has_words(one)]


def _templates(node: ast.AST) -> Iterator[Template]:
    """Yield the template that an argument is, or each that it can be."""
    if isinstance(node, ast.IfExp):
        yield from _templates(node.body)
        yield from _templates(node.orelse)
    elif isinstance(node, ast.Call) and ast.unparse(node.func) == "Phrase":
        yield Template(*map(_string, node.args[:2]))
    else:
        yield Template(_string(node))


def _has_words(template: Template) -> bool:
    """Tell a message from a name, and from a frame such as `{path}: {reason}`."""
    return re.search(r"\w \w", _PLACEHOLDER.sub("", template.singular)) is not None


def _string(node: ast.AST) -> str:
    return node.value if isinstance(node, ast.Constant) and isinstance(node.value, str) else ""


def _docstrings(name: str, node: ast.Module | _Definition) -> Iterator[tuple[str, str]]:
    """Yield the dotted name and the docstring of a definition, and of those inside it."""
    yield name, ast.get_docstring(node) or ""
    for inner in node.body:
        if isinstance(inner, _Definition):
            yield from _docstrings(f"{name}.{inner.name}", inner)

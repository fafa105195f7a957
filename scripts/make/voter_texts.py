# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the texts that voters read, in the site, the library and its screens, the checker and the browser client.

Every file of the site is taken to speak to voters unless `STAFF_ONLY` matches it, so a new page cannot be forgotten.
"""

from __future__ import annotations

import ast
import json
import re
from collections.abc import Iterator
from fnmatch import fnmatch
from functools import cache
from pathlib import Path

from catalogues import ROOT, SOURCES, Message, Texts, literals_of
from site_catalogue import SCREENS, SITE, messages_of, source_files

CLIENT = ROOT / "clients" / "js"
STAFF_ONLY = (
    "accounts/contact_validation.py",
    "accounts/national_phones.py",
    "backup/unit.py",
    "command/*",
    "demo/*",
    "desk/*",
    "elections/*",
    "form_validation.py",
    "health/*",
    "standby/*",
    "mailings/control.py",
    "mailings/forms.py",
    "mailings/reach.py",
    "mailings/scheduling.py",
    "mailings/summary.py",
    "management/*",
    "models.py",
    "office/*",
    "outbox/status.py",
    "templates/desk/*",
    "templates/office/*",
    "templates/parts/working.html",
    "unfinished_work.py",
)
_SHARED_WITH_STAFF = ("templates/office/parts/bureau-title.html",)
_LANGUAGE_NAME = "Name of this language"
_OF_DJANGO = "This field is required."
"""Django has this in French, but not in every language."""
_STRING = r'("(?:[^"\\]|\\.)*")'
_CHECKER_TEXT = re.compile(rf"\bt\(\s*{_STRING}")
_CLIENT_TEXT = re.compile(rf": \[\s*{_STRING},\s*\"")

Found = Iterator[tuple[Message, Path]]


@cache
def extract() -> Texts:
    """Return every text that voters read."""
    files = [
        path
        for path in source_files(SITE)
        if not any(fnmatch(path.relative_to(SITE).as_posix(), pattern) for pattern in STAFF_ONLY)
    ] + [SITE / name for name in _SHARED_WITH_STAFF]
    files += source_files(SCREENS / "_hosting") + source_files(SCREENS / "elections")
    files = [path for path in files if not path.is_relative_to(SCREENS / "elections" / "organiser")]
    texts = Texts()
    for message, path in (*_of_site(files), *_of_library(files), *_of_scripts()):
        texts.places.setdefault(message, []).append((path.relative_to(ROOT).as_posix(), 0))
    return texts


def _of_site(files: list[Path]) -> Found:
    yield from ((message, SITE / "languages.py") for message in (_LANGUAGE_NAME, _OF_DJANGO))
    yield _LANGUAGE_NAME, SCREENS / "_hosting/screens/page_locale.py"
    for path in files:
        yield from ((message, path) for message in messages_of(path))
    for path in sorted(SITE.glob("texts/*.en.md")):
        lines = path.read_text(encoding="utf-8").splitlines()
        yield from ((line.lstrip("# "), path) for line in lines if not re.fullmatch(r"(\[\w+\])?", line))


def _of_library(site_files: list[Path]) -> Found:
    """Yield the phrases of the functions that those files import for their sentences, and of whatever these use."""
    modules = {
        ".".join(path.relative_to(SOURCES.parent).with_suffix("").parts).removesuffix(".__init__"): path
        for path in (*SOURCES.glob("office/documents/*.py"), SOURCES / "languages.py")
    }
    trees: dict[str, tuple[dict[str, tuple[str, str]], dict[str, ast.stmt]]] = {}
    sources = {path: path.read_text(encoding="utf-8") for path in site_files if path.suffix == ".py"}
    pending = [
        (module, name)
        for path, source in sources.items()
        if path.is_relative_to(SITE) or "page_locale" in source
        for module, name in _imports(ast.parse(source)).values()
        if module != "evote.office.documents.render"
        and not name.startswith("render_")  # documents are in English and French
    ]
    seen, texts = set(), Texts()
    while pending:
        module, name = wanted = pending.pop()
        if wanted in seen or module not in modules:
            continue
        seen.add(wanted)
        if module not in trees:
            tree = ast.parse(modules[module].read_text(encoding="utf-8"))
            trees[module] = _imports(tree), _definitions(tree)
        imports, definitions = trees[module]
        if name in imports:
            pending.append(imports[name])
        for node in ast.walk(definitions[name]) if name in definitions else ():
            if isinstance(node, ast.Name):
                pending.append((module, node.id))
            for message in _phrases(node):
                texts.add(message, module, 0)
    yield "1,234.5", SOURCES / "phrases.py"
    for message, places in texts.places.items():
        yield from ((message, modules[module]) for module, _ in places)


def _imports(tree: ast.Module) -> dict[str, tuple[str, str]]:
    return {
        alias.asname or alias.name: (node.module or "", alias.name)
        for node in ast.walk(tree)
        if isinstance(node, ast.ImportFrom)
        for alias in node.names
    }


def _definitions(tree: ast.Module) -> dict[str, ast.stmt]:
    found: dict[str, ast.stmt] = {}
    for node in tree.body:
        if isinstance(node, ast.FunctionDef | ast.ClassDef):
            found[node.name] = node
        elif isinstance(node, ast.Assign | ast.AnnAssign):
            found[ast.unparse(node.targets[0] if isinstance(node, ast.Assign) else node.target)] = node
    return found


def _phrases(node: ast.AST) -> list[Message]:
    if not (isinstance(node, ast.Call) and getattr(node.func, "id", "") in ("Phrase", "Joined")):
        return []
    singulars, plurals = ([*map(literals_of, node.args), None])[:2]
    return [(one, plurals[0]) if plurals else one for one in singulars or ()]


def _of_scripts() -> Found:
    yield _LANGUAGE_NAME, CLIENT / "checker" / "languages.js"
    sources = dict.fromkeys(sorted(CLIENT.glob("checker/*.js")), _CHECKER_TEXT)
    for path, pattern in (sources | {CLIENT / "src" / "messages.js": _CLIENT_TEXT}).items():
        yield from ((json.loads(text), path) for text in pattern.findall(path.read_text(encoding="utf-8")))

# SPDX-License-Identifier: GPL-3.0-or-later
"""The French of the voting site and of the library's screens: update `django.po` and `screens.po`, and compile them.

    python scripts/make/site_catalogue.py          update and compile; print what lacks a translation
    python scripts/make/site_catalogue.py --check  change nothing; fail if a text lacks one, or a file would change

Needs Babel and Django, and none of gettext's programs.
"""

from __future__ import annotations

import ast
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from babel.messages.extract import extract_from_file
from catalogues import (
    LOCALE,
    SITE,
    SOURCES,
    Message,
    Texts,
    missing,
    mo_bytes,
    po_bytes,
    read_catalogue_file,
    updated,
)
from django.conf import settings
from django.utils.translation.template import templatize
from jinja2 import Environment
from jinja2.ext import extract_from_ast

ROOT = Path(__file__).parents[2]
SCREENS = SOURCES / "web"
CATALOGUES = {SITE: SITE / "locale/fr/LC_MESSAGES/django.po", SCREENS: LOCALE / "fr/LC_MESSAGES/screens.po"}
KEYWORDS = {"_": None, "gettext": None, "gettext_lazy": None, "ngettext": (1, 2), "ngettext_lazy": (1, 2)}
_LITERAL = r"""u?('(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*")"""
_CALL = re.compile(rf"\b(?:_|n?gettext)\({_LITERAL}(?:, *{_LITERAL})?")


def messages_of(path: Path) -> Iterator[Message]:
    """Yield the texts of a template or a module."""
    if path.suffix == ".py":
        yield from (found[1] for found in extract_from_file("python", path, KEYWORDS))
        return
    if path.is_relative_to(SCREENS):
        template = Environment(extensions=["jinja2.ext.i18n"], autoescape=True)
        template.newstyle_gettext = True  # as when it is rendered: every % is doubled
        parsed = template.parse(path.read_text(encoding="utf-8"))
        for _, _, texts in extract_from_ast(parsed, babel_style=False):
            yield texts if len(texts) > 1 else texts[0]
        return
    if not settings.configured:
        settings.configure()
    for one, more in _CALL.findall(templatize(path.read_text(encoding="utf-8"))):
        yield (ast.literal_eval(one), ast.literal_eval(more)) if more else ast.literal_eval(one)


def calls_in_f_strings(source: str) -> list[int]:
    """Return the lines that call gettext inside an f-string, where the extraction does not see it."""
    if "gettext" not in source:
        return []
    return [
        call.lineno
        for field in ast.walk(ast.parse(source))
        if isinstance(field, ast.FormattedValue)
        for call in ast.walk(field)
        if isinstance(call, ast.Call) and ast.unparse(call.func).rpartition(".")[2] in KEYWORDS
    ]


def source_files(package: Path) -> list[Path]:
    """Return the modules and templates of the site, or of the library's screens."""
    return sorted([*package.rglob("*.py"), *package.glob("**/templates/**/*.*")])


def extract(package: Path = SITE) -> Texts:
    """Return every text of the site, or of the library's screens."""
    texts = Texts()
    for path in source_files(package):
        if path.suffix == ".py":
            for line in calls_in_f_strings(path.read_text(encoding="utf-8")):
                texts.faults.append(f"{path.relative_to(ROOT)}:{line}: call gettext outside the f-string")
        for message in messages_of(path):
            texts.places.setdefault(message, []).append((path.relative_to(ROOT).as_posix(), 0))
    return texts


def update(package: Path, *, check: bool) -> bool:
    """Update one catalogue, or check it, and tell whether all is well."""
    texts, source = extract(package), CATALOGUES[package]
    catalogue = updated(read_catalogue_file(source, "fr"), texts, "fr")
    lacking = missing(catalogue, texts)
    for message in lacking:
        print(f"without a translation in {source.name}: {message!r}", file=sys.stderr)
    for fault in texts.faults:
        print(fault, file=sys.stderr)
    stale = False
    for path, data in ((source, po_bytes(catalogue)), (source.with_suffix(".mo"), mo_bytes(catalogue))):
        if path.is_file() and path.read_bytes() == data:
            continue
        if check:
            stale = True
            print(f"{path.relative_to(ROOT)} is not up to date", file=sys.stderr)
        else:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(data)
    return not (lacking or stale or texts.faults)


def main(arguments: list[str]) -> int:
    """Update the files, or check them."""
    results = [update(package, check="--check" in arguments) for package in CATALOGUES]
    return 0 if all(results) else 1


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))

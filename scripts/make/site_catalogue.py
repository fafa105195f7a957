# SPDX-License-Identifier: GPL-3.0-or-later
"""The French of the voting site: extract its texts, update `django.po`, compile `django.mo`.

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
from catalogues import Message, Texts, missing, mo_bytes, po_bytes, read_catalogue_file, updated
from django.conf import settings
from django.utils.translation.template import templatize

ROOT = Path(__file__).parents[2]
SITE = ROOT / "site" / "voting_site"
CATALOGUE = SITE / "locale" / "fr" / "LC_MESSAGES" / "django.po"
KEYWORDS = {"_": None, "gettext": None, "gettext_lazy": None, "ngettext": (1, 2), "ngettext_lazy": (1, 2)}
_LITERAL = r"""u?('(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*")"""
_CALL = re.compile(rf"\b(?:_|n?gettext)\({_LITERAL}(?:, *{_LITERAL})?")


def messages_of(path: Path) -> Iterator[Message]:
    """Yield the texts of a template or a module."""
    if path.suffix == ".py":
        yield from (found[1] for found in extract_from_file("python", path, KEYWORDS))
        return
    if not settings.configured:
        settings.configure()
    for one, more in _CALL.findall(templatize(path.read_text(encoding="utf-8"))):
        yield (ast.literal_eval(one), ast.literal_eval(more)) if more else ast.literal_eval(one)


def source_files() -> list[Path]:
    """Return the site's modules and templates."""
    return sorted([*SITE.rglob("*.py"), *(SITE / "templates").rglob("*.*")])


def extract() -> Texts:
    """Return every text of the site."""
    texts = Texts()
    for path in source_files():
        for message in messages_of(path):
            texts.places.setdefault(message, []).append((path.relative_to(ROOT).as_posix(), 0))
    return texts


def main(arguments: list[str]) -> int:
    """Update the files, or check them."""
    texts = extract()
    catalogue = updated(read_catalogue_file(CATALOGUE, "fr"), texts, "fr")
    lacking = missing(catalogue, texts)
    for message in lacking:
        print(f"without a translation: {message!r}", file=sys.stderr)
    stale = False
    for path, data in ((CATALOGUE, po_bytes(catalogue)), (CATALOGUE.with_suffix(".mo"), mo_bytes(catalogue))):
        if path.is_file() and path.read_bytes() == data:
            continue
        stale = True
        if "--check" in arguments:
            print(f"{path.relative_to(ROOT)} is not up to date", file=sys.stderr)
        else:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(data)
    return 1 if lacking or (stale and "--check" in arguments) else 0


if __name__ == "__main__":
    raise SystemExit(main(sys.argv[1:]))

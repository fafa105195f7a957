# SPDX-License-Identifier: GPL-3.0-or-later
"""Every page, title and heading of the manual that a message or a settings file names exists."""

from __future__ import annotations

import ast
import gettext
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

ROOT = Path(__file__).parents[2]
PATH = re.compile(r"docs/[\w/-]+\.md|\b[A-Z]{6,}\.md")
QUOTED = r'["“«] ?([^"“”«»]+?) ?["”»]'
HEADING = re.compile(rf"{QUOTED} (?:in|de|dans|du) (docs/[\w/-]+\.md|(?:the )?guide (?:to|du) [\w ]+)")
DESCRIBED = {
    "the guide to the standby": "docs/standby.md",
    "guide du serveur de secours": "docs/standby.md",
}


def headings(page: str) -> list[str]:
    prose = re.sub(r"(?s)```.*?```", "", (ROOT / page).read_text(encoding="utf-8"))
    return re.findall(r"(?m)^#+ (.*)", prose)


def texts_of(path: Path) -> Iterator[str]:
    """Yield a module's strings, a catalogue's translations, or the whole of another file."""
    if path.suffix == ".py":
        source = path.read_text(encoding="utf-8")
        if re.search(r"\.md\b|\bguide\b", source):
            constants = (node.value for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Constant))
            yield from (value for value in constants if isinstance(value, str))
    elif path.suffix == ".mo":
        with path.open("rb") as file:
            yield from gettext.GNUTranslations(file)._catalog.values()
    elif path.suffix in {".html", ".js", ".toml", ".txt", ".yaml"} or path.name == "Containerfile":
        yield path.read_text(encoding="utf-8")


@cache
def messages() -> list[str]:
    paths = (
        path for folder in ("src/evote", "site", "clients/js/trustee") for path in (ROOT / folder).rglob("*")
    )
    texts = (text for path in paths for text in texts_of(path))
    return [" ".join(text.split()) for text in texts if ".md" in text or "guide" in text]


def named(pattern: re.Pattern[str]) -> set:
    return {found for message in messages() for found in pattern.findall(message)}


def test_every_path_in_a_message_exists() -> None:
    paths = named(PATH)
    assert "docs/backup.md" in paths
    assert sorted(path for path in paths if not (ROOT / path).is_file()) == []


def test_every_heading_that_a_message_quotes_is_on_its_page() -> None:
    quoted = {(heading, DESCRIBED.get(page, page)) for heading, page in named(HEADING)}
    assert len(quoted) >= 5
    assert [(heading, page) for heading, page in quoted if heading not in headings(page)] == []

# SPDX-License-Identifier: GPL-3.0-or-later
"""The check of the built manual: no link is dead, and nothing is loaded from a third party."""

from __future__ import annotations

import re
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit


class Page(HTMLParser):
    """What a page leads to, what it loads, and where it can be entered."""

    def __init__(self, path: Path) -> None:
        super().__init__()
        self.links: list[str] = []
        self.loads: list[str] = []
        self.anchors = {""}
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Note the anchor and the addresses of one element."""
        given = {name: value or "" for name, value in attrs}
        self.anchors.add(given.get("id", ""))
        if "href" in given:
            (self.links if tag == "a" else self.loads).append(given["href"])
        if "src" in given:
            self.loads.append(given["src"])


def faults(site: Path) -> list[str]:
    """Return every link that leads nowhere and everything that is loaded from elsewhere."""
    pages = {path: Page(path) for path in site.rglob("*.html")}
    found = []
    for path, page in pages.items():
        for address in page.links + page.loads:
            parts = urlsplit(address)
            target = (path.parent / unquote(parts.path)).resolve() if parts.path else path
            if parts.scheme or parts.netloc:
                wrong = address in page.loads and parts.scheme != "data"
            elif target in pages:
                wrong = address in page.links and unquote(parts.fragment) not in pages[target].anchors
            else:
                wrong = not target.is_file()
            if wrong:
                found.append(f"{path.relative_to(site)}: {address}")
    for sheet in site.rglob("*.css"):
        found += re.findall(
            r"(?:url\(|@import)\s*[\"']?(?:https?:)?//[^\s)]*", sheet.read_text(encoding="utf-8")
        )
    return found

# SPDX-License-Identifier: GPL-3.0-or-later
"""Isolating right-to-left text, so that a name does not change places with the count or the name beside it.

Unicode's isolates work alike in HTML, SVG and PDF, and stay with a text that a page's script copies.
Text without a right-to-left letter is never changed.

Spec: DOC-3
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from html import escape as escape_html
from typing import Final

from markupsafe import escape

_START: Final = "\u2068"
_END: Final = "\u2069"
_LETTERS: Final = "\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\U00010800-\U00010fff\U0001e800-\U0001efff"
_LETTER: Final = re.compile(f"[{_LETTERS}]")
_WORDS: Final = f"[{_LETTERS}](?>(?>[ 0-9.'\"’\u200c\u200d-]|&#?\\w+;)*+[{_LETTERS}])*+"
_ISOLATED: Final = f"{_START}[^{_START}{_END}]*+{_END}"
_MARKUP: Final = r"<(script|style|textarea|option)\b(?s:.*?)</\1>|<[^<>]*+>"
"""Tags, and the elements whose content is code or is posted back."""


def isolated(text: str) -> str:
    """Isolate a whole title or name, which then runs in the direction of its first letter."""
    if _START in str(text) or not _LETTER.search(str(text)):
        return text
    return _START + text + _END  # markup stays markup


class Isolator:
    """Isolates within finished sentences: each of `titles` as a whole, and any other run of right-to-left words."""

    def __init__(self, titles: Iterable[str] = (), *, html: bool = False) -> None:
        known = set(filter(_LETTER.search, titles))
        if html:  # Jinja and Django write quotation marks differently
            known = {text for title in known for text in (str(escape(title)), escape_html(title))}
        # A title that only begins a longer run of words, such as an elector's name, must not divide it.
        whole = "|".join(map(re.escape, sorted(known, key=len, reverse=True)))
        wanted = f"(?:{whole})(?![ \u200c\u200d-]?[{_LETTERS}])|{_WORDS}" if known else _WORDS
        skipped = f"{_MARKUP}|{_ISOLATED}" if html else _ISOLATED
        self._pattern = re.compile(f"{skipped}|(?P<wanted>{wanted})")

    def __call__(self, text: str) -> str:
        """Return the text with its isolates."""
        if not _LETTER.search(text):
            return text
        return self._pattern.sub(lambda found: isolated(found[0]) if found["wanted"] else found[0], text)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds English in a text that should be French, whether or not it went through gettext."""

from __future__ import annotations

import re
from functools import cache
from gettext import GNUTranslations

from bs4 import BeautifulSoup

from evote.languages import CATALOGUES
from support.screens import catalogue_files

_NOT_PROSE = re.compile(r"\{[^}]*\}|%\(\w+\)s|<[^>]*>|\S*(?:[/_@=|`\d-]|\w\.\w)\S*")
"""Placeholders, tags, options, addresses and file names."""
_HEADING = re.compile(r"'[^']*' comme ")
"""A table's own heading, as a command quotes it."""


def _words(text: str) -> set[str]:
    return {word.lower() for word in re.findall(r"\w{2,}", _NOT_PROSE.sub(" ", text)) if not word.isupper()}


@cache
def _english_vocabulary() -> set[str]:
    """Return the words that some message has in English, and none in French."""
    english, french = set(), set()
    for path in (CATALOGUES / "fr/LC_MESSAGES/evote.mo", *catalogue_files("fr", ".mo")):
        with path.open("rb") as file:
            for message, translation in GNUTranslations(file)._catalog.items():
                english |= _words(message if isinstance(message, str) else message[0])
                french |= _words(translation)
    return english - french


def english_words(text: str) -> set[str]:
    return _words(_HEADING.sub(" ", text)) & _english_vocabulary()


def english_on_page(html: str) -> set[str]:
    """Return a page's English words, except those that it marks as English."""
    page = BeautifulSoup(html, "html.parser")
    for element in page.select("script, style, code, pre, body [lang=en]"):
        element.extract()
    return english_words(page.get_text(" "))

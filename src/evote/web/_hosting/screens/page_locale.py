# SPDX-License-Identifier: GPL-3.0-or-later
"""The language and time zone of the page or message that is being written, and the screens' own translations.

Spec: LNG-4
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from functools import cache
from gettext import NullTranslations, translation
from typing import Final, Protocol
from zoneinfo import ZoneInfo

from markupsafe import Markup

from evote.languages import CATALOGUES, Language, translate
from evote.office.documents.text_direction import isolated
from evote.phrases import Phrase
from evote.storage.files import is_file, paths_in

DOMAIN: Final = "screens"


class PageLocale(Protocol):
    """How a page is to be written."""

    @property
    def language(self) -> str:
        """The reader's language."""

    @property
    def zone(self) -> ZoneInfo:
        """The election's time zone."""

    @property
    def title_language(self) -> str:
        """The language of the election's titles and names, which are not translated."""


@dataclass(frozen=True)
class FixedLocale:
    """A `PageLocale` whose values are known beforehand."""

    language: str
    zone: ZoneInfo
    title_language: str


_active: Final[ContextVar[PageLocale | None]] = ContextVar("page locale", default=None)
_default: PageLocale = FixedLocale("en", ZoneInfo("UTC"), "en")


def set_default_locale(locale: PageLocale) -> None:
    """Choose what holds outside `using_locale`. The site passes on Django's active language and zone in this way."""
    global _default  # noqa: PLW0603 - once, when the process starts
    _default = locale


@contextmanager
def using_locale(locale: PageLocale) -> Iterator[None]:
    """Write in a locale during the block, in this thread."""
    token = _active.set(locale)
    try:
        yield
    finally:
        _active.reset(token)


def _locale() -> PageLocale:
    return _active.get() or _default


def active_language() -> str:
    """Return the language of the page or message that is being written."""
    return _locale().language


def language() -> Language:
    """Return the language of staff pages and documents: "fr", or "en" for a reader of any other."""
    return "fr" if active_language() == "fr" else "en"


def active_zone() -> ZoneInfo:
    """Return the time zone in which times are written."""
    return _locale().zone


@cache
def _catalogue(code: str) -> NullTranslations:
    return translation(DOMAIN, CATALOGUES, [code], fallback=True)


def gettext(message: str) -> str:
    """Return a text of the screens in the active language."""
    return _catalogue(active_language()).gettext(message)


def ngettext(singular: str, plural: str, number: int) -> str:
    """Return the form of a text of the screens that goes with a number, in the active language."""
    return _catalogue(active_language()).ngettext(singular, plural, number)


def translated(text: Phrase | str) -> str:
    """Return a phrase of the library in the active language."""
    return translate(active_language(), text)


@cache
def screen_languages() -> dict[str, str]:
    """Return every language in which the screens exist: its code -> its own name."""
    found = {"en": "English", "fr": "Français"}
    name_message = "Name of this language"
    for folder in paths_in(CATALOGUES):
        if folder.name not in found and is_file(folder / "LC_MESSAGES" / f"{DOMAIN}.mo"):
            found[folder.name] = _catalogue(folder.name).gettext(name_message)
    return found


def as_written(title: str) -> str:
    """Isolate an untranslated title, and name its language for screen readers if that is not the page's."""
    title = isolated(title)
    written_in = _locale().title_language
    if not title or written_in == active_language():
        return title
    return Markup('<span lang="{}">{}</span>').format(written_in, title)

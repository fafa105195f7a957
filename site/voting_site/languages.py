# SPDX-License-Identifier: GPL-3.0-or-later
"""The languages of voters' pages and messages: which exist, which a vote offers, and which one a reader gets.

Staff read Django's `LANGUAGES`, French and English. Any other catalogue holds only what voters read.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from functools import cache
from gettext import GNUTranslations
from pathlib import Path
from typing import Final

from django.conf import settings
from django.conf.locale import LANG_INFO
from django.utils.translation import get_language, get_language_info, gettext, override
from django.utils.translation.trans_real import parse_accept_lang_header

from evote._core.encoding.text_decoding import plain_words
from voting_site.votes import Vote, current_vote

LANGUAGE_HEADINGS: Final = ("language", "langue", "sprache", "idioma", "lingua", "taal")


def further_languages() -> dict[str, str]:
    """Return each installed language that only voters read: its code -> its own name."""
    return _installed(tuple(settings.LOCALE_PATHS))


@cache
def _installed(folders: tuple[Path, ...]) -> dict[str, str]:
    found = {}
    for path in (path for folder in folders for path in sorted(folder.glob("*/LC_MESSAGES/django.mo"))):
        if (code := path.parents[1].name) not in staff_languages():
            with path.open("rb") as file:
                name_message = "Name of this language"
                found[code] = GNUTranslations(file).gettext(name_message)
    return found


def staff_languages() -> dict[str, str]:
    """Return the languages in which every page exists."""
    return dict(settings.LANGUAGES)


def all_languages() -> dict[str, str]:
    """Return every installed language."""
    return staff_languages() | further_languages()


def offered_languages(vote: Vote | None = None) -> dict[str, str]:
    """Return the languages that a vote offers, by default the current vote."""
    chosen = (vote or current_vote()).languages
    if chosen is None:
        chosen = settings.VOTER_LANGUAGES
    return staff_languages() | {code: name for code, name in further_languages().items() if code in chosen}


def preferred_language(offered: Iterable[str], cookies: Mapping[str, str], accept_language: str) -> str:
    """Return the language chosen with the switch, or else the browser's best one, among those offered."""
    wishes = [tag.partition("-")[0] for tag, weight in parse_accept_lang_header(accept_language) if weight]
    chosen = cookies.get(settings.LANGUAGE_COOKIE_NAME, "")
    return next((code for code in (chosen, *wishes) if code in offered), settings.LANGUAGE_CODE)


def if_offered(code: str) -> str:
    """Return a language's code if the current vote offers it, and otherwise an empty string."""
    return code if code and code in offered_languages() else ""


def preferring(code: str) -> AbstractContextManager[None]:
    """Write in a voter's language from the roll if it is offered, and otherwise in the active one."""
    return override(if_offered(code) or get_language())


def language_column(headings: Sequence[str]) -> int | None:
    """Return the place of a table's column of languages, if it has one."""
    return next((place for place, text in enumerate(headings) if _plain(text) in LANGUAGE_HEADINGS), None)


def read_language(cell: str) -> str:
    """Return the code for a cell such as «de», «de-AT», «Deutsch», «German» or «allemand»; empty if it is unknown."""
    if not (words := plain_words(cell.replace("_", " "))):
        return ""
    return _codes_by_name(tuple(all_languages().items())).get(words[0], "")


@cache
def _codes_by_name(languages: tuple[tuple[str, str], ...]) -> dict[str, str]:
    found: dict[str, str] = {}
    with override("fr"):
        for code, own in languages:
            english = get_language_info(code)["name"] if code in LANG_INFO else code
            found |= dict.fromkeys(map(_plain, (code, own, english, gettext(english))), code)
    return found


def _plain(text: str) -> str:
    return " ".join(plain_words(text))

# SPDX-License-Identifier: GPL-3.0-or-later
"""Translatable messages.

Template and values are kept apart until display, so each reader gets their own language. `str` gives English.

Spec: LNG-1
"""

from __future__ import annotations

import re
import shlex
import sys
from collections.abc import Callable, Iterable, Mapping
from datetime import UTC, datetime
from gettext import NullTranslations
from typing import Final, LiteralString

ENGLISH: Final = NullTranslations()
_COMMAND: Final = re.compile(r"\bevote(?: (?:[\w.-]+|\{\w+\}))+")
_FRENCH_ELISION: Final = re.compile(r"\b([dD]|qu)e (\{(\w+)\})")
# The Y of Yves is a vowel, and that of Yann is not. Spelling does not tell whether an H is mute.
_FRENCH_VOWEL: Final = re.compile(r"[AÀÂÆEÉÈÊIÎOÔŒU]|Y[^\Waeiouéèy]")
_COLON_AFTER_VALUE: Final = re.compile(r"(\{(\w+)\})\s?:")
_PATH: Final = re.compile(r"\{(directory|folder|path|record|file|url)\}")


class Phrase:
    """A translatable message.

    Args:
        template: English, with `{name}` for each value; must be a literal so that it can be extracted.
        plural: The plural template, if there is one.
        number: Selects singular or plural, and fills `{number}`.
        values: Phrases, errors and numbers are rendered in the reader's language. Only an error's message is kept.

    Spec: LNG-1
    """

    def __init__(
        self, template: LiteralString, plural: LiteralString = "", number: int = 1, /, **values: object
    ) -> None:
        self.template = template
        self.plural = plural
        self.number = number
        self.values = {name: _picklable(value) for name, value in values.items()}

    def filled(self, **values: object) -> Phrase:
        """Return a copy of the message with other values for these placeholders; the rest keep theirs."""
        return Phrase(self.template, self.plural, self.number, **self.values | values)

    def reworded(self, change: Callable[[str, str], str]) -> Phrase:
        """Return a copy in which each string value, also in nested phrases, becomes `change(name, value)`.

        A message that contains an `evote` command is unchanged, so that the command can still be copied.
        """
        if _COMMAND.search(self.template):
            return self
        return self.filled(**{name: _reworded(name, value, change) for name, value in self.values.items()})

    def render(self, translations: NullTranslations = ENGLISH) -> str:
        """Return the message translated by a gettext catalogue, with its placeholders filled in."""
        if not self.template:
            return ""  # gettext would return the catalogue's header
        if self.plural:
            chosen = translations.ngettext(self.template, self.plural, self.number)
            values = {"number": self.number, **self.values}
        else:
            chosen, values = translations.gettext(self.template), self.values
        if not values:
            return chosen
        filling = {name: _rendered(value, translations) for name, value in values.items()}
        if translations.info().get("language") == "fr":  # other languages have a «de» too
            chosen = _with_french_elision(chosen, filling)
        chosen = _without_double_colons(chosen, filling)
        return _with_quoted_paths(chosen, filling).format(**filling)

    def __str__(self) -> str:
        return self.render()

    def __bool__(self) -> bool:
        return bool(str(self))

    def __repr__(self) -> str:
        return f"Phrase({str(self)!r})"


def _with_french_elision(template: str, values: Mapping[str, object]) -> str:
    """Write the French «de» and «que» as «d’» and «qu’» before a name that begins with a vowel."""

    def elide(match: re.Match[str]) -> str:
        return f"{match[1]}’{match[2]}" if _FRENCH_VOWEL.match(str(values[match[3]])) else match[0]

    return _FRENCH_ELISION.sub(elide, template)


def _without_double_colons(template: str, values: Mapping[str, object]) -> str:
    """Drop the template's colon after a value that ends in one, such as the title "Treasurer:"."""

    def single(match: re.Match[str]) -> str:
        return match[1] if str(values[match[2]]).endswith(":") else match[0]

    return _COLON_AFTER_VALUE.sub(single, template)


def quote_argument(text: str) -> str:
    """Quote one argument of a command for this system's shell; on Windows, for both cmd and PowerShell."""
    if sys.platform == "win32":
        # No escaping is needed: a Windows file name cannot contain a double quote.
        return text if re.fullmatch(r"[\w.:/\\-]+", text) else f'"{text}"'
    return shlex.quote(text)


def _with_quoted_paths(template: str, values: Mapping[str, object]) -> str:
    """Fill in the path placeholders of every `evote` command in a message template, quoted for the shell.

    Spec: ANS-6
    """

    def quoted(match: re.Match[str]) -> str:
        path = str(values[match[1]])
        word = quote_argument(f"./{path}" if path.startswith("-") else path)
        return word.replace("{", "{{").replace("}", "}}")

    return _COMMAND.sub(lambda command: _PATH.sub(quoted, command[0]), template)


def utc(seconds: float) -> str:
    """Format POSIX seconds in UTC."""
    return f"{datetime.fromtimestamp(seconds, tz=UTC):%Y-%m-%d %H:%M} UTC"


class Joined(Phrase):
    """A phrase that joins several parts with a translatable separator; it is empty without parts."""

    def __init__(self, separator: LiteralString, parts: Iterable[object]) -> None:
        super().__init__("")
        self._separator = separator
        self._parts = tuple(map(_picklable, parts))

    def reworded(self, change: Callable[[str, str], str]) -> Phrase:
        """Return a copy of the joined phrase in which `change` has rewritten each string part or placeholder value."""
        return Joined(self._separator, (_reworded("", part, change) for part in self._parts))

    @property
    def parts(self) -> tuple[object, ...]:
        """What is joined, for a page that lists it."""
        return self._parts

    def map_parts(self, change: Callable[[object], object]) -> Phrase:
        """Return a copy in which `change` has replaced each part."""
        return Joined(self._separator, map(change, self._parts))

    def render(self, translations: NullTranslations = ENGLISH) -> str:
        """Translate the parts of this phrase and its separator, and join them into one string."""
        separator = Phrase(self._separator).render(translations)
        return separator.join(str(_rendered(part, translations)) for part in self._parts)


class Sentence(Phrase):
    """A phrase that is shown on its own, and so gets a capital and a full stop in whatever language."""

    def __init__(self, phrase: Phrase) -> None:
        super().__init__("")
        self._phrase = phrase

    def reworded(self, change: Callable[[str, str], str]) -> Phrase:
        """Return a copy of the sentence in which `change` has rewritten each placeholder's value."""
        return Sentence(self._phrase.reworded(change))

    def render(self, translations: NullTranslations = ENGLISH) -> str:
        """Translate the phrase, and complete it."""
        words = self._phrase.render(translations)
        words = words[:1].upper() + words[1:]
        return words if words.endswith((".", "?")) else f"{words}."


def _reworded(name: str, value: object, change: Callable[[str, str], str]) -> object:
    """Apply `change` to a placeholder's value if it is a string, or recursively if a phrase; keep other values."""
    if isinstance(value, Phrase):
        return value.reworded(change)
    return change(name, value) if isinstance(value, str) else value


def _picklable(value: object) -> object:
    """Make a placeholder's value safe to pass between processes, by replacing an error with its message."""
    phrase = getattr(value, "phrase", None)
    if isinstance(phrase, Phrase):
        return phrase
    return str(value) if isinstance(value, BaseException) else value


class Translated(Phrase):
    """A message that is already in English and French."""

    def __init__(self, english: str, french: str) -> None:
        super().__init__("")
        self._english, self._french = english, french

    def reworded(self, change: Callable[[str, str], str]) -> Phrase:  # noqa: ARG002
        """Return the message itself, since it has no values left to change."""
        return self

    def render(self, translations: NullTranslations = ENGLISH) -> str:
        """Return the French for a French reader, and the English for any other."""
        return self._french if translations.info().get("language") == "fr" else self._english

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Translated) and vars(self) == vars(other)

    def __hash__(self) -> int:
        return hash(self._english)


class _LocalisedNumber:
    """A number formatted with a language's separators."""

    def __init__(self, number: float, translations: NullTranslations) -> None:
        self._number = number
        self._example = translations.gettext("1,234.5")

    def __format__(self, specification: str) -> str:
        thousands, decimal = self._example[1], self._example[-2]
        return format(self._number, specification).translate({ord(","): thousands, ord("."): decimal})

    def __repr__(self) -> str:
        return format(self)


def _rendered(value: object, translations: NullTranslations) -> object:
    """Prepare a placeholder's value for `str.format`: translate a phrase, localise a number."""
    if isinstance(value, Phrase):
        return value.render(translations)
    if isinstance(value, int | float) and not isinstance(value, bool) and translations is not ENGLISH:
        return _LocalisedNumber(value, translations)
    return value


def printable_prose(text: str) -> str:
    """Like `printable`, but show the no-break spaces of French punctuation as spaces."""
    return printable(text.replace("\xa0", " ").replace("\u202f", " "))


def printable(path: object) -> str:
    """Return a path as text that any terminal can show, whatever bytes the name holds."""
    try:
        data = str(path).encode("utf-8", "surrogateescape")  # whatever the locale is
    except UnicodeEncodeError:
        data = str(path).encode("utf-8", "surrogatepass")
    text = data.decode("utf-8", "backslashreplace")
    return "".join(character if character.isprintable() else f"\\x{ord(character):02x}" for character in text)

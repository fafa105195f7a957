# SPDX-License-Identifier: GPL-3.0-or-later
"""Decoding hand-edited text files of unknown encoding, and normalising names for comparison.

ANS-6: Text that people write is read as UTF-8, UTF-16, UTF-32 or Windows-1252. Any other encoding is a guess. For a
table, a person confirms it or names another. Where nobody can, as for codes, keys and settings, the file is refused.

Spec: ANS-6
"""

from __future__ import annotations

import codecs
import re
import unicodedata
from itertools import filterfalse
from typing import Final, NamedTuple

from evote._core.encoding.allowed_characters import without_joiners
from evote.errors import ParameterError

CODE_PAGES: Final = (
    "cp1252", "cp1250", "cp1251", "cp1253", "cp1254", "cp850", "cp852", "mac-roman", "mac-latin2",
)  # fmt: skip
"""The eight-bit encodings in which spreadsheets save European text. With more, chardet is wrong more often."""
_UNICODE: Final = ("ascii", "utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32")
# Python also has codecs that are no character set, such as "punycode" and "hex".
_CHARACTER_SET: Final = re.compile(r"ascii|utf-(8|16|32)|cp\d|iso8859|mac-|koi8|shift_jis|euc_|gb|big5")
_UTF8_ACCENT: Final = re.compile(
    rb"[\xc3-\xc5](?<![\x80-\xff].)[\x80-\xbf](?>[\xc3-\xc5][\x80-\xbf])*+(?![\x80-\xff])"
)
"""A Latin letter in UTF-8, which a code page would show as in «SÃ©bastien»."""
_ASCII_WORD: Final = re.compile("[0-9a-zA-Z]+")
# Before Unicode 5.1, Malayalam wrote a chillu letter as consonant, virama and joiner. No title may end a word with a
# joiner (ENC-4), so there the equal letter takes its place.
_CHILLUS: Final = dict(zip("ണനരറലളക", "ൺൻർർൽൾൿ", strict=True))
_WITHOUT_CHILLUS: Final = str.maketrans("ൺൻർൽൾൿ", "ണനരലളക")  # as a roll has the older spelling
_FINAL_CHILLU: Final = re.compile(f"([{''.join(_CHILLUS)}])\u0d4d\u200d(?![\u0d00-\u0d7f])")
_INVISIBLE: Final = re.compile("[\u00ad\u061c\u200b\u200e\u200f\u202a-\u202d\u2060\u2066-\u2069\ufeff]")


class Decoded(NamedTuple):
    """A file's text, without a byte order mark and with Unix line endings.

    Attributes:
        encoding: Python's name for the encoding in which it was read.
        is_guess: Whether a person must confirm that encoding: nobody named it, and it is not Unicode or Windows-1252.
    """

    text: str
    encoding: str
    is_guess: bool


def decode(data: bytes, named: str = "") -> Decoded:
    """Decode a file that a person brought, in the encoding that they `named`, or else the one that chardet finds.

    A file in Unicode is read as such whatever code page is named, since it may have been saved again meanwhile.

    Raises:
        UnicodeDecodeError: The file is no text, mixes two encodings, or is not in the named encoding.
        LookupError: No encoding has that name.
    """
    encoding = named and encoding_name(named)
    if not encoding.startswith("utf"):
        import chardet  # only now: voting and verifying do without it

        # By default it reads only the start, and misses an accent further down.
        found = chardet.detect(
            data, max_bytes=len(data) or 1, no_match_encoding=None, include_encodings=_UNICODE + CODE_PAGES
        )["encoding"]
        if not named or (found and encoding_name(found) in _UNICODE):
            encoding = encoding_name(found or "utf-8")  # without an answer, decoding says where the fault is
    if not named and encoding in CODE_PAGES and _UTF8_ACCENT.search(data):
        data.decode()  # raises: no single encoding is right for a file that was pasted together from two
    text = data.decode(encoding).lstrip("\ufeff").removesuffix("\x1a")  # DOS end-of-file mark
    text = text.replace("\r\r\n", "\n").replace("\r\n", "\n").replace("\r", "\n")
    return Decoded(text, encoding, is_guess=not named and encoding not in (*_UNICODE, "cp1252"))


def encoding_name(typed: str) -> str:
    """Return Python's name for an encoding, such as "cp1250" for "Windows-1250"; raise `LookupError` if it has none."""
    name = codecs.lookup(typed.strip()).name if typed.isprintable() else ""
    if not _CHARACTER_SET.match(name):
        raise LookupError(typed)
    return name


def decode_text(data: bytes) -> str:
    """Return the text of a file whose encoding nobody can confirm, such as a key or settings.

    Raises:
        UnicodeDecodeError: The file is no text, or its encoding is a guess.
    """
    text, _encoding, is_guess = decode(data)
    if is_guess:
        start = next((place for place, char in enumerate(text) if not char.isascii()), 0)
        raise UnicodeDecodeError("utf-8", data, start, start + 1, "save the file as UTF-8")
    return text


def decode_text_file(data: bytes, name: str, check: str) -> str:
    """Decode the bytes of an untrusted text file; raise ParameterError if its encoding is a guess.

    The error names the file `name` and cites the specification's rule `check`.
    """
    try:
        return decode_text(data)
    except UnicodeDecodeError as error:
        raise ParameterError(
            "{path} is not UTF-8 text (line {line}); save it as UTF-8 in your editor.",
            path=name,
            line=data.count(b"\n", 0, error.start) + 1,
            check=check,
        ) from None


def strip_invisible_marks(text: str) -> str:
    """Normalise a text: compose accents, and remove the invisible characters left by copying and pasting."""
    if text.isascii():
        return text
    text = _FINAL_CHILLU.sub(lambda found: _CHILLUS[found[1]], _INVISIBLE.sub("", text))
    return unicodedata.normalize("NFC", text)


def plain_words(text: str) -> list[str]:
    """Return the words of a text in lower case and without accents, for comparing typed input."""
    return re.findall(r"[^\W_]+", _fold(text))


def name_key(name: str) -> tuple[str, ...]:
    """Return a key for comparing people's names that ignores case, accents, punctuation and word order."""
    if (folded := _fold(name)).isascii():
        return tuple(sorted(_ASCII_WORD.findall(folded)))
    # Unlike `plain_words`, keep vowel signs (category M): they distinguish names in Indic scripts.
    letters = (
        ch if ch.isalnum() or unicodedata.category(ch)[0] == "M" else " "
        for ch in folded.translate(_WITHOUT_CHILLUS)
    )
    return tuple(sorted("".join(letters).split()))


def _fold(text: str) -> str:
    """Lower-case a text, expand ligatures, and remove accents and invisible marks."""
    if text.isascii():
        return text.lower()
    # Signs such as № and ™ expand to capitals, so the case is lowered once more.
    lower = unicodedata.normalize("NFKD", strip_invisible_marks(without_joiners(text)).casefold()).casefold()
    return "".join(filterfalse(unicodedata.combining, lower)).replace("œ", "oe").replace("æ", "ae")

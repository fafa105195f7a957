# SPDX-License-Identifier: GPL-3.0-or-later
"""Decoding a table's text, and asking about an encoding that was guessed.

Spec: ANS-6, BOX-24
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from typing import Final

from evote._core.encoding.text_decoding import CODE_PAGES, Decoded, decode
from evote.notices import plain_notice
from evote.phrases import Phrase, printable
from evote.storage.tables.formats.sheet import Unreadable
from evote.storage.tables.open_questions import OpenQuestion

_USUAL_SIGNS: Final = frozenset("áàâãäçéèêëíîïñóôöúùûüÿœßºª«»“”‘’–—…°€")
"""Those of French, German, Spanish and Portuguese. The others mostly come from misreading, as in «Vìra Køížová»."""
_ASCII: Final = bytes(range(128))
_WORD_END: Final = re.compile(r"[^\w\x80-\U0010ffff]")
"""Only ASCII ends a word, since a wrong reading turns letters into signs."""
_NAMES_SHOWN: Final = 3
_MAX_LENGTH: Final = 60
_MAX_SAMPLES: Final = 1000


def decode_table(data: bytes, named: str) -> Decoded:
    """Decode a table as `decode` does; raise `Unreadable` if that fails."""
    try:
        return decode(data, named)
    except LookupError:
        raise Unreadable(
            Phrase("{name!r} is no encoding; name one such as cp1252 or cp1250", name=named[:_MAX_LENGTH])
        ) from None
    except UnicodeDecodeError as error:
        line = error.object.count(b"\n", 0, error.start) + 1
        if named:
            reason = Phrase("line {line}: not {encoding}; name another encoding", line=line, encoding=named)
        else:
            reason = Phrase("line {line}: not UTF-8; in the spreadsheet, save it as 'CSV UTF-8'", line=line)
        raise Unreadable(reason) from None


def accept_windows_1252(text: str) -> bool:
    """Tell whether a file that was read as Windows-1252 needs no question; if so, show its accents in a notice."""
    signs = {
        sign for sign in text.encode("cp1252").translate(None, _ASCII).decode("cp1252") if sign.isprintable()
    }
    if any(sign.isalnum() and sign.lower() not in _USUAL_SIGNS for sign in signs):
        return False
    plain_notice(read_as_windows_1252(" ".join(sorted(signs))))
    return True


def read_as_windows_1252(accents: str) -> Phrase:
    """Show some accents of a file that was read so without a question."""
    return Phrase(
        "The file was read as {encoding}, with these accents: {signs}. If they are wrong, save it as "
        "'CSV UTF-8' and load it again.",
        encoding="Windows-1252",
        signs=accents,
    )


def question_on_guess(
    guess: Decoded, rows: Iterable[list[str]], name_places: Collection[int], above: Iterable[str]
) -> OpenQuestion:
    """Ask whether a guessed encoding is right, by three names with accents, or else by other cells.

    The lines `above` the rows, such as the headings, may have the only accents.
    """
    names: dict[frozenset[str], str] = {}
    others: dict[frozenset[str], str] = {}
    for cells in rows:
        _add_sample(names, " ".join(cell for place, cell in enumerate(cells) if place in name_places))
        if not names:
            for cell in cells:
                _add_sample(others, cell)
    for line in above:
        _add_sample(others, line)
    return OpenQuestion(
        "encoding",
        Phrase("The file does not say how its accents are encoded."),
        Phrase(
            "Save it as 'CSV UTF-8', or name its encoding in evote.office.TableReader, as in encoding=\"cp1252\"."
        ),
        Phrase(
            "Save it as 'CSV UTF-8', or name its encoding with --encoding. A terminal shows the spellings."
        ),
        spellings=_spellings(guess, _most_telling(names or others)),
    )


def _spellings(guess: Decoded, samples: Sequence[str]) -> dict[str, str]:
    """Return the samples in each different reading of the whole file, the guess first.

    People know names, not encodings. Where the samples do not tell two readings apart, a word that does is added.
    """

    def reread(text: str, encoding: str) -> str:
        return text.encode(guess.encoding).decode(encoding)

    def shown(texts: Sequence[str]) -> dict[str, str]:
        return {page: _shown(reread(text, page) for text in texts) for page in readings.values()}

    signs = "".join(sorted(sign for sign in set(guess.text) if not sign.isascii()))
    readings = {signs: guess.encoding}
    for encoding in CODE_PAGES:
        with suppress(UnicodeError):
            readings.setdefault(reread(signs, encoding), encoding)
    for sign in signs:
        more = [*samples, _word_with(sign, guess.text)]
        if len(set(shown(more).values())) > len(set(shown(samples).values())):
            samples = more
    return shown(samples)


def _word_with(sign: str, text: str) -> str:
    place, reach = text.index(sign), _MAX_LENGTH // 2
    before, after = text[max(0, place - reach) : place], text[place + 1 : place + reach]
    return _WORD_END.split(before)[-1] + sign + _WORD_END.split(after)[0]


def _shown(samples: Iterable[str]) -> str:
    return printable(", ".join(" ".join(sample.split()) for sample in samples))


def _add_sample(samples: dict[frozenset[str], str], text: str) -> None:
    """Keep a few texts for each set of accents."""
    if text.isascii() or len(samples) >= _MAX_SAMPLES:
        return
    first = next(place for place, char in enumerate(text) if not char.isascii())
    shown = text[max(0, first - _MAX_LENGTH // 2) :][:_MAX_LENGTH]
    accents = frozenset(char for char in shown if not char.isascii())
    # The first texts are all kept, so that a file with one accent still shows three names.
    samples.setdefault(accents | {shown} if len(samples) < _NAMES_SHOWN else accents, shown)


def _most_telling(samples: dict[frozenset[str], str]) -> list[str]:
    """Choose the texts that show the most different accents, since code pages agree on many of them."""
    left, shown, seen = list(dict.fromkeys(samples.values())), list[str](), set(_ASCII.decode())
    while left and len(shown) < _NAMES_SHOWN:
        left.remove(best := max(left, key=lambda text: len(set(text) - seen)))
        seen.update(best)
        shown.append(best)
    return shown

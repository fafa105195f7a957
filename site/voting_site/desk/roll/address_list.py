# SPDX-License-Identifier: GPL-3.0-or-later
"""Splits pasted text into names and email addresses, and tells such a list from a spreadsheet's cells.

`email.utils.getaddresses` is not given whole lines: it drops or repairs what it does not understand, and here every
such part must be reported. It only reads the names that mail programs quote.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from email.utils import getaddresses
from itertools import groupby, islice
from typing import Final, NamedTuple

from evote.frontend.tables import EMAIL, LAST_NAME, PHONE, ROLL_COLUMNS, Header
from evote.frontend.text import plain_words, strip_invisible_marks

_LONGEST: Final = 400  # more than any name or address that is accepted
_SAMPLE_LINES: Final = 100
_LINE_END: Final = re.compile(r"\r\n?|\n")
_SPACE: Final = re.compile(r"[^\S\t]")
_MAILTO: Final = re.compile(r"(?i)\bmailto:")
_LABEL: Final = re.compile(r"(?i)^ *+(?:(?:to|cc|bcc|cci|à|a|pour) ?:|[-–*•·] |[0-9]{1,4}[.)] )")
_TOKEN: Final = re.compile(r'"(?:[^"\\]|\\.){0,200}+"|<[^<>,;]{0,300}+>|[,;\t]| +|[^ ,;\t<>"]+|.')
_SEPARATOR: Final = re.compile("[,;\t]")
_BRACKETS: Final = ("<>", "()", "[]", '""', "''", "“”")
_OUTLOOK_LINK: Final = re.compile(r"<([^<> ]{1,254}+)<\1>>")
_PUNCTUATION: Final = " ,;\t:-–—"
_LIKE_DOMAIN: Final = re.compile(r"\w\.[a-z]{2,}\b")


class Entry(NamedTuple):
    """One person of a list. What is not understood is given whole as the `address`, which is then invalid."""

    line: int
    name: str
    address: str


def clean_lines(text: str) -> list[str]:
    """Return the lines of a text box, with plain spaces and without `mailto:` or invisible marks."""
    return [_MAILTO.sub("", strip_invisible_marks(_SPACE.sub(" ", line))) for line in _LINE_END.split(text)]


def is_table(lines: Sequence[str]) -> bool:
    """Tell whether lines have columns that say more than one name and one address."""
    sample = [line[: 10 * _LONGEST] for line in islice(filter(str.strip, lines), _SAMPLE_LINES)]
    for line in sample[:5]:  # a title may stand above the headings
        if "@" not in line and not _is_list_heading(line):
            header = Header(1, _cells(line), [*ROLL_COLUMNS, EMAIL, PHONE])
            if len(header.headings) > 1 and len(header.positions) >= (1 if "\t" in line else 2):
                return True
    return 2 * sum(map(_has_more_columns, sample)) >= len(sample) > 0


def _cells(line: str) -> list[str]:
    return [cell.strip() for cell in _SEPARATOR.split(line) if cell.strip()]


def _is_list_heading(line: str) -> bool:
    """Tell whether a line only has the headings of addresses and, perhaps, of names."""
    if "@" in line or len(line) > _LONGEST or _LIKE_DOMAIN.search(line):
        return False
    header = Header(1, _cells(line), [LAST_NAME, EMAIL])
    return "email" in header.positions and not header.unread


def _has_more_columns(line: str) -> bool:
    cells = _cells(line)
    if "\t" not in line and ("<" in line or line.count("@") != 1):
        return False
    others = [cell for cell in cells if "@" not in cell and not _LIKE_DOMAIN.search(cell)]
    if len(cells) > 1 and any(character.isdigit() for cell in others for character in cell):
        return True
    columns = [cell for cell in re.split("[\t;]", line) if cell.strip() and "@" not in cell]
    return len(columns) > 1 or len(others) > 2


def read_list(lines: Sequence[str]) -> Iterator[Entry]:
    """Yield everybody in the lines of `clean_lines`. Only punctuation and a heading give no entry."""
    is_first = True
    for number, line in enumerate(lines, 1):
        if not line.strip():
            continue
        if not (is_first and _is_list_heading(line)):
            for tokens in _recipients(_tokens(_LABEL.sub("", line))):
                name, address = _name_and_address(tokens)
                yield Entry(number, name[:_LONGEST], address[:_LONGEST])
        is_first = False


def _tokens(line: str) -> list[str]:
    """Split a line into quoted names, addresses, words and separators."""
    tokens: list[str] = []
    for token in _TOKEN.findall(_OUTLOOK_LINK.sub(r"<\1>", line)):
        # For somebody without a name, mail programs write «ada@example.org <ada@example.org>».
        if token[0] == "<" and "@" in token:
            last = len(tokens) - 1 - (bool(tokens) and tokens[-1][0] == " ")
            if last >= 0 and _is_placeholder(tokens[last], token):
                del tokens[last:]
        tokens.append(token)
    return tokens


def _is_placeholder(name: str, address: str) -> bool:
    """Tell whether what stands before an address in angle brackets is an address in the place of a name."""
    is_quoted_address = name[0] == '"' and name.count("@") == 1 and not re.search("[ ,;\t]", name)
    return (is_quoted_address and "<" not in name) or _unwrapped(name).lower() == _unwrapped(address).lower()


def _unwrapped(token: str) -> str:
    for opening, closing in (*_BRACKETS, "''"):
        if len(token) > 1 and token[0] == opening and token[-1] == closing:
            token = token[1:-1].strip()
    return token


def _is_address(token: str) -> bool:
    """Tell whether a token stands for an address, even a mistyped one."""
    if token[0] == '"':
        return "@" in token and not re.search("[ ,;\t<]", token)
    return "@" in token or (token[0] == "<" and len(token) > 1)


def _recipients(tokens: list[str], separators: str = ";\t,") -> Iterator[list[str]]:
    """Split tokens into one run for each person. Where semicolons separate people, a comma may be part of a name."""
    addresses = [place for place, token in enumerate(tokens) if _is_address(token)]
    # In «Bo Roy; Cy Roy <cy@example.org>», the first has no address.
    is_one = len(addresses) == 1 and not (";" in tokens and tokens[addresses[0]][0] == "<")
    if is_one or not addresses:
        if "".join(tokens).strip(" ,;\t"):
            yield tokens
    elif separators:
        for is_separator, run in groupby(tokens, key=separators[0].__eq__):
            if not is_separator:
                yield from _recipients(list(run), separators[1:])
    else:
        ends = [place + 1 for place in addresses]
        for start, end in zip([0, *ends], [*ends, len(tokens)], strict=True):
            yield from _recipients(tokens[start:end], "")


def _name_and_address(tokens: list[str]) -> tuple[str, str]:
    whole = " ".join("".join(tokens).strip(" ,;\t").split())
    place = next((place for place, token in enumerate(tokens) if _is_address(token)), None)
    if place is None:
        return "", whole
    address = _unwrapped(tokens[place]) or tokens[place]
    before, after = "".join(tokens[:place]), "".join(tokens[place + 1 :])
    names = [name for side in (before, after) if (name := side.strip(_PUNCTUATION))]
    if not names:
        return "", address
    is_delimited = address != tokens[place]
    if len(names) > 1 or _hides_address(tokens, place, is_delimited=is_delimited):
        return "", whole
    if not is_delimited and _may_be_cut(before, address, after):
        return "", whole
    return _plain_name(names[0][:_LONGEST].replace(f"({address})", "") or address), address


def _hides_address(tokens: list[str], place: int, *, is_delimited: bool) -> bool:
    """Tell whether what would be the name holds somebody else's address, perhaps without its @."""
    start = place
    while is_delimited and start and not _SEPARATOR.fullmatch(tokens[start - 1]):
        start -= 1  # as in «ada.roy <ada@example.org>»
    if "@" in "".join(tokens[start:place]).replace(f"({_unwrapped(tokens[place])})", ""):
        return True
    return any(_LIKE_DOMAIN.search(token) or "@" in token for token in tokens[:start] + tokens[place + 1 :])


def _may_be_cut(before: str, address: str, after: str) -> bool:
    """Tell whether a word next to an address may be part of it, as in «ada,roy@example.org»."""
    neighbours = (re.search(r"([^ ,;\t]+)[ ,;]$", before[-60:]), re.match(r"[ ,;]([^ ,;\t]+)", after[:60]))
    own = plain_words(address[:_LONGEST].partition("@")[0])
    return any(
        found and found[1].islower() and not set(plain_words(found[1])) <= set(own) for found in neighbours
    )


def _plain_name(name: str) -> str:
    if name[0] == name[-1] == '"' and len(name) > 1:
        quoted = getaddresses([f"{name} <name@example.org>"])
        if len(quoted) == 1 and quoted[0][0] and '"' not in name[1:-1].replace('\\"', ""):
            name = quoted[0][0]
    return " ".join(_unwrapped(name).split())


def as_line(name: str, address: str) -> str:
    """Write a person as `read_list` reads them."""
    if name == address:
        return address
    if re.search(r'[,;"<>]', name):
        name = '"' + re.sub(r'(["\\])', r"\\\1", name) + '"'
    return f"{name} <{address}>"

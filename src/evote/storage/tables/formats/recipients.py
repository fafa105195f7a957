# SPDX-License-Identifier: GPL-3.0-or-later
"""Splitting a line of text into names and email addresses.

`email.utils.getaddresses` is not given whole lines: it drops or repairs what it does not understand, and here every
such part must be reported. It only reads the names that mail programs quote.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from email.utils import getaddresses
from itertools import groupby
from typing import Final, NamedTuple

from evote._core.encoding.text_decoding import plain_words, strip_invisible_marks

_LONGEST: Final = 400  # more than any name or address that is accepted
_SPACE: Final = re.compile(r"[^\S\t]")
_MAILTO: Final = re.compile(r"(?i)\bmailto:")
LABEL: Final = re.compile(r"(?i)^ *+(?:(?:to|cc|bcc|cci|à|a|pour) ?:|[-–*•·] |[0-9]{1,4}[.)] )")
_TOKEN: Final = re.compile(r'"(?>[^"\\]|\\.){0,200}+"|<[^<>,;]{0,300}+>|[,;\t]| +|[^ ,;\t<>"]+|.')
_SEPARATOR: Final = re.compile("[,;\t]")
_BRACKETS: Final = ("<>", "()", "[]", '""', "''", "“”")
_OUTLOOK_LINK: Final = re.compile(r"<([^<> ]{1,254}+)<\1>>")
_PUNCTUATION: Final = " ,;\t:-–—/|&"
LIKE_DOMAIN: Final = re.compile(r"\w\.[a-z]{2,}\b")
_MOST_ADDRESSES: Final = 4  # of one person
_USUAL: Final = re.compile(r"((?>[^\W\d_][\w’-]*+ )*+)(<)?([\w.+-]++@[\w.-]++)(?(2)>)")
_JOINED_ADDRESSES: Final = re.compile(r"(@[\w.-]++)([/|(])")
_ALTERNATIVE: Final = re.compile(r"[/(\[]|\b(?:or|ou|oder|of|o)\b")
_REMARK: Final = re.compile(r"\([^()]*\)|\w+ ?:|(?i:\b(?:or|ou|work|home|office|bureau|pro|perso)\b)")


class Recipient(NamedTuple):
    """One person of a line. What is not understood is given whole as the `address`, which is then invalid."""

    name: str
    address: str

    @property
    def cell(self) -> str:
        """Both in one cell, as `name_parts` and `mail_address` read it."""
        name = self.name.replace('"', "")
        return f"{name} <{self.address}>" if name and name != self.address else self.address


def clean_line(line: str) -> str:
    """Return a line with plain spaces, and without a bullet, «To:», `mailto:` or invisible marks."""
    return LABEL.sub("", _MAILTO.sub("", strip_invisible_marks(_SPACE.sub(" ", line)))).strip(" ")


def read_recipients(line: str) -> list[Recipient]:
    """Return everybody on a clean line."""
    if (usual := _USUAL.fullmatch(line)) and (usual[2] or not usual[1] or usual[1].istitle()):
        return [Recipient(usual[1].rstrip(), usual[3])]  # the same result, several times faster
    found = map(_name_and_address, _recipients(_tokens(line)))
    return [Recipient(name[:_LONGEST], address[:_LONGEST]) for name, address in found]


def sole_owner(line: str, *, is_one_to_a_line: bool) -> Recipient | None:
    """If a clean line seems to give several addresses of one person, return that person with the first."""
    if line.count("@") < 2 or len(line) > _LONGEST:
        return None
    tokens = _tokens(line)
    places = [place for place, token in enumerate(tokens) if _is_address(token)]
    if not 1 < len(places) <= _MOST_ADDRESSES:
        return None
    before, *after = (
        "".join(tokens[start + 1 : end])
        for start, end in zip([-1, *places], [*places, len(tokens)], strict=True)
    )
    if any("@" in text or LIKE_DOMAIN.search(text) for text in (before, *after)):
        return None
    texts = [before, *(text for text in (_REMARK.sub("", text) for text in after) if not text.islower())]
    names = [text.strip(f"{_PUNCTUATION}([") for text in texts if any(map(str.isalpha, text))]
    # Mail programs put an address in angle brackets after a name, and leave out the names that they do not know.
    is_typed = bool(names) and "<" not in line
    is_alternative = any(map(_ALTERNATIVE.search, after[:-1])) or tokens[places[1]][0] in "(["
    is_second_named = not before and bool(names) and "<" in line
    if len(names) > 1 or is_second_named or not (is_one_to_a_line or is_typed or is_alternative):
        return None
    address = _unwrapped(tokens[places[0]])
    if address == tokens[places[0]] and _may_be_cut(before, address, ""):
        return Recipient("", line)
    return Recipient(_plain_name(names[0]) if names else "", address.strip("()[]"))


def _tokens(line: str) -> list[str]:
    """Split a line into quoted names, addresses, words and separators."""
    tokens: list[str] = []
    line = _JOINED_ADDRESSES.sub(lambda found: f"{found[1]} {found[2]} ".replace("( ", "("), line)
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
        if "".join(tokens).strip(_PUNCTUATION):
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
    return any(LIKE_DOMAIN.search(token) or "@" in token for token in tokens[:start] + tokens[place + 1 :])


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

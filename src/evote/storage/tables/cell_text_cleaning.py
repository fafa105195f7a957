# SPDX-License-Identifier: GPL-3.0-or-later
"""Cleaning cells of the artefacts that spreadsheets and copying leave behind."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Final

from evote._core.encoding.allowed_characters import is_visible, is_visible_title, without_joiners
from evote._core.encoding.text_decoding import strip_invisible_marks
from evote.storage.tables.row_errors import BadLine

_AS_TEXT: Final = re.compile(r'="(.*)"|\'(\'*[-+=@].*|[0-9].*|[^\' ]+)')
_PLAIN: Final = re.compile(
    "(?!NULL|NaN)[0-9A-Za-zà-ö]+(?>[- .@_][0-9A-Za-zà-ö]+)*+"
)  # most cells: nothing to clean
_PLACEHOLDER: Final = re.compile(r"(?i:n/[acd])|NULL|NaN|\\N|[-–—?]+|```")
_NO_ID: Final = re.compile(r"(?i:n\.a\.|néant)|NA|null|nan|None|(19|20)[0-9]{2}-[01][0-9]-[0-3][0-9]")
_ERROR: Final = re.compile(
    r"#(N/A|(REF|VALUE|VALEUR|NAME|NOM|NUM|NOMBRE|NULL?|DIV/0)[!?]|##+)|Err ?:5[0-9]{2}"
)
_GARBLED: Final = re.compile("Ã[\u0080-\u00bf‰ˆ‡€]|â€|√[©®´ß]|\ufffd")
_LOST_IN_NAME: Final = re.compile(r"\?[^\W\d_]|[^\W\d_]\?|\?\? \?\?")
"""A spreadsheet writes "?" for each letter that its code page lacks."""
_LOST_IN_TITLE: Final = re.compile(r"(?:^|[- ])\?+[^\W\d_]|[^\W\d_]\?+[a-zà-ÿ]|[A-Z]\?+[A-Z]{2}")
"""The same, where no question can end."""
_WEB_ADDRESS: Final = re.compile(r"://|\?\w+=")
_SCIENTIFIC: Final = re.compile(r"[0-9]([.,][0-9]+[Ee]\+?|[Ee]\+)[0-9]{1,3}")
_FORMATTED: Final = re.compile(r"[0-9]+[.,]0+|[1-9][0-9]{0,2}([ ,.'’][0-9]{3})+([.,]0+)?")
_FULL_WIDTH_DIGITS: Final = str.maketrans("０１２３４５６７８９", "0123456789")
_WHOLE: Final = re.compile(r"([0-9]{1,15}|[1-9][0-9]{0,2}(?: [0-9]{3}){1,4})(?:[.,](?:00?|0{4,15}))?")


class Verbatim(str):
    """The content of a spreadsheet cell that was explicitly marked as text, to be taken literally."""

    __slots__ = ()


def clean_cell(cell: str) -> str:
    """Return a spreadsheet cell's text without extra spaces or invisible marks; "" for a placeholder such as N/A.

    Raises:
        BadLine: The cell has garbled accents, hidden characters or a spreadsheet error such as #REF!.
    """
    return _clean(cell, is_visible)


def clean_name(cell: str) -> str:
    """Like `clean_cell`, for the name of an elector or a trustee, from which joiners are dropped."""
    text = _clean(cell if cell.isascii() else without_joiners(cell), is_visible)
    verify_name_is_whole(text)
    return text


def clean_title(cell: str) -> str:
    """Like `clean_cell`, for a title or a candidate's name, which keeps its joiners (ENC-4)."""
    text = _clean(cell, is_visible_title)
    if "?" in text and not _WEB_ADDRESS.search(text):
        _verify_no_lost_letters(text, _LOST_IN_TITLE)
    return text


def verify_name_is_whole(name: str) -> None:
    """Raise `BadLine` if question marks stand for letters of a person's name."""
    if "?" in name:
        _verify_no_lost_letters(name, _LOST_IN_NAME)


def _verify_no_lost_letters(text: str, lost: re.Pattern[str]) -> None:
    if lost.search(text):
        raise BadLine(
            "letters of {cell!r} were replaced by question marks when this file was saved; save the original as "
            "'CSV UTF-8' or .xlsx, or type them again",
            cell=text[:60],
        )


def _clean(cell: str, is_allowed: Callable[[str], bool]) -> str:
    if _PLAIN.fullmatch(cell):
        return cell
    text = " ".join(strip_invisible_marks(cell).split())
    if _GARBLED.search(text):
        raise BadLine(
            "the accents of {cell!r} were garbled before this file was saved; type them again", cell=text[:60]
        )
    if not is_allowed(text):
        raise BadLine("a field holds a control or invisible character")
    if _ERROR.fullmatch(text):
        raise BadLine("{cell} is a spreadsheet error, not a value", cell=text[:60])
    if found := _AS_TEXT.fullmatch(text):
        return Verbatim((found[1] or found[2] or "").strip())
    return "" if _PLACEHOLDER.fullmatch(text) else text


def verify_not_rounded(text: str, column: str) -> None:
    """Raise `BadLine`, naming `column`, if a spreadsheet has rounded a long number, as in 3,36E+10."""
    if _SCIENTIFIC.fullmatch(text):
        raise BadLine(
            "{column} {cell} is a number that the spreadsheet shortened; format that column as text and enter it again",
            column=column,
            cell=text,
        )


def read_id(text: str, column: str, most: int) -> str:
    """Check and return an identifier from a spreadsheet cell, such as a voter id, of at most `most` characters.

    Raises:
        BadLine: The id is missing or too long, or a spreadsheet has reformatted it.
    """
    if not text:
        raise BadLine("{column} has no value", column=column)
    if len(text) > most:
        raise BadLine("{column} has more than {most} characters", column=column, most=most)
    if isinstance(text, Verbatim) or (text.isascii() and text.isdigit()):
        return str(text)
    verify_not_rounded(text, column)
    if _NO_ID.fullmatch(text) or _FORMATTED.fullmatch(text):
        raise BadLine(
            "{column} {cell} looks like a number with decimals or thousands, a date, or a missing value; correct "
            "it, or if it is right, write it with an apostrophe in front",
            column=column,
            cell=text,
        )
    return text.translate(_FULL_WIDTH_DIGITS)


def whole_number(text: str) -> int | None:
    """Parse an integer as spreadsheets write it ("2", "2,00", "1 000"); else None, even for the ambiguous "1,000"."""
    found = _WHOLE.fullmatch(text)
    return int(found[1].replace(" ", "")) if found else None

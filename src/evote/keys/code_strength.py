# SPDX-License-Identifier: GPL-3.0-or-later
"""Measuring a code's length after discounting words, years and keyboard rows.

No dictionary is needed: every run of letters is treated as one word.

Spec: KEY-13
"""

from __future__ import annotations

import re
from typing import Final

_A_WORD: Final = 4
_SHORTEST_RUN: Final = 3
_ROWS: Final = (
    "abcdefghijklmnopqrstuvwxyz", "0123456789", "azertyuiop", "qsdfghjklm", "wxcvbn",
    "qwertyuiop", "asdfghjkl", "zxcvbnm", "qwertzuiop", "1234567890",
)  # fmt: skip
_NEXT_WORD: Final = re.compile(r"(?<=[a-z]{2})(?=[A-Z])")
_SUBSTITUTES: Final = str.maketrans("0134578@$", "oieastbas")
_YEAR: Final = re.compile(r"(?<!\d)(?:19|20)\d\d(?!\d)")
_SUBSTITUTED: Final = re.compile(  # within a word, and not between two
    r"(?<=[a-z])(?<![a-z]{4})[0134578@$]{1,2}(?=[a-z])|(?<=[a-z])[0134578@$]{1,2}(?=[a-z]{1,3}(?![a-z]))"
)


def count_beyond_words(text: str) -> int:
    """Return the effective length of a code whose accents have been removed.

    A number or a run of letters (even with digits replacing some) counts as four at most. A capital after two
    lower-case letters starts a new run. Years, white space and repeated parts do not count.

    Spec: KEY-13
    """
    text = _NEXT_WORD.sub(" ", text).casefold()
    text = _SUBSTITUTED.sub(lambda found: found[0].translate(_SUBSTITUTES), _YEAR.sub(" ", text))
    parts = dict.fromkeys(re.findall(r"\d+|[^\W\d_]+|[^\w\s]|_", text))
    return sum(min(len(without_runs(part)), _A_WORD) for part in parts)


def without_runs(text: str) -> str:
    """Collapse repetitions, and reduce sequences and keyboard rows in either direction to one character."""
    text = re.sub(r"(.+?)\1+", r"\1", text)
    kept = ""
    while text:
        kept += text[0]
        text = text[_run_length(text) :]
    return kept


def _run_length(text: str) -> int:
    """Return how many characters at the start of a text belong to one run; 1 if there is none."""
    longest = 1
    for row in (*_ROWS, *(row[::-1] for row in _ROWS)):
        length = 1
        while length < len(text) and text[: length + 1] in row:
            length += 1
        longest = max(longest, length)
    return longest if longest >= _SHORTEST_RUN else 1

# SPDX-License-Identifier: GPL-3.0-or-later
"""The stacked bar of a merit profile, shared by the minutes and web pages.

Spec: DOC-3
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import accumulate, pairwise
from string import ascii_uppercase
from typing import Final

_SHADES: Final = (
    "#08384b", "#14506a", "#286780", "#3a7991", "#6a9eae", "#8db4bb", "#b1c8c3", "#d3d8c4", "#ebe2c4", "#faefd6",
)  # fmt: skip
"""From the best grade to the worst. Each is lighter than the one before, so that they keep their order in greyscale."""
_DARK_SHADES: Final = 4
_LETTER_WIDTH: Final = 4
"""In percent of the bar."""


@dataclass(frozen=True, slots=True)
class ProfileSegment:
    """One grade's part of a merit profile's bar. Positions are in percent of the bar.

    Attributes:
        letter: What stands for the grade in the chart: A for the best, or 1 if the scale itself has letters.
        letter_at: The centre of the letter, clear of the 50% line; None if there is no room for it.
        ink: The colour of the letter.
    """

    letter: str
    start: float
    width: float
    letter_at: float | None
    fill: str
    ink: str


def lay_out_profile(profile: Sequence[int], scale: Sequence[str] = ()) -> tuple[ProfileSegment, ...]:
    """Return a segment for each of 2 to 10 grades, from an option's votes for each grade, best first."""
    edges = (100 * reached / (sum(profile) or 1) for reached in accumulate(profile, initial=0))
    segments, in_letters = [], any(sum(map(str.isalpha, set(name))) == 1 for name in scale)
    for grade, (start, end) in enumerate(pairwise(edges)):
        shade = round(grade * (len(_SHADES) - 1) / (len(profile) - 1))
        left, right = (start, min(end, 50)) if start + end < 100 else (max(start, 50), end)
        segments.append(
            ProfileSegment(
                letter=str(grade + 1) if in_letters else ascii_uppercase[grade],
                start=round(start, 2),
                width=round(end - start, 2),
                letter_at=round((left + right) / 2, 2) if right - left >= _LETTER_WIDTH else None,
                fill=_SHADES[shade],
                ink="#ffffff" if shade < _DARK_SHADES else "#1a1a1a",
            )
        )
    return tuple(segments)

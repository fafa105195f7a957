# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser's colour, its tints, and whether text in it can be read (WCAG 2.2, 1.4.3)."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

from evote.errors import ParameterError

DEFAULT: Final = "#0b4a63"
INK: Final = "#17232b"
WHITE: Final = "#ffffff"
BLACK: Final = "#000000"
TINTS: Final = {"soft": 0.07, "pale": 0.18, "mid": 0.45}
_MIN_CONTRAST: Final = 4.5
_PALEST_TEXT: Final = "#17683a"  # `--good` in site.css
_DARKEST_BACKGROUND: Final = "#fbeae8"
"""The darkest background behind links, apart from the accent's own soft tint."""


def parse_accent(text: str) -> str:
    """Parse the organiser's accent colour and return it as `#rrggbb`; raise ValueError if it is invalid or too pale.

    For a colour that is too pale for links and buttons, the message suggests a darker one.
    """
    colour = parse_colour(text)
    readable = nearest_readable(colour)
    if readable != colour:
        raise ParameterError(
            "text in {colour} would be too pale to read; the nearest shade that works is {readable}",
            colour=colour,
            readable=readable,
        )
    return colour


def parse_colour(text: str) -> str:
    """Return a colour as `#rrggbb`; raise `ParameterError` if it is none."""
    found = re.fullmatch("#?([0-9a-f]{3}|[0-9a-f]{6})", text.strip().lower())
    if not found:
        raise ParameterError("{text} is not a colour; write it like {example}", text=text, example=DEFAULT)
    return "#" + (found[1] if len(found[1]) == 6 else "".join(digit * 2 for digit in found[1]))


def nearest_readable(colour: str, background: str = WHITE) -> str:
    """Return the colour, darkened only as far as text in it needs: on the page, in notices and on its own soft tint."""
    return next(
        shade
        for shade in _shades(colour, BLACK)
        if _is_readable(shade, background, _DARKEST_BACKGROUND, tint(shade, "soft"))
    )


def darkened(colour: str, *backgrounds: str) -> str:
    """Return the colour, darkened only as far as text in it needs on these light backgrounds, and in notices."""
    return next(one for one in _shades(colour, BLACK) if _is_readable(one, *backgrounds, _DARKEST_BACKGROUND))


def nearest_background(colour: str) -> str:
    """Return the colour, lightened only as far as the style sheet's own texts and borders need."""
    return next(one for one in _shades(colour, WHITE) if _is_readable(_PALEST_TEXT, one))


def first_readable(background: str, *inks: str) -> str:
    """Return the first colour in which text can be read on a background. Either black or white always can."""
    return next(ink for ink in inks if _is_readable(ink, background))


def tint(colour: str, name: str) -> str:
    """Return a colour mixed with white, in the proportion that `TINTS` gives for `name`."""
    return mix(colour, WHITE, TINTS[name])


def _shades(colour: str, towards: str) -> Iterator[str]:
    return (mix(colour, towards, share / 100) for share in range(100, -1, -1))


def _is_readable(colour: str, *backgrounds: str) -> bool:
    ratios = ((_luminance(background) + 0.05) / (_luminance(colour) + 0.05) for background in backgrounds)
    return all(max(ratio, 1 / ratio) >= _MIN_CONTRAST for ratio in ratios)


def mix(colour: str, other: str, share: float) -> str:
    """Return a mixture with this share of the first colour."""
    pairs = zip(bytes.fromhex(colour[1:]), bytes.fromhex(other[1:]), strict=True)
    return "#" + bytes(round(level * share + other_level * (1 - share)) for level, other_level in pairs).hex()


def _luminance(colour: str) -> float:
    levels = (level / 255 for level in bytes.fromhex(colour[1:]))
    red, green, blue = (
        value / 12.92 if value <= 0.04045 else ((value + 0.055) / 1.055) ** 2.4 for value in levels
    )
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue

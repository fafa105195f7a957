# SPDX-License-Identifier: GPL-3.0-or-later
"""Formats numbers and draws bars. Sizes are SVG attributes, as pages allow no inline style."""

from __future__ import annotations

from collections.abc import Iterable
from fractions import Fraction

from markupsafe import Markup

from evote.office.documents.formatting import rounded_percent
from evote.phrases import Phrase
from evote.web._hosting.screens.page_locale import active_language, translated


def number(value: int) -> str:
    """Format an integer with the reader's thousands separator."""
    separator = "\u00a0" if active_language() == "fr" else translated("1,234.5")[1]
    return f"{value:,}".replace(",", separator)


def _decimal_sign() -> str:
    return translated("1,234.5")[-2]


def hundredths(value: Fraction) -> str:
    """Format a fraction to two decimals, rounding halves up as the minutes do."""
    units, rest = divmod(int(100 * value + Fraction(1, 2)), 100)
    return f"{number(units)}{_decimal_sign()}{rest:02}"


def percent_of(part: int, whole: int, thresholds: Iterable[Fraction] = ()) -> str:
    """Format `part / whole` as a percentage with one decimal, or more if rounding would be misleading.

    That is where rounding would reach or cross one of `thresholds`, such as a majority or a quorum (SEA-21).
    """
    share = f"{rounded_percent(Fraction(part, whole) if whole else Fraction(0), thresholds, places=1):f}"
    return translated(Phrase("{whole}%", whole=share.replace(".", _decimal_sign())))


def bar_of(part: int | Fraction, whole: int) -> Markup:
    """Draw `part / whole` as a decorative horizontal SVG bar."""
    width = f"{100 * float(part) / whole if whole else 0:.1f}"
    return Markup('<svg class="bar" aria-hidden="true"><rect width="{}%" height="100%"/></svg>').format(width)


def column_of(part: int, whole: int) -> Markup:
    """Draw `part / whole` as a vertical SVG column, at least 1% high so that it stays visible."""
    height = max(1.0, 100 * part / whole if whole else 0)
    column = Markup('<svg aria-hidden="true"><rect y="{}%" width="100%" height="{}%"/></svg>')
    return column.format(f"{100 - height:.1f}", f"{height:.1f}")


def grouped_hex(digest: bytes) -> str:
    """Format a digest as hexadecimal in groups of four digits, for people to compare."""
    return digest.hex(" ", 2)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Template filters that format numbers and draw bars. Sizes are SVG attributes, as pages allow no inline style."""

from __future__ import annotations

from collections.abc import Iterable
from fractions import Fraction

from django import template
from django.utils import numberformat
from django.utils.formats import number_format
from django.utils.html import format_html
from django.utils.safestring import SafeString

from evote.frontend.text import rounded_percent
from voting_site.languages import active_language, translated
from voting_site.time_formatting import language

register = template.Library()


@register.filter
def number(value: int) -> str:
    """Format an integer with the reader's thousands separator."""
    if active_language() == language():
        return number_format(value, force_grouping=True)
    return numberformat.format(
        value, _decimal_sign(), grouping=3, thousand_sep=translated("1,234.5")[1], force_grouping=True
    )


def _decimal_sign() -> str:
    return translated("1,234.5")[-2]


@register.filter
def hundredths(value: Fraction) -> str:
    """Format a fraction to two decimals, rounding halves up as the minutes do."""
    units, rest = divmod(int(100 * value + Fraction(1, 2)), 100)
    return f"{number(units)}{_decimal_sign()}{rest:02}"


@register.filter
def percent_of(part: int, whole: int, thresholds: Iterable[Fraction] = ()) -> str:
    """Format `part / whole` as a percentage with one decimal, or more if rounding would be misleading.

    That is where rounding would reach or cross one of `thresholds`, such as a majority or a quorum (SEA-21).
    """
    share = f"{rounded_percent(Fraction(part, whole) if whole else Fraction(0), thresholds, places=1):f}"
    return translated("{whole}%").format(whole=share.replace(".", _decimal_sign()))


@register.filter
def bar_of(part: int | Fraction, whole: int) -> SafeString:
    """Draw `part / whole` as a decorative horizontal SVG bar."""
    width = f"{100 * float(part) / whole if whole else 0:.1f}"
    return format_html('<svg class="bar" aria-hidden="true"><rect width="{}%" height="100%"/></svg>', width)


@register.filter
def column_of(part: int, whole: int) -> SafeString:
    """Draw `part / whole` as a vertical SVG column, at least 1% high so that it stays visible."""
    height = max(1.0, 100 * part / whole if whole else 0)
    column = '<svg aria-hidden="true"><rect y="{}%" width="100%" height="{}%"/></svg>'
    return format_html(column, f"{100 - height:.1f}", f"{height:.1f}")

# SPDX-License-Identifier: GPL-3.0-or-later
"""The form fields for the threshold and the bonus of a vote for lists. The library says which may be combined."""

from __future__ import annotations

from typing import Final

from django.utils.translation import gettext as _

from evote.manifest import Threshold
from voting_site.desk.prepare import majority_quorum_fields
from voting_site.form_validation import FormError, parse_number

TIE_STEPS: Final = ("most-votes most-candidates", "most-votes", "")
"""The choices for the steps of a tie rule before its last."""
UNKNOWN_BONUS: Final = "?"
"""Stands in a new ballot whose model has a bonus, since an empty field would mean that it has none."""
_MAX_SEATS: Final = 1000


def threshold_text(threshold: Threshold | None) -> str:
    """Return a threshold as a percentage if that is exact, and otherwise as a fraction."""
    if threshold is None:
        return ""
    tenths = 1000 * threshold.fraction
    if tenths.denominator > 1:
        return str(threshold.fraction)
    whole, tenth = divmod(int(tenths), 10)
    return f"{whole}.{tenth}\u202f%" if tenth else f"{whole}\u202f%"


def parse_threshold(typed: str, field_id: str, *, is_strict: bool, old: Threshold | None) -> Threshold | None:
    """Parse a percentage or a fraction. The field asks for a percentage, so its sign may be left out."""
    text = "".join(typed.split()) or "0"
    try:
        share = majority_quorum_fields.parse(
            "", text if "/" in text else f"{text.removesuffix('%')}%", field_id
        )
    except FormError:
        raise FormError(
            _("Enter a percentage with at most one decimal, such as 2.5, or a fraction such as 1/8."),
            field_id,
        ) from None
    if share.is_zero:
        return None
    if old and old.fraction == share.fraction:
        share = old  # 5/100 does not become 1/20
    return share.replace(strict=is_strict or None)


def parse_bonus(typed: str, field_id: str) -> int | None:
    """Parse a number of seats; nothing or 0 means no bonus."""
    if typed.strip() == UNKNOWN_BONUS:
        raise FormError(_("Enter the bonus of this new ballot, or 0 for none."), field_id)
    if typed.strip() in ("", "0"):
        return None
    return parse_number(typed, field_id, _MAX_SEATS, _("Bonus seats"))

# SPDX-License-Identifier: GPL-3.0-or-later
"""What forms, letters and messages call the number with which a health professional signs in."""

from __future__ import annotations

from collections.abc import Sequence

from django.utils.translation import gettext as _

from voting_site.accounts.models import Account, known_kinds


def number_label(kinds: Sequence[str]) -> str:
    """Return the label for some of the fields "rpps" and "professional_number". The RPPS number is a last resort."""
    return _("Ordre registration number") if "professional_number" in kinds else _("RPPS number")


def number_label_of(account: Account) -> str:
    """Return the label of the number with which this account signs in; for a preview's, that of the vote."""
    return number_label(
        [kind for kind in ("rpps", "professional_number") if getattr(account, kind)] or known_kinds()
    )

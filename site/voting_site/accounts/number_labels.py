# SPDX-License-Identifier: GPL-3.0-or-later
"""What forms, letters and messages call the number with which a health professional signs in."""

from __future__ import annotations

from collections.abc import Sequence

from django.utils.translation import gettext as _

from voting_site.accounts.models import Account, known_kinds


def number_label(kinds: Sequence[str]) -> str:
    """Return the label for some of the fields "rpps" and "professional_number"."""
    if len(kinds) != 1:
        return _("RPPS or Ordre number")
    return _("RPPS number") if "rpps" in kinds else _("Ordre registration number")


def number_label_of(account: Account) -> str:
    """Return the label of the numbers that this account accepts; for a preview's, those of the vote."""
    kinds = ["professional_number"] if account.needs_ordre_number else ["rpps", "professional_number"]
    return number_label([kind for kind in kinds if getattr(account, kind)] or known_kinds())

# SPDX-License-Identifier: GPL-3.0-or-later
"""The address at which an election's voters reach the organiser: asked on the review, changed on the overview."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from django.conf import settings
from django.http import HttpRequest
from django.utils.translation import gettext as _

from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError
from voting_site.reply_address import reply_address
from voting_site.support import support_for
from voting_site.votes import Vote, set_support_email

_FIELD: Final = "support_email"


def shown_address(request: HttpRequest, status: ElectionStatus) -> str:
    """Return what was typed, or else the address in force; for a new election without one, the organiser's own."""
    own = getattr(request.user, "email", "") or request.user.get_username()
    suggested = own if "@" in own and not status.vote else ""
    return request.POST.get(_FIELD, status.notes.support_email or settings.SUPPORT_EMAIL or suggested)


def save(status: ElectionStatus, form: Mapping[str, Any]) -> None:
    """Save the typed address. It may be empty only if the site has a contact of its own."""
    address = form.get(_FIELD, status.notes.support_email).strip()
    if address or not support_for(Vote()):
        try:
            address = reply_address(address)
        except ValueError:
            raise FormError(_("Enter one email address at which voters can reach you."), _FIELD) from None
    if address == settings.SUPPORT_EMAIL:  # it then follows a change of that setting
        address = ""
    status.desk_election.update_notes(support_email=address)
    if status.vote:
        set_support_email(status.desk_election.folder, address)

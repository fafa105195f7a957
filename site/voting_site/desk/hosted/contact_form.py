# SPDX-License-Identifier: GPL-3.0-or-later
"""The address at which an election's voters reach the organiser: asked with the invitation, changed on the overview."""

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


def shown_address(request: HttpRequest, status: ElectionStatus | None) -> str:
    """Return what was typed, or else the address in force; for a new election without one, the organiser's own."""
    own = getattr(request.user, "email", "") or request.user.get_username()
    suggested = own if "@" in own and not (status and status.vote) else ""
    saved = status.notes.support_email if status else ""
    return request.POST.get(_FIELD, saved or settings.SUPPORT_EMAIL or suggested)


def is_usable(address: str) -> bool:
    """Tell whether `save` would take an address."""
    try:
        _parse(address)
    except FormError:
        return False
    return True


def _parse(typed: str) -> str:
    """The address may be empty only if the site has a contact of its own."""
    if not typed.strip() and support_for(Vote()):
        return ""
    try:
        return reply_address(typed.strip())
    except ValueError:
        raise FormError(_("Enter one email address at which voters can reach you."), _FIELD) from None


def save(status: ElectionStatus, form: Mapping[str, Any]) -> None:
    """Save the typed address, or raise a FormError."""
    address = _parse(form.get(_FIELD, status.notes.support_email))
    if address == settings.SUPPORT_EMAIL:  # it then follows a change of that setting
        address = ""
    status.desk_election.update_notes(support_email=address)
    if status.vote:
        set_support_email(status.desk_election.folder, address)

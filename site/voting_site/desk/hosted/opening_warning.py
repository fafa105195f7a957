# SPDX-License-Identifier: GPL-3.0-or-later
"""The review's warning that an election may not be sealed by its opening time."""

from __future__ import annotations

import time
from typing import Final

from django.utils.translation import gettext as _

from voting_site.desk.status import ElectionStatus

_SERVER_SECONDS: Final = 600
_TRUSTEES_SECONDS: Final = 86_400


def opens_when_sealed(status: ElectionStatus) -> bool:
    """Tell whether the server will open the vote within minutes of its submission."""
    election = status.election
    return election.policy.is_server_held and election.timetable.opens - time.time() < _SERVER_SECONDS


def opening_warning(status: ElectionStatus) -> str:
    """Return a warning if the opening is past, or too soon for whoever must act first; otherwise ""."""
    left, is_server_held = (
        status.election.timetable.opens - time.time(),
        status.election.policy.is_server_held,
    )
    if {"hours", "bureau"} & set(status.to_do) or left >= (
        _SERVER_SECONDS if is_server_held else _TRUSTEES_SECONDS
    ):
        return ""
    if status.election.timetable.closes <= time.time():  # the review says that
        return ""
    if is_server_held:
        first = _("The vote cannot open until the server has sealed the election, which takes a few minutes.")
    elif status.has_key:
        first = _("The vote cannot open until the trustees have signed the seal.")
    else:
        first = _(
            "The vote cannot open until all the trustees have met to make the key. Allow half an hour for that meeting."
        )
    when = _("The opening is very soon.") if left > 0 else _("The opening time has already passed.")
    return f"{when} {first}"

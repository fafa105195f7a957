# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a vote was cancelled, abandoned or closed early, for the voters' pages and messages and for the desk.

Spec: CAN-1, CAN-5
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from evote._core.record.amendments import Amendment, HoursChange
from evote._core.record.sealed_election_data import PublicElection
from evote.office.endings import read_abandonment
from evote.web._hosting.screens.page_locale import gettext as _


@dataclass(frozen=True)
class Ending:
    """How a vote ended without a result, and the published reason."""

    kind: Literal["cancelled", "abandoned"]
    reason: str
    is_server_held: bool = False

    @classmethod
    def of(cls, public: PublicElection, now: float, read_abandonment: Callable[[], str]) -> Ending | None:
        """Return how a sealed election ended, if without a result. `read_abandonment` returns a reason, or ""."""
        is_server_held = public.manifest.policy.is_server_held
        if cancellation := public.cancellation:
            return cls("cancelled", cancellation.reason, is_server_held)
        if now >= public.timetable.closes and (reason := read_abandonment()):
            return cls("abandoned", reason, is_server_held)
        return None

    @property
    def label(self) -> str:
        """The ending in two words."""
        return _("Vote cancelled") if self.kind == "cancelled" else _("Vote abandoned")

    @property
    def text(self) -> str:
        """Who decided it, and what it means."""
        if self.kind == "abandoned":
            text = _("The organiser has declared this vote abandoned: there is no result.")
            return (
                text
                if self.is_server_held
                else text + " " + _("The trustees have not signed this declaration.")
            )
        if self.is_server_held:
            return _("This vote was cancelled by the organiser: there is no result.")
        return _("This vote was cancelled by the election committee: there is no result.")

    @property
    def explanation(self) -> str:
        """The `text`, followed by the reason."""
        return self.text + " " + _("Reason: %(reason)s") % {"reason": self.reason}


def ending_of(folder: Path, public: PublicElection, now: float) -> Ending | None:
    """Return how a sealed election ended, if without a result. While people vote, this reads no file."""
    return Ending.of(public, now, lambda: event.reason if (event := read_abandonment(folder)) else "")


def extension_reason(public: PublicElection) -> str:
    """Return the published reason of the last change of hours, if voting now closes later than was sealed; or ""."""
    if public.timetable.closes <= public.manifest.timetable.closes or early_closing(public):
        return ""
    return next(one.reason for one in reversed(public.amendments) if isinstance(one.change, HoursChange))


def early_closing(public: PublicElection) -> Amendment | None:
    """Return the last change of hours, if it brought the closing forward."""
    closes, found = public.manifest.timetable.closes, None
    for amendment in public.amendments:
        if isinstance(change := amendment.change, HoursChange):
            closes, found = change.closes, amendment if change.closes < closes else None
    return found


def early_closing_reason(public: PublicElection) -> str:
    """Return the published reason of the `early_closing`, or ""."""
    return amendment.reason if (amendment := early_closing(public)) else ""

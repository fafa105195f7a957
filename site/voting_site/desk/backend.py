# SPDX-License-Identifier: GPL-3.0-or-later
"""What differs between the desk on a server and on a laptop. The setting DESK_BACKEND names the one in use."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from django.conf import settings
from django.http import HttpRequest
from django.utils.module_loading import import_string

from evote import Office
from evote.office import Exchange
from voting_site.votes import Vote

if TYPE_CHECKING:
    from voting_site.desk.election_folders import DeskElection
    from voting_site.desk.status import ElectionStatus


class DeskBackend(ABC):
    """What the desk's shared code asks of the machine that it runs on.

    Attributes:
        status: Makes an election's status, which has its permitted actions and its next step.
        host: The voting site's host and port; empty if unknown.
        keeps_elections: Whether a received election stays here for good, with its key on the bureau's laptop.
    """

    status: type[ElectionStatus]
    host: str = ""
    keeps_elections: bool = False

    @property
    def zone(self) -> str:
        """The time zone of a new election; empty for the machine's."""
        return ""

    @abstractmethod
    def page_context(self, request: HttpRequest) -> dict[str, Any]:
        """Return what every template needs; `local` chooses the laptop's wording."""

    @abstractmethod
    def organiser(self, form: Mapping[str, str]) -> str:
        """Return the unvalidated name of the organisation that holds the election of this form."""

    @abstractmethod
    def delete(self, desk_election: DeskElection) -> None:
        """Delete an election for which `ElectionStatus.may_be_deleted` holds, together with its rehearsal."""

    def announce(self, request: HttpRequest, notice: str) -> bool:
        """Show a notice on the next page, if there is a session to carry it; return whether there is."""
        return False

    def vote_of(self, folder: Path) -> Vote | None:
        """Return the vote under which this machine's site serves an election, if it does."""
        return None

    def verify_ready(self) -> None:  # noqa: B027 - a laptop has no such settings
        """Raise `StateError` unless this machine's settings are fit for a real election."""

    def may_open(self, desk_election: DeskElection) -> bool:
        """Tell whether this machine is ready for the voters of an election that is due to open."""
        return True

    def corrected_contacts(self, desk_election: DeskElection) -> dict[str, dict[str, str]]:
        """Return, by voter of the imported table, the help desk's corrections that stand in place of its cells."""
        return {}

    def paper_office(self, desk_election: DeskElection) -> Office | Exchange:
        """Return what takes an election's paper count."""
        return desk_election.office

    def drives(self) -> list[Path]:
        """Return the removable drives that may hold trustees' copies of elections."""
        return []

    def in_session(self) -> list[DeskElection]:
        """Return the elections for which a guided session, such as the key ceremony, is running."""
        return []


def backend() -> DeskBackend:
    """Return the backend that the settings name."""
    chosen: type[DeskBackend] = import_string(settings.DESK_BACKEND)
    return chosen()

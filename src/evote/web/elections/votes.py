# SPDX-License-Identifier: GPL-3.0-or-later
"""What `Elections`, its router and its `Vote` ask of the place that keeps the votes."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Mapping
from typing import TYPE_CHECKING, Final, NoReturn

from starlette.types import ASGIApp

from evote._core.manifest.draft import Draft
from evote.errors import StateError, TooEarly
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.remote.saved_problems import Problem
from evote.web.elections.mounted_election import MountedElection
from evote.web.elections.site_settings import SiteSettings

if TYPE_CHECKING:
    from evote.web.elections.vote import Vote

OVERDUE_SECONDS: Final = 60
Prepare = Callable[["Vote"], object] | None


class Votes(ABC):
    """The votes of one `Elections`, whose members document most of these. Names are untrusted."""

    settings: SiteSettings

    @abstractmethod
    def has(self, name: object) -> bool:
        """Tell whether a vote has this name."""

    @abstractmethod
    def names(self) -> list[str]:
        """Return the names of all votes, sorted."""

    @abstractmethod
    def vote(self, name: str) -> Vote:
        """Return an existing vote."""

    @abstractmethod
    def create(
        self,
        name: str,
        draft: Draft,
        roll: PreparedRoll | None,
        attachments: Mapping[str, bytes],
        prepare: Prepare,
    ) -> None:
        """Create a vote from checked arguments."""

    @abstractmethod
    def delete(self, name: str) -> None:
        """Remove a vote."""

    # Serving

    @abstractmethod
    def served(self, name: str) -> MountedElection | None:
        """Return a vote as its pages see it; None if there is none, or it is not sealed."""

    @abstractmethod
    def trustee_app(self, name: str) -> ASGIApp:
        """Return the trustees' page and web API of an existing vote."""

    @abstractmethod
    def note_waiting(self, name: str) -> None:
        """Learn that a visitor waits for a step of this vote."""

    def note_served(self, folder: str) -> bool:  # noqa: ARG002
        """Learn that requests reach `url`, and a folder below it; False if that is to be repeated. It never raises."""
        return True

    def is_halted(self, name: str) -> bool:  # noqa: ARG002
        """Tell whether a vote that cannot be served is known to have lost ballots. It never raises."""
        return False

    def sealed(self, name: str) -> MountedElection:
        """Return a sealed vote, or raise."""
        if not self.has(name):
            raise KeyError(name)
        if not (served := self.served(name)):
            raise not_sealed_error(name)
        return served

    def counted(self, name: str) -> MountedElection:
        """Return a vote whose result is published, or raise."""
        served = self.sealed(name)
        if served.ending:
            raise StateError("The vote {name} has ended without a result.", name=name)
        if not served.is_published:
            raise TooEarly("The vote {name} is not counted and verified yet.", name=name)
        return served

    # The scheduler

    @abstractmethod
    def report(self, name: str, job: str, found: Iterable[Problem]) -> None:
        """Save what is wrong with a vote, as a job of that name would. It never raises."""

    @abstractmethod
    def check(self) -> list[str]:
        """Return what is wrong now."""

    @abstractmethod
    def tick(self) -> None:
        """Do what is due."""

    @abstractmethod
    def run(self) -> NoReturn:
        """Do what is due, for ever."""

    @abstractmethod
    def close(self) -> None:
        """Let go of every vote that this process holds open."""


def not_sealed_error(name: str) -> TooEarly:
    """Return the refusal of a question about a vote's seal."""
    return TooEarly("The vote {name} is not sealed yet.", name=name)


def only_in_database_error(member: str) -> StateError:
    """Return the refusal of what a folder does not offer."""
    return StateError("{member} is only for votes in a database, and not in a folder.", member=member)


def name_taken_error(name: str) -> StateError:
    """Return the refusal of a second vote under one name."""
    return StateError("There is already a vote called {name}.", name=name, argument="name")


def deleted_error(name: str) -> StateError:
    """Return the error of a `Vote` that has outlived its vote."""
    return StateError("There is no longer a vote called {name}.", name=name)


def file_kept_error(name: str) -> StateError:
    """Return the refusal to delete a real vote that was opened."""
    return StateError(
        "The vote {name} was opened, so its file must be kept until close_file has closed it.",
        name=name,
        check="ARC-6",
    )

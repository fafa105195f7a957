# SPDX-License-Identifier: GPL-3.0-or-later
"""What the voter's screens ask of a sealed election, whether a folder or a database holds it."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Sequence
from functools import cached_property
from typing import BinaryIO, Protocol

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record.ballot import Slot
from evote._core.record.sealed_election_data import PublicElection
from evote._internal.clock import Clock
from evote.board.proxies import Proxies, Proxy, proxies_of
from evote.office.box.attendance_and_turnout import VoterStatus
from evote.office.box.election_phase import Phase
from evote.storage.election.record_folder import RecordFolder
from evote.web._hosting.screens.endings import Ending
from evote.web._hosting.screens.restore_notices import RestoreState


class ShownBox(Protocol):
    """What the screens ask of a ballot box. `BallotBox` documents these members."""

    def status(self, voter: str, /) -> dict[str, VoterStatus]: ...
    def slot(self, voter: str, contest: str, /, *, holder: str | None = None) -> Slot: ...
    def attendance_note(self, voter: str, contest: str, /) -> bytes: ...
    def turnout(self) -> dict[str, int]: ...
    def without_candidates(self, voter: str, /) -> Sequence[str]: ...


class ShownElection(ABC):
    """One sealing of an election.

    Attributes:
        record: Its public record, from which anybody can verify the election.
        name: The first 12 hexadecimal digits of the election id.
        clock: Returns the time in POSIX seconds.
        is_purged: Whether its voters' data was erased, so that its box answers only from the record.
    """

    record: RecordFolder
    name: str
    clock: Clock
    is_purged: bool

    # The election

    @property
    @abstractmethod
    def public(self) -> PublicElection:
        """The seal, manifest, keys and amendments."""

    @cached_property
    def manifest(self) -> Manifest:
        """The sealed manifest. Unlike `public`, it needs no look for new amendments."""
        return self.public.manifest

    def contest(self, contest_id: str) -> AnyContest:
        """Return the election's contest with this id; raise ParameterError if there is none."""
        return self.manifest.contest(contest_id)

    @property
    @abstractmethod
    def phase(self) -> Phase:
        """The election's phase."""

    @property
    @abstractmethod
    def ending(self) -> Ending | None:
        """How the vote ended, if without a result."""

    @property
    @abstractmethod
    def box(self) -> ShownBox:
        """The ballot box. Do not keep it beyond a request."""

    @property
    @abstractmethod
    def restore_state(self) -> RestoreState:
        """What a restore means for the voters."""

    @property
    @abstractmethod
    def is_held_up(self) -> bool:
        """Whether a gap keeps the vote from being counted."""

    @property
    @abstractmethod
    def is_published(self) -> bool:
        """Whether the result files have all been written."""

    @property
    @abstractmethod
    def published_names(self) -> list[str]:
        """The names of the result files that exist."""

    @abstractmethod
    def open_cancelled_record(self) -> BinaryIO:
        """Open `record.tar` of a cancelled vote. It is never stored, since events may still enter the record."""

    @property
    def is_provisional(self) -> bool:
        """Whether the result is shown while the minutes lack signatures."""
        return False

    @property
    def all_proxies(self) -> Proxies:
        """The election's proxies."""
        return {}

    def proxies(self, voter: str) -> Sequence[Proxy]:
        """Return the proxies that a voter has given or holds."""
        return proxies_of(self.all_proxies, voter) if self.manifest.proxy_limit else ()

    def status_of_giver(self, giver: str) -> dict[str, VoterStatus]:
        """Return a voter's status for the holder of their proxy, whose visit is not the giver's (PRX-3)."""
        return self.box.status(giver)

    def revoke_proxy(self, giver: str) -> None:  # noqa: B027 - optional
        """Revoke a voter's proxy if that is still possible."""

    # Its host

    @property
    @abstractmethod
    def api(self) -> str:
        """The URL prefix of this election's web API."""

    @property
    @abstractmethod
    def downloads(self) -> str:
        """The URL prefix of the files in `published`."""

    @abstractmethod
    def url(self, page: str, *parts: str) -> str:
        """Return the address of one of this election's pages, or "" if the host has no such page.

        The pages are `vote`, `vote-by-proxy`, `contest-lists`, `printed-lists`, `profession`, `revoke-proxy` and
        `cancelled-record`.
        """

    @property
    @abstractmethod
    def storage_prefix(self) -> str:
        """How the names of this election's entries in the browser's storage begin."""

    @abstractmethod
    def derive_secret(self, purpose: str, owner: str) -> str:
        """Return 32 secret bytes in hexadecimal, which are always the same for the same arguments."""

    @abstractmethod
    def name_of(self, voter: str) -> str:
        """Return a voter's name, or else their id."""

    @property
    @abstractmethod
    def is_opening_held(self) -> bool:
        """Whether the organiser keeps the vote from opening."""

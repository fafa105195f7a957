# SPDX-License-Identifier: GPL-3.0-or-later
"""A sealed election whose pages and web API are served, and the cache in which a process keeps such elections."""

from __future__ import annotations

import hashlib
import math
import time
from abc import abstractmethod
from collections.abc import Callable, Hashable
from contextlib import suppress
from pathlib import Path
from threading import Lock
from typing import TYPE_CHECKING, BinaryIO, Final, Generic, TypeVar

from evote._core.manifest.contests import AnyContest
from evote._core.record import paths
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Seal
from evote._internal.clock import Clock, system_clock
from evote._internal.host_process import notice_fork, reset_after_fork
from evote.board.proxies import Proxies
from evote.errors import CouldNotCheck, EvoteError, ParameterError, StateError
from evote.office.archive.record_tar import open_record_tar
from evote.office.box.election_phase import Phase
from evote.office.box.integrity_problem_types import Alert, log_alert
from evote.office.box.proxies import read_proxies
from evote.office.box.service import BallotBox
from evote.office.box.voter_names import contest_ids_of
from evote.phrases import Phrase
from evote.storage.election.file_closure_markers import is_voter_data_purged
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.restore_marker import restriction
from evote.storage.election.time_note import is_held_up
from evote.storage.files import paths_in
from evote.web._hosting.integrity.findings import Finding, finding_from_alert
from evote.web._hosting.integrity.state import changing_check_state
from evote.web._hosting.page_memo import once_per_page
from evote.web._hosting.result_publishing import is_published, results_folder, shows_provisional_result
from evote.web._hosting.screens.endings import Ending, ending_of
from evote.web._hosting.screens.restore_notices import RestoreState, restore_state
from evote.web._hosting.screens.shown_election import ShownElection

if TYPE_CHECKING:
    from fastapi import FastAPI

ELECTION_FAILURES: Final = (EvoteError, OSError)
"""What is raised if an election's files or databases cannot be used."""
IDLE_SECONDS: Final = 60
"""The ballot box of a finished or replaced election is closed once it has not been used for this long."""
CHECK_SECONDS: Final = 3600
QUIET_SECONDS: Final = 600
"""The time during which a process does not repeat an alert of the ballot box."""
_OPENING_WAIT_SECONDS: Final = 5


class ServedElection(ShownElection):
    """One sealing of an election, with its public record, and its ballot box and web API once they are needed.

    A subclass supplies what depends on the host: the addresses, the sign-in, the voters' names and a secret.

    Attributes:
        folder: The election folder.
    """

    def __init__(self, folder: Path, clock: Clock = system_clock) -> None:
        self.folder, self.record, self.clock = folder, RecordFolder(folder / "record"), clock
        self._seal = self.record.bytes_of(paths.SEAL)
        Seal.from_bytes(self._seal)  # a damaged seal must not pass for another election's
        self.name = hashlib.sha256(self._seal).hexdigest()[:12]
        self.is_purged = is_voter_data_purged(folder)
        self._is_seal_final = False
        self._final_public: PublicElection | None = None
        self._opened: tuple[BallotBox, FastAPI] | None = None
        self._last_used = -math.inf
        self._alerted_at: dict[str, float] = {}
        self._opening, self._state = Lock(), Lock()  # the first may be held for long, the second never

    @abstractmethod
    def _open_box(self) -> tuple[BallotBox, FastAPI]:
        """Open the ballot box, with `alert` as its `on_alert`, and create its web API."""

    @property
    @abstractmethod
    def restore_advice(self) -> Phrase:
        """How this host restores a vote that has lost ballots. Trustees read it too."""

    @property
    @abstractmethod
    def check_turn_lock(self) -> Path:
        """The lock by which the integrity checks of all the host's votes take turns."""

    @property
    def check_interval(self) -> float:
        """The seconds between scheduled integrity checks; 0 for none."""
        return CHECK_SECONDS

    def report(self, findings: list[Finding], actor: str = "", seconds: int = 0) -> None:
        """Keep a check's findings for the committee. Without an `actor` they are the box's own, and a cast waits."""

    def alert(self, alert: Alert) -> None:
        """Log an alert of the ballot box, and leave it for the scheduler, which may run in another process."""
        log_alert(alert)
        found, now = finding_from_alert(alert), self.clock()
        with self._state:
            if 0 <= now - self._alerted_at.get(found["en"], -math.inf) < QUIET_SECONDS:
                return
            self._alerted_at[found["en"]] = now
        with suppress(*ELECTION_FAILURES), changing_check_state(self.folder) as state:
            state.alerts[found["kind"]] = int(
                now // 60 * 60
            )  # rounded like the register: somebody was voting
        self.report([found])

    @property
    def is_under_way(self) -> bool:
        """Whether the vote was opened, and may yet be closed. Reading it opens no database."""
        return is_under_way(self.folder, self.clock(), lambda: self.public)

    def was_resealed(self) -> bool:
        """Tell whether the folder now has another seal. Once the vote has opened it cannot, and nothing is read."""
        if self._is_seal_final:
            return False
        opened = self.record.has(paths.OPEN)  # first, or a resealing and an opening could pass in between
        resealed = self.record.bytes_of(paths.SEAL) != self._seal
        self._is_seal_final = opened and not resealed
        return resealed

    @property
    def is_finished(self) -> bool:
        """Whether the log has ended, so that nothing about the election changes any more."""
        return self._final_public is not None or self.record.has(paths.END)

    @property
    @once_per_page
    def public(self) -> PublicElection:
        """The election's seal, manifest, keys and amendments. Reading them opens no database."""
        if opened := self._opened:
            return opened[0].public
        if self._final_public is None and self.is_finished:
            self._final_public = self.record.election()
        return self._final_public or self.record.election()

    @property
    @once_per_page
    def phase(self) -> Phase:
        """The election's phase. For a finished one, reading it opens no database."""
        return Phase.TALLIED if self._opened is None and self.is_finished else self.box.phase

    @property
    def ending(self) -> Ending | None:
        """How the vote ended, if without a result."""
        return ending_of(self.folder, self.public, self.clock())

    @property
    def box(self) -> BallotBox:
        """The election's ballot box, which is opened on first use. Do not keep it beyond a request."""
        return self._open()[0]

    def web_api(self) -> FastAPI:
        """Return the election's web API. It may have to open the ballot box."""
        return self._open()[1]

    def web_api_if_open(self) -> FastAPI | None:
        """Return the election's web API if that takes no waiting, and otherwise None."""
        opened = self._use()
        return opened[1] if opened else None

    def _use(self) -> tuple[BallotBox, FastAPI] | None:
        with self._state:
            self._last_used = time.monotonic()
            return self._opened

    def _open(self) -> tuple[BallotBox, FastAPI]:
        if opened := self._use():
            return opened
        # If a database hangs, only one thread may hang with it: the others serve the other votes too.
        if not self._opening.acquire(timeout=_OPENING_WAIT_SECONDS):
            raise CouldNotCheck("{text}", text="The ballot box is still being opened.", check="BOX-2")
        try:
            if opened := self._use():
                return opened
            box, api = self._open_box()
            with self._state:
                self._opened, self._last_used = (box, api), time.monotonic()
            return box, api
        finally:
            self._opening.release()

    def close_if_idle(self, seconds: float) -> bool:
        """Close the ballot box unless it was used within `seconds`, and tell whether it is closed now."""
        with self._state:
            if time.monotonic() - self._last_used < seconds:
                return False
            opened, self._opened = self._opened, None
        if opened:
            opened[0].close()
        return True

    @property
    def published(self) -> Path:
        """The folder of result files for download, which `publish_results` fills."""
        return results_folder(self.folder)

    @property
    def is_published(self) -> bool:
        """Whether the election's downloadable result files have all been written."""
        return is_published(self.folder)

    @property
    def published_names(self) -> list[str]:
        """The names of the result files that exist."""
        return [path.name for path in paths_in(self.published)]

    def open_cancelled_record(self) -> BinaryIO:
        """Open `record.tar`."""
        return open_record_tar(self.folder)

    @property
    def restore_state(self) -> RestoreState:
        """What a restore means for the voters."""
        return restore_state(self.folder, self.public)

    @property
    def is_provisional(self) -> bool:
        """Whether the result is shown while the minutes lack signatures."""
        return shows_provisional_result(self.folder)

    @property
    def is_held_up(self) -> bool:
        """Whether a gap keeps the vote from being counted."""
        return is_held_up(self.folder, self.public.timetable, self.clock())

    @property
    def all_proxies(self) -> Proxies:
        """The election's proxies."""
        return read_proxies(self.folder / "private")

    def revoke_proxy(self, giver: str) -> None:
        """Revoke a voter's proxy if that is still possible. Their list of ballots then shows where it stands."""
        with suppress(ParameterError, StateError):  # pressed twice, or too late
            self.box.revoke_proxy(giver)

    def contests_of(self, voter: str) -> list[AnyContest]:
        """Return the contests that have this voter on their roll, whether or not they have voted."""
        own = contest_ids_of(self.box, voter)
        return [contest for contest in self.manifest.contests if contest.id in own]


def is_under_way(folder: Path, now: float, public: Callable[[], PublicElection] | None = None) -> bool:
    """Tell whether a vote was opened, and may yet be closed. `public` saves reading its record again."""
    record = RecordFolder(folder / "record")
    if not record.has(paths.OPEN) or record.has(paths.CLOSE) or record.has(paths.END):
        return False
    if is_voter_data_purged(folder) or restriction(folder) not in ("", "halted"):
        return False
    return not ending_of(folder, public() if public else record.election(), now)


_Key = TypeVar("_Key", bound=Hashable)
_Served = TypeVar("_Served", bound=ServedElection)


class ElectionCache(Generic[_Key, _Served]):
    """The served elections of a process. One is loaded again when it has been resealed or purged."""

    def __init__(self) -> None:
        self._loaded: dict[_Key, _Served] = {}
        self._replaced: list[_Served] = []  # no longer served, but perhaps still in use by a request
        self._lock = Lock()
        reset_after_fork(self, ElectionCache._forget_inherited)

    def _forget_inherited(self) -> object:
        """Start empty in a forked child, which lacks the threads that may hold an inherited box's locks."""
        inherited = self._loaded, self._replaced
        self._loaded, self._replaced, self._lock = {}, [], Lock()
        return inherited

    def get(self, key: _Key, load: Callable[[], _Served]) -> _Served:
        """Return the election that is kept under a key, as it is sealed now."""
        notice_fork()
        known = self._loaded.get(key)
        # After a purge, an open box would go on reading its deleted databases.
        if known and not known.was_resealed() and known.is_purged == is_voter_data_purged(known.folder):
            return known
        fresh = load()
        with self._lock:
            if (latest := self._loaded.get(key)) and latest is not known:  # another thread was quicker
                return latest
            self._loaded[key] = fresh
            self._replaced.extend([latest] if latest else [])
        return fresh

    def forget(self, is_gone: Callable[[_Key], bool]) -> None:
        """Stop serving some elections. Their ballot boxes stay open until `close_idle`, for requests under way."""
        notice_fork()
        gone = [key for key in list(self._loaded) if is_gone(key)]
        with self._lock:
            self._replaced.extend(self._loaded.pop(key) for key in gone if key in self._loaded)

    def close_idle(self, keep: Callable[[_Served], bool], idle_seconds: float = IDLE_SECONDS) -> None:
        """Close the ballot boxes that were not used for some time, except those of the elections to `keep`."""
        notice_fork()
        with self._lock:
            known = [*self._loaded.values(), *self._replaced]
        closed = {served for served in known if not keep(served) and served.close_if_idle(idle_seconds)}
        with self._lock:
            self._replaced[:] = [served for served in self._replaced if served not in closed]

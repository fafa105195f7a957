# SPDX-License-Identifier: GPL-3.0-or-later
"""A sealed vote in a folder as the screens see it, and the ballot boxes that a process keeps open."""

from __future__ import annotations

import time
from collections.abc import Mapping
from contextlib import suppress
from functools import cached_property, partial
from pathlib import Path
from typing import BinaryIO, Final

from fastapi import FastAPI

from evote._core.record import paths
from evote.office.box.attendance_reader import open_for_reading
from evote.office.box.election_phase import Phase
from evote.office.box.service import BallotBox
from evote.office.box.service_keys import derive_secret
from evote.office.box.stores.database_locations import STORES_FILE
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.office.box.voter_names import voter_names
from evote.office.remote.stored_state import is_opening_held
from evote.phrases import Phrase
from evote.storage.files import change_stamp, open_plain
from evote.web._hosting.installation import restart_notice
from evote.web._hosting.screens.voter_contests import is_closing_near
from evote.web._hosting.served_election import ELECTION_FAILURES, ElectionCache, ServedElection
from evote.web.app import create_app
from evote.web.elections.mounted_election import MountedElection, signed_in_voter
from evote.web.elections.proof_queue import ProofFile
from evote.web.elections.recent_visits import SESSION_SECONDS
from evote.web.elections.settings import Settings

_CLOSING_SECONDS: Final = 20
"""How often unused ballot boxes are closed."""


class EmbeddedElection(ServedElection, MountedElection):
    """A sealed vote in a folder."""

    def __init__(self, settings: Settings, name: str) -> None:
        super().__init__(settings.folder_of(name), settings.clock)
        self._settings, self.vote_name, self.path = settings, name, f"{settings.path}/{name}/"
        self._stamp = _seal_stamp(settings, name)

    @property
    def is_current(self) -> bool:
        """Whether its name still stands for this sealing."""
        return _seal_stamp(self._settings, self.vote_name) == self._stamp

    def _open_box(self) -> tuple[BallotBox, FastAPI]:
        box = BallotBox.open(self.folder, on_alert=self.alert, clock=self.clock)
        address = f"{self._settings.url}/{self.vote_name}"
        return box, create_app(box, authenticate=signed_in_voter, host=address, record=self.folder / "record")

    @property
    def restore_advice(self) -> Phrase:
        """The calls that restore this vote."""
        return Phrase(
            "The administrator calls {restore}, and then {resume}.",
            restore=f'votes.restore("{self.vote_name}", accept_loss=True)',
            resume=f'votes["{self.vote_name}"].continue_vote()',
        )

    @property
    def check_turn_lock(self) -> Path:
        """A lock beside those of the jobs."""
        return self._settings.folder / "locks" / "check-turn.lock"

    @cached_property
    def _secret(self) -> bytes:
        return derive_secret(self.folder, "evote.web.Elections")

    @property
    def names(self) -> Mapping[str, str]:
        """The names on the roll, by id."""
        return voter_names(self.box)

    @property
    def proof_queue(self) -> ProofFile:
        """The requests for a proof of voting."""
        return self._settings.proof_queue(self.vote_name)

    def open_published(self, name: str) -> BinaryIO:
        """Open one of `published_names`."""
        return open_plain(self.published / name)

    def note_visit(self, voter: str) -> None:
        """Remember that a member is here, if the closing may be brought forward during their visit (BOX-8)."""
        if not self.manifest.early_closing:
            return
        now, phase, hours = self.clock(), self.phase, self.public.timetable
        if phase == Phase.OPEN or (
            phase == Phase.SEALED and hours.opens - SESSION_SECONDS < now < hours.closes
        ):
            try:
                self._settings.visits(self.vote_name).note(self.box, voter, now)
            except ELECTION_FAILURES as error:  # they can still vote
                log_for_operator(f"Visits to the vote {self.vote_name} cannot be noted: {error}")

    def connect_near_closing(self, voter: str) -> None:
        """Let a member whose visit spans the closing time cast all their ballots, without waiting for the scheduler."""
        if not is_closing_near(self, SESSION_SECONDS):
            return
        since: float | None = self.clock()
        if self.phase != Phase.OPEN:
            since = None
            with suppress(*ELECTION_FAILURES):  # the job `grace` reports it
                since = self._settings.visits(self.vote_name).at_closing(self.box).get(voter)
        if since is not None:
            self.box.connect(voter, signed_in_at=since)

    @property
    def is_opening_held(self) -> bool:
        """Whether the organiser keeps the vote from opening. If that cannot be read, pages show the sealed hours."""
        try:
            return is_opening_held(self.folder)
        except ELECTION_FAILURES:
            return False


class _ReadOnlyElection(EmbeddedElection):
    """A vote for questions that must write nothing. Its web API has no routes."""

    def _open_box(self) -> tuple[BallotBox, FastAPI]:
        return open_for_reading(self.folder, self.clock), FastAPI(openapi_url=None)


class SealedVotes:
    """The sealed votes that this process has used."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._cache = ElectionCache[tuple[str, str, bool], EmbeddedElection]()
        self._next_closing = time.monotonic() + _CLOSING_SECONDS

    def get(self, name: str, *, read_only: bool = False) -> EmbeddedElection | None:
        """Return an existing vote as it is sealed now, or None if it is not sealed."""
        if time.monotonic() >= self._next_closing:  # a web worker has no background task for this
            self.close_unused()
            with suppress(*ELECTION_FAILURES):  # files are missing while an upgrade is under way
                if notice := restart_notice():
                    log_for_operator(notice)
        if not (stamp := _seal_stamp(self._settings, name)):
            return None
        kind = _ReadOnlyElection if read_only else EmbeddedElection
        return self._cache.get((name, stamp, read_only), partial(kind, self._settings, name))

    def close_unused(self) -> None:
        """Close the idle ballot boxes of votes that are finished, replaced or deleted."""
        self._next_closing = time.monotonic() + _CLOSING_SECONDS
        with suppress(*ELECTION_FAILURES):  # one vote's files must not fail a request for another
            self._cache.forget(lambda key: _seal_stamp(self._settings, key[0]) != key[1])
            self._cache.close_idle(lambda served: served.is_current and not served.is_finished)

    def close(self, name: str) -> None:
        """Close a vote's ballot box at once."""
        self._cache.forget(lambda key: key[0] == name)
        self._cache.close_idle(lambda served: served.vote_name != name, idle_seconds=0)

    def close_all(self) -> None:
        """Close every ballot box at once."""
        self._cache.close_idle(lambda _served: False, idle_seconds=0)


def _seal_stamp(settings: Settings, name: str) -> str:
    """Tell apart the votes that have had one name: another process may have deleted or restored it.

    The stamp also changes with the databases' URLs, so that every worker reconnects.
    """
    folder = settings.folder_of(name)
    seal = change_stamp(folder / "record" / paths.SEAL)
    return seal and f"{seal} {change_stamp(folder / 'private' / STORES_FILE)}"

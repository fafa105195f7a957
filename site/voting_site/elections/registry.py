# SPDX-License-Identifier: GPL-3.0-or-later
"""The elections of the votes that this site serves: each one's ballot box and web API, opened when they are needed."""

from __future__ import annotations

import hashlib
import math
import time
from functools import cache, cached_property, partial
from pathlib import Path
from threading import Lock
from typing import Final

from django.conf import settings
from django.http import Http404
from fastapi import FastAPI

from evote import BallotBox, PublicElection, RecordFolder
from evote.box import Alert, Phase, ProofProcesses, log_alert, log_for_operator
from evote.errors import CouldNotCheck, EvoteError
from evote.frontend.files import is_voter_data_purged
from evote.manifest import AnyContest, Manifest
from evote.office import Exchange
from evote.record import Seal, paths
from evote.web import create_app
from voting_site.elections.integrity_alert_emails import raise_alert
from voting_site.elections.web_api_authentication import authenticate_bureau, authenticate_voter
from voting_site.endings import Ending, ending_of
from voting_site.integrity_check_subprocess import finding_from_alert
from voting_site.page_memo import once_per_page
from voting_site.result_publishing import is_published, results_folder
from voting_site.votes import Vote, all_votes, current_vote

ELECTION_FAILURES: Final = (EvoteError, OSError)
"""What is raised if an election's files or databases cannot be used."""
IDLE_SECONDS: Final = 60
"""The ballot box of a finished or replaced election is closed once it has not been used for this long."""
_OPENING_WAIT_SECONDS: Final = 5


class ServedElection:
    """One sealing of an election that this site serves, with its ballot box, public record and URLs.

    Attributes:
        vote: The vote that it belongs to.
        folder: The election folder.
        record: The folder of its public record, from which anybody can verify the election.
        name: The first 12 hexadecimal digits of the election id, which identify it in URLs.
        is_purged: Whether its voters' data was erased, so that its box answers only from the record.
    """

    def __init__(self, vote: Vote, folder: Path) -> None:
        self.vote, self.folder, self.record = vote, folder, RecordFolder(folder / "record")
        self._seal = self.record.bytes_of(paths.SEAL)
        Seal.from_bytes(self._seal)  # a damaged seal must not pass for another election's
        self.name = hashlib.sha256(self._seal).hexdigest()[:12]
        self.is_purged = is_voter_data_purged(folder)
        self._is_seal_final = False
        self._final_public: PublicElection | None = None
        self._opened: tuple[BallotBox, FastAPI] | None = None
        self._last_used = -math.inf
        self._opening, self._state = Lock(), Lock()  # the first may be held for long, the second never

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

    @cached_property
    def manifest(self) -> Manifest:
        """The sealed manifest. Unlike `public`, it needs no look for new amendments."""
        return self.public.manifest

    @property
    @once_per_page
    def phase(self) -> Phase:
        """The election's phase. For a finished one, reading it opens no database."""
        return Phase.TALLIED if self._opened is None and self.is_finished else self.box.phase

    @property
    def ending(self) -> Ending | None:
        """How the vote ended, if without a result."""
        return ending_of(self.folder, self.public)

    @property
    def is_opening_held(self) -> bool:
        """Whether the organiser keeps the vote from opening. If that cannot be read, pages show the sealed hours."""
        try:
            return bool(self.vote.desk_id) and Exchange(self.folder).is_opening_held()
        except ELECTION_FAILURES:
            return False

    @property
    def box(self) -> BallotBox:
        """The election's ballot box, which is opened on first use. Do not keep it beyond a request."""
        return self._open()[0]

    def web_api(self) -> FastAPI:
        """Return the election's web API, authenticated by the site's sessions. It may have to open the ballot box."""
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
            box = BallotBox.open(self.folder, proofs=proof_pool(), on_alert=self.alert)
            api = create_app(
                box,
                authenticate=partial(authenticate_voter, self.vote),
                bureau=partial(authenticate_bureau, self.vote),
                host=settings.SITE_ADDRESS,
                record=self.folder / "record",
            )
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

    def alert(self, alert: Alert) -> None:
        """Log an integrity alert from the ballot box, and report it to the election bureau in the background."""
        log_alert(alert)
        raise_alert(self.name, finding_from_alert(alert), self.vote)

    @property
    def api(self) -> str:
        """The URL prefix of this election's web API."""
        return f"{self.vote.path}vote/{self.name}/v1"

    @property
    def downloads(self) -> str:
        """The URL prefix of the files in `published`."""
        return f"{self.vote.path}published/{self.name}"

    @property
    def published(self) -> Path:
        """The folder of result files for download, which `publish_results` fills."""
        return results_folder(self.folder)

    @property
    def is_published(self) -> bool:
        """Whether the election's downloadable result files have all been written."""
        return is_published(self.folder)

    def contest(self, contest_id: str) -> AnyContest:
        """Return the election's contest with this id; raise ParameterError if there is none."""
        return self.manifest.contest(contest_id)


_loaded: dict[tuple[str, Path], ServedElection] = {}
"""By the vote's key and the election's folder."""
_replaced: list[ServedElection] = []
"""Resealed or taken offline, but perhaps still in use by a request."""
_lock = Lock()


def served_elections(vote: Vote | None = None) -> tuple[ServedElection, ...]:
    """Return the elections of a vote, by default the current one, as they are sealed now.

    Raises one of `ELECTION_FAILURES` if a seal cannot be read.
    """
    vote = vote or current_vote()
    return tuple(_served(vote, folder) for folder in vote.folders)


@once_per_page
def _served(vote: Vote, folder: Path) -> ServedElection:
    known = _loaded.get((vote.key, folder))
    # After a purge, an open box would go on reading its deleted databases.
    if known and not known.was_resealed() and known.is_purged == is_voter_data_purged(folder):
        known.vote = vote
        return known
    fresh = ServedElection(vote, folder)
    with _lock:
        if (latest := _loaded.get((vote.key, folder))) and latest is not known:  # another thread was quicker
            return latest
        _loaded[vote.key, folder] = fresh
        _replaced.extend([latest] if latest else [])
    return fresh


def election_or_404(name: str) -> ServedElection:
    """Return the current vote's election with this URL name, or raise Http404."""
    for served in served_elections():
        if served.name == name:
            return served
    raise Http404


def unfinished_elections() -> list[ServedElection]:
    """Return the elections of all votes whose log has not ended. One that cannot be read is logged and left out."""
    found = []
    for vote in all_votes():
        try:
            found += [
                served for served in served_elections(vote) if not (served.is_finished or served.is_purged)
            ]
        except ELECTION_FAILURES as error:
            log_failure(vote, error)
    return found


def log_failure(vote: Vote, error: Exception) -> None:
    """Tell the operator why a vote cannot be served, without repeating it at every request."""
    known = isinstance(error, ELECTION_FAILURES)  # the text of any other may hold anything
    log_for_operator(f"The vote at {vote.path} cannot be served: {error if known else type(error).__name__}")


def close_unused_boxes(keep: set[ServedElection], idle_seconds: float = IDLE_SECONDS) -> None:
    """Close the idle ballot boxes of all elections but `keep`, and forget the elections that are no longer online."""
    online = {(vote.key, folder) for vote in all_votes() for folder in vote.folders}
    with _lock:
        _replaced.extend(_loaded.pop(key) for key in _loaded.keys() - online)
        candidates = [served for served in (*_loaded.values(), *_replaced) if served not in keep]
    closed = {served for served in candidates if served.close_if_idle(idle_seconds)}
    with _lock:
        _replaced[:] = [served for served in _replaced if served not in closed]


@cache
def proof_pool() -> ProofProcesses:
    """Return the process pool that verifies ballot proofs, so that verification blocks no other request."""
    return ProofProcesses(settings.PROOFS_AT_ONCE)

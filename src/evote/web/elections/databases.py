# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the votes of `Elections` in step with its argument `databases`: a new password, or a new server.

BAK-38: A vote takes new passwords for its databases once they work. It changes to other databases only if those are
its own, are undamaged, and hold all its marks and ballots.

Spec: BAK-38
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from typing import Final

from evote._core.record import paths
from evote.errors import REFUSALS, CouldNotCheck, EvoteError, ParameterError, StateError, StorageError
from evote.office.box import locks
from evote.office.box.copied_stores import find_damage
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.ballot_sealing_key import slot_keys_in
from evote.office.box.stores.connect import open_stores, resolve_locations, save_locations
from evote.office.box.stores.database_locations import (
    STORES_FILE,
    StoreLocations,
    StoresFile,
    database_owner_id,
    has_database_owner,
)
from evote.office.box.stores.interfaces import BoxStore, RegisterStore
from evote.office.box.stores.surviving_tables import verify_reachable
from evote.office.organiser_api import Office
from evote.office.setup.validation import verify_separate_database_users
from evote.phrases import Phrase
from evote.storage.election.file_closure_markers import is_voter_data_purged
from evote.storage.files import is_file, read_document, write_durably
from evote.web._hosting.host import Host
from evote.web._hosting.job_runner import RETRY_SECONDS
from evote.web._hosting.jobs.job import Job, JobRun
from evote.web._hosting.problems import Problem
from evote.web._hosting.vote_scheduler import VoteScheduler
from evote.web.elections.database_urls import Urls, are_same_databases, saved_urls
from evote.web.elections.settings import Settings

_OTHER_DATABASES: Final = Problem(
    "databases",
    Phrase(
        "This vote still uses other databases than those configured. If they have moved, stop the workers and call "
        "switch_databases()."
    ),
    "BAK-38",
)
_UNTESTED: Final = Problem(
    "databases",
    Phrase("The new database password could not be used, so this vote keeps the old one."),
    "BAK-38",
)


class DatabasesJob(Job):
    """Gives a vote a new password once it works, and reports any other change."""

    name = "databases"

    def __init__(self, host: Host, urls: Urls | None) -> None:
        super().__init__(host)
        self._urls = urls

    def first_look(self, folder: Path) -> None:
        """Save a new password before another job fails for want of it."""
        with suppress(EvoteError):  # `run` tries again, and reports it
            if (
                self._urls
                and _is_outdated(folder, self._urls)
                and are_same_databases(saved_urls(folder), self._urls)
            ):
                _save(folder, self._urls)

    def run(self, run: JobRun) -> float:
        """Compare the vote's URLs with the host's."""
        if not (self._urls and _is_outdated(run.vote, self._urls)):
            run.report([])
        elif not are_same_databases(saved_urls(run.vote), self._urls):
            run.report([_OTHER_DATABASES])
        else:
            try:
                _save(run.vote, self._urls)
            except StorageError as error:  # reported as untested, and tried again
                run.report([_UNTESTED._replace(cause=error.phrase)])
                return self.host.clock() + RETRY_SECONDS if run.in_background else 0
            run.report([])
            run.problems.retry_now(run.vote)
        return math.inf


def database_warnings(settings: Settings) -> Iterator[Phrase]:
    """Yield a sentence if `databases` cannot be reached, unless the probe of an open vote would say so."""
    if not (urls := settings.databases):
        return
    for folder in map(settings.folder_of, settings.names()):
        is_open = is_file(folder / "record" / paths.OPEN) and not is_file(folder / "record" / paths.END)
        if is_open and not is_file(folder / "record" / paths.CLOSE) and saved_urls(folder) == urls:
            return
    try:
        for url in urls:
            verify_reachable(url)
    except CouldNotCheck as error:  # reported instead
        yield Phrase(
            "The databases cannot be reached, so this process can neither create nor restore a vote. {reason}",
            reason=error.phrase,
        )


def use_databases(office: Office, urls: Urls) -> None:
    """Give a new vote its schemas."""
    for url in urls:  # first, so that an outage leaves nothing to drop
        verify_reachable(url)
    note_schemas(office.folder, urls)
    office.use_stores(*urls)


def note_schemas(folder: Path, urls: Urls) -> None:
    """Record where a new vote may have schemas, so that they can be dropped even if making them is interrupted."""
    stores = StoresFile.make(
        version=3, register_url=urls[0], box_url=urls[1], spare_folder="", schemas=("register", "box")
    )
    write_durably(folder / "private" / STORES_FILE, stores.to_bytes(), mode=0o600)


def shares_stores(settings: Settings, folder: Path) -> bool:
    """Tell whether a folder that is not served has the stores of a vote that is, as a copy does."""
    owner = _owner(folder)
    return bool(owner) and any(_owner(settings.folder_of(name)) == owner for name in settings.names())


def _owner(folder: Path) -> str:
    private = folder / "private"
    return database_owner_id(private, create=False) if has_database_owner(private) else ""


def switch_databases(settings: Settings, scheduler: VoteScheduler) -> None:
    """Point every vote in PostgreSQL at `databases`, unless one of them is not wholly there."""
    if not (urls := settings.databases):
        raise ParameterError("Name the new databases first, in the argument databases of Elections.")
    folders = [one for one in map(settings.folder_of, settings.names()) if _is_outdated(one, urls)]
    with ExitStack() as held:
        for folder in folders:
            held.enter_context(scheduler.paused(folder))
            held.enter_context(locks.all_locks(folder / "private", handed_over_too=True))
            try:
                _verify_copy(folder, urls)
            except REFUSALS as error:
                raise StateError(
                    "The new databases do not hold the vote {name} as it is now, so no vote was switched. {reason}",
                    name=folder.name,
                    reason=error.phrase,
                    check="BAK-38",
                ) from None
        for folder in folders:
            _save(folder, urls)
            scheduler.problems.report(folder, DatabasesJob.name, [])


def _is_outdated(folder: Path, urls: Urls) -> bool:
    saved = saved_urls(folder)
    return all(saved) and saved != urls and not is_voter_data_purged(folder)


@contextmanager
def _opened(folder: Path, urls: Urls) -> Iterator[tuple[RegisterStore, BoxStore]]:
    """Open a vote's stores at these URLs, which verifies their owner. Even for a draft, nothing is created."""
    private = folder / "private"
    register, box = open_stores(private, resolve_locations(private, StoreLocations(*urls)), create=False)
    with closing(register), closing(box):
        yield register, box


def _save(folder: Path, urls: Urls) -> None:
    for url in urls:  # this process's open connections outlive their password
        verify_reachable(url)
    with _opened(folder, urls) as stores:
        spare = read_document(folder / "private" / STORES_FILE, StoresFile).spare_folder
        save_locations(folder / "private", *urls, spare, stores)


def _summary(folder: Path, urls: Urls) -> object:
    with _opened(folder, urls) as (register, box):
        return register.confirmed(), register.roll_salt(), box.count(), box.state()


def _verify_copy(folder: Path, urls: Urls) -> None:
    old = new = _summary(folder, urls)
    with suppress(StorageError):  # the old server may be gone, and the folder has its own count
        old = _summary(folder, saved_urls(folder))
    with BoxContext.open(folder, StoreLocations(*urls)) as copy:
        verify_separate_database_users(copy)
        mark = copy.ballots.store.state().slot_key
        key = next((key for key in slot_keys_in(copy.private).values() if key.mark == mark), None)
        fewest = min(copy.ballots.store.count(), copy.register.confirmed() + len(copy.register.in_flight()))
        is_behind = (mark and not key) or fewest < copy.high_water.read()
        if old != new or (is_behind and not copy.record.is_cancelled()):
            raise StateError(
                "The copy is out of date: stop the workers and the scheduler, and copy both databases again."
            )
        if damage := find_damage(copy, key):
            raise StateError("The register or the box is damaged: {reason}.", reason=damage)

# SPDX-License-Identifier: GPL-3.0-or-later
"""`Vote.close_file`: `FileClosure`, and the copies of the voters' data that `Elections` keeps elsewhere.

Spec: ARC-6, BAK-34
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from functools import partial
from pathlib import Path
from zoneinfo import ZoneInfo

from evote._core.record.archive import PurgeEntry
from evote.errors import REFUSALS, CouldNotCheck, ParameterError, StateError
from evote.languages import translate
from evote.office.archive.purge import VOTER_DATA
from evote.office.box.stores.shared_locations import has_own_databases
from evote.office.box.stores.surviving_tables import database_name, drop_set_aside, owners_set_aside
from evote.office.remote.file_closure import FileClosure
from evote.office.restore_sources import read_owner
from evote.phrases import Phrase, printable
from evote.storage.election.file_closure_markers import is_voter_data_purged
from evote.storage.files import exists, hold_lock, remove_tree
from evote.web._hosting.vote_scheduler import VoteScheduler
from evote.web.elections.backups import VoteBackups, back_up_now
from evote.web.elections.database_urls import are_same_databases, saved_urls
from evote.web.elections.embedded_election import SealedVotes
from evote.web.elections.restoring.set_aside import SET_ASIDE, WORK_FOLDER, erase_keys_set_aside, old_folders
from evote.web.elections.settings import Settings


def close_file(
    settings: Settings, scheduler: VoteScheduler, sealed: SealedVotes, name: str, by: str
) -> list[str]:
    """Close a vote's file, and return a sentence for each place that may still name its voters."""
    verify_author(by)
    folder = settings.folder_of(name)
    with hold_lock(settings.lock_path(name, "create")), scheduler.paused(folder):
        if not (closure := FileClosure.read(settings.exchange(name))):
            raise not_ended_error()
        if backups := VoteBackups.of(settings, folder):
            backups.verify_may_erase()
        closure.close(by=by, purge_elsewhere=partial(_erase_copies, settings, name))
        sealed.close(name)
        if failures := back_up_now(settings, name):
            raise CouldNotCheck(
                "The file is closed, but its backups may still name voters: call close_file again. {reason}",
                reason=failures[0],
            )
        if is_voter_data_purged(folder):
            left = [
                Phrase("{place} may still name voters: erase this vote's data there.", place=place)
                for place in dict.fromkeys(_remaining_places(settings, name))
            ]
        else:
            left = [kept_until(closure.purgeable_at, settings.zone)]
    return [translate(settings.language, sentence) for sentence in left]


def not_ended_error() -> StateError:
    """Return the refusal to close the file of a vote that goes on."""
    return StateError("A file is closed only once its vote has ended.", check="ARC-6")


def kept_until(time: int, zone: ZoneInfo) -> Phrase:
    """Say that the law keeps the voters' data for longer than the shares."""
    day = datetime.fromtimestamp(time, zone).date()
    return Phrase("The voters' data must be kept until {day}: call close_file again after that.", day=day)


def verify_author(by: str) -> None:
    """Refuse a name that cannot be recorded, before anything is destroyed."""
    try:
        PurgeEntry.make(item=VOTER_DATA, time=0, by=by, how="deleted", remark="")
    except REFUSALS:
        raise ParameterError("{argument} must be a person's name, on one line.", argument="by") from None


def _erase_copies(settings: Settings, name: str) -> None:
    """Erase what provably belongs to this vote. That comes first, since the purge removes the id which proves it."""
    settings.visits(name).erase()
    settings.proof_queue(name).erase()
    folder = settings.folder_of(name)
    if not (owner := read_owner(folder / "private")):
        return
    for url in filter(None, urls := saved_urls(folder)):
        drop_set_aside(url, owner.decode(errors="replace"))
    erase_keys_set_aside(settings, name)
    for old in list(old_folders(settings, name)):
        with suppress(*REFUSALS):  # a damaged one is named instead
            is_own = old.parent == settings.folder / SET_ASIDE and read_owner(old / "private") == owner
            if is_own and not _other_databases(old, urls):  # or nothing would say where those are
                remove_tree(old)


def _other_databases(old: Path, urls: tuple[str, str]) -> list[str]:
    """Return the URLs that a replaced folder used, unless the vote still uses them."""
    former = saved_urls(old)
    return [] if are_same_databases(former, urls) else [*filter(None, former)]


def _remaining_places(settings: Settings, name: str) -> Iterator[str]:
    folder = settings.folder_of(name)
    urls = saved_urls(folder)
    for old in old_folders(settings, name):
        yield printable(old)
        with suppress(*REFUSALS):  # it may be damaged
            yield from map(_database, _other_databases(old, urls))
    if exists(interrupted := settings.folder / WORK_FOLDER / name):
        yield printable(interrupted)
    for url in filter(None, urls):
        if has_own_databases(folder / "private"):  # tables in the default schema are never dropped
            yield _database(url)
        for schema, owner in owners_set_aside(url).items():
            if not owner:
                yield f"{_database(url)}.{printable(schema)}"


def _database(url: str) -> str:
    return f"postgresql:{database_name(url)}"

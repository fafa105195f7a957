# SPDX-License-Identifier: GPL-3.0-or-later
"""A consistent copy of an election's files and rows, made while it takes ballots, and loading those rows again.

Keys are recognised by their file names. One that somebody has renamed, or packed into an archive in the site's folder,
is copied into the backup. Settings that were given in the environment are in no backup, unless they are paths.

BAK-10: A snapshot shows an election at one instant. A ballot that is cast afterwards is left out, and so is its
voter's mark.

BAK-16: A restore overwrites no database. It fills an empty one, keeps one that has survived and agrees with the
backup, and refuses any other.

Spec: BAK-10, BAK-11, BAK-12, BAK-16
"""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from typing import BinaryIO, Final, Literal, cast

from evote._core.encoding.canonical_document_base import Document
from evote._core.record.log_entry import LogPhase
from evote._internal.clock import Clock, system_clock
from evote.errors import CouldNotCheck, StateError, WrongFile
from evote.office.box import locks, proof_cache
from evote.office.box.cast_stop import STOP_FILE
from evote.office.box.election_phase import log_phase
from evote.office.box.rollback_detection import HighWaterMark
from evote.office.box.stores import row_dump
from evote.office.box.stores.connect import open_stores, read_url, resolve_locations, save_locations
from evote.office.box.stores.database import Database
from evote.office.box.stores.database_locations import STORES_FILE, StoreLocations, StoresFile
from evote.office.box.stores.shared_locations import assign_schema, other_stores_refused, shared_schema
from evote.office.remote.seat import advance_lock
from evote.office.remote.stored_state import exchange_folder
from evote.phrases import printable
from evote.storage.election.file_closure_markers import is_voter_data_purged
from evote.storage.election.log_writer_state import STATE_FILE
from evote.storage.election.private_folder import private_folder
from evote.storage.election.restore_marker import RESTORE_PENDING_FILE, RESTORED_SIZE_FILE
from evote.storage.file_location_type import Location
from evote.storage.files import (
    change_stamp,
    entries_of,
    is_file,
    is_folder,
    open_plain,
    paths_in,
    read_document,
    remove_file,
    remove_tree,
    storing,
)
from evote.storage.shared_folder import SharedFolder

_ROWS: Final = "snapshot"  # the folder in `private/` that holds the rows until they are loaded
_COUNTS: Final = "counts.json"
_CHUNK_BYTES: Final = 1 << 20
_NEVER_COPIED: Final = re.compile(
    r"""(.*[^a-z0-9])?slot(\W.*)?\.key.*          # also what a person or an editor calls a copy of it
    | (register|box)\.db.* | ballots\.most        # rows and counter are copied at one instant instead
    | .*\.lock | \..*\.tmp | \.copy-.* | \.nfs.* | lost\+found""",
    re.VERBOSE | re.DOTALL,
)


class _Counts(Document):
    type: Literal["evote/snapshot-counts"] = "evote/snapshot-counts"
    version: Literal[1] = 1
    marks: int
    ballots: int
    most: int


@dataclass(frozen=True, slots=True)
class ElectionSnapshot:
    """What `snapshot_election` copied.

    Attributes:
        time: When the register was read, in POSIX seconds.
        ballots: How many the box held then.
        pause: For how many seconds casts were stopped.
        missing: How many more ballots the box once held (BOX-4).
    """

    time: int
    ballots: int
    pause: float
    missing: int = 0


def snapshot_files(
    path: Location, name: str, write: Callable[[str, bytes], None], skip: Callable[[Location], bool]
) -> None:
    """Copy a file or folder without slot keys, server-held keys, stores, locks and temporary files.

    Args:
        path: What to copy. Links are followed.
        name: Its name in the copy; "" for the top folder.
        write: Called with a file's name and each piece of it in turn, and once for a folder, whose name ends in "/".
        skip: Tells which other files and folders to leave out.

    Spec: BAK-12
    """
    is_server_key = path.name.startswith("server-key") and not is_folder(path / "private")
    if name and (_NEVER_COPIED.fullmatch(path.name) or (is_server_key and is_folder(path)) or skip(path)):
        return
    if is_folder(path):
        if prefix := name and f"{name}/":
            write(prefix, b"")
        for entry in entries_of(path, leftovers=True):
            snapshot_files(entry.path, prefix + entry.name, write, skip)
        return
    try:
        file = open_plain(path)
    except WrongFile:  # removed meanwhile, or a socket
        return
    with file:
        _copy(file, name, write)


def _copy(file: BinaryIO, name: str, write: Callable[[str, bytes], None]) -> None:
    while True:
        with storing(name):
            chunk = file.read(_CHUNK_BYTES)
        write(name, chunk)
        if len(chunk) < _CHUNK_BYTES:
            return


def snapshot_election(
    directory: Location,
    write: Callable[[str, bytes], None],
    *,
    skip: Callable[[Location], bool] = lambda _path: False,
    clock: Clock = system_clock,
) -> ElectionSnapshot:
    """Copy an election as it is at one instant. Casts stop only while the register is read and the ballots listed.

    The copy is secret: it holds the roll, the attendance and the service's keys. To use it, write its files into
    an empty folder and call `load_snapshot`, then `restore_election`.
    `write` gets the name and the next chunk of each file, and a folder as a name that ends in a slash.
    What `skip` selects is left out.

    Spec: BAK-10
    """
    private = private_folder(directory)
    with ExitStack() as held:
        if is_folder(exchange_folder(directory)):
            held.enter_context(advance_lock(directory))
        held.enter_context(locks.sequencer_lock(private, handed_over_too=True))
        stores, tables, counts = None, {}, None
        is_draft = log_phase(private) == LogPhase.EMPTY
        if not is_voter_data_purged(directory) and (not is_draft or is_file(private / "place")):
            stores = held.enter_context(_opened_stores(private, create=is_draft))
        began = time.monotonic()
        # Not the box's own lock, which needs the slot key. An interrupted cast is copied, and settled after a restore.
        with locks.exclusive_lock(private):
            now, log_state = int(clock()), change_stamp(private / STATE_FILE)
            # Proxies change without the log's lock. An open file keeps its contents when it is replaced.
            proxies = {path: held.enter_context(open_plain(path)) for path in paths_in(private, "prox*.json")}
            if stores:
                for store in stores:
                    store.wait_for_others()
                tables = row_dump.freeze_rows(*stores)
                most = HighWaterMark(private).read()
                counts = _Counts.make(marks=stores[0].count(), ballots=stores[1].count(), most=most)
        pause = time.monotonic() - began
        apart = {*proxies, private / _ROWS, private / RESTORED_SIZE_FILE, private / RESTORE_PENDING_FILE}
        apart |= {private / "problems", private / STOP_FILE, private / proof_cache.FOLDER}  # of this machine
        databases = {f"{store.name}{end}" for store in stores or () for end in ("", "-journal")}
        snapshot_files(
            directory, "", write, lambda path: path in apart or str(path) in databases or skip(path)
        )
        write(f"private/{RESTORE_PENDING_FILE}", b"")
        for path, file in proxies.items():
            _copy(file, f"private/{path.name}", write)
        for table, chunks in tables.items():
            for chunk in chunks:
                write(f"private/{_ROWS}/{table}", chunk)
        if counts:
            write(f"private/{_ROWS}/{_COUNTS}", counts.to_bytes())
        if change_stamp(private / STATE_FILE) != log_state:
            raise CouldNotCheck("The log changed while it was being copied; try again.")
    if not counts:
        return ElectionSnapshot(now, 0, pause)
    return ElectionSnapshot(now, counts.ballots, pause, max(0, counts.most - counts.ballots))


@contextmanager
def _opened_stores(private: Location, *, create: bool) -> Iterator[tuple[Database, Database]]:
    register, box = open_stores(private, resolve_locations(private, StoreLocations()), create=create)
    with closing(register), closing(box):
        yield cast("tuple[Database, Database]", (register, box))


def load_snapshot(directory: Location, *, register: str | None = None, box: str | None = None) -> int:
    """Load the rows that `snapshot_election` left in a folder into empty stores. Safe to repeat.

    A database of this election that has survived is kept as it is, with any ballots cast since the snapshot.
    In a shared folder the rows go into the shared databases, and no URL may be given (SRV-17).

    Args:
        directory: The folder with the snapshot's files.
        register: A database URL, or "" for an SQLite file in the folder. By default the election keeps its
            PostgreSQL database; an SQLite file is always made in the folder, wherever the original lay.
        box: The same for the ballots.

    Returns:
        The number of ballots in the box.

    Raises:
        StateError: A database is older than the snapshot, or is later while the other is empty (BAK-16).
        StorageError: A database cannot be reached, or is another election's (BOX-2).
    """
    private = private_folder(directory)
    _choose_stores(private, register, box)
    if is_voter_data_purged(directory) or not is_file(private / "place"):
        return 0
    rows = private / _ROWS
    is_pending = is_file(rows / _COUNTS)
    with _opened_stores(private, create=is_pending) as stores:
        _note_schemas(private, stores)
        if is_pending:
            counts = read_document(rows / _COUNTS, _Counts)
            for store in _empty_stores(private, stores, counts):
                with store.transaction() as connection:
                    for table in store.tables:
                        with open_plain(rows / table.name) as file:
                            row_dump.insert_rows(connection, table, file)
            HighWaterMark(private).raise_to(counts.most)
            remove_file(rows / _COUNTS)
        remove_tree(rows)
        return stores[1].count()


def _choose_stores(private: Location, register: str | None, box: str | None) -> None:
    def chosen(given: str | None, former: str) -> str:
        if given is not None:
            return given
        return former if former and read_url(former).get_backend_name() != "sqlite" else ""

    if SharedFolder.find(private):
        if register or box:
            raise other_stores_refused()
        if (
            is_file(private / _ROWS / _COUNTS)
            or not is_file(private / "place")
            or is_voter_data_purged(private.parent)
        ):
            assign_schema(private)
        return
    if shared_schema(private):  # back on one machine
        remove_file(private / STORES_FILE)
    if is_file(private / STORES_FILE):
        old = read_document(private / STORES_FILE, StoresFile)
        save_locations(
            private, chosen(register, old.register_url), chosen(box, old.box_url), old.spare_folder
        )
    elif register or box:
        save_locations(private, register or "", box or "", "")


def _note_schemas(private: Location, stores: tuple[Database, Database]) -> None:
    """Save which stores have a schema of their own, since the databases may not be those of the snapshot."""
    if is_file(private / STORES_FILE) and not shared_schema(private):
        saved = read_document(private / STORES_FILE, StoresFile)
        save_locations(private, saved.register_url, saved.box_url, saved.spare_folder, stores)


def _empty_stores(private: Location, stores: tuple[Database, Database], counts: _Counts) -> list[Database]:
    """Return the stores to fill; refuse one that has survived and would not agree with the rest."""
    empty = [store for store in stores if not row_dump.has_rows(store)]
    for store, expected in zip(stores, (counts.marks, counts.ballots), strict=True):
        if store not in empty and ((found := store.count()) < expected or (empty and found > expected)):
            raise StateError(
                "The database {name} counts {found} and the backup {expected}, so nothing was overwritten: bring "
                "back the latest register and box, or name two empty databases in {file} to lose the ballots "
                "cast since the backup.",
                name=store.name,
                found=found,
                expected=expected,
                file=printable(private / STORES_FILE),
                check="BAK-16",
            )
    return empty

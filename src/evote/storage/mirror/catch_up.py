# SPDX-License-Identifier: GPL-3.0-or-later
"""Bringing a server's disk up to the database's version.

SRV-4: A server applies newer rows only once the database's standby has them. A process that finds an unfinished write
catches up before it gets a lock, and a write from a disk that is behind fails.

SRV-5: If the database does not know the disk's version, catching up raises `MirrorConflict` and changes nothing. A
database takes the upload of one folder only.

SRV-39: A server whose disk is newer than the database changes no mirrored file and takes no lease, because its folder
may still save the vote. With `--force`, it reports the loss and erases what differs from the database.

Spec: SRV-4, SRV-5, SRV-8, SRV-39
"""

from __future__ import annotations

import errno
import logging
import stat
from pathlib import PurePosixPath

from evote.errors import CouldNotCheck
from evote.storage.mirror.database import Database
from evote.storage.mirror.disk import Disk, Rename, State, mode_of, walk
from evote.storage.mirror.names import is_secret, is_valid
from evote.storage.mirror.rows import Head, Row, Tables

_log = logging.getLogger("evote.standby")


class MirrorConflict(CouldNotCheck):
    """A server's disk shows changes that the database has lost. Serving from either could fork a log."""


def is_committed(database: Database, head: Head) -> bool:
    """Tell whether the database and its standby have a version."""
    with database.autocommit() as tables:
        is_known = tables.knows(head)
        tables.write_wal_marker()
        return is_known


def verify_not_newer(disk: Disk, tables: Tables, state: State) -> None:
    """Raise `MirrorConflict` unless the database has the version that the disk shows."""
    if not tables.knows(state.head):
        raise MirrorConflict(
            "{folder} is newer than its database, which has lost changes. Restore the latest database.",
            folder=disk.root,
            check="SRV-5",
        )


def catch_up(disk: Disk, database: Database, *, compare: bool = False) -> State:
    """Apply the rows that are newer than the disk, or with `compare` all. The caller holds the write lock."""
    state = disk.state()
    if disk.is_flagged():
        with database.autocommit() as tables:
            tables.head(wait=True)
        rename = disk.pending_rename()
        if rename and rename.version > state.head.version:
            # Rows alone would lose what is not mirrored: a target elsewhere, or a folder's ballot counter.
            is_due = is_committed(database, Head(rename.version, rename.id))
            if is_due and mode_of((disk.root / rename.target).parent):
                _finish(disk, rename)
    with database.transaction() as tables:
        tables.begin_snapshot()
        head = tables.head()
        if head != state.head or compare:
            if not is_committed(database, head):  # first: a deposed primary lacks changes that are not lost
                raise CouldNotCheck("The shared folder's database has changed. Try again.", check="SRV-4")
            verify_not_newer(disk, tables, state)
            rows = tables.newer_than(0 if compare else state.head.version)
            disk.set_flag()
            disk.save_state(state := State(head, _apply(disk, tables, rows, state)))
    disk.clear_flag()
    return state


def discard_newer(disk: Disk, database: Database) -> None:
    """Make a disk that is newer than its database show what the database has. The caller holds the write lock.

    The version is noted last, so an interruption leaves the conflict in place.
    """
    with database.transaction() as tables:
        tables.begin_snapshot()
        head = tables.head()
        if tables.knows(disk.state().head) or not is_committed(database, head):
            return
        rows = tables.newer_than(0)
        kept = {row.name for row in rows if row.kind != "deleted"}
        parents = {str(parent) for name in kept for parent in PurePosixPath(name).parents}
        for name, path, _ in reversed(list(walk(disk.root, ""))):
            if path.match("private/stores.json"):
                path.with_name("ballots.most").unlink(missing_ok=True)
            if name not in kept and name not in parents:
                disk.apply(Row(name, "deleted", is_secret=is_secret(name)))
        disk.save_state(State(head, _apply(disk, tables, rows, State(head, {}))))
    disk.clear_flag()


def _finish(disk: Disk, rename: Rename) -> None:
    try:
        disk.files.move(rename.source, rename.target)
    except OSError as error:
        # These would recur at every lock. The rows supply the target instead, if they have it.
        is_lasting = error.errno in (errno.EXDEV, errno.EACCES, errno.EPERM)
        is_folder = stat.S_ISDIR(mode_of(disk.root / rename.source))
        if not (is_lasting and is_valid(rename.target, is_folder=is_folder)):
            raise


def _apply(disk: Disk, tables: Tables, rows: list[Row], state: State) -> dict[str, int]:
    """Make the disk show these rows, and return the secrets that it then lacks."""
    missing, keys = dict(state.missing), disk.delivery_keys()
    # Removals come last, so that a file that moved is always somewhere; and contents before their folder.
    removals = [row for row in reversed(rows) if row.kind == "deleted"]
    for row in [row for row in rows if row.kind != "deleted"] + removals:
        path = disk.root / row.name
        missing.pop(row.name, None)
        if disk.shows(row, state):
            if row.kind != "deleted" and (mode := mode_of(path)) & 0o777 & ~row.mode:
                path.chmod(mode & row.mode)
            continue
        if row.version <= state.head.version and row.name not in state.missing:
            _log.warning("%r differs from the shared database, whose version replaces it.", str(path))
        elif path.match("private/stores.json") or path.match("private/restored.json"):
            # It counted the box of a deleted election of the same name, or ballots whose loss is now known.
            path.with_name("ballots.most").unlink(missing_ok=True)
        if row.kind == "file":
            if key := row.content_key(keys):
                disk.stage(tables.contents(row, key), row.mode)
            if row.is_secret:
                disk.erase(path)
            if not key:
                missing[row.name] = row.version
                continue
        disk.apply(row)
    return missing

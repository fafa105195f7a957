# SPDX-License-Identifier: GPL-3.0-or-later
"""Bringing a server's disk up to the database's version.

Spec: SRV-4, SRV-5, SRV-8
"""

from __future__ import annotations

import logging
import stat

from evote.errors import CouldNotCheck
from evote.storage.mirror.database import Database
from evote.storage.mirror.disk import Disk, State, mode_of
from evote.storage.mirror.rows import Head, Row, Tables

_log = logging.getLogger("evote.standby")


class MirrorConflict(CouldNotCheck):
    """A server's disk shows changes that the database has lost. Serving from either could fork a log."""


def is_committed(database: Database, head: Head) -> bool:
    """Tell whether the database and its standby have a version."""
    with database.transaction() as tables:
        tables.write_wal_marker()
        return tables.knows(head)


def catch_up(disk: Disk, database: Database, *, compare: bool = False) -> State:
    """Apply the rows that are newer than the disk, or with `compare` all. The caller holds the write lock."""
    state = disk.state()
    if disk.is_flagged():
        with database.transaction() as tables:
            tables.head(wait=True)
        rename = disk.pending_rename()
        if rename and rename.version > state.head.version:
            # Rows alone would lose what is not mirrored: a target elsewhere, or a folder's ballot counter.
            is_due = is_committed(database, Head(rename.version, rename.id))
            if is_due and mode_of((disk.root / rename.target).parent):
                disk.files.move(rename.source, rename.target)
    with database.transaction() as tables:
        tables.begin_snapshot()
        head = tables.head()
        if head != state.head and not tables.knows(state.head):
            raise MirrorConflict(
                "{folder} is newer than its database, which has lost changes. Restore the latest database.",
                folder=disk.root,
                check="SRV-5",
            )
        if head != state.head or compare:
            if not is_committed(database, head):
                raise CouldNotCheck("The shared folder's database has changed. Try again.", check="SRV-4")
            rows = tables.newer_than(0 if compare else state.head.version)
            disk.set_flag()
            disk.save_state(state := State(head, _apply(disk, tables, rows, state)))
    disk.clear_flag()
    return state


def _apply(disk: Disk, tables: Tables, rows: list[Row], state: State) -> dict[str, int]:
    """Make the disk show these rows, and return the secrets that it then lacks."""
    missing, keys = dict(state.missing), disk.delivery_keys()
    # Removals come last, so that a file that moved is always somewhere; and contents before their folder.
    removals = [row for row in reversed(rows) if row.kind == "deleted"]
    for row in [row for row in rows if row.kind != "deleted"] + removals:
        path = disk.root / row.name
        missing.pop(row.name, None)
        if disk.shows(row, state):
            if row.kind == "file" and stat.S_IMODE(mode := mode_of(path)) & ~row.mode:
                path.chmod(mode & row.mode)
            continue
        if row.version <= state.head.version and row.name not in state.missing:
            _log.warning("%r differs from the shared database, whose version replaces it.", str(path))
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

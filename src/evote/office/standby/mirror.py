# SPDX-License-Identifier: GPL-3.0-or-later
"""What each server does to keep its copy of a shared folder: catch up, replace its delivery key, and report.

SRV-7: To replace its delivery key, a server saves a new one, publishes it, catches up, and only then overwrites the
old one.

SRV-8: A server overwrites and removes a secret's file that no longer matches its row. If it cannot decrypt the new
row, it is incomplete until the active server writes that secret again.

SRV-9: Each server reports its software, its disk's version, the secrets that it lacks, and whether it can take over.
One that has not caught up with an erasure counts as still holding that secret.

Spec: SRV-4, SRV-5, SRV-7, SRV-8, SRV-9
"""

from __future__ import annotations

import stat
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from evote.errors import CouldNotCheck, EvoteError, StateError, reason_of
from evote.phrases import printable
from evote.storage.mirror.catch_up import catch_up, discard_newer, verify_not_newer
from evote.storage.mirror.database import Database
from evote.storage.mirror.disk import EMPTY, Disk, walk
from evote.storage.mirror.rows import Row
from evote.storage.mirror.storage import Change, MirroredStorage, rows_for
from evote.storage.shared_folder import SharedFolder


@dataclass(frozen=True, slots=True)
class ServerStatus:
    """What a server last reported.

    Attributes:
        id: Its random identifier.
        label: Its name for people.
        software: The version that it runs.
        is_self: Whether it is the server that asks.
        silent_seconds: The age of the report, by the database's clock.
        lag: How many changes its disk lacked.
        is_complete: Whether it had every secret.
        holds_erased_secret: Whether a secret was removed since. If that lasts, start the server or destroy its disk.
        can_take_over: Whether it stood by, with all that it needs to serve.
    """

    id: str
    label: str
    software: str
    is_self: bool
    silent_seconds: float
    lag: int
    is_complete: bool
    holds_erased_secret: bool
    can_take_over: bool = False


class Mirror:
    """One server's copy of a shared folder. Only a supervisor needs this: writes there are mirrored without it.

    Any thread may call its methods. They raise `CouldNotCheck` if the disk or the database fails.
    """

    def __init__(self, root: Path | str) -> None:
        self._folder = SharedFolder(root)
        self._disk = Disk(self._folder.root)
        self._database = Database(self._folder.root, fenced=False)

    def close(self) -> None:
        """Close the connections."""
        self._database.close()

    @contextmanager
    def _disk_errors(self) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            if isinstance(error, EvoteError):
                raise
            path = printable(error.filename or self._folder.root)
            raise CouldNotCheck("{path}: {reason}.", path=path, reason=reason_of(error)) from None

    def upload(self) -> None:
        """Create the tables and copy the folder into them, on the first server, while nothing else uses it.

        It can be repeated after an interruption. Raises `StateError` if another folder was uploaded (SRV-5).
        """
        disk = self._disk
        with self._disk_errors():
            with self._database.transaction() as tables:
                tables.create(EMPTY)
                if tables.head() != EMPTY and disk.state().head == EMPTY and not disk.is_flagged():
                    raise StateError("The database already holds a shared folder.", check="SRV-5")
            storage = MirroredStorage(disk.root, self._database)
            storage.change(lambda: Change(rows_for(disk.root, ""), on_disk=lambda: None))

    def catch_up(self, *, compare: bool = False) -> int:
        """Apply the changes that the disk lacks, and return its version.

        Args:
            compare: Also check every file against its digest, and repair it. Do this at start.

        Raises:
            MirrorConflict: The disk is newer than the database; nothing was changed.
        """
        with self._disk_errors(), self._disk.write_lock():
            return catch_up(self._disk, self._database, compare=compare).head.version

    def discard_newer(self) -> None:
        """Accept that the database has lost changes: erase them from this disk too. Without a conflict, do nothing.

        Call `LossWatch.check` first, since this disk may be the only evidence of the loss.

        Spec: SRV-39
        """
        with self._disk_errors(), self._disk.write_lock():
            discard_newer(self._disk, self._database)

    @property
    def is_complete(self) -> bool:
        """Whether the disk had every secret when it last caught up. If not, this server must not take over."""
        with self._disk_errors():
            state = self._disk.state()
        return state.head != EMPTY and not state.missing

    def replace_delivery_key(self) -> None:
        """Publish a new delivery key, catch up, and erase the old one. Do this at start and every minute.

        A stalled writer can block it, so give it a thread of its own.
        """
        disk = self._disk
        with self._disk_errors(), disk.files.lock(".server/delivery.lock") as acquire:
            acquire()
            with disk.write_lock():
                key = disk.next_delivery_key()
            with self._database.autocommit() as tables:  # without the write lock, which a takeover needs
                tables.announce("servers", self._folder.server_id(), key=key.public.hex())
            with disk.write_lock():
                catch_up(disk, self._database)
                disk.retire_delivery_key()

    def report(self, label: str = "", software: str = "", *, can_take_over: bool = False) -> None:
        """Tell the other servers what this disk shows and which secrets it lacks; see `ServerStatus`."""
        with self._disk_errors(), self._database.autocommit() as tables:
            head, missing = self._disk.state()
            values = {"label": label, "software": software, "version": head.version, "missing": missing}
            tables.announce("reports", self._folder.server_id(), can_take_over=can_take_over, **values)

    def servers(self) -> list[ServerStatus]:
        """Return the status of every server that has reported."""
        with self._database.transaction() as tables:
            reports, head, erased = tables.announced("reports"), tables.head(), tables.last_erasure()
        return [
            ServerStatus(
                id=server,
                label=report["label"],
                software=report["software"],
                is_self=server == self._folder.server_id(),
                silent_seconds=report["age"],
                lag=max(0, head.version - report["version"]),
                is_complete=0 < report["version"] <= head.version and not report["missing"],
                holds_erased_secret=report["version"] < erased,
                can_take_over=report["can_take_over"],
            )
            for server, report in reports.items()
        ]

    def forget_server(self, server_id: str) -> None:
        """Stop expecting a server whose disk was destroyed. One that still runs will report again."""
        with self._database.autocommit() as tables:
            tables.forget(server_id)

    def redeliver(self) -> int:
        """On the active server, write again the secrets that another lacks; return how many."""
        written: list[tuple[Row, Path]] = []

        def plan() -> Change:
            written.extend((row, self._disk.root / row.name) for row in self._wanted_secrets())
            return Change(written, on_disk=(lambda: None) if written else None)

        with self._disk_errors():
            if self._wanted_secrets():
                with closing(MirroredStorage(self._disk.root)) as storage:
                    storage.change(plan)
        return len(written)

    def _wanted_secrets(self) -> list[Row]:
        """Return the secrets that this disk has and another lacks, unless they were written since its report."""
        with self._database.transaction() as tables:
            reports = tables.announced("reports")
            if not any(report["missing"] for report in reports.values()):
                return []
            reachable = reports.keys() & tables.delivery_keys(lock=False).keys()
            wanted = {item for server in reachable for item in reports[server]["missing"].items()}
            rows = tables.named(name for name, _ in wanted).values()
        state = self._disk.state()
        return [row for row in rows if (row.name, row.version) in wanted and self._disk.shows(row, state)]

    def differences(self) -> list[str]:
        """Return the names at which the disk and the database disagree, as after a direct write; change nothing.

        Links are listed too, since they are not mirrored. Changes that the disk has yet to apply are not.

        Raises:
            MirrorConflict: The disk is newer than the database.
        """
        disk = self._disk
        with self._disk_errors():
            state, agreed = disk.state(), set()
        with self._database.transaction() as tables:
            verify_not_newer(disk, tables, state)
        # Reading every file takes long, so only the doubtful ones are read again under the write lock.
        for row in self._rows().values():
            with suppress(OSError):  # it is read again below
                if disk.shows(row, state):
                    agreed.add((row.name, row.version))
        with self._disk_errors(), disk.write_lock():
            rows = self._rows()
            state = disk.state()
            found = [name for name, _, mode in walk(disk.root, "") if not stat.S_ISDIR(mode)]
            applied = (row for row in rows.values() if row.version <= state.head.version)
            doubtful = (row for row in applied if (row.name, row.version) not in agreed)
            differing = {row.name for row in doubtful if not disk.shows(row, state)} - state.missing.keys()
            return sorted(differing | (set(found) - rows.keys()))

    def _rows(self) -> dict[str, Row]:
        with self._database.transaction() as tables:
            return {row.name: row for row in tables.newer_than(0)}

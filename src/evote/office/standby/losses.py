# SPDX-License-Identifier: GPL-3.0-or-later
"""Noticing that the shared databases have lost commits, and reporting that to the server that can act on it.

SRV-25: A server knows that commits are lost if the database lacks its disk's version or its last heartbeat, or if a
box has fewer ballots than the server has counted.

SRV-37: A server that knows of lost commits reports the elections concerned, and names no voter and no ballot. The
active server ends its term when it reads a new report.

Spec: SRV-25, SRV-37, SRV-38
"""

from __future__ import annotations

import secrets
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, Literal, NamedTuple

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Count
from evote.errors import REFUSALS, EvoteError
from evote.office.box.election_phase import Phase, phase_of
from evote.office.box.rollback_detection import HighWaterMark
from evote.office.box.stores.database_locations import STORES_FILE
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.office.data_loss import Loss, is_beyond_loss, last_loss, restrict_after_loss
from evote.office.standby.takeover import count_ballots
from evote.storage.election.spare_folder import read_log_head
from evote.storage.files import (
    is_file,
    is_folder,
    is_link,
    read_document,
    remove_file,
    storing,
    write_durably,
)
from evote.storage.mirror.disk import Disk, names_in
from evote.storage.mirror.names import is_mirrored
from evote.storage.mirror.rows import Tables
from evote.storage.shared_folder import SharedFolder, require_driver

if TYPE_CHECKING:
    from evote.storage.shared_connections import SharedConnection

_TAKEOVERS_FILE: Final = "takeovers.json"
_HEARTBEAT_FILE: Final = ".server/heartbeat"
_TIMEOUT: Final = 5  # seconds; a takeover waits for a check that is under way


class _Report(Document):
    """What one server has noticed. Elections are named by their path in the shared folder."""

    max_bytes = 1 << 24
    type: Literal["evote/loss-report"] = "evote/loss-report"
    version: Literal[1] = 1
    id: str
    is_conflict: bool
    losses: dict[str, Loss]


class _Takeovers(Document):
    """`takeovers.json`, which each server updates before it serves.

    Attributes:
        active: The server that served last.
        found: For each other server, the ballots in each open vote's box when its last term was over.
        handled: The ids of the reports that were acted on.
    """

    type: Literal["evote/takeovers"] = "evote/takeovers"
    version: Literal[1] = 1
    active: str
    found: dict[str, dict[str, Count]]
    handled: tuple[str, ...]


class LossStatus(NamedTuple):
    """What `LossWatch.check` has found.

    Attributes:
        is_conflict: This server's disk is newer than the database, so it must not serve.
        needs_new_term: A server's report awaits `restrict_after_losses`.
        reported: The votes of which this server reports that ballots may be lost.
    """

    is_conflict: bool
    needs_new_term: bool
    reported: tuple[Path, ...]


class LossWatch:
    """Notices that the databases have gone back in time, on the active server or a standby. Any thread may call it.

    Spec: SRV-25, SRV-37
    """

    def __init__(self, folder: SharedFolder) -> None:
        """Prepare to watch; this contacts no database."""
        require_driver()
        self._folder, self._disk = folder, Disk(folder.root)
        self._lock = threading.Lock()
        self._connection: SharedConnection | None = None

    def check(self, *, count: bool = False) -> LossStatus:
        """Look for a loss, report it to the other servers, and read their reports. Do this before each catch-up.

        Args:
            count: Also compare each box with the most ballots that this server saw in it.

        Raises:
            CouldNotCheck: The disk or the database failed.
        """
        root, server = self._folder.root, self._folder.server_id()
        short_boxes = _short_boxes(self._folder) if count else {}
        with self._lock, self._tables() as tables:
            with storing(root):  # first, since the database only goes forward
                sent, head = self._last_heartbeat(), self._disk.state().head
            is_conflict = not tables.knows(head)
            rows, handled = tables.announced("losses"), _read_takeovers(root).handled
            own = rows.get(server, {"heartbeat": 0, "report": ""})
            report = _report_in(own)
            is_rewound = not report and own["heartbeat"] < sent
            if report and report.id in handled:
                report = None
            if is_conflict:
                tables.withdraw_delivery_key(server)  # this server could not replace that key, nor erase it
                if not (report and report.is_conflict):
                    report = _conflict_report(root, report)
            elif not report and (
                losses := _state_of_logs(root, open_only=True) if is_rewound else short_boxes
            ):
                report = _Report.make(id=secrets.token_hex(16), is_conflict=False, losses=losses)
            # The heartbeat pauses meanwhile: if the lost database is brought back, it must not seem rewound too.
            heartbeat = own["heartbeat"] if report else max(own["heartbeat"], sent) + 1
            # This commit waits for the database's standby, so nothing is concluded from a deposed primary.
            tables.announce_heartbeat(server, heartbeat, report.to_bytes().decode() if report else "")
            if not report:
                self._save_heartbeat(heartbeat)
        others = (_report_in(row) for other, row in rows.items() if other != server)
        needs_new_term = any(one and one.id not in handled for one in (report, *others))
        reported = [root / name for name, loss in report.losses.items() if loss.was_voting] if report else []
        return LossStatus(is_conflict, needs_new_term, tuple(reported))

    def close(self) -> None:
        """Close the connection."""
        with self._lock:
            if self._connection is not None:
                self._connection.close()

    @contextmanager
    def _tables(self) -> Iterator[Tables]:
        """Read and write over one connection: it ends if the database is replaced in between."""
        from evote.storage.shared_connections import connect, database_errors

        with database_errors("files"):
            try:
                if self._connection is None or self._connection.closed:
                    self._connection = connect(self._folder, "files", fenced=False, timeout=_TIMEOUT)
                    Tables(self._connection, b"").create_losses()
                yield Tables(self._connection, self._folder.site_key())
            except BaseException:
                if self._connection is not None:
                    self._connection.close()  # the next call looks for the primary again
                raise

    def _last_heartbeat(self) -> int:
        try:
            return int((self._folder.root / _HEARTBEAT_FILE).read_bytes())
        except (FileNotFoundError, ValueError):
            return 0

    def _save_heartbeat(self, heartbeat: int) -> None:
        """Call this after the commit. It need not be durable."""
        with suppress(OSError):  # an older number notices less, but never invents a loss
            self._disk.files.overwrite(_HEARTBEAT_FILE, b"%020d" % heartbeat, sync=False)


def restrict_after_losses(folder: SharedFolder) -> None:
    """Halt or make read-only the votes that servers have reported, and note how many ballots this term begins with.

    Call it in each term, after `LossWatch.check(count=True)` and before serving. Safe to repeat.

    Raises:
        CouldNotCheck: The disk or a database failed. Do not serve.

    Spec: SRV-25, SRV-38
    """
    from evote.storage.shared_connections import connect, database_errors

    with database_errors("files"), closing(connect(folder, "files")) as connection:
        tables = Tables(connection, folder.site_key())
        tables.create_losses()
        rows = tables.announced("losses")
    before, elections, server = _read_takeovers(folder.root), _elections(folder.root), folder.server_id()
    reports = {one: _report_in(row) for one, row in rows.items()}
    new = [report for report in reports.values() if report and report.id not in before.handled]
    for name, directory in elections.items():
        if losses := [report.losses[name] for report in new if name in report.losses]:
            restrict_after_loss(
                directory, losses, ballots=_ballots_kept(folder, directory), now=int(time.time())
            )
    if (own := reports.get(server)) and own.is_conflict and own in new:
        _remove_missing_secrets(folder.root)
    found = {other: counts for other, counts in before.found.items() if other != server}
    if before.active not in ("", server):
        found[before.active] = _ballots_in_open_votes(folder, elections)
    handled = (*before.handled, *(report.id for report in new))
    if (after := _Takeovers.make(active=server, found=found, handled=handled)) != before:
        write_durably(folder.root / _TAKEOVERS_FILE, after.to_bytes(), mode=0o600)


def _ballots_kept(folder: SharedFolder, directory: Path) -> int:
    try:
        return count_ballots(folder, directory) or 0
    except REFUSALS:  # `stores.json` is damaged, so the vote cannot go on anyway
        return 0


def _remove_missing_secrets(root: Path) -> None:
    """The rewind brought back rows of secrets that were erased since. They would stop every takeover (SRV-20)."""
    for name in Disk(root).state().missing:
        write_durably(root / name, b"", mode=0o600)
        remove_file(root / name)


def _report_in(row: dict[str, Any]) -> _Report | None:
    return _Report.from_bytes(row["report"].encode()) if row["report"] else None


def _read_takeovers(root: Path) -> _Takeovers:
    if is_file(root / _TAKEOVERS_FILE):
        return read_document(root / _TAKEOVERS_FILE, _Takeovers)
    return _Takeovers.make(active="", found={}, handled=())


def _elections(root: Path) -> dict[str, Path]:
    """Return the election folders in a shared folder, by their path in it."""
    found, folders = {}, [root]
    with storing(root):
        while folders:
            folder = folders.pop()
            if is_file(folder / "private" / STORES_FILE):
                found[folder.relative_to(root).as_posix()] = folder
                continue
            with suppress(FileNotFoundError):  # deleted meanwhile
                for path in (folder / name for name in names_in(folder)):
                    is_shared = is_mirrored(path.relative_to(root).as_posix(), is_folder=True)
                    if is_shared and is_folder(path) and not is_link(path):
                        folders.append(path)
    return found


@contextmanager
def _skipping_failure(directory: Path) -> Iterator[None]:
    """One damaged vote must not stop a takeover, nor hide another's loss."""
    try:
        yield
    except (EvoteError, OSError) as error:  # no verdict: the next check tries again
        log_for_operator(f"The ballots of {directory} could not be counted. {error}")


def _conflict_report(root: Path, pending: _Report | None) -> _Report:
    """Report every log, since any may have lost entries, and whatever an earlier report still has to say."""
    losses = _state_of_logs(root, open_only=False)
    for name, earlier in pending.losses.items() if pending else ():
        losses[name] = earlier.replace(head=losses.get(name, earlier).head)
    return _Report.make(id=secrets.token_hex(16), is_conflict=True, losses=losses)


def _state_of_logs(root: Path, *, open_only: bool) -> dict[str, Loss]:
    losses = {}
    for name, directory in _elections(root).items():
        with suppress(*REFUSALS):
            was_voting = phase_of(directory) == Phase.OPEN
            if (was_voting or not open_only) and (head := read_log_head(directory / "private")) and head.size:
                losses[name] = Loss.make(head=head, was_voting=was_voting, last_loss=last_loss(directory))
    return losses


def _short_boxes(folder: SharedFolder) -> dict[str, Loss]:
    """Describe the votes whose box has, or had at the next takeover, fewer ballots than this server saw in it."""
    losses = {}
    for name, directory in _elections(folder.root).items():
        with _skipping_failure(directory):
            # In this order: a new marker comes after the counter's reset, and a new count after the end of `found`.
            known, most = last_loss(directory), HighWaterMark(directory / "private").read()
            if most and _is_short(folder, name, most) and (head := read_log_head(directory / "private")):
                losses[name] = Loss.make(head=head, was_voting=True, last_loss=known)
    return losses


def _is_short(folder: SharedFolder, name: str, most: int) -> bool:
    directory = folder.root / name
    if is_beyond_loss(directory):
        return False
    found = _read_takeovers(folder.root).found.get(folder.server_id(), {})
    if found.get(name, most) < most:  # ballots cast since then would hide it from a count
        return True
    if phase_of(directory) != Phase.OPEN:
        return False
    ballots = count_ballots(folder, directory, confirm_below=most)
    return ballots is not None and ballots < most


def _ballots_in_open_votes(folder: SharedFolder, elections: dict[str, Path]) -> dict[str, int]:
    found = {}
    for name, directory in elections.items():
        with _skipping_failure(directory):
            is_open = phase_of(directory) == Phase.OPEN
            if is_open and (ballots := count_ballots(folder, directory)) is not None:
                found[name] = ballots
    return found

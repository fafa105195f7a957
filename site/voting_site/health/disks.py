# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks free space and a write every minute, and emails the staff when votes cannot be stored."""

from __future__ import annotations

import errno
import fcntl
import os
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from threading import Event, Thread
from typing import Final

from django.conf import settings
from django.utils.translation import gettext as _

from evote.box import log_for_operator
from voting_site.health.staff_mail import email_staff, remember_contacts

CHECK_SECONDS: Final = 60
LOW_BYTES: Final = 500_000_000
LOW_FILES: Final = 1000
RECOVERY_CHECKS: Final = 5
"""A problem has ended after so many good checks in a row, so that a disk at its limit causes no flood of emails."""
_TEST_BYTES: Final = 256 << 10  # a few free blocks are not enough for a cast
_NOT_THE_DISK: Final = (errno.ENOENT, errno.ENOTDIR, errno.EMFILE, errno.ENFILE, errno.ENOMEM)


class Disks:
    """The state of the disks that hold the elections and the site's SQLite database."""

    def __init__(self) -> None:
        database = settings.DATABASES["default"]
        self.folders: list[Path] = [settings.DESK] if settings.DESK else []
        self.folders += [folder / "private" for folder in settings.ELECTIONS]
        if database["ENGINE"].endswith("sqlite3"):
            self.folders.append(Path(database["NAME"]).parent)
        self.writable, self.low = True, False
        self._told_full, self._told_low, self._told_recovered = set[str](), set[str](), set[str]()
        self._writable_checks = self._roomy_checks = 0

    def values(self) -> dict[str, float]:
        """Return the metrics. The free space itself would follow the turnout."""
        return {"disk_low": self.low, "disk_unwritable": not self.writable}

    def measure(self) -> None:
        """Update `writable` and `low`."""
        writable, low = True, False
        for folder in self.folders:
            try:
                if is_low(folder):
                    low = True
                    log_for_operator(f"The disk of {folder} is nearly full.")
                _test_write(folder)
            except OSError as error:
                if error.errno not in _NOT_THE_DISK:
                    writable = False
                    log_for_operator(
                        f"Votes cannot be stored: {folder} cannot be written ({error.strerror})."
                    )
        self.writable, self.low = writable, low

    def warn(self) -> None:
        """Email what the last measurement found to whoever has not been told yet."""
        remember_contacts()
        self._writable_checks = self._writable_checks + 1 if self.writable else 0
        self._roomy_checks = 0 if self.low else self._roomy_checks + 1
        if self._roomy_checks >= RECOVERY_CHECKS:
            self._told_low.clear()
        if not self.writable:
            self._told_full -= self._told_recovered
            self._told_recovered.clear()
            email_staff(_full_mail, committees=True, told=self._told_full)
            return
        if self._told_full - self._told_recovered and self._writable_checks >= RECOVERY_CHECKS:
            email_staff(_recovered_mail, committees=True, told=self._told_recovered)
            if self._writable_checks >= 2 * RECOVERY_CHECKS:  # too old to tell the committee of a new vote
                self._told_full.clear()
        if self.low:
            email_staff(_low_mail, told=self._told_low)


def is_low(folder: Path, least_bytes: int = 0) -> bool:
    """Tell whether a folder's disk is short of inodes, or has less than `least_bytes` left, by default `LOW_BYTES`."""
    disk = os.statvfs(folder)
    if disk.f_bavail * disk.f_frsize < (least_bytes or LOW_BYTES):
        return True
    return disk.f_files > 0 and disk.f_favail < LOW_FILES


def _test_write(folder: Path) -> None:
    """Write a file without a name, which no crash leaves behind. It tests this machine's disk, and so no `Storage`."""
    with tempfile.TemporaryFile(dir=folder) as file:
        file.write(os.urandom(_TEST_BYTES))  # zeros could be compressed
        file.flush()
        os.fsync(file.fileno())


def _full_mail() -> tuple[str, str]:
    return _("Votes cannot be stored"), _(
        "The server’s disk is full or cannot be written, so votes cannot be stored. The site’s administrator must "
        "free some space or repair the disk, without deleting any file of an election."
    )


def _recovered_mail() -> tuple[str, str]:
    return _("Votes can be stored again"), _(
        "The server’s disk can be written again. Voters who got no receipt should sign in and try again."
    )


def _low_mail() -> tuple[str, str]:
    return _("The server’s disk is nearly full"), _(
        "Once it is full, votes cannot be stored. The site’s administrator should free some space now, without "
        "deleting any file of an election."
    )


@contextmanager
def watching_disks() -> Iterator[Disks]:
    """Check the disks every minute within this block. Of the processes that do, one sends the emails."""
    disks, stopping = Disks(), Event()

    def watch() -> None:
        with ExitStack() as lock:
            is_sender = False
            while not stopping.is_set():
                try:
                    disks.measure()
                    if is_sender := is_sender or _become_sender(disks.folders[-1], lock):
                        disks.warn()
                except Exception as error:  # noqa: BLE001 - the next check must still take place
                    log_for_operator(f"The disks could not be checked: {type(error).__name__}")
                stopping.wait(CHECK_SECONDS)

    Thread(target=watch, name="disks", daemon=True).start()
    try:
        yield disks
    finally:
        stopping.set()


def _become_sender(folder: Path, lock: ExitStack) -> bool:
    """Try to lock a folder until `lock` closes. A full disk may have no room for a lock file."""
    try:
        lock.callback(os.close, descriptor := os.open(folder, os.O_RDONLY))
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as error:
        lock.close()
        return not isinstance(error, BlockingIOError)  # better an email from each process than none
    return True

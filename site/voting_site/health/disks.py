# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks free space and a write every minute, and emails the staff when votes cannot be stored."""

from __future__ import annotations

import fcntl
import os
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from threading import Event, Thread
from typing import Final

from django.conf import settings
from django.utils.translation import gettext as _

from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.web._hosting.probes import measure_disk
from voting_site.health.staff_mail import email_staff, remember_contacts

CHECK_SECONDS: Final = 60
RECOVERY_CHECKS: Final = 5
"""A problem has ended after so many good checks in a row, so that a disk at its limit causes no flood of emails."""
_watched: set[Disks] = set()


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
        disks = {folder: measure_disk(folder) for folder in self.folders}
        for folder, disk in disks.items():
            if disk.is_low:
                log_for_operator(f"The disk of {folder} is nearly full.")
            if disk.failure:
                log_for_operator(
                    f"Votes cannot be stored: {folder} cannot be written ({disk.failure.strerror})."
                )
        self.writable = not any(disk.failure for disk in disks.values())
        self.low = any(disk.is_low for disk in disks.values())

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


def is_told_for_the_site(kind: str) -> bool:
    """Tell whether a vote's problem is one of the whole site's disk, about which `Disks.warn` sends one email."""
    if kind not in ("disk", "disk-low"):
        return False
    found = [measure_disk(folder) for disks in list(_watched) for folder in disks.folders]
    return any(disk.failure if kind == "disk" else disk.is_low for disk in found)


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
    _watched.add(disks)
    try:
        yield disks
    finally:
        _watched.discard(disks)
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

# SPDX-License-Identifier: GPL-3.0-or-later
"""How the site's pages ask for a backup, and how an erasure reaches the standby's backups."""

from __future__ import annotations

import secrets
from pathlib import Path
from typing import Final

from django.conf import settings
from django.db import transaction

from evote.errors import EvoteError
from evote.frontend.files import remove_file, write_durably
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.storage.files import is_file, read_bounded, try_lock
from evote.web._hosting.backup.state import LOCK_FILE, ScheduleState
from voting_site.configuration import site_folder

ERASURE_FILE: Final = "backups.erasure"
REQUEST_FILE: Final = "backups.request"
VOTER_REQUEST_FILE: Final = "backups.voter-request"
_OUTDATED_FILE: Final = "outdated-backups"  # unlike the others, it is mirrored and backed up


def last_backup_time(site: Path) -> int | None:
    """Return when the last complete scheduled backup began, in POSIX seconds."""
    return ScheduleState.read(site).completed


def outdate_backups(site: Path, before: int) -> None:
    """Tell a shared site's other servers that their earlier backups hold erased data, and have been replaced."""
    write_durably(site / _OUTDATED_FILE, str(before).encode(), mode=0o600)


def delete_outdated_backups(site: Path) -> None:
    """Delete this server's scheduled backups, if another has replaced them after an erasure.

    Spec: SRV-35
    """
    if not is_file(site / _OUTDATED_FILE):
        return
    with try_lock(site / LOCK_FILE) as is_idle:
        state, before = ScheduleState.read(site), int(read_bounded(site / _OUTDATED_FILE, 20))
        if is_idle and state.files and (state.completed or 0) < before:
            for file in state.files:
                remove_file(file.path)
            ScheduleState().save(site)


def record_erasure() -> None:
    """Have the kept backups replaced, because they hold data that the site has just erased."""
    if getattr(settings, "BACKUP_TO", None) and (site := site_folder()):
        write_durably(site / ERASURE_FILE, secrets.token_hex(16).encode(), mode=0o600)


def request_backup(*, by_voter: bool = False) -> None:
    """Have the site backed up, because a restore would bring back access that is being taken away.

    A voter's request waits for up to ten minutes: backups must neither show when voters come, nor run at their will.
    """
    if not (getattr(settings, "BACKUP_TO", None) and (site := site_folder())):
        return
    file = site / (VOTER_REQUEST_FILE if by_voter else REQUEST_FILE)

    def write() -> None:
        try:
            write_durably(file, secrets.token_hex(16).encode(), mode=0o600)
        except (EvoteError, OSError) as error:  # the revocation itself has succeeded
            log_for_operator(f"A backup cannot be requested: {error}")

    transaction.on_commit(write)  # an earlier backup would lack the change

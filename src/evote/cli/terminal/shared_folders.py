# SPDX-License-Identifier: GPL-3.0-or-later
"""Which shared folder a command may use. A USB drive can be marked as shared too, and name its sender's databases.

Each `as_` function returns the context in which one kind of command runs; `folder` is its election folder.

Spec: RCV-4, SRV-14
"""

from __future__ import annotations

from contextlib import AbstractContextManager
from pathlib import Path

from evote.storage.election.received_copy import is_copy, verify_not_shared, verify_plain, verify_safe_to_use
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.shared_folder import SharedFolder, trusting_only


def verify_not_on_standby(path: Path) -> None:
    """Refuse an office's folder or record on a standby server, where it may be behind. This uses no database."""
    shared = SharedFolder.find(path)
    if shared and any(ElectionFolder(folder).is_office for folder in (path, path.parent)):
        shared.term()


def as_reader() -> AbstractContextManager[None]:
    """Use no database."""
    return trusting_only(None)


def as_trustee(folder: Path | None) -> AbstractContextManager[None]:
    """Use no database, and refuse an unsafe folder before the trustee types a code."""
    if folder:
        verify_not_shared(folder)
        verify_safe_to_use(folder)
    return trusting_only(None)


def as_organiser(folder: Path | None) -> AbstractContextManager[None]:
    """Use the databases of an office's own folder, on the active server; on a copy, use none, and no link."""
    if folder and is_copy(folder):
        verify_plain(folder)
    if folder and SharedFolder.find(folder) and ElectionFolder(folder).is_office:
        return as_creator(folder)
    return trusting_only(None)


def as_creator(folder: Path | None) -> AbstractContextManager[None]:
    """Use the databases of the shared folder in which the user creates an election, on the active server."""
    if shared := SharedFolder.find(folder):
        shared.require_active()
    return trusting_only(shared)

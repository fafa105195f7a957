# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives elections their places in the spare folder, finds the places that none uses, and heeds their claims."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from pathlib import Path

from evote.errors import EvoteError
from evote.office.remote.host_key import HostKey
from evote.office.spare import attach_spare, unused_spares
from evote.phrases import Phrase
from evote.storage.election.replaced_folder import verify_may_erase, verify_no_known_successor
from evote.storage.files import is_file
from evote.web._hosting.backup.attempt import between_checks
from evote.web._hosting.backup.folders import why_unwritable


def update_spares(
    setting: str, spare: Path | None, folders: Iterable[Path], host_key: HostKey | None = None
) -> list[Phrase]:
    """Bring the spare folder up to date for these elections, and return what keeps it from being used."""
    if not spare:
        return []
    if problems := why_unwritable(setting, spare):
        return problems
    for folder in folders:
        try:
            if is_file(folder / "private/log.key"):
                with between_checks(folder):
                    attach_spare(folder, spare, host_key)
        except EvoteError as error:  # the other elections still get theirs
            problems.append(
                Phrase("{setting}, for {vote}: {error}", setting=setting, vote=folder.name, error=error)
            )
    return problems


def verify_none_has_successor(folders: Iterable[Path]) -> None:
    """Raise `StateError` if one of these elections is known to be replaced (BAK-40)."""
    for folder in folders:
        verify_no_known_successor(folder / "private")


def verify_may_erase_all(folders: Iterable[Path]) -> None:
    """Do the same, but also raise `CouldNotCheck` if one of them may be."""
    for folder in folders:
        verify_may_erase(folder / "private")


def leftover_keys(spare: Path | None, folders: Iterable[Path]) -> Iterator[Phrase]:
    """Yield a sentence for each subfolder whose keys nothing will erase."""
    try:
        for folder in unused_spares(spare, folders) if spare else []:
            yield Phrase(
                "{folder} holds keys that no election of this site uses. Keep it if you will restore their "
                "election. Otherwise erase it: with the backups, they endanger the secrecy of ballots.",
                folder=folder,
            )
    except EvoteError as error:  # reported instead
        yield error.phrase

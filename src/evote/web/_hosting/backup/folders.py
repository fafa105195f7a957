# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the spare and the backups may lie. Neither need exist: a missing disk must not stop a vote."""

from __future__ import annotations

import os
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from evote.errors import ParameterError
from evote.phrases import Phrase
from evote.storage.folder_or_address import checked_path


class SettingNames(NamedTuple):
    """What a host calls the two folders."""

    spare: str
    backup_to: str


def real_path(path: Path | str) -> Path:
    """Return an absolute path without links."""
    return Path(os.path.realpath(checked_path(path)))  # `resolve` raises on a loop of links


def verify_spare_apart(spare: Path, backups: Path | None, votes: Iterable[Path], names: SettingNames) -> None:
    """Refuse a spare that would be stolen with the backups, or lost with the votes."""
    if backups and _overlap(spare, backups):
        raise ParameterError(
            "The settings {spare} and {backup_to} must name separate folders, neither inside the other: "
            "together they link voters to their ballots.",
            spare=names.spare,
            backup_to=names.backup_to,
        )
    for folder in votes:
        verify_apart(names.spare, spare, folder)


def verify_apart(setting: str, path: Path, folder: Path) -> None:
    """Refuse a setting's path if it lies in a folder of votes, or holds it."""
    if _overlap(path, real_path(folder)):
        raise ParameterError(
            "The setting {setting} must name a folder apart from {folder}, which it has to outlive.",
            setting=setting,
            folder=folder,
        )


def why_unwritable(setting: str, folder: Path) -> list[Phrase]:
    """Return a sentence if a setting's folder is missing or read-only."""
    if os.access(f"{folder}/.", os.W_OK):
        return []
    return [
        Phrase(
            "{setting}: {folder} is not a folder that this user can write to.", setting=setting, folder=folder
        )
    ]


def _overlap(one: Path, other: Path) -> bool:
    return one.is_relative_to(other) or other.is_relative_to(one)

# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the settings SPARE and BACKUP_TO."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path

from evote.frontend.commands import translated
from evote.standby import SharedFolder
from voting_site.configuration import PAGE_SETTINGS_FILE, Configuration, SettingError


def backup_folders(
    config: Configuration, elections: Sequence[Path | None]
) -> tuple[Path | None, Path | None]:
    """Return the spare folder and that of the backups. Neither need exist: a missing disk must not stop a vote."""
    spare, backups = (
        _real(config.path(config.text(name))) if config.has(name) else None for name in ("SPARE", "BACKUP_TO")
    )
    if shared := SharedFolder.find(config.folder):
        _verify_shareable(config, shared.root, elections)
    if backups and not config.folder:
        raise SettingError(
            translated("The setting BACKUP_TO needs a site with a folder: see evote-site setup --help.")
        )
    if spare and backups and _overlap(spare, backups):
        raise SettingError(
            translated(
                "The settings SPARE and BACKUP_TO must name separate folders, neither inside the other: "
                "together they link voters to their ballots."
            )
        )
    for folder in (config.folder, *elections):
        if spare and folder and _overlap(spare, _real(folder)):
            raise SettingError(
                translated(
                    "The setting SPARE must name a folder apart from {folder}, which it has to outlive.",
                    folder=folder,
                )
            )
    return spare, backups


def _verify_shareable(config: Configuration, root: Path, elections: Sequence[Path | None]) -> None:
    """Refuse what the other server would not have, or could not erase.

    Spec: SRV-34
    """
    if config.has("SPARE"):
        raise SettingError(
            translated("The setting SPARE must be empty on a shared site: the other server takes its place.")
        )
    # Without a settings page, the site never writes the legal pages, and the operator may keep them anywhere.
    pages = config.path(config.text("PAGES")) if config.path(PAGE_SETTINGS_FILE).exists() else None
    for folder in filter(None, (*elections, pages)):
        if not _real(folder).is_relative_to(root):
            raise SettingError(
                translated(
                    "{folder} would not reach the other server: the settings ELECTIONS, DESK and PAGES of a "
                    "shared site must name folders inside {root}.",
                    folder=folder,
                    root=root,
                )
            )


def _real(path: Path) -> Path:
    return Path(os.path.realpath(path))  # `resolve` raises on a loop of links


def _overlap(one: Path, other: Path) -> bool:
    return one.is_relative_to(other) or other.is_relative_to(one)

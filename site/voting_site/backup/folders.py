# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the settings SPARE and BACKUP_TO.

SRV-34: A shared site refuses `SPARE`, and `ELECTIONS` or `DESK` outside its folder. If it has a settings page,
`PAGES` must lie inside too.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Final

from evote.cli.terminal.i18n import translated
from evote.errors import ParameterError
from evote.standby import SharedFolder
from evote.web._hosting.backup.folders import SettingNames, real_path, verify_spare_apart
from voting_site.configuration import PAGE_SETTINGS_FILE, Configuration, SettingError

SETTING_NAMES: Final = SettingNames("SPARE", "BACKUP_TO")


def backup_folders(
    config: Configuration, elections: Sequence[Path | None]
) -> tuple[Path | None, Path | None]:
    """Return the spare folder and that of the backups. Neither need exist: a missing disk must not stop a vote."""
    spare, backups = (
        real_path(config.path(config.text(name))) if config.has(name) else None
        for name in ("SPARE", "BACKUP_TO")
    )
    if shared := SharedFolder.find(config.folder):
        _verify_shareable(config, shared.root, elections)
    if backups and not config.folder:
        raise SettingError(
            translated("The setting BACKUP_TO needs a site with a folder: see evote-site setup --help.")
        )
    try:
        if spare:
            verify_spare_apart(spare, backups, filter(None, (config.folder, *elections)), SETTING_NAMES)
    except ParameterError as error:
        raise SettingError(translated("{text}", text=error.phrase)) from None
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
        if not real_path(folder).is_relative_to(root):
            raise SettingError(
                translated(
                    "{folder} would not reach the other server: the settings ELECTIONS, DESK and PAGES of a "
                    "shared site must name folders inside {root}.",
                    folder=folder,
                    root=root,
                )
            )

# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files belong to a site, and their names in a backup, which are relative to the restored site's folder.

BAK-18: What lay outside the site's folder is restored under `external/`. A later release migrates a backup's database
rows, and an earlier release refuses them.

SRV-35: The backups of a shared site hold nothing of `.server/`. In a restore, either server's folder can serve as the
recovery folder, unless its log is shorter than the backup's or it is still being served.

Spec: BAK-12, BAK-18, SRV-35
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from itertools import count
from pathlib import Path
from typing import Final, Literal

from django.conf import settings

from evote.errors import WrongFile
from evote.standby import SharedFolder
from evote.storage.files import exists, is_file
from evote.web._hosting.backup.encrypted_frames import TRANSFER_MAGIC
from evote.web._hosting.backup.file import SITE_FORMAT, begins_with
from voting_site.backup.index import WORK_FOLDER, PathSetting
from voting_site.configuration import Configuration

_DESK_SCRATCH: Final = ("rehearsals", "rehearsing", "arriving", "discarded")


class Layout:
    """The files of the site that Django is set up for.

    Args:
        subfolder: Of BACKUP_TO, if the site's backups go there.
        replaced: The elections to leave out, since restoring them again would stop their successor.

    Attributes:
        roots: The site's folder, and what its settings name outside it, each with its name in a backup.
        paths: The values that those settings have in a restored site.
        outside: See `Index`.
    """

    def __init__(self, site: Path, *, subfolder: Path | None = None, replaced: Iterable[Path] = ()) -> None:
        self.site, config = site.resolve(), Configuration()
        self.replaced = [folder.resolve() for folder in replaced]
        self.roots = {self.site: Path()}
        self.paths: dict[PathSetting, str | list[str]] = {}
        single: tuple[PathSetting, ...] = ("DESK", "PAGES", "EMBLEM")
        for setting in single:
            if path := getattr(settings, setting):
                self.paths[setting] = self._place(path)
        self.paths["ELECTIONS"] = [
            self._place(path) for path in settings.ELECTIONS if path.resolve() not in self.replaced
        ]
        database = config.path(config.text("SITE_DATABASE", "site.db")).resolve()
        self.paths["SITE_DATABASE"] = self.name_of(database) or database.name
        self.outside: dict[Literal["SPARE", "BACKUP_TO"], str] = {}
        if settings.SPARE:
            self.outside["SPARE"] = str(settings.SPARE)
        backups = subfolder or settings.BACKUP_TO
        if backups and (name := self.name_of(backups)):
            self.paths["BACKUP_TO"] = name
        elif backups:
            self.outside["BACKUP_TO"] = str(backups)
        self._left_out = {
            *self.replaced,
            self.site / WORK_FOLDER,
            self.site / "first-run",
            SharedFolder(self.site).server,
            *(Path(f"{database}{end}") for end in ("", "-wal", "-shm", "-journal")),
            *(settings.DESK.resolve() / ".desk" / name for name in _DESK_SCRATCH if settings.DESK),
        }
        self._followed: dict[Path, Path] = {}

    def name_of(self, path: Path) -> str:
        """Return the name of a path in a backup; "" if it lies in none of the roots."""
        inside = ((root, name) for root, name in self.roots.items() if path.is_relative_to(root))
        return next((str(name / path.relative_to(root)) for root, name in inside), "")

    def _place(self, path: Path) -> str:
        if not self.name_of(real := path.resolve()):
            names = (Path("external", str(number or ""), path.name) for number in count())
            self.roots[real] = next(
                name for name in names if name not in self.roots.values() and not exists(self.site / name)
            )
        return self.name_of(real)

    def leaves_out(self, path: Path) -> bool:
        """Tell whether a path below one of the roots stays out of backups, or is copied under another name."""
        if path in self._left_out or path in self.roots or path.name == "__pycache__":
            return True
        if path.parent == self.site and path.name.startswith("backups"):
            return True
        if path.is_symlink() and self._is_alias(path):
            return True
        if path.suffix.startswith((".db", ".sqlite")) and exists(Path(f"{path}.lock")):
            return True  # an election's store; merely opening it here would drop SQLite's locks
        with suppress(WrongFile):  # removed meanwhile
            # A transfer file may hold a slot key, and its password is in the backup.
            return is_file(path / "pyvenv.cfg") or begins_with(path, SITE_FORMAT, TRANSFER_MAGIC)
        return True

    def _is_alias(self, link: Path) -> bool:
        """Tell whether a link leads nowhere, to a key, or to a folder that is copied anyway."""
        if not link.exists():
            return True
        real = link.resolve()
        if real.is_relative_to(SharedFolder(self.site).server):
            return True
        if is_file(real):
            return real.name.startswith("slot.key") or real.parent.name == "server-key"
        if settings.SPARE and real.is_relative_to(settings.SPARE):
            return True
        is_copied = self.name_of(real) or any(root.is_relative_to(real) for root in self.roots)
        return bool(is_copied) or self._followed.setdefault(real, link) != link

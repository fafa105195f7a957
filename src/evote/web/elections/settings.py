# SPDX-License-Identifier: GPL-3.0-or-later
"""The arguments of `Elections` that only a folder takes, and where its votes lie on the disk."""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any, Final

from evote.errors import ParameterError, StateError
from evote.office.remote.exchange import Exchange
from evote.phrases import printable
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.files import is_file, is_folder, make_folder, paths_in
from evote.storage.shared_folder import SharedFolder
from evote.web._hosting.backup.folders import SettingNames, real_path, verify_apart, verify_spare_apart
from evote.web._hosting.closing import may_close
from evote.web._hosting.jobs.grace import connect_voters
from evote.web._hosting.opening import may_open
from evote.web.elections.proof_queue import ProofFile
from evote.web.elections.recent_visits import RecentVisits
from evote.web.elections.site_settings import SiteSettings, is_name

SETTING_NAMES: Final = SettingNames("spare", "backup_to")


@dataclass(frozen=True, kw_only=True)
class Settings(SiteSettings):
    """What `Elections` was given with a folder; its docstring describes the fields."""

    folder: Path
    databases: tuple[str, str] | None = field(default=None, repr=False)
    backup_to: Path | None = None
    backup_key: bytes | None = field(default=None, repr=False)
    spare: Path | None = None

    def __post_init__(self) -> None:
        if self.backup_to:
            verify_apart("backup_to", self.backup_to, self.folder / "elections")
        if self.spare:
            verify_spare_apart(self.spare, self.backup_to, [self.folder], SETTING_NAMES)

    def verify_ready(self) -> None:
        """Raise `StateError` unless the host is fit for a new real vote."""
        self.verify_https()
        self._verify_backups_chosen()

    def _verify_backups_chosen(self) -> None:
        """Raise `StateError` unless the host has backups or a standby, or does without them on purpose (BAK-43)."""
        if not self.backups or self.is_trial or SharedFolder.find(self.folder):
            return
        if self.backup_to and self.spare:
            for argument, folder in (("backup_to", self.backup_to), ("spare", self.spare)):
                if not is_folder(folder):  # mistyped, or not mounted
                    raise StateError(
                        "{argument} must be an existing folder, and {folder} is none.",
                        argument=argument,
                        folder=printable(folder),
                        check="BAK-43",
                    )
            return
        raise StateError(
            'A lost disk would lose this real vote. Give Elections backup_to="/folder", spare="/another/folder", both '
            "on disks that outlive this machine, and a backup_key from `openssl rand -hex 32`. Or accept that risk "
            "with Elections(…, backups=False).",
            check="BAK-43",
        )

    def folder_of(self, name: str) -> Path:
        """Return a vote's folder. The subfolder keeps names apart from `locks`, `used-keys` and `backups`."""
        return self.folder / "elections" / name

    def has(self, name: object) -> bool:
        """Tell whether a vote has this untrusted name."""
        return is_name(name) and is_file(self.folder_of(name) / DRAFT_FILE)

    def names(self) -> list[str]:
        """Return the names of all votes, sorted."""
        return [folder.name for folder in paths_in(self.folder / "elections") if self.has(folder.name)]

    def exchange(self, name: str) -> Exchange:
        """Return a vote's `Exchange`."""
        return Exchange(self.folder_of(name), **self.exchange_options(name))

    def exchange_options(self, name: str) -> dict[str, Any]:
        """Return the keyword arguments of a vote's `Exchange`."""
        return {
            "clock": self.clock,
            "zone": self.zone.key,
            "used_keys": self.folder / "used-keys",
            "key": self.key,
            "verify_host": self.verify_ready,
            "before_closing": lambda box: connect_voters(box, self.visits(name).at_closing(box)),
            "may_open": partial(may_open, self.folder_of(name)),
            "may_close": partial(may_close, self.folder_of(name)),
        }

    def visits(self, name: str) -> RecentVisits:
        """Return a vote's note of visits."""
        return RecentVisits(self.folder / "visits" / name, self.folder / "locks" / f"{name}.visits.lock")

    @property
    def proofs_folder(self) -> Path:
        """Where each vote that has requests for a proof of voting has a file."""
        return self.folder / "proofs"

    def proof_queue(self, name: str) -> ProofFile:
        """Return a vote's requests for a proof of voting."""
        return ProofFile(self.proofs_folder / name, self.folder / "locks" / f"{name}.proof-queue.lock")

    def lock_path(self, name: str, job: str) -> Path:
        """Return the lock file of a vote's job. It lies outside the vote's folder, which may be deleted meanwhile."""
        make_folder(self.folder / "locks", mode=0o700)
        return self.folder / "locks" / f"{name}.{job}.lock"


def checked_folder(argument: str, folder: object) -> Path | None:
    """Return an optional folder. An empty text, as from a variable that is not set, must not turn backups off."""
    if folder is None:
        return None
    if not (isinstance(folder, str | Path) and folder) or "\0" in str(folder):
        raise ParameterError("{argument} must be the path of a folder.", argument=argument)
    return real_path(folder)

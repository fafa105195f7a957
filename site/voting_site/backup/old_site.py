# SPDX-License-Identifier: GPL-3.0-or-later
"""What the old site's folder, if it survives, holds that a restore would lose.

Spec: BAK-17, BAK-29
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from evote._internal.clock import system_clock
from evote.errors import EvoteError, StateError
from evote.office.restore_sources import find_sources
from evote.storage.files import is_file, paths_in
from evote.web._hosting.backup.file import BackupError
from evote.web._hosting.backup.folders import real_path
from evote.web._hosting.backup.survivors import Survivors, is_sealed
from evote.web._hosting.jobs.last_pass import verify_not_alive
from voting_site.backup.index import Index, IndexedElection
from voting_site.configuration import FILE
from voting_site.serving_lock import has_stopped, is_running


@dataclass(frozen=True)
class OldSite:
    """The folder that `--spare` names, and whatever is still at the paths that the backup was made from.

    Attributes:
        site: The restored site's folder, which may be at the old path itself.
        is_rehearsal: What is at the old paths is in use, and is to be taken as lost.
        keeps_databases: The restored elections use the PostgreSQL databases that they used before.
        assume_latest: The closed elections whose logs, the operator says, did not go on.
    """

    site: Path
    index: Index
    spare: Path | None
    is_rehearsal: bool
    keeps_databases: bool
    assume_latest: tuple[str, ...]

    def survivors(self, election: IndexedElection) -> Survivors:
        """Return where `--spare` says to look, and the election's old path if that is not the restored folder."""
        named, original = (
            [self.spare, self.spare / election.name] if self.spare else [],
            Path(election.original),
        )
        if self.spare and is_file(self.spare / FILE):  # the old site, whose election may have lain outside it
            named.append(original)
        found = [] if self.is_rehearsal or original in named or not self._is_sealed(original) else [original]
        return Survivors([*filter(self._is_outside, named)], found, election.name in self.assume_latest)

    def verify_stopped(self) -> None:
        """Refuse while the old site runs: on this machine, or on one that writes to the same recovery folder."""
        old = Path(self.index.site)
        if is_running(old):
            raise BackupError(
                f"The site in {old} is still running, and a restore would end its votes. Stop it and repeat this "
                f"command, or erase {self.site}, which holds secret keys. To test a backup, use --dry-run."
            )
        for election in self.index.elections:
            stopped = [Path(election.original)] if has_stopped(old) else []
            if self.spare and has_stopped(self.spare):
                stopped.append(self.spare / election.name)
            spares = []
            with suppress(EvoteError):  # the restore meets it again, and says what to do
                spares = find_sources(self.site / election.name / "private", self.survivors(election).named)
            try:
                verify_not_alive(spares, system_clock(), stopped=stopped)
            except StateError as error:
                raise BackupError(
                    f"{election.name}: {error}\nOtherwise erase {self.site}, which holds secret keys. To test a "
                    "backup, use --dry-run."
                ) from None

    def newer_elections(self) -> list[str]:
        """Return the names of the old desk's sealed elections that were created after the backup."""
        desk, known = self.index.paths.get("DESK"), {election.name for election in self.index.elections}
        if not isinstance(desk, str):
            return []
        roots = filter(None, (self.spare, None if self.is_rehearsal else Path(self.index.site)))
        names: set[str] = set()
        for root in roots:
            with suppress(EvoteError):  # a dead disk must not stop the restore
                if is_file(root / FILE):
                    names |= {
                        str(Path(desk, one.name)) for one in paths_in(root / desk) if self._is_sealed(one)
                    }
        return sorted(names.difference(known, self.index.replaced))

    def _is_sealed(self, folder: Path) -> bool:
        return self._is_outside(folder) and is_sealed(folder)

    def _is_outside(self, folder: Path) -> bool:
        return not real_path(folder).is_relative_to(real_path(self.site))

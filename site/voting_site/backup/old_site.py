# SPDX-License-Identifier: GPL-3.0-or-later
"""What the old site's folder, if it survives, holds that a restore would lose.

Spec: BAK-29
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from evote.errors import EvoteError
from evote.frontend.files import (
    ElectionFolder,
    count_old_ballots,
    is_file,
    is_folder,
    paths_in,
    restriction,
)
from voting_site.backup.index import Index, IndexedElection
from voting_site.configuration import FILE


@dataclass(frozen=True)
class OldSite:
    """The folder that `--spare` names, and whatever is still at the paths that the backup was made from.

    Attributes:
        site: The restored site's folder, which may be at the old path itself.
        is_rehearsal: What is at the old paths is in use, and is to be taken as lost.
        keeps_databases: The restored elections use the PostgreSQL databases that they used before.
    """

    site: Path
    index: Index
    spare: Path | None
    is_rehearsal: bool
    keeps_databases: bool

    def named_folders(self, election: IndexedElection) -> list[Path]:
        """Return where `--spare` says to look for an election's keys."""
        folders = [self.spare, self.spare / election.name] if self.spare else []
        if self.spare and is_file(self.spare / FILE):  # the old site, whose election may have lain outside it
            folders.append(Path(election.original))
        return folders

    def folders(self, election: IndexedElection) -> list[Path]:
        """Return the same places, and the election's old path if something else than the restored folder is there."""
        named, original = self.named_folders(election), Path(election.original)
        is_there = not self.is_rehearsal and self._is_sealed(original)
        return [*named, original] if is_there and original not in named else named

    def dropped_ballots(self, election: IndexedElection, kept: int) -> str:
        """Return a sentence if the election's old box holds more ballots than the restored one, or may do so."""
        try:
            held = count_old_ballots(
                self.site / election.name, self.folders(election), on_server=not self.keeps_databases
            )
        except EvoteError as error:
            return f"{election.name}: the ballots of its old box could not be counted. {error}"
        if held <= kept:
            return ""
        return (
            f"{election.name}: the old site has more ballots ({held}) than this backup ({kept}). "
            f"Ballots that a restore would lose: {held - kept}."
        )

    def could_continue(self, election: IndexedElection) -> bool:
        """Tell whether the election is sealed in an old folder that no earlier restore has stopped."""
        for folder in filter(self._is_sealed, self.folders(election)):
            with suppress(EvoteError):  # a damaged folder cannot be served
                if restriction(folder) in ("", "halted"):
                    return True
        return False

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
        return sorted(names - known)

    def _is_sealed(self, folder: Path) -> bool:
        """Tell whether this is a sealed election's folder, outside the restored site."""
        with suppress(EvoteError, OSError):  # a dead disk must not stop the restore
            is_restored = folder.resolve().is_relative_to(self.site.resolve())
            return not is_restored and is_folder(folder / "private") and ElectionFolder(folder).is_sealed
        return False

# SPDX-License-Identifier: GPL-3.0-or-later
"""What is left of an election outside its backups: the outcome that it allows, and what a restore would lose of it.

BAK-29: Without `--accept-loss`, a restore is refused if an election that has not ended has more ballots in its old
box than in the restored one, or if the old folder has a sealed election that would not continue or that the backup
lacks.

Spec: BAK-4, BAK-29
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final, Literal, NamedTuple

from evote._internal.clock import Clock, system_clock
from evote.errors import REFUSALS, CouldNotCheck, EvoteError
from evote.office.box.election_phase import Phase, phase_of
from evote.office.remote.host_key import HostKey
from evote.office.restore import CONTINUING, restore_election
from evote.office.restore_sources import (
    count_lost_ballots,
    count_old_ballots,
    find_sources,
    is_sealed_elsewhere,
)
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.restore_marker import (
    RestoreOutcome,
    last_continuation,
    read_restored,
    restriction,
)
from evote.storage.election.spare_folder import read_log_head
from evote.storage.files import is_folder

Outcome = RestoreOutcome | Literal["sealed-since", "unconfirmed"]
"""A row of the restore table; or a draft that was sealed later; or a closed vote whose log may have gone on."""
STOPPED: Final = ("sealed-since", "unconfirmed", "read-only", "cancel-only")


class Decision(NamedTuple):
    """An outcome and, for a closed vote without its spare, why its log is in doubt."""

    outcome: Outcome
    doubt: Phrase | None = None


@dataclass(frozen=True)
class Survivors:
    """The spare folders and old folders of one election. None of them need exist.

    Attributes:
        named: Those that the operator relies on.
        found: Other old folders. Each may be an earlier copy, so it can stop a vote, but not vouch for one.
        assume_latest: As in `restore_election`.
        host_key: Likewise.
    """

    named: Sequence[Path] = ()
    found: Sequence[Path] = ()
    assume_latest: bool = False
    clock: Clock = system_clock
    host_key: HostKey | None = None

    @property
    def readable(self) -> list[Path]:
        """All of them but the damaged ones, whose damage may be the reason for the restore."""
        return [one for one in (*self.named, *self.found) if _is_readable(one, is_named=one in self.named)]

    def apply_table(self, folder: Path, backup_time: int, *, dry_run: bool) -> Decision:
        """Decide what becomes of a loaded snapshot and, unless it is `unconfirmed`, apply that."""
        apply, everything = partial(self._apply, folder, backup_time), self.readable
        sources = [one for one in everything if one in self.named]
        if everything != sources and apply(sources, dry_run=True).outcome in CONTINUING:
            with suppress(EvoteError):  # a dead disk must not stop the restore
                apply(everything, dry_run=True)
                sources = everything
        is_sealed = is_sealed_elsewhere(folder, sources)  # first: a restored draft forgets such a spare
        decision = apply(sources, dry_run=dry_run)
        if decision.outcome == "draft" and (is_sealed or self.could_continue()):
            return Decision("sealed-since")
        return decision

    def _apply(self, folder: Path, time: int, sources: Sequence[Path], *, dry_run: bool) -> Decision:
        apply = partial(
            restore_election,
            folder,
            sources,
            backup_time=time,
            dry_run=dry_run,
            host_key=self.host_key,
            clock=self.clock,
        )
        try:
            return Decision(apply())
        except CouldNotCheck as error:
            if error.check != "BAK-4":
                raise
            return Decision(apply(assume_latest=True) if self.assume_latest else "unconfirmed", error.phrase)

    def could_continue(self) -> bool:
        """Tell whether the election is sealed in an old folder that no earlier restore has stopped."""
        return any(map(is_servable, (*self.named, *self.found)))

    def dropped_ballots(self, folder: Path, kept: int, *, on_server: bool) -> Phrase | None:
        """Return a sentence if an old box holds more ballots than the restored one, or may do so."""
        try:
            held = count_old_ballots(folder, [*self.named, *self.found], on_server=on_server)
        except EvoteError as error:  # an unknown loss must be accepted too
            return Phrase("The ballots of its old box could not be counted. {error}", error=error.phrase)
        return ballot_loss(held, kept)

    def lost_ballots(self, folder: Path, kept: int) -> int:
        """Return how many ballots are lost at least, before or after the table is applied to a loaded snapshot."""
        private = folder / "private"
        return count_lost_ballots(private, find_sources(private, self.readable), kept)


def was_continued(folder: Path) -> bool:
    """Tell whether a sealed election has gone on after a halt, so that it may lack ballots."""
    return last_continuation(ElectionFolder(folder).election()) is not None


def ballot_loss(held: int, kept: int) -> Phrase | None:
    """Return a sentence if the old box holds more ballots than a restore would keep."""
    if held <= kept:
        return None
    return Phrase(
        "Its old box has more ballots ({held}) than this backup ({kept}). Ballots that a restore would lose: {lost}.",
        held=held,
        kept=kept,
        lost=held - kept,
    )


def is_sealed(folder: Path) -> bool:
    """Tell whether this is a sealed election's working folder."""
    with suppress(EvoteError, OSError):  # a dead disk must not stop the restore
        return is_folder(folder / "private") and ElectionFolder(folder).is_sealed
    return False


def is_servable(folder: Path) -> bool:
    """Tell whether a folder has a sealed election that no restore has stopped."""
    with suppress(EvoteError):  # a damaged folder cannot be served
        return is_sealed(folder) and restriction(folder) in ("", "halted")
    return False


def has_ended(folder: Path) -> bool:
    """Tell whether an election is known to be counted or cancelled."""
    with suppress(EvoteError):  # the caller then takes it for a vote under way
        return phase_of(folder) in (Phase.TALLIED, Phase.CANCELLED)
    return False


def _is_readable(folder: Path, *, is_named: bool) -> bool:
    try:
        read_log_head(folder / "private")
        read_restored(folder)
    except CouldNotCheck:
        if is_named:  # it may hold the keys, so its disk's failure must not decide the outcome
            raise
        return False
    except REFUSALS:
        return False
    return True

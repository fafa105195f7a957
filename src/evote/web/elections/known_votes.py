# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a vote that has vanished, as with an unmounted disk, from one that was deleted."""

from __future__ import annotations

import math
from contextlib import suppress
from typing import Final

from evote.errors import EvoteError
from evote.phrases import Phrase
from evote.storage.files import is_file, is_folder, make_folder, paths_in, remove_file, write_durably
from evote.web._hosting.host import Host
from evote.web._hosting.jobs.job import Job, JobRun, MissingVoteError
from evote.web._hosting.problems import Problem
from evote.web.elections.restoring.set_aside import WORK_FOLDER
from evote.web.elections.settings import Settings

_MISSING: Final = Phrase("The vote's files are missing. Mount their disk, or restore the vote.")


class KnownVotes:
    """The names of the votes that should exist. They are also kept in memory, since the whole disk may vanish."""

    def __init__(self, settings: Settings) -> None:
        self._settings, self._folder = settings, settings.folder / "known"
        self._names = frozenset[str]()

    def names(self) -> frozenset[str]:
        """Return them."""
        if (files := paths_in(self._folder)) or is_folder(self._folder):
            self._names = frozenset(file.name for file in files)
        elif is_folder(self._settings.folder):  # an empty mount point, of which other processes must learn
            with suppress(EvoteError, OSError):  # they stay in memory
                for name in self._names:
                    self.add(name)
        return self._names

    def add(self, name: str) -> None:
        """Note that a vote exists."""
        self._names |= {name}
        if not is_file(self._folder / name):
            make_folder(self._folder, mode=0o700)
            write_durably(self._folder / name, b"")

    def remove(self, name: str) -> None:
        """Note that a vote was deleted."""
        remove_file(self._folder / name)
        self._names -= {name}

    def verify_not_missing(self, name: str) -> None:
        """Raise `MissingVoteError` if a vote is absent, and no deletion or restore explains it."""
        # In this order, so that a deletion or restore that ends meanwhile raises no alarm.
        if any(is_folder(self._settings.folder / work / name) for work in ("deleted", WORK_FOLDER)):
            return
        if name in self.names() and not self._settings.has(name):
            advice = Phrase("If you have moved it away, remove {file}.", file=self._folder / name)
            raise MissingVoteError(Problem("missing", _MISSING, cause=advice))


class RememberJob(Job):
    """Notes each vote as known. It is a job so that `delete` waits for its lock."""

    name = "remember"

    def __init__(self, host: Host, known: KnownVotes) -> None:
        super().__init__(host)
        self._known = known

    def run(self, run: JobRun) -> float:
        """Note the vote."""
        self._known.add(run.vote.name)
        return math.inf

# SPDX-License-Identifier: GPL-3.0-or-later
"""What a vote in a database has from its seal on, with or without its secret: its pages, and its results.

A record that does not verify is the alert `record`, a typesetter that dies the alert `pdf`, and a failure of the
machine the alert `failure`. `record.tar` is streamed from the rows, and never stored.

Spec: BBD-23
"""

from __future__ import annotations

import json
import math
from abc import abstractmethod
from collections.abc import Iterator
from functools import cached_property
from pathlib import PurePosixPath
from typing import BinaryIO, Final

from fastapi import FastAPI

from evote._core.record import paths
from evote._core.record.sealed_election_data import PublicElection
from evote.board.running import Caller
from evote.board.tables import RECORD
from evote.errors import CouldNotCheck
from evote.office.box.election_phase import Phase
from evote.office.documents.render import typeset
from evote.office.remote.saved_problems import Problem
from evote.web._board.box import BoardBox
from evote.web._board.record_box import RecordBox
from evote.web._board.results import LAYOUTS, open_archive, record_of, render_results
from evote.web._hosting.jobs.advance import NO_PDF, UNVERIFIED
from evote.web._hosting.page_memo import once_per_page
from evote.web._hosting.screens.endings import Ending
from evote.web.app import create_board_app
from evote.web.elections.database.proof_rows import ProofRows
from evote.web.elections.database.stage import Stage
from evote.web.elections.mounted_election import MountedElection, signed_in_voter

_ARCHIVE: Final = "record.tar"
_VERIFY_AGAIN_SECONDS: Final = 600


class SealedStage(Stage):
    """A stage at which the vote has a public table."""

    def next_time(self, _now: float) -> float:
        """Return when a record that has not verified, or a missing PDF, is tried again."""
        saved = self.saved_problems()
        return saved.retry_at + _VERIFY_AGAIN_SECONDS if saved.found else math.inf

    @property
    def has_all_results(self) -> bool:
        """Whether the results are published, and no PDF awaits the typesetter."""
        return self.is_published and not self.rows.results.names(LAYOUTS)

    def _publish_results(self, caller: Caller) -> bool:
        return self._under_lease("lease/results", caller, self._are_results_due, self._store_results)

    def _are_results_due(self) -> bool:
        if RECORD + paths.END not in self.rows.public or self.has_all_results:
            return False
        saved = self.saved_problems()
        return not (saved.found and 0 <= self.votes.settings.clock() - saved.retry_at < _VERIFY_AGAIN_SECONDS)

    def _store_results(self) -> Iterator[Problem]:
        if not self.is_published:
            files = render_results(self.rows.public)
            if files is None:
                yield UNVERIFIED
                return
            with self.rows.locked():
                # Still: another may have stored them, or put the database back.
                if self._are_results_due() and not self.is_published:
                    for name, data in files.items():
                        self.rows.results.insert(name, data)
        yield from self._add_missing_pdf()

    def _add_missing_pdf(self) -> Iterator[Problem]:
        results = self.rows.results
        for row, layout in results.rows(LAYOUTS).items():
            try:
                files = typeset(json.loads(layout), PurePosixPath(row).stem)
            except CouldNotCheck as error:
                yield NO_PDF._replace(cause=error.phrase)
                return
            with self.rows.locked():
                if results.get(row) == layout:  # still, as above
                    results.update(files)
                    del results[row]


class DatabaseElection(MountedElection):
    """A sealed vote in a database as the screens see it."""

    def __init__(self, stage: SealedStage, box: BoardBox | RecordBox) -> None:
        settings = stage.votes.settings
        self._stage = stage
        self._box = box
        self.vote_name = stage.name
        self.path = f"{settings.path}/{stage.name}/"
        self.clock = once_per_page(settings.clock)
        self.record = record_of(stage.rows.public)
        self.id = box.public.id
        self.name = self.id.hex()[:12]

    @property
    def box(self) -> BoardBox | RecordBox:
        """The ballot box."""
        return self._box

    @property
    def proof_queue(self) -> ProofRows:
        """The requests for a proof of voting."""
        return ProofRows(self._stage.rows)

    @cached_property
    def _api(self) -> FastAPI:
        address = f"{self._stage.votes.settings.url}/{self.vote_name}"
        return create_board_app(self._box, authenticate=signed_in_voter, host=address)

    def web_api(self) -> FastAPI:
        """Return the election's web API."""
        return self._api

    @property
    @once_per_page
    def public(self) -> PublicElection:
        """The seal, manifest, keys and amendments."""
        return self._box.public

    @property
    @once_per_page
    def phase(self) -> Phase:
        """The election's phase."""
        return self._box.phase

    @property
    @once_per_page
    def ending(self) -> Ending | None:
        """How the vote ended, if without a result."""
        return Ending.of(self.public, self.clock(), self._abandonment)

    @abstractmethod
    def _abandonment(self) -> str:
        """Return the reason for which the vote was abandoned, or ""."""

    @property
    @once_per_page
    def is_published(self) -> bool:
        """Whether the results are stored. If they are due, this process starts on them."""
        if self._stage.is_published:
            return True
        if self.phase == Phase.TALLIED:
            self._stage.advance_soon()
        return self._stage.is_published

    @property
    def published_names(self) -> list[str]:
        """The names of the result files."""
        stored = [name for name in self._stage.rows.results.names("") if not name.startswith(LAYOUTS)]
        return [*stored, _ARCHIVE] if stored else []

    def open_published(self, name: str) -> BinaryIO:
        """Open one of `published_names`."""
        rows = self._stage.rows
        return open_archive(rows.public) if name == _ARCHIVE else rows.results.open(name)

    def open_cancelled_record(self) -> BinaryIO:
        """Open `record.tar`."""
        return open_archive(self._stage.rows.public)

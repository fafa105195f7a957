# SPDX-License-Identifier: GPL-3.0-or-later
"""Drives `Elections` at a database's address. Its workers share nothing else, and it has no spare or backups of evote's."""

from __future__ import annotations

import pickle
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from unittest.mock import patch

from evote import RecordFolder
from evote.errors import EvoteError
from evote.storage.sql_board.leases import Leases
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web import Elections, Vote
from evote.web._board.results import record_of
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.sealed import SealedStage
from hosting.drivers.embedded import EmbeddedHost, draft_of
from hosting.drivers.host import GIVER, HOLDER, MINUTE, VOTE, VOTERS
from hosting.stores import BoardStores
from support.embedded import URL
from support.embedded_database import dump, load

SITE_KEY = "4b8e02d7c61f93a5e07d3c58b1f6294ad85c70e3f92b461d0a7e5c38f1d96b24"


class AddressHost(EmbeddedHost):
    """Its administrator takes a dump when it is first started with backups."""

    has_folders = False
    _lease_time = 0

    @property
    def stores(self) -> BoardStores:
        return BoardStores(self.home, VOTE)

    @contextmanager
    def _worker(self, _folder: Path) -> Iterator[Elections]:
        votes = Elections(
            self.stores.address,
            key=SITE_KEY,
            url=URL,
            sign_in="/login",
            notify=self._notify,
            on_change=lambda name, status: self.observed.stages.append((name, status.stage)),
            clock=lambda: self.now,
        )
        try:
            yield votes
        finally:
            votes._votes.close()

    @contextmanager
    def _serving(self) -> Iterator[None]:
        if self.has_backups and not self.backup_files():
            (self.backups / "dump").write_bytes(pickle.dumps(dump(self.stores.address)))
        now = Leases._now
        with patch.object(Leases, "_now", lambda leases: now(leases) + self._lease_time), super()._serving():
            yield

    def outlast_dead_worker(self) -> None:
        """Leases go by the database's own clock."""
        self._lease_time += MINUTE + 1

    def _submit(self, vote: str, *, has_trustees: bool, stores: tuple[str, str] | None) -> None:
        if stores:
            with self.stopped():
                self.stores.point_to(*stores)
        created = self._votes.create(
            vote,
            draft_of(vote, has_trustees=has_trustees),
            voters=VOTERS,
            prepare=lambda prepared: prepared.office.add_proxy(GIVER, HOLDER),
        )
        for trustee in created.status().participants:
            created.issue_token(trustee.id)

    def _make_key(self, vote: str) -> None:
        """The simulated trustees make it with their other duties."""

    def let_trustees_act(self, vote: str = VOTE) -> bool:
        trustees, has_acted = SimulatedTrustees(self.root / "committees"), False
        while True:
            stage = self._votes._votes.stage(vote)
            if isinstance(stage, OnBoard):
                acts = trustees.act_on_board(stage.board, stage.status(), self.now)
            else:
                acts = stage.prepare(trustees.act)
            if not acts:
                return has_acted
            has_acted = True

    def organiser(self, vote: str = VOTE) -> Vote:
        return self._votes[vote]

    def record(self, vote: str = VOTE) -> RecordFolder:
        return record_of(self._votes._votes.stage(vote).rows.public)

    def note_checkpoints(self) -> None:
        for vote in self.observed.votes:
            with suppress(EvoteError):  # the database is away, so nobody sees it
                if note := self._votes._votes.stage(vote).rows.public.get("record/checkpoint"):
                    self.observed.checkpoints.add((vote, note.decode()))

    def results_held_back(self) -> AbstractContextManager[object]:
        return patch.object(SealedStage, "_publish_results", return_value=True)

    def restore_over_damage(self) -> None:
        """Put the vote's rows back from the dump, while the workers run and remember."""
        self.set_time(self.now + MINUTE)
        address, origin = self.stores.address, f"vote {VOTE}"
        dumped = pickle.loads((self.backups / "dump").read_bytes())
        others = [row for row in dump(address) if row["origin"] != origin]
        load(address, [*others, *(row for row in dumped if row["origin"] == origin)])

    def continue_if_halted(self, vote: str) -> None:
        for alert in self.exchange(vote).status().alerts:
            if alert.kind == "gap":
                self.exchange(vote).continue_vote(gap=alert.gap, reason="A dump was put back.", restored=True)
                self.settle(vote)

    def check(self) -> list[str]:
        return self._votes.check()

    def close_file(self) -> None:
        self.exchange().close_file(by="The secretary")

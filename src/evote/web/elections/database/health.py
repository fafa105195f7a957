# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections.check` for the votes in a database."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from typing import TYPE_CHECKING

from evote.phrases import Phrase
from evote.storage.sql_board.named_votes import NO_KEY
from evote.web._hosting.installation import restart_notice
from evote.web.elections.database.erasures import overdue_erasures
from evote.web.elections.database.stage import Stage
from evote.web.elections.health import HealthCheck, alert_sentences, with_cause

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes


class DatabaseHealth(HealthCheck):
    """Its only write stores a vote's key under the newest site key."""

    def __init__(self, votes: DatabaseVotes) -> None:
        super().__init__(votes.settings.language)
        self._votes = votes

    def _sources(self) -> dict[str, Callable[[], Iterator[Phrase]]]:
        return {name: partial(self._of_vote, name) for name in self._votes.names()}

    def _of_host(self) -> Iterator[Phrase]:
        silent = self._votes.scheduler.heartbeat.problems()
        if silent and not self._votes.database():  # where no scheduler can leave a trace
            yield Phrase("No vote was ever created in this database. If you expect one, check its address.")
        else:
            yield from map(with_cause, silent)
        if notice := restart_notice():
            yield notice
        if database := self._votes.database():
            yield from overdue_erasures(self._votes, database)

    def _of_vote(self, name: str) -> Iterator[Phrase]:
        if self._votes.has(name):
            yield from self._votes.act(name, lambda stage: list(_of_stage(stage)))


def _of_stage(stage: Stage) -> Iterator[Phrase]:
    entry = stage.rows.current_entry()
    if entry.stage != "closed":
        if not stage.rows.has_site_key():
            yield NO_KEY
            return
        stage.rows.renew_key()
    if not entry.is_settled:
        status = stage.own_status()
        yield from alert_sentences(stage.name, status)
        yield from map(with_cause, (*stage.problems(status), *stage.failed_deliveries()))

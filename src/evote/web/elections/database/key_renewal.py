# SPDX-License-Identifier: GPL-3.0-or-later
"""The scheduler's part in replacing `EVOTE_KEY`: it stores each vote's key under the first, and says when it has.

Spec: BBD-21
"""

from __future__ import annotations

import logging
from collections.abc import Mapping
from contextlib import suppress
from typing import TYPE_CHECKING

from evote.errors import EvoteError
from evote.storage.sql_board.key_table import list_keys
from evote.web._hosting.host_key_checks import OLDER_KEYS_UNUSED, are_others_older
from evote.web.elections.database.job_rows import RowHeartbeat

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes

log = logging.getLogger("evote.web")


class KeyRenewal:
    """What one scheduler knows of the keys that open each vote."""

    def __init__(self, votes: DatabaseVotes, heartbeat: RowHeartbeat) -> None:
        self._votes = votes
        self._heartbeat = heartbeat
        self._renewed: dict[bytes, list[str]] = {}  # by the vote's entry
        self._listed_keys: list[tuple[str, ...]] = []
        self._has_freed_older_keys = False

    def run(self, entries: Mapping[str, bytes]) -> None:
        """Renew the votes that are new. Even after the sentence, a worker that lags may create one."""
        keys = self._votes.settings.key.keys
        if len(keys) < 2:
            return
        # A worker that lags may also make a batch's key.
        if (
            listed := list_keys(database) if (database := self._votes.database()) else []
        ) != self._listed_keys:
            self._renewed, self._listed_keys = {}, listed
        new = {name: entry for name, entry in entries.items() if entry not in self._renewed}
        for name, entry in new.items():
            with suppress(EvoteError):  # `check` names it, and the next look tries again
                self._renewed[entry] = self._renew(name)
        if self._has_freed_older_keys or not all(entry in self._renewed for entry in entries.values()):
            return
        opened_by = [set(ids) for entry in entries.values() if (ids := self._renewed[entry])]
        if (new or not entries) and are_others_older(
            self._votes.settings.key, opened_by, self._former_keys()
        ):
            self._has_freed_older_keys = True
            log.warning(OLDER_KEYS_UNUSED, keys[0].id)

    def _renew(self, name: str) -> list[str]:
        """Return the ids of the site keys that open a vote."""
        stage = self._votes.stage(name)
        if stage is None or stage.rows.entry.stage == "closed":
            return []
        stage.rows.renew_key()
        return stage.rows.key_ids()

    def _former_keys(self) -> set[str]:
        return {key for beat in self._heartbeat.recent() for key in beat.key_ids[:1]}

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
from evote.web._hosting.host_key_checks import OLDER_KEYS_UNUSED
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
        self._has_freed_older_keys = False

    def run(self, entries: Mapping[str, bytes]) -> None:
        """Renew the votes that are new. Even after the sentence, a worker that lags may create one."""
        keys = self._votes.settings.key.keys
        if len(keys) < 2:
            return
        new = {name: entry for name, entry in entries.items() if entry not in self._renewed}
        for name, entry in new.items():
            with suppress(EvoteError):  # `check` names it, and the next look tries again
                self._renewed[entry] = self._renew(name)
        if self._has_freed_older_keys or not all(entry in self._renewed for entry in entries.values()):
            return
        opened_by = [set(ids) for entry in entries.values() if (ids := self._renewed[entry])]
        if (new or not entries) and self._are_older({key.id for key in keys[1:]}, opened_by):
            self._has_freed_older_keys = True
            log.warning(OLDER_KEYS_UNUSED, keys[0].id)

    def _renew(self, name: str) -> list[str]:
        """Return the ids of the site keys that open a vote."""
        stage = self._votes.stage(name)
        if stage is None or stage.rows.entry.stage == "closed":
            return []
        stage.rows.renew_key()
        return stage.rows.key_ids()

    def _are_older(self, others: set[str], opened_by: list[set[str]]) -> bool:
        """Tell whether the other keys are on their way out, or else whether any of them would do as well.

        A scheduler that still has OLD,NEW must not seem to say that NEW is enough, while some vote lacks it.
        """
        used = {key for key in others if any(key in ids for ids in opened_by)}
        former = {key for beat in self._heartbeat.recent() for key in beat.key_ids[:1]}
        is_safe = all(key in former or all(key in ids for ids in opened_by) for key in used)
        return is_safe and bool(used or not opened_by)

# SPDX-License-Identifier: GPL-3.0-or-later
"""`Vote`: one vote of `Elections`. Its members only document and delegate."""

from __future__ import annotations

from datetime import datetime
from typing import TYPE_CHECKING

from evote.manifest import Draft, Timetable
from evote.office.remote.exchange import Exchange

if TYPE_CHECKING:
    from pathlib import Path

    from evote.web.elections.api import Elections


class Vote(Exchange):
    """One vote of `Elections`, with every question and decision about it. Get it from `create` or `votes[name]`.

    It remembers nothing and keeps nothing open, so it is always up to date, and any thread may use it.
    """

    def __init__(self, votes: Elections, name: str, folder: Path | None = None) -> None:
        self._votes, self._settings, self._name = votes, votes._settings, name
        self._folder = folder or self._settings.folder_of(name)  # another one while the vote is being created
        super().__init__(self._folder, **self._settings.exchange_options(name))

    def __repr__(self) -> str:
        return f"<Vote {self._name}>"

    @property
    def name(self) -> str:
        """The name that `create` was given."""
        return self._name

    @property
    def url(self) -> str:
        """The whole address of the voters' page."""
        return f"{self._settings.url}/{self._name}/"

    @property
    def draft(self) -> Draft:
        """The present draft: title, contests, planned hours and key policy."""
        return self.office.draft

    @property
    def opens(self) -> datetime:
        """The opening time, in the `zone` of `Elections`."""
        return datetime.fromtimestamp(self._hours().opens, self._settings.zone)

    @property
    def closes(self) -> datetime:
        """The closing time in force, after any extension or early closing, in the `zone` of `Elections`."""
        return datetime.fromtimestamp(self._hours().closes, self._settings.zone)

    def _hours(self) -> Timetable:
        snapshot = self._snapshot()
        # Between a change and its new seal, the former seal's hours no longer apply.
        if snapshot.is_opened or (snapshot.is_sealed and snapshot.state.submission in ("", "sealed")):
            return self.office.election.timetable
        return self.draft.timetable

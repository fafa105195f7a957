# SPDX-License-Identifier: GPL-3.0-or-later
"""The file in which the supervisor tells its workers of a takeover that is not recorded yet."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from pydantic import BaseModel

from evote.frontend.files import remove_file, write_durably
from evote.standby import SharedFolder

_FILE: Final = "takeover.json"


class TakeoverNote(BaseModel):
    """When the service stopped; once the database is migrated, also when it resumed and which votes were open."""

    stopped: int
    has_tried_migrating: bool = False
    resumed: int = 0
    elections: list[Path] = []

    @property
    def seconds(self) -> int:
        """The length of the outage."""
        return max(self.resumed - self.stopped, 1)

    @classmethod
    def read(cls, folder: SharedFolder) -> TakeoverNote | None:
        """Return the note, if there is one."""
        try:
            return cls.model_validate_json((folder.server / _FILE).read_bytes())
        except FileNotFoundError:
            return None

    def write(self, folder: SharedFolder) -> None:
        """Replace the note."""
        write_durably(folder.server / _FILE, self.model_dump_json().encode(), mode=0o600)

    @staticmethod
    def remove(folder: SharedFolder) -> None:
        """Mark the takeover as recorded."""
        remove_file(folder.server / _FILE)

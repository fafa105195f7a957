# SPDX-License-Identifier: GPL-3.0-or-later
"""The USB sticks that are plugged into this machine."""

from __future__ import annotations

import os
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from django.conf import settings

from evote.phrases import printable

_MOUNTED: Final = ("media/*", "media/*/*", "run/media/*/*", "Volumes/*")


@dataclass(frozen=True)
class Stick:
    """A mounted medium."""

    folder: Path

    @property
    def label(self) -> str:
        """Its name, as a file manager shows it."""
        return printable(self.folder.name)


def sticks() -> list[Stick]:
    """Return them by name; a server has none."""
    if not settings.DESK_IS_LOCAL:
        return []
    if settings.STICKS:
        found = [one for one in settings.STICKS.glob("[!.]*") if one.is_dir()]
    else:
        found = [one for pattern in _MOUNTED for one in Path("/").glob(pattern) if os.path.ismount(one)]
    return [Stick(one) for one in sorted(found) if os.access(one, os.R_OK | os.X_OK)]

# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows other processes that a scheduler runs, since one that has died raises nothing."""

from __future__ import annotations

import math
from contextlib import suppress
from pathlib import Path
from typing import Final

from evote._internal.clock import Clock
from evote.errors import EvoteError
from evote.phrases import Phrase
from evote.storage.files import is_folder, make_folder, read_bounded, write_durably
from evote.web._hosting.problems import Problem

_WRITE_SECONDS: Final = 30
SILENT_SECONDS: Final = 300
_SILENT: Final = Problem(
    "clock", Phrase("The scheduler is not running, so no vote opens, closes or is backed up.")
)


class Heartbeat:
    """The time of the scheduler's last look, in memory and, if there is a `file`, for other processes."""

    def __init__(self, file: Path | None, clock: Clock) -> None:
        self._file, self._clock, self._last = file, clock, -math.inf

    def beat(self) -> None:
        """Note that the scheduler runs."""
        if abs((now := self._clock()) - self._last) >= _WRITE_SECONDS:
            self._last = now
            with suppress(EvoteError, OSError):  # the jobs report the disk
                self._write(b"%d" % now)

    def _write(self, data: bytes) -> None:
        if self._file and is_folder(self._file.parent.parent):  # which the first vote creates
            make_folder(self._file.parent, mode=0o700)
            write_durably(self._file, data)

    def _read(self) -> bytes:
        return read_bounded(self._file, 20) if self._file else b""

    def problems(self) -> list[Problem]:
        """Return a problem if no scheduler has looked at the votes for five minutes."""
        times = [self._last]
        with suppress(EvoteError, OSError, ValueError):  # an unreadable heartbeat is none
            times.append(int(self._read()))
        return [] if any(abs(self._clock() - time) < SILENT_SECONDS for time in times) else [_SILENT]

# SPDX-License-Identifier: GPL-3.0-or-later
"""What this machine remembers of a vote's integrity checks, and of its ballot box's alerts.

It describes these very stores, so it is kept in a lock file, which no backup or standby copies. That file is
overwritten in place, which works on a full disk.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Final

from evote.errors import EvoteError, WrongFile
from evote.storage.files import file_info, hold_lock, is_file, overwrite, read_bounded
from evote.web._hosting.integrity.findings import Finding

_RESERVED_BYTES: Final = 8192
_MAX_BYTES: Final = 1 << 20


@dataclass
class CheckState:
    """The outcome of a vote's checks.

    Attributes:
        sound_at: When the newest check began that found no damage.
        seconds: How long the last check took.
        findings: What it found.
        alerts: By kind, the minute in which the box last raised an alert of its own.
    """

    sound_at: float = 0
    seconds: int = 0
    findings: list[Finding] = field(default_factory=list)
    alerts: dict[str, int] = field(default_factory=dict)


def check_lock_path(folder: Path) -> Path:
    """Return the file that is locked during a check. Its modification time is the start of the last one."""
    return folder / "private" / "checking.lock"


def last_sound_check(folder: Path) -> float:
    """Return when the newest check began that found the vote undamaged, or 0."""
    return read_check_state(folder).sound_at


def read_check_state(folder: Path) -> CheckState:
    """Return what is remembered; nothing if the file cannot be read."""
    with suppress(EvoteError):  # no backup then counts as checked
        if is_file(path := _path(folder)):
            with hold_lock(path):
                return _parse(path)
    return CheckState()


@contextmanager
def changing_check_state(folder: Path) -> Iterator[CheckState]:
    """Yield what is remembered, and save it afterwards."""
    with hold_lock(path := _path(folder)):
        yield (state := _parse(path))
        size = max(_RESERVED_BYTES, info.size if (info := file_info(path)) else 0)
        overwrite(path, json.dumps(asdict(state)).encode().ljust(size), sync=False)


def reserve_check_state(folder: Path) -> None:
    """Create the file while the disk has room for it."""
    with suppress(EvoteError):  # the probe reports the disk
        if not is_file(_path(folder)):
            with changing_check_state(folder):
                pass


def _path(folder: Path) -> Path:
    return folder / "private" / "findings.lock"


def _parse(path: Path) -> CheckState:
    try:
        stored = CheckState(**json.loads(read_bounded(path, _MAX_BYTES)))
        return CheckState(
            float(stored.sound_at),
            int(stored.seconds),
            [found | {key: str(found[key]) for key in ("kind", "en", "fr")} for found in stored.findings],
            {kind: int(minute) for kind, minute in dict(stored.alerts).items()},
        )
    except (WrongFile, ValueError, TypeError, KeyError):  # new, or torn by a crash: the next check fills it
        return CheckState()

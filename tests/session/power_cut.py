# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote`, until the power fails: SIGKILL when the eighth decryption share that this process writes is half written."""

from __future__ import annotations

import os
import signal
from itertools import count
from pathlib import Path

import support.clock  # noqa: F401 - before everything that reads it

# isort: split

from evote import files
from evote.cli import main

_LAST = 8
_create = files.create_file
_shares = count(1)


def _until_the_power_fails(path: Path, data: bytes, *, mode: int) -> None:
    if b'"type":"evote/share"' not in data or next(_shares) < _LAST:
        _create(path, data, mode=mode)
        return
    _create(path, data[: len(data) // 2], mode=mode)
    os.kill(os.getpid(), signal.SIGKILL)


files.create_file = _until_the_power_fails
main()

# SPDX-License-Identifier: GPL-3.0-or-later
"""The records of `evote selftest`, as they are delivered."""

from __future__ import annotations

import atexit
import shutil
from functools import cache
from pathlib import Path
from tempfile import mkdtemp

from evote.cli.verifying.selftest import Specimen, unpack


@cache
def unpacked() -> tuple[Path, dict[str, Specimen]]:
    """Return their folder, which no test may change, and what is said of each. No fixture: mutants share it by forking."""
    folder = Path(mkdtemp(prefix="evote-packed-"))
    atexit.register(shutil.rmtree, folder)
    return folder, {one.name: one for one in unpack(folder)}

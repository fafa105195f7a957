# SPDX-License-Identifier: GPL-3.0-or-later
"""A disk that can be filled and a clock that can be set, for processes under test alone."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest

PAGE = 4096
# libfaketime cannot leave the monotonic clock alone without breaking Python's sleep.
CLOCK = """
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *now) {
    char ahead[32] = "";
    int failed = syscall(SYS_clock_gettime, clock, now);
    if (clock == CLOCK_REALTIME && readlink(getenv("CLOCK_AHEAD"), ahead, 31) > 0) now->tv_sec += atol(ahead);
    return failed;
}
"""


@pytest.fixture
def disk(tmp_path: Path) -> Iterator[Path]:
    """A disk of 4 MB."""
    folder = tmp_path / "disk"
    folder.mkdir()
    mounted = subprocess.run(
        ["mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", str(folder)],
        capture_output=True,
        text=True,
        check=False,
    )
    if mounted.returncode:
        pytest.skip(f"no disk of its own here: {mounted.stderr.strip()}")
    yield folder
    subprocess.run(["umount", "--lazy", str(folder)], check=True)


def fill(file: Path, left: int) -> None:
    """Leave so many bytes of a disk."""
    with file.open("wb", buffering=0) as target, suppress(OSError):
        while target.write(bytes(PAGE)):
            pass
    os.truncate(file, file.stat().st_size - left)


class WallClock:
    """The time of day of processes that are started with `settings` in their environment."""

    def __init__(self, folder: Path) -> None:
        if sys.platform != "linux" or not shutil.which("cc"):
            pytest.skip("a clock of its own needs Linux and a C compiler")
        library, self._ahead = folder / "clock.so", folder / "ahead"
        subprocess.run(
            ["cc", "-shared", "-fPIC", "-o", library, "-xc", "-"], input=CLOCK.encode(), check=True
        )
        self.settings = {"LD_PRELOAD": str(library), "CLOCK_AHEAD": str(self._ahead)}

    def set(self, ahead: int) -> None:
        """Let it be wrong by so many seconds."""
        following = self._ahead.with_suffix(".next")
        following.symlink_to(str(ahead))
        following.replace(self._ahead)

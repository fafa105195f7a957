# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows a restore that a site is running. A shared site has its supervisor's lock instead.

Spec: BAK-17
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Final

from evote.errors import EvoteError
from evote.storage.files import is_file, try_lock

_FILE: Final = "serving.lock"


@contextmanager
def marked_as_running(site: Path | None) -> Iterator[Callable[[], None]]:
    """Take the lock unless another worker has it. That one may end, so yield a function that tries again."""
    is_ours = False

    def try_to_take() -> None:
        nonlocal is_ours
        if site and not is_ours:
            lock.close()
            with suppress(EvoteError, OSError):  # a full disk must not stop the site
                is_ours = lock.enter_context(try_lock(site / _FILE))

    with ExitStack() as lock:
        try_to_take()
        yield try_to_take


def is_running(site: Path) -> bool:
    """Tell whether a process of this machine serves the site in a folder."""
    return _is_free(site) is False


def has_stopped(site: Path) -> bool:
    """Tell whether the site in a folder has been served, and is known not to be now."""
    return _is_free(site) is True


def _is_free(site: Path) -> bool | None:
    with suppress(EvoteError, OSError):  # a dead disk must not stop the restore
        if is_file(site / _FILE):
            with try_lock(site / _FILE) as is_free:
                return is_free
    return None

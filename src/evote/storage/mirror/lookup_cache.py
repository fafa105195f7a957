# SPDX-License-Identifier: GPL-3.0-or-later
"""What a process remembers about shared folders, until it shares another.

Spec: SRV-1
"""

from __future__ import annotations

import os
from collections.abc import Callable
from functools import lru_cache
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from evote.storage.mirror.storage import MirroredStorage

storages: Final[dict[str, MirroredStorage]] = {}


def is_marked(folder: str) -> bool:
    """Tell whether a folder has the file that makes it shared."""
    mark = f"{folder}/.server/shared.json"
    if folder not in storages:
        return os.access(mark, os.F_OK)
    try:  # `access` hides a disk's error, and the next write would then bypass the mirror
        return bool(os.stat(mark))  # noqa: PTH116 - every write comes here
    except FileNotFoundError:
        return False


@lru_cache(maxsize=4096)
def remembered(look_up: Callable[[str], tuple[str, str] | None], path: str) -> tuple[str, str] | None:
    """Look an absolute path up once."""
    return look_up(path)


def forget_lookups() -> None:
    """Forget which folders are shared, and close their idle connections."""
    remembered.cache_clear()
    while storages:
        storages.popitem()[1].close()

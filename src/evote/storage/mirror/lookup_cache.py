# SPDX-License-Identifier: GPL-3.0-or-later
"""What a process remembers about shared folders, until it shares another.

Spec: SRV-1
"""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from evote.storage.mirror.storage import MirroredStorage

storages: Final[dict[str, MirroredStorage]] = {}


@lru_cache(maxsize=4096)
def remembered(look_up: Callable[[str], tuple[str, str] | None], path: str) -> tuple[str, str] | None:
    """Look an absolute path up once."""
    return look_up(path)


def forget_lookups() -> None:
    """Forget which folders are shared, and close their idle connections."""
    remembered.cache_clear()
    while storages:
        storages.popitem()[1].close()

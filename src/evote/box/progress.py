# SPDX-License-Identifier: GPL-3.0-or-later
"""The progress of a publication or a closing, which pass over a large box several times."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Final, TypeVar

from evote.phrases import Phrase

Watcher = Callable[[Phrase, int, int | None], None]
"""Called with the title of a pass, the items done, and their total if it is known."""
T = TypeVar("T")
_ITEMS_PER_REPORT: Final = 64
_watcher: Final = ContextVar[Watcher | None]("watcher", default=None)


@contextmanager
def watching_progress(watcher: Watcher) -> Iterator[None]:
    """Tell `watcher` how the passes that this thread makes within the block advance."""
    token = _watcher.set(watcher)
    try:
        yield
    finally:
        _watcher.reset(token)


def report_progress(title: Phrase, done: int = 0, total: int | None = None) -> None:
    """Tell the watcher, if there is one, how far a pass is."""
    if watcher := _watcher.get():
        watcher(title, done, total)


def with_progress(title: Phrase, items: Iterable[T], total: int | None = None) -> Iterator[T]:
    """Yield the items of a pass, and report how many have been taken."""
    for done, item in enumerate(items):
        if done % _ITEMS_PER_REPORT == 0:
            report_progress(title, done, total)
        yield item

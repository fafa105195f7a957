# SPDX-License-Identifier: GPL-3.0-or-later
"""The progress of passes over the roll, the ballots or the record, for a front end that watches."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import ContextVar
from typing import Final, TypeVar

from evote.phrases import Phrase

Pass = AbstractContextManager[Callable[[int], None]]
"""Lasts as long as a pass, and yields a function that takes the number of items done."""
Watcher = Callable[[Phrase, int | None], Pass]
"""Called with the title of a pass, and its number of items if that is known."""
T = TypeVar("T")
_REPORTS_PER_PASS: Final = 1000
_ITEMS_PER_REPORT: Final = 100  # without a total
_watcher: Final = ContextVar[Watcher | None]("watcher", default=None)


@contextmanager
def watching_progress(watcher: Watcher) -> Iterator[None]:
    """Tell `watcher` of the passes that this thread makes within the block."""
    token = _watcher.set(watcher)
    try:
        yield
    finally:
        _watcher.reset(token)


def reporting_pass(title: Phrase, total: int | None = None) -> Pass:
    """Report a block as a pass to the watcher, if there is one and the pass is not empty."""
    watcher = _watcher.get()
    return watcher(title, total) if watcher and total != 0 else nullcontext(lambda _done: None)


def with_progress(title: Phrase, items: Iterable[T], total: int | None = None) -> Iterator[T]:
    """Yield the items of a pass, and report how many have been taken."""
    interval = max(1, total // _REPORTS_PER_PASS) if total else _ITEMS_PER_REPORT
    with reporting_pass(title, total) as report:
        for done, item in enumerate(items):
            if done % interval == 0:
                report(done)
            yield item

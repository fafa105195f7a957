# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices for the user, such as skipped files and repaired damage.

Spec: ANS-3, ANS-4, ANS-5
"""

from __future__ import annotations

import logging
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Final, LiteralString

from evote.phrases import Phrase

__all__ = ["Notices", "collect_notices", "notice"]


@dataclass(slots=True)
class Notices:
    """Notices collected for the user, without duplicates: skipped files (`left_alone`) and messages (`sentences`).

    The messages are keyed by their English text.
    """

    left_alone: set[str] = field(default_factory=set)
    sentences: dict[str, Phrase] = field(default_factory=dict)


_collectors: Final = ContextVar[tuple[Notices, ...]]("notices", default=())


@contextmanager
def collect_notices(*, alone: bool = False) -> Iterator[Notices]:
    """Collect the user notices that this thread issues in the block; `alone` hides them from outer collectors."""
    collector = Notices()
    token = _collectors.set((collector,) if alone else (*_collectors.get(), collector))
    try:
        yield collector
    finally:
        _collectors.reset(token)


def leave_alone(paths: Iterable[str]) -> None:
    """Tell the active `collect_notices` blocks that these files were skipped and left untouched."""
    for path in paths:
        for collector in _collectors.get():
            collector.left_alone.add(path)


def unlogged_notice(phrase: Phrase) -> None:
    """Pass a message that no log should hold, such as voters' names, to the active `collect_notices` blocks."""
    for collector in _collectors.get():
        collector.sentences[str(phrase)] = phrase


def notice(sentence: LiteralString, /, **values: object) -> None:
    """Pass a message for the user to the active `collect_notices` blocks, or log a warning if there is none."""
    phrase = Phrase(sentence, **values)
    unlogged_notice(phrase)
    if not _collectors.get():
        logging.getLogger("evote").warning("%s", phrase)

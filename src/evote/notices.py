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
    """Distinct notices: paths of skipped files in `left_alone`, the rest in `sentences` by English text."""

    left_alone: set[str] = field(default_factory=set)
    sentences: dict[str, Phrase] = field(default_factory=dict)


_gathering: Final = ContextVar[tuple[Notices, ...]]("notices", default=())


@contextmanager
def collect_notices(*, alone: bool = False) -> Iterator[Notices]:
    """Collect this thread's notices during the block; `alone` hides them from enclosing collectors."""
    found = Notices()
    token = _gathering.set((found,) if alone else (*_gathering.get(), found))
    try:
        yield found
    finally:
        _gathering.reset(token)


def leave_alone(paths: Iterable[str]) -> None:
    """Report skipped files."""
    for path in paths:
        for found in _gathering.get():
            found.left_alone.add(path)


def notice(sentence: LiteralString, /, **values: object) -> None:
    """Report a notice, or log it if nothing is collecting notices."""
    phrase = Phrase(sentence, **values)
    for found in _gathering.get():
        found.sentences[str(phrase)] = phrase
    if not _gathering.get():
        logging.getLogger("evote").warning("%s", phrase)

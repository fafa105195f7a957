# SPDX-License-Identifier: GPL-3.0-or-later
"""What is no result and should be known all the same: files that were left alone, damage that was mended.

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


@dataclass(slots=True)
class Notices:
    """What was noticed, each thing once.

    Attributes:
        left_alone: Paths of leftovers.
        sentences: All else, by its English words.
    """

    left_alone: set[str] = field(default_factory=set)
    sentences: dict[str, Phrase] = field(default_factory=dict)


_gathering: Final = ContextVar[tuple[Notices, ...]]("notices", default=())


@contextmanager
def gathered(*, alone: bool = False) -> Iterator[Notices]:
    """Gather what this thread notices in this block; `alone`: and keep it from those who gather around it."""
    found = Notices()
    token = _gathering.set((found,) if alone else (*_gathering.get(), found))
    try:
        yield found
    finally:
        _gathering.reset(token)


def leave_alone(paths: Iterable[str]) -> None:
    """Note files that were passed over."""
    for path in paths:
        for found in _gathering.get():
            found.left_alone.add(path)


def notice(sentence: LiteralString, /, **values: object) -> None:
    """Note something; where nobody gathers it, it goes to the log of the process."""
    phrase = Phrase(sentence, **values)
    for found in _gathering.get():
        found.sentences[str(phrase)] = phrase
    if not _gathering.get():
        logging.getLogger("evote").warning("%s", phrase)

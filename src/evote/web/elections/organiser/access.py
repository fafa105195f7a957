# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking the host which votes a request may organise. The adapters do that, since the host's session is theirs.

Spec: BBD-36
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, Final, NamedTuple

from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.web._hosting.served_election import ELECTION_FAILURES
from evote.web.elections.site_settings import ORGANISER
from evote.web.elections.votes import Votes

GRANTED: Final = "evote.granted"
"""In a request's scope, the names of the votes that it may organise, or None if that could not be found out."""


class Organisers(NamedTuple):
    """The host's `may_organise`, and what returns the present votes."""

    may_organise: Callable[[Any, str], object]
    votes: Callable[[], Votes]

    def ask(self, request: object, path: str) -> dict[str, object] | None:
        """Return the host's answer for each vote that a page shows. It is asked only about votes that exist."""
        name = path.removeprefix(f"/{ORGANISER}").lstrip("/").partition("/")[0]
        try:
            votes = self.votes()
            names = [name] * votes.has(name) if name else votes.names()
        except ELECTION_FAILURES as error:
            log_for_operator(f"The organiser's pages cannot be served: {error}")
            return None
        return {name: self.may_organise(request, name) for name in names}


def is_for_organiser(path: str) -> bool:
    """Tell whether a path below `url` is one of these pages."""
    return path.removeprefix("/").partition("/")[0] == ORGANISER


def granted(answers: Mapping[str, object] | None) -> list[str] | None:
    """Return the value of `GRANTED`. Nothing is converted: a method that was not called would let everybody in."""
    if answers is None:
        return None
    for answer in answers.values():
        if answer and answer is not True:
            raise TypeError(f"may_organise returned {type(answer).__name__}; return True or False.")
    return [name for name, answer in answers.items() if answer]

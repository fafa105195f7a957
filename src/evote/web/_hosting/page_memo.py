# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a voter's page read the state of its vote once, however many of its parts ask.

Nothing outlasts the request. The ballot box does not use it: every cast reads the phase again.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import wraps
from typing import Any, ParamSpec, TypeVar

_Arguments = ParamSpec("_Arguments")
_Result = TypeVar("_Result")
_results: ContextVar[dict[object, Any] | None] = ContextVar("page memo", default=None)


@contextmanager
def one_page() -> Iterator[None]:
    """Keep the results of `once_per_page` functions within this block, which must not change what they read."""
    token = _results.set({})
    try:
        yield
    finally:
        _results.reset(token)


def once_per_page(read: Callable[_Arguments, _Result]) -> Callable[_Arguments, _Result]:
    """Decorate a function so that, within `one_page`, it runs once for the same arguments."""

    @wraps(read)
    def memoised(*args: _Arguments.args, **kwargs: _Arguments.kwargs) -> _Result:
        results: dict[object, _Result] | None = _results.get()
        if results is None:
            return read(*args, **kwargs)
        if (key := (read, args, *kwargs.items())) not in results:
            results[key] = read(*args, **kwargs)
        return results[key]

    return memoised

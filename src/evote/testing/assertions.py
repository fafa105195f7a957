# SPDX-License-Identifier: GPL-3.0-or-later
"""Assertions for the conformance suites that also work under `python -O`."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import TypeVar

from evote.errors import EvoteError

T = TypeVar("T")


def require(condition: bool, message: str) -> None:
    """Raise `AssertionError` with a message unless the condition holds."""
    if not condition:
        raise AssertionError(message)


def require_equal(found: object, expected: object, message: str) -> None:
    """Raise `AssertionError` with a message and both values unless they are equal."""
    if found != expected:
        raise AssertionError(f"{message}\nexpected: {expected!r}\nfound:    {found!r}")


def require_refusal(action: Callable[[], object], error: type[EvoteError], check: str) -> None:
    """Raise `AssertionError` unless an action raises this error class, with this specification rule as its `check`."""
    try:
        action()
    except error as refusal:
        require_equal(refusal.check, check, "The refusal must name its check.")
        return
    raise AssertionError(f"{error.__name__} ({check}) must be raised.")


def run_concurrently(actions: Sequence[Callable[[], T]]) -> list[T]:
    """Run each action in its own thread, concurrently, and return the results."""
    with ThreadPoolExecutor(len(actions)) as pool:
        return [future.result() for future in [pool.submit(action) for action in actions]]

# SPDX-License-Identifier: GPL-3.0-or-later
"""The host's `notify` and `on_change`. The clock awaits nothing, so a coroutine must not count as a finished call."""

from __future__ import annotations

from collections.abc import Callable
from inspect import iscoroutine, iscoroutinefunction

from evote.errors import ParameterError


def verify_callback(argument: str, callback: object) -> None:
    """Refuse a callback that plainly cannot work."""
    if callback is not None and (not callable(callback) or iscoroutinefunction(callback)):
        raise _refusal(argument)


def synchronous(argument: str, callback: Callable[..., object]) -> Callable[..., None]:
    """Return the callback, changed to raise if it returns a coroutine."""

    def call(*values: object) -> None:
        if iscoroutine(result := callback(*values)):
            result.close()
            raise _refusal(argument)

    return call


def _refusal(argument: str) -> ParameterError:
    return ParameterError(
        "{argument} must be an ordinary function. To run a coroutine, call asyncio.run in it.",
        argument=argument,
    )

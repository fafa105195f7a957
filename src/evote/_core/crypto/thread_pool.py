# SPDX-License-Identifier: GPL-3.0-or-later
"""A thread pool that runs long modular exponentiations on several cores.

GMP computes a power without the interpreter lock, so threads are enough, and secrets never leave the process.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Final, TypeVar

from evote._core.crypto.big_integer_arithmetic import release_gil
from evote._internal.cpu_count import free_cores

Item = TypeVar("Item")
Result = TypeVar("Result")

_MIN_BITS_FOR_THREADS: Final = 1024  # bits of the modulus; below that, a thread costs more than the power
_limit: ContextVar[int | None] = ContextVar("thread_limit", default=None)


@contextmanager
def thread_limit(count: int | None) -> Iterator[None]:
    """Cap the threads that `parallel_map` uses inside this block; None keeps the current cap."""
    before = _limit.get()
    _limit.set(min(count, before or count) if count else before)
    try:
        yield
    finally:
        _limit.set(before)


def thread_count(modulus_bits: int) -> int:
    """Return how many threads to use for modular exponentiations with a modulus of this bit length."""
    cores = free_cores() if modulus_bits >= _MIN_BITS_FOR_THREADS else 1
    return min(cores, _limit.get() or cores)


def parallel_map(
    function: Callable[[Item], Result], items: Iterable[Item], modulus_bits: int
) -> list[Result]:
    """Apply `function` to every item, in threads where that pays, and return the results in order.

    If several calls fail, the error of the earliest item is raised.

    After an error or Ctrl-C, only the calls that have begun are finished.

    Args:
        function: Spends its time in `power` or `secret_power`, and has no side effects.
        modulus_bits: The length of their modulus, which decides whether threads are worth starting.
    """
    inputs = list(items)
    if (count := min(thread_count(modulus_bits), len(inputs))) > 1:
        pool = ThreadPoolExecutor(count, initializer=release_gil)
        try:
            results = pool.map(function, inputs)
        except RuntimeError:  # no thread can be started; errors of `function` come only with its results
            pass
        else:
            return list(results)
        finally:
            pool.shutdown(cancel_futures=True)
    return [function(item) for item in inputs]

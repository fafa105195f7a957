# SPDX-License-Identifier: GPL-3.0-or-later
"""Threaded exponentiation and prime search: result order, errors and thread limits."""

from __future__ import annotations

import threading
from itertools import count

import gmpy2
import pytest

from evote._core.crypto import fixed_base_exponentiation, safe_prime_generation, thread_pool
from evote._core.crypto.big_integer_arithmetic import is_prime, mpz
from evote._core.crypto.thread_pool import parallel_map, thread_count, thread_limit
from evote.verify.local_workers import local_engine
from support.toy_keys import factored_key

BITS = 3072


@pytest.fixture(autouse=True)
def four_cores(monkeypatch) -> None:
    monkeypatch.setattr(thread_pool, "free_cores", lambda: 4)


def threads_used(bits: int) -> set[int]:
    return set(parallel_map(lambda _: threading.get_ident(), range(8), bits))


def test_parallel_map_runs_concurrently_without_gil_and_keeps_order() -> None:
    together = threading.Barrier(4)

    def call(number: int) -> tuple[int, bool]:
        together.wait(600)
        return number, gmpy2.get_context().allow_release_gil

    assert parallel_map(call, range(8), BITS) == [(number, True) for number in range(8)]


def test_parallel_map_raises_error_of_first_item_even_if_it_fails_last() -> None:
    second_failed = threading.Event()

    def call(number: int) -> None:
        if number == 0:
            second_failed.wait(600)
        second_failed.set()
        raise RuntimeError(number)

    with pytest.raises(RuntimeError, match="0"):
        parallel_map(call, range(2), BITS)


def test_parallel_map_cancels_pending_calls_on_interrupt(monkeypatch) -> None:
    begun, cancelled = [], threading.Event()

    class Interrupted(thread_pool.ThreadPoolExecutor):
        def map(self, *arguments):
            super().map(*arguments)
            raise KeyboardInterrupt

        def shutdown(self, *, cancel_futures: bool = False) -> None:
            super().shutdown(wait=False, cancel_futures=cancel_futures)
            cancelled.set()
            super().shutdown()

    monkeypatch.setattr(thread_pool, "ThreadPoolExecutor", Interrupted)
    with pytest.raises(KeyboardInterrupt):
        parallel_map(lambda number: begun.append(number) or cancelled.wait(600), range(100), BITS)
    assert len(begun) <= 4


def test_parallel_map_starts_no_thread_for_toy_modulus() -> None:
    assert threads_used(512) == {threading.get_ident()}
    assert threading.get_ident() not in threads_used(2048)


def test_parallel_map_starts_no_thread_with_one_worker() -> None:
    with local_engine(1):
        assert threads_used(BITS) == {threading.get_ident()}
    assert thread_count(BITS) == 4


@pytest.mark.parametrize(("outer", "inner", "expected"), [(2, None, 2), (2, 3, 2), (3, 2, 2), (None, 9, 4)])
def test_nested_thread_limits_use_lowest_limit(outer, inner, expected) -> None:
    with thread_limit(outer), thread_limit(inner):
        assert thread_count(BITS) == expected


def test_parallel_map_runs_inline_when_threads_cannot_start(monkeypatch) -> None:
    def refuse(_: threading.Thread) -> None:
        raise RuntimeError("can't start new thread")

    monkeypatch.setattr(threading.Thread, "start", refuse)
    assert parallel_map(abs, [-1, -2], BITS) == [1, 2]


def test_prime_search_stops_other_threads_once_one_finds_both_primes(monkeypatch) -> None:
    windows, results = count(), iter([mpz(7), None, mpz(7), mpz(11)])

    def search(_: int, stop: threading.Event) -> mpz | None:
        if next(windows) < 3:
            assert stop.wait(600)
            return None
        return next(results)

    monkeypatch.setattr(safe_prime_generation, "_search_window", search)
    assert set(safe_prime_generation.safe_prime_pair(BITS // 2)) == {7, 11}


def test_interrupt_stops_prime_search_threads(monkeypatch) -> None:
    def interrupt(*_: object, **__: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(
        safe_prime_generation, "_candidates", lambda bits: (mpz(3) << (bits - 2) for _ in count())
    )
    monkeypatch.setattr(safe_prime_generation, "wait", interrupt)
    before = set(threading.enumerate())
    with pytest.raises(KeyboardInterrupt):
        safe_prime_generation.safe_prime_pair(BITS // 2)
    assert set(threading.enumerate()) <= before


def test_prime_sieve_keeps_exactly_candidates_without_small_factors(monkeypatch) -> None:
    monkeypatch.setattr(safe_prime_generation.secrets, "randbits", lambda _: 123456789)
    start, window = 123456789 | 3 << 61, 64 * 64 // 4
    sieved = gmpy2.primorial(safe_prime_generation.small_primes()[window // 3 - 1])
    halves = range(start, start + 2 * window, 2)
    expected = [2 * half + 1 for half in halves if gmpy2.gcd(half * (2 * half + 1), sieved) == 1]
    assert list(safe_prime_generation._candidates(64)) == expected
    first = next(p for p in expected if is_prime(p) and is_prime(p >> 1))
    assert safe_prime_generation._search_window(64, threading.Event()) == first


def test_adaptive_exponentiation_reuses_already_built_fixed_base_table(monkeypatch) -> None:
    key = factored_key()[0]
    expected = fixed_base_exponentiation.base_table(key)(mpz(3))
    monkeypatch.setattr(fixed_base_exponentiation, "plain_power", lambda _: pytest.fail)
    assert fixed_base_exponentiation.adaptive_power.__wrapped__(key)(mpz(3)) == expected

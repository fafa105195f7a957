# SPDX-License-Identifier: GPL-3.0-or-later
"""Powers in threads: order, errors, limits, and the search for primes."""

from __future__ import annotations

import threading
from itertools import count

import gmpy2
import pytest

from evote.crypto import fixed_base, primes, threads
from evote.crypto.integers import is_prime, mpz
from evote.crypto.threads import parallel_map, thread_count, thread_limit
from evote.verify.local import local_engine
from support.toys import factored_key

BITS = 3072


@pytest.fixture(autouse=True)
def four_cores(monkeypatch) -> None:
    monkeypatch.setattr(threads, "free_cores", lambda: 4)


def threads_used(bits: int) -> set[int]:
    return set(parallel_map(lambda _: threading.get_ident(), range(8), bits))


def test_calls_overlap_without_the_interpreter_lock_and_results_keep_their_order() -> None:
    together = threading.Barrier(4)

    def call(number: int) -> tuple[int, bool]:
        together.wait(600)
        return number, gmpy2.get_context().allow_release_gil

    assert parallel_map(call, range(8), BITS) == [(number, True) for number in range(8)]


def test_error_of_the_first_item_is_raised_although_it_comes_last() -> None:
    second_failed = threading.Event()

    def call(number: int) -> None:
        if number == 0:
            second_failed.wait(600)
        second_failed.set()
        raise RuntimeError(number)

    with pytest.raises(RuntimeError, match="0"):
        parallel_map(call, range(2), BITS)


def test_interrupt_drops_the_calls_that_have_not_begun(monkeypatch) -> None:
    begun, cancelled = [], threading.Event()

    class Interrupted(threads.ThreadPoolExecutor):
        def map(self, *arguments):
            super().map(*arguments)
            raise KeyboardInterrupt

        def shutdown(self, *, cancel_futures: bool = False) -> None:
            super().shutdown(wait=False, cancel_futures=cancel_futures)
            cancelled.set()
            super().shutdown()

    monkeypatch.setattr(threads, "ThreadPoolExecutor", Interrupted)
    with pytest.raises(KeyboardInterrupt):
        parallel_map(lambda number: begun.append(number) or cancelled.wait(600), range(100), BITS)
    assert len(begun) <= 4


def test_toy_modulus_starts_no_thread() -> None:
    assert threads_used(512) == {threading.get_ident()}
    assert threading.get_ident() not in threads_used(2048)


def test_one_worker_starts_no_thread() -> None:
    with local_engine(1):
        assert threads_used(BITS) == {threading.get_ident()}
    assert thread_count(BITS) == 4


@pytest.mark.parametrize(("outer", "inner", "expected"), [(2, None, 2), (2, 3, 2), (3, 2, 2), (None, 9, 4)])
def test_lowest_limit_holds(outer, inner, expected) -> None:
    with thread_limit(outer), thread_limit(inner):
        assert thread_count(BITS) == expected


def test_caller_computes_when_no_thread_can_start(monkeypatch) -> None:
    def refuse(_: threading.Thread) -> None:
        raise RuntimeError("can't start new thread")

    monkeypatch.setattr(threading.Thread, "start", refuse)
    assert parallel_map(abs, [-1, -2], BITS) == [1, 2]


def test_one_thread_may_find_both_primes_and_the_others_stop(monkeypatch) -> None:
    windows, results = count(), iter([mpz(7), None, mpz(7), mpz(11)])

    def search(_: int, stop: threading.Event) -> mpz | None:
        if next(windows) < 3:
            assert stop.wait(600)
            return None
        return next(results)

    monkeypatch.setattr(primes, "_search_window", search)
    assert set(primes.safe_prime_pair(BITS // 2)) == {7, 11}


def test_interrupt_stops_the_search_for_primes(monkeypatch) -> None:
    def interrupt(*_: object, **__: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(primes, "_candidates", lambda bits: (mpz(3) << (bits - 2) for _ in count()))
    monkeypatch.setattr(primes, "wait", interrupt)
    before = set(threading.enumerate())
    with pytest.raises(KeyboardInterrupt):
        primes.safe_prime_pair(BITS // 2)
    assert set(threading.enumerate()) <= before


def test_sieve_leaves_exactly_the_candidates_without_small_factors(monkeypatch) -> None:
    monkeypatch.setattr(primes.secrets, "randbits", lambda _: 123456789)
    start, window = 123456789 | 3 << 61, 64 * 64 // 4
    sieved = gmpy2.primorial(primes.small_primes()[window // 3 - 1])
    halves = range(start, start + 2 * window, 2)
    expected = [2 * half + 1 for half in halves if gmpy2.gcd(half * (2 * half + 1), sieved) == 1]
    assert list(primes._candidates(64)) == expected
    first = next(p for p in expected if is_prime(p) and is_prime(p >> 1))
    assert primes._search_window(64, threading.Event()) == first


def test_service_uses_a_table_that_the_process_has_built(monkeypatch) -> None:
    key = factored_key()[0]
    expected = fixed_base.base_table(key)(mpz(3))
    monkeypatch.setattr(fixed_base, "plain_power", lambda _: pytest.fail)
    assert fixed_base.service_power.__wrapped__(key)(mpz(3)) == expected

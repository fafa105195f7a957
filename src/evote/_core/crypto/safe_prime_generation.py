# SPDX-License-Identifier: GPL-3.0-or-later
"""Generating safe primes p = 2p' + 1 for a dealer's key, by sieving p' and p together.

Spec: KEY-1
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Iterator
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait
from functools import lru_cache
from threading import Event

from evote._core.crypto.big_integer_arithmetic import is_prime, mpz, power, release_gil
from evote._core.crypto.thread_pool import thread_count
from evote.errors import ParameterError

_SIEVE_BOUND = 1 << 20
_WINDOW = 1 << 18
_ROUNDS = 40  # Miller-Rabin rounds after the sieve and a Fermat test


@lru_cache(maxsize=1)
def small_primes() -> tuple[int, ...]:
    """Return the odd primes below 2^20."""
    flags = bytearray([1]) * (_SIEVE_BOUND // 2)  # flags[i] stands for 2i + 1
    flags[0] = 0
    for i in range(1, 512):
        if flags[i]:
            start = 2 * i * (i + 1)
            flags[start :: 2 * i + 1] = bytes(len(range(start, len(flags), 2 * i + 1)))
    return tuple(2 * i + 1 for i, flag in enumerate(flags) if flag)


def _candidates(bits: int) -> Iterator[mpz]:
    """Yield candidates for a safe prime p = 2p' + 1 from a random range, sieved for small factors of p and p'.

    Each has `bits` bits, of which the top two are set.
    """
    start = secrets.randbits(bits - 1) | (3 << (bits - 3)) | 1  # p', odd
    window = min(_WINDOW, bits * bits // 4)  # toy primes, below 1024 bits, repay less sieving
    flags = bytearray([1]) * window  # flags[i] stands for p' = start + 2i
    for prime in small_primes()[: window // 3]:
        half = (prime + 1) // 2  # the inverse of 2
        remainder = start % prime
        for residue in (0, half - 1):  # p' = 0, or 2p' + 1 = 0
            if (first := (residue - remainder) * half % prime) < window:
                flags[first::prime] = bytes(len(range(first, window, prime)))
    index = flags.find(1)
    while index >= 0:
        yield mpz(2 * (start + 2 * index) + 1)
        index = flags.find(1, index + 1)


def _search_window(bits: int, stop: Event) -> mpz | None:
    """Search a fresh random range of numbers for a safe prime; None if it has none or `stop` is set first.

    Never take a second one: the product of two close primes is easy to factor.
    """
    if bits < 64:
        raise ParameterError("A safe prime needs at least 64 bits here.", check="PAR-2")
    for p in _candidates(bits):
        if p.bit_length() != bits or stop.is_set():
            break
        if power(mpz(2), p - 1, p) == 1 and is_prime(p >> 1, _ROUNDS) and is_prime(p, _ROUNDS):
            return p
    return None


def safe_prime_pair(bits: int, progress: Callable[[], None] | None = None) -> tuple[mpz, mpz]:
    """Generate two different secret safe primes, the factors of a Paillier modulus.

    Every free core searches until both are found.

    Args:
        bits: Length of each; their product has exactly 2 * bits bits.
        progress: Called about twice a second while the search lasts.

    Spec: KEY-1
    """
    found: set[mpz] = set()
    stop = Event()
    threads = thread_count(2 * bits)
    small_primes()  # or every thread would compute them
    with ThreadPoolExecutor(threads, initializer=release_gil if threads > 1 else None) as pool:
        try:
            pending = {pool.submit(_search_window, bits, stop) for _ in range(threads)}
            while len(found) < 2:
                done, pending = wait(pending, timeout=0.5, return_when=FIRST_COMPLETED)
                found |= {p for search in done if (p := search.result()) is not None}
                if len(found) < 2:
                    pending |= {pool.submit(_search_window, bits, stop) for _ in done}
                if progress is not None:
                    progress()
        finally:
            stop.set()
    return found.pop(), found.pop()

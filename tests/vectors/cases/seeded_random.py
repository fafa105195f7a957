# SPDX-License-Identifier: GPL-3.0-or-later
"""Randomness that a label determines, in the place of the operating system's. For test vectors and nothing else."""

from __future__ import annotations

import hashlib
import secrets
from typing import Final, Self

from evote._core.crypto import thread_pool
from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.signing import SigningKey
from evote.ballot import encrypt
from evote.keys import dealer

PRIMES: Final = {
    # The first safe primes, 3 modulo 4, above the SHA-256 of «evote test vectors p» and «… q» with both top bits set.
    "toy-512": (
        "e41b7371e8269610e8b9b32c932650e056d1eee30a5d58aa12040d03ccec6177",
        "c08f8a4823a30f8d99969db632226ef5b5c6c4c55d694cf65fc294e5e6d8350b",
    ),
    # The 1024-bit primes of RFC 2409 (section 6.2) and RFC 5054 (appendix A).
    "evote-2048": (
        (
            "ffffffffffffffffc90fdaa22168c234c4c6628b80dc1cd129024e088a67cc74020bbea63b139b22514a08798e3404dd"
            "ef9519b3cd3a431b302b0a6df25f14374fe1356d6d51c245e485b576625e7ec6f44c42e9a637ed6b0bff5cb6f406b7ed"
            "ee386bfb5a899fa5ae9f24117c4b1fe649286651ece65381ffffffffffffffff"
        ),
        (
            "eeaf0ab9adb38dd69c33f80afa8fc5e86072618775ff3c0b9ea2314c9c256576d674df7496ea81d3383b4813d692c6e0"
            "e0d5d8e250b98be48e495c1d6089dad15dc7d7b46154d6b6ce8ef4ad69b15d4982559b297bcf1885c529f566660e57ec"
            "68edbc3c05726cc02fd4cbf4976eaa9afd5138fe8376435b9fc61d2fc0eb06e3"
        ),
    ),
}
"""Factors of the two moduli: PUBLIC. Whoever uses these keys for a vote publishes every ballot."""


class Source:
    """SHA-256 of a label and a counter, as the functions of the module `secrets`."""

    def __init__(self) -> None:
        self.begin("")

    def begin(self, label: str) -> None:
        """Start again: what comes next depends on the label and on nothing before."""
        self._label, self._count = label, 0

    def token_bytes(self, length: int) -> bytes:
        """Return the next bytes."""
        blocks = b""
        while len(blocks) < length:
            blocks += hashlib.sha256(f"evote test vectors/{self._label}/{self._count}".encode()).digest()
            self._count += 1
        return blocks[:length]

    def randbits(self, bits: int) -> int:
        """Return the next integer in [0, 2^bits)."""
        return int.from_bytes(self.token_bytes(-(-bits // 8)), "big") >> (-bits % 8)

    def randbelow(self, bound: int) -> int:
        """Return the next integer in [0, bound)."""
        return self.randbits(bound.bit_length() + 128) % bound


SOURCE: Final = Source()


def take_over() -> None:
    """Put the source into the place of the system's, for this process."""
    secrets.token_bytes, secrets.randbits, secrets.randbelow = (
        SOURCE.token_bytes,
        SOURCE.randbits,
        SOURCE.randbelow,
    )
    SigningKey.generate = classmethod(lambda cls: cls.from_seed(SOURCE.token_bytes(32)))
    thread_pool.free_cores = lambda: 1  # threads would draw in any order
    dealer.safe_prime_pair = lambda bits, _: next(
        tuple(mpz(int(prime, 16)) for prime in pair) for pair in PRIMES.values() if 4 * len(pair[0]) == bits
    )


class Recorder:
    """What a ballot draws, in its order; some draws can be forced, to reach what never happens by chance."""

    def __init__(self, forced: dict[int, int]) -> None:
        self.draws: list[bytes] = []
        self._forced = forced

    def __call__(self, bits: int) -> mpz:
        """Return the next draw."""
        value = self._forced.get(len(self.draws), SOURCE.randbits(bits))
        self.draws.append(value.to_bytes(bits // 8, "big"))
        return mpz(value)

    def __enter__(self) -> Self:
        """Serve the encryption of ballots."""
        self._before, encrypt.random_bits = encrypt.random_bits, self
        return self

    def __exit__(self, *_: object) -> None:
        """Give it back its own source."""
        encrypt.random_bits = self._before

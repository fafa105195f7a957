# SPDX-License-Identifier: GPL-3.0-or-later
"""The programmable random oracle, which takes the place of `framed_digest`. Nothing else in the library is replaced."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from random import Random
from typing import Final, NamedTuple
from unittest.mock import patch

from evote._core.crypto import fiat_shamir_transcript, fixed_base_exponentiation
from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.fiat_shamir_transcript import framed_digest, u32
from evote._core.crypto.paillier_public_key import PublicKey, verification_base
from evote._core.encoding import recent_documents
from evote._core.protocol import drill_verification
from evote._core.record import key_verification, setup_verification

from .game import SimulationError

_BALLOT_DOMAIN: Final = "evote/v1/selection"
_UNIT_DOMAIN: Final = "evote/v1/hash-to-unit"


class Query(NamedTuple):
    """An input of the hash."""

    domain: str
    items: tuple[bytes, ...]


class Fork(NamedTuple):
    """Where a further run of lemma 1 leaves the first run, and the number of that further run."""

    query: Query
    attempt: int


class Oracle:
    """SHA-256, except for programmed answers, and for the challenges of ballots, which lemma 1 must draw again.

    Attributes:
        coins: All randomness of one run of the game: of the oracle's fresh answers, and of the simulator.
    """

    def __init__(self, key: PublicKey, units: Callable[[bytes, int], mpz | None], seed: str) -> None:
        """`units` gives the value of `hash_to_unit` for a label and an index, or None to leave it to SHA-256."""
        self._key, self._units, self._seed = key, units, seed
        self._answers: dict[Query, bytes] = {}
        self._fork: Fork | None = None
        self.coins = Random(seed)

    def __call__(self, domain: str, items: Iterable[bytes]) -> bytes:
        """Answer a query, always in the same way."""
        query = Query(domain, tuple(items))
        if query not in self._answers:
            self._answers[query] = self._fresh_answer(query)
        return self._answers[query]

    def program(self, query: Query, challenge: mpz) -> None:
        """Step 2. Define the answer to a query. This fails if the query was asked before."""
        if query in self._answers:
            raise SimulationError("The oracle has already answered this query.")
        self._answers[query] = int(challenge).to_bytes(32, "big")

    def branch(self, fork: Fork | None = None) -> Oracle:
        """Lemma 1. Return a copy for one run. All copies draw the same coins, until one is asked its fork's query."""
        copy = Oracle(self._key, self._units, self._seed)
        copy._answers, copy._fork = dict(self._answers), fork
        copy.coins.setstate(self.coins.getstate())
        return copy

    @contextmanager
    def installed(self) -> Iterator[None]:
        """Let the library's `challenge` and `hash_to_unit` ask this oracle, in all threads. Do not nest this.

        Other modules hold their own reference to `framed_digest`, but use it only where the oracle is SHA-256.
        """
        _clear_caches()
        try:
            with patch.object(fiat_shamir_transcript, "framed_digest", self):
                yield
        finally:
            # The library loads modules on first use, and one that was loaded meanwhile has imported the oracle.
            for name, module in list(sys.modules.items()):
                if name.startswith("evote.") and vars(module).get("framed_digest") is self:
                    vars(module)["framed_digest"] = framed_digest
            _clear_caches()

    def _fresh_answer(self, query: Query) -> bytes:
        if query.domain == _BALLOT_DOMAIN:
            if self._fork and query == self._fork.query:
                self.coins.seed(f"{self._seed}/fork/{self._fork.attempt}")
            return self.coins.randbytes(32)
        if query.domain == _UNIT_DOMAIN and (block := self._unit_block(*query.items)):
            return block
        return framed_digest(*query)

    def _unit_block(
        self, modulus: bytes, label: bytes, index: bytes, attempt: bytes, block: bytes
    ) -> bytes | None:
        """Step 3. Return one block of random bytes whose remainder modulo n is the programmed unit (FS-3)."""
        value = self._units(label, int.from_bytes(index))
        if value is None or modulus != self._key.n_bytes or attempt != u32(0):
            return None
        # The coins depend on the value's name alone, so its blocks fit together in whatever order they are asked for.
        coins = Random(f"{self._seed}/blocks/{label.hex()}/{index.hex()}")
        n, length = int(self._key.n), len(modulus) + 16
        data = (int(value) + n * coins.randrange(256**length // n)).to_bytes(length) + coins.randbytes(
            -length % 32
        )
        start = 32 * int.from_bytes(block)
        return data[start : start + 32]


def query_of(compute_challenge: Callable[[], object]) -> Query:
    """Return the input that the library hashes for a challenge, without asking the oracle."""
    queries: list[Query] = []

    def note(domain: str, items: Iterable[bytes]) -> bytes:
        queries.append(Query(domain, tuple(items)))
        return bytes(32)

    with patch.object(fiat_shamir_transcript, "framed_digest", note):
        compute_challenge()
    (query,) = queries
    return query


def _clear_caches() -> None:
    """Make the library forget the bases and verdicts that it derived under another hash function."""
    verification_base.cache_clear()
    fixed_base_exponentiation.base_table.cache_clear()
    fixed_base_exponentiation.adaptive_power.cache_clear()
    fixed_base_exponentiation._tables.clear()
    recent_documents._recent.clear()  # a parsed key record keeps its h
    drill_verification._valid.clear()
    key_verification._valid_keys._digests.clear()
    setup_verification._valid_proposals._digests.clear()
    setup_verification._valid_seals._digests.clear()

# SPDX-License-Identifier: GPL-3.0-or-later
"""Timing of encryption, verification and decryption, for `evote bench` and the project's benchmarks.

Every figure is compared with a naive method, measured alternately in the same run. Naive verification takes two
exponentiations modulo n^2 per option, one exponent as long as n and one of 256 bits. Naive encryption with proof adds
one `phe` encryption.

Spec: SEL (cost)
"""

from __future__ import annotations

import platform
import sys
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache
from importlib.metadata import version
from pathlib import Path

from evote._core.crypto.big_integer_arithmetic import is_prime, mpz, power, random_below, random_bits
from evote._core.crypto.fixed_base_exponentiation import FixedBase, PowerOfBase, base_table
from evote._core.crypto.paillier_phe_wrapper import encrypt_integer
from evote._core.crypto.paillier_public_key import PublicKey, verification_base
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.counting_plan import Unit
from evote._core.manifest.hospital_election_drafts import demonstration_draft
from evote._core.manifest.roll_commitment import RollCommitment, count_weights
from evote._core.manifest.sealed_manifest import Manifest, Software
from evote._core.manifest.validation import verify_manifest
from evote._core.params import DEFAULT_PARAMETERS, MAX_GROUP_SIZE
from evote._core.proofs.ballot_validity import (
    SelectionItem,
    find_invalid_selections,
    verify_selection,
    verify_selections,
)
from evote._core.proofs.decryption import (
    DecryptionItem,
    DecryptionStatement,
    compute_decryption_share,
    prove_decryption,
    tally_context,
)
from evote._core.protocol.encrypted_unit_totals import UnitTally
from evote._core.protocol.manifest_and_seal_building import generate_service_keys, make_seal
from evote._core.record.ballot import Ballot, Slot
from evote._core.record.keys import KeyRecord
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.setup_verification import verify_setup
from evote.ballot import Choice, encrypt_ballot
from evote.errors import StateError
from evote.keys.dealer import Deal, deal_from_primes

_OPENS = 1_718_089_200

Task = Callable[[], object]
Progress = Callable[[str, int, int], None]


@dataclass(frozen=True, slots=True)
class TimingComparison:
    """The seconds that one operation takes with the optimised method and with the naive one, in the same run."""

    seconds: float
    naive: float

    @property
    def times(self) -> float:
        """The speed-up over the naive method."""
        return self.naive / self.seconds


def time_interleaved(
    tasks: Mapping[str, Task], rounds: int, progress: Progress | None = None
) -> dict[str, float]:
    """Run the tasks in turn for several rounds, and return each one's best time in seconds."""
    best = dict.fromkeys(tasks, float("inf"))
    for turn in range(rounds):
        for number, (name, task) in enumerate(tasks.items()):
            start = time.perf_counter()
            task()
            best[name] = min(best[name], time.perf_counter() - start)
            if progress is not None:
                progress(name, turn * len(tasks) + number + 1, rounds * len(tasks))
    return best


class NaiveMethod:
    """The benchmark's baseline: the exponentiations of an unoptimised ballot proof, run on random numbers.

    The numbers have full length.
    """

    def __init__(self, key: PublicKey, options: int) -> None:
        sizes = key.parameters
        self._key, self._options = key, options
        self._base = random_below(key.square)
        self._long = _random_exponent(sizes.modulus_bits)
        self._short = _random_exponent(sizes.challenge_bits)
        self._plaintext, self._nonce = random_bits(sizes.capacity_bits), random_below(key.n - 1) + 1

    def verify(self) -> None:
        """Run the exponentiations that verify one ballot."""
        for _ in range(self._options):
            power(self._base, self._long, self._key.square)
            power(self._base, self._short, self._key.square)

    def prove(self) -> None:
        """Encrypt with the Paillier library `phe`, and run the exponentiations of one ballot's naive proof."""
        encrypt_integer(self._key, self._plaintext, self._nonce)
        self.verify()


def _random_exponent(bits: int) -> mpz:
    return random_bits(bits - 1) | mpz(1) << (bits - 1)


class Bench:
    """A benchmark: an election with a throwaway key, and the cryptographic operations to be timed.

    The key is a product of two ordinary primes, which are discarded; it is fit only for timing. `lists` excludes blank.

    Raises:
        ParameterError: The counters do not fit the parameter set (MAN-6).
    """

    def __init__(self, parameters: str, lists: int | AnyContest, voters: int) -> None:
        manifest = _manifest(
            parameters, _contest_with_lists(lists) if isinstance(lists, int) else lists, voters
        )
        deal = _throwaway_deal(parameters)
        self._share = deal.shares[deal.record.trustees[0].id].secret
        self.election = _election(manifest, deal.record)
        verify_setup(self.election)  # here, so that no timing includes it
        self.key = self.election.key
        self.contest = manifest.contests[0]
        self.naive = NaiveMethod(self.key, len(self.election.plan(self.contest.id).clauses.forms))
        self.slot = Slot(self.contest.id, self.contest.sections[0].id, self.contest.id, 1)

    def encrypt(self, number: int, powers: PowerOfBase | None = None) -> bytes:
        """Encrypt and prove a choice as a voter's device does; `number` cycles through the options."""
        choices = ["blank", *self.contest.questions[0].ids]
        choice = Choice(choices[number % len(choices)])
        return encrypt_ballot(self.election, self.slot, choice, powers=powers).to_bytes()

    def read(self, data: bytes) -> SelectionItem:
        """Read a ballot from its bytes, as every verifier does."""
        return self.election.selection_item(Ballot.from_bytes(data))

    def verify_at_cast(self, data: bytes) -> None:
        """Verify one ballot's proof as the ballot box does on receiving it, with the precomputed table of powers."""
        verify_selections([self.read(data)], powers=base_table(self.key))

    def verify_alone(self, data: bytes) -> None:
        """Verify one ballot with the unbatched reference method."""
        verify_selection(*self.read(data))

    def verify_batch(self, ballots: Sequence[bytes]) -> None:
        """Verify ballots in one batch, as an auditor does; raise `StateError` if one is invalid."""
        if find_invalid_selections([self.read(data) for data in ballots]):
            raise StateError("A benchmark ballot does not verify.")

    def add_up(self, ciphertexts: Sequence[mpz]) -> UnitTally:
        """Add up encrypted ballots homomorphically, as an auditor does."""
        tally, modulus = UnitTally(), self.key.square
        for ciphertext in ciphertexts:
            tally.add(UnitTally(Counter((1,)), (ciphertext,)), modulus)
        return tally

    def decrypt(self, ciphertext: mpz) -> DecryptionItem:
        """Make a trustee's decryption share of a sum with its proof, as at the tally."""
        keys, value = self.election.keys, ciphertext % self.key.n
        share = compute_decryption_share(self.key, keys.clearing, value, self._share)
        context = tally_context(self.key, self.election.id, 1, bytes(32), self.slot.unit, ciphertext)
        position = keys.positions[1, 1]
        statement = DecryptionStatement(self.key, keys.clearing, keys.share_bits, position, context, share)
        return statement, prove_decryption(statement, self._share, random_bits)

    def decrypt_naively(self, ciphertext: mpz) -> None:
        """Run the three exponentiations of a decryption share and its proof, without constant-time protection."""
        key, clearing = self.key, self.election.keys.clearing
        mask = random_bits(key.parameters.mask_bits(self.election.keys.share_bits))
        power(ciphertext, 2 * clearing * self._share, key.n)
        power(ciphertext, mask, key.n)
        power(verification_base(key, clearing), mask, key.n)


def _manifest(parameters: str, contest: AnyContest, voters: int) -> Manifest:
    draft = demonstration_draft(_OPENS, parameters, 3)
    unit = Unit.make(id=contest.id, contest=contest.id, sections=[contest.sections[0].id], merge_into="")
    weights = count_weights(Counter({1: voters}))
    changes = {
        "contests": (contest,),
        "counting": draft.counting.replace(units=[unit]),
        "roll": (
            RollCommitment.make(
                unit=contest.id, voters=voters, weight=voters, root=bytes(32), weights=weights
            ),
        ),
        "version": 3 if any(question.needs_version_3 for question in contest.questions) else 2,
        "software": Software.make(name="evote", release=version("evote"), digest=bytes(32)),
    }
    fields = {name: getattr(draft, name) for name in type(draft).model_fields if name != "type"}
    manifest = Manifest.make(**{**fields, **changes})
    verify_manifest(manifest)
    return manifest


def _contest_with_lists(count: int) -> AnyContest:
    contest = demonstration_draft(_OPENS, DEFAULT_PARAMETERS, 3).contests[0]
    model = contest.questions[0].options[0]
    lists = [
        model.replace(
            id=f"list-{number}",
            name=f"List {number}",
            candidates=(model.candidates[0].replace(age_rank=number),),
        )
        for number in range(1, count + 1)
    ]
    return contest.with_question(contest.questions[0].replace(options=lists))


def _election(manifest: Manifest, keys: KeyRecord) -> PublicElection:
    """Return a benchmark election, sealed without a test decryption."""
    digests = {"manifest": manifest.digest(), "keys": keys.digest(), "drill": bytes(32)}
    return PublicElection(make_seal(digests, generate_service_keys(manifest.origin)), manifest, keys)


@lru_cache(maxsize=4)
def _throwaway_deal(parameters: str) -> Deal:
    """Return a key made of two ordinary primes, which are quicker to find than safe ones; for timing only."""
    plan = demonstration_draft(_OPENS, parameters, 3)
    return deal_from_primes(plan, *(_prime(plan.sizes.modulus_bits // 2) for _ in range(2)))


def _prime(bits: int) -> mpz:
    """Return a random prime that is 3 modulo 4, and whose top two bits are set."""
    while True:
        candidate = random_bits(bits - 2) | mpz(3) << (bits - 2) | 3
        # The dealer divides by Delta modulo (p - 1)/2 (KEY-P2).
        if all((candidate >> 1) % small for small in range(3, MAX_GROUP_SIZE)) and is_prime(candidate):
            return candidate


def table_memory(key: PublicKey) -> int:
    """Return the size in bytes of the precomputed table of powers of the key's fixed base H.

    Its entries are pairs of numbers modulo n.
    """
    table = base_table(key)
    entries = table.entries if isinstance(table, FixedBase) else 0
    return entries * (2 * sys.getsizeof(key.n) + sys.getsizeof((key.n, key.n)))


def machine() -> dict[str, str]:
    """Return what benchmark timings depend on: the processor's model and the versions of Python and gmpy2."""
    return {"processor": _processor(), "python": platform.python_version(), "gmpy2": version("gmpy2")}


def _processor() -> str:
    with suppress(OSError):  # not Linux
        for line in Path("/proc/cpuinfo").read_text(encoding="utf-8").splitlines():
            if line.startswith("model name"):
                return line.partition(":")[2].strip()

    return platform.processor() or platform.machine()

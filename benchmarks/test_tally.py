# SPDX-License-Identifier: GPL-3.0-or-later
"""Sums and decryption shares."""

from __future__ import annotations

from functools import partial

import pytest
from benchmarks.conftest import Compare
from benchmarks.crypto_timings import BenchWithBallots, measure_worker, product

from evote._core.proofs.decryption import find_invalid_decryptions, verify_decryption

pytestmark = pytest.mark.timing


@pytest.mark.benchmark(group="sum")
def test_homomorphic_sum_timing(subject: BenchWithBallots, compare: Compare) -> None:
    ciphertexts = [subject.read(ballot)[0].ciphertext for ballot in subject.ballots]
    naive = partial(product, ciphertexts, subject.key.square)
    assert compare(partial(subject.add_up, ciphertexts), naive).products == (naive(),)


@pytest.mark.benchmark(group="decryption share")
def test_decryption_share_proving_timing(subject: BenchWithBallots, compare: Compare) -> None:
    ciphertext = subject.read(subject.ballots[0])[0].ciphertext
    item = compare(partial(subject.decrypt, ciphertext), partial(subject.decrypt_naively, ciphertext))
    verify_decryption(*item)


@pytest.mark.benchmark(group="verification of decryption shares")
def test_decryption_share_batch_verification_timing(subject: BenchWithBallots, compare: Compare) -> None:
    made = [subject.decrypt(subject.read(ballot)[0].ciphertext) for ballot in subject.ballots[:10]]
    assert not compare(
        partial(find_invalid_decryptions, made), partial(verify_decryption, *made[0]), len(made)
    )


def test_verifier_process_reports_idle_and_peak_memory(subject: BenchWithBallots) -> None:
    memory = measure_worker(subject)
    assert 0 < memory.idle <= memory.peak

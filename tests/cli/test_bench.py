# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote bench` prints its measurements as a table or as JSON."""

from __future__ import annotations

import json

import pytest

from evote.errors import ParameterError, StateError
from evote.testing.demo.crypto_benchmarks import Bench, TimingComparison, table_memory, time_interleaved

from .conftest import run, succeed

SMALL = ("bench", "--parameters", "toy-512", "--lists", 3, "--rounds", 1)
SINGLE = {"encrypt_table", "encrypt_cold", "verify_cast", "verify_alone", "sum", "share"}


def test_bench_json_contains_every_measurement_with_speedup() -> None:
    found = json.loads(succeed(*SMALL, "--ballots", 4, "--ballots", 2, "--json"))
    assert set(found) == {
        "parameters", "lists", "rounds", "ballot_bytes", "machine", "naive", "figures", "table",
    }  # fmt: skip
    assert (found["parameters"], found["lists"], found["rounds"]) == ("toy-512", 3, 1)
    assert found["ballot_bytes"] > 1000
    assert set(found["machine"]) == {"processor", "python", "gmpy2"}
    assert set(found["figures"]) == SINGLE | {"verify_batch_2", "verify_batch_4"}
    for figure in found["figures"].values():
        assert set(figure) == {"ms", "times"}
        assert min(figure.values()) > 0
    assert set(found["naive"]) == {"prove_ms", "verify_ms"}
    assert min(found["naive"].values()) > 0
    assert set(found["table"]) == {"bytes", "build_ms", "naive_ballots"}
    assert min(found["table"].values()) > 0


@pytest.mark.e2e
def test_bench_measures_batches_of_100_and_1000_by_default() -> None:
    figures = json.loads(succeed(*SMALL, "--json"))["figures"]
    assert set(figures) == SINGLE | {"verify_batch_100", "verify_batch_1000"}


def test_benchmark_report_lists_every_measurement() -> None:
    printed = succeed(*SMALL, "--ballots", 3)
    for words in (
        "using the table",
        "when cast",
        "one by one",
        "batch of 3",
        "Sum",
        "share",
        "naive",
        "Table: ",
    ):
        assert words in printed


@pytest.mark.parametrize(
    "wrong", [("--parameters", "toy-1"), ("--lists", 0), ("--ballots", 1), ("--rounds", 0), ("more",)]
)
def test_bench_with_invalid_arguments_exits_with_2(wrong: tuple[object, ...]) -> None:
    assert run("bench", *wrong).exit_code == 2


def test_bench_rejects_more_lists_than_fit_in_plaintext() -> None:
    result = run("bench", "--parameters", "toy-512", "--lists", 255)
    assert result.exit_code == 1
    assert "MAN-6" in result.stderr
    with pytest.raises(ParameterError):
        Bench("toy-512", 255, 1000)


def test_bench_raises_state_error_on_invalid_ballot_proof() -> None:
    bench = Bench("toy-512", 2, 10)
    good, other = bench.encrypt(0), bench.encrypt(1)
    statement, _ = bench.read(good)
    _, proof = bench.read(other)
    bench.read = lambda data: (statement, proof) if data == other else Bench.read(bench, data)  # type: ignore[method-assign]
    with pytest.raises(StateError):
        bench.verify_batch([good, other])


def test_bench_computes_correct_sum_and_valid_decryption_proof() -> None:
    from evote._core.proofs.decryption import verify_decryption

    bench = Bench("toy-512", 2, 10)
    ciphertexts = [bench.read(bench.encrypt(number))[0].ciphertext for number in range(3)]
    tally = bench.add_up(ciphertexts)
    a, b, c = ciphertexts
    assert (tally.ballots, tally.products) == (3, (a * b * c % bench.key.square,))
    verify_decryption(*bench.decrypt(*tally.products))


def test_benchmark_alternates_timed_functions_and_computes_speedup() -> None:
    assert TimingComparison(seconds=2.0, naive=5.0).times == 2.5
    done: list[str] = []
    seen: list[tuple[int, int]] = []
    least = time_interleaved(
        {"a": lambda: done.append("a"), "b": lambda: done.append("b")},
        2,
        lambda _, now, total: seen.append((now, total)),
    )
    assert done == ["a", "b", "a", "b"]
    assert seen == [(1, 4), (2, 4), (3, 4), (4, 4)]
    assert set(least) == {"a", "b"}


def test_benchmark_memory_estimate_exceeds_raw_size_of_precomputed_powers() -> None:
    key = Bench("toy-512", 2, 10).key
    assert table_memory(key) > 8192 * 2 * key.parameters.number_bytes

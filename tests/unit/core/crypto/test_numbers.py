# SPDX-License-Identifier: GPL-3.0-or-later
"""Number encoding, transcripts, primes, exponentiation, sharing and the phe wrapper (A26, A31, A34)."""

from __future__ import annotations

import ast
import hashlib

import pytest
from hypothesis import example, given
from hypothesis import strategies as st
from phe.paillier import EncryptedNumber, PaillierPublicKey

from evote._core.crypto import fixed_base_exponentiation
from evote._core.crypto.big_integer_arithmetic import (
    decode_number,
    encode_number,
    inverse,
    is_prime,
    is_unit,
    jacobi,
    mpz,
    power,
    primorial,
    product,
    random_below,
    random_bits,
    secret_power,
)
from evote._core.crypto.fiat_shamir_transcript import challenge, framed_digest, hash_to_unit
from evote._core.crypto.fixed_base_exponentiation import (
    FixedBase,
    SquareChain,
    base_table,
    chain_power,
    plain_power,
)
from evote._core.crypto.modular_multiplication import PlainResidues, SquareResidues
from evote._core.crypto.multi_exponentiation import multi_power, plan_product
from evote._core.crypto.paillier_phe_wrapper import decrypt_integer, encrypt_integer
from evote._core.crypto.paillier_public_key import delta, verification_base
from evote._core.crypto.safe_prime_generation import safe_prime_pair, small_primes
from evote._core.crypto.shamir import evaluate, lagrange_at_zero, random_polynomial
from evote._core.params import parameter_set
from evote.errors import EncodingError, ParameterError
from support.sources import nodes_where
from support.toy_keys import TOY, factored_key

naturals = st.integers(0, 2**600).map(mpz)


@given(st.integers(0, 256**8 - 1))
def test_a26_number_decodes_only_at_exact_width(value: int) -> None:
    data = encode_number(mpz(value), 8)
    assert decode_number(data, 8) == value
    for wrong in (data[1:], b"\x00" + data):
        with pytest.raises(EncodingError) as caught:
            decode_number(wrong, 8)
        assert caught.value.check == "PAR-3"


@pytest.mark.parametrize("value", [mpz(-1), mpz(256**8)])
def test_a26_encoding_negative_or_oversized_number_is_rejected(value: mpz) -> None:
    with pytest.raises(ParameterError) as caught:
        encode_number(value, 8)
    assert caught.value.check == "PAR-3"


def test_parameter_set_widths_match_specification() -> None:
    widths = {name: parameter_set(name) for name in ("evote-2048", "evote-3072", "evote-4096")}
    assert [one.number_bytes for one in widths.values()] == [256, 384, 512]
    assert [one.ciphertext_bytes for one in widths.values()] == [512, 768, 1024]
    assert [one.response_bytes for one in widths.values()] == [176, 240, 304]
    assert widths["evote-3072"].share_response_bytes(3072) == 433
    with pytest.raises(ParameterError) as caught:
        parameter_set("evote-1024")
    assert caught.value.check == "PAR-1"


def test_a31_transcript_framing_matches_specification() -> None:
    frame = lambda data: len(data).to_bytes(4, "big") + data  # noqa: E731
    written = frame(b"domain") + (2).to_bytes(4, "big") + frame(b"ab") + frame(b"")
    assert framed_digest("domain", [b"ab", b""]) == hashlib.sha256(written).digest()
    assert challenge("domain", [b"ab", b""]) == int.from_bytes(hashlib.sha256(written).digest(), "big")


parts = st.lists(st.binary(max_size=4), max_size=4)


@given(parts, parts, st.text(max_size=3), st.text(max_size=3))
def test_a31_different_transcripts_have_different_digests(one, other, domain, second) -> None:
    same = (domain, one) == (second, other)
    assert (framed_digest(domain, one) == framed_digest(second, other)) == same


@given(st.binary(max_size=6), st.integers(0, 6))
def test_a31_same_bytes_split_differently_give_different_digests(data: bytes, cut: int) -> None:
    split = [data[:cut], data[cut:]]
    assert framed_digest("d", split) != framed_digest("d", [data])
    assert framed_digest("d", [*split, b""]) != framed_digest("d", split)


def test_hashing_to_multiplicative_group_returns_distinct_invertible_values() -> None:
    key = factored_key()[0]
    values = [hash_to_unit(key.n, 64, label, index) for label in (b"a", b"b") for index in range(20)]
    assert len(set(values)) == 40
    assert all(is_unit(value, key.n) for value in values)


def test_public_key_bases_are_derived_from_modulus() -> None:
    key, p, q = factored_key()
    x = hash_to_unit(key.n, 64, b"h", 0)
    assert key.root_base == -x * x % key.n
    assert jacobi(key.root_base, key.n) == 1
    assert key.base == power(key.root_base, key.n, key.square)
    v = verification_base(key, delta(4))
    assert power(v, (p >> 1) * (q >> 1), key.n) == 1


@pytest.mark.parametrize("bits", [64, 100, 256])
def test_safe_prime_returns_safe_prime_of_exact_length(bits: int) -> None:
    p, _ = safe_prime_pair(bits)
    assert p.bit_length() == bits
    assert p >> (bits - 2) == 3
    assert is_prime(p, 40)
    assert is_prime(p >> 1, 40)


def test_safe_prime_pair_gives_modulus_of_exact_length() -> None:
    calls: list[int] = []
    p, q = safe_prime_pair(256, lambda: calls.append(1))
    assert p != q
    assert (p * q).bit_length() == 512
    assert calls
    with pytest.raises(ParameterError):
        safe_prime_pair(32)


def test_small_primes_lists_odd_primes_below_two_to_the_twenty() -> None:
    primes = small_primes()
    assert len(primes) == 82024
    assert primes[:4] == (3, 5, 7, 11)
    assert primes[-1] == 1048573


@pytest.fixture(scope="module", params=[FixedBase, SquareChain])
def powers_of_base(request):
    key = factored_key()[0]
    return request.param(key.base, key.n, 200)


@given(exponent=st.integers(0, 2**300))
@example(exponent=0)
@example(exponent=1)
@example(exponent=2**200 - 1)
@example(exponent=2**200)
def test_precomputed_fixed_base_exponentiation_matches_plain_exponentiation(
    powers_of_base, exponent: int
) -> None:
    key = factored_key()[0]
    assert powers_of_base(mpz(exponent)) == power(key.base, mpz(exponent), key.square)


@pytest.mark.parametrize("bits", [1, 80, 81, 400])
def test_table_gives_each_bit_of_an_exponent_its_weight(bits: int) -> None:
    key = factored_key()[0]
    table = FixedBase(key.base, key.n, bits)
    assert table.bits >= bits
    for place in range(table.bits + 2):
        for exponent in (mpz(1) << place, (mpz(1) << place) - 1):
            assert table(exponent) == power(key.base, exponent, key.square)


def test_fixed_base_exponentiation_chain_is_correct_for_smallest_and_largest_exponent() -> None:
    key = factored_key()[0]
    for exponent in (mpz(0), (mpz(1) << key.parameters.response_bits) - 1):
        assert chain_power(key)(exponent) == plain_power(key)(exponent)


def test_fixed_base_exponentiation_table_is_cached_per_key() -> None:
    key = factored_key()[0]
    assert base_table(key) is base_table(key)
    assert base_table(key)(mpz(12345)) == plain_power(key)(mpz(12345))


def _expected(bases, exponents, modulus) -> mpz:
    return product((power(b, e, modulus) for b, e in zip(bases, exponents, strict=True)), modulus)


@given(st.lists(st.tuples(st.integers(1, 2**200), st.integers(0, 2**300)), max_size=30))
def test_multi_exponentiation_matches_product_of_powers(pairs) -> None:
    key = factored_key()[0]
    exponents = [mpz(e) for _, e in pairs]
    for modulus, residues in ((key.n, PlainResidues(key.n)), (key.square, SquareResidues(key.n))):
        bases = [power(mpz(b), mpz(b), modulus) for b, _ in pairs]
        assert multi_power(bases, exponents, residues) == _expected(bases, exponents, modulus)


@pytest.mark.parametrize(
    ("short", "long", "windows", "longest"),
    [
        (0, 0, False, 0),
        (1, 0, False, 0),
        (0, 1, False, 0),
        (11, 1, False, 0),
        (300, 30, True, 128),
        (2000, 600, True, 388),
    ],
)
def test_every_multi_exponentiation_strategy_gives_correct_product(
    short: int, long: int, windows: bool, longest: int
) -> None:
    """Few by interleaved windows, many by buckets, in between the long ones apart."""
    key = factored_key()[0]
    exponents = [random_bits(127) | 1 << 127 for _ in range(short)] + [
        random_bits(387) | 1 << 387 for _ in range(long)
    ]
    plan = plan_product([exponent.bit_length() for exponent in exponents])
    assert (bool(plan.windows), plan.longest) == (windows, longest)
    for modulus, residues in ((key.n, PlainResidues(key.n)), (key.square, SquareResidues(key.n))):
        bases = [power(random_bits(500) + 2, mpz(3), modulus) for _ in exponents]
        assert multi_power(bases, exponents, residues) == _expected(bases, exponents, modulus)


def test_multi_exponentiation_plan_predicts_multiplication_count() -> None:
    """What the cost model counts is what is done; the bases' first arrival in a bucket is free."""

    class Counting(PlainResidues):
        count = 0

        def multiply(self, left, right):
            Counting.count += 1
            return super().multiply(left, right)

        def square(self, element):
            Counting.count += 1
            return super().square(element)

        def fill_buckets(self, lifted, digits, size):
            Counting.count += len(lifted)
            return super().fill_buckets(lifted, digits, size)

        def combine_buckets(self, buckets):
            Counting.count += 2 * len(buckets)
            return super().combine_buckets(buckets)

    n = factored_key()[0].n
    for count in (1, 12, 300, 3000):
        exponents = [random_bits(388 if i % 12 == 0 else 128) for i in range(count)]
        bases = [random_bits(500) + 2 for _ in exponents]
        Counting.count = 0
        multi_power(bases, exponents, Counting(n))
        planned = plan_product([exponent.bit_length() for exponent in exponents]).multiplications
        assert 0.9 * planned <= Counting.count <= 1.05 * planned + 20


def test_multi_exponentiation_rejects_non_invertible_base() -> None:
    key, p, _ = factored_key()
    good = key.base
    assert multi_power([good, good], [mpz(3), mpz(0)], SquareResidues(key.n)) == power(
        good, mpz(3), key.square
    )
    for bad in (p, key.n, 5 * key.n, p * 7):
        for exponent in (mpz(0), mpz(3)):
            with pytest.raises(ParameterError):
                multi_power([good, mpz(bad)], [mpz(3), exponent], SquareResidues(key.n))


@given(st.integers(1, 2**1000), st.integers(1, 2**1000))
def test_two_digit_base_n_arithmetic_matches_arithmetic_modulo_n_squared(a: int, b: int) -> None:
    key = factored_key()[0]
    residues = SquareResidues(key.n)
    x, y = (divmod(mpz(v) % key.square, key.n)[::-1] for v in (a, b))
    assert residues.to_integer(residues.multiply(x, y)) == a * b % key.square
    assert residues.to_integer(residues.square(x)) == a * a % key.square


@given(st.lists(naturals, max_size=9))
def test_modular_product_matches_naive_multiplication(values) -> None:
    expected = mpz(1)
    for value in values:
        expected *= value
    assert product(values, mpz(10**9 + 7)) == expected % (10**9 + 7)


@given(st.integers(1, 5), st.data())
def test_any_threshold_of_shamir_shares_reconstructs_secret(threshold: int, data) -> None:
    modulus = mpz(2) ** 127 - 1
    count = data.draw(st.integers(threshold, 7))
    secret = random_below(modulus)
    polynomial = random_polynomial(secret, threshold - 1, modulus)
    points = data.draw(st.permutations(range(1, count + 1)))[:threshold]
    clearing = delta(count)
    coefficients = lagrange_at_zero(points, clearing)
    total = sum(coefficients[i] * evaluate(polynomial, i, modulus) for i in points)
    assert total % modulus == clearing * secret % modulus


def test_secret_power_and_modular_inverse_return_correct_values() -> None:
    key = factored_key()[0]
    exponent = random_bits(300)
    assert secret_power(mpz(7), exponent, key.n) == power(mpz(7), exponent, key.n)
    assert secret_power(mpz(7), mpz(0), key.n) == 1
    assert inverse(mpz(7), key.n) * 7 % key.n == 1
    with pytest.raises(ParameterError) as caught:
        inverse(factored_key()[1], key.n)
    assert str(factored_key()[1]) not in str(caught.value)


@given(st.integers(0, 2**500))
def test_a34_phe_wrapper_matches_textbook_paillier(value: int) -> None:
    key, p, q = factored_key()
    nonce = power(key.root_base, random_bits(TOY.nonce_bits), key.n)
    message = mpz(value) % key.n
    ciphertext = encrypt_integer(key, message, nonce)
    assert ciphertext == key.message_power(message) * power(nonce, key.n, key.square) % key.square
    assert encrypt_integer(key, message, nonce) == ciphertext
    assert decrypt_integer(key, p, q, ciphertext) == message


def test_a34_phe_wrapper_rejects_out_of_range_inputs() -> None:
    key, p, q = factored_key()
    for message, nonce in (
        (key.n, mpz(3)),
        (mpz(-1), mpz(3)),
        (mpz(1), mpz(0)),
        (mpz(1), p),
        (mpz(1), key.n),
    ):
        with pytest.raises(ParameterError) as caught:
            encrypt_integer(key, message, nonce)
        assert caught.value.check == "PAR-3"
    good = encrypt_integer(key, mpz(1), mpz(3))
    for wrong in (mpz(0), key.n, key.square, p * good % key.square):
        with pytest.raises(ParameterError):
            decrypt_integer(key, p, q, wrong)
    with pytest.raises(ParameterError):
        decrypt_integer(key, p, p, good)


def test_a34_phe_rerandomises_ciphertexts_and_only_wrapper_imports_it() -> None:
    """phe re-randomises a ciphertext on its first read; ours is the same number every time."""
    key = factored_key()[0]
    ciphertext = encrypt_integer(key, mpz(5), mpz(3))
    theirs = EncryptedNumber(PaillierPublicKey(int(key.n)), int(ciphertext), 0)
    assert theirs.ciphertext() != ciphertext
    assert importing("phe") == {"paillier_phe_wrapper.py"}


def importing(package: str) -> set[str]:
    """Return the file names of the sources that import a package or one of its modules."""
    found = set()
    for path, node in nodes_where(rf"\b(import|from)\b.*\b{package}\b"):
        if isinstance(node, ast.Import):
            found |= {path.name for alias in node.names if alias.name.split(".")[0] == package}
        elif isinstance(node, ast.ImportFrom) and (node.module or "").split(".")[0] == package:
            found.add(path.name)
    return found


def test_a33_only_demo_imports_non_cryptographic_randomness() -> None:
    assert importing("random") | importing("numpy") == {"demo.py"}


def test_fixed_base_exponentiation_table_is_built_only_after_repeated_use(monkeypatch) -> None:
    key, built = factored_key()[0], []
    monkeypatch.setattr(
        fixed_base_exponentiation, "base_table", lambda of: built.append(of) or plain_power(of)
    )
    fixed_base_exponentiation.adaptive_power.cache_clear()
    powers = fixed_base_exponentiation.adaptive_power(key)
    expected = plain_power(key)(mpz(3))
    for _ in range(fixed_base_exponentiation._PLAIN_POWERS):
        assert powers(mpz(3)) == expected
    assert built == []
    assert powers(mpz(3)) == expected
    assert powers(mpz(3)) == expected
    assert built == [key]  # asked for once, or threads would each build their own
    assert 10 <= fixed_base_exponentiation._PLAIN_POWERS <= 100
    fixed_base_exponentiation.adaptive_power.cache_clear()


def test_primorial_multiplies_all_primes_up_to_bound() -> None:
    assert primorial(12) == primorial(11) == 2 * 3 * 5 * 7 * 11


def test_secret_power_uses_the_constant_time_function_of_gmp(monkeypatch) -> None:
    monkeypatch.setattr("gmpy2.powmod_sec", lambda *given: given)
    assert secret_power(mpz(2), mpz(5), mpz(77)) == (2, 5, 77)

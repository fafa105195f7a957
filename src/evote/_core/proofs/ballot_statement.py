# SPDX-License-Identifier: GPL-3.0-or-later
"""The statement that a ballot proves: an AND of clauses, each an OR of linear forms that may encrypt 0.

Spec: SEL
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import accumulate, pairwise
from typing import Final, Self

from evote._core.crypto.big_integer_arithmetic import mpz

Form = Mapping[int, int]
"""A linear combination of ciphertexts: ciphertext number -> coefficient. Number 0 is g, which encrypts 1."""
ONE: Final[Form] = {0: 1}


def add_forms(left: Form, right: Form, times: int = 1) -> Form:
    """Return the linear form left + times * right, without zero coefficients."""
    total = {k: left.get(k, 0) + times * right.get(k, 0) for k in sorted({*left, *right})}
    return {k: multiple for k, multiple in total.items() if multiple}


def evaluate(form: Form, numbers: Sequence[mpz]) -> mpz:
    """Evaluate a linear combination of a ballot's ciphertexts, with `numbers[k]` in place of ciphertext k."""
    return sum((multiple * numbers[k] for k, multiple in form.items()), mpz(0))


@dataclass(frozen=True)
class Clauses:
    """The validity condition of a contest's ballots, as clauses that must all hold.

    A clause holds if at least one of its linear forms (linear combinations of the ballot's ciphertexts) encrypts 0.

    The first clause that mentions a ciphertext determines its plaintext, and gives it the coefficient 1 in every form.

    Attributes:
        digit_bits: Length b of one counter, at least 1.
        ciphertexts: The number K of ciphertexts in a ballot.
        clauses: For each clause, its forms. A form maps a ciphertext's number to its coefficient; 0 is the constant.
    """

    digit_bits: int
    ciphertexts: int
    clauses: tuple[tuple[Form, ...], ...]

    @classmethod
    def one_of(cls, options: int, digit_bits: int) -> Self:
        """Return the validity condition of a single-choice ballot: its ciphertext encrypts a vote for one option.

        A vote for option j is the plaintext 2^(digit_bits j).
        """
        return cls(digit_bits, 1, (tuple({0: -(1 << digit_bits * j), 1: 1} for j in range(options)),))

    @cached_property
    def forms(self) -> tuple[Form, ...]:
        """The linear forms of all clauses of a ballot's validity condition, in one flat sequence."""
        return tuple(form for clause in self.clauses for form in clause)

    @cached_property
    def spans(self) -> tuple[slice, ...]:
        """For each clause of a ballot's validity condition, its slice of the flat sequence `forms`."""
        return tuple(slice(*ends) for ends in pairwise(accumulate(map(len, self.clauses), initial=0)))

    @cached_property
    def multiple_bits(self) -> int:
        """The bit length of the largest ciphertext coefficient in any linear form of a ballot's validity condition."""
        return max(multiple.bit_length() for form in self.forms for k, multiple in form.items() if k)

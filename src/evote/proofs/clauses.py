# SPDX-License-Identifier: GPL-3.0-or-later
"""What a ballot proves: clauses of forms, of which one holds 0.

Spec: SEL
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import accumulate, pairwise
from typing import Final, Self

from evote.crypto.integers import mpz

Form = Mapping[int, int]
"""A sum of multiples of ciphertexts: number of the ciphertext -> its multiple. Number 0 is g, which holds 1."""
ONE: Final[Form] = {0: 1}


def add_forms(left: Form, right: Form, times: int = 1) -> Form:
    """Return left + times · right."""
    total = {k: left.get(k, 0) + times * right.get(k, 0) for k in sorted({*left, *right})}
    return {k: multiple for k, multiple in total.items() if multiple}


def evaluate(form: Form, numbers: Sequence[mpz]) -> mpz:
    """Return the value of a form, where ciphertext k stands for `numbers[k]`."""
    return sum((multiple * numbers[k] for k, multiple in form.items()), mpz(0))


@dataclass(frozen=True)
class Clauses:
    """The clauses of a contest. The first one to name a ciphertext makes it, and has it once in every form.

    Attributes:
        digit_bits: Length b of one counter, at least 1.
        ciphertexts: Their number K, without g.
    """

    digit_bits: int
    ciphertexts: int
    clauses: tuple[tuple[Form, ...], ...]

    @classmethod
    def one_of(cls, options: int, digit_bits: int) -> Self:
        """Return the clause of a contest of lists: c_1 holds M^j for one option j."""
        return cls(digit_bits, 1, (tuple({0: -(1 << digit_bits * j), 1: 1} for j in range(options)),))

    @cached_property
    def forms(self) -> tuple[Form, ...]:
        """All forms, clause by clause."""
        return tuple(form for clause in self.clauses for form in clause)

    @cached_property
    def spans(self) -> tuple[slice, ...]:
        """Where each clause lies among `forms`."""
        return tuple(slice(*ends) for ends in pairwise(accumulate(map(len, self.clauses), initial=0)))

    @cached_property
    def multiple_bits(self) -> int:
        """The length of the greatest multiple of any ciphertext but g."""
        return max(multiple.bit_length() for form in self.forms for k, multiple in form.items() if k)

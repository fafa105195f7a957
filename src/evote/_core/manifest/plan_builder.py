# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps from which every ballot plan is built.

Spec: QST
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from evote._core.manifest.contests import AnyContest, refuse_contest
from evote._core.params import MAX_CIPHERTEXTS, MAX_FORMS, MAX_SUMS
from evote._core.proofs.ballot_statement import Form, add_forms
from evote.errors import ParameterError

Label = tuple[int, ...]
"""What a counter counts: (question, option) with 0 for blank, (question, option, struck name or column of
the table), or () for nothing."""


class PlannedSum(NamedTuple):
    """The layout of one encrypted total that the tally decrypts, which packs several vote counters.

    `form` is its linear form over a ballot's ciphertexts, and `labels` name its counters, lowest first.
    """

    form: Form
    labels: tuple[Label, ...]


def too_large(contest: AnyContest) -> ParameterError:
    """Return the error for a contest whose ballot would exceed the size limits (QST-6)."""
    return refuse_contest(
        "QST-6",
        contest.id,
        "{contest}: its ballot would be too large; offer fewer options or names, or split the contest.",
    )


class PlanBuilder:
    """Collects a ballot's clauses and sums, and which form of each clause the voter's answers make 0."""

    def __init__(self, contest: AnyContest, digit_bits: int, room: int) -> None:
        self._contest = contest
        self.bits = digit_bits
        self.room = room
        self._forms = self.ciphertexts = 0
        self.clauses: list[tuple[Form, ...]] = []
        self.picks: list[int] = []
        self.sums: list[PlannedSum] = []

    def require_room(self, counters: int) -> None:
        """Refuse a block of counters that no sum can hold."""
        if counters * self.bits > self.room:
            raise too_large(self._contest)

    def powers(self, places: Iterable[int]) -> list[int]:
        """Return the plaintext of one vote in each of these packed counters: M^place, where M = 2^digit_bits."""
        return [1 << self.bits * place for place in places]

    def choose(self, base: Form, factors: Iterable[int], pick: int) -> Form:
        """Add to the ballot layout a ciphertext of `base` times one of the factors, with the clause that proves it."""
        return self.one_of(
            ({k: multiple * factor for k, multiple in base.items()} for factor in factors), pick
        )

    def one_of(self, forms: Iterable[Form], pick: int) -> Form:
        """Add a ciphertext that holds the same as one of the forms, with the clause that proves it."""
        self.ciphertexts += 1
        made = {self.ciphertexts: 1}
        self.add_clause([add_forms(made, form, -1) for form in forms], pick)
        return made

    def add_clause(self, forms: Sequence[Form], pick: int) -> None:
        """Add a clause to the ballot's validity proof: at least one of these linear forms encrypts 0.

        `pick` is the index of the form that does. The ballot's size limits are enforced.
        """
        self._forms += len(forms)
        if self._forms > MAX_FORMS or self.ciphertexts > MAX_CIPHERTEXTS:
            raise too_large(self._contest)
        self.clauses.append(tuple(forms))
        self.picks.append(int(pick))

    def add_counters(self, form: Form, labels: Sequence[Label]) -> None:
        """Pack more vote counters into the ballot layout's last encrypted sum, or a new sum if they do not fit."""
        if not self.sums or (len(self.sums[-1].labels) + len(labels)) * self.bits > self.room:
            self.sums.append(PlannedSum({}, ()))
        if len(self.sums) > MAX_SUMS:
            raise too_large(self._contest)
        total, before = self.sums[-1]
        self.sums[-1] = PlannedSum(add_forms(total, form, 1 << self.bits * len(before)), (*before, *labels))

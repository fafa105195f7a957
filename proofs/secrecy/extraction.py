# SPDX-License-Identifier: GPL-3.0-or-later
"""Lemma 1: the roots of all foreign ciphertexts, found without the key by running the adversary again."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from evote._core.crypto.big_integer_arithmetic import inverse, mpz, power, product
from evote._core.proofs.ballot_validity import SelectionItem, SelectionProof, SelectionStatement
from evote._core.proofs.small_order_and_bisection import SMALL_ORDERS

from .game import SimulationError
from .oracle import Fork, Query

Ballots = Mapping[Query, SelectionItem]
"""Statements and proofs, by the input of their challenge."""


def extract_roots(
    foreign: Ballots, rerun: Callable[[Fork], Ballots], max_runs: int
) -> tuple[dict[Query, list[mpz]], int]:
    """Return the roots of each foreign ballot's ciphertexts, and the number of further runs that it took.

    Args:
        foreign: The foreign ballots of the first run.
        rerun: Plays up to the handing in of the box, and returns its foreign ballots, or none if it is invalid. It
            decrypts nothing, so it starts no runs of its own, and the costs of the ballots only add up.
        max_runs: Q / eta.
    """
    roots, runs = {}, 0
    for query, (statement, proof) in foreign.items():
        again: Ballots = {}
        while query not in again:
            if runs >= max_runs:
                raise SimulationError("Lemma 1 has used up its runs.")
            runs += 1
            again = rerun(Fork(query, runs))
        _, second = again[query]
        roots[query] = roots_from_proofs(statement, proof, second)
    return roots, runs


def roots_from_proofs(
    statement: SelectionStatement, first: SelectionProof, second: SelectionProof
) -> list[mpz]:
    """Return the roots of c_1, ..., c_K, from two valid proofs with the same commitments and different challenges."""
    n, clauses = statement.key.n, statement.clauses
    roots = [mpz(1)]  # of g
    for span in clauses.spans:
        differing = [i for i in range(span.start, span.stop) if first.challenges[i] != second.challenges[i]]
        if not differing:
            raise SimulationError("Both runs drew the same challenge.")
        form, k = clauses.forms[differing[0]], len(roots)
        if k in form:  # this clause makes c_k, so F is c_k times powers of g and of earlier ciphertexts
            earlier = [power(roots[j], mpz(-multiple), n) for j, multiple in form.items() if j != k]
            roots.append(product([_root_of_form(statement, differing[0], first, second), *earlier], n))
    return roots[1:]


def _root_of_form(
    statement: SelectionStatement, i: int, first: SelectionProof, second: SelectionProof
) -> mpz:
    """Return the root of form i, from F^E = (h^(2 Lambda (z - z')))^n and u E + w n = 1."""
    n, h = statement.key.n, statement.key.root_base
    # SEL-4 holds only up to a factor of small order, which the power 2 Lambda removes.
    exponent = 2 * SMALL_ORDERS * (first.challenges[i] - second.challenges[i])  # E
    response = 2 * SMALL_ORDERS * (first.responses[i] - second.responses[i])
    u = inverse(exponent, n)
    w = (1 - u * exponent) // n
    return power(h, response * u, n) * power(statement.encrypted(statement.clauses.forms[i]), w, n) % n

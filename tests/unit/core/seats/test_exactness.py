# SPDX-License-Identifier: GPL-3.0-or-later
"""Seat allocation uses exact arithmetic, never floating point."""

from __future__ import annotations

import ast
import dataclasses
from collections.abc import Iterator
from pathlib import Path

import pytest

from evote._core import seats
from evote._core.protocol import outcome_derivation
from evote._core.seats.allocation import METHODS
from evote._core.seats.trade_union_vote_shares import votes_of_unions
from evote.seats import ListTally, allocate_seats

SOURCES = [*sorted(Path(seats.__file__).parent.glob("*.py")), Path(outcome_derivation.__file__)]


@pytest.mark.parametrize("path", SOURCES, ids=lambda path: path.name)
def test_seat_allocation_source_has_no_float_or_true_division(path: Path) -> None:
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        assert not (isinstance(node, ast.Constant) and isinstance(node.value, float | complex)), ast.dump(
            node
        )
        assert not isinstance(node, ast.Div), path
        assert not (isinstance(node, ast.Name) and node.id in ("float", "round", "math", "Decimal")), path


def leaves(value: object) -> Iterator[object]:
    if dataclasses.is_dataclass(value):
        for field in dataclasses.fields(value):
            yield from leaves(getattr(value, field.name))
    elif isinstance(value, tuple):
        for inner in value:
            yield from leaves(inner)
    else:
        yield value


@pytest.mark.parametrize("method", METHODS)
def test_seat_allocation_result_contains_no_floats(method: str) -> None:
    lists = [ListTally("a", 10**30, 3, (1, 2, 3)), ListTally("b", 7, 3, (4, 5, 6))]
    found = allocate_seats(3, lists, ("oldest-candidate",), method=method)
    assert {type(one) for one in leaves(found)} <= {int, str, bool}


def test_union_vote_split_uses_exact_fractions() -> None:
    votes = votes_of_unions([(100, {"X": 2, "Y": 1}), (50, {"Z": 1}), (7, {"X": 1, "Z": 2})])
    assert {union: (share.numerator, share.denominator) for union, share in votes.items()} == {
        "X": (69, 1),
        "Y": (100, 3),
        "Z": (164, 3),
    }
    assert sum(votes.values()) == 157

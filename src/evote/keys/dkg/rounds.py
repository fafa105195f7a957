# SPDX-License-Identifier: GPL-3.0-or-later
"""What the steps of a participant share: how they post, and how they read numbers.

Steps are generators. They yield a round's name and their items, and are sent everybody's items.

Spec: DKG-1
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterable, Sequence
from typing import TypeAlias, TypeVar

from evote.crypto.integers import encode_number, mpz
from evote.errors import ProtocolError
from evote.keys.dkg.messages import Items, Posts

Result = TypeVar("Result")
Steps = Generator[tuple[str, Items], Posts, Result]
Bound: TypeAlias = mpz | int
"""What an item must be: a number below this `mpz`, in its width; or so many bytes."""


def width(modulus: mpz) -> int:
    """Return the width of the numbers below a modulus."""
    return int((modulus - 1).bit_length() + 7) // 8


def written(values: Iterable[mpz], modulus: mpz) -> Items:
    """Return numbers as items."""
    size = width(modulus)
    return [encode_number(one, size) for one in values]


def number(item: bytes) -> mpz:
    """Return an item as a number."""
    return mpz.from_bytes(item, "big")


def column(posts: Posts, place: int) -> list[mpz]:
    """Return one number from every message."""
    return [number(items[place]) for items in posts]


def total(posts: Posts, place: int, modulus: mpz) -> mpz:
    """Return the sum of everybody's summand."""
    return sum(column(posts, place), mpz(0)) % modulus


def post(name: str, items: Items, bounds: Callable[[int], Sequence[Bound]]) -> Steps[Posts]:
    """Hold a round; `bounds` says what each participant's items must be."""
    posts = yield name, items
    for sender, theirs in enumerate(posts, 1):
        wanted = bounds(sender)
        if len(theirs) != len(wanted) or not all(map(_fits, theirs, wanted)):
            raise ProtocolError(
                "A message has the wrong number of items, or one that is out of range.", check="DKG-1"
            )
    return posts


def _fits(item: bytes, bound: Bound) -> bool:
    if isinstance(bound, int):
        return len(item) == bound
    return len(item) == width(bound) and number(item) < bound

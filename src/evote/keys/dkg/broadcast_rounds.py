# SPDX-License-Identifier: GPL-3.0-or-later
"""Broadcast rounds for the steps of key generation: encoding numbers as message items, and range checks.

A step is a generator. It yields the round's name and this participant's items, and is sent all participants' items.
So a step does no I/O, and the blame procedure can replay it.

Spec: DKG-1
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterable, Sequence
from typing import TypeAlias, TypeVar

from evote._core.crypto.big_integer_arithmetic import encode_number, mpz
from evote.errors import ProtocolError
from evote.keys.dkg.messages import Items, RoundItems

Result = TypeVar("Result")
Steps = Generator[tuple[str, Items], RoundItems, Result]
"""A part of the protocol that takes one or more broadcast rounds, and returns a `Result`."""
ItemBound: TypeAlias = mpz | int
"""The required form of a message item: an `mpz` is the modulus of a number, and an `int` a length in bytes."""


def _byte_width(modulus: mpz) -> int:
    """Return how many bytes encode any number below a modulus."""
    return int((modulus - 1).bit_length() + 7) // 8


def encode_numbers(values: Iterable[mpz], modulus: mpz) -> Items:
    """Encode numbers below a modulus as big-endian message items of equal width."""
    width = _byte_width(modulus)
    return [encode_number(value, width) for value in values]


def item_to_number(item: bytes) -> mpz:
    """Decode one item of a key generation message as a big-endian number."""
    return mpz.from_bytes(item, "big")


def numbers_at(received: RoundItems, position: int) -> list[mpz]:
    """Decode the item at one position of every participant's key generation message as a number."""
    return [item_to_number(items[position]) for items in received]


def sum_at(received: RoundItems, position: int, modulus: mpz) -> mpz:
    """Reconstruct a shared value by adding up the number at one position of each participant's message."""
    return sum(numbers_at(received, position), mpz(0)) % modulus


def broadcast(name: str, items: Items, bounds: Callable[[int], Sequence[ItemBound]]) -> Steps[RoundItems]:
    """Broadcast items in one round of key generation, and return all participants' items after checking their form.

    Args:
        name: The round's name.
        items: This participant's items, which become public.
        bounds: Maps a sender's index to the required form of each of their items.

    Raises:
        ProtocolError: A message has the wrong number of items, or one of the wrong width or range (DKG-1).
    """
    received = yield name, items
    for sender, sent in enumerate(received, 1):
        required = bounds(sender)
        # DKG-1. The number of items, and the width and range of each.
        if len(sent) != len(required) or not all(map(_is_within_bound, sent, required)):
            raise ProtocolError(
                "A message has the wrong number of items, or one that is out of range.", check="DKG-1"
            )
    return received


def _is_within_bound(item: bytes, bound: ItemBound) -> bool:
    if isinstance(bound, int):
        return len(item) == bound
    return len(item) == _byte_width(bound) and item_to_number(item) < bound

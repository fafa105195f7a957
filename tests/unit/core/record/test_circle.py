# SPDX-License-Identifier: GPL-3.0-or-later
"""DKG-9: a `circle.json` with one fault is rejected, though everybody in it has signed."""

from __future__ import annotations

from collections.abc import Sequence
from unittest.mock import Mock

import pytest

from evote._core.crypto.signing import SigningKey
from evote._core.record.key_verification import verify_circle
from evote._core.record.keys import Absence, CircleRecord, KeyRecord, Voucher
from evote.errors import VerificationError
from support.forgery import refused
from support.simulator import dealt

Person = tuple[str, str, SigningKey]
"""Name, trustee id ("" for an observer) and key."""

DEAL, SHARES, _ = dealt()
KEYS = DEAL.record.replace(ceremony="distributed")
FIRST, SECOND, ABSENT, *_ = ((one.name, one.id, SHARES[one.id].signing_key) for one in KEYS.trustees)
OBSERVERS = [(f"Observer {number}", "", SigningKey.from_seed(bytes([number]) * 32)) for number in range(3)]
PEOPLE = (FIRST, SECOND, OBSERVERS[0])


def circle(record: KeyRecord = KEYS, people: Sequence[Person] = PEOPLE, **changes: object) -> CircleRecord:
    """Return what these people sign for a key; the other trustees have declared their absence."""
    present = {trustee for _, trustee, _ in people}
    fields = {
        "attempt": bytes(32),
        "keys": record.digest(),
        "accepts_unreviewed": False,
        "participants": [
            Voucher.make(name=name, trustee=trustee, key=key.public, signature=bytes(64))
            for name, trustee, key in people
        ],
        "absent": [
            Absence.make(trustee=trustee, signature=share.signing_key.sign(Absence.statement(trustee)))
            for trustee, share in SHARES.items()
            if trustee not in present
        ],
    }
    unsigned = CircleRecord.make(**fields | changes)
    return unsigned.replace(
        participants=[
            voucher.replace(signature=key.sign(unsigned.statement()))
            for voucher, (*_, key) in zip(unsigned.participants, people, strict=True)
        ]
    )


def test_circle_vouches_only_for_its_own_distributed_key() -> None:
    verify_circle(KEYS, circle())
    with refused(VerificationError, "DKG-9"):
        verify_circle(DEAL.record, circle(DEAL.record))
    with refused(VerificationError, "DKG-9"):
        verify_circle(KEYS, circle(keys=bytes(32)))


def test_real_key_needs_the_bureaus_acceptance_of_the_unreviewed_protocol() -> None:
    real = KEYS.replace(mode="REAL")
    verify_circle(real, circle(real, accepts_unreviewed=True))
    with refused(VerificationError, "DKG-9"):
        verify_circle(real, circle(real))


@pytest.mark.parametrize(
    "people",
    [
        pytest.param(OBSERVERS, id="no trustee"),
        pytest.param((FIRST, (*SECOND[:2], OBSERVERS[1][2]), OBSERVERS[0]), id="a trustee with another key"),
        pytest.param((*PEOPLE, ("Twin", *OBSERVERS[0][1:])), id="two observers with one key"),
        pytest.param(
            (FIRST, SECOND, ("Observer", "", ABSENT[2])), id="an observer with an absent trustee's key"
        ),
    ],
)
def test_circle_of_the_wrong_participants_is_rejected(people: Sequence[Person]) -> None:
    with refused(VerificationError, "DKG-9"):
        verify_circle(KEYS, circle(people=people))


def test_observer_with_a_key_of_small_order_is_rejected() -> None:
    """For the neutral element, anybody can make a signature that holds for every message."""
    neutral = (1).to_bytes(32, "little")
    key = Mock(public=neutral, sign=lambda _: neutral + bytes(32))
    with refused(VerificationError, "DKG-9"):
        verify_circle(KEYS, circle(people=(FIRST, SECOND, ("Observer", "", key))))

# SPDX-License-Identifier: GPL-3.0-or-later
"""Drawing of lots: honest drawings verify, and tampered ones fail the expected rule."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Sequence

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.crypto.seeded_shuffle import derived_order
from evote._core.manifest.lot_drawing_model import (
    Attempt,
    Drawing,
    DrawingSecret,
    DrawingSubject,
    Participant,
    tidy_name,
    verify_drawing,
)
from evote.errors import EncodingError, VerificationError
from evote.manifest import drawn_by_hand
from support.forgery import refused

SUBJECT = DrawingSubject.make(
    purpose="lists", origin="vote.example.org/test", election=b"", contest="one", items=("a", "b", "c")
)
SECRETS = {
    "Ada": DrawingSecret.make(salt=b"\x01" * 32, phrase="north"),
    "Bea": DrawingSecret.make(salt=b"\x02" * 32, phrase=""),
}


def attempt(number: int, silent: Sequence[str] = (), secrets: dict[str, DrawingSecret] = SECRETS) -> Attempt:
    """Return an attempt in which all reveal but those who are silent."""
    return Attempt.make(
        participants=tuple(
            Participant.make(
                name=name,
                commitment=SUBJECT.commitment(number, name, secret),
                revealed=() if name in silent else (secret,),
            )
            for name, secret in sorted(secrets.items())
        )
    )


def drawing(*void: Attempt, **changes: object) -> Drawing:
    """Return a right drawing; `changes` are made after it."""
    last = attempt(len(void) + 1)
    order = SUBJECT.drawn_order(len(void) + 1, last.participants)
    made = Drawing.make(
        subject=SUBJECT,
        method="commit-reveal",
        attempts=(*void, last),
        witnesses=(),
        remark="",
        order=order,
    )
    return made.replace(**changes)


def test_drawing_of_lots_matches_specification_example() -> None:
    last = attempt(1)
    assert SUBJECT.context(1).hex() == "97f3e5375a24ea436b4fc334c7724a9b12c2cd5b11e1eca933bcff41f09ccb55"
    assert [one.commitment.hex() for one in last.participants] == [
        "fff00ef2296658830db491a6add7ee8b5bdeb859fb606d00cfacd300fa5e1de4",
        "49ac432070110718de991994d4d858ee4f68a2ae2be7013a3ac6269922034d7a",
    ]
    assert SUBJECT.commitments_digest(1, last.participants).hex() == (
        "51bcbca781dcd40dbe2df6dcdd92d41c5b600eb4d6cf31ef3a21059796ca5bb5"
    )
    assert drawing().order == ("c", "b", "a")


@pytest.mark.parametrize(
    "made",
    [
        drawing(),
        drawing(attempt(1, silent=("Bea",))),
        drawing(attempt(1, silent=("Bea",)), attempt(2, silent=("Ada", "Bea"))),
        drawn_by_hand(SUBJECT, ("b", "c", "a"), ("Anne",), "from a hat"),
        drawn_by_hand(SUBJECT, ("b", "c", "a"), ("Anne", "Paul"), "", (attempt(1, silent=("Ada",)),)),
    ],
)
def test_honest_drawing_of_lots_verifies(made: Drawing) -> None:
    verify_drawing(made, SUBJECT)
    assert Drawing.from_bytes(made.to_bytes()) == made


def first(made: Drawing, **changes: object) -> tuple[Attempt, ...]:
    """Return the attempts with the last one's first participant changed."""
    one, *others = made.attempts[-1].participants
    return (*made.attempts[:-1], Attempt.make(participants=(one.replace(**changes), *others)))


def swapped(made: Drawing) -> tuple[Attempt, ...]:
    return (Attempt.make(participants=made.attempts[-1].participants[::-1]),)


GOOD = drawing()
HAND = drawn_by_hand(SUBJECT, ("b", "c", "a"), ("Anne",), "")
OTHER = DrawingSecret.make(salt=b"\x03" * 32, phrase="north")
CHANGES: dict[str, tuple[Callable[[], Drawing], str]] = {
    "order": (lambda: GOOD.replace(order=("a", "b", "c")), "LOT-4"),
    "order without a list": (lambda: GOOD.replace(order=("c", "b")), "LOT-1"),
    "order with a list twice": (lambda: GOOD.replace(order=("c", "b", "b")), "LOT-1"),
    "contest": (lambda: GOOD.replace(subject=SUBJECT.replace(contest="two")), "LOT-1"),
    "origin": (lambda: GOOD.replace(subject=SUBJECT.replace(origin="other")), "LOT-1"),
    "purpose": (lambda: GOOD.replace(subject=SUBJECT.replace(purpose="tie")), "LOT-1"),
    "election": (lambda: GOOD.replace(subject=SUBJECT.replace(election=b"e" * 32)), "LOT-1"),
    "items": (lambda: GOOD.replace(subject=SUBJECT.replace(items=("a", "b"))), "LOT-1"),
    "commitment": (lambda: GOOD.replace(attempts=first(GOOD, commitment=b"x" * 32)), "LOT-3"),
    "salt": (lambda: GOOD.replace(attempts=first(GOOD, revealed=(OTHER,))), "LOT-3"),
    "phrase": (
        lambda: GOOD.replace(attempts=first(GOOD, revealed=(SECRETS["Ada"].replace(phrase="North"),))),
        "LOT-3",
    ),
    "name": (lambda: GOOD.replace(attempts=first(GOOD, name="Abe")), "LOT-3"),
    "name twice": (lambda: GOOD.replace(attempts=first(GOOD, name="Bea")), "LOT-2"),
    "participants in another order": (lambda: GOOD.replace(attempts=swapped(GOOD)), "LOT-2"),
    "somebody silent": (lambda: GOOD.replace(attempts=first(GOOD, revealed=())), "LOT-3"),
    "a void attempt in which all revealed": (lambda: drawing(attempt(1)), "LOT-3"),
    "an attempt of another number": (lambda: drawing(attempt(2, silent=("Bea",))), "LOT-3"),
    "a void attempt left out": (
        lambda: (made := drawing(attempt(1, silent=("Bea",)))).replace(attempts=made.attempts[1:]),
        "LOT-3",
    ),
    "no attempt": (lambda: GOOD.replace(attempts=()), "LOT-5"),
    "witnesses beside secrets": (lambda: GOOD.replace(witnesses=("Anne",)), "LOT-5"),
    "secrets called by hand": (lambda: GOOD.replace(method="by-hand"), "LOT-5"),
    "by hand without a witness": (lambda: HAND.replace(witnesses=()), "LOT-5"),
    "by hand with a witness twice": (lambda: HAND.replace(witnesses=("Anne", "Anne")), "LOT-5"),
    "by hand beside a drawing that counted": (lambda: HAND.replace(attempts=GOOD.attempts), "LOT-3"),
}


@pytest.mark.parametrize("name", CHANGES)
def test_tampered_drawing_of_lots_is_rejected(name: str) -> None:
    verify_drawing(GOOD, SUBJECT)
    verify_drawing(HAND, SUBJECT)
    make, check = CHANGES[name]
    with refused(VerificationError, check, "one"):
        verify_drawing(make(), SUBJECT)


def test_drawing_of_lots_with_unsorted_items_is_rejected() -> None:
    """Else whoever writes the subject could choose among all permutations of the items."""
    other = SUBJECT.replace(items=("b", "a", "c"))
    with refused(VerificationError, "LOT-1", "one"):
        verify_drawing(GOOD.replace(subject=other), other)


@pytest.mark.parametrize("count", [0, 1, 51])
def test_drawing_of_lots_rejects_too_few_or_too_many_participants(count: int) -> None:
    one = GOOD.attempts[0].participants[0]
    with pytest.raises(EncodingError) as caught:
        Attempt.make(participants=tuple(one.replace(name=f"P{n:02}") for n in range(count)))
    assert caught.value.check == "ENC-5"


def test_drawing_of_lots_with_copied_commitment_is_rejected() -> None:
    ada = SECRETS["Ada"]
    copied = Participant.make(name="Bea", commitment=SUBJECT.commitment(1, "Ada", ada), revealed=(ada,))
    attempts = (Attempt.make(participants=(GOOD.attempts[0].participants[0], copied)),)
    with refused(VerificationError, "LOT-3", "one"):
        verify_drawing(GOOD.replace(attempts=attempts), SUBJECT)


@pytest.mark.parametrize("name", ["Ada", "Bea"])
def test_any_one_participant_secret_can_lead_to_every_order_in_drawing_of_lots(name: str) -> None:
    """With the others fixed, one participant's secret alone makes every order come."""
    found = set()
    for number in range(100):
        secrets = {**SECRETS, name: SECRETS[name].replace(phrase=str(number))}
        found.add(SUBJECT.drawn_order(1, attempt(1, secrets=secrets).participants))
    assert len(found) == 6


def test_drawn_orders_are_uniformly_distributed() -> None:
    """Chi-squared over the 24 orders of four: 23 degrees of freedom, below 60 but once in 30,000."""
    seeds = [number.to_bytes(4, "big") for number in range(12_000)]
    found = Counter(derived_order(seed, 4) for seed in seeds)
    assert len(found) == 24
    assert sum((count - 500) ** 2 / 500 for count in found.values()) < 60


@given(st.binary(max_size=40), st.integers(0, 60))
def test_drawn_order_is_a_permutation(seed: bytes, count: int) -> None:
    assert sorted(derived_order(seed, count)) == list(range(count))


def test_participant_name_in_drawing_of_lots_is_normalised() -> None:
    assert tidy_name("  Ele\u0301a   Roux ") == "El\u00e9a Roux"

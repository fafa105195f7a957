# SPDX-License-Identifier: GPL-3.0-or-later
"""The short authentication string of key generation: nine digits by which participants compare their attempt aloud.

Round 1 is only self-signed, so a relay could play all the other participants towards each of them. A short hash of the
attempt would not show that: the relay can try keys until two attempts give the same digits. So the digits also depend
on a random value from every participant, and everybody commits to theirs before anybody reveals one. The relay has
then fixed both attempts before it learns either number, and they agree with probability 10^-8.

Spec: RMT-3
"""

from __future__ import annotations

import re
import secrets
from collections.abc import Sequence
from typing import Final

from evote._core.crypto.fiat_shamir_transcript import framed_digest, u32
from evote.errors import ParameterError, ProtocolError, StateError
from evote.keys.dkg.session_parameters import Invitation

VALUE_BYTES: Final = 32
"""The length of a participant's random value, and of the commitment to it."""
COMPARISON_ROUNDS: Final = ("commit", "reveal")
"""The places of these two on a relay: between rounds 1 and 2, and outside the hash chain."""
_DIGITS: Final = 8
_DAMM_TABLE: Final = (
    "0317598642", "7092154863", "4206871359", "1750983426", "6123045978",
    "3674209581", "5869720134", "8945362017", "9438617205", "2581436790",
)  # fmt: skip


def damm_digit(digits: str) -> str:
    """Return the Damm check digit of decimal digits; it detects one wrong digit, or two adjacent ones swapped."""
    interim = "0"
    for digit in digits:
        interim = _DAMM_TABLE[int(interim)][int(digit)]
    return interim


def commitment_to(attempt: bytes, sender: int, value: bytes) -> bytes:
    """Return a participant's commitment to their random value; the index keeps others from copying it."""
    return framed_digest("evote/v1/circle-commit", (attempt, u32(sender), value))


def authentication_number(attempt: bytes, values: Sequence[bytes]) -> str:
    """Return the nine digits for an attempt and all participants' random values: eight, and their check digit."""
    digest = framed_digest("evote/v1/circle-number", (attempt, *values))
    digits = f"{int.from_bytes(digest) % 10**_DIGITS:0{_DIGITS}}"
    return digits + damm_digit(digits)


def format_number(number: str) -> str:
    """Write the nine digits in three groups of three, as they are shown and read aloud."""
    return f"{number[:3]} {number[3:6]} {number[6:]}"


def parse_number(typed: str) -> str:
    """Return the nine digits that somebody typed, without spaces and hyphens.

    Raises:
        ParameterError: They are not nine digits, or the check digit is wrong. This is a slip, and may be corrected.
    """
    digits = re.sub(r"[\s-]", "", typed)
    if not re.fullmatch("[0-9]{9}", digits):
        raise ParameterError("The number has nine digits.", check="RMT-3")
    if damm_digit(digits) != "0":
        raise ParameterError("A digit is wrong. Ask for the number again, and type it.", check="RMT-3")
    return digits


class NumberComparison:
    """One participant's side of the commit-reveal exchange that gives the short authentication string.

    Post `commitment`; give everybody's to `reveal`, and post what it returns; give everybody's values to `finish`.

    Args:
        invitation: The session parameters.
        attempt: The chain hash after round 1, as this participant computed it.
        index: This participant's index, from 1.
        value: 32 bytes that replace fresh randomness; only for test vectors.

    Attributes:
        commitment: This participant's commitment, 32 bytes.
    """

    def __init__(self, invitation: Invitation, attempt: bytes, index: int, value: bytes = b"") -> None:
        self._invitation = invitation
        self._attempt = attempt
        self._index = index
        self._value = value or secrets.token_bytes(VALUE_BYTES)
        self._commitments: tuple[bytes, ...] = ()
        self.commitment = commitment_to(attempt, index, self._value)

    def reveal(self, commitments: Sequence[bytes]) -> bytes:
        """Fix all participants' untrusted commitments, and only then give out this participant's random value.

        Raises:
            ProtocolError: One is missing or malformed, or this participant's own was replaced.
            StateError: They were fixed before.
        """
        # RMT-3, step 2. The value is revealed for one set of commitments only, which is complete and has our own.
        if self._commitments:
            raise StateError("The commitments of this attempt are already fixed.", check="RMT-3")
        sizes = [VALUE_BYTES] * len(self._invitation.participants)
        if list(map(len, commitments)) != sizes or commitments[self._index - 1] != self.commitment:
            raise ProtocolError("The server altered a participant's commitment.", check="RMT-3")
        self._commitments = tuple(commitments)
        return self._value

    def finish(self, values: Sequence[bytes]) -> str:
        """Check all participants' untrusted random values against their commitments, and return the nine digits.

        Raises:
            ProtocolError: A value is missing, or is not the one that was committed to.
            StateError: `reveal` was not called.
        """
        if not self._commitments:
            raise StateError("The commitments of this attempt are not fixed yet.", check="RMT-3")
        # This participant's value comes from memory: it is the one input that the relay cannot have chosen.
        values = [self._value if j == self._index else value for j, value in enumerate(values, 1)]

        # RMT-3, step 2. There is one value for each commitment, and it opens that commitment.
        if len(values) != len(self._commitments):
            raise ProtocolError(
                "The server did not pass on one random value for each participant.", check="RMT-3"
            )
        for sender, (value, commitment) in enumerate(zip(values, self._commitments, strict=True), 1):
            if len(value) != VALUE_BYTES or commitment_to(self._attempt, sender, value) != commitment:
                raise ProtocolError(
                    "The random value of {name} is not the one that was committed to.",
                    name=self._invitation.name(sender),
                    check="RMT-3",
                )

        # RMT-3, step 3.
        return authentication_number(self._attempt, values)


def verify_heard_number(number: str, typed: str) -> None:
    """Compare this participant's nine digits with those that they heard and typed.

    Raises:
        ParameterError: What was typed is no well-formed number; it may be typed again.
        ProtocolError: It is well-formed and different. The attempt must end: with a second try, a dishonest chair
            could read out one number for each participant.
    """
    if parse_number(typed) != number:
        raise ProtocolError(
            "The number that you heard is not this machine's: not everybody is in the same attempt.",
            check="RMT-3",
        )

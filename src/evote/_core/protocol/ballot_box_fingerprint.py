# SPDX-License-Identifier: GPL-3.0-or-later
"""The fingerprint of a closed ballot box, which trustees send each other so that only one set of ballots is decrypted.

A server and one dishonest trustee could count one set of ballots with each honest trustee, and subtract the results.

Spec: RMT-11
"""

from __future__ import annotations

import re

from evote._core.crypto.fiat_shamir_transcript import framed_digest, u64
from evote._core.record.signed_acts import BallotsHead
from evote.errors import ParameterError, StateError


def box_fingerprint(election: bytes, ballots: BallotsHead) -> str:
    """Return the fingerprint of a closed ballot box, as 64 hexadecimal digits.

    A closing that is proposed again with the same ballots has the same fingerprint.

    Args:
        election: The election id.
        ballots: The closing's `ballots`: the size and root of the log at its last ballot.
    """
    return framed_digest("evote/v1/box", (election, u64(ballots.size), ballots.root)).hex()


def parse_fingerprint(pasted: str) -> str:
    """Return a pasted fingerprint in lower case and without spaces.

    Raises:
        ParameterError: It is not 64 hexadecimal digits. No prefix will do: a server can find two boxes that share one.
    """
    digits = "".join(pasted.split()).lower()
    if not re.fullmatch("[0-9a-f]{64}", digits):
        raise ParameterError(
            "A fingerprint has 64 digits and letters a to f. Paste all of it.", check="RMT-11"
        )
    return digits


def verify_same_box(fingerprint: str, pasted: str) -> None:
    """Compare this trustee's fingerprint of the ballot box with one that another trustee sent.

    Raises:
        ParameterError: What was pasted is no fingerprint; it may be pasted again.
        StateError: It is another box's. The count must stop.
    """
    if parse_fingerprint(pasted) != fingerprint:
        raise StateError(
            "Another trustee was shown a different ballot box. Nothing was decrypted. Stop the count, and tell "
            "all the trustees.",
            check="RMT-11",
        )

# SPDX-License-Identifier: GPL-3.0-or-later
"""One ballot: encrypting a choice, verifying it, and signing and checking its reference. No I/O.

Spec: BAL, REF
"""

from __future__ import annotations

from evote.ballot.choice import Choice
from evote.ballot.encrypt import EncryptedBallot, encrypt_ballot
from evote.ballot.receipt import sign_receipt
from evote.crypto.fixed_base import base_table
from evote.protocol.ballots import verify_ballot
from evote.record.reference import SignedReference, verify_reference

__all__ = [
    "Choice",
    "EncryptedBallot",
    "SignedReference",
    "base_table",
    "encrypt_ballot",
    "sign_receipt",
    "verify_ballot",
    "verify_reference",
]

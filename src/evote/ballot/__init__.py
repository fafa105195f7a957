# SPDX-License-Identifier: GPL-3.0-or-later
"""The voter's device: encrypting a choice and checking the receipt.

Spec: BAL, REF
"""

from __future__ import annotations

from evote.ballot.choice import Choice
from evote.ballot.encrypt import EncryptedBallot, encrypt_ballot
from evote.crypto.fixed_base import base_table

__all__ = ["Choice", "EncryptedBallot", "base_table", "encrypt_ballot"]

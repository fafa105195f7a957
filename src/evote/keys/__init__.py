# SPDX-License-Identifier: GPL-3.0-or-later
"""The election key: dealing it to trustees, their shares at rest, the drill, and sealing a test election. No I/O.

Spec: KEY, DRL
"""

from __future__ import annotations

from evote.keys.dealer import Deal, deal_keys
from evote.keys.drill import contribute_to_drill, finish_drill, make_drill_shares
from evote.keys.sealed_election import SealedElection, seal_draft
from evote.keys.share_encryption import decrypt_share, encrypt_share
from evote.record.key_share import KeyShare

__all__ = [
    "Deal",
    "KeyShare",
    "SealedElection",
    "contribute_to_drill",
    "deal_keys",
    "decrypt_share",
    "encrypt_share",
    "finish_drill",
    "make_drill_shares",
    "seal_draft",
]

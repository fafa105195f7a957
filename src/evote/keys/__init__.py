# SPDX-License-Identifier: GPL-3.0-or-later
"""The election key: dealing it to trustees, their shares at rest, the drill, and sealing a test election. No I/O.

Spec: KEY, DRL
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from evote.keys.dealer import Deal, deal_keys
from evote.keys.draft_sealing import SealedElection, seal_draft
from evote.keys.share_encryption import decrypt_share, encrypt_share
from evote.keys.trial_decryption_drill import contribute_to_drill, finish_drill, make_drill_shares
from evote.lazy_imports import lazy_exports
from evote.record.key_share import KeyShare

if TYPE_CHECKING:
    from evote.keys.activation_codes import random_code


__all__ = [
    "Deal", "KeyShare", "SealedElection", "contribute_to_drill", "deal_keys", "decrypt_share", "encrypt_share",
    "finish_drill", "make_drill_shares", "random_code", "seal_draft",
]  # fmt: skip
__getattr__ = lazy_exports(__name__)

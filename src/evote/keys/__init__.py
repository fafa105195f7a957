# SPDX-License-Identifier: GPL-3.0-or-later
"""The election key: dealing it to trustees, their shares at rest, the drill, and sealing an election. No I/O.

With a toy key, which protects nothing:

>>> from evote import keys
>>> from evote.manifest import Contest, toy_draft
>>> draft = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1))
>>> deal = keys.deal_keys(draft)  # one share for each trustee; any two decrypt
>>> sorted(deal.shares)
['chair', 'clerk', 'observer']
>>> secret = keys.propose_seal(draft, deal.record, keys.run_drill(deal), voters=["v1", "v2"])  # for a `Board`

A real election starts from `real_draft`. `seal_draft`, `sign_seal` and `finish_seal` are building blocks that write no
record.

Spec: KEY, DRL
"""

from typing import TYPE_CHECKING

from evote._core.record.key_share import KeyShare
from evote._core.record.key_verification import verify_key_record
from evote._internal.lazy_imports import lazy_exports
from evote.keys.dealer import Deal, deal_keys
from evote.keys.draft_sealing import (
    finish_seal,
    propose_seal,
    run_drill,
    seal_draft,
    sign_seal,
)
from evote.keys.sealed_election import SealedElection
from evote.keys.share_encryption import decrypt_share, encrypt_share
from evote.keys.trial_decryption_drill import contribute_to_drill, finish_drill, make_drill_shares

if TYPE_CHECKING:
    from evote.keys.activation_codes import random_code


__all__ = [
    "Deal", "KeyShare", "SealedElection", "contribute_to_drill", "deal_keys", "decrypt_share", "encrypt_share",
    "finish_drill", "finish_seal", "make_drill_shares", "propose_seal", "random_code", "run_drill", "seal_draft",
    "sign_seal", "verify_key_record",
]  # fmt: skip
_HOMES = {
    "evote.keys.activation_codes": ["random_code"],
}
__getattr__ = lazy_exports(__name__, _HOMES)
